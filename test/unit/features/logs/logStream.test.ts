import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Emitter } from '../../../../src/base/emitter.ts';
import type { LogPart, LogPods, LogRange } from '../../../../src/features/logs/logs.ts';
import { LogStream } from '../../../../src/features/logs/logStream.worker.ts';
import type { Lineage } from '../../../../src/features/logs/memberLog.worker.ts';
import type { Session } from '../../../../src/state/session/session.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { openLog } from '../../../support/logs.ts';
import { answerStatus, clientFor, FakeApiServer } from '../../kube/support.ts';
import { daemonSet, node, orphaned, pod } from '../../state/support.ts';
import { FakeClock } from '../../fakeClock.ts';

/**
 * Opens the merged log of a DaemonSet in a fake cluster. Pods with `denied` in their names have no readable
 * log.
 */
async function openSet(range: LogRange = {}, containers: readonly string[] = []) {
  const server = await new FakeApiServer().start();
  /** The pods whose containers are still being created. */
  const starting = new Set<string>();
  server.handle = (_request, response, url) => {
    const name = url.pathname.split('/')[6] ?? '';
    if (name.includes('deleted') && !store.pod(name)) return answerStatus(response, 404, 'NotFound');
    if (!url.pathname.endsWith('/log')) {
      const state = starting.has(name) ? { waiting: { reason: 'ContainerCreating' } } : { running: {} };
      const names = store.pod(name)?.containers.map((container) => container.name) ?? ['main'];
      const containerStatuses = names.map((name) => ({ name, restartCount: 0, state }));
      return response.end(
        JSON.stringify({ metadata: { uid: name }, status: { phase: 'Running', containerStatuses } }),
      );
    }
    if (name.includes('denied')) return answerStatus(response, 403, 'Forbidden');
    response.write(`2026-05-01T10:00:00.000000000Z I am ${name}.\n`);
    return url.searchParams.get('follow') === 'true' || response.end();
  };
  const client = clientFor(server.url);
  const set = daemonSet({ name: 'agent' });
  const store = new Store('c');
  const session = { store, client, listed: () => true, onDidChange: new Emitter<void>().event };
  const abort = new AbortController();
  const received = { text: '', caveat: undefined as string | undefined, ends: [] as unknown[] };
  const deps = {
    session: session as unknown as Session,
    clock: new FakeClock(),
    signal: abort.signal,
    lineages: new Map<string, Lineage>(),
    send: (part: LogPart) => {
      received.text = part.starts ? part.text : received.text + part.text;
      received.caveat = part.caveat;
      return Promise.resolve();
    },
    onEnd: (error: unknown) => void received.ends.push(error),
  };
  const { kind } = set;
  const { namespace, name, uid } = set.meta;
  const of = { set: { context: 'c', kind, namespace, name, uid }, containers };
  const log = await LogStream.open(deps, openLog(of, { range }));
  const logs = [log];
  return {
    clock: deps.clock,
    log,
    session,
    received,
    requests: server.requests,
    starting,
    /** Replaces all pods with one that has these containers. */
    showPod: (name: string, names: readonly string[]): void => {
      const plain = pod(name, set, { uid: name });
      const containers = names.flatMap((name) => plain.containers.map((one) => ({ ...one, name })));
      store.apply('sets', 'daemonsets', { type: 'replace', objects: [set] });
      store.apply('pods', 'pods', { type: 'replace', objects: [{ ...plain, containers }] });
    },
    /** Opens another log from the tab of this one. */
    read: async (pods: LogPods, other: LogRange): Promise<void> => {
      logs.at(-1)?.stop();
      received.text = '';
      logs.push(await LogStream.open(deps, openLog(pods, { range: other })));
      logs.at(-1)?.start();
    },
    /** Replaces the cluster's nodes with these, and puts one pod on each. */
    show: (names: readonly string[]): void => {
      const pods = names.map((n) => pod(`agent-${n}`, set, { uid: `agent-${n}`, node: n }));
      store.apply('nodes', 'nodes', { type: 'replace', objects: names.map((n) => node(n)) });
      store.apply('sets', 'daemonsets', { type: 'replace', objects: [set] });
      store.apply('pods', 'pods', { type: 'replace', objects: pods });
    },
    /** Deletes the set and applies it again. Its pods are all on `node`. */
    applyAgain: (names: readonly string[], node: string): void => {
      const again = daemonSet({ name: 'agent', uid: 'again' });
      store.apply('sets', 'daemonsets', { type: 'replace', objects: [again] });
      const pods = names.map((name) => pod(name, again, { uid: name, node }));
      store.apply('pods', 'pods', { type: 'replace', objects: pods });
    },
    addPod: (name: string, node: string): void =>
      store.apply('pods', 'pods', { type: 'put', object: pod(name, set, { uid: name, node, created: 1 }) }),
    async untilShown(...texts: readonly string[]): Promise<void> {
      await deps.clock.advanceUntil(texts.join(' '), () =>
        texts.every((text) => received.text.includes(text)),
      );
    },
    replacePods: (name: string, node: string): void =>
      store.apply('pods', 'pods', { type: 'replace', objects: [pod(name, set, { uid: name, node })] }),
    async [Symbol.asyncDispose]() {
      abort.abort();
      for (const one of logs) one.dispose();
      client.dispose();
      await server[Symbol.asyncDispose]();
    },
  };
}

