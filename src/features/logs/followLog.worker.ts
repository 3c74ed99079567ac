import type { V1ContainerStatus, V1Pod, V1PodStatus } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Event } from '../../base/emitter.ts';
import { hasCode, UserError } from '../../base/errors.ts';
import { Backoff, type Clock } from '../../base/timers.ts';
import { visible } from '../../base/visible.ts';
import { delay } from '../../base/waiting.ts';
import type { Query } from '../../kube/api/api.ts';
import { LineSplitter } from '../../kube/api/lines.ts';
import { podPath } from '../../kube/api/paths.ts';
import { MAX_DENIALS } from '../../kube/api/watch.ts';
import type { Client } from '../../kube/client.ts';
import { ApiError, isCut } from '../../kube/http/serverErrors.ts';
import { isLogReadError } from '../../state/causes/containerReasons.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import { repairSince } from '../../state/objects/repair.ts';
import { readSamePod } from '../../state/session/stream.ts';
import { CONTINUED, type LogLine, LogLines, parseLine } from './logLines.ts';
import type { LogRange } from './logs.ts';

export interface LogOptions {
  readonly pod: PodRef;
  readonly container: string | undefined;
  /** Reading from the server pauses until the returned promise resolves. */
  readonly onLines: (lines: readonly LogLine[]) => void | Promise<void>;
  readonly clock: Clock;
  /** The name to show in front of each line when logs are merged. The default is the name of the pod. */
  readonly name?: string;
  /** Whether to read the log from its first line, for example after a pod was re-created. */
  readonly fromStart?: boolean;
  /** The number of existing lines to read at the start. */
  readonly tail?: number;
  readonly range?: LogRange;
  /** Fires when the pod may have changed, so that a restart is noticed immediately. */
  readonly onDidChangePod?: Event<void>;
}

/** The number of lines to reread after reconnecting. */
const REREAD_LINES = 5_000;
/** How far (ms) the clock of a node may be behind that of the API server. */
const MAX_CLOCK_SKEW_MS = 10_000;
/** The pause (ms) between reads if a gateway holds back streams. */
const POLL_MS = 2_000;
/** The number of lines that such a read requests first. */
const POLL_LINES = 100;
/** A stream that lasts this long (ms) resets the back-off, even without new lines. */
const STABLE_AFTER_MS = 1_000;
/** The maximum line length in characters. Longer lines are split to save memory. */
const LONGEST_LINE = 256 << 10;

/**
 * Follows a container's log across reconnects and container restarts, without losing or repeating lines.
 * Inserts bracketed notices about delays, restarts and missing lines.
 * Resolves when the pod has finished, or as soon as the signal aborts.
 * @throws UserError if the log can't be read, or if the pod is gone (`not-found`)
 */
