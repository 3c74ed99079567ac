import type { V1Pod } from '@kubernetes/client-node';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { memo } from '../../../src/base/memo.ts';

/** How long (ms) to wait for a pod. It may have to wait for its back-off, and for many other pods. */
const PATIENCE = 120_000;

/** Writes lines such as `<UID of the pod>/<run> 17.`. Its last line before a crash has no line break. */
const SCRIPT = `
  run=$(( $(cat /state/run 2>/dev/null || echo 0) + 1 )); echo $run > /state/run
  crash() { printf "$POD/$run $((LENGTH + 1))."; exit 1; }
  trap crash USR1; trap exit TERM
  seq 1 $LENGTH | sed "s|.*|$POD/$run &.|"
  [ $run != $FAILING_RUN ] || crash
  sleep 100000 & wait`;

export interface NumberedLine {
  readonly pod: string;
  /** Identifies the pod and the run of its container. */
  readonly run: string;
  readonly number: number;
  /** The time in ms since 1970. */
  readonly at: number;
}

interface Options {
  readonly namespace: string;
  readonly name: string;
  /** The number of lines that each run writes as it starts. */
  readonly length: number;
  /** The run of each pod that crashes by itself, counted from 1. */
  readonly failingRun: number;
}

/** A StatefulSet on the real node whose pods number their lines. */
export class NumberedPods {
  readonly #cluster: Cluster;
  readonly #options: Options;
  /** The results of kubectl, which is slow. They change only with a restart. */
  readonly #logsByRun = new Map<string, Promise<readonly NumberedLine[]>>();
  replicas = 1;

  constructor(cluster: Cluster, options: Options) {
    this.#cluster = cluster;
    this.#options = options;
  }

  create(): Promise<void> {
    const { namespace, name, length, failingRun } = this.#options;
    const container = {
      name: 'main',
      image: busybox.name,
      command: ['sh', '-c', SCRIPT],
      env: [
        { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.uid' } } },
        { name: 'LENGTH', value: String(length) },
        { name: 'FAILING_RUN', value: String(failingRun) },
      ],
      volumeMounts: [{ name: 'state', mountPath: '/state' }],
    };
    const podSpec = {
      nodeSelector: { 'kubernetes.io/hostname': 'real-1' },
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 1,
      containers: [container],
      volumes: [{ name: 'state', emptyDir: {} }],
    };
    const spec = { serviceName: name, replicas: this.replicas, podManagementPolicy: 'Parallel' };
    return this.#cluster.create(namespace, workload('StatefulSet', name, { spec, podSpec }));
  }

  async scale(replicas: number): Promise<void> {
    const { namespace, name } = this.#options;
    await this.#cluster.patch('sts', name, namespace, { spec: { replicas } });
    for (; this.replicas > replicas; this.replicas--)
      await this.#until(this.replicas - 1, 'is gone', (pod) => pod === undefined);
    this.replicas = replicas;
  }

  async recreate(ordinal: number): Promise<void> {
    const old = await this.#until(ordinal, 'exists', (pod) => pod?.metadata);
    await this.#cluster.delete('pod', this.#nameOf(ordinal), this.#options.namespace);
    await this.#until(ordinal, 'is re-created', (pod) => pod && pod.metadata?.uid !== old.uid);
  }

  /** Re-creates the pod instead if its back-off would take more than 10 seconds. */
  async crash(ordinal: number): Promise<void> {
    const { restarts } = await this.running(ordinal);
    if (restarts >= 2) return this.recreate(ordinal);
    await this.lines(ordinal);
    await this.#kubectl(
      'exec',
      this.#nameOf(ordinal),
      '--',
      'sh',
      '-c',
      '(sleep 0.2; kill -USR1 1) >&- 2>&- &',
    );
    await this.#until(ordinal, 'has crashed', (pod) => {
      const status = pod?.status?.containerStatuses?.[0];
      return !status?.state?.running || status.restartCount > restarts;
    });
  }

  /** Waits for a run that won't end by itself. */
  running(ordinal: number): Promise<{ name: string; uid: string; restarts: number }> {
    return this.#until(ordinal, 'runs', (pod) => {
      const status = pod?.status?.containerStatuses?.[0];
      if (!status?.state?.running || status.restartCount + 1 === this.#options.failingRun) return undefined;
      return { name: this.#nameOf(ordinal), uid: pod?.metadata?.uid ?? '', restarts: status.restartCount };
    });
  }

  /** Returns the lines of `kubectl logs`, once the running container has written them all. */
  async lines(ordinal: number): Promise<readonly NumberedLine[]> {
    const { uid, restarts } = await this.running(ordinal);
    const read = async () => {
      const lines = await this.#logs(ordinal);
      return lines.length === this.#options.length && lines;
    };
    return memo(this.#logsByRun, `${uid}/${restarts}`, () =>
      eventually(`the lines of ${this.#nameOf(ordinal)}`, read, PATIENCE, 500),
    );
  }

  /** Returns the lines of `kubectl logs --previous`. */
  async previousLines(ordinal: number): Promise<readonly NumberedLine[]> {
    const { uid, restarts } = await this.running(ordinal);
    if (restarts === 0) return [];
    return memo(this.#logsByRun, `${uid}/${restarts}/previous`, () => this.#logs(ordinal, '--previous'));
  }

  async remove(): Promise<void> {
    await this.#cluster.delete('sts', this.#options.name, this.#options.namespace);
  }

  async #logs(ordinal: number, ...flags: readonly string[]): Promise<readonly NumberedLine[]> {
    const pod = this.#nameOf(ordinal);
    const text = await this.#kubectl('logs', pod, '--timestamps', ...flags).catch((error: Error) => {
      // The kubelet has already removed that container, so kubectl has none of its lines.
      if (/previous terminated container .* not found/.test(error.message)) return '';
      throw error;
    });
    return Array.from(text.matchAll(/^(\S+) (\S+\/\d+) (\d+)\.$/gm), ([, time = '', run = '', number]) => ({
      pod,
      run,
      number: Number(number),
      at: Date.parse(time),
    }));
  }

  #until<T>(ordinal: number, what: string, check: (pod?: V1Pod) => T | undefined | false): Promise<T> {
    const name = this.#nameOf(ordinal);
    const look = async () => check(await this.#cluster.get<V1Pod>('pod', name, this.#options.namespace));
    return eventually(`${name} ${what}`, look, PATIENCE, 300);
  }

  #kubectl(...args: readonly string[]): Promise<string> {
    return this.#cluster.must(['-n', this.#options.namespace, ...args]);
  }

  #nameOf(ordinal: number): string {
    return `${this.#options.name}-${ordinal}`;
  }
}
