import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { exclusiveCluster } from '../../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../../dev/cluster/kwok.ts';
import { planProgress, planRequests } from '../../../../src/operations/protocol.ts';
import { dialogText } from '../../../../src/plans/dialog/dialogText.ts';
import type { Plan, RunResult } from '../../../../src/plans/plan.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { seeded } from '../../../support/random.ts';
import { rounds, seed } from '../../../support/seed.ts';
import { TestWorker } from '../../../support/worker.ts';
import { pick, type Random } from '../kubectl/changes.ts';
import { isReady, Observer } from '../prediction/observer.ts';
import { Pool } from './pool.ts';

// Builds random StatefulSets and budgets on three nodes, plans the drain of the first node, and runs it. The
// test plays the probes, so that a broken member stays broken in each of its pods.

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

function randomWorld(random: Random) {
  const sets = pick(random, [['a'], ['a', 'b']]).map((name) => randomSet(random, name));
  const names = sets.map(({ name }) => name);
  const own = names.filter(() => random() < 0.65).map((name) => [name]);
  const selections = pick(random, [own, own, own, own, own, [names], [names], [...own, names]]);
  return { sets, budgets: selections.map((apps) => ({ apps, limits: randomLimits(random) })) };
}

async function build(pool: Pool, { sets, budgets }: ReturnType<typeof randomWorld>): Promise<void> {
  const broken = new Set<string>();
  const probed = new Set<string>();
  pool.view.onPod = ({ metadata: { name, uid, labels }, spec }) => {
    if (!spec?.nodeName || !labels?.[unreadyLabel] || broken.has(name) || probed.has(uid)) return;
    probed.add(uid);
    void pool.setReady(name, true);
  };
  await pool.start();
  await Promise.all(sets.map((set) => pool.addSet(set)));
  for (const { name, members } of sets) {
    await pool.until(`${name} is ready`, () => pool.readyPods(name) === members.length);
    const pods = members.flatMap(({ isBroken }, ordinal) => (isBroken ? `${name}-${ordinal}` : []));
    for (const pod of pods) {
      broken.add(pod);
      await pool.setReady(pod, false);
    }
    await pool.until(`${name} is broken`, () => pool.readyPods(name) === members.length - pods.length);
  }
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

/** Runs a drain, and checks that it ends as the plan says. Returns its verdict. */
async function drain(pool: Pool, plan: Plan): Promise<string> {
  const { node, held, waiting } = plan.drain ?? assert.fail();
  const id = pool.namespace;
  const source = new CancellationTokenSource();
  const request = { target, operation: { type: 'drain', node } as const, confirmed: plan, id };
  let result: RunResult | Error | undefined;
  const run = worker.client.request(planRequests.run, request, source.token).then(
    (one) => (result = one),
    (error: Error) => (result = error),
  );
  const heldNames = held.map(({ name }) => name).sort();
  const blockers = plan.risks.filter((risk) => risk.code === 'drain-blocked');
  try {
    if (blockers.length === 0) {
      await pool.until('the end', () => result);
      assert.deepEqual(result, { done: plan.steps.length, failures: [] });
    }
    await pool.until('the evictions', () => pool.podsOn(0).length <= held.length);
    await untilSuccessors(pool, plan);
    if (blockers.length > 0) {
      await pool.until('a reason', () => result ?? /Waiting|more than one/.test(messages.get(id) ?? ''));
      await pool.untilBudgetsAreCurrent();
      for (const {
        objects: [first],
        message,
      } of blockers)
        assert.equal(await canEvict(pool, first?.name ?? ''), false, message);
    }
    assert.deepEqual(pool.podsOn(0), heldNames);
    for (const { name } of waiting)
      assert.equal(pool.view.named('Pod', name)?.spec?.nodeName, undefined, name);
  } finally {
    source.cancel();
    await run;
  }
  if (blockers.length > 0) return "can't finish";
  return waiting.length > 0 ? 'pods wait' : 'finishes';
}

/** Waits for the pods that the plan promises to be ready on another node. */
async function untilSuccessors(pool: Pool, { steps }: Plan): Promise<void> {
  for (const { object, text } of steps) {
    if (!text.endsWith('successor')) continue;
    const isBack = (pod = pool.view.named('Pod', object.name)) => pod && isReady(pod);
    await pool.until(`${object.name} is back`, () => isBack());
  }
}

test(`drains end as predicted, with seed ${seed}`, { concurrency: 8 }, async (t) => {
  const verdicts: string[] = [];
  const check = async (index: number): Promise<void> => {
    const world = randomWorld(seeded(seed + index));
    await using pool = new Pool(cluster, observer);
    await build(pool, world);
    const operation = { type: 'drain', node: pool.nodes[0] ?? '' } as const;
    const { plan } = await worker.client.request(planRequests.plan, { target, operation });
    const now = new Map(world.sets.map(({ name }) => [name, pool.readyPods(name)]));
    const fewest = pool.countFewest([...now.keys()]);
    try {
      verdicts.push(await drain(pool, plan));
      for (const [name, count] of fewest) {
        const predicted = plan.availability.find(({ set }) => set.name === name)?.fewest ?? now.get(name);
        assert.equal(count, predicted, `the fewest ready pods of ${name}`);
      }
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
  const counts = [...Map.groupBy(verdicts, String)].map(([verdict, all]) => `${verdict}: ${all.length}`);
  t.diagnostic(counts.join(', '));
  assert.equal(counts.length, 3, 'each verdict occurs');
});