export async function followLog(client: Client, options: LogOptions, signal: AbortSignal): Promise<void> {
  try {
    await new LogFollower(client, options, signal).follow();
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

class LogFollower {
  readonly #client: Client;
  readonly #signal: AbortSignal;
  readonly #options: LogOptions;
  readonly #name: string;
  readonly #backoff = new Backoff(500, 5_000);
  /** The number of the latest run whose log was read. */
  #run: number | undefined;
  #lines: LogLines;
  /** Whether the log of `#run` was read completely. */
  #complete = false;
  /** True while only the latest lines are needed. After a restart, every line is new. */
  #wantsTail = true;
  /** The time of the first response for `#run`. No later line may be skipped. */
  #openedAt: number | undefined;
  /** Whether the stream was cut. Only a failure of the next read is reported. */
  #wasCut = false;
  #isTerminating = false;
  #notice = '';
  #denials = 0;
  #wasAllowed: boolean;
  #changed = new AbortController();

  constructor(client: Client, options: LogOptions, signal: AbortSignal) {
    this.#client = client;
    this.#signal = signal;
    this.#options = options;
    this.#wasAllowed = options.fromStart === true;
    this.#name = options.name ?? options.pod.name;
    this.#lines = new LogLines(this.#name, REREAD_LINES);
  }

  async follow(): Promise<void> {
    const subscription = this.#options.onDidChangePod?.(() => this.#changed.abort());
    try {
      for (;;) {
        this.#changed = new AbortController();
        let hasFailed = false;
        try {
          if (await this.#next()) return;
        } catch (error) {
          if (this.#signal.aborted || !(error instanceof UserError) || !this.#isTemporary(error)) throw error;
          await this.#report(error.message);
          hasFailed = true;
          // The pod's changes must not shorten a pause that the server has asked for.
          const retryAfter = error instanceof ApiError ? (error.retryAfter ?? 0) : 0;
          if (retryAfter > 0) await delay(this.#options.clock, Math.min(retryAfter, 60_000), this.#signal);
        }
        await this.#pause(hasFailed);
      }
    } finally {
      subscription?.dispose();
    }
  }

  #isTemporary(error: UserError): boolean {
    // The user may sign in again.
    if (error.code === 'unauthorized' || error.code === 'credentials') return this.#wasAllowed;
    if (error.code === 'forbidden') return this.#wasAllowed && ++this.#denials < MAX_DENIALS;
    return isTemporary(error);
  }

  /** Reads all available lines. Returns true if there will be no more. */
  async #next(): Promise<boolean> {
    const pod = await readSamePod(this.#client, this.#options.pod, this.#signal);
    this.#isTerminating = pod.metadata?.deletionTimestamp !== undefined;
    const { previous, until } = this.#options.range ?? {};
    const run = containerRun(pod, this.#options.container);
    if (previous) {
      if (run.lastExit === undefined) throw neverRestarted();
      await this.#resume({ previous });
      return true;
    }
    if (run.hasLog && !(run.number === this.#run && this.#complete)) await this.#read(run);
    else if (repairSince(pod.metadata?.labels) !== undefined)
      await this.#report(l10n.t('Stopped for repair'));
    else if (run.waitingFor !== undefined)
      await this.#report(l10n.t('Waiting for {0}: {1}…', this.#name, run.waitingFor));
    return (run.isLast && !this.#wasCut) || until !== undefined;
  }

  get #beginning(): Query {
    const { fromStart, tail = REREAD_LINES, range } = this.#options;
    if (fromStart || range?.since === 0) return {};
    if (range?.since !== undefined) return { sinceTime: seconds(range.since) };
    return this.#wantsTail ? { tailLines: tail } : {};
  }

  async #read(run: ContainerRun): Promise<void> {
    if (run.number !== this.#run) await this.#switchTo(run);
    const { clock, range } = this.#options;
    // Reading without `follow` shows whether the log is still available, and gets through a gateway that
    // holds back streams.
    const isPolled = this.#wasCut || this.#client.isBuffered;
    const follow = range?.until === undefined && !isPolled;
    const started = clock.now();
    try {
      await (isPolled ? this.#poll() : this.#resume({ follow }));
    } catch (error) {
      if (!follow || !isCut(error)) throw error;
      this.#wasCut = true;
      return;
    } finally {
      if (follow && clock.now() - started >= STABLE_AFTER_MS) this.#backoff.reset();
    }
    this.#wasCut = false;
    this.#complete = !run.running;
  }

  /** Reads the rest of the previous run before it switches, so that a failed request is retried. */
  async #switchTo(run: ContainerRun): Promise<void> {
    const before = this.#run;
    const hasUnread =
      before === undefined ? this.#options.range !== undefined : !this.#complete || run.number !== before + 1;
    if (hasUnread && run.hasPrevious) await this.#readPrevious();
    else if (hasUnread && before !== undefined) await this.#reportGap();
    if (run.hasPrevious && run.lastExit !== undefined)
      await this.#report(l10n.t('{0} was restarted: {1}.', this.#name, run.lastExit));
    this.#run = run.number;
    this.#complete = false;
    this.#wantsTail = before === undefined;
    this.#openedAt = undefined;
    this.#lines = new LogLines(this.#name, REREAD_LINES);
  }

  /**
   * Reads the lines that haven't been received yet. After a broken connection, reads the latest lines again.
   * If they don't overlap with the lines that were already received, reads all lines since the last known
   * time.
   */
  async #resume(query: Query): Promise<void> {
    const { latest } = this.#lines;
    if (latest === undefined) {
      const since = 'tailLines' in this.#beginning ? this.#openedAt : undefined;
      if (since === undefined) await this.#stream({ ...query, ...this.#beginning }, 'ignore');
      else if (!(await this.#stream({ ...query, ...this.#beginning }, 'stop')))
        await this.#stream({ ...query, sinceTime: seconds(since) }, 'ignore');
      return;
    }
    if (await this.#stream({ ...query, ...this.#beginning, tailLines: REREAD_LINES }, 'stop')) return;
    await this.#stream({ ...query, sinceTime: seconds(latest) }, 'report');
  }

  /** Tries a few lines first, because polls are frequent. `sinceTime` skips lines if a clock is set back. */
  async #poll(): Promise<void> {
    const tailLines = Math.min(POLL_LINES, this.#options.tail ?? POLL_LINES);
    const isComplete =
      this.#lines.latest !== undefined && (await this.#stream({ ...this.#beginning, tailLines }, 'stop'));
    if (!isComplete) await this.#resume({});
  }

  async #readPrevious(): Promise<void> {
    try {
      await this.#resume({ previous: true });
    } catch (error) {
      // The kubelet has already deleted that log.
      if (!hasCode(error, 'invalid')) throw error;
    }
  }

  /** Delivers the new lines from one response. Returns false if reading stopped at a gap. */
  async #stream(query: Query, gap: Gap): Promise<boolean> {
    const chunks = await this.#client.stream({
      path: podPath(this.#options.pod, 'log'),
      query: { container: this.#options.container, timestamps: true, ...query },
      accept: '*/*',
      isLongLived: query['follow'] === true,
      signal: this.#signal,
    });
    this.#wasAllowed = true;
    this.#denials = 0;
    this.#openedAt ??= this.#client.clock.date() - MAX_CLOCK_SKEW_MS;
    this.#lines.reconnected();
    const splitter = new LineSplitter(LONGEST_LINE, CONTINUED);
    const { until = Infinity } = this.#options.range ?? {};
    let isFirst = true;
    for await (const lines of splitLines(chunks, splitter)) {
      const [first] = lines;
      if (first === undefined) continue;
      if (isFirst && gap !== 'ignore' && this.#hasGapBefore(first)) {
        if (this.#isContainerRemoved(first)) break;
        if (gap === 'stop') return false;
        await this.#reportGap();
      }
      isFirst = false;
      const added = this.#lines.take(lines);
      if (added.length === 0) continue;
      this.#notice = '';
      this.#backoff.reset();
      await this.#options.onLines(until === Infinity ? added : added.filter(({ at }) => at <= until));
      // Read one minute further: if the clock was set back, later lines can have earlier timestamps.
      if ((added[0]?.at ?? 0) > until + 60_000) break;
    }
    return true;
  }

  #hasGapBefore(line: string): boolean {
    if (this.#lines.latest !== undefined) return !this.#lines.isRepeated(line);
    return Date.parse(parseLine(line).time) >= (this.#openedAt ?? 0);
  }

  /** The kubelet removes the containers of a terminating pod first, and then sends an error as their log. */
  #isContainerRemoved(firstLine: string): boolean {
    return this.#isTerminating && isLogReadError(firstLine);
  }

  #reportGap(): Promise<void> {
    return this.#report(l10n.t('Some lines of {0} may be missing here.', this.#name));
  }

  async #report(notice: string): Promise<void> {
    if (notice === this.#notice) return;
    this.#notice = notice;
    await this.#options.onLines([noticeLine(notice)]);
  }

  /** Waits until the pod changes or the next back-off delay has passed. */
  async #pause(hasFailed: boolean): Promise<void> {
    const changed = this.#changed.signal;
    try {
      const either = AbortSignal.any([this.#signal, changed]);
      const isPolling = this.#client.isBuffered && !hasFailed;
      await delay(this.#options.clock, isPolling ? POLL_MS : this.#backoff.next(), either);
    } catch (error) {
      if (this.#signal.aborted || !changed.aborted) throw error;
    }
  }
}

/** What to do if a response doesn't begin with lines that were already received. */
type Gap = 'ignore' | 'report' | 'stop';

async function* splitLines(
  chunks: AsyncIterable<Uint8Array>,
  splitter: LineSplitter,
): AsyncGenerator<readonly string[]> {
  for await (const chunk of chunks) yield splitter.push(chunk);
  const last = splitter.end();
  if (last !== '') yield [last];
}

/** Formats a time for `sinceTime`. Rounds down, because the kubelet compares whole seconds. */
function seconds(ms: number): string {
  return new Date(Math.floor(ms / 1000) * 1000).toISOString();
}

/** Returns a notice: a bracketed line that comes from the extension rather than the pod. */
export function noticeLine(text: string): LogLine {
  return { name: '', at: 0, raw: `[${visible(text)}]` };
}

/** A 400 can mean that the container hasn't started yet, or that it doesn't exist. */
function isTemporary(error: UserError): boolean {
  if (error.code === 'invalid')
    return /waiting to start|is terminated|not available|initializing/.test(error.message);
  return ['unreachable', 'server', 'busy', 'timeout'].includes(error.code);
}

function neverRestarted(): UserError {
  return new UserError({ code: 'invalid', message: l10n.t("The container hasn't been restarted.") });
}

/** One run of a container, which ends when the container exits or is restarted. */
interface ContainerRun {
  /** The number of restarts. Each run has its own log, and the kubelet keeps the latest two. */
  readonly number: number;
  readonly running: boolean;
  readonly hasLog: boolean;
  /** True if the previous run has its own log. While a container waits to restart, both are the same. */
  readonly hasPrevious: boolean;
  /** How the previous run ended, for example `exit code 137, OOMKilled`. */
  readonly lastExit?: string;
  /** Why the container isn't running, e.g. `ContainerCreating`. */
  readonly waitingFor: string | undefined;
  /** True if the pod has finished, so the container won't run again. */
  readonly isLast: boolean;
}

/** Returns the current run of a container. Without a name, uses the first container of the pod. */
function containerRun({ status = {} }: V1Pod, name: string | undefined): ContainerRun {
  const isLast = status.phase === 'Succeeded' || status.phase === 'Failed';
  const all = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  const container = name === undefined ? all[0] : all.find((c) => c.name === name);
  if (!container) {
    const hasLog = status.phase !== 'Pending';
    const waitingFor = hasLog ? undefined : whyPending(status);
    return { number: 0, running: !isLast, hasLog, hasPrevious: false, waitingFor, isLast };
  }
  const { state, lastState, restartCount } = container;
  const isWaiting = state?.waiting !== undefined;
  return {
    number: restartCount,
    running: state?.running !== undefined,
    hasLog: !isWaiting || lastState?.terminated !== undefined,
    hasPrevious: restartCount > 0 && !isWaiting,
    lastExit: describeExit(lastState),
    waitingFor: isLast || !isWaiting ? undefined : whyWaiting(container, status),
    isLast,
  };
}

function whyPending({ conditions = [] }: V1PodStatus): string {
  return conditions.find((c) => c.type === 'PodScheduled' && c.status === 'False')?.message ?? 'Pending';
}

function whyWaiting({ state, lastState }: V1ContainerStatus, status: V1PodStatus): string {
  const reason = state?.waiting?.reason;
  const init =
    reason === 'PodInitializing' ? status.initContainerStatuses?.findLast(isInitializing) : undefined;
  const parts = init
    ? [
        l10n.t('init container {0}', init.name),
        init.state?.waiting?.reason,
        describeExit(init.state) ?? describeExit(init.lastState),
      ]
    : [reason, describeExit(lastState)];
  return parts.filter(Boolean).join(', ');
}

/** Returns whether this is the current init container. Later ones wait with `PodInitializing`. */
function isInitializing({ state }: V1ContainerStatus): boolean {
  return state?.waiting?.reason !== 'PodInitializing' && state?.terminated?.exitCode !== 0;
}

function describeExit(state: V1ContainerStatus['state']): string | undefined {
  if (!state?.terminated) return undefined;
  const { exitCode, reason } = state.terminated;
  const code = l10n.t('exit code {0}', exitCode);
  return reason === undefined || reason === 'Error' || reason === 'Completed' ? code : `${code}, ${reason}`;
}
