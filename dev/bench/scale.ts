import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../lib/paths.ts';
import type { Row } from '../../src/views/rows/rows.ts';
import { startThread } from '../../src/rpc/thread.ts';
import { SleepyWorker } from '../../test/chaos/sleepyWorker.ts';
import { ensureBinaries } from '../cluster/binaries.ts';
import { joinCluster, type Cluster } from '../cluster/cluster.ts';
import { TestWorker } from '../../test/support/worker.ts';
import { NODES, PODS, startBigCluster } from './bigCluster.ts';
import { startFakeApiServer } from './fakeApiServer.ts';
import { median, round } from './statistics.ts';
import type { BenchResult } from './types.ts';
import { eventually } from '../lib/waiting.ts';

const ROUNDS = 5;
const WORKER = pathToFileURL(join(root, 'dist/worker.js'));

/** The times until the first sets, the first pods, all sets and all pods have loaded, in seconds. */
type Times = Readonly<Record<'sets' | 'pods' | 'allSets' | 'all', number>>;

/**
 * Measures how long the largest cluster takes to load. To reuse a running cluster, set `KUBESETS_BIG_CLUSTER`
 * to its state file.
 */
export async function run(): Promise<BenchResult[]> {
  const { kubectl } = await ensureBinaries(() => undefined);
  const running = process.env['KUBESETS_BIG_CLUSTER'];
  const cluster =
    (running === undefined ? undefined : await joinCluster(running)) ?? (await startBigCluster());
  try {
    using fake = await startFakeApiServer(cluster);
    // Large clusters change all the time. Without recent changes, the API server would read all pages except
    // the first from etcd.
    const change = (): Promise<string> =>
      cluster.must(['annotate', 'pod', 'database-0-0', '-n', 'team-0', `time=${Date.now()}`, '--overwrite']);
    await change();
    // This load also records the pages.
    const memory = await measureMemory(fake.kubeconfig);
    const [real, replayed, busy]: [Times[], Times[], number[]] = [[], [], []];
    // Don't alternate between the servers, because the real one collects garbage for seconds after a load.
    for (let i = 0; i < ROUNDS; i++) replayed.push(await measureTimes(fake.kubeconfig));
    for (let i = 0; i < ROUNDS; i++) {
      await change();
      const before = await serverTime(cluster);
      real.push(await measureTimes(cluster.kubeconfig));
      busy.push((await serverTime(cluster)) - before);
    }
    // Run kubectl only once, because it can take minutes.
    const args = ['get', 'pods', '-A', '-l', 'controller-revision-hash', '--kubeconfig', cluster.kubeconfig];
    const peer = await seconds(() => once(spawn(kubectl, args, { stdio: 'ignore' }), 'exit'));
    return [
      ...results('fake server', replayed),
      ...results('real server', real, peer),
      result("real server: the server's own processor time", 's', busy),
      result('memory per pod', 'B', [memory]),
    ];
  } finally {
    await cluster.stop();
  }
}

function results(server: string, loads: readonly Times[], peer?: number): BenchResult[] {
  const of = (key: keyof Times): number[] => loads.map((one) => one[key]);
  const all = result(`${server}: all pods`, 's', of('all'));
  return [
    result(`${server}: first sets`, 's', of('sets')),
    result(`${server}: first pods`, 's', of('pods')),
    result(`${server}: all sets`, 's', of('allSets')),
    peer ? { ...all, peer: round(peer), peerName: 'kubectl get pods', ratio: round(all.ours / peer) } : all,
  ];
}

function result(name: string, unit: BenchResult['unit'], values: number[]): BenchResult {
  const note = `${NODES} nodes, ${PODS} pods; median of ${values.map(round).join(', ')}`;
  return { name: `large cluster, ${name}`, unit, ours: round(median(values)), note };
}

async function seconds(run: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await run();
  return (performance.now() - start) / 1000;
}

/** Returns the processor time that the API server has used so far, in seconds. */
async function serverTime(cluster: Cluster): Promise<number> {
  const metrics = await cluster.must(['get', '--raw', '/metrics']);
  return Number(/^process_cpu_seconds_total (.+)$/m.exec(metrics)?.[1]);
}

async function measureTimes(kubeconfig: string): Promise<Times> {
  const worker = new TestWorker({ kubeconfig: [kubeconfig] }, {}, (_, ...rest) =>
    startThread(WORKER, ...rest),
  );
  try {
    return await load(worker);
  } finally {
    const exited = new Promise((resolve) => worker.thread?.onExit(resolve));
    worker.dispose();
    await exited;
  }
}

/** Returns the worker's heap usage per pod, in bytes. */
async function measureMemory(kubeconfig: string): Promise<number> {
  const thread = new SleepyWorker(WORKER);
  const worker = new TestWorker({ kubeconfig: [kubeconfig] }, {}, () => thread);
  try {
    await load(worker);
    return (await thread.held()).heap / PODS;
  } finally {
    worker.dispose();
  }
}

/** Starts the worker, opens the Sets view, and expands all namespaces and the first set. */
async function load(worker: TestWorker): Promise<Times> {
  const start = performance.now();
  const elapsed = (): number => (performance.now() - start) / 1000;
  // Like the view, request rows only after a change. Polling would make the worker compute them again and
  // again.
  const find = (key: string, matches: (row: Row) => boolean): Promise<Row> => {
    let seen = -1;
    return eventually(`a row below "${key}"`, async () => {
      if (seen === worker.changes.length) return undefined;
      seen = worker.changes.length;
      return (await worker.children('sets', key)).find(matches);
    });
  };
  const expandNamespaces = async (): Promise<unknown> =>
    Promise.all((await worker.children('sets')).map(({ key }) => worker.children('sets', key)));

  await worker.client.show('sets', true);
  const agents = await find('', (row) => row.type === 'namespace' && row.name === 'agents');
  const set = await find(agents.key, (row) => row.type === 'daemonset');
  const sets = elapsed();
  await find(set.key, (row) => row.type === 'fold' && row.of === 'ready');
  const pods = elapsed();
  await find('', (row) => row.type === 'namespace' && row.name === 'team-0');
  await expandNamespaces();
  const allSets = elapsed();
  const listed = `Listed ${PODS} of /api/v1/pods`;
  await eventually('all pods', () => worker.log.some((line) => line.includes(listed)), 300_000);
  await expandNamespaces();
  return { sets, pods, allSets, all: elapsed() };
}
