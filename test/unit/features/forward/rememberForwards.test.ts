import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, beforeEach, test, type TestContext } from 'node:test';
import { Emitter } from '../../../../src/base/emitter.ts';
import { forwardRequests, type StartForward } from '../../../../src/features/forward/protocol.ts';
import { forwardId } from '../../../../src/features/forward/registry.worker.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { clusterRef } from '../../../../src/state/objects/refs.ts';
import { fake, workspace } from '../../../support/fakeVscode.ts';
import { TestWorker } from '../../../support/worker.ts';
import { folder, plugin, posix, prints } from '../../kube/auth/plugins.ts';
import { FakeApiServer } from '../../kube/support.ts';
import { until } from '../../waiting.ts';

const { restoreForwards, resumeForwards } =
  await import('../../../../src/features/forward/restoreForwards.ui.ts');
const { rememberForwards } = await import('../../../../src/features/forward/rememberForwards.ui.ts');
const { stopAllForwards, stopForward } = await import('../../../../src/features/forward/stopForward.ui.ts');

const kubeconfig = join(folder, 'config');
let saved: readonly (readonly [string, StartForward])[] = [];
const workspaceState = {
  get: () => saved,
  update: (_key: string, value: typeof saved) => (saved = value),
};

let podStatus = 200;
const api = new FakeApiServer();
api.handle = (request, response, { pathname, searchParams }) => {
  if (searchParams.has('watch')) return response.flushHeaders();
  if (pathname.endsWith('/db-0')) response.statusCode = podStatus;
  response.end(
    request.method === 'POST'
      ? '{"status":{"allowed":true}}'
      : '{"metadata":{"resourceVersion":"1"},"items":[]}',
  );
};
const running = await api.start();
after(() => running[Symbol.asyncDispose]());

beforeEach(() => {
  fake.reset();
  podStatus = 200;
});

function writeKubeconfig(user: object, server = running.url): Promise<void> {
  const config = {
    'current-context': 'c',
    clusters: [{ name: 'c', cluster: { server } }],
    users: [{ name: 'u', user }],
    contexts: ['c', 'other'].map((name) => ({ name, context: { cluster: 'c', user: 'u' } })),
  };
  return writeFile(kubeconfig, JSON.stringify(config));
}

/** Saves a forward to `db-0`, as an earlier window of this user would have. */
async function saveForward(user: object, localPort = 0, server?: string): Promise<void> {
  await writeKubeconfig(user, server);
  const worker = new TestWorker({ kubeconfig: [kubeconfig] });
  const where = await worker.client.request(stateRequests.where).finally(() => worker.dispose());
  const member = { type: 'pod', name: 'db-0' } as const;
  const identity = { ...clusterRef(where), namespace: 'shop', member, remotePort: 5432 };
  saved = [[forwardId(identity, localPort), { identity, localPort }]];
}

function openWindow(t: TestContext, settings = {}) {
  const { client: worker, forwards } = new TestWorker({ kubeconfig: [kubeconfig], ...settings });
  const visible = Promise.withResolvers<void>();
  const waiting = Promise.withResolvers<void>();
  const whenVisible = () => {
    waiting.resolve();
    return visible.promise;
  };
  const log = { ...console, info: () => undefined };
  const deps = { worker, forwards, views: { whenVisible }, workspaceState, log } as never;
  const remembering = rememberForwards(deps);
  const close = (): void => {
    worker.dispose();
    remembering.dispose();
  };
  t.after(close);
  return { worker, forwards, deps, close, waitsForView: waiting.promise, showView: visible.resolve };
}

async function resumeAll(deps: never): Promise<void> {
  fake.answers = ['Type db-0', 'Enter'];
  await resumeForwards(deps);
}

const untilRestored = () => until('the forward has a port', () => Boolean(saved[0]?.[1].localPort));

async function nextWarning(): Promise<string> {
  await until('a warning', () => fake.texts('warning').length > 0);
  return fake.texts('warning').join();
}

test('restores a port forward, and neither it nor the worker after it was stopped', async (t) => {
  await saveForward({ token: 'a' });
  const first = openWindow(t);
  await untilRestored();
  const [row = assert.fail()] = await first.worker.request(forwardRequests.forwards);
  await first.forwards.stop(row.id);
  first.close();
  assert.deepEqual([saved, fake.texts('warning')], [[], []]);

  const second = openWindow(t);
  // A restore would have asked for this module earlier.
  await import('../../../../src/features/forward/restoreForwards.ui.ts');
  assert.equal(second.worker.running, false);
});

