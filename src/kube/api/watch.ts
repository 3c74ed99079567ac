import type { V1Status } from '@kubernetes/client-node/dist/gen/models/V1Status.js';
import * as l10n from '@vscode/l10n';
import { Emitter } from '../../base/emitter.ts';
import { cancelled, type ErrorData, hasCode, logText, toErrorData, UserError } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { Backoff, type Clock } from '../../base/timers.ts';
import { delay } from '../../base/waiting.ts';
import type { Client } from '../client.ts';
import { ApiError, fromStatus, isCut } from '../http/serverErrors.ts';
import type { Query } from './api.ts';
import { LineSplitter } from './lines.ts';
import { listPages } from './list.ts';
import type { Message } from './protobuf.ts';
import type { Delta, RawObject, WatchState } from './types.ts';
import { WatchHistory } from './watchHistory.ts';

/** A permission is lost after this many denials in a row. A starting API server denies all requests. */
export const MAX_DENIALS = 4;
/** A watch that lasts this long (ms) counts as successful and resets the back-off. */
const STABLE_AFTER_MS = 5_000;
/** A watch that ends within this time (ms) wasn't cut for being quiet. */
const BRIEF_MS = 1_000;
const ENDED_EARLY = 'EndedEarly';
/** The time limit (ms) for a silent reconnect. */
const RECONNECT_MS = 10_000;

/** The API server sends a watch's headers at once. After this time, a gateway probably holds them back. */
const HEADERS_MS = 5_000;
/** The duration of watches behind such a gateway, which delivers their events when they end. */
const SHORT_WATCH_SECONDS = 3;
/** Such a gateway sends the headers of a short watch together with its end, not this many ms earlier. */
const EARLY_MS = 2_000;
/** A gateway's buffer holds at least this many bytes. */
const SMALLEST_BUFFER = 1024;

/** The pause between lists if the user can't watch. A slow list lengthens it to a multiple of its time. */
const POLL_MS = 5_000;
const POLL_PAUSE_FACTOR = 5;
/** The permission to watch is tried again after at most this many lists. */
const POLLS_PER_WATCH = 12;

export interface WatchOptions<T> {
  readonly client: Client;
  /** The resource's list path, e.g. `/api/v1/pods` or `/apis/apps/v1/namespaces/x/statefulsets`. */
  readonly path: string;
  readonly query?: { readonly labelSelector?: string; readonly fieldSelector?: string };
  /** The protobuf fields that `trim` needs. If set, every list is requested as protobuf. See `ApiRequest`. */
  readonly protobuf?: Message | undefined;
  /** Reduces a parsed object to the fields that are needed. Returns undefined for objects to ignore. */
  readonly trim: (raw: unknown) => T | undefined;
  readonly log: Log;
  /** Defaults to the client's clock. */
  readonly clock?: Clock;
  /** Replaces `Math.random`. */
  readonly random?: () => number;
}

type ResolvedOptions<T> = WatchOptions<T> & { readonly clock: Clock; readonly random: () => number };

/** Lists and watches a resource. Retries until stopped, even if access is denied. */
export class ResourceWatch<T> {
  readonly #options: ResolvedOptions<T>;
  readonly #onState = new Emitter<WatchState>();
  readonly #onDelta = new Emitter<Delta<T>>();
  readonly #onPage = new Emitter<readonly T[]>();
  readonly onState = this.#onState.event;
  readonly onDelta = this.#onDelta.event;
  /** Fires with the first objects of a long list. A `replace` with the complete list follows. */
  readonly onPage = this.#onPage.event;
  #state: WatchState = { type: 'idle' };
  #run: WatchRun<T> | undefined;

  constructor(options: WatchOptions<T>) {
    this.#options = { clock: options.client.clock, random: Math.random, ...options };
  }

  get state(): WatchState {
    return this.#state;
  }

  start(): void {
    if (this.#run) return;
    const run: WatchRun<T> = new WatchRun(this.#options, {
      state: (state) => this.#run === run && this.#set(state),
      delta: (delta) => this.#run === run && this.#onDelta.fire(delta),
      page: (objects) => this.#run === run && this.#onPage.fire(objects),
    });
    this.#run = run;
    this.#set({ type: 'connecting' });
    void run.start();
  }

