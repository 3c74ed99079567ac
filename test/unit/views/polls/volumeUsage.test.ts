import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { UserError } from '../../../../src/base/errors.ts';
import { problemRank } from '../../../../src/features/tree/problems.ts';
import { present } from '../../../../src/views/text/present.ts';
import { rowCause } from '../../../../src/views/rows/rowCause.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { RowService } from '../../../../src/views/rowService.worker.ts';
import type { Session } from '../../../../src/state/session/session.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { FakeClock } from '../../fakeClock.ts';
import { claim, pod, statefulSet } from '../../state/support.ts';
import { commands } from '../../../../src/commands.ts';
import { computeContextValue } from '../../../../src/host/command.ts';
import { failedAt } from '../../../../src/state/members/podState.ts';

const MI = 2 ** 20;

/** Answers for all kubelets with the statistics of `data-web-0`. */
class FakeKubelets {
  readonly asked: string[] = [];
  stats: object = { capacityBytes: 1000 * MI, usedBytes: 950 * MI, availableBytes: 50 * MI };
  error: UserError | undefined;
  storageClass = { allowVolumeExpansion: true };

  json<T>({ path }: { path: string }): Promise<T> {
    if (path.includes('/storageclasses/')) return Promise.resolve(this.storageClass as T);
    // The other polls use the same client.
    if (!path.includes('/proxy/')) return Promise.resolve({ items: [] } as T);
    this.asked.push(path);
    const volume = [{ pvcRef: { namespace: 'shop', name: 'data-web-0' }, ...this.stats }];
    return this.error ? Promise.reject(this.error) : Promise.resolve({ pods: [{ volume }] } as T);
  }
}

/** Shows a set whose pods each have their own node. */
function setUp(replicas: number, hasClaims = true) {
  const [clock, kubelets, store] = [new FakeClock(), new FakeKubelets(), new Store('ctx')];
  const web = statefulSet({ spec: { replicas } });
  const pods = Array.from({ length: replicas }, (_, i) =>
    pod(`web-${i}`, web, { node: `n${i}`, claims: hasClaims ? [`data-web-${i}`] : [] }),
  );
  store.apply('sets', 'statefulsets', { type: 'replace', objects: [web] });
  store.apply('pods', 'pods', { type: 'replace', objects: pods });
  store.apply('claims', 'persistentvolumeclaims', { type: 'replace', objects: [claim('data-web-0')] });
  const none = (): undefined => undefined;
  const session = {
    store,
    client: kubelets,
    onDidChange: () => ({ dispose: none }),
    unlisted: none,
    denied: none,
    listed: () => true,
    state: { watch: { type: 'live' } },
  };
  const rows = new RowService(session as unknown as Session, clock, none);
  const namespace = (): Row => rows.children('sets', '')[0] as Row;
  const set = (): Row => rows.children('sets', namespace().key)[0] as Row;
  const wait = async (seconds: number): Promise<number> => {
    for (let i = 0; i < seconds; i++) {
      clock.advance(1_000);
      await setImmediate();
    }
    return kubelets.asked.length;
  };
  return { kubelets, store, volumes: rows.polls.volumes, rows, namespace, set, wait };
}

const buttonsOf = (row: Row) =>
  computeContextValue(commands, row, {}, rowCause(row)).match(/(?<=remedy:)\w+/g);

test('asks the nodes of visible pods once a minute', async () => {
  const { rows, namespace, set, wait } = setUp(3);
  namespace();
  assert.equal(await wait(100), 0, 'the namespace is collapsed');
  set();
  assert.equal(await wait(50), 3);
  assert.equal(await wait(20), 6);
  rows.show('sets', false);
  assert.equal(await wait(200), 6);
  rows.show('sets', true);
  assert.equal(await wait(2), 9);
  rows.forget('sets', namespace().key);
  assert.equal(await wait(200), 9);
});

test('asks no node about pods without claims', async () => {
  const { set, wait } = setUp(3, false);
  set();
  assert.equal(await wait(100), 0);
});

test('polls at most 50 nodes, and prefers those of expanded pods', async () => {
  const { kubelets, rows, set, wait } = setUp(80);
  rows.children('sets', rows.children('sets', set().key)[79]?.key ?? '');
  assert.equal(await wait(50), 50);
  assert.equal(kubelets.asked[0], '/api/v1/nodes/n79/proxy/stats/summary');
});

test('reads all nodes on request, 10 at a time, until one is denied', async () => {
  const all = setUp(80);
  await all.volumes.read([all.set()]);
  assert.equal(new Set(all.kubelets.asked).size, 80);

  const { kubelets, volumes, set } = setUp(80);
  const reading = volumes.read([set()]);
  // The first request has already succeeded.
  kubelets.error = new UserError({ code: 'forbidden', message: 'forbidden' });
  await reading;
  assert.equal(kubelets.asked.length, 1 + 10);
});