test('pauses the port forwards of other and protected contexts, and of missing workloads', async (t) => {
  for (const [settings, status] of [
    [{ context: 'other' }, 200],
    [{ protectedContexts: ['c'] }, 200],
    [{}, 404],
    [{}, 403],
  ] as const) {
    podStatus = status;
    await saveForward({ token: 'a' });
    const { worker, deps, close } = openWindow(t, settings);
    await restoreForwards(deps);
    assert.deepEqual([await worker.request(forwardRequests.forwards), saved.length], [[], 1]);
    await resumeAll(deps);
    assert.equal((await worker.request(forwardRequests.forwards)).length, 1);
    close();
  }
});

test('restores a port forward by the ID that earlier versions have saved', async (t) => {
  await saveForward({ token: 'a' });
  const { identity, localPort } = saved[0]?.[1] ?? assert.fail();
  const { clusterId, namespace, remotePort } = identity;
  const id = `["c","${clusterId}","${namespace}","node","agent","n1",${remotePort},null]@0`;
  saved = [
    [id, { identity: { ...identity, member: { type: 'node', set: 'agent', node: 'n1' } }, localPort }],
  ];
  openWindow(t);
  await untilRestored();
});

test('forgets a port forward that was bound to a deleted pod, but not if the pod is unreadable', async (t) => {
  for (const [status, remaining] of [
    [404, 0],
    [403, 1],
  ] as const) {
    podStatus = status;
    await saveForward({ token: 'a' });
    saved = saved.map(([id, forward]) => [
      id,
      { ...forward, identity: { ...forward.identity, podUid: 'u' } },
    ]);
    const { deps, close } = openWindow(t);
    await restoreForwards(deps);
    assert.equal(saved.length, remaining);
    close();
  }
});

test('Enter resumes the only paused port forward', async (t) => {
  await saveForward({ token: 'a' });
  const { forwards, deps } = openWindow(t, { context: 'other' });
  fake.reset('Enter');
  await resumeForwards(deps);
  assert.equal(forwards.started.size, 1);
});

test('stops a paused port forward', async (t) => {
  await saveForward({ token: 'a' });
  fake.reset('0 → shop/db-0:5432');
  await stopForward(openWindow(t, { context: 'other' }).deps);
  assert.deepEqual(saved, []);
});

test('restores no port forward on another server or as another user', async (t) => {
  for (const [token, server] of [
    ['b', undefined],
    ['a', 'https://127.0.0.1:2'],
  ]) {
    fake.reset();
    await saveForward({ token: 'a' });
    await writeKubeconfig({ token }, server);
    const { worker, deps } = openWindow(t);
    await resumeAll(deps);
    assert.match(await nextWarning(), /^Can't restore .* another server or user/);
    assert.deepEqual([await worker.request(forwardRequests.forwards), saved.length], [[], 1]);
  }
});

test('warns if another program or window has taken the port', async (t) => {
  await using other = createServer((socket) => socket.destroy());
  await once(other.listen(0, '127.0.0.1'), 'listening');
  const { port } = other.address() as AddressInfo;
  await saveForward({ token: 'a' }, port);
  openWindow(t);
  assert.match(await nextWarning(), new RegExp(`^${port} in use .* db-0 now uses \\d+`));
});

test('restores port forwards only after the workspace is trusted', async (t) => {
  await saveForward({ token: 'a' });
  const trusted = new Emitter<void>();
  Object.assign(workspace, { isTrusted: false, onDidGrantWorkspaceTrust: trusted.event });
  t.after(() => (workspace.isTrusted = true));
  const { worker } = openWindow(t);
  await import('../../../../src/features/forward/restoreForwards.ui.ts');
  assert.equal(worker.running, false);
  trusted.fire();
  await untilRestored();
  await worker.whenIdle();
});

test(
  'runs a credential plugin for a restored port forward only when its view is visible',
  posix,
  async (t) => {
    const exec = await plugin(prints({ token: 'a' }));
    const { apiVersion, command, interactiveMode } = exec;
    const user = { exec: { apiVersion, command, interactiveMode } };
    // Credentials are sent only over TLS.
    const server = 'https://127.0.0.1:1';

    await saveForward(user, 0, server);
    const declining = openWindow(t);
    await declining.waitsForView;
    assert.equal(saved.length, 1);
    await stopAllForwards(declining);
    assert.deepEqual([saved.length, await exec.runs()], [0, 0]);

    await saveForward(user, 0, server);
    const accepting = openWindow(t);
    await accepting.waitsForView;
    accepting.showView();
    await until('the plugin has run', async () => (await exec.runs()) === 1);
    await accepting.worker.whenIdle();
  },
);
