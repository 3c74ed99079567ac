import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { exclusiveCluster, testNamespace } from '../../../../dev/cluster/cluster.ts';
import { delays } from '../../../../dev/cluster/kwok.ts';
import { untilPasses } from '../../../../dev/lib/waiting.ts';
import { pagesShown } from '../../../../src/features/page/protocol.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { TestPage } from '../../../support/page.ts';
import { seeded } from '../../../support/random.ts';
import { rounds, seed } from '../../../support/seed.ts';
import { TestWorker } from '../../../support/worker.ts';
import { isSettled, type PodOnServer, readSets, type SetOnServer } from '../../walk/setOnServer.ts';
import { CHANGES, type Pick, Walk } from '../../walk/walk.ts';
import { inMapOfNodes, inNodesView, inSetsView, onPage, situationsOf } from './differences.ts';

// Changes sets and nodes at random, and compares both views, each set's page and the maps with the server's
// objects. A state is one set after one round. A long minReadySeconds and pods that are slow to terminate
// keep the real controllers in the middle of their work.

const SETS = rounds(20, 40);
const ROUNDS = rounds(8, 25);

const random = seeded(seed);
const pick: Pick = (choices) => choices[Math.floor(random() * choices.length)] as (typeof choices)[number];

const cluster = await exclusiveCluster();
const space = await testNamespace(cluster, 'rows');
const namespace = space.name;
const inNamespace = (...args: string[]) => cluster.must(['-n', namespace, ...args]);
await inNamespace('create', 'rolebinding', 'view', '--clusterrole=view', '--user=ann', '--user=bob');
await cluster.must(['create', 'clusterrole', namespace, '--verb=list,watch,get', '--resource=nodes']);
await cluster.must(['create', 'clusterrolebinding', namespace, `--clusterrole=${namespace}`, '--user=bob']);
const workerOf = (kubeconfig: string, ...denied: string[]) =>
  new TestWorker({ kubeconfig: [kubeconfig], namespaces: [...denied, namespace] });
const USERS = [
  { name: 'administrator', listsNodes: true, worker: workerOf(cluster.kubeconfig) },
  { name: 'viewer', listsNodes: false, worker: workerOf(await cluster.user('ann')) },
  { name: 'half denied', listsNodes: true, worker: workerOf(await cluster.user('bob'), 'default') },
];
type User = (typeof USERS)[number];

