import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type RowRef, yamlRequests } from '../../../../src/features/yaml/protocol.ts';
import { clusterRef } from '../../../../src/state/objects/refs.ts';
import { formatKey } from '../../../../src/views/rows/keys.ts';
import type { Handler } from '../../../../src/rpc/requestRouter.ts';
import { serveYaml } from '../../../../src/features/yaml/yaml.worker.ts';
import { RowService } from '../../../../src/views/rowService.worker.ts';
import { Sessions } from '../../../../src/state/session/sessions.ts';
import { answerStatus, FakeApiServer } from '../../kube/support.ts';
import { managedBy } from '../../state/support.ts';
import { FakeClock } from '../../fakeClock.ts';

const NODE = { key: formatKey({ type: 'node', context: 'c', name: 'n1' }) };
const POD = { key: formatKey({ type: 'ordinal', context: 'c', uid: 's', ordinal: 0 }), namespace: 'shop' };

const spec = { nodeName: 'n1', containers: [{ name: 'main' }], volumes: [{ name: 'v', futureSource: {} }] };
const ownerReferences = [
  { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 's', controller: true },
];
const objects: Readonly<Record<string, object>> = {
  nodes: { metadata: { name: 'n1', uid: 'n' } },
  statefulsets: {
    metadata: { name: 'db', namespace: 'shop', uid: 's', ...managedBy.helm },
    spec: { replicas: 1, template: { spec } },
  },
  pods: {
    kind: 'Pod',
    metadata: { name: 'db-0', namespace: 'shop', uid: 'p', ownerReferences },
    spec,
  },
};

/** Serves YAML from a fake API server while no view is visible. */
async function serve() {
  const cluster = {
    isDown: false,
    denied: '',
    /** More responses, by path. */
    paths: {} as Readonly<Record<string, object>>,
  };
  const server = await new FakeApiServer().start();
  server.handle = (_request, response, { pathname, searchParams }) => {
    const [parent = '', last = ''] = pathname.split('/').slice(-2);
    const send = (body: object): void => void response.end(JSON.stringify(body));
    if (cluster.isDown) return answerStatus(response, 503, 'ServiceUnavailable');
    if (last === cluster.denied) return answerStatus(response, 403, 'Forbidden');
    if (searchParams.has('watch')) return response.writeHead(200).flushHeaders();
    if (cluster.paths[pathname]) return send(cluster.paths[pathname]);
    if (pathname.startsWith('/apis/example.com')) return answerStatus(response, 404, 'NotFound');
    return send(
      objects[parent] ?? { metadata: { resourceVersion: '1' }, items: [objects[last] ?? []].flat() },
    );
  };
  const folder = await mkdtemp(join(tmpdir(), 'kube-sets-details-'));
  const file = join(folder, 'kubeconfig');
  await writeFile(
    file,
    JSON.stringify({
      clusters: [{ name: 'c', cluster: { server: server.url } }],
      users: [{ name: 'u', user: {} }],
      contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    }),
  );
  const clock = new FakeClock();
  const sessions = new Sessions({ env: {}, clock, log: () => undefined });
  await sessions.configure({ kubeconfig: [file], context: 'c', namespaces: undefined, forwardAddress: '' });
  const session = await sessions.openCurrent();
  const rows = new RowService(session, clock, () => undefined);
  const handlers = new Map<unknown, unknown>();
  const router = { on: (type: unknown, handler: unknown) => void handlers.set(type, handler) };
  serveYaml({ router, sessions, clock, rows: { of: () => rows } } as never);
  const yaml = handlers.get(yamlRequests.yaml) as Handler<RowRef, string>;
  const manager = handlers.get(yamlRequests.managerYaml) as Handler<object, string>;
  const { signal } = new AbortController();
  return {
    cluster,
    session,
    clock,
    yaml: async (row: typeof NODE): Promise<string> =>
      yaml({ ...row, target: session.store, isRefresh: true }, signal),
    manager: async (name: string): Promise<string> =>
      manager(
        {
          set: { ...clusterRef(session.store), kind: 'DaemonSet', namespace: 'shop', name },
          isRefresh: true,
        },
        signal,
      ),
    async [Symbol.asyncDispose]() {
      rows.dispose();
      sessions.dispose();
      await server[Symbol.asyncDispose]();
      await rm(folder, { recursive: true });
    },
  };
}

test('shows a node while the sidebar is hidden and during Refresh, then stops watching', async () => {
  await using served = await serve();
  assert.match(await served.yaml(NODE), /name: n1/);
  served.session.refresh();
  assert.match(await served.yaml(NODE), /name: n1/);
  served.clock.advance(21_000);
  assert.equal(served.session.state.watch.type, 'idle');
});

test('fails if the cluster is down after Refresh', async () => {
  await using served = await serve();
  await served.yaml(POD);
  served.cluster.isDown = true;
  served.session.refresh();
  for (const row of [POD, NODE]) await assert.rejects(served.yaml(row), { name: 'UserError' });
});

test('fails if the session ends while objects are loading', async () => {
  await using served = await serve();
  const text = served.yaml(POD);
  served.session.stop();
  await assert.rejects(text, { message: 'Context c is disconnected.' });
});

test("doesn't report an object as deleted if the user can't list it", async () => {
  await using served = await serve();
  served.cluster.denied = 'statefulsets';
  await assert.rejects(served.yaml(POD), { code: 'forbidden' });
});

test("shows fields that the client library doesn't know", async () => {
  await using served = await serve();
  assert.match(await served.yaml(POD), /futureSource: \{\}/);
});

test("shows the resource of a set's operator, or explains why it can't", async () => {
  await using served = await serve();
  const owned = (name: string, kind: string, apiVersion = 'example.com/v1'): object => ({
    metadata: {
      name,
      namespace: 'shop',
      uid: name,
      ownerReferences: [{ apiVersion, kind, name, controller: true }],
    },
  });
  served.cluster.denied = 'denied';
  served.cluster.paths = {
    '/apis/apps/v1/daemonsets': {
      metadata: { resourceVersion: '1' },
      items: [
        ...['local', 'gone', 'denied'].map((name) => owned(name, 'Gadget')),
        owned('global', 'Installation'),
        owned('unserved', 'Gadget', 'example.com/v2'),
        owned('token', 'Secret', 'v1'),
        { metadata: { name: 'chart', namespace: 'shop', uid: 'chart', ...managedBy.helm } },
      ],
    },
    '/apis/example.com/v1': {
      resources: [
        { kind: 'Gadget', name: 'gadgets', namespaced: true },
        { kind: 'Installation', name: 'installations' },
      ],
    },
    '/apis/example.com/v1/namespaces/shop/gadgets/local': { metadata: { name: 'local', managedFields: [] } },
    '/apis/example.com/v1/installations/global': { metadata: { name: 'global' } },
  };
  for (const name of ['local', 'global'])
    assert.equal(await served.manager(name), `metadata:\n  name: ${name}\n`);
  await assert.rejects(served.manager('denied'), { code: 'forbidden' });
  for (const [name, message] of [
    ['gone', /^Can't find Gadget gone/],
    ['unserved', /^Can't find Gadget unserved/],
    ['token', /never shows the contents of Secrets/],
    ['chart', /isn't managed by an operator/],
    ['other', /^DaemonSet other doesn't exist/],
  ] as const)
    await assert.rejects(served.manager(name), { message });
});
