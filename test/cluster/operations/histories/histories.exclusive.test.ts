import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { exclusiveCluster, testNamespace } from '../../../../dev/cluster/cluster.ts';
import { hasCode } from '../../../../src/base/errors.ts';
import type { Operation } from '../../../../src/operations/operation.ts';
import { planProgress, planRequests } from '../../../../src/operations/protocol.ts';
import { savedSetChanged } from '../../../../src/operations/volumes/protocol.ts';
import type { Plan, RunResult } from '../../../../src/plans/plan.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { seeded } from '../../../support/random.ts';
import { rounds, seed } from '../../../support/seed.ts';
import { TestWorker } from '../../../support/worker.ts';
import type { SetOnServer } from '../../walk/setOnServer.ts';
import { CHANGES, type Pick, Walk } from '../../walk/walk.ts';
import { describe, differences, memberOf } from './differences.ts';
import { isStuck, type Sets, settle } from './settle.ts';

// Takes sets through a long history of updates, failed updates and repairs. Kube Sets plans and runs each
// change. When the controllers have finished, the test compares the plan with what they have done.

const SETS = rounds(24, 48);
const PLANS = rounds(150, 1_000);

const COMMANDS = ['break', 'misconfigure', 'tune', 'restart', 'rollBack', 'delete'];
const STEPS = {
  DaemonSet: [...CHANGES.DaemonSet.filter((change) => change !== 'orphan'), ...COMMANDS],
  StatefulSet: [
    ...CHANGES.StatefulSet,
    ...COMMANDS,
    'misplace',
    'policy',
    'hold',
    'hold',
    'continue',
    'unblock',
    'unblock',
  ],
};

const random = seeded(seed);
const pick: Pick = (choices) => choices[Math.floor(random() * choices.length)] as (typeof choices)[number];

const cluster = await exclusiveCluster();
const space = await testNamespace(cluster, 'histories');
const namespace = space.name;
const nodes = [0, 1, 2, 3].map((i) => `${namespace}-${i}`);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
worker.client.on(savedSetChanged, () => undefined);
/** The latest message of each run, by the name of its set. */
const progress = new Map<string, string>();
worker.client.on(planProgress, ({ id, message }) => progress.set(id, message));
const target = await worker.client.request(stateRequests.where);
after(async () => {
  worker.dispose();
  await space.remove();
  for (const node of nodes) await cluster.removeNode(node);
  await cluster.stop();
});

function operationFor(change: string, walk: Walk, { set: live, pods }: SetOnServer): Operation {
  const { kind, name } = walk;
  const set = { kind, namespace, name, uid: live.metadata.uid };
  const pod = pick(pick([pods, pods.filter(isStuck)])) ?? pick(pods);
  if (change === 'delete' && pod) return { type: 'deletePods', pods: [pod.live.metadata] };
  if (change === 'restart') return { type: 'restart', sets: [set] };
  if (change === 'continue') return { type: 'continue', set, pods: pick(['next', 'all'] as const) };
  if (change === 'rollBack' || change === 'hold' || change === 'unblock') return { type: change, set };
  const text = JSON.stringify(walk.manifest(namespace));
  return { type: 'apply', namespace, objects: [{ apiVersion: 'apps/v1', kind, namespace, name, text }] };
}

interface Run {
  readonly walk: Walk;
  readonly name: string;
  readonly plan: Plan;
  readonly before: SetOnServer;
  result?: RunResult;
  ended: Promise<unknown>;
}

/** Plans a random change, and starts it. Returns undefined if it is refused or changes nothing. */
async function start(
  walk: Walk,
  before: SetOnServer,
  source: CancellationTokenSource,
): Promise<Run | undefined> {
  walk.follow(before.set);
  const name = walk.step(STEPS[walk.kind]);
  const operation = operationFor(name, walk, before);
  const { plan } = await worker.client.request(planRequests.plan, { target, operation });
  if (plan.steps.length === 0 || plan.risks[0]?.level === 'refusal') return undefined;
  progress.delete(walk.name);
  const request = { target, operation, confirmed: plan, id: walk.name };
  const ended = worker.client.request(planRequests.run, request, source.token).then(
    (result) => (run.result = result),
    (error: unknown) => assert.ok(hasCode(error, 'cancelled'), error as Error),
  );
  const run: Run = { walk, name, plan, before, ended };
  return run;
}

/** Returns whether a run has ended, or replaces pods one by one and waits for one that is stuck. */
function isAtRest({ walk, plan, before, result }: Run, sets: Sets): boolean {
  if (result) return true;
  const { pods = [] } = sets.get(walk.name) ?? {};
  const message = progress.get(walk.name) ?? '';
  if (plan.steps[0]?.type !== 'replacePod' || !pods.some(isStuck)) return false;
  if (message.startsWith('Waiting for ')) return true;
  const { uid } = plan.steps.find(({ text }) => text === message)?.object ?? {};
  const old = before.pods.find((pod) => pod.uid === uid);
  return pods.some((pod) => old && memberOf(pod) === memberOf(old) && pod.uid !== uid && isStuck(pod));
}

test(`${PLANS} plans agree with the controllers after any history`, async (t) => {
  for (const [i, node] of nodes.entries())
    await cluster.addNode(node, { labels: { pool: namespace, side: i % 2 ? 'a' : 'b' } });
  const walks = Array.from(
    { length: SETS },
    (_, i) => new Walk(i % 3 ? 'StatefulSet' : 'DaemonSet', `s${i}`, pick),
  );
  const items = walks.map((walk) => walk.manifest(namespace));
  await cluster.must(['-n', namespace, 'apply', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });
  const hasAll = (sets: Sets): boolean => sets.size === SETS;
  let sets = await settle(cluster, namespace, hasAll);
  const compared: Run[] = [];
  const wrong: object[] = [];
  while (compared.length < PLANS) {
    const source = new CancellationTokenSource();
    const runs: Run[] = [];
    for (const walk of walks)
      runs.push(...[(await start(walk, sets.get(walk.name) ?? assert.fail(), source)) ?? []].flat());
    sets = await settle(cluster, namespace, (all) => hasAll(all) && runs.every((run) => isAtRest(run, all)));
    source.cancel();
    await Promise.all(runs.map(({ ended }) => ended));
    for (const run of runs) {
      const { walk, result } = run;
      const change = { ...run, after: sets.get(walk.name) ?? assert.fail() };
      const problems = [
        ...(result && 'changed' in result
          ? result.news.map((news) => `asked again: ${news}`)
          : differences(change)),
        ...(result && 'failures' in result ? result.failures.map(({ error }) => error.message) : []),
      ];
      if (problems.length > 0)
        wrong.push({ problems, history: walk.history.slice(-8).join(' → '), ...describe(change) });
      compared.push(run);
    }
  }
  const stuck = compared.filter(({ before }) => before.pods.some(isStuck));
  const counts = [...Map.groupBy(compared, ({ name }) => name)].map(([name, all]) => `${all.length} ${name}`);
  t.diagnostic(
    `Seed ${seed}: ${compared.length} plans, ${stuck.length} for a stuck set. ${counts.join(', ')}`,
  );
  assert.equal(
    wrong.length,
    0,
    `${wrong.length} of ${compared.length} plans differ:\n${JSON.stringify(wrong, null, 1)}`,
  );
  assert.ok(stuck.length > PLANS / 5, 'too few sets were stuck');
});
