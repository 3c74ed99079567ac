import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { exclusiveCluster } from '../../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../../dev/cluster/kwok.ts';
import { planProgress, planRequests } from '../../../../src/operations/protocol.ts';
import { assertReadableDialog } from '../../../support/dialogRules.ts';
import { dialogText } from '../../../../src/plans/dialog/dialogText.ts';
import type { Plan, RunResult } from '../../../../src/plans/plan.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { seeded } from '../../../support/random.ts';
import { rounds, seed } from '../../../support/seed.ts';
import { TestWorker } from '../../../support/worker.ts';
import { pick, type Random } from '../kubectl/changes.ts';
import { type Live, Observer } from '../prediction/observer.ts';
import { Pool, type SetOptions } from './pool.ts';

// Builds random workloads and budgets on three nodes, plans the drain of the first node, and runs it with the
// real scheduler. The test plays the probes, so that a broken member stays broken in each of its pods.

const WORLDS = Number(process.env['KUBESETS_WORLDS'] ?? rounds(24, 300));

const cluster = await exclusiveCluster();
const observer = new Observer(cluster);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
const target = await worker.client.request(stateRequests.where);
const messages = new Map<string, string>();
worker.client.on(planProgress, ({ id, message }) => messages.set(id, message));
after(async () => {
  worker.dispose();
  observer[Symbol.dispose]();
  await cluster.stop();
});

function randomSet(random: Random, name: string) {
  const isOnePerNode = random() < 0.3;
  const length = pick(random, isOnePerNode ? [2, 3, 3] : [1, 2, 3, 3, 4, 5]);
  const shift = pick(random, [0, 1, 2]);
  const members = Array.from({ length }, (_, ordinal) => ({
    node: isOnePerNode ? (ordinal + shift) % 3 : pick(random, [0, 0, 1, 2]),
    isTied: random() < 0.2,
    isBroken: random() < 0.12,
  }));
  return { name, members, isOnePerNode, isParallel: random() < 0.5, isProbedByTest: true };
}

function randomLimits(random: Random): object {
  const limit = pick(random, [
    ...[0, 1, 1, 1, 1, 2, '34%', '50%'].map((maxUnavailable) => ({ maxUnavailable })),
    ...[0, 1, 2, '51%', '100%'].map((minAvailable) => ({ minAvailable })),
  ]);
  return {
    ...limit,
    unhealthyPodEvictionPolicy: pick(random, [undefined, 'IfHealthyBudget', 'AlwaysAllow']),
  };
}

