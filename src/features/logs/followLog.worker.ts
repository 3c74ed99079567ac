import * as l10n from '@vscode/l10n';
import type { Event } from '../../base/emitter.ts';
import { hasCode, UserError } from '../../base/errors.ts';
import { Backoff, type Clock } from '../../base/timers.ts';
import { visible } from '../../base/visible.ts';
import { delay } from '../../base/waiting.ts';
import type { Query } from '../../kube/api/api.ts';
import { podPath } from '../../kube/api/paths.ts';
import { MAX_DENIALS } from '../../kube/api/watch.ts';
import type { Client } from '../../kube/client.ts';
import { ApiError, isCut } from '../../kube/http/serverErrors.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import { repairSince } from '../../state/objects/repair.ts';
import { readSamePod } from '../../state/session/stream.ts';
import { type ContainerRun, containerRun, isInBackOff, loggedRun } from './containerRun.ts';
import { LogEnd } from './logEnd.ts';
import { type LogLine, LogLines, parseLine } from './logLines.ts';
import { isLogRemoved, LogResponse } from './logResponse.worker.ts';
import type { LogRange } from './logs.ts';

export interface LogOptions {
  readonly pod: PodRef;
  readonly container: string | undefined;
  /** Reading from the server pauses until the returned promise resolves. */
  readonly onLines: (lines: readonly LogLine[]) => void | Promise<void>;
  readonly clock: Clock;
  /** The name to show in front of each line when logs are merged. The default is the name of the pod. */
  readonly name?: string;
  /** Whether the pod is newer than the log, so that all its lines are new. */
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
/** How long (ms) to wait for a pod's status to report a restart that its kubelet already knows. */
const MAX_STATUS_LAG_MS = 10_000;
/** The number of characters that identify the first line of a log. */
const FIRST_LINE_LENGTH = 256;

/**
 * Follows a container's log across reconnects and container restarts, without losing or repeating lines.
 * Inserts bracketed notices about delays, restarts and missing lines.
 * Resolves when the pod has finished, or as soon as the signal aborts. If the pod is known to be gone, abort
 * with a `not-found` error.
 * @throws UserError if the log can't be read, or if the pod is gone (`not-found`)
 */
export async function followLog(client: Client, options: LogOptions, signal: AbortSignal): Promise<void> {
  const follower = new LogFollower(client, options, signal);
  try {
    await follower.follow();
  } catch (error) {
    if (hasCode(signal.aborted ? signal.reason : error, 'not-found')) await follower.reportUnread();
    if (!signal.aborted) throw error;
  }
}

/** The container has just been restarted, so a response may have the log of another run. */
class Restarted extends Error {}

/**
 * How the received lines compare with those that the container has written.
 * - `current`: none is missing, except where a notice says so.
 * - `behind`: some may be missing, as after a failed request. If the pod is deleted now, they are lost.
 * - `cut`: like `behind`, because a stream broke off. Only a failure of the next read is reported.
 */
type Progress = 'current' | 'behind' | 'cut';

/** What is known about the log of one run of the container. */
interface RunLog {
  readonly number: number;
  /** Whether the run has ended, and its log was read to the end. */
  isComplete?: boolean;
  /** The time of the first response. No later line may be skipped. */
  openedAt?: number;
  /** When the kubelet was first found to be past this run. */
  aheadSince?: number;
  /** Set if the status names this run long after that. Once it is `read`, lines come from a later run. */
  overdue?: 'unread' | 'read';
  /** The time of the first line after the latest gap. */
  afterGapAt?: number;
  /** The latest error in a response. Some end every response, without losing a line. */
  kubeletError?: string;
  /** The end of the lines that were read, until it has been checked. */
  end?: LogEnd;
}

/** The number of the run before the first one. */
const NO_RUN = -1;

class LogFollower {
  readonly #client: Client;
  readonly #signal: AbortSignal;
  readonly #options: LogOptions;
  readonly #name: string;
  readonly #backoff = new Backoff(500, 5_000);
  readonly #lines: LogLines;
  #progress: Progress;
  /** The latest run whose log was read. */
  #run: RunLog = { number: NO_RUN, isComplete: true };
  /** The latest run that had begun before the log was opened. All lines of later runs are new. */
  #existingRun: number | undefined;
  /** The number of denials since access was last allowed. Undefined if it never was. */
  #denials: number | undefined;
  #notice = '';

