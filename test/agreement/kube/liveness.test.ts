import assert from 'node:assert/strict';
import { readFile, writeFile, mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from '../../../dev/cluster/cluster.ts';
import { eventually, TestWorker } from '../../support/worker.ts';
import { connectionChanged } from '../../../src/state/protocol.ts';

/** How long to observe the idle cluster, in ms. */
const QUIET = Number(process.env['KUBESETS_QUIET'] ?? 100) * 1000;

const daemonSet = JSON.stringify({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'agent' },
  spec: {
    selector: { matchLabels: { app: 'agent' } },
    template: {
      metadata: { labels: { app: 'agent' } },
      spec: { containers: [{ name: 'main', image: 'main' }] },
    },
  },
});

/** A TCP proxy that can drop all data without closing connections, like a network failure. */
class SilentProxy implements AsyncDisposable {
  readonly #server = createServer((client) => this.#accept(client));
  readonly #sockets = new Set<Socket>();
  readonly #target: URL;
  silent = false;

  constructor(target: string) {
    this.#target = new URL(target);
  }

  async start(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  #accept(client: Socket): void {
    const server = connect(Number(this.#target.port), this.#target.hostname);
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(from);
      from.on('data', (bytes) => {
        if (!this.silent) to.write(bytes);
      });
      from.on('error', () => undefined);
      from.on('close', () => {
        this.#sockets.delete(from);
        if (!this.silent) to.destroy();
      });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

test('detects a silent network failure, and reconnects afterwards', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'kube-sets-liveness-'));
  const cluster = await startCluster({ nodes: 1 });
  await using proxy = new SilentProxy(cluster.server);
  const server = await proxy.start();
  const kubeconfig = join(folder, 'config');
  await writeFile(
    kubeconfig,
    (await readFile(cluster.kubeconfig, 'utf8')).replaceAll(cluster.server, server),
  );
  const worker = new TestWorker({ kubeconfig: [kubeconfig] });
  try {
    await worker.client.show('sets', true);
    await eventually('it is live', () => worker.state?.watch.is === 'live');
    proxy.silent = true;
    const silentSince = performance.now();
    await eventually('it is no longer live', () => worker.state?.watch.is === 'retrying', 30_000);
    const noticed = (performance.now() - silentSince) / 1000;
    console.log(`Noticed after ${noticed.toFixed(1)} s`);
    assert.ok(noticed < 20, `noticed after ${noticed} s`);
    proxy.silent = false;
    await eventually('it is live again', () => worker.state?.watch.is === 'live', 30_000);
  } finally {
    worker.dispose();
    await cluster.stop();
    await rm(folder, { recursive: true });
  }
});

test('shows all namespaces after the API server restarts', async () => {
  const cluster = await startCluster({ nodes: 1 });
  const workers: TestWorker[] = [];
  const allShown = (): Promise<unknown> =>
    Promise.all(
      workers.map((worker) =>
        eventually('it is live and shows both namespaces', async () => {
          const rows = await worker.children('sets');
          return worker.state?.watch.is === 'live' && rows.length === 2;
        }),
      ),
    );
  try {
    for (const namespace of ['one', 'two']) {
      await cluster.must(['create', 'namespace', namespace]);
      await cluster.must(['create', '-n', namespace, '-f', '-'], { input: daemonSet });
    }
    // Connect as a user whose permissions come from a role binding. An administrator would have full access even before the server has
    // loaded the role bindings.
    const kubeconfig = await cluster.user('ops');
    await cluster.must(['create', 'clusterrolebinding', 'ops', '--clusterrole=cluster-admin', '--user=ops']);
    for (let i = 0; i < 4; i++) {
      const worker = new TestWorker({ kubeconfig: [kubeconfig] });
      workers.push(worker);
      await worker.client.show('sets', true);
    }
    await allShown();
    // A starting server briefly rejects all requests. All namespaces must still be shown afterwards.
    for (let restarts = 0; restarts < 2; restarts++) {
      await cluster.restartApiServer({ downFor: 500 });
      await sleep(3_000);
      await allShown();
    }
  } finally {
    for (const worker of workers) worker.dispose();
    await cluster.stop();
  }
});

test('stays connected to an idle cluster, and sends few requests', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'kube-sets-quiet-'));
  const policy = join(folder, 'policy.json');
  const audit = join(folder, 'audit.log');
  await writeFile(
    policy,
    JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: [{ level: 'Metadata' }] }),
  );
  const apiServerFlags = [`--audit-policy-file=${policy}`, `--audit-log-path=${audit}`];
  const cluster = await startCluster({ nodes: 3, apiServerFlags });
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
  try {
    await worker.client.show('sets', true);
    await eventually('it is live', () => worker.state?.watch.is === 'live');
    await sleep(2_000);
    const states: string[] = [];
    worker.client.on(connectionChanged, ({ watch }) => states.push(watch.is));
    const before = await requestsIn(audit);
    assert.ok(before > 10, 'the audit log names the product');
    await sleep(QUIET);
    const sent = (await requestsIn(audit)) - before;
    console.log(`${sent} requests in ${QUIET / 1000} s`);
    assert.deepEqual(
      states.filter((is) => is !== 'live'),
      [],
    );
    assert.ok(sent <= 2 + (QUIET / 1000 / 240) * 20, `${sent} requests`);
  } finally {
    worker.dispose();
    await cluster.stop();
    await rm(folder, { recursive: true });
  }
});

/** Counts the worker's requests in the API server's audit log. */
async function requestsIn(audit: string): Promise<number> {
  const events = (await readFile(audit, 'utf8'))
    .split('\n')
    .filter((line) => line.includes('"userAgent":"kube-sets"'));
  return events.filter((line) => line.includes('"stage":"RequestReceived"')).length;
}
