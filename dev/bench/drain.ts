import { perform } from '../../test/cluster/operations/commandSupport.ts';
import { Pool } from '../../test/cluster/operations/drain/pool.ts';
import { Observer } from '../../test/cluster/operations/prediction/observer.ts';
import { TestWorker } from '../../test/support/worker.ts';
import { type Cluster, sharedOptions, startCluster } from '../cluster/cluster.ts';
import { workload } from '../cluster/workload.ts';
import { duration, percentile, round } from './statistics.ts';
import type { BenchResult } from './types.ts';

const ROUNDS = 3;

interface Load {
  readonly title: string;
  /** The number of StatefulSets with three pods. */
  readonly sets: number;
  /** Puts two pods of each set on the node instead of one, and gives it a budget. */
  readonly hasPairs: boolean;
  /** The number of pods of a Deployment. */
  readonly others: number;
}

const loads: readonly Load[] = [
  { title: 'a budget makes both wait, 2 pods', sets: 1, hasPairs: true, others: 0 },
  { title: 'a budget makes both wait, 110 pods', sets: 10, hasPairs: true, others: 90 },
  { title: 'no set has two pods there, 3 pods', sets: 3, hasPairs: false, others: 0 },
  { title: 'no set has two pods there, 110 pods', sets: 20, hasPairs: false, others: 90 },
];

/** Drains equal nodes with *Drain*, including both of its plans, and with kubectl. */
export async function run(): Promise<BenchResult[]> {
  await using cluster = await startCluster({ ...sharedOptions, nodes: 0 });
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
  const results: BenchResult[] = [];
  try {
    await worker.client.show('sets', true);
    for (const load of loads) {
      const measure = async (drain: (node: string) => Promise<unknown>): Promise<number> => {
        // The server ends the watches of an observer that falls behind, as in a large drain.
        using observer = new Observer(cluster);
        await using pool = new Pool(cluster, observer);
        await fill(cluster, pool, load);
        return await duration(() => drain(pool.nodes[0] ?? ''));
      };
      const times: Record<'ours' | 'peer', number[]> = { ours: [], peer: [] };
      for (let i = 0; i < ROUNDS; i++) {
        times.ours.push(await measure((node) => perform(worker, { type: 'drain', node })));
        times.peer.push(await measure((node) => cluster.must(['drain', node, '--ignore-daemonsets'])));
      }
      const [ours, peer] = [percentile(times.ours, 0.5), percentile(times.peer, 0.5)];
      results.push({
        name: `drain: ${load.title}`,
        unit: 'ms',
        ours: round(ours),
        peer: round(peer),
        peerName: 'kubectl drain',
        ratio: round(ours / peer),
        note: `median of ${ROUNDS} rounds in turns; simulated pods that are ready at once`,
      });
    }
  } finally {
    worker.dispose();
  }
  return results;
}

async function fill(cluster: Cluster, pool: Pool, { sets, hasPairs, others }: Load): Promise<void> {
  await pool.start();
  const members = [{ node: 0 }, { node: hasPairs ? 0 : 1 }, { node: 2 }];
  const addSet = async (name: string): Promise<void> => {
    await pool.addSet({ name, members, isParallel: true });
    await pool.until(name, () => pool.readyPods(name) === members.length);
    if (hasPairs) await pool.addBudget(name, [name], { maxUnavailable: 1 });
  };
  await Promise.all(Array.from({ length: sets }, (_, at) => addSet(`db${at}`)));
  const podSpec = pool.podSpec();
  await cluster.create(
    pool.namespace,
    workload('Deployment', 'web', { spec: { replicas: others }, podSpec }),
  );
  const webPods = () => pool.view.all('Pod').filter(({ metadata }) => metadata.labels?.['app'] === 'web');
  await pool.until('the pods of web', () => webPods().length === others);
  for (const { metadata } of webPods()) await pool.bind(metadata.name, 0);
  await pool.until('web', () => pool.readyPods('web') === others);
  await pool.open();
}
