import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { access, constants, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { goBuild, type Log } from './binaries.ts';
import type { Cluster } from './cluster.ts';
import { buildKey, cacheFolder, clusterSource } from './paths.ts';
import { freePorts } from './processes.ts';

/** Returns the path of metrics-server. Builds it on first use, which takes about 3 minutes. */
export async function ensureMetricsServer(log: Log): Promise<string> {
  const source = join(clusterSource, 'metrics-server');
  // CI caches this folder.
  const folder = join(
    cacheFolder,
    'cluster',
    `metrics-server-${buildKey(join(source, 'go.mod'), join(source, 'go.sum'))}`,
  );
  const binary = join(folder, 'metrics-server');
  const isBuilt = await access(binary, constants.X_OK).then(
    () => true,
    () => false,
  );
  if (isBuilt) return binary;
  await mkdir(folder, { recursive: true });
  log('Building metrics-server…');
  await goBuild({
    folder: source,
    args: ['-ldflags', '-s -w', '-o', binary, 'sigs.k8s.io/metrics-server/cmd/metrics-server'],
    what: 'metrics-server',
    log,
  });
  return binary;
}

/**
 * Starts metrics-server for a cluster's simulated nodes, so that the cluster serves `metrics.k8s.io`. The
 * server stops when the returned object is disposed or this process ends.
 */
export async function startMetricsServer(cluster: Cluster, log: Log): Promise<AsyncDisposable> {
  const binary = await ensureMetricsServer(log);
  const [port = 0] = await freePorts(1);
  const output = openSync(join(cluster.dir, 'metrics-server.log'), 'a');
  const kubeconfigs = ['kubeconfig', 'authentication-kubeconfig', 'authorization-kubeconfig'];
  const server = spawn(
    binary,
    [
      ...kubeconfigs.map((flag) => `--${flag}=${cluster.kubeconfig}`),
      `--cert-dir=${join(cluster.dir, 'metrics-server')}`,
      '--bind-address=127.0.0.1',
      `--secure-port=${port}`,
      '--metric-resolution=10s',
      '--kubelet-request-timeout=5s',
      '--kubelet-insecure-tls',
      '--kubelet-use-node-status-port',
      '--kubelet-preferred-address-types=InternalIP',
    ],
    { stdio: ['ignore', output, output] },
  );
  closeSync(output);
  const kill = (): void => void server.kill('SIGKILL');
  process.once('exit', kill);
  const [name, namespace] = ['metrics-server', 'kube-system'];
  await cluster.apply(
    // There is no kube-proxy, so a normal Service wouldn't be reachable.
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace },
      spec: { type: 'ExternalName', externalName: 'localhost' },
    },
    {
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: 'v1beta1.metrics.k8s.io' },
      spec: {
        group: 'metrics.k8s.io',
        version: 'v1beta1',
        service: { name, namespace, port },
        insecureSkipTLSVerify: true,
        groupPriorityMinimum: 100,
        versionPriority: 100,
      },
    },
  );
  await cluster.must([
    'wait',
    '--for=condition=Available',
    'apiservice/v1beta1.metrics.k8s.io',
    '--timeout=60s',
  ]);
  return {
    [Symbol.asyncDispose]: async () => {
      process.off('exit', kill);
      const ended = server.exitCode === null && once(server, 'exit');
      kill();
      await ended;
    },
  };
}
