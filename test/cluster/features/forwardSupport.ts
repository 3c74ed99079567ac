import { spawn } from 'node:child_process';
import { connect, type Socket } from 'node:net';
import { Emitter } from '../../../src/base/emitter.ts';
import { systemClock } from '../../../src/base/timers.ts';
import type { Client } from '../../../src/kube/client.ts';
import { ResourceWatch } from '../../../src/kube/api/watch.ts';
import { podConnector } from '../../../src/features/forward/tunnel/podConnector.worker.ts';
import type { TargetPod, MemberWatch, PodConnector } from '../../../src/features/forward/types.ts';
import type { Pod } from '../../../src/state/objects/objects.ts';
import { isTrue } from '../../../src/state/objects/podStatus.ts';
import { trimPod } from '../../../src/state/objects/trim.ts';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { seeded } from '../../support/random.ts';
import { seed } from '../../support/seed.ts';

/** Simulates an API server without tunnels, so that each connection uses a separate channel. */
export function channelsThrough(client: Client): PodConnector {
  return { ...podConnector(client), hasTunnels: false };
}

/** Watches a pod, and records when the pod and each of its replacements become ready. */
export class WatchedPod implements MemberWatch {
  readonly #changed = new Emitter<TargetPod>();
  readonly #watch: ResourceWatch<Pod>;
  readonly onDidChange = this.#changed.event;
  readonly readyAt = new Map<string, number>();
  targetPod: TargetPod = { type: 'absent', why: 'not seen yet' };

  constructor(client: Client, namespace: string, name: string) {
    this.#watch = new ResourceWatch<Pod>({
      client,
      path: `/api/v1/namespaces/${namespace}/pods`,
      query: { labelSelector: 'controller-revision-hash' },
      trim: trimPod,
      clock: systemClock,
      log: () => undefined,
      random: seeded(seed),
    });
    this.#watch.onDelta((delta) => {
      const is = (pod: Pod): boolean => pod.meta.name === name;
      if (delta.type === 'replace') this.#see(delta.objects.find(is));
      else if (delta.type === 'put') {
        if (is(delta.object)) this.#see(delta.object);
      } else if (this.targetPod.type !== 'absent' && this.targetPod.uid === delta.uid) {
        this.#see(undefined);
      }
    });
    this.#watch.start();
  }

  #see(pod: Pod | undefined): void {
    const before = JSON.stringify(this.targetPod);
    this.targetPod = occupantOf(pod);
    if (this.targetPod.type === 'ready' && !this.readyAt.has(this.targetPod.uid)) {
      this.readyAt.set(this.targetPod.uid, performance.now());
    }
    if (JSON.stringify(this.targetPod) !== before) this.#changed.fire(this.targetPod);
  }

  dispose(): void {
    this.#watch.stop();
    this.#changed.dispose();
  }
}

function occupantOf(pod: Pod | undefined): TargetPod {
  if (!pod) return { type: 'absent', why: 'no pod' };
  if (pod.meta.deleting !== undefined) return { type: 'absent', why: 'Terminating', leaving: [pod.meta.uid] };
  const present = { name: pod.meta.name, uid: pod.meta.uid, sandbox: pod.meta.uid, ports: pod.ports };
  if (isTrue(pod, 'Ready')) return { type: 'ready', ...present };
  return pod.phase === 'Running'
    ? { type: 'unready', why: 'not Ready', ...present }
    : { type: 'absent', why: pod.phase };
}

/** A local client that stores the received data. */
export class Caller {
  readonly socket: Socket;
  text = '';
  receivedAt = 0;
  over = false;
  error: string | undefined;

  constructor(port: number) {
    this.socket = connect(port, '127.0.0.1');
    this.socket.on('data', (data: Buffer) => {
      this.text += data.toString();
      this.receivedAt = performance.now();
    });
    this.socket.on('error', (error: NodeJS.ErrnoException) => (this.error = error.code));
    this.socket.on('close', () => (this.over = true));
  }
}

/** A client that only counts the received bytes. */
export class Download {
  bytes = 0;
  /** True after the other side has ended the connection. If `error` is undefined, all data was received. */
  over = false;
  error: string | undefined;

  constructor(port: number) {
    const socket = connect(port, '127.0.0.1');
    socket.on('data', (data: Buffer) => (this.bytes += data.length));
    socket.on('error', (error: NodeJS.ErrnoException) => (this.error = error.code));
    socket.on('end', () => (this.over = true)).on('close', () => (this.over = true));
  }
}

/** Runs `kubectl port-forward` to a pod in the context's namespace, for comparison. */
export async function kubectlForward(
  cluster: Pick<Cluster, 'kubectlPath' | 'kubeconfig'>,
  pod: string,
  remotePort: number,
): Promise<{ readonly port: number; stop(): void }> {
  const child = spawn(cluster.kubectlPath, [
    '--kubeconfig',
    cluster.kubeconfig,
    'port-forward',
    pod,
    `:${remotePort}`,
  ]);
  let output = '';
  child.stdout.on('data', (data: Buffer) => (output += data.toString()));
  const port = await eventually(
    'kubectl to listen',
    () => (child.exitCode === null ? /127\.0\.0\.1:(\d+)/.exec(output)?.[1] : 'none'),
    30_000,
  );
  if (port === 'none') throw new Error(`kubectl port-forward exited with ${child.exitCode}`);
  return { port: Number(port), stop: () => void child.kill() };
}