const nodes: string[] = [];
after(async () => {
  for (const { worker } of USERS) worker.dispose();
  await inNamespace('delete', 'statefulsets,daemonsets', '--all');
  await inNamespace('delete', 'pods', '--all', '--force', '--wait=false');
  await space.remove();
  await cluster.must(['delete', 'clusterrole,clusterrolebinding', namespace]);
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
  onServer = undefined;
}

/** Ends the pods that have lingered in the last round, and lets some others linger if they are deleted. */
async function linger(pods: readonly PodOnServer[]): Promise<void> {
  const ending = pods.filter((pod) => pod.isTerminating).map(({ name }) => name);
  const slow = pods.filter((pod) => !pod.isTerminating && random() < 0.2).map(({ name }) => name);
  if (slow.length > 0)
    await inNamespace('annotate', '--overwrite', 'pods', ...slow, `${delays.terminate}=1h`);
  if (ending.length > 0) await inNamespace('delete', 'pods', ...ending, '--force', '--wait=false');
}

/** Rollbacks that stop halfway are rare, so one set repeats these changes. */
const UNDONE = ['break', 'revert'];
const pickFirst: Pick = (choices) => choices[0] ?? assert.fail();

/** Changes each set, and in some rounds the nodes. */
async function change(walks: readonly Walk[], round: number): Promise<void> {
  const sets = await readSets(cluster, namespace);
  await linger([...sets.values()].flatMap(({ pods }) => pods));
  for (const walk of walks) {
    const pods = sets.get(walk.name)?.pods ?? [];
    const pod: PodOnServer | undefined = pick(pods.filter(({ isTerminating }) => !isTerminating));
    const scripted = walk.name === 'undone' && UNDONE[(round - 1) % UNDONE.length];
    const step = walk.step(scripted ? [scripted] : [...CHANGES[walk.kind], 'settle', 'settle', 'revert']);
    if (step === 'delete' && pod)
      await inNamespace('delete', 'pod', pod.name, '--wait=false', '--ignore-not-found');
    if (step === 'orphan') await inNamespace('delete', walk.kind, walk.name, '--cascade=orphan');
  }
  if (round % 4 === 2) await addNode('a');
  if (round % 4 === 3) await cluster.must([pick(['cordon', 'uncordon']), pick(nodes.slice(1))]);
  await apply(walks);
}

/** Returns whether the controller has finished, or waits for something that takes an hour. */
function isAtRest(state: SetOnServer): boolean {
  const { set, pods } = state;
  if (set.status?.observedGeneration !== set.metadata.generation) return false;
  const lingers = ({ isTerminating, live }: PodOnServer) =>
    isTerminating && live.metadata.annotations?.[delays.terminate] !== undefined;
  if (!pods.every((pod) => pod.isReady || pod.isPending || lingers(pod))) return false;
  const settles = (set.spec?.minReadySeconds ?? 0) > 0 && pods.length > 0;
  const isSurgeStuck = set.spec?.updateStrategy?.rollingUpdate?.maxSurge && pods.some((pod) => pod.isPending);
  return settles || pods.some(lingers) || Boolean(isSurgeStuck) || isSettled(state);
}

/** How many compared states were in each situation. */
const compared = new Map<string, Set<string>>();

/** The latest answer of the server. It is read again after a change, and after a difference. */
let onServer: ReturnType<typeof readSets> | undefined;

/** Waits until the sets are at rest, and `compare` finds no difference. Fails with those that remain. */
async function assertAgreement(
  walks: readonly Walk[],
  where: string,
  read: (all: readonly SetOnServer[]) => Promise<(set: SetOnServer) => Iterable<string>>,
): Promise<void> {
  await untilPasses(async () => {
    const answer = (onServer ??= readSets(cluster, namespace));
    const sets = await answer;
    const compare = await read([...sets.values()]);
    const differences = walks.flatMap(({ kind, name, history }) => {
      const set = sets.get(name);
      const texts = set && isAtRest(set) ? [...compare(set)] : ["it isn't at rest"];
      return texts.map((text) => `${where}, ${kind} ${name}: ${text}. After ${history.join(' → ')}`);
    });
    if (differences.length > 0 && onServer === answer) onServer = undefined;
    assert.deepEqual(differences, []);
    for (const { name, history } of walks)
      for (const situation of situationsOf(sets.get(name) ?? assert.fail()))
        compared.set(situation, (compared.get(situation) ?? new Set()).add(`${name} ${history.length}`));
  });
}

const PLACES = ['nodes', 'sets', 'pages'] as const;

/** Shows only one view, or one page at a time, and compares it. */
async function compareIn(place: (typeof PLACES)[number], walks: readonly Walk[], user: User): Promise<void> {
  const { worker } = user;
  const where = `${user.name}, ${place}`;
  await worker.client.show(place, true);
  for (const other of PLACES) if (other !== place) await worker.client.show(other, false);
  if (place !== 'pages')
    return assertAgreement(walks, where, async (all) => {
      const rows = await worker.all(place);
      return (set) => (place === 'sets' ? inSetsView(set, rows) : inNodesView(set, all, rows));
    });
  const sets = await worker.client.request(stateRequests.sets);
  for (const walk of walks) {
    const page = new TestPage(worker, sets.find(({ name }) => name === walk.name) ?? assert.fail());
    await page.until(() => undefined);
    await assertAgreement([walk], where, () => Promise.resolve((set) => onPage(set, page)));
  }
  if (user.listsNodes) {
    const { tiles } = new TestPage(worker, undefined);
    await assertAgreement(walks, where, (all) => Promise.resolve((set) => inMapOfNodes(set, all, tiles)));
  }
  worker.client.publish(pagesShown, { queries: [] });
}

/** The places take turns at being first, because the later ones profit from what it has read. */
async function compareAll(walks: readonly Walk[], round: number, user: User) {
  const first = round % PLACES.length;
  for (const place of [...PLACES.slice(first), ...PLACES.slice(0, first)])
    await compareIn(place, walks, user);
}

test(`rows, pages and maps agree with the server in ${SETS * ROUNDS} random states`, async (t) => {
  for (const side of ['a', 'b', 'a', 'b']) await addNode(side);
  const walks = Array.from(
    { length: SETS - 1 },
    (_, i) => new Walk(i % 2 ? 'StatefulSet' : 'DaemonSet', `s${i}`, pick),
  );
  walks.push(new Walk('StatefulSet', 'undone', pickFirst));
  await apply(walks);
  t.diagnostic(`Seed ${seed}`);
  for (let round = 0; round <= ROUNDS; round++) {
    if (round > 0) await change(walks, round);
    await Promise.all(USERS.map((user) => compareAll(walks, round, user)));
  }
  t.diagnostic([...compared].map(([situation, { size }]) => `${situation}: ${size}`).join(', '));
  assert.deepEqual([...compared.keys()].sort(), [
    'rollback',
    'rollout',
    'second pod',
    'settling',
    'terminating',
  ]);
});
