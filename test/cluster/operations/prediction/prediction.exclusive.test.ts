import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { exclusiveCluster } from '../../../../dev/cluster/cluster.ts';
import { eventually } from '../../../../dev/lib/waiting.ts';
import { hasCode } from '../../../../src/base/errors.ts';
import type { Operation } from '../../../../src/operations/operation.ts';
import { planProgress, planRequests } from '../../../../src/operations/protocol.ts';
import { savedSetChanged } from '../../../../src/operations/volumes/protocol.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { expandableClass } from '../../../support/fakeResizer.ts';
import { rounds, seed } from '../../../support/seed.ts';
import { TestWorker } from '../../../support/worker.ts';
import { minorVersionOf } from '../../support.ts';
import { Comparison, hasLastingObstacle } from './comparison.ts';
import { isReady, Observer, type Live } from './observer.ts';
import { PATIENCE } from './obstacles.ts';
import { isFromAdmission, isRejectedByServer } from './rejections.ts';
import { sampleScenarios, type Scenario } from './scenarios.ts';
import { Webhook } from './webhook.ts';
import { addPool, poolNodes, World } from './world.ts';
import type { Plan, RunResult } from '../../../../src/plans/plan.ts';

// Builds random worlds, runs a random operation in each, and compares what the real controllers then do with
// the plan. If the plan says that effects wait for something that is broken, the test repairs it and compares
// again. Obstacles, such as quotas, are never repaired.

const WORLDS = Number(process.env['KUBESETS_WORLDS'] ?? rounds(40, 500));
const POOL = 'prediction';

const cluster = await exclusiveCluster();
const observer = new Observer(cluster);
const webhook = await Webhook.start(cluster);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
worker.client.on(savedSetChanged, () => undefined);
/**
 * The text of the current step, by the ID of a run. Its number isn't enough: after a colleague's change, the
 * same effects can take more steps.
 */
const currentSteps = new Map<string, string>();
worker.client.on(planProgress, ({ id, message }) => {
  if (message === '') currentSteps.delete(id);
  else if (!currentSteps.has(id)) currentSteps.set(id, message);
});
const target = await worker.client.request(stateRequests.where);
await cluster.apply(expandableClass);
await addPool(cluster, POOL);
after(async () => {
  worker.dispose();
  observer[Symbol.dispose]();
  await webhook[Symbol.asyncDispose]();
  for (const name of poolNodes(POOL)) await cluster.delete('node', name);
  await cluster.stop();
});

/** The obstacles and rejections that were compared with the cluster. */
const verified: string[] = [];

/**
 * If a DaemonSet with a pod on a tainted node gets stuck, even the number of deleted pods depends on the
 * order of its rollout. And the quota controller can miss a successor, which makes room for another pod.
 */
function isUnpredictable({ set, obstacles }: Scenario, plan: Plan): boolean {
  const isStuck = set.kind === 'DaemonSet' && obstacles.taint !== undefined && hasLastingObstacle(plan);
  const mayBeMiscounted =
    ['pods', 'count/pods', 'requests.cpu'].includes(obstacles.quota?.resource ?? '') &&
    plan.effects.some(({ action }) => action === 'recreate') &&
    plan.effects.some(({ obstacle }) => obstacle?.code === 'quota-exceeded');
  return isStuck || mayBeMiscounted;
}

/** Returns whether a plan can run. Fails if it reports a rejection that the server doesn't confirm. */
async function isPossible(world: World, operation: Operation, plan: Plan): Promise<boolean> {
  const rejection = plan.risks.find(({ code }) => code === 'rejected');
  if (rejection) {
    const details = JSON.stringify({ scenario: world.scenario, operation: operation.type, rejection });
    assert.ok(await isRejectedByServer(cluster, world, operation), `the server accepts it: ${details}`);
    verified.push('rejected');
  }
  return (
    plan.steps.length > 0 && plan.risks[0]?.level !== 'refusal' && !isUnpredictable(world.scenario, plan)
  );
}

async function planOf(operation: Operation): Promise<Plan> {
  return (await worker.client.request(planRequests.plan, { target, operation })).plan;
}

async function firstPossible(world: World): Promise<{ operation: Operation; plan: Plan } | undefined> {
  const { changes, retainsVolumes } = world.scenario;
  for (const change of [undefined, ...changes, { type: 'restart' } as const]) {
    const wanted = change ? world.operationFor(change) : world.debugging();
    if (!wanted) continue;
    const operation = { ...wanted, retainVolumes: retainsVolumes };
    const plan = await planOf(operation).catch(async (error: Error) => {
      // A re-creation can't be planned if the server rejects the new set.
      if (isFromAdmission(error.message) && (await isRejectedByServer(cluster, world, operation)))
        return undefined;
      throw error;
    });
    if (plan && (await isPossible(world, operation, plan))) return { operation, plan };
  }
  return undefined;
}

