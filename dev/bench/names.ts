import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import pg from 'pg';
import { SocksClient, type SocksProxy } from 'socks';
import { sharedCluster, testNamespace } from '../cluster/cluster.ts';
import { kubectlForward, median, round, statefulSet } from './forward.ts';
import { startPostgres } from './postgres.ts';
import type { BenchResult } from './types.ts';

const PORT = 5432;
const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 5);
/**
 * The number of warm-up rounds. Until Node.js has compiled the code, transfers take three times as much CPU
 * time.
 */
const WARM_UP = 3;
const QUERIES = 300;
const MIB = 64;

/** Connects a PostgreSQL client to the pod's DNS name through the proxy. */
async function byName(proxy: SocksProxy): Promise<pg.Client> {
  const { socket } = await SocksClient.createConnection({
    command: 'connect',
    destination: { host: 'pg-0.pg', port: PORT },
    proxy,
  });
  // The client calls `connect`, but the socket is already connected.
  const connected = Object.assign(socket, { connect: () => setImmediate(() => socket.emit('connect')) });
  return new pg.Client({ user: 'postgres', stream: () => connected });
}

/** Returns the median time of a small query, in ms. */
async function latency(client: pg.Client): Promise<number> {
  const times: number[] = [];
  for (let i = 0; i < QUERIES; i++) {
    const start = performance.now();
    await client.query('SELECT 1');
    times.push(performance.now() - start);
  }
  return median(times);
}

/** Returns the throughput of a large result, in MiB/s. */
async function throughput(client: pg.Client): Promise<number> {
  const start = performance.now();
  const { rowCount } = await client.query(`SELECT repeat('x', 1 << 20) FROM generate_series(1, ${MIB})`);
  if (rowCount !== MIB) throw new Error(`${rowCount} of ${MIB} rows`);
  return MIB / ((performance.now() - start) / 1000);
}

/**
 * Measures PostgreSQL through Connect by Name and through `kubectl port-forward`. Both connect to the same
 * simulated pod, and the measurements alternate.
 */
export async function run(): Promise<BenchResult[]> {
  await using cluster = await sharedCluster({ nodes: 4 });
  await using space = await testNamespace(cluster, 'names-bench');
  await using postgres = await startPostgres();
  await cluster.mapPort({ namespace: space.name, port: PORT, targetPort: postgres.port });
  const inNamespace = ['-n', space.name];
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'pg', namespace: space.name },
    spec: { clusterIP: 'None', selector: { app: 'pg' } },
  };
  await cluster.apply(service, statefulSet(space.name, 'pg', 'postgres:18', PORT));
  const ready = '--for=jsonpath={.status.readyReplicas}=1';
  await cluster.must([...inNamespace, 'wait', ready, 'sts/pg', '--timeout=60s']);
  const children: ChildProcess[] = [];
  try {
    const child = fork(join(import.meta.dirname, 'namesOurs.ts'), [cluster.kubeconfig, space.name]);
    children.push(child);
    const [proxy] = (await once(child, 'message')) as [SocksProxy];
    const forward = await kubectlForward(cluster, space.name, 'pg-0', PORT);
    children.push(forward.child);
    const ours = await byName(proxy);
    const peer = new pg.Client({ user: 'postgres', host: '127.0.0.1', port: forward.port });
    await Promise.all([ours.connect(), peer.connect()]);
    const results = [
      await compare('query', 'ms', latency, `median of ${QUERIES} in a row`, ours, peer),
      await compare('result', 'MiB/s', throughput, `${MIB} MiB`, ours, peer),
    ];
    await Promise.all([ours.end(), peer.end()]);
    return results;
  } finally {
    for (const child of children) child.kill();
  }
}

async function compare(
  what: string,
  unit: string,
  take: (client: pg.Client) => Promise<number>,
  note: string,
  ...clients: readonly [ours: pg.Client, peer: pg.Client]
): Promise<BenchResult> {
  const figures: [number[], number[]] = [[], []];
  const numbered = [...clients.entries()];
  for (let round = -WARM_UP; round < ROUNDS; round++)
    for (const [i, client] of round % 2 === 0 ? numbered : numbered.toReversed()) {
      const figure = await take(client);
      if (round >= 0) figures[i]?.push(figure);
    }
  const [ours, peer] = [median(figures[0]), median(figures[1])];
  return {
    name: `connect by name: PostgreSQL ${what}`,
    unit,
    ours: round(ours),
    peer: round(peer),
    peerName: 'kubectl port-forward',
    ratio: round(ours / peer),
    note: `${note}; median of ${ROUNDS} rounds in turns after ${WARM_UP} others, through a real API server to a simulated kubelet`,
  };
}