const nodes = (from: number, to: number): readonly string[] =>
  Array.from({ length: to - from }, (_, i) => `n${from + i}`);

test('follows up to 100 pods at a time, including pods of nodes that are added later', async () => {
  await using opened = await openSet();
  const { log, received, show } = opened;
  show(nodes(0, 101));
  log.start();
  await opened.clock.advanceUntil(
    '100 pods are followed',
    () => received.text.split(' I am ').length === 101,
  );
  assert.match(received.text, /^\[Only .*100 logs are shown/m);
  assert.match(received.caveat ?? '', /100 logs are shown/);
  show(nodes(20, 120));
  await opened.clock.advanceUntil('the pods of new nodes are followed', () =>
    received.text.includes('I am agent-n119.'),
  );
  assert.equal(received.text.split(' I am ').length, 121);
});

test('reads a pod that joins the set from its first line', async () => {
  await using opened = await openSet();
  opened.show(['n1']);
  opened.log.start();
  opened.addPod('agent-n2', 'n2');
  await opened.untilShown('I am agent-n1.', 'I am agent-n2.');
  const tails = opened.requests.filter((url) => url.includes('tailLines'));
  assert.deepEqual(
    tails.map((url) => url.split('/')[6]),
    ['agent-n1'],
  );
});

test("doesn't look at the pods of its set when another set changes", async (t) => {
  await using opened = await openSet();
  const { store } = opened.session;
  opened.show(['n1']);
  opened.log.start();
  await opened.untilShown('I am agent-n1.');
  const podsOf = t.mock.method(store, 'podsOf');
  const other = daemonSet({ name: 'other', uid: 'other' });
  store.apply('sets', 'daemonsets', { type: 'put', object: other });
  for (const node of ['n1', 'unknown'])
    store.apply('pods', 'pods', { type: 'put', object: pod(`other-${node}`, other, { uid: node, node }) });
  assert.equal(podsOf.mock.callCount(), 0);
});

test('reads another range from the pod that has replaced the one whose log was opened', async () => {
  await using opened = await openSet();
  opened.show(['deleted']);
  const { namespace, name, uid } = opened.session.store.pod('agent-deleted')?.meta ?? assert.fail();
  const of = { pods: [{ pod: { context: 'c', namespace, name, uid }, containers: [] }] };
  const past = { since: 0, until: Date.now() };
  await opened.read(of, past);
  await opened.untilShown('I am agent-deleted.');
  opened.show([]);
  await opened.read(of, past);
  const lost = '[The lines of the deleted pod agent-deleted are no longer available.]';
  await opened.untilShown(lost);
  opened.replacePods('agent-next', 'deleted');
  for (const range of [past, {}]) {
    await opened.read(of, range);
    await opened.untilShown('I am agent-next.');
    assert.equal(opened.received.text, `${lost}\n[Pod agent-next was re-created.]\nI am agent-next.\n`);
  }
});

test('names the source and the range in a saved log', async (t) => {
  await using opened = await openSet({ previous: true }, ['main']);
  const folder = await mkdtemp(join(tmpdir(), 'kubesets-log-'));
  t.after(() => rm(folder, { recursive: true }));
  const path = join(folder, 'saved.log');
  await opened.log.save(path);
  assert.equal(
    await readFile(path, 'utf8'),
    '[DaemonSet agent · container main · namespace shop · context c]\n[Only lines from before the last restart]\n',
  );
  await opened.log.show({ filter: '', timestamps: false, paused: false, raw: true });
  await opened.log.save(path);
  assert.doesNotMatch(await readFile(path, 'utf8'), /DaemonSet/);
});

test('names the namespace in each line if the pods are in several', async () => {
  await using opened = await openSet();
  const pods = ['staging', 'prod'].map((namespace) => ({
    pod: { context: 'c', namespace, name: 'db-0', uid: 'db-0' },
    containers: [],
  }));
  await opened.read({ pods }, {});
  await opened.untilShown('db-0.staging I am', 'db-0.prod I am');
});

test("names the pods whose log can't be read, and shows the others", async () => {
  await using opened = await openSet({ since: 0, until: Date.now() });
  opened.show(['fine', 'denied']);
  opened.log.start();
  await opened.clock.advanceUntil('the log has ended', () => opened.received.ends.length === 1);
  await opened.log.flush();
  assert.match(opened.received.text, /^agent-fine I am agent-fine\.$/m);
  assert.match(opened.received.text, /^\[agent-denied: .*\]$/m);
  assert.deepEqual(opened.received.ends, [undefined], 'the error was already shown');
});

test("follows the successor of a pod whose log can't be read", async () => {
  await using opened = await openSet();
  opened.show(['fine', 'denied']);
  opened.log.start();
  await opened.clock.advanceUntil('the error is shown', () =>
    opened.received.text.includes('[agent-denied: '),
  );
  opened.replacePods('agent-next', 'denied');
  await opened.clock.advanceUntil('the successor is followed', () =>
    opened.received.text.includes('I am agent-next.'),
  );
  assert.doesNotMatch(opened.received.text, /agent-denied has ended/);
});

test('follows each pod once, even if the set is applied again with two pods on a node', async () => {
  await using opened = await openSet();
  opened.show(['fine', 'denied']);
  opened.log.start();
  await opened.clock.advanceUntil('the error is shown', () =>
    opened.received.text.includes('[agent-denied: '),
  );
  opened.applyAgain(['agent-b', 'agent-a'], 'denied');
  await opened.untilShown('I am agent-a.', 'I am agent-b.');
  await opened.log.flush();
  assert.deepEqual(opened.received.text.match(/I am agent-[ab]\.|agent-[ab] was re-created/g)?.sort(), [
    'I am agent-a.',
    'I am agent-b.',
    'agent-a was re-created',
  ]);
});

test('shows both pods of a node even if the set has more pods than a log can show', async () => {
  await using opened = await openSet();
  opened.show(nodes(0, 150));
  opened.addPod('agent-new', 'n149');
  opened.log.start();
  await opened.untilShown('I am agent-n149.', 'I am agent-new.');
});

test('follows the new pod of a node even if the log already shows 100 pods', async () => {
  await using opened = await openSet();
  opened.show(nodes(0, 100));
  opened.log.start();
  await opened.untilShown('I am agent-n99.');
  opened.addPod('agent-new', 'n50');
  await opened.untilShown('I am agent-new.');
});

test('calls the next pod re-created if the pod before it on the node has failed', async () => {
  await using opened = await openSet();
  const { store } = opened.session;
  opened.show(['n1']);
  opened.log.start();
  await opened.untilShown('I am agent-n1.');
  const first = store.pod('agent-n1') ?? assert.fail();
  const meta = { ...first.meta, resourceVersion: '2' };
  store.apply('pods', 'pods', { type: 'put', object: { ...first, meta, phase: 'Failed' } });
  opened.addPod('agent-new', 'n1');
  opened.replacePods('agent-new', 'n1');
  await opened.untilShown('[Pod agent-new was re-created.]', 'I am agent-new.');
});

test('returns to an orphan that its set has adopted again', async () => {
  await using opened = await openSet();
  const { store } = opened.session;
  opened.show(['n1']);
  opened.log.start();
  await opened.untilShown('I am agent-n1.');
  const adopted = store.pod('agent-n1') ?? assert.fail();
  store.apply('pods', 'pods', { type: 'put', object: orphaned(adopted) });
  opened.addPod('agent-new', 'n1');
  await opened.untilShown('I am agent-new.');
  store.apply('pods', 'pods', { type: 'replace', objects: [adopted] });
  await opened.untilShown('agent-n1 was re-created');
});

test("follows the new set's pod while an orphan of the old set keeps running on the node", async () => {
  await using opened = await openSet();
  const { store } = opened.session;
  opened.show(['n1']);
  opened.log.start();
  await opened.clock.advanceUntil('the first pod is followed', () =>
    opened.received.text.includes('I am agent-n1.'),
  );
  opened.replacePods('agent-old', 'n1');
  await opened.clock.advanceUntil('its successor is followed', () =>
    opened.received.text.includes('I am agent-old.'),
  );
  const old = store.pod('agent-old') ?? assert.fail();
  const again = daemonSet({ name: 'agent', uid: 'again' });
  const orphan = { ...old, meta: { ...old.meta, owner: undefined, resourceVersion: '2' } };
  store.apply('sets', 'daemonsets', { type: 'replace', objects: [again] });
  const objects = [orphan, pod('agent-new', again, { uid: 'agent-new', node: 'n1' })];
  store.apply('pods', 'pods', { type: 'replace', objects });
  await opened.clock.advanceUntil('the new pod is followed', () =>
    opened.received.text.includes('I am agent-new.'),
  );
  assert.deepEqual(opened.received.ends, []);
});

test('ends if no log can be read, so that the command can open it again', async () => {
  await using opened = await openSet();
  opened.show(['denied-1', 'denied-2']);
  opened.log.start();
  await opened.clock.advanceUntil('the log has ended', () => opened.received.ends.length === 1);
  await opened.log.flush();
  assert.equal(opened.received.text.match(/^\[agent-denied-/gm)?.length, 2);
});

test("reports why the pods of a set can't be listed", async () => {
  await using opened = await openSet();
  Object.assign(opened.session, { listed: () => false, failure: () => ({ message: 'No permission.' }) });
  opened.log.start();
  await opened.clock.advanceUntil('the cause is shown', () => opened.received.text === '[No permission.]\n');
});

for (const source of ['set', 'pod']) {
  test(`the log of all containers of a ${source} follows those that an update adds, and not those that it removes`, async () => {
    const containers = ['main', 'side'];
    await using opened = await openSet({}, containers);
    opened.showPod('agent-a', containers);
    const pod = { context: 'c', namespace: 'shop', name: 'agent-a', uid: 'agent-a' };
    if (source === 'set') opened.log.start();
    else await opened.read({ pods: [{ pod, containers }] }, {});
    await opened.untilShown('agent-a/main I am', 'agent-a/side I am');
    opened.showPod('agent-b', ['main', 'added']);
    await opened.untilShown('agent-b/main I am', 'agent-b/added I am');
    assert.doesNotMatch(opened.received.text, /agent-b\/side/);
  });
}

test('reports each event of a re-created pod once, between the lines of the two pods', async () => {
  const containers = ['main', 'side', 'third'];
  await using opened = await openSet({}, containers);
  opened.showPod('agent-a', containers);
  opened.log.start();
  await opened.untilShown(...containers.map((name) => `agent-a/${name} I am`));
  opened.starting.add('agent-b');
  opened.showPod('agent-b', containers);
  await opened.untilShown('ContainerCreating');
  opened.starting.clear();
  await opened.untilShown(...containers.map((name) => `agent-b/${name} I am`));
  assert.deepEqual(opened.received.text.split('\n').slice(3, -4), [
    '[Pod agent-a has ended. Waiting for its replacement…]',
    '[Pod agent-b was re-created.]',
    '[Waiting for agent-b: ContainerCreating…]',
  ]);
});