/** Returns what a pod needs. Nodes have 8 CPUs. */
function randomNeeds(random: Random, app: string, apps: readonly string[]) {
  const topologyKey = 'kubernetes.io/hostname';
  const to = (type: string) => {
    const term = { topologyKey, labelSelector: { matchLabels: { app: pick(random, apps) } } };
    return { affinity: { [type]: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
  };
  const spread = {
    topologyKey,
    maxSkew: pick(random, [1, 2]),
    whenUnsatisfiable: 'DoNotSchedule',
    labelSelector: { matchLabels: { app } },
  };
  const container = {
    resources: { requests: { cpu: pick(random, ['0', '100m', '1', '2', '3', '5']) } },
    ...(random() < 0.1 && { ports: [{ containerPort: 80, hostPort: 80 }] }),
  };
  const rules = [
    {},
    {},
    {},
    {},
    { topologySpreadConstraints: [spread] },
    to('podAffinity'),
    to('podAntiAffinity'),
  ];
  return { container, rules: pick(random, rules) };
}

/** In a plain world, the scheduler's choices don't matter, so the prediction is exact. */
function randomWorld(random: Random, isPlain: boolean) {
  const setNames = pick(random, [['a'], ['a', 'b']]);
  const otherNames = isPlain ? [] : pick(random, [[], ['web'], ['web', 'job'], ['web', 'api']]);
  const needsOf = (name: string) => randomNeeds(random, name, [...setNames, ...otherNames]);
  const sets: (Pick<SetOptions, 'container' | 'rules'> & ReturnType<typeof randomSet>)[] = setNames.map(
    (name) => ({
      ...randomSet(random, name),
      ...(!isPlain && needsOf(name)),
    }),
  );
  const [first] = sets;
  if (first && random() < 0.2) {
    const container = { ...first.container, image: 'mongo:8.0', args: ['--replSet=rs'] };
    const members = [{ node: pick(random, [0, 0, 1]), isTied: false, isBroken: false }];
    sets.splice(0, 1, { ...first, container }, { ...first, name: 'arbiter', container, members, rules: {} });
  }
  const others = otherNames.map((name) => ({
    name,
    nodes: pick(random, [[0], [0, 0], [0, 1], [0, 0, 2]]),
    ...needsOf(name),
  }));
  const names = [...setNames, ...otherNames.filter((name) => name !== 'job')];
  const own = names.filter(() => random() < 0.65).map((name) => [name]);
  const selections = pick(random, [own, own, own, own, own, [names], [names], [...own, names]]);
  return { sets, others, budgets: selections.map((apps) => ({ apps, limits: randomLimits(random) })) };
}

async function build(pool: Pool, { sets, others, budgets }: ReturnType<typeof randomWorld>): Promise<void> {
  const broken = new Set<string>();
  const probed = new Set<string>();
  pool.view.onPod = ({ metadata: { name, uid, labels }, spec }) => {
    if (!spec?.nodeName || !labels?.[unreadyLabel] || probed.has(uid)) return;
    probed.add(uid);
    // A drain would give a successor that only stays unready five minutes. The world may end meanwhile.
    if (broken.has(name)) void pool.breakPod(name).catch(() => undefined);
    else void pool.setReady(name, true);
  };
  await pool.start();
  await Promise.all(sets.map((set) => pool.addSet(set)));
  for (const { name, members } of sets) {
    await pool.until(`${name} is ready`, () => pool.readyPods(name) === members.length);
    const pods = members.flatMap(({ isBroken }, ordinal) => (isBroken ? `${name}-${ordinal}` : []));
    for (const pod of pods) {
      broken.add(pod);
      await pool.breakPod(pod);
    }
    await pool.until(`${name} is broken`, () => pool.readyPods(name) === members.length - pods.length);
  }
  for (const { name, nodes, container, rules } of others)
    await pool.addWorkload(name === 'job' ? 'Job' : 'Deployment', name, nodes, {
      ...pool.podSpec(container),
      ...rules,
    });
  for (const [at, { apps, limits }] of budgets.entries()) await pool.addBudget(`budget-${at}`, apps, limits);
  await pool.until('the budgets', () => pool.view.all('PodDisruptionBudget').length === budgets.length);
  await pool.open();
}

/** Asks the server, without the code under test, whether it would evict a pod. */
async function canEvict({ namespace }: Pool, name: string): Promise<boolean> {
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
  const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction?dryRun=All`;
  const { code, stderr } = await cluster.kubectl(['create', '--raw', path, '-f', '-'], {
    input: JSON.stringify(eviction),
  });
  assert.ok(code === 0 || /disruption ?budget/i.test(stderr), stderr);
  return code === 0;
}

/** How long (ms) a drain may go on that isn't expected to finish. */
const UNCERTAIN_MS = 15_000;

/** Runs a drain, and checks that it ends as the plan says. Returns whether it has. */
async function drain(pool: Pool, plan: Plan, isPlain: boolean): Promise<boolean> {
  const { node, held } = plan.drain ?? assert.fail();
  const id = pool.namespace;
  const source = new CancellationTokenSource();
  const request = { target, operation: { type: 'drain', node } as const, confirmed: plan, id };
  let result: RunResult | Error | undefined;
  const run = worker.client.request(planRequests.run, request, source.token).then(
    (one) => (result = one),
    (error: Error) => (result = error),
  );
  const blockers = plan.risks.filter((risk) => risk.code === 'drain-blocked');
  try {
    if (verdictOf(plan) !== 'will finish' && !isPlain) await Promise.race([run, setTimeout(UNCERTAIN_MS)]);
    else if (blockers.length > 0) {
      await pool.until('the evictions', () => pool.podsOn(0).length <= held.length);
      await untilSuccessors(pool, plan);
      await pool.until('a reason', () => result ?? /Waiting|more than one/.test(messages.get(id) ?? ''));
      await pool.untilBudgetsAreCurrent();
      for (const { objects, message } of blockers)
        assert.equal(await canEvict(pool, objects[0]?.name ?? ''), false, message);
      assert.deepEqual(pool.podsOn(0), held.map(({ name }) => name).sort());
    } else {
      await pool.until('the end', () => result);
      assert.deepEqual(result, { done: plan.steps.length, failures: [] });
      await pool.until('an empty node', () => pool.podsOn(0).length === 0);
    }
    if (pool.podsOn(0).length > 0) return false;
    await pool.until('the end on an empty node', () => result);
    return true;
  } finally {
    source.cancel();
    await run;
  }
}

function verdictOf({ risks, drain: { doubt } = assert.fail() }: Plan): string {
  if (risks.some(({ code }) => code === 'drain-blocked')) return "can't finish";
  return doubt ? 'should finish' : 'will finish';
}

/** Waits for the pods that the plan promises to be ready on another node. */
async function untilSuccessors(pool: Pool, { steps, effects }: Plan): Promise<void> {
  for (const { object } of steps) {
    const { action, isDelayed } = effects.find(({ uid }) => uid === object.uid) ?? {};
    if (action !== 'recreate' || isDelayed) continue;
    const isPlaced = (pod = pool.view.named('Pod', object.name)) =>
      pod?.spec?.nodeName && pod.metadata.uid !== object.uid;
    await pool.until(`${object.name} is back`, () => isPlaced());
  }
}

/**
 * Returns how many of the members that were named as waiting have a node, after the scheduler has seen all.
 */
async function countPlaced(pool: Pool, names: readonly string[]): Promise<number> {
  const isSeen = ({ spec, status }: Live) => spec?.nodeName ?? status?.conditions?.length;
  await pool.until('the scheduler', () => pool.view.all('Pod').every(isSeen));
  return names.filter((name) => pool.view.named('Pod', name)?.spec?.nodeName).length;
}

test(`drains end as predicted, with seed ${seed}`, { concurrency: 8 }, async (t) => {
  const outcomes: string[] = [];
  const named = { all: 0, placed: 0 };
  const check = async (index: number): Promise<void> => {
    const isPlain = index % 3 === 0;
    const world = randomWorld(seeded(seed + index), isPlain);
    await using pool = new Pool(cluster, observer);
    await build(pool, world);
    const operation = { type: 'drain', node: pool.nodes[0] ?? '' } as const;
    const { plan } = await worker.client.request(planRequests.plan, { target, operation });
    const { sets, waiting, crowdedOut } = plan.drain ?? assert.fail();
    const now = new Map(world.sets.map(({ name }) => [name, pool.readyPods(name)]));
    const fewest = pool.countFewest([...now.keys()]);
    const before = pool.view.all('Pod').map(({ metadata }) => metadata.uid);
    try {
      assertReadableDialog(plan);
      const hasEnded = await drain(pool, plan, isPlain);
      outcomes.push(`${verdictOf(plan)}, and ${hasEnded ? 'did' : "didn't"}`);
      const left = new Set(pool.view.all('Pod').map(({ metadata }) => metadata.uid));
      const counted = Number(/Evicts (?:up to )?(\d+)/.exec(dialogText(plan).join())?.[1] ?? 0);
      assert.ok(before.filter((uid) => !left.has(uid)).length <= counted, 'the number of evictions');
      for (const [name, count] of fewest) {
        const minimum = Math.min(
          now.get(name) ?? 0,
          sets.find(({ set }) => set.name === name)?.fewest ?? Infinity,
        );
        assert.ok(count >= minimum, `${name} had ${count} ready pods`);
        const predicted = plan.availability.find(({ set }) => set.name === name)?.fewest ?? now.get(name);
        if (isPlain) assert.equal(count, predicted, `the fewest ready pods of ${name}`);
      }
      const names = [...waiting, ...crowdedOut]
        .map(({ name }) => name)
        .filter((name) => /^\w+-\d$/.test(name));
      const placed = hasEnded ? await countPlaced(pool, names) : 0;
      if (isPlain) assert.equal(placed, 0, 'the waiting pods with a node');
      if (hasEnded) named.all += names.length;
      named.placed += placed;
    } catch (error) {
      const details = {
        world,
        dialog: dialogText(plan),
        left: pool.podsOn(0),
        budgets: pool.view.all('PodDisruptionBudget').map(({ status }) => status),
        progress: messages.get(pool.namespace),
      };
      throw new Error(`${(error as Error).message}\n${JSON.stringify(details)}`, { cause: error });
    }
  };
  await Promise.all(
    Array.from({ length: WORLDS }, (_, index) => t.test(`world ${index}`, () => check(index))),
  );
  const counts = [...Map.groupBy(outcomes.sort(), String)].map(
    ([outcome, all]) => `${outcome}: ${all.length}`,
  );
  t.diagnostic(counts.join('; '));
  t.diagnostic(`Of ${named.all} members that were named as waiting, ${named.placed} found a node`);
  assert.ok(outcomes.includes('will finish, and did') && outcomes.includes("can't finish, and didn't"));
});
