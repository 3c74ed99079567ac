import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { exclusiveCluster, testNamespace } from '../../../../dev/cluster/cluster.ts';
import { untilPasses } from '../../../../dev/lib/waiting.ts';
import { pagesShown } from '../../../../src/features/page/protocol.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { isMember, isSetRow, type Row, type SetRow } from '../../../../src/views/rows/rows.ts';
import { TestPage } from '../../../support/page.ts';
import { seeded } from '../../../support/random.ts';
import { rounds, seed } from '../../../support/seed.ts';
import { TestWorker } from '../../../support/worker.ts';
import {
  isSettled,
  ordinalOf,
  type PodOnServer,
  readSets,
  type SetOnServer,
} from '../../walk/setOnServer.ts';
import { type Pick, Walk } from '../../walk/walk.ts';

// Changes sets and nodes at random, waits for the real controllers, and compares the rows of both views and
// of each set's page with the server's objects. A state is one set after one round.

const SETS = rounds(20, 40);
const ROUNDS = rounds(8, 25);

const random = seeded(seed);
const pick: Pick = (choices) => choices[Math.floor(random() * choices.length)] as (typeof choices)[number];

const cluster = await exclusiveCluster();
const space = await testNamespace(cluster, 'rows');
const namespace = space.name;
await cluster.must(['-n', namespace, 'create', 'rolebinding', 'view', '--clusterrole=view', '--user=ann']);
const workers = {
  administrator: new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] }),
  viewer: new TestWorker({ kubeconfig: [await cluster.user('ann')], namespaces: [namespace] }),
};
const nodes: string[] = [];
after(async () => {
  for (const worker of Object.values(workers)) worker.dispose();
  await space.remove();
  for (const node of nodes) await cluster.removeNode(node);
  await cluster.stop();
});

async function addNode(side: string): Promise<void> {
  const name = `${namespace}-${nodes.length + 1}`;
  nodes.push(name);
  await cluster.addNode(name, { labels: { pool: namespace, side } });
}

async function apply(walks: readonly Walk[]): Promise<void> {
  const items = walks.map((walk) => walk.manifest(namespace));
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await cluster.must(['-n', namespace, 'apply', '-f', '-'], { input });
}

/** Changes each set, and in some rounds the nodes. */
async function change(walks: readonly Walk[], round: number): Promise<void> {
  const sets = await readSets(cluster, namespace);
  for (const walk of walks) {
    const pod: PodOnServer | undefined = pick(sets.get(walk.name)?.pods ?? []);
    const step = walk.step();
    if (step === 'delete' && pod) await cluster.delete('pod', pod.name, namespace);
    if (step === 'orphan')
      await cluster.must(['-n', namespace, 'delete', walk.kind, walk.name, '--cascade=orphan']);
  }
  if (round % 4 === 2) await addNode('a');
  if (round % 4 === 3) await cluster.must([pick(['cordon', 'uncordon']), pick(nodes.slice(1))]);
  await apply(walks);
}

function* podDifferences(pods: readonly PodOnServer[], rows: readonly Row[]): Generator<string> {
  for (const { name, uid, isUpdated, isReady } of pods) {
    const [row, second] = rows.filter(isMember).filter(({ pod }) => pod?.ref.uid === uid);
    if (!row) yield `${name} has no row`;
    if (second) yield `${name} has two rows`;
    if (row && row.pod?.updated !== isUpdated) yield `${name} is called ${isUpdated ? 'old' : 'current'}`;
    if (row && (row.state === 'ready') !== isReady) yield `${name} has the state ${row.state}`;
  }
}

