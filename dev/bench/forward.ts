import { fork, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { startCluster, testNamespace, type Cluster } from '../cluster/cluster.ts';
import { readJson } from '../cluster/state.ts';
import type { BenchResult } from './types.ts';
import { workload } from '../cluster/workload.ts';

const MiB = 1 << 20;
const PORT = 27017;
const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 5);
const CONNECTIONS = Number(process.env['BENCH_CONNECTIONS'] ?? 60);
const SIZE = Number(process.env['BENCH_MIB'] ?? 128) * MiB;
const here = import.meta.dirname;

/** Connects, and resolves with the socket after the pod's greeting. */
function greeted(port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    socket.once('data', () => resolve(socket)).once('error', reject);
  });
}

/** Opens connections one after another, and returns the median time to first byte, in ms. */
async function latency(port: number): Promise<number> {
  const times: number[] = [];
  for (let i = 0; i < CONNECTIONS; i++) {
    const start = performance.now();
    const socket = await greeted(port);
    times.push(performance.now() - start);
    socket.resetAndDestroy();
  }
  return median(times);
}

/** Returns the throughput in MiB/s. */
async function download(port: number): Promise<number> {
  const socket = await greeted(port);
  let left = SIZE;
  const start = performance.now();
  socket.write(`down ${SIZE}\n`);
  await new Promise<void>((resolve, reject) => {
    socket.on('data', (data: Buffer) => (left -= data.length) <= 0 && resolve()).on('close', reject);
  });
  const took = performance.now() - start;
  socket.removeAllListeners('close').destroy();
  return SIZE / MiB / (took / 1000);
}

/**
 * Returns the throughput in MiB/s. The measurement ends when the pod confirms that it has received
 * everything.
 */
async function upload(port: number): Promise<number> {
  const socket = await greeted(port);
  const block = Buffer.alloc(256 * 1024, 'x');
  const done = once(socket, 'data');
  const start = performance.now();
  socket.write(`up ${SIZE}\n`);
  for (let left = SIZE; left > 0; left -= block.length) {
    if (!socket.write(block.subarray(0, Math.min(left, block.length)))) await once(socket, 'drain');
  }
  await done;
  const took = performance.now() - start;
  socket.destroy();
  return SIZE / MiB / (took / 1000);
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1
    ? (sorted[middle] as number)
    : ((sorted[middle - 1] as number) + (sorted[middle] as number)) / 2;
}

async function portOf(child: ChildProcess): Promise<number> {
  const [port] = (await once(child, 'message')) as [number];
  return port;
}

export async function kubectlForward(
  cluster: Cluster,
  namespace: string,
  pod: string,
  remotePort: number,
): Promise<{ child: ChildProcess; port: number }> {
  const { kubectl = 'kubectl' } = (await readJson<{ kubectl?: string }>(cluster.stateFile)) ?? {};
  const child = spawn(
    kubectl,
    ['--kubeconfig', cluster.kubeconfig, '-n', namespace, 'port-forward', `pod/${pod}`, `:${remotePort}`],
    { stdio: ['ignore', 'pipe', 'ignore'] },
  );
  const port = await new Promise<number>((resolve, reject) => {
    let stdout = '';
    // kubectl writes a line for each connection, so its output must be read until it exits.
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
      const found = /127\.0\.0\.1:(\d+)/.exec(stdout)?.[1];
      if (found !== undefined) resolve(Number(found));
    });
    child.once('exit', () => reject(new Error(`kubectl port-forward ended: ${stdout}`)));
  });
  return { child, port };
}

/**
 * Compares our port forward with `kubectl port-forward` to the same simulated pod, alternating between them.
 */
export async function run(): Promise<BenchResult[]> {
  await using cluster = await startCluster({ nodes: 4 });
  await using space = await testNamespace(cluster, 'bench');
  const children: ChildProcess[] = [];
  try {
    const target = fork(join(here, 'forwardTarget.ts'));
    children.push(target);
    await cluster.mapPort({ namespace: space.name, port: PORT, targetPort: await portOf(target) });
    await cluster.apply(statefulSet(space.name, 'mongodb', 'mongo:8', PORT));
    await cluster.must([
      '-n',
      space.name,
      'wait',
      '--for=jsonpath={.status.readyReplicas}=1',
      'sts/mongodb',
      '--timeout=60s',
    ]);
    const ours = fork(join(here, 'forwardOurs.ts'), [cluster.kubeconfig, space.name, 'mongodb-0', `${PORT}`]);
    children.push(ours);
    const ourPort = await portOf(ours);
    const peer = await kubectlForward(cluster, space.name, 'mongodb-0', PORT);
    children.push(peer.child);
    return await measure(ourPort, peer.port);
  } finally {
    for (const child of children) child.kill();
  }
}

async function measure(ours: number, peer: number): Promise<BenchResult[]> {
  const kinds = [
    [
      'forward: new connection to first byte',
      'ms',
      latency,
      `median of ${CONNECTIONS} consecutive connections`,
    ],
    ['forward: download', 'MiB/s', download, `${SIZE / MiB} MiB over one connection`],
    ['forward: upload', 'MiB/s', upload, `${SIZE / MiB} MiB over one connection`],
  ] as const;
  const results: BenchResult[] = [];
  for (const [name, unit, take, note] of kinds) {
    const figures: { ours: number[]; peer: number[] } = { ours: [], peer: [] };
    await take(ours);
    await take(peer);
    for (let round = 0; round < ROUNDS; round++) {
      figures.ours.push(await take(ours));
      figures.peer.push(await take(peer));
    }
    const [a, b] = [median(figures.ours), median(figures.peer)];
    const method = `${note}; median of ${ROUNDS} alternating rounds, through a real API server to a simulated kubelet, TLS on loopback`;
    results.push({
      name,
      unit,
      ours: round(a),
      peer: round(b),
      peerName: 'kubectl port-forward',
      ratio: round(a / b),
      note: method,
    });
  }
  return results;
}

export const round = (value: number): number => Number(value.toPrecision(3));

export function statefulSet(namespace: string, name: string, image: string, port: number): object {
  return workload('StatefulSet', name, {
    namespace,
    spec: { serviceName: name, replicas: 1 },
    podSpec: { containers: [{ name: 'db', image, ports: [{ containerPort: port }] }] },
  });
}