/** Plays the storage driver, which is a fake: it grows each volume at once. */
function resize({ kind, metadata, spec, status }: Live): void {
  const storage = spec?.resources?.requests?.['storage'];
  if (
    kind !== 'PersistentVolumeClaim' ||
    status?.phase !== 'Bound' ||
    status.capacity?.['storage'] === storage
  )
    return;
  void cluster.patch('pvc', `${metadata.name}/status`, metadata.namespace, {
    status: { capacity: { storage } },
  });
}

/**
 * A rollout can wait for a scale-down while all remaining pods are ready. After the repair, the controller
 * may replace a pod before the drill does, and the drill then stops.
 */
function isOvertakenByRollout(
  { history }: Scenario,
  { type }: Operation,
  result?: RunResult | Error,
): boolean {
  if (type !== 'drill' || !history.wasScaledDown || !history.hasPendingRevision) return false;
  const [failure] = result && 'failures' in result ? result.failures : [];
  return failure?.error.message.endsWith('was replaced in the meantime.') === true;
}

/**
 * Runs an operation whose dialog showed `confirmed`, and checks the prediction of the current `plan`. Returns
 * the new plan instead if the worker asks again.
 */
async function confirm(
  world: World,
  operation: Operation,
  plan: Plan,
  confirmed: Plan,
): Promise<Plan | undefined> {
  const { view } = world;
  const comparison = new Comparison(plan, world);
  const claims = view.all('PersistentVolumeClaim');
  const ready = world.pods.filter(isReady).length;
  const required = view.named('PodDisruptionBudget', 'db')?.status?.desiredHealthy ?? 0;
  let fewest = ready;
  view.onChange = (object) => {
    fewest = Math.min(fewest, world.pods.filter(isReady).length);
    resize(object);
  };
  const source = new CancellationTokenSource();
  let result: RunResult | Error | undefined;
  const request = { target, operation, confirmed, id: world.namespace };
  worker.client.request(planRequests.run, request, source.token).then(
    (one) => (result = one),
    (error: Error) => (result = error),
  );
  const isWaiting = (): boolean => {
    // A pod's replacement starts with this message instead of its text while other pods aren't ready.
    if (currentSteps.get(request.id)?.startsWith('Waiting ')) return true;
    return plan.steps.find(({ text }) => text === currentSteps.get(request.id))?.type === 'replacePod';
  };
  const isRejected = (): boolean =>
    result !== undefined && (!('failures' in result) || result.failures.length > 0);
  const compare = async (includesDelayed: boolean): Promise<void> => {
    const moment = { includesDelayed };
    const missing = () => comparison.missing(moment);
    const isDone = () =>
      isRejected() ||
      (missing().length === 0 && (result !== undefined || (isWaiting() && mayWait(plan, includesDelayed))));
    await eventually('the effects', isDone, PATIENCE).catch(() => undefined);
    if (isRejected()) return;
    if (isDone()) await world.settle();
    assert.deepEqual([...missing(), ...comparison.surprises(moment)], []);
    await eventually('the steps have ended', isDone);
  };
  try {
    await compare(false);
    // The node controller marks pods as not ready for a moment after their node has recovered.
    const whileBroken = fewest;
    const isAffected = plan.availability.length > 0 || plan.effects.some(({ isDelayed }) => isDelayed);
    if (!isRejected() && isAffected && (await world.repair())) await compare(true);
    if (world.scenario.history.failedNode !== undefined) fewest = whileBroken;
  } finally {
    source.cancel();
  }
  if (result && 'changed' in result) return result.changed;
  assertNoNewLoss(plan, confirmed);
  if (isOvertakenByRollout(world.scenario, operation, result)) return undefined;
  assert.ok(!isRejected(), result instanceof Error ? result : JSON.stringify(result));
  assert.deepEqual(comparison.obstacleRisk(), []);
  verified.push(...new Set(plan.effects.flatMap(({ obstacle }) => obstacle?.code ?? [])));
  for (const predicted of plan.availability)
    assert.ok(fewest >= predicted.fewest, `only ${fewest} pods were ready, not ${predicted.fewest}`);
  // Scaling also changes what a budget requires.
  const violates =
    fewest < Math.min(ready, required) &&
    world.set?.spec?.replicas === comparison.replicas &&
    plan.availability.length > 0;
  if (violates)
    assert.ok(
      plan.risks.some(({ code }) => code === 'budget'),
      'the budget was violated without a warning',
    );
  await checkAutoscaler(world, plan, claims);
  return undefined;
}

/** A confirmed loss of ephemeral volumes also holds for those of new pods. */
function assertNoNewLoss(plan: Plan, confirmed: Plan): void {
  const lossesOf = ({ risks }: Plan) =>
    risks
      .filter((risk) => risk.code === 'data-loss')
      .flatMap(({ type, objects }) => (type === 'ephemeral' ? type : objects.map(({ uid }) => uid)));
  const unconfirmed = lossesOf(plan).filter((loss) => !lossesOf(confirmed).includes(loss));
  assert.deepEqual(unconfirmed, [], 'data was lost without a confirmation');
}