test('sends no more requests after a denial, but retries after other errors', async () => {
  for (const [code, requests] of [
    ['forbidden', 1],
    ['unauthorized', 1],
    ['timeout', 6],
  ] as const) {
    const { kubelets, set, wait } = setUp(3);
    kubelets.error = new UserError({ code, message: code });
    set();
    assert.equal(await wait(100), requests);
  }
});

test('warns from 90% as df counts, unless the numbers are those of a larger disk', async () => {
  const bytes = (total: number, used: number, available: number): object => ({
    capacityBytes: total * MI,
    usedBytes: used * MI,
    availableBytes: available * MI,
  });
  const cases = [
    [bytes(1000, 890, 110), undefined],
    [bytes(1000, 900, 100), 'Volume 90% full: data-web-0'],
    // ext4 reserves 5% for root.
    [bytes(1000, 860, 90), 'Volume 91% full: data-web-0'],
    [
      { ...bytes(1000, 1, 999), inodes: 10, inodesUsed: 9, inodesFree: 1 },
      'Volume uses 90% of its inodes: data-web-0',
    ],
    [bytes(50_000, 49_000, 1000), undefined],
  ] as const;
  for (const [stats, summary] of cases) {
    const { kubelets, namespace, set, wait } = setUp(1);
    kubelets.stats = stats;
    set();
    await wait(2);
    assert.equal(rowCause(set())?.summary, summary);
    assert.equal(problemRank(set()) !== undefined, summary !== undefined);
    assert.equal(present(namespace()).description.includes('1 volume almost full'), summary !== undefined);
  }
});

test('pushes the warning, and removes it when the numbers are old', async () => {
  const { kubelets, rows, set, wait } = setUp(1);
  const pushed: (string | undefined)[] = [];
  rows.onDidChange(({ changes }) => {
    for (const { row } of changes) if (row?.type === 'statefulset') pushed.push(rowCause(row)?.code);
  });
  set();
  await wait(3);
  kubelets.error = new UserError({ code: 'timeout', message: 'timeout' });
  await wait(200);
  assert.deepEqual(pushed, ['volume-full']);
  await wait(200);
  assert.deepEqual(pushed, ['volume-full', undefined]);
});

test('removes the warning when the claim has grown', async () => {
  const { store, set, wait } = setUp(1);
  set();
  await wait(2);
  assert.equal(rowCause(set())?.code, 'volume-full');
  const before = claim('data-web-0');
  const grown = { ...before, capacity: '2Gi', meta: { ...before.meta, resourceVersion: '2' } };
  store.apply('claims', 'persistentvolumeclaims', { type: 'replace', objects: [grown] });
  assert.equal(rowCause(set()), undefined);
});

test("keeps the result of df until the kubelet's numbers are newer", async () => {
  const { kubelets, volumes, set, wait } = setUp(1);
  const bytes = { total: 1000, used: 10, available: 990 };
  volumes.record({
    namespace: 'shop',
    claim: 'data-web-0',
    at: 5_000,
    bytes,
    inodes: undefined,
    nodeDisk: undefined,
  });
  for (const [at, code] of [
    [4_000, undefined],
    [6_000, 'volume-full'],
  ] as const) {
    kubelets.stats = { ...kubelets.stats, time: new Date(at).toISOString() };
    set();
    await wait(65);
    assert.equal(rowCause(set())?.code, code);
  }
});

test('advises to delete no files once a full disk was freed', async () => {
  const { kubelets, store, set, wait } = setUp(1);
  const state = { terminated: { exitCode: 1, message: 'write: no space left on device' } };
  const status = { containerStatuses: [{ name: 'main', state }] };
  const crashed = pod('web-0', statefulSet(), { ready: false, claims: ['data-web-0'], status });
  store.apply('pods', 'pods', { type: 'replace', objects: [crashed] });
  const remedy = async () => {
    set();
    await wait(70);
    return rowCause(set())?.remedy ?? '';
  };
  assert.match(await remedy(), /^Grow the volume/);
  const space = { capacityBytes: 1000 * MI, usedBytes: 380 * MI, availableBytes: 620 * MI };
  kubelets.stats = { ...space, time: new Date(failedAt(crashed) - 1_000).toISOString() };
  assert.match(await remedy(), /^Grow the volume/, 'measured before the crash');
  kubelets.stats = { ...space, time: new Date(failedAt(crashed) + 1_000).toISOString() };
  assert.match(await remedy(), /38%.*delete the pod or wait/);
  assert.deepEqual(buttonsOf(set()), ['deletePod']);
});

test("the button of a full volume is Browse Files while its class doesn't let it grow", async () => {
  const { kubelets, set, wait } = setUp(1);
  kubelets.storageClass = { allowVolumeExpansion: false };
  set();
  await wait(6);
  assert.deepEqual(buttonsOf(set()), ['browseFiles']);
  kubelets.storageClass = { allowVolumeExpansion: true };
  await wait(70);
  assert.equal(rowCause(set())?.command, 'growVolumes');
});
