import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { stateRequests, type WorkerSettings } from '../../../../src/state/protocol.ts';
import { fake } from '../../../support/fakeVscode.ts';
import { TestWorker } from '../../../support/worker.ts';
import { folder } from '../../kube/auth/plugins.ts';
import { FakeApiServer } from '../../kube/support.ts';

const { Choices } = await import('../../../../src/host/choices.ts');
const { selectContext } = await import('../../../../src/features/contexts/selectContext.ui.ts');
const { selectNamespaces } = await import('../../../../src/features/contexts/selectNamespaces.ui.ts');

const api = new FakeApiServer();
api.handle = (_request, response, { pathname, searchParams }) => {
  if (searchParams.has('watch')) return response.flushHeaders();
  const names = pathname === '/api/v1/namespaces' ? ['billing', 'shop'] : [];
  const items = names.map((name) => ({ metadata: { name } }));
  response.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items }));
};
const server = await api.start();
after(() => server[Symbol.asyncDispose]());

const kubeconfig = join(folder, 'config');

function useContext(current: string, ...added: readonly string[]): Promise<void> {
  const config = {
    'current-context': current,
    clusters: [{ name: 'c', cluster: { server: server.url } }],
    users: [{ name: 'u', user: { token: 't' } }],
    contexts: ['dev', 'prod', 'test', ...added].map((name) => ({
      name,
      context: { cluster: 'c', user: 'u' },
    })),
  };
  return writeFile(kubeconfig, JSON.stringify(config));
}

/** Opens a window with this workspace state. The kubeconfig's current context is prod. */
async function openWindow(t: TestContext, state: Record<string, unknown> = {}) {
  await useContext('prod');
  const choices = new Choices({
    keys: () => Object.keys(state),
    get: (key) => state[key] as never,
    update: (key, value) => Promise.resolve(void (state[key] = value)),
  });
  const worker = new TestWorker({ kubeconfig: [kubeconfig] });
  t.after(() => worker.dispose());
  const { settings } = worker;
  Object.defineProperty(worker, 'settings', {
    get: (): WorkerSettings => {
      const { context, namespaces, namespacesByContext } = choices;
      return { ...settings, context, namespaces, namespacesByContext };
    },
  });
  const reset = t.mock.fn();
  const deps = { worker: worker.client, choices, views: { reset } };
  return {
    client: worker.client,
    reset,
    selectContext: (name: string): Promise<void> => {
      fake.reset(name);
      return selectContext(deps);
    },
    selectNamespaces: (...clicks: readonly string[]): Promise<void> => {
      fake.reset(...clicks, 'Enter');
      return selectNamespaces(deps);
    },
    /** Returns the worker's context, followed by its selected namespaces. */
    selection: async (): Promise<readonly string[]> => {
      const { context } = await worker.client.request(stateRequests.where);
      return [context, ...(await worker.client.request(stateRequests.namespaceAccess)).preferred];
    },
  };
}

for (const [state, current] of [
  [{ namespaces: ['shop'] }, 'prod'],
  [{ context: 'test', namespaces: ['shop'] }, 'test'],
] as const) {
  const keys = Object.keys(state).join(' and ');

  test(`offers the selected context first, and choosing it changes nothing (saved: ${keys})`, async (t) => {
    const window = await openWindow(t, { ...state });
    await window.selectContext(current);
    assert.equal(fake.texts('pick')[0]?.split('\n')[1], current);
    assert.deepEqual([await window.selection(), window.reset.mock.callCount()], [[current, 'shop'], 0]);
    // The choice outlasts `kubectl config use-context`.
    await useContext('dev');
    await window.client.request(stateRequests.refresh);
    assert.deepEqual(await window.selection(), [current, 'shop']);
  });

  test(`keeps the namespaces of an earlier version, for their context only (saved: ${keys})`, async (t) => {
    const window = await openWindow(t, { ...state });
    assert.deepEqual(await window.selection(), [current, 'shop']);
    await window.selectContext('dev');
    assert.deepEqual(await window.selection(), ['dev']);
    await window.selectContext(current);
    assert.deepEqual(await window.selection(), [current, 'shop']);
  });

  test(`All namespaces replaces the namespaces of an earlier version (saved: ${keys})`, async (t) => {
    const window = await openWindow(t, { ...state });
    await window.selectNamespaces('All namespaces');
    assert.deepEqual(await window.selection(), [current]);
  });
}

test('each context remembers its namespaces, also in the next window', async (t) => {
  const state = {};
  const first = await openWindow(t, state);
  await first.selectNamespaces('shop');
  await first.selectContext('dev');
  await first.selectNamespaces('billing');
  const next = await openWindow(t, JSON.parse(JSON.stringify(state)) as typeof state);
  assert.deepEqual(await next.selection(), ['dev', 'billing']);
  await next.selectContext('prod');
  assert.deepEqual(await next.selection(), ['prod', 'shop']);
});

test("a context's namespaces don't move to the kubeconfig's next current context", async (t) => {
  const window = await openWindow(t);
  await window.selectNamespaces('shop');
  for (const expected of [['dev'], ['prod', 'shop']] as const) {
    await useContext(expected[0]);
    await window.client.request(stateRequests.refresh);
    assert.deepEqual(await window.selection(), expected);
  }
});

for (const current of ['prod', 'added']) {
  test(`lists and selects a context that was just added (current-context: ${current})`, async (t) => {
    const window = await openWindow(t);
    await window.client.request(stateRequests.sets);
    await useContext(current, 'added');
    await assert.rejects(window.selectContext('none'), { code: 'cancelled' });
    const [, ...listed] = fake.texts('pick').join().split('\n');
    assert.deepEqual(listed, ['prod', 'dev', 'test', 'added'], "the window's context comes first");
    await window.selectContext('added');
    assert.deepEqual(await window.selection(), ['added']);
    assert.equal(window.reset.mock.callCount(), 1);
  });
}
