import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundles } from '../../scripts/lib/bundle.ts';
import { root } from '../../scripts/lib/paths.ts';
import { listPages } from '../../src/cluster/list.ts';
import { resources } from '../../src/worker/resources.ts';
import { clientOf } from '../agreement/clusterSupport.ts';
import { SleepyWorker } from '../chaos/sleepyWorker.ts';
import { ensureBinaries } from '../cluster/binaries.ts';
import { joinCluster } from '../cluster/cluster.ts';
import { eventually, TestWorker } from '../support/worker.ts';
import { NODES, PODS, startBigCluster } from './bigCluster.ts';
import { startFakeApiServer } from './fakeApiServer.ts';
import { median, round } from './statistics.ts';
import type { BenchResult } from './types.ts';

const ROUNDS = 5;

interface Loaded {
  /** The times to load one namespace's sets, one set's pods, and all pods, in seconds. */
  readonly sets: number;
  readonly pods: number;
  readonly all: number;
  /** The worker's heap usage per pod, in bytes. */
  readonly memory: number;
}

/** Measures how long the largest cluster takes to load. To reuse a running cluster, set `KUBESETS_BIG_CLUSTER` to its state file. */
export async function run(): Promise<BenchResult[]> {
  await bundles({ production: true, watch: false });
  const { kubectl } = await ensureBinaries(() => undefined);
  const running = process.env['KUBESETS_BIG_CLUSTER'];
  const cluster =
    (running === undefined ? undefined : await joinCluster(running)) ?? (await startBigCluster());
  try {
    using fake = await startFakeApiServer(cluster);
    const [real, replayed, transfers]: [Loaded[], Loaded[], number[]] = [[], [], []];
    for (let i = 0; i < ROUNDS; i++) {
      // Make a change, because large clusters change all the time. Without recent changes, the API server would read all pages except the
      // first from etcd.
      const change = ['annotate', 'pod', 'database-0-0', '-n', 'team-0', `round=${i}`, '--overwrite'];
      await cluster.must(change);
      // The first load records the pages.
      if (i === 0) await load(fake.kubeconfig);
      replayed.push(await load(fake.kubeconfig));
      real.push(await load(cluster.kubeconfig));
      transfers.push(await seconds(() => readOnly(cluster.kubeconfig)));
    }
    // Run kubectl only once, because it can take minutes.
    const args = ['get', 'pods', '-A', '-l', 'controller-revision-hash', '--kubeconfig', cluster.kubeconfig];
    const peer = await seconds(() => once(spawn(kubectl, args, { stdio: 'ignore' }), 'exit'));
    return [
      ...results('fake server', replayed),
      ...results('real server', real, peer),
      result('real server: transfer of all pods without decoding', 's', transfers),
    ];
  } finally {
    await cluster.stop();
  }
}

function results(server: string, loads: readonly Loaded[], peer?: number): BenchResult[] {
  const of = (key: keyof Loaded): number[] => loads.map((one) => one[key]);
  const all = result(`${server}: all pods`, 's', of('all'));
  return [
    result(`${server}: sets`, 's', of('sets')),
    result(`${server}: first pods`, 's', of('pods')),
    peer ? { ...all, peer: round(peer), peerName: 'kubectl get pods', ratio: round(all.ours / peer) } : all,
    result(`${server}: memory per pod`, 'B', of('memory')),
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

/** Reads all pods without decoding them, to measure the server's share of the time. */
async function readOnly(kubeconfig: string): Promise<void> {
  const client = await clientOf(kubeconfig);
  const { query } = resources.pods;
  try {
    const pages = listPages({ client, path: '/api/v1/pods', query, protobuf: {}, trim: () => undefined });
    for await (const { complete } of pages) if (complete) return;
  } finally {
    client.dispose();
  }
}

/** Opens the Sets view, and expands a namespace and its first set. */
async function load(kubeconfig: string): Promise<Loaded> {
  const start = performance.now();
  const times: Partial<Record<keyof Loaded, number>> = {};
  const reached = (what: keyof Loaded): void => {
    times[what] ??= (performance.now() - start) / 1000;
  };
  const thread = new SleepyWorker(pathToFileURL(join(root, 'dist/worker.js')));
  const worker = new TestWorker({ kubeconfig: [kubeconfig] }, {}, () => thread);
  try {
    await worker.client.show('sets', true);
    const all = `Listed ${PODS} of /api/v1/pods`;
    await eventually(
      'all pods',
      async () => {
        const [namespace] = await worker.children('sets');
        if (!namespace) return false;
        const [set] = await worker.children('sets', namespace.key);
        if (!set) return false;
        reached('sets');
        const pods = await worker.children('sets', set.key);
        if (pods.some((row) => row.kind === 'fold' && row.of !== 'loading')) reached('pods');
        return worker.log.some((line) => line.includes(all));
      },
      300_000,
    );
    reached('all');
    const { heap } = await thread.held();
    return { sets: 0, pods: 0, all: 0, ...times, memory: heap / PODS };
  } finally {
    worker.dispose();
  }
}
