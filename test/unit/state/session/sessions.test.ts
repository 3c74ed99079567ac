import assert from 'node:assert/strict';
import { once } from 'node:events';
import { promises as files } from 'node:fs';
import { mkdtemp, readFile, rename, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Sessions } from '../../../../src/state/session/sessions.ts';
import type { WorkerSettings } from '../../../../src/state/protocol.ts';
import { FakeClock } from '../../fakeClock.ts';
import type { Check } from '../../waiting.ts';

// No server listens here. The tests only check which address would be used.
const A = 'http://127.0.0.1:1';
const B = 'http://127.0.0.1:2';

let clock: FakeClock;
let folder: string;
let sessions: Sessions;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kube-sets-sessions-'));
  clock = new FakeClock();
  sessions = new Sessions({ env: {}, clock, log: () => undefined });
});

afterEach(async () => {
  sessions.dispose();
  await rm(folder, { recursive: true });
});

const kubeconfig = (server: string, current = 'default'): string =>
  JSON.stringify({
    'current-context': current,
    clusters: [{ name: 'c', cluster: { server } }],
    users: [{ name: 'u', user: { token: 't' } }],
    contexts: ['default', 'other'].map((name) => ({ name, context: { cluster: 'c', user: 'u' } })),
  });

let modified = 0;

/**
 * Writes a file with a new modification time. The clock of the file system may not have advanced since the
 * last write.
 */
async function save(file: string, text: string): Promise<void> {
  await writeFile(file, text);
  await utimes(file, ++modified, modified);
}

const noticed = (what: string, check: Check<boolean>): Promise<boolean> =>
  clock.advanceUntil(what, check, 1_000);

async function write(name: string, ...content: Parameters<typeof kubeconfig>): Promise<WorkerSettings> {
  const file = join(folder, name);
  await save(file, kubeconfig(...content));
  return { kubeconfig: [file], context: undefined, namespaces: undefined, forwardAddress: '127.0.0.1' };
}

const serverOf = async (context = 'default'): Promise<readonly string[]> => [
  (await sessions.openCurrent()).client.server,
  (await sessions.openForCluster({ context })).client.server,
];

for (const visible of [false, true]) {
  for (const isKeptAlive of [false, true]) {
    const how = `${visible ? 'visible' : 'hidden'}, ${isKeptAlive ? 'with' : 'without'} a forward`;
    test(`uses the server of another kubeconfig with the same context name (${how})`, async () => {
      await sessions.configure(await write('a', A));
      if (visible) await sessions.setVisible(true);
      const first = await sessions.openCurrent();
      const keepAlive = isKeptAlive ? sessions.keepAlive(first, 'data') : undefined;
      await sessions.configure(await write('b', B));
      assert.deepEqual(await serverOf(), [B, B]);
      assert.equal(first.state.watch.type, 'idle', 'no connection to the old server');
      assert.equal(sessions.all.length, 1);
      keepAlive?.dispose();
      assert.deepEqual(await serverOf(), [B, B]);
    });

    test(`uses the new server of a context after Refresh (${how})`, async () => {
      await sessions.configure(await write('a', A));
      if (visible) await sessions.setVisible(true);
      if (isKeptAlive) sessions.keepAlive(await sessions.openCurrent(), 'data');
      await sessions.openCurrent();
      await write('a', B);
      await sessions.refresh();
      assert.deepEqual(await serverOf(), [B, B]);
    });
  }
}

test('updates the short name of a context when the kubeconfig gets a namesake', async () => {
  const settings = await write('a', A);
  const [file = ''] = settings.kubeconfig;
  const withContexts = (first: string, second: string): string =>
    kubeconfig(A).replaceAll('default', first).replace('other', second);
  await save(file, withContexts('gke_prod_us_shop', 'other'));
  await sessions.configure(settings);
  await sessions.openCurrent();
  assert.equal(sessions.state.contextLabel, 'shop');
  await save(file, withContexts('gke_prod_us_shop', 'gke_test_us_shop'));
  await sessions.refresh();
  assert.equal(sessions.state.contextLabel, 'shop/prod');
  assert.equal(sessions.labelOf('gke_test_us_shop'), 'shop/test');
});

