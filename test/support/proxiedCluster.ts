import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { FaultyNetwork } from '../chaos/network.ts';
import type { Cluster } from '../../dev/cluster/cluster.ts';

/** A way to a cluster that can fail without disturbing other tests. */
export interface ProxiedCluster extends AsyncDisposable {
  readonly kubeconfig: string;
  readonly network: FaultyNetwork;
  /**
   * Resets all connections and refuses new ones, like a stopped API server. `network.listen()` ends the
   * outage.
   */
  readonly disconnect: () => void;
}

/** Starts a proxy in front of the API server, and writes an administrator's kubeconfig for it. */
export async function proxied(cluster: Cluster): Promise<ProxiedCluster> {
  const network = new FaultyNetwork(Number(new URL(cluster.server).port));
  await network.listen();
  const kubeconfig = join(cluster.dir, `proxied-${network.port}.kubeconfig`);
  const text = await readFile(cluster.kubeconfig, 'utf8');
  await writeFile(kubeconfig, text.replace(cluster.server, `https://127.0.0.1:${network.port}`));
  return {
    kubeconfig,
    network,
    disconnect() {
      network.refuse();
      network.reset();
    },
    [Symbol.asyncDispose]: () => network[Symbol.asyncDispose](),
  };
}
