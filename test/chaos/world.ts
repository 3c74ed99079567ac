import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { OrdinalRow } from '../../src/views/rows/rows.ts';
import { Api } from '../../dev/cluster/api.ts';
import { startCluster, type Cluster } from '../../dev/cluster/cluster.ts';
import { pkiFolder } from '../../dev/cluster/components.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import { useFakePlugin, type FakePlugin } from '../support/fakePlugin.ts';
import { TestWorker } from '../support/worker.ts';
import { LogReader } from './logReader.ts';
import { FaultyNetwork } from './network.ts';
import { Resources } from './resources.ts';
import { Screen } from './screen.ts';
import { SleepyWorker } from './sleepyWorker.ts';
import { patternServer } from './transfers.ts';
import { database, namespaces, podPort } from './workload.ts';

/** The worker's user, whose permissions change during the test. */
export const user = 'chaos';
export const rules = [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }];

/** A cluster, the real worker behind a faulty network, and the user's open port forward and log. */
export interface World extends AsyncDisposable {
  readonly cluster: Cluster;
  /** A client with administrator permissions that bypasses the faulty network. */
  readonly api: Api;
  readonly network: FaultyNetwork;
  /**
   * Two kubeconfigs for the worker's user. One goes through the faulty network, and the other bypasses it.
   */
  readonly kubeconfig: { readonly faulty: string; readonly direct: string };
  /** The worker's credential plugin. It needs the faulty network every few seconds. */
  readonly plugin: FakePlugin;
  readonly worker: TestWorker;
  readonly sleepy: SleepyWorker;
  readonly screens: { readonly sets: Screen; readonly nodes: Screen };
  /** The local port that is forwarded to `db-0`. */
  readonly forward: number;
  /** A reader of the log of `db-0`. */
  readonly log: LogReader;
  readonly resources: Resources;
}

export async function makeWorld(): Promise<World> {
  const cluster = await startCluster({ log: () => undefined });
  const api = await Api.open(cluster.server, pkiFolder(cluster.dir));
  await prepare(cluster, api);
  const server = await patternServer();
  await cluster.mapPort({ namespace: namespaces[0], port: podPort, targetPort: server.port });

  const network = new FaultyNetwork(Number(new URL(cluster.server).port));
  await network.listen();
  const direct = await cluster.user(user);
  const faulty = join(cluster.dir, 'faulty.kubeconfig');
  const text = await readFile(direct, 'utf8');
  await writeFile(faulty, text.replace(cluster.server, `https://127.0.0.1:${network.port}`), { mode: 0o600 });
  const plugin = await useFakePlugin(faulty);

  let sleepy: SleepyWorker | undefined;
  const worker = new TestWorker(
    { kubeconfig: [faulty] },
    {},
    (script) => (sleepy = new SleepyWorker(script)),
  );
  await worker.client.show('sets', true);
  await worker.client.show('nodes', true);
  await eventually('live at the start', () => worker.state?.watch.type === 'live');
  const screens = { sets: new Screen(worker, 'sets'), nodes: new Screen(worker, 'nodes') };
  await Promise.all([screens.sets.open(), screens.nodes.open()]);
  const row = await eventually('db-0 is ready', () =>
    screens.sets
      .rows()
      .find(
        (row): row is OrdinalRow => row.type === 'ordinal' && row.name === 'db-0' && row.state === 'ready',
      ),
  );
  const { context, namespace } = row.set;
  const member = { type: 'ordinal', set: 'db', ordinal: 0 } as const;
  const identity = { context, namespace, member, remotePort: podPort };
  const { localPort: forward } = await worker.forwards.start({ identity, localPort: 0 });
  if (!row.pod || !sleepy) throw new Error('The pod or the worker is missing');
  const log = new LogReader(worker);
  await log.follow(row.pod.ref);
  const kubeconfig = { faulty, direct };
  const resources = new Resources(sleepy);
  await resources.begin();
  return {
    cluster,
    api,
    network,
    kubeconfig,
    plugin,
    worker,
    sleepy,
    screens,
    forward,
    log,
    resources,
    async [Symbol.asyncDispose]() {
      worker.dispose();
      server.close();
      await network[Symbol.asyncDispose]();
      await cluster.stop();
    },
  };
}

async function prepare(cluster: Cluster, api: Api): Promise<void> {
  const rbac = 'rbac.authorization.k8s.io';
  for (const name of namespaces) {
    await api.apply(`/api/v1/namespaces/${name}`, {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name },
    });
  }
  await cluster.apply(
    { apiVersion: `${rbac}/v1`, kind: 'ClusterRole', metadata: { name: user }, rules },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: user },
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: user },
      subjects: [{ apiGroup: rbac, kind: 'User', name: user }],
    },
  );
  const path = `/apis/apps/v1/namespaces/${namespaces[0]}/statefulsets/db`;
  await api.apply(path, database());
}
