import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { testNamespace, type Cluster } from '../../dev/cluster/cluster.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import { logData, logRequests } from '../../src/features/logs/protocol.ts';
import { streamEnded } from '../../src/state/protocol.ts';
import { patternServer, type Transfer } from '../chaos/transfers.ts';
import { untilReady } from '../cluster/controllers.ts';
import { useFakePlugin } from './fakePlugin.ts';
import { loggingPods, openLog } from './logs.ts';
import { proxied } from './proxiedCluster.ts';
import { TestWorker } from './worker.ts';

const PORT = 7000;

export type Laptop = Awaited<ReturnType<typeof startLaptop>>;

/**
 * Sets up a user's machine: the built worker and kubectl share a network that can fail. The StatefulSet `web`
 * has logs, and serves a {@link Transfer}. With `hasPlugin`, both sign in through a fake credential plugin.
 */
export async function startLaptop(cluster: Cluster, { replicas = 1, hasPlugin = false } = {}) {
  const space = await testNamespace(cluster, 'laptop');
  const namespace = space.name;
  const server = await patternServer();
  const stops = [() => server.close()];
  await cluster.mapPort({ namespace, port: PORT, targetPort: server.port });
  const pods = await loggingPods(cluster, namespace, cluster.dir, replicas);
  await untilReady(cluster, namespace, 'web');
  const proxy = await proxied(cluster);
  const { kubeconfig, network, disconnect } = proxy;
  const token = hasPlugin ? await createToken(cluster, namespace) : undefined;
  const plugin = hasPlugin ? await useFakePlugin(kubeconfig, token) : undefined;

  const startWorker = (): TestWorker => {
    const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
    stops.push(() => worker.dispose());
    return worker;
  };

  /** Starts kubectl. `output` grows while it runs. */
  const kubectl = (...args: readonly string[]) => {
    const child = spawn(cluster.kubectlPath, ['--kubeconfig', kubeconfig, '-n', namespace, ...args]);
    stops.push(() => void child.kill());
    const run = { child, output: '', exitCode: once(child, 'close').then(([code]) => code as number) };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (run.output += data));
    return run;
  };

  return {
    namespace,
    kubeconfig,
    network,
    plugin,
    pods,
    disconnect,
    startWorker,
    kubectl,

    /** Starts a worker, and waits until its view is live. */
    async openView(): Promise<TestWorker> {
      const worker = startWorker();
      await worker.client.show('sets', true);
      await untilLive(worker);
      return worker;
    },

    /** Forwards a local port to `web-0`, and returns it. */
    async forward(worker: TestWorker): Promise<number> {
      const { context } = (await podRefs(worker))[0] ?? { context: '' };
      const member = { type: 'ordinal', set: 'web', ordinal: 0 } as const;
      const identity = { context, namespace, member, remotePort: PORT };
      return (await worker.forwards.start({ identity, localPort: 0 })).localPort;
    },

    /** Like `forward`, with `kubectl port-forward`. */
    async kubectlForward(): Promise<number> {
      const run = kubectl('port-forward', 'web-0', `:${PORT}`);
      for (;;) {
        const port = /127\.0\.0\.1:(\d+) ->/.exec(run.output)?.[1];
        if (port) return Number(port);
        const exitCode = await Promise.race([once(run.child.stdout, 'data'), run.exitCode]);
        if (!Array.isArray(exitCode)) throw new Error(`kubectl port-forward ended: ${run.output}`);
      }
    },

    async [Symbol.asyncDispose](): Promise<void> {
      for (const stop of stops) stop();
      await proxy[Symbol.asyncDispose]();
      await space.remove();
    },
  };
}

/** Returns a token that has all permissions. */
export async function createToken(cluster: Cluster, namespace: string): Promise<string> {
  await cluster.must(['-n', namespace, 'create', 'serviceaccount', 'laptop']);
  const binding = ['clusterrolebinding', namespace, '--clusterrole=cluster-admin'];
  await cluster.must(['create', ...binding, `--serviceaccount=${namespace}:laptop`]);
  return (await cluster.must(['-n', namespace, 'create', 'token', 'laptop'])).trim();
}

export async function untilLive(worker: TestWorker): Promise<void> {
  await eventually('the view is live', () => worker.state?.watch.type === 'live');
}

export async function podRefs(worker: TestWorker) {
  return (await worker.all('sets')).flatMap((row) =>
    row.type === 'ordinal' && row.pod ? [row.pod.ref] : [],
  );
}

/** Opens the log of all pods. The result changes as lines arrive. */
export async function followLogs(worker: TestWorker, filter = '') {
  const log = { text: '', hasEnded: false };
  worker.client.on(logData, ({ text, starts }) => (log.text = (starts ? '' : log.text) + text));
  worker.client.on(streamEnded, () => (log.hasEnded = true));
  const pods = (await podRefs(worker)).map((pod) => ({ pod, containers: [] }));
  const view = { filter, timestamps: false, paused: false };
  await worker.client.request(logRequests.openLog, openLog({ pods }, { view }));
  return log;
}

/** Returns whether a transfer has completed, once it has ended. */
export async function completes(transfer: Transfer, timeout?: number): Promise<boolean> {
  await eventually(`the end of the transfer ${transfer.what}`, () => transfer.over, timeout);
  return transfer.complete;
}