function* setDifferences({ set: { spec, status }, pods }: SetOnServer, row: SetRow): Generator<string> {
  const isDaemonSet = row.type === 'daemonset';
  const desired = (isDaemonSet ? status?.desiredNumberScheduled : spec?.replicas) ?? 0;
  // A pending pod can hold up a scale-down. Unlike the status, the row doesn't count the leftover pods.
  const leftovers = isDaemonSet ? [] : pods.filter((pod) => pod.isReady && ordinalOf(pod) >= desired);
  const ready = ((isDaemonSet ? status?.numberReady : status?.readyReplicas) ?? 0) - leftovers.length;
  const old = pods.filter((pod) => !pod.isUpdated).length;
  if (row.ready !== ready) yield `${row.ready} pods are called ready, but ${ready} are`;
  if (isDaemonSet && (row.eligible ?? row.desired) !== desired) yield `it doesn't count ${desired} nodes`;
  if (row.updatesOnDelete && (row.outdated ?? 0) !== old) yield `it doesn't count ${old} old pods`;
  if (row.rolling && old === 0 && pods.length >= desired) yield 'it is updating, but no pod is old';
}

/** Waits until a set is settled, and `compare` finds no difference. Fails with those that remain. */
async function assertAgreement(
  walks: readonly Walk[],
  where: string,
  read: () => Promise<readonly Row[]>,
  compare: (set: SetOnServer, rows: readonly Row[]) => Iterable<string>,
): Promise<void> {
  await untilPasses(async () => {
    const sets = await readSets(cluster, namespace);
    const rows = await read();
    const differences = walks.flatMap(({ kind, name, history }) => {
      const set = sets.get(name);
      const texts = set && isSettled(set) ? [...compare(set, rows)] : ["it isn't settled"];
      return texts.map((text) => `${where}, ${kind} ${name}: ${text}. After ${history.join(' → ')}`);
    });
    assert.deepEqual(differences, []);
  });
}

function rowOfSet(rows: readonly Row[], name: string): SetRow {
  return rows.filter(isSetRow).find(({ set }) => set.name === name) ?? assert.fail(`${name} has no row.`);
}

/** Compares the rows of a set and of its pods. */
function differences(set: SetOnServer, rows: readonly Row[]): readonly string[] {
  return [...setDifferences(set, rowOfSet(rows, set.set.metadata.name)), ...podDifferences(set.pods, rows)];
}

/** The Nodes view has no sets, and needn't have pods without a node. */
function differencesByNode({ pods }: SetOnServer, rows: readonly Row[]): Iterable<string> {
  const scheduled = pods.filter(({ node }) => node !== undefined);
  return podDifferences(scheduled, rows);
}

const PLACES = ['nodes', 'sets', 'pages'] as const;

/** Shows only one view, or one page at a time, and compares its rows. */
async function compareIn(
  place: (typeof PLACES)[number],
  walks: readonly Walk[],
  user: string,
  worker: TestWorker,
): Promise<void> {
  const where = `${user}, ${place}`;
  await worker.client.show(place, true);
  for (const other of PLACES) if (other !== place) await worker.client.show(other, false);
  if (place !== 'pages')
    return assertAgreement(
      walks,
      where,
      () => worker.all(place),
      place === 'sets' ? differences : differencesByNode,
    );
  const sets = await worker.client.request(stateRequests.sets);
  for (const walk of walks) {
    const page = new TestPage(worker, sets.find(({ name }) => name === walk.name) ?? assert.fail());
    await page.until(() => undefined);
    await assertAgreement([walk], where, () => Promise.resolve(page.rows), differences);
  }
  worker.client.publish(pagesShown, { queries: [] });
}

/** The places take turns at being first, because the later ones profit from what it has read. */
async function compareAll(walks: readonly Walk[], round: number, user: string, worker: TestWorker) {
  const first = round % PLACES.length;
  for (const place of [...PLACES.slice(first), ...PLACES.slice(0, first)])
    await compareIn(place, walks, user, worker);
}

test(`rows agree with the server in ${SETS * ROUNDS} random states`, async (t) => {
  for (const side of ['a', 'b', 'a', 'b']) await addNode(side);
  const walks = Array.from(
    { length: SETS },
    (_, i) => new Walk(i % 2 ? 'StatefulSet' : 'DaemonSet', `s${i}`, pick),
  );
  await apply(walks);
  t.diagnostic(`Seed ${seed}`);
  for (let round = 0; round <= ROUNDS; round++) {
    if (round > 0) await change(walks, round);
    await Promise.all(
      Object.entries(workers).map(([user, worker]) => compareAll(walks, round, user, worker)),
    );
  }
});