  /** Retries now if waiting for the server or a credential. Call it when either may be available again. */
  hurry(): void {
    const why = this.#state.type === 'retrying' ? this.#state.why.code : undefined;
    if (why && ['unreachable', 'timeout', 'credentials', 'unauthorized'].includes(why)) this.#run?.hurry();
  }

  /** Stops immediately, without further connections, timers or events. */
  stop(): void {
    if (!this.#run) return;
    const run = this.#run;
    this.#run = undefined;
    run.stop();
    this.#set({ type: 'idle' });
  }

  #set(state: WatchState): void {
    this.#state = state;
    this.#onState.fire(state);
  }
}

interface Sink<T> {
  state(state: WatchState): void;
  delta(delta: Delta<T>): void;
  page(objects: readonly T[]): void;
}

interface WatchRequest {
  /** Whether a list has just succeeded. */
  readonly isFresh: boolean;
  readonly isShort: boolean;
  readonly started: number;
  /** When the headers arrived. */
  answered?: number;
}

/** Returns whether the headers of a watch that has just ended arrived only toward its end, or never. */
function wasHeld({ started, answered = Infinity }: WatchRequest, now: number): boolean {
  return answered - started > now - answered;
}

/** One run of a watch, from `start()` to `stop()`. */
class WatchRun<T> {
  readonly #options: ResolvedOptions<T>;
  readonly #abort = new AbortController();
  readonly #signal = this.#abort.signal;
  readonly #sink: Sink<T>;
  readonly #backoff: Backoff;
  /** Delays retries after a denial. Permissions may be granted later, or the server may be starting. */
  readonly #denied: Backoff;
  /** The version to watch from. If undefined, the objects are listed first. */
  #version: string | undefined;
  #history = new WatchHistory();
  /** Whether a request has failed since the server's history was last known to be that of `#version`. */
  #wasInterrupted = false;
  #live = false;
  #polled: ErrorData | undefined;
  /** The number of lists until the next watch. It starts low, because a denial may have been brief. */
  #pollsPerWatch = 1;
  /** Whether the previous watch request failed at once. */
  #wasBrief = false;
  /** The number of 410 responses that have followed each other at once. The version has then expired. */
  #expired = 0;
  #wasAllowed = false;
  /** The number of consecutive 403 responses. */
  #denials = 0;
  #waiting = new AbortController();
  #hurried = -Infinity;

  constructor(options: ResolvedOptions<T>, sink: Sink<T>) {
    this.#options = options;
    this.#sink = sink;
    this.#backoff = new Backoff(500, 5_000, options.random);
    this.#denied = new Backoff(2_000, 60_000, options.random);
  }