test("keeps a session if only the kubeconfig's current context has changed", async () => {
  const settings = { ...(await write('a', A)), context: 'default' };
  await sessions.configure(settings);
  const first = await sessions.openCurrent();
  await write('a', A, 'other');
  await sessions.refresh();
  assert.equal(await sessions.openCurrent(), first);
});

test('keeps a session if only the namespace of its context has changed', async () => {
  await sessions.configure(await write('a', A));
  const first = await sessions.openCurrent();
  const [file = ''] = sessions.settings.kubeconfig;
  const text = await readFile(file, 'utf8');
  await save(file, text.replaceAll('"cluster":"c"', '"cluster":"c","namespace":"data"'));
  await sessions.refresh();
  assert.equal(await sessions.openCurrent(), first, 'keeps port forwards connected');
  assert.equal(sessions.state.namespace, 'data');
});

test('follows the namespace of its context, unless the user has selected one', async () => {
  const settings = await write('a', A);
  const [file = ''] = settings.kubeconfig;
  await sessions.configure(settings);
  await sessions.setVisible(true);
  const first = await sessions.openCurrent();
  first.hasAnswered = true;
  const useNamespace = async (name: string): Promise<void> => {
    await save(file, kubeconfig(A).replaceAll('"cluster":"c"', `"cluster":"c","namespace":"${name}"`));
    await noticed('the new namespace', () => first.target.context.namespace === name);
    assert.deepEqual([sessions.state.isOutdated, sessions.current], [false, first]);
  };
  await useNamespace('data');
  assert.equal(sessions.state.namespace, 'data');
  await sessions.configure({ ...settings, namespaces: ['mine'] });
  await useNamespace('shop');
  assert.deepEqual([sessions.state.namespace, sessions.state.namespaces], ['mine', ['mine']]);
});

test('uses the last selection if several are in progress', async () => {
  await sessions.configure(await write('a', A));
  await sessions.setVisible(true);
  const a = write('a', A);
  const b = write('b', B);
  await Promise.all([sessions.configure({ ...(await a), context: 'other' }), sessions.configure(await b)]);
  const session = await sessions.openCurrent();
  assert.deepEqual([session.client.server, session.store.context], [B, 'default']);
});

/**
 * Starts a server that never answers, so that its session keeps loading. A refused connection would end the
 * wait at any moment.
 */