/**
 * Lets the autoscaler react to the change. The plan must have warned of that, and of the loss of any of the
 * earlier `claims`.
 */
async function checkAutoscaler(world: World, { risks, kept }: Plan, claims: readonly Live[]): Promise<void> {
  const exists = ({ metadata }: Live): boolean => world.view.objects.has(metadata.uid);
  const remaining = claims.filter(exists);
  if (!(await world.obstacles.releaseAutoscaler())) return;
  await world.settle();
  verified.push('autoscaler');
  assert.ok(
    risks.some(({ message }) => /autoscaler/i.test(message)),
    'the autoscaler has reverted the change without a warning',
  );
  for (const { metadata } of remaining.filter((claim) => !exists(claim))) {
    const isWarned =
      risks.some(({ level }) => level === 'data') && !kept.some(({ uid }) => uid === metadata.uid);
    assert.ok(isWarned, `the autoscaler has deleted ${metadata.name} without a warning`);
  }
}

/** Returns whether the plan says that its steps can't end at this point. */
function mayWait(plan: Plan, isRepaired: boolean): boolean {
  const codes = plan.risks.map(({ code }) => code);
  if (hasLastingObstacle(plan) || codes.includes('claim-terminating')) return true;
  return !isRepaired && codes.some((code) => /^(waits-for|finalizer|obstacle)/.test(code));
}

const withoutOperation = ['nothing possible', 'canceled', 'refused after a change'] as const;

/** Returns the operation that has run, or why none has. */
async function check(scenario: Scenario): Promise<Operation['type'] | (typeof withoutOperation)[number]> {
  await using world = new World(cluster, observer, webhook, scenario, POOL);
  await world.build();
  const first = await firstPossible(world);
  if (!first) return 'nothing possible';
  const { operation } = first;
  await world.interfere();
  // The first plan is the confirmed one, but it predicts nothing of what the colleague has done since.
  let plan = await planOf(operation).catch((error: unknown) => {
    // The colleague has replaced a pod that the operation names.
    if (scenario.colleague && hasCode(error, 'conflict')) return undefined;
    throw error;
  });
  if (!plan) return 'canceled';
  for (let asked = 1; plan && (await isPossible(world, operation, plan)); asked++) {
    const shown: Plan = plan;
    assert.ok(asked <= 3, 'the plan keeps changing');
    try {
      plan = await confirm(world, operation, shown, asked === 1 ? first.plan : shown);
    } catch (error) {
      // The colleague has replaced a pod that the operation names.
      if (scenario.colleague && (error as { code?: string }).code === 'conflict') return 'canceled';
      const state = [...world.view.objects.values()]
        .filter(({ kind }) => /Pod$|Claim/.test(kind))
        .map(describe);
      const details = {
        scenario,
        operation: operation.type,
        effects: shown.effects.map(({ action, name, revision, isDelayed, obstacle }) =>
          [action, name, revision, isDelayed && 'delayed', obstacle?.code].filter(Boolean).join(' '),
        ),
        risks: shown.risks.map(({ message }) => message),
        state,
        namespace: world.view.named('Namespace', world.namespace)?.status,
        warnings: [...new Set([...world.view.warnings.values()].map(({ message }) => message))],
      };
      throw new Error(`${(error as Error).message}\n${JSON.stringify(details)}`, { cause: error });
    }
  }
  return plan ? 'refused after a change' : operation.type;
}

function describe(object: Live): string {
  const { name, labels, deletionTimestamp, ownerReferences = [] } = object.metadata;
  const owners = ownerReferences.map(({ kind }) => kind);
  return [
    name,
    labels?.['controller-revision-hash'],
    isReady(object) && 'ready',
    deletionTimestamp && 'terminating',
    ...owners,
  ]
    .filter(Boolean)
    .join(' ');
}

function tally(names: readonly string[]): string {
  return [...Map.groupBy(names.toSorted(), String)].map(([what, all]) => `${what}: ${all.length}`).join(', ');
}

test('plans predict what the controllers do', { concurrency: 8 }, async (t) => {
  const scenarios = await sampleScenarios(seed, WORLDS, (await minorVersionOf(cluster)) >= 38);
  const tried: string[] = [];
  await Promise.all(
    scenarios.map((scenario, i) => t.test(`world ${i}`, async () => void tried.push(await check(scenario)))),
  );
  const summary = tally(tried);
  t.diagnostic(summary);
  t.diagnostic(tally(verified));
  t.diagnostic(tally(scenarios.map(({ set }) => set.strategy)));
  // Otherwise, a product that refuses everything would pass.
  const ran = tried.filter((what) => !withoutOperation.some((reason) => reason === what));
  assert.ok(
    ran.length >= 0.75 * WORLDS,
    `Only ${ran.length} of ${WORLDS} worlds ran an operation (${summary})`,
  );
  assert.ok(new Set(ran).size >= Math.min(6, WORLDS / 6), `Too few kinds of operations ran (${summary})`);
});