  async start(): Promise<void> {
    while (!this.#signal.aborted) {
      try {
        await this.#attempt();
      } catch (error) {
        if (!this.#signal.aborted) await this.#wait(error);
      }
    }
  }

  stop(): void {
    this.#abort.abort(cancelled());
  }

  hurry(): void {
    // Ignore frequent calls. Otherwise, watches that keep failing could make each other retry without a
    // delay.
    const now = this.#options.clock.now();
    if (now - this.#hurried < STABLE_AFTER_MS) return;
    this.#hurried = now;
    this.#waiting.abort(cancelled());
  }

  async #list(): Promise<string> {
    const { client, path, query = {}, protobuf, trim, log } = this.#options;
    const objects: T[] = [];
    let version = '';
    const history = new WatchHistory();
    const noteAndTrim = (raw: unknown): T | undefined => {
      history.listed((raw as RawObject).metadata ?? {});
      return trim(raw);
    };
    const request = { client, path, query, trim: noteAndTrim, signal: this.#signal, protobuf };
    for await (const page of listPages(request)) {
      if (this.#signal.aborted) throw cancelled();
      for (const object of page.objects) objects.push(object);
      version = page.resourceVersion;
      if (!page.complete) this.#sink.page(page.objects);
    }
    log('debug', `Listed ${objects.length} of ${path}`);
    this.#sink.delta({ type: 'replace', objects });
    this.#history = history;
    this.#wasInterrupted = false;
    return version;
  }

  /** Forgets the version if the cluster was re-created or restored during an interruption. */
  async #checkHistory(version: string): Promise<void> {
    const { client, path, query = {}, log } = this.#options;
    const collection = { client, path, query, timeout: this.#reconnectTimeout, signal: this.#signal };
    const continues = await this.#history.continuesAt(version, collection);
    this.#wasInterrupted = false;
    if (continues) return;
    log('info', `Listing ${path} again: the cluster may have been re-created or restored`);
    this.#version = undefined;
  }

  /** A slow connection gets the usual timeout after its failure was reported. */
  get #reconnectTimeout(): number | undefined {
    return this.#live ? RECONNECT_MS : undefined;
  }

  /** Lists the objects if necessary, and runs one watch request. Throws if the next attempt must wait. */
  async #attempt(): Promise<void> {
    const { client, clock, log, path } = this.#options;
    if (this.#wasInterrupted && this.#version !== undefined) await this.#checkHistory(this.#version);
    const isFresh = this.#version === undefined;
    this.#version ??= await this.#list();
    const request: WatchRequest = { isFresh, isShort: client.isBuffered, started: clock.now() };
    try {
      await this.#watch(request);
      this.#expired = 0;
    } catch (error) {
      this.#wasInterrupted = true;
      if (isFresh && hasCode(error, 'forbidden')) return await this.#poll(error.toData());
      if (!this.#reconnects(error, request)) throw error;
      log('debug', `Watching ${path} again: ${logText(error)}`);
      if (isFresh) this.#becomeLive(this.#polled);
    } finally {
      const lasted = clock.now() - request.started;
      if (lasted >= BRIEF_MS) this.#wasBrief = false;
      if (lasted >= STABLE_AFTER_MS) {
        this.#backoff.reset();
        this.#expired = 0;
      }
    }
  }

  /** Runs one watch request until it ends. */
  async #watch(request: WatchRequest): Promise<void> {
    const { client, path, query = {}, clock, random } = this.#options;
    const { isFresh, isShort, started } = request;
    const watchQuery: Query = {
      ...query,
      watch: true,
      resourceVersion: this.#version,
      allowWatchBookmarks: true,
      timeoutSeconds: isShort ? SHORT_WATCH_SECONDS : 240 + Math.floor(random() * 241),
    };
    const timeout = isFresh && !isShort ? HEADERS_MS : this.#reconnectTimeout;
    const signal = this.#signal;
    const chunks = await client.stream({ path, query: watchQuery, timeout, isLongLived: !isShort, signal });
    const answered = (request.answered = clock.now());
    this.#pollsPerWatch = 1;
    this.#becomeLive(undefined);
    const lines = new LineSplitter();
    let bytes = 0;
    try {
      for await (const chunk of chunks) {
        bytes += chunk.length;
        for (const line of lines.push(chunk)) this.#event(line);
      }
    } finally {
      // The headers arrived early, although no buffer was full. So the server was only slow before.
      if (isShort && bytes < SMALLEST_BUFFER && clock.now() - answered >= EARLY_MS) client.isBuffered = false;
    }
    if (clock.now() - started < BRIEF_MS) throw endedEarly(client.server);
  }

  /** Returns whether to watch again at once without reporting the failure, and prepares that attempt. */
  #reconnects(error: unknown, request: WatchRequest): boolean {
    const { client, clock } = this.#options;
    if (!isCut(error) && !(error instanceof UserError && error.reason === ENDED_EARLY)) return false;
    // Another watch has found a gateway that holds back streams.
    if (client.isBuffered && !request.isShort) return true;
    if (clock.now() - request.started < BRIEF_MS) {
      const isFirst = this.#live && !this.#wasBrief;
      this.#wasBrief = true;
      return isFirst;
    }
    if (!wasHeld(request, clock.now())) return true;
    if (error.code === 'timeout' && (!request.isFresh || request.isShort)) {
      // No list has just shown that the network works.
      if (!request.isShort) void client.isReachable().then((is) => is && (client.isBuffered = true));
      return false;
    }
    client.isBuffered = true;
    if (!request.isShort) return true;
    // The gateway cuts even short watches, and may drop their events. A list brings the changes.
    this.#version = undefined;
    return true;
  }

  /** Lists the objects regularly for a user who can't watch them, until it is time to try a watch again. */
  async #poll(why: ErrorData): Promise<void> {
    const { clock } = this.#options;
    this.#version = undefined;
    this.#backoff.reset();
    this.#becomeLive(why);
    const rounds = this.#pollsPerWatch;
    this.#pollsPerWatch = Math.min(2 * rounds, POLLS_PER_WATCH);
    for (let round = 1, took = 0; ; round++) {
      await delay(clock, Math.max(POLL_MS, took * POLL_PAUSE_FACTOR), this.#signal);
      // The next attempt starts with the last list.
      if (round === rounds) return;
      const started = clock.now();
      await this.#list();
      took = Math.min(clock.now() - started, POLL_MS);
    }
  }

  #event(line: string): void {
    if (this.#signal.aborted) throw cancelled();
    const event = JSON.parse(line) as { type: string; object: RawObject & V1Status };
    if (event.type === 'ERROR') throw fromStatus(event.object, this.#options.client.server);
    const { metadata = {} } = event.object;
    const { uid = '', resourceVersion } = metadata;
    if (event.type === 'DELETED') this.#sink.delta({ type: 'remove', uid });
    else if (event.type !== 'BOOKMARK') {
      const object = this.#options.trim(event.object);
      this.#sink.delta(object === undefined ? { type: 'remove', uid } : { type: 'put', object });
    }
    // Update the version only after the delta was handled. If a listener fails, the server then sends the
    // delta again.
    this.#version = resourceVersion ?? this.#version;
    if (event.type !== 'BOOKMARK') this.#history.changed(metadata, event.type === 'DELETED');
    this.#expired = 0;
  }

  #becomeLive(polled: ErrorData | undefined): void {
    this.#wasAllowed = true;
    this.#denials = 0;
    this.#denied.reset();
    if (this.#signal.aborted || (this.#live && polled?.message === this.#polled?.message)) return;
    this.#live = true;
    this.#polled = polled;
    this.#sink.state({ type: 'live', ...(polled && { polled }) });
  }

  /** Reports a failure and waits before the next attempt, unless the watch is stopped or hurried. */
  async #wait(error: unknown): Promise<void> {
    const { clock, log, path } = this.#options;
    const what = toErrorData(error);
    log(what.code === 'bug' ? 'error' : 'info', `Watching ${path}: ${logText(error)}`);
    if (what.code === 'gone') {
      this.#version = undefined;
      // Usually one new list is enough. Listing repeatedly without a delay would overload the server.
      if (this.#expired++ === 0) return;
    }
    if (what.code === 'bug') this.#version = undefined;
    this.#live = false;
    if (what.code === 'forbidden' && (!this.#wasAllowed || ++this.#denials >= MAX_DENIALS)) {
      // Perhaps only `watch` was revoked, so a list decides. It is needed anyway: the store drops denied
      // objects.
      const wasWatch = this.#version !== undefined;
      this.#version = undefined;
      if (wasWatch) return;
      this.#wasAllowed = false;
      this.#sink.state({ type: 'denied', what });
      return delay(clock, this.#denied.next(), this.#signal).catch(() => undefined);
    }
    const retryAfter = error instanceof ApiError ? (error.retryAfter ?? 0) : 0;
    const ms = Math.max(this.#backoff.next(), Math.min(retryAfter, 60_000));
    this.#waiting = new AbortController();
    this.#sink.state({ type: 'retrying', at: clock.now() + ms, why: what });
    await delay(clock, ms, AbortSignal.any([this.#signal, this.#waiting.signal])).catch(() => undefined);
  }
}

function endedEarly(server: string): UserError {
  return new UserError({
    code: 'server',
    message: l10n.t("Can't watch for changes: {0} closes watch connections immediately.", server),
    reason: ENDED_EARLY,
  });
}

/** Returns the objects that a delta adds or updates. */
export function changedObjects<T>(delta: Delta<T>): readonly T[] {
  if (delta.type === 'replace') return delta.objects;
  if (delta.type === 'put') return [delta.object];
  return [];
}
