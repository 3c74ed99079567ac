import type { Disposable } from '../../base/disposable.ts';
import { toErrorData } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import type { Clock } from '../../base/timers.ts';
import type { Usage } from '../objects/usage.ts';
import type { Row } from '../rows/rows.ts';
import { containerUsage, daemonSetUsage, readMetrics, usageOf, type Metrics } from './metrics.ts';
import type { Session } from './session.ts';

/** The interval (ms) between requests. It roughly matches how often clusters update their metrics. */
const INTERVAL = 20_000;
/** How long to wait (ms) before trying again if the cluster serves no metrics. */
const RETRY_DELAY_MS = 60_000;
/** The minimum pause between requests, as a multiple of the last request's duration. Matters only in large clusters. */
const MIN_PAUSE_FACTOR = 20;

/**
 * Polls pod resource usage while any rows display it.
 * If the cluster has no metrics, or the user isn't allowed to read them, rows show no usage.
 */
export class PodUsage implements Disposable {
  readonly #session: Session;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #changed: () => void;
  #metrics: Metrics = new Map();
  /** The rows with their usage, cached until the next request. */
  #rows = new WeakMap<Row, Row>();
  #isWanted = false;
  #isDisposed = false;
  #due = 0;
  #timer: Disposable | undefined;
  #reading: Promise<void> | undefined;

  constructor(session: Session, clock: Clock, log: Log, changed: () => void) {
    this.#session = session;
    this.#clock = clock;
    this.#log = log;
    this.#changed = changed;
  }

  /** Starts or stops polling. Pass true while any visible row shows usage. */
  want(isWanted: boolean): void {
    if (isWanted === this.#isWanted) return;
    this.#isWanted = isWanted;
    this.#schedule();
  }

  /** Resolves when the usage is current. */
  async refresh(): Promise<void> {
    if (this.#clock.now() < this.#due) return;
    this.#reading ??= this.#read().finally(() => (this.#reading = undefined));
    await this.#reading;
  }

  addTo(row: Row): Row {
    if (this.#metrics.size === 0) return row;
    const known = this.#rows.get(row);
    if (known) return known;
    const usage = this.#usageOf(row);
    const measured = usage ? { ...row, usage } : row;
    this.#rows.set(row, measured);
    return measured;
  }

  ofContainers(podUid: string): ReadonlyMap<string, Usage> {
    const pod = this.#session.store.pod(podUid);
    return pod ? containerUsage(this.#metrics, pod) : new Map();
  }

  #usageOf(row: Row): Usage | undefined {
    const { store, namespaces } = this.#session;
    switch (row.kind) {
      case 'statefulset':
      case 'daemonset':
        return usageOf(this.#metrics, store.podsOf(row.set.uid));
      case 'ordinal':
      case 'nodeMember':
      case 'nodePod': {
        const pod = row.pod && store.pod(row.pod.ref.uid);
        return pod && usageOf(this.#metrics, [pod]);
      }
      case 'node': {
        // A node's total usage is known only if all namespaces are shown.
        const node = namespaces ? undefined : store.node(row.name);
        return node && daemonSetUsage(this.#metrics, node, store.podsOn(row.name));
      }
      default:
        return undefined;
    }
  }

  #schedule(): void {
    this.#timer?.dispose();
    this.#timer = this.#isWanted
      ? this.#clock.after(Math.max(0, this.#due - this.#clock.now()), () => {
          void this.refresh().finally(() => this.#schedule());
        })
      : undefined;
  }

  async #read(): Promise<void> {
    const began = this.#clock.now();
    const had = this.#metrics.size;
    try {
      this.#metrics = await readMetrics(this.#session.client, this.#session.namespaces);
      this.#due = this.#clock.now() + Math.max(INTERVAL, MIN_PAUSE_FACTOR * (this.#clock.now() - began));
    } catch (error) {
      const { code, message } = toErrorData(error);
      const stack = error instanceof Error ? error.stack : undefined;
      this.#log(
        code === 'bug' ? 'error' : 'debug',
        `Metrics: ${code === 'bug' ? (stack ?? message) : message}`,
      );
      this.#metrics = new Map();
      this.#due = this.#clock.now() + RETRY_DELAY_MS;
    }
    this.#rows = new WeakMap();
    if (!this.#isDisposed && (this.#metrics.size > 0 || had > 0)) this.#changed();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.want(false);
  }
}
