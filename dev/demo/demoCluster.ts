import { copyFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { UserError } from '../../src/base/errors.ts';
import { ensureBinaries } from '../cluster/binaries.ts';
import type { Cluster, ClusterOptions } from '../cluster/cluster.ts';
import { startCluster } from '../cluster/cluster.ts';
import { hasMongo } from '../cluster/mongo.ts';
import { atEnd } from '../lib/endings.ts';
import { clusterObstacle } from './requirements.ts';
import { addRestart, addShop } from './shop.ts';

export interface DemoCluster {
  /**
   * The path of a kubeconfig that can be used immediately. While the cluster is starting, the kubeconfig
   * points to a placeholder server that reports progress, or why the cluster can't start.
   */
  readonly kubeconfig: string;
  /** What this machine lacks. If it is set, nothing is started, and `ready` rejects with it. */
  readonly obstacle: UserError | undefined;
  readonly ready: Promise<Cluster>;
}

/** Starts the demo cluster in the background. */
export async function startDemoCluster(temp: string, options: ClusterOptions): Promise<DemoCluster> {
  let progress = 'Preparing the demo cluster…';
  const server = createServer((_request, response) => {
    const status = { kind: 'Status', apiVersion: 'v1', status: 'Failure', code: 503, message: progress };
    response.writeHead(503, { 'content-type': 'application/json', connection: 'close' });
    response.end(JSON.stringify(status));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const kubeconfig = join(temp, 'kubeconfig');
  await writeFile(kubeconfig, JSON.stringify(kubeconfigFor(`http://127.0.0.1:${port}`)));
  const log = (line: string): void => {
    progress = line.trim();
    console.error(`  ${line}`);
  };
  const obstacle = await clusterObstacle(options.realNode ?? false);
  const start = async (): Promise<Cluster> => {
    if (obstacle) throw obstacle;
    const [databases] = await Promise.all([hasMongo(log), ensureBinaries(log, options.realNode)]);
    log('Starting the demo cluster…');
    const cluster = await startCluster({ ...options, databases, fakeKubelet: true, log });
    atEnd(() => cluster.stop());
    await addShop(cluster);
    if (options.nodes !== 0) await addRestart(cluster);
    return cluster;
  };
  const ready = start().then(
    async (cluster) => {
      await copyFile(cluster.kubeconfig, `${kubeconfig}.new`);
      await rename(`${kubeconfig}.new`, kubeconfig);
      server.close();
      return cluster;
    },
    (error: unknown) => {
      const { message, remedy = '' } =
        error instanceof UserError ? error : new UserError({ code: 'bug', message: String(error) });
      progress = `The demo cluster couldn't be started. ${message} ${remedy}`;
      throw error;
    },
  );
  atEnd(() => void server.close());
  // Prevents an unhandled rejection if the start fails before the caller waits for the cluster.
  ready.catch(() => undefined);
  return { kubeconfig, obstacle, ready };
}

function kubeconfigFor(server: string): object {
  const name = 'kube-sets';
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server } }],
    users: [{ name, user: {} }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  };
}
