import { perform, planOf } from '../../test/cluster/operations/commandSupport.ts';
import { Pool } from '../../test/cluster/operations/drain/pool.ts';
import { Observer } from '../../test/cluster/operations/prediction/observer.ts';
import { targetOf } from '../../test/cluster/support.ts';
import { RecordingProxy } from '../../test/support/recordingProxy.ts';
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
        await fill(pool, load);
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
  return [...results, ...(await measureThrottled(cluster))];
}

const NAMESPACES = 60;
const PODS = 110;
const REQUESTS_PER_SECOND = 50;

/** Drains the pods of Deployments in many namespaces once, through a proxy that answers 429 above a rate. */
async function measureThrottled(cluster: Cluster): Promise<BenchResult[]> {
  using observer = new Observer(cluster);
  await using pool = new Pool(cluster, observer);
  await using proxy = new RecordingProxy(await targetOf(cluster.kubeconfig));
  const kubeconfig = await proxy.start('default');
  const worker = new TestWorker({ kubeconfig: [kubeconfig] });
  using _worker = { [Symbol.dispose]: () => worker.dispose() };
  const [first = '', second = ''] = pool.nodes;
  const untilAllOn = (node: string) =>
    pool.until('all pods', async () => {
      const selector = `--field-selector=spec.nodeName=${node},status.phase=Running`;
      return (await cluster.must(['get', 'pods', '-A', selector, '-o=name'])).split('\n').length > PODS;
    });
  await pool.start();
  await pool.cordon(first, false);
  for (let at = 0; at < NAMESPACES; at++) {
    const name = `team-${at}`;
    const spec = { replicas: at < PODS - NAMESPACES ? 2 : 1 };
    await cluster.create('', { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    await cluster.create(name, workload('Deployment', 'web', { spec, podSpec: pool.podSpec() }));
  }
  await untilAllOn(first);
  await pool.cordon(second, false);
  const operation = { type: 'drain', node: first } as const;
  await planOf(worker, operation);
  const { length: requests } = proxy.requests;

  let window = { second: 0, count: 0 };
  proxy.throttles = () => {
    const now = Math.floor(performance.now() / 1000);
    if (now !== window.second) window = { second: now, count: 0 };
    return ++window.count > REQUESTS_PER_SECOND;
  };
  const ours = await duration(() => perform(worker, operation));
  await untilAllOn(second);
  await pool.cordon(first, false);
  const peer = await duration(() => cluster.must(['drain', second, '--ignore-daemonsets'], { kubeconfig }));
  for (let at = 0; at < NAMESPACES; at++) await cluster.removeNamespace(`team-${at}`);
  const name = `${PODS} pods in ${NAMESPACES} namespaces`;
  return [
    {
      name: `plan of a drain: ${name}`,
      unit: 'requests',
      ours: requests,
      note: `the budget is ${3 * PODS + 40}`,
    },
    {
      name: `drain: ${name}, throttled`,
      unit: 'ms',
      ours: round(ours),
      peer: round(peer),
      peerName: 'kubectl drain',
      ratio: round(ours / peer),
      note: `one round; a proxy rejects more than ${REQUESTS_PER_SECOND} requests per second`,
    },
  ];
}

async function fill(pool: Pool, { sets, hasPairs, others }: Load): Promise<void> {
  await pool.start();
  const members = [{ node: 0 }, { node: hasPairs ? 0 : 1 }, { node: 2 }];
  const addSet = async (name: string): Promise<void> => {
    await pool.addSet({ name, members, isParallel: true });
    await pool.until(name, () => pool.readyPods(name) === members.length);
    if (hasPairs) await pool.addBudget(name, [name], { maxUnavailable: 1 });
  };
  await Promise.all(Array.from({ length: sets }, (_, at) => addSet(`db${at}`)));
  await pool.addWorkload(
    'Deployment',
    'web',
    Array.from({ length: others }, () => 0),
  );
  await pool.open();
}
