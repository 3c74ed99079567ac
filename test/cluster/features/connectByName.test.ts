import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { SocksClient } from 'socks';
import type { NamesRow } from '../../../src/views/rows/rows.ts';
import { nameRequests, type ProxyCredentials } from '../../../src/features/forward/byName/protocol.ts';
import {
  sharedCluster,
  testNamespace,
  type Cluster,
  type TestNamespace,
} from '../../../dev/cluster/cluster.ts';
import { echoServer } from '../../support/echo.ts';
import { TestWorker } from '../../support/worker.ts';
import { type WorkerSettings, stateRequests } from '../../../src/state/protocol.ts';
import { forwardRequests } from '../../../src/features/forward/protocol.ts';
import type { Listed } from '../../../dev/cluster/objects.ts';
import { eventually } from '../../../dev/lib/waiting.ts';

const service = (name: string, spec: object): object => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: name }, ...spec },
});

const workload = (kind: string, name: string, replicas: number, container: object, spec = {}): object => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name },
  spec: {
    ...spec,
    replicas,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: { containers: [{ name: 'main', ...container }] },
    },
  },
});

describe('Connect by Name', { concurrency: false }, () => {
  let cluster: Cluster;
  let space: TestNamespace;
  let worker: TestWorker;
  let echo: Awaited<ReturnType<typeof echoServer>>;
  let folder: string;
  let kubeconfig: string;

  const create = (...objects: readonly object[]): Promise<void> => cluster.create(space.name, ...objects);

  before(async () => {
    cluster = await sharedCluster();
    space = await testNamespace(cluster, 'names');
    echo = await echoServer();
    folder = await mkdtemp(join(tmpdir(), 'kube-sets-names-'));
    kubeconfig = join(folder, 'config');
    await writeFile(kubeconfig, await readFile(cluster.kubeconfig, 'utf8'));
    worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [space.name] });
  });

  after(async () => {
    worker?.dispose();
    await echo?.close();
    if (folder) await rm(folder, { recursive: true });
    await space?.remove();
    await cluster?.stop();
  });

  async function start(by: TestWorker = worker): Promise<NamesRow> {
    const { context } = await by.client.request(stateRequests.where);
    return by.forwards.connectByName({ context, namespaces: [space.name], namespace: space.name });
  }

  const rowOf = async (id: string, by: TestWorker = worker): Promise<NamesRow> => {
    const row = (await by.client.request(forwardRequests.forwards)).find((one) => one.id === id);
    assert.ok(row?.type === 'names');
    return row;
  };

  async function connected(
    { localPort }: NamesRow,
    { username, password }: ProxyCredentials,
    host: string,
    to: number,
  ): Promise<Socket> {
    const { socket } = await SocksClient.createConnection({
      command: 'connect',
      destination: { host, port: to },
      proxy: { host: '127.0.0.1', port: localPort, type: 5, userId: username, password },
    });
    return socket;
  }

  function configure(settings: Partial<WorkerSettings>): Promise<void> {
    worker.settings = { ...worker.settings, ...settings };
    return worker.client.configure();
  }

  async function untilEndpoints(service: string, count: number): Promise<void> {
    type Slice = Listed & {
      readonly endpoints: readonly { readonly conditions: { readonly ready: boolean } }[] | null;
    };
    await eventually(`${service} has ${count} ready endpoints`, async () => {
      const endpoints = (await cluster.list<Slice>('endpointslices', space.name))
        .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === service)
        .flatMap((slice) => slice.endpoints ?? []);
      return endpoints.length === count && endpoints.every(({ conditions }) => conditions.ready);
    });
  }

  /** Sends text, and resolves with the first data that arrives. */
  const ask = (socket: Socket, text: string): Promise<string> =>
    new Promise((resolve, reject) => {
      socket.once('data', (data: Buffer) => resolve(data.toString())).once('close', reject);
      socket.resume().write(text);
    });

  test('connects to the declared ports of Services, and accepts shortened DNS names', async () => {
    await cluster.mapPort({ namespace: space.name, port: 8080, targetPort: echo.port });
    const container = { image: 'web:1', ports: [{ name: 'http', containerPort: 8080 }] };
    await create(
      service('web', { ports: [{ port: 80, targetPort: 'http' }] }),
      workload('Deployment', 'web', 2, container),
      service('cache', { clusterIP: 'None' }),
      workload('StatefulSet', 'cache', 1, container, { serviceName: 'cache' }),
      service('outside', { type: 'ExternalName', externalName: 'example.com' }),
      service('database', { selector: {}, ports: [{ port: 5432 }] }),
      {
        apiVersion: 'discovery.k8s.io/v1',
        kind: 'EndpointSlice',
        metadata: { name: 'database', labels: { 'kubernetes.io/service-name': 'database' } },
        addressType: 'IPv4',
        endpoints: [
          { addresses: ['192.0.2.1'] },
          { addresses: ['192.0.2.2'], targetRef: { kind: 'Pod', name: '..', uid: 'u' } },
        ],
        ports: [{ port: 5432 }],
      },
      // The Service has the same name as the namespace. This makes `web.<namespace>` ambiguous.
      service(space.name, { clusterIP: 'None' }),
    );
    await cluster.must([
      '-n',
      space.name,
      'wait',
      'deploy/web',
      '--for=condition=Available',
      '--timeout=60s',
    ]);
    const row = await start();
    const credentials = await worker.client.request(nameRequests.credentials, { id: row.id });
    for (const [host, to] of [
      ['web', 80],
      [`web.${space.name}`, 80],
      [`web.${space.name}.svc.cluster.local.`, 80],
      ['cache', 8080],
      ['cache-0.cache', 8080],
      [`cache-0.cache.${space.name}`, 8080],
      [`cache-0.cache.${space.name}.svc`, 8080],
    ] as const) {
      const socket = await eventually(`a connection to ${host}`, () =>
        connected(row, credentials, host, to).catch(() => undefined),
      );
      assert.equal(await ask(socket, host), host);
      socket.destroy();
    }
    for (const [host, to, error, why] of [
      ['web', 8080, /ConnectionRefused/, /^Service web has no TCP port 8080/],
      ['cache-1.cache', 8080, /HostUnreachable/, /^Service cache has no pod cache-1$/],
      ['database', 5432, /HostUnreachable/, /^Service database has no pods/],
      ['outside', 80, /NotAllowed/, /^Service outside has type ExternalName/],
      ['web.shop.svc.corp.example', 80, /NotAllowed/, /kubesets\.clusterDomain/],
      ['kubernetes.default.svc', 443, /NotAllowed/, /^Unknown name kubernetes\.default\.svc/],
      ['example.com', 80, /NotAllowed/, /^Unknown name example\.com/],
      ['127.0.0.1', echo.port, /NotAllowed/, /^Rejected address 127\.0\.0\.1/],
    ] as const) {
      await assert.rejects(connected(row, credentials, host, to), error, host);
      assert.match((await rowOf(row.id)).rejected ?? '', why);
    }
  });

  test('keeps a connection to a pod that leaves its only Service, but not to a deleted pod', async () => {
    const label = async (role: string | null): Promise<void> => {
      await cluster.patch('pod', 'single', space.name, { metadata: { labels: { role } } });
      await untilEndpoints('primary', role === null ? 0 : 1);
    };
    for (const name of ['single', 'witness']) {
      const spec = { containers: [{ name: 'main', image: 'web:1' }] };
      await create({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } }, spec });
    }
    await create(
      service('primary', { clusterIP: 'None', selector: { role: 'primary' } }),
      service('witness', { clusterIP: 'None' }),
    );
    await Promise.all([label('primary'), untilEndpoints('witness', 1)]);
    // A new proxy lists the Services. The watch of the running one may not have them yet.
    await worker.forwards.stop((await start()).id);
    const row = await start();
    const credentials = await worker.client.request(nameRequests.credentials, { id: row.id });
    const socket = await connected(row, credentials, 'primary', 8080);
    const witness = await connected(row, credentials, 'witness', 8080);
    for (const one of [socket, witness]) assert.equal(await ask(one, 'before'), 'before');
    await label(null);
    // This pod leaves its Service later, so the first one has been checked when the connection to this one
    // ends.
    witness.on('error', () => undefined);
    await cluster.delete('pod', 'witness', space.name);
    await eventually('the connection to the deleted pod is closed', () => witness.destroyed);
    assert.equal(await ask(socket, 'after'), 'after');
    await label('primary');
    const second = await connected(row, credentials, 'primary', 8080);
    assert.equal(await ask(second, 'again'), 'again');
    for (const one of [socket, second]) one.on('error', () => undefined);
    await cluster.must(['-n', space.name, 'delete', 'pod', 'single', '--force']);
    await eventually('the connections are closed', () => socket.destroyed && second.destroyed);
  });

  test('reports why there is no connection string for a set', async () => {
    // Don't use the official image, because the test cluster may start real databases for it.
    const mongodb = { image: 'registry.example/mongo:8', ports: [{ containerPort: 27017 }] };
    await create(
      workload('StatefulSet', 'nameless', 1, mongodb),
      workload('StatefulSet', 'lost', 1, mongodb, { serviceName: 'missing' }),
      service('empty', { clusterIP: 'None' }),
      workload('StatefulSet', 'empty', 0, mongodb, { serviceName: 'empty' }),
    );
    const { id, localPort } = await start();
    for (const [name, message] of [
      ['nameless', 'nameless has no serviceName, so its pods have no DNS names.'],
      ['lost', "Service missing doesn't exist, so the pods of lost have no DNS names."],
      ['empty', 'empty has no pods.'],
    ] as const) {
      const set = await eventually(name, async () =>
        (await worker.client.request(stateRequests.sets)).find((one) => one.name === name),
      );
      const wanted = { id, set, address: `localhost:${localPort}` };
      await assert.rejects(worker.client.request(nameRequests.connectionString, wanted), { message });
    }
  });

  test('lists its StatefulSets that have a connection string, while the window shows another namespace', async (t) => {
    const mongodb = { image: 'registry.example/mongo:8', ports: [{ containerPort: 27017 }] };
    await create(
      service('orders', { clusterIP: 'None' }),
      workload('StatefulSet', 'orders', 1, mongodb, { serviceName: 'orders' }),
    );
    const { id } = await start();
    await configure({ namespaces: ['default'] });
    t.after(() => configure({ namespaces: [space.name] }));
    const sets = await worker.client.request(nameRequests.sets, { id });
    assert.deepEqual(
      sets.map(({ name }) => name),
      ['orders'],
    );
  });

  test('requires the password as soon as the setting is turned on again', async () => {
    await worker.forwards.stop((await start()).id);
    await configure({ requirePassword: false });
    const row = await start();
    const wrong = { username: 'u', password: 'wrong' };
    (await connected(row, wrong, 'web', 80)).destroy();
    await configure({ requirePassword: true });
    await assert.rejects(connected(row, wrong, 'web', 80), /Authentication failed/);
  });

  test('uses the cluster domain that was set when it started, even after the worker restarts', async () => {
    await create(
      workload('StatefulSet', 'db', 1, { image: 'registry.example/mongo:8' }, { serviceName: 'empty' }),
    );
    await worker.forwards.stop((await start()).id);
    await configure({ clusterDomain: 'Corp.example.' });
    const row = await start();
    await configure({ clusterDomain: 'cluster.local' });
    const restored = new Promise((resolve) => worker.forwards.onDidRestore(resolve));
    worker.thread?.terminate();
    await restored;
    const { id } = row;
    const credentials = await worker.client.request(nameRequests.credentials, { id });
    (await connected(row, credentials, `web.${space.name}.svc.corp.example`, 80)).destroy();
    await assert.rejects(
      connected(row, credentials, `web.${space.name}.svc.cluster.local`, 80),
      /NotAllowed/,
    );
    const set = (await worker.client.request(nameRequests.sets, { id })).find(({ name }) => name === 'db');
    assert.ok(set);
    const { text } = await worker.client.request(nameRequests.connectionString, {
      id,
      set,
      address: 'localhost:1',
    });
    assert.ok(text.includes(`db-0.empty.${space.name}.svc.corp.example:27017`), text);
    await worker.forwards.stop(id);
  });

  test('keeps its port and password when the worker restarts', async () => {
    const row = await start();
    const before = await worker.client.request(nameRequests.credentials, { id: row.id });
    const restored = new Promise((resolve) => worker.forwards.onDidRestore(resolve));
    worker.thread?.terminate();
    await restored;
    assert.equal((await rowOf(row.id)).localPort, row.localPort);
    assert.deepEqual(await worker.client.request(nameRequests.credentials, { id: row.id }), before);
  });

  test('ends when its context points to another server or user', async () => {
    const row = await start();
    const credentials = await worker.client.request(nameRequests.credentials, { id: row.id });
    const socket = await connected(row, credentials, 'cache-0.cache', 8080);
    assert.equal(await ask(socket, 'hello'), 'hello');
    const other = await readFile(await cluster.user('somebody', ['system:masters']), 'utf8');
    await writeFile(kubeconfig, other.replaceAll('kube-sets-somebody', 'kube-sets'));
    const reset = new Promise<NodeJS.ErrnoException>((resolve) => socket.once('error', resolve));
    await worker.client.request(stateRequests.refresh);
    assert.equal((await reset).code, 'ECONNRESET');
    const { state } = await rowOf(row.id);
    assert.ok(state.type === 'closed');
    assert.match(
      state.why,
      /now points to another server or user.* Run More Actions > Connect by Name again\.$/,
    );
    await assert.rejects(connected(row, credentials, 'cache-0.cache', 8080), /ECONNREFUSED/);
    const next = await start();
    assert.notEqual(next.id, row.id);
    await assert.rejects(connected(next, credentials, 'cache-0.cache', 8080), /Authentication failed/);
    await worker.forwards.stop(next.id);
    assert.deepEqual(await worker.client.request(forwardRequests.forwards), []);
  });

  test('reports which permission is missing', async () => {
    const user = new TestWorker({
      kubeconfig: [await cluster.user('names-nobody', [], space.name)],
      namespaces: [space.name],
    });
    try {
      const grant = (name: string, ...rules: readonly string[]): Promise<string> =>
        cluster
          .must(['-n', space.name, 'create', 'role', name, ...rules])
          .then(() =>
            cluster.must([
              '-n',
              space.name,
              'create',
              'rolebinding',
              name,
              `--role=${name}`,
              '--user=names-nobody',
            ]),
          );
      await assert.rejects(start(user), {
        code: 'forbidden',
        message: /requires "create" on pods\/portforward/,
      });
      await grant('forward', '--verb=create', '--resource=pods/portforward');
      await eventually('the next error', () =>
        start(user).then(
          () => assert.fail('started without permission'),
          ({ message }: Error) => /No permission to list services in namespace/.test(message),
        ),
      );
      assert.deepEqual(await user.client.request(forwardRequests.forwards), []);
    } finally {
      user.dispose();
    }
  });
});