async function silentServer(t: TestContext): Promise<string> {
  const server = createServer(() => undefined).listen(0, '127.0.0.1');
  t.after(() => {
    server.close().closeAllConnections();
  });
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('waits for the lists of the next session if the current one is replaced', async (t) => {
  await sessions.configure(await write('a', await silentServer(t)));
  const waiting = sessions.openCurrentAndLoad(['statefulsets'], new AbortController().signal);
  await sessions.configure(await write('b', B));
  assert.equal((await waiting).client.server, B);
});

test('waits for the lists of the next session if the current one is replaced while it starts', async (t) => {
  const next = await write('b', B);
  await sessions.configure(await write('a', await silentServer(t)));
  const waiting = sessions.openCurrentAndLoad(['statefulsets'], t.signal);
  await sessions.openCurrent();
  await sessions.configure(next);
  assert.equal((await waiting).client.server, B);
});

test('keeps a pinned session after another context was selected', async () => {
  const settings = await write('a', A);
  await sessions.configure(settings);
  const first = await sessions.openCurrent();
  const keepAlive = sessions.keepAlive(first);
  await sessions.configure({ ...settings, context: 'other' });
  await sessions.openCurrent();
  assert.deepEqual(new Set(sessions.all.map((s) => s.store.context)), new Set(['default', 'other']));
  keepAlive.dispose();
  assert.deepEqual(
    sessions.all.map((s) => s.store.context),
    ['other'],
  );
});

test("doesn't keep a pinned session if its context points to another server", async () => {
  const settings = { ...(await write('a', A)), context: 'other' };
  await sessions.configure(settings);
  await sessions.openCurrent();
  const first = await sessions.openForCluster({ context: 'default' });
  const keepAlive = sessions.keepAlive(first, 'data');
  await write('a', B);
  await sessions.refresh();
  assert.equal(sessions.findForCluster(first.store), undefined);
  const second = await sessions.openForCluster({ context: 'default' });
  assert.deepEqual([second.client.server, second.state.watch.type], [B, 'idle']);
  keepAlive.dispose();
});

test('rejects commands for a context that now points to another server', async () => {
  await sessions.configure(await write('a', A));
  const { store } = await sessions.openCurrent();
  await write('a', B);
  await sessions.refresh();
  const rejected = { code: 'conflict', message: 'Context default now points to another server or user.' };
  await assert.rejects(sessions.openForCluster(store), rejected);
  await assert.rejects(sessions.openForCluster({ context: 'default', server: A }), rejected);
  assert.equal((await sessions.openForCluster({ context: 'default', server: B })).client.server, B);
});

for (const before of ['missing', 'malformed', 'unreachable'] as const) {
  test(`uses a changed kubeconfig without Refresh if the previous one was ${before}`, async () => {
    const settings = await write('a', A);
    const [file = ''] = settings.kubeconfig;
    if (before === 'missing') await rm(file);
    if (before === 'malformed') await save(file, '{');
    await sessions.configure(settings);
    await sessions.setVisible(true);
    await write('a', B);
    await noticed('the new server', () => sessions.current?.client.server === B);
  });
}

test('offers a changed kubeconfig, and uses it only after Refresh', async () => {
  const settings = await write('a', A);
  const [file = ''] = settings.kubeconfig;
  const link = join(folder, 'link');
  await symlink(file, link);
  await sessions.configure({ ...settings, kubeconfig: [join(folder, 'missing'), link] });
  await sessions.setVisible(true);
  const first = await sessions.openCurrent();
  first.hasAnswered = true;
  const offers = async (expected: boolean): Promise<void> => {
    await noticed(`isOutdated is ${expected}`, () => sessions.state.isOutdated === expected);
    assert.equal(sessions.current, first);
  };
  await offers(false);
  await write('a', A, 'other');
  await offers(true);
  await write('a', A);
  await offers(false);
  // First replace the file instead of writing to it. Then create a file with higher precedence.
  await write('next', B);
  await rename(join(folder, 'next'), file);
  await offers(true);
  await write('a', A);
  await offers(false);
  await write('missing', B);
  await offers(true);
  await sessions.refresh();
  assert.equal(sessions.state.isOutdated, false);
  assert.deepEqual(await serverOf(), [B, B]);
});

test('offers Refresh after a login has renewed the token of an auth provider', async () => {
  const settings = await write('a', A);
  const [file = ''] = settings.kubeconfig;
  const logIn = (token: string): Promise<void> => {
    const user = { 'auth-provider': { name: 'oidc', config: { 'id-token': token } } };
    return save(file, kubeconfig(A).replace('{"token":"t"}', JSON.stringify(user)));
  };
  await logIn('old');
  await sessions.configure(settings);
  await sessions.setVisible(true);
  (await sessions.openCurrent()).hasAnswered = true;
  await logIn('renewed');
  await noticed('Refresh is offered', () => sessions.state.isOutdated);
  await sessions.refresh();
  assert.equal(sessions.current?.target.user.authProvider?.config['id-token'], 'renewed');
});

test("lists new contexts without Refresh if the window's own context is unchanged", async () => {
  const settings = await write('a', A);
  const [file = ''] = settings.kubeconfig;
  await sessions.configure(settings);
  await sessions.setVisible(true);
  const first = await sessions.openCurrent();
  first.hasAnswered = true;
  const text = await readFile(file, 'utf8');
  await save(
    file,
    text.replace('"contexts":[', '"contexts":[{"name":"new","context":{"cluster":"c","user":"u"}},'),
  );
  const names = async (): Promise<string> => (await sessions.contexts()).map(({ name }) => name).join();
  const opens = async () => (await sessions.openForCluster({ context: 'new' }).catch(() => false)) !== false;
  await noticed('the new context', opens);
  assert.equal(await names(), 'new,default,other');
  assert.deepEqual([sessions.state.isOutdated, sessions.current], [false, first]);
});

/** Makes the next read of any file block until `finish` is called. */
function slowRead(t: TestContext) {
  const read = Promise.withResolvers<string>();
  let hasStarted = false;
  const mocked = t.mock.method(files, 'readFile', () => {
    hasStarted = true;
    mocked.mock.restore();
    syncBuiltinESMExports();
    return read.promise;
  });
  syncBuiltinESMExports();
  return {
    started: () => noticed('the file is read', () => hasStarted),
    /** Returns after the text was processed, which needs no further I/O. */
    finish: async (text: string): Promise<void> => {
      read.resolve(text);
      await setImmediate();
    },
  };
}

for (const next of ['another kubeconfig was selected', 'Refresh'] as const) {
  test(`ignores the result of reading a kubeconfig if it arrives after ${next}`, async (t) => {
    await sessions.configure(await write('a', A));
    await sessions.setVisible(true);
    (await sessions.openCurrent()).hasAnswered = true;
    await write('a', A);
    const slow = slowRead(t);
    await slow.started();
    if (next === 'Refresh') {
      await write('a', B);
      await sessions.refresh();
    } else await sessions.configure(await write('b', B));
    await slow.finish(kubeconfig(A));
    assert.equal(sessions.state.isOutdated, false);
    assert.deepEqual(await serverOf(), [B, B]);
  });
}

test('uses the latest kubeconfig for a command that began before Refresh', async (t) => {
  const settings = await write('a', A);
  const slow = slowRead(t);
  await sessions.configure(settings);
  const session = sessions.openForCluster({ context: 'default' });
  await slow.started();
  await write('a', B);
  await sessions.refresh();
  await slow.finish(kubeconfig(A));
  assert.equal((await session).client.server, B);
  assert.deepEqual(await serverOf(), [B, B]);
});

test('forgets a missing context when the user selects one while the views are hidden', async () => {
  const settings = await write('a', A, '');
  await sessions.configure(settings);
  await assert.rejects(sessions.openCurrent());
  assert.notEqual(sessions.state.error, undefined);
  await sessions.configure({ ...settings, context: 'other' });
  assert.equal(sessions.state.error, undefined);
});

test('keeps running while a manifest is followed, and for a minute after that', async () => {
  await sessions.configure(await write('a', A));
  await sessions.setVisible(true);
  const session = await sessions.openCurrent();
  sessions.setFollowed(true);
  await sessions.setVisible(false);
  clock.advance(120_000);
  assert.equal(session.isRunning, true);
  sessions.setFollowed(false);
  clock.advance(59_000);
  assert.equal(session.isRunning, true);
  clock.advance(1_000);
  assert.equal(session.isRunning, false);
});

test("doesn't open or start a session for a followed manifest", async () => {
  await sessions.configure(await write('a', A));
  sessions.setFollowed(true);
  clock.advance(120_000);
  assert.equal(sessions.all.length, 0);
  const session = await sessions.openCurrent();
  sessions.setFollowed(false);
  sessions.setFollowed(true);
  assert.equal(session.isRunning, false);
});

for (const [earlier, use] of Object.entries({
  'a scaffold has read': () => sessions.contexts(),
  'a lookup has loaded': () => sessions.contextsWithPlugin(),
  'a failed command has used': () => sessions.openCurrent(),
})) {
  test(`without a visible view, a command uses the kubeconfig that has replaced the one ${earlier}`, async () => {
    await sessions.configure(await write('a', A));
    await use();
    await write('a', B);
    assert.deepEqual(await serverOf(), [B, B]);
  });
}

test('without a visible view, a command offers Refresh instead of leaving a cluster that has responded', async () => {
  await sessions.configure(await write('a', A));
  (await sessions.openCurrent()).hasAnswered = true;
  await write('a', B);
  assert.deepEqual(await serverOf(), [A, A]);
  assert.equal(sessions.state.isOutdated, true);
});