  constructor(client: Client, options: LogOptions, signal: AbortSignal) {
    this.#client = client;
    this.#signal = signal;
    this.#options = options;
    this.#denials = options.fromStart ? 0 : undefined;
    this.#progress = options.fromStart ? 'behind' : 'current';
    this.#name = options.name ?? options.pod.name;
    this.#lines = new LogLines(this.#name, REREAD_LINES);
  }

  async follow(): Promise<void> {
    let changed = new AbortController();
    const subscription = this.#options.onDidChangePod?.(() => changed.abort());
    try {
      for (;;) {
        changed = new AbortController();
        let hasFailed = false;
        try {
          if (await this.#next()) return;
        } catch (error) {
          hasFailed = !(error instanceof Restarted);
          if (hasFailed) await this.#prepareRetry(error);
        }
        await this.#pause(hasFailed, changed.signal);
      }
    } finally {
      subscription?.dispose();
    }
  }

  /** Call this when the rest of a log can no longer be read. */
  async reportUnread(): Promise<void> {
    await (this.#progress === 'current' ? this.#checkEnd(undefined) : this.#reportGap());
  }

  /** Call this after the last line of a run. Reports if the runtime may have dropped later ones. */
  async #checkEnd(endedBy: number | undefined): Promise<void> {
    const { end } = this.#run;
    const { clock, range: { until = Infinity } = {} } = this.#options;
    this.#run.end = undefined;
    if (!end || (this.#lines.latest ?? 0) > until) return;
    if (end.isInLine) {
      await this.#report(
        l10n.t('Some lines of {0} may be missing here: its log ends in the middle of a line.', this.#name),
      );
    } else if (end.isInBurst(clock.now(), endedBy)) {
      await this.#report(
        l10n.t(
          'Some lines of {0} may be missing here: the container ended during a burst of output.',
          this.#name,
        ),
      );
    }
  }

  #fallBehind(): void {
    if (this.#progress === 'current') this.#progress = 'behind';
  }

  /** Reports a temporary error, and throws any other. */
  async #prepareRetry(error: unknown): Promise<void> {
    if (this.#signal.aborted || !(error instanceof UserError) || !this.#isTemporary(error)) throw error;
    this.#fallBehind();
    await this.#report(error.message);
    // The pod's changes must not shorten a pause that the server has asked for.
    const retryAfter = error instanceof ApiError ? (error.retryAfter ?? 0) : 0;
    if (retryAfter > 0) await delay(this.#options.clock, Math.min(retryAfter, 60_000), this.#signal);
  }

  #isTemporary(error: UserError): boolean {
    // The user may sign in again.
    if (error.code === 'unauthorized' || error.code === 'credentials') return this.#denials !== undefined;
    if (error.code === 'forbidden') return this.#denials !== undefined && ++this.#denials < MAX_DENIALS;
    return isTemporary(error);
  }

  /** Reads all available lines. Returns true if there will be no more. */
  async #next(): Promise<boolean> {
    const pod = await readSamePod(this.#client, this.#options.pod, this.#signal);
    const { previous, until } = this.#options.range ?? {};
    const run = containerRun(pod, this.#options.container);
    this.#existingRun ??= run.hasLog && !this.#options.fromStart ? run.number : NO_RUN;
    if (previous) {
      if (run.lastExit === undefined) throw neverRestarted();
      const number = loggedRun(run, true);
      if (number !== this.#run.number) this.#run = { number };
      this.#fallBehind();
      await this.#resume({ previous });
      await this.#checkEnd(run.lastEndedBy);
      return true;
    }
    const isRead = run.number === this.#run.number && this.#run.isComplete && !run.running;
    if (run.hasLog && !isRead) await this.#read(run);
    else await this.#wait(run, repairSince(pod.metadata?.labels) !== undefined);
    if (!run.isLast || this.#progress === 'cut') return until !== undefined;
    await this.#checkEnd(run.endedBy);
    return true;
  }

  /** Reports why there is nothing to read. */
  async #wait({ waitingFor, waitsForPod }: ContainerRun, isInRepair: boolean): Promise<void> {
    if (this.#run.isComplete) this.#progress = 'current';
    if (isInRepair) await this.#report(l10n.t('Stopped for repair'));
    else if (waitingFor !== undefined) {
      const name = waitsForPod ? this.#options.pod.name : this.#name;
      await this.#report(l10n.t('Waiting for {0}: {1}…', name, waitingFor));
    }
  }

  get #beginning(): Query {
    const { tail = REREAD_LINES, range: { since } = {} } = this.#options;
    if (since !== undefined) return since === 0 ? {} : { sinceTime: seconds(since) };
    return this.#run.number <= (this.#existingRun ?? NO_RUN) ? { tailLines: tail } : {};
  }

  async #read(run: ContainerRun): Promise<void> {
    if (run.number !== this.#run.number) await this.#switchTo(run);
    if (this.#run.overdue === 'unread') await this.#readOverdue();
    if (isInBackOff(run) && !this.#run.overdue) return this.#readPrevious(run.lastEndedBy);
    const { clock, range } = this.#options;
    // Reading without `follow` shows whether the log is still available, and gets through a gateway that
    // holds back streams.
    const isPolled = this.#progress === 'cut' || this.#client.isBuffered;
    const follow = range?.until === undefined && !isPolled;
    const started = clock.now();
    try {
      await (isPolled ? this.#poll() : this.#resume({ follow }));
    } catch (error) {
      if (!follow || !isCut(error)) throw error;
      this.#progress = 'cut';
      return;
    } finally {
      if (follow && clock.now() - started >= STABLE_AFTER_MS) this.#backoff.reset();
    }
    await this.#noteRead(run, follow);
  }

  async #noteRead(run: ContainerRun, wasFollowed: boolean): Promise<void> {
    if (!run.running) await this.#checkEnd(run.endedBy);
    this.#run.isComplete = !run.running;
    this.#progress = run.running && !wasFollowed ? 'behind' : 'current';
  }

  /** Reads a run that the kubelet has left from its previous log. It may have left further runs, too. */
  async #readOverdue(): Promise<void> {
    await this.#readPrevious(undefined);
    await this.#reportGap();
    this.#run = { ...this.#run, isComplete: false, overdue: 'read', afterGapAt: Infinity };
    this.#fallBehind();
    this.#lines.restarted();
  }

  /** Reads the rest of the previous run before it switches, so that a failed request is retried. */
  async #switchTo(run: ContainerRun): Promise<void> {
    const { number, openedAt, afterGapAt = -Infinity } = this.#run;
    // The lines after a gap belong to the new run if they are newer than its start. For example, run 1
    // starts, and the kubelet removes the log of run 0. It sends run 1 while the status still names run 0.
    if (run.number === number + 1 && afterGapAt >= (run.startedAt ?? Infinity)) {
      this.#run = { number: run.number, openedAt };
      return;
    }
    if (run.hasPrevious && (number !== NO_RUN || this.#wantsLinesBefore(run.startedAt))) {
      if (number !== run.number - 1) await this.#begin(run.number - 1, run.previousStartedAt);
      if (!this.#run.isComplete) await this.#readPrevious(run.lastEndedBy);
    }
    await this.#begin(run.number, run.startedAt);
    if (run.hasPrevious && run.lastExit !== undefined)
      await this.#report(l10n.t('{0} was restarted: {1}.', this.#name, run.lastExit));
  }

  /** Leaves the current run for another one, and reports what is missing between them. */
  async #begin(number: number, startedAt: number | undefined): Promise<void> {
    if (number > this.#run.number + 1 && this.#wantsLinesBefore(startedAt)) {
      await this.#report(
        l10n.t('Some lines of {0} are missing here: its earlier runs are no longer available.', this.#name),
      );
    } else if (!this.#run.isComplete) await this.reportUnread();
    this.#run = { number };
    this.#fallBehind();
    this.#lines.restarted();
  }

  /** `time` comes from a pod's status, which rounds it down to seconds. */
  #wantsLinesBefore(time = Infinity): boolean {
    return (this.#options.range?.since ?? 0) < time + 1_000;
  }

  /**
   * Reads the lines that haven't been received yet. After a broken connection, reads the latest lines again.
   * If they don't overlap with the lines that were already received, reads all lines since the last known
   * time.
   */
  async #resume(query: Query): Promise<void> {
    const { latest } = this.#lines;
    if (latest === undefined) {
      const since = 'tailLines' in this.#beginning ? this.#run.openedAt : undefined;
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

  async #readPrevious(endedBy: number | undefined): Promise<void> {
    try {
      await this.#resume({ previous: true });
      await this.#checkEnd(endedBy);
    } catch (error) {
      // The kubelet has already deleted that log.
      if (!hasCode(error, 'invalid')) throw error;
      await this.reportUnread();
      this.#run.end = undefined;
    }
    this.#run.isComplete = true;
    this.#progress = 'current';
  }

  /** Delivers the new lines from one response. Returns false if reading stopped at a gap. */
  async #stream(query: Query, gap: Gap): Promise<boolean> {
    const wasBehind = this.#progress !== 'current';
    const isResumed = this.#lines.latest !== undefined;
    const isLive = query['follow'] === true;
    const { response, firstOfLog } = await this.#open(query, gap);
    if (isLive && !isResumed) this.#progress = 'current';
    let isFirst = true;
    for await (const batch of response.lines()) {
      const lines = isFirst && gap === 'report' ? this.#lines.withoutOlder(batch) : batch;
      const [first] = lines;
      if (first === undefined) continue;
      if (isFirst && !(await this.#startAt(first, gap, firstOfLog))) return false;
      isFirst = false;
      if (isLive) this.#progress = 'current';
      if (!(await this.#deliver(lines, response.isInLine))) break;
    }
    if (response.error !== undefined) await this.#reportError(response.error, isFirst && wasBehind);
    // A log that has become empty was rotated.
    else if (isFirst && isResumed) return this.#crossGap(gap);
    return true;
  }

  /** Reports what is missing before the first line of a response. Returns false to stop instead. */
  async #startAt(line: string, gap: Gap, firstOfLog = ''): Promise<boolean> {
    if (gap !== 'ignore' && this.#hasGapBefore(line)) {
      if (gap === 'report') this.#run.afterGapAt = Date.parse(parseLine(line).time);
      return this.#crossGap(gap);
    }
    if (!line.startsWith(firstOfLog)) {
      await this.#report(
        l10n.t('Earlier lines of {0} are omitted. To read them, use Select Log Time Range.', this.#name),
      );
    }
    return true;
  }

  async #crossGap(gap: Gap): Promise<boolean> {
    if (gap === 'report') await this.#reportGap();
    return gap !== 'stop';
  }

  /** Delivers the lines that are new and in the range. Returns false if no later ones are in it. */
  async #deliver(lines: readonly string[], isInLine: boolean): Promise<boolean> {
    const added = this.#lines.take(lines);
    if (added.length === 0) return true;
    this.#notice = '';
    this.#backoff.reset();
    const { until = Infinity } = this.#options.range ?? {};
    await this.#options.onLines(until === Infinity ? added : added.filter(({ at }) => at <= until));
    (this.#run.end ??= new LogEnd()).add(added, isInLine, this.#options.clock.now());
    // Read one minute further: if the clock was set back, later lines can have earlier timestamps.
    return (added[0]?.at ?? 0) <= until + 60_000;
  }

  /**
   * Requests the log of `#run`. If a tail may cut it, also returns the start of its first line.
   * @throws Restarted if the response may belong to another run
   */
  async #open(query: Query, gap: Gap): Promise<{ response: LogResponse; firstOfLog?: string }> {
    const unwanted = new AbortController();
    const response = await this.#request(query, AbortSignal.any([this.#signal, unwanted.signal]));
    this.#denials = 0;
    this.#run.openedAt ??= this.#client.clock.date() - MAX_CLOCK_SKEW_MS;
    this.#lines.reconnected();
    // The caller requires a known line, which identifies the run.
    if (gap === 'stop' && this.#lines.latest !== undefined) return { response };
    try {
      const previous = query['previous'] === true;
      const isTail = this.#lines.latest === undefined && 'tailLines' in this.#beginning;
      const [firstOfLog, firstOfPrevious] = await Promise.all([
        isTail ? this.#firstLine(previous) : undefined,
        this.#firstLine(true),
      ]);
      await this.#checkRun(previous, firstOfPrevious);
      return { response, firstOfLog };
    } catch (error) {
      unwanted.abort();
      throw error;
    }
  }

  /**
   * Checks that the kubelet has sent `#run`, because a request can name neither a run nor the pod's UID.
   * @throws Restarted if it may have sent another one
   */
  async #checkRun(previous: boolean, firstOfPrevious: string): Promise<void> {
    const { pod, container, clock } = this.#options;
    const run = containerRun(await readSamePod(this.#client, pod, this.#signal), container);
    if (this.#run.overdue && run.number === this.#run.number) return;
    if (loggedRun(run, previous) !== this.#run.number) throw new Restarted();
    if (!(await this.#isKubeletAhead(run, previous, firstOfPrevious))) return;
    this.#run.aheadSince ??= clock.now();
    if (clock.now() - this.#run.aheadSince < MAX_STATUS_LAG_MS) throw new Restarted();
    if (previous) return this.#reportGap();
    this.#run.overdue = 'unread';
    throw new Restarted();
  }

  /** A busy kubelet updates a pod's status late. Its previous log shows whether it has moved on. */
  async #isKubeletAhead(run: ContainerRun, previous: boolean, firstOfPrevious: string): Promise<boolean> {
    const startedAt = Date.parse(parseLine(firstOfPrevious).time);
    if (Number.isNaN(startedAt)) return false;
    // Both logs are the same once the current run is in its back-off.
    if (previous) return run.hasPrevious && firstOfPrevious === (await this.#firstLine(false));
    return startedAt >= (run.lastEndedBy ?? 0) && firstOfPrevious !== (await this.#firstLine(false));
  }

  /** Returns the start of a log's first line, or '' if the log is empty or doesn't exist. */
  async #firstLine(previous: boolean): Promise<string> {
    const query = { limitBytes: 4 * FIRST_LINE_LENGTH, ...(previous ? { previous } : {}) };
    try {
      const response = await this.#request(query, this.#signal);
      for await (const [first] of response.lines()) if (first) return first.slice(0, FIRST_LINE_LENGTH);
      return response.error ?? '';
    } catch (error) {
      if (previous && hasCode(error, 'invalid')) return '';
      throw error;
    }
  }

  async #request(query: Query, signal: AbortSignal): Promise<LogResponse> {
    const chunks = await this.#client.stream({
      path: podPath(this.#options.pod, 'log'),
      query: { container: this.#options.container, timestamps: true, ...query },
      accept: '*/*',
      isLongLived: query['follow'] === true,
      signal,
    });
    return new LogResponse(chunks);
  }

  #hasGapBefore(line: string): boolean {
    if (this.#lines.latest !== undefined) return !this.#lines.isRepeated(line);
    return Date.parse(parseLine(line).time) >= (this.#run.openedAt ?? 0);
  }

  /** The kubelet removes the logs of ended containers, which matters only if they had unread lines. */
  async #reportError(error: string, hasUnread: boolean): Promise<void> {
    if (error === this.#run.kubeletError || (isLogRemoved(error) && !hasUnread)) return;
    this.#run.kubeletError = error;
    await this.#report(
      l10n.t('Some lines of {0} may be missing here. The kubelet reports: {1}', this.#name, error),
    );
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
  async #pause(hasFailed: boolean, changed: AbortSignal): Promise<void> {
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
