import type { V1Status } from '@kubernetes/client-node/dist/gen/models/V1Status.js';
import * as l10n from '@vscode/l10n';
import { Emitter } from '../../base/emitter.ts';
import { UserError, cancelled, toErrorData } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { Backoff, type Clock } from '../../base/timers.ts';
import { delay } from '../../base/waiting.ts';
import type { Client } from '../client.ts';
import { ApiError, fromStatus } from '../http/serverErrors.ts';
import type { Query } from './api.ts';
import { LineSplitter } from './lines.ts';
import { listPages } from './list.ts';
import type { Message } from './protobuf.ts';
import type { Delta, RawObject, WatchState, Watched } from './types.ts';

/** A permission counts as lost after this many consecutive denials. An API server denies all requests for a while during startup. */
export const MAX_DENIALS = 4;
/** A watch that lasts this long (ms) counts as successful and resets the back-off. */
const STABLE_AFTER_MS = 5_000;

export interface WatchOptions<T> {
  readonly client: Client;
  /** The resource's list path, e.g. `/api/v1/pods` or `/apis/apps/v1/namespaces/x/statefulsets`. */
  readonly path: string;
  readonly query?: { readonly labelSelector?: string; readonly fieldSelector?: string };
  /** The protobuf fields that `trim` needs. If set, every list is requested as protobuf. See `ApiRequest`. */
  readonly protobuf?: Message | undefined;
  /** Reduces a parsed object to the fields that are needed. Returns undefined for objects to ignore. */
  readonly trim: (raw: unknown) => T | undefined;
  readonly clock: Clock;
  readonly log: Log;
  /** Returns a number in [0, 1). */
  readonly random: () => number;
}

export function watchResource<T>(options: WatchOptions<T>): Watched<T> {
  return new ResourceWatch(options);
}

class ResourceWatch<T> implements Watched<T> {
  readonly #options: WatchOptions<T>;
  readonly #onState = new Emitter<WatchState>();
  readonly #onDelta = new Emitter<Delta<T>>();
  readonly #onPage = new Emitter<readonly T[]>();
  readonly onState = this.#onState.event;
  readonly onDelta = this.#onDelta.event;
  readonly onPage = this.#onPage.event;
  #state: WatchState = { is: 'idle' };
  #run: AbortController | undefined;
  #supervised: Supervised<T> | undefined;

  constructor(options: WatchOptions<T>) {
    this.#options = options;
  }

  get state(): WatchState {
    return this.#state;
  }

  start(): void {
    if (this.#run) return;
    const run = new AbortController();
    this.#run = run;
    this.#set({ is: 'connecting' });
    const supervised = new Supervised(this.#options, run.signal, {
      state: (state) => this.#run === run && this.#set(state),
      delta: (delta) => this.#run === run && this.#onDelta.fire(delta),
      page: (objects) => this.#run === run && this.#onPage.fire(objects),
    });
    this.#supervised = supervised;
    void supervised.run();
  }

  hurry(): void {
    const why = this.#state.is === 'retrying' ? this.#state.why.code : undefined;
    if (why === 'unreachable' || why === 'timeout' || why === 'credentials') this.#supervised?.hurry();
  }

  /** Stops immediately, without further connections, timers or events. */
  stop(): void {
    if (!this.#run) return;
    const run = this.#run;
    this.#run = undefined;
    this.#supervised = undefined;
    run.abort(cancelled());
    this.#set({ is: 'idle' });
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

/** One run of a watch, from `start()` to `stop()`. */
class Supervised<T> {
  readonly #options: WatchOptions<T>;
  readonly #signal: AbortSignal;
  readonly #sink: Sink<T>;
  readonly #backoff: Backoff;
  /** The back-off for retrying a denied request. Permissions may be granted later, or the server may have just started. */
  readonly #denied: Backoff;
  /** The version to watch from. If undefined, the objects are listed first. */
  #version: string | undefined;
  #live = false;
  /** The number of consecutive 410 responses. A 410 means that the version has expired. */
  #expired = 0;
  #wasAllowed = false;
  /** The number of consecutive 403 responses. */
  #denials = 0;
  #waiting = new AbortController();
  #hurried = -Infinity;

  constructor(options: WatchOptions<T>, signal: AbortSignal, sink: Sink<T>) {
    this.#options = options;
    this.#signal = signal;
    this.#sink = sink;
    this.#backoff = new Backoff(500, 10_000, options.random);
    this.#denied = new Backoff(2_000, 60_000, options.random);
  }

  async run(): Promise<void> {
    while (!this.#signal.aborted) {
      try {
        this.#version ??= await this.#list();
        await this.#watch();
      } catch (error) {
        if (this.#signal.aborted) return;
        try {
          await this.#wait(error);
        } catch (stopped) {
          if (this.#signal.aborted) return;
          throw stopped;
        }
      }
    }
  }

  hurry(): void {
    // Ignore frequent calls. Otherwise, watches that keep failing could make each other retry without a delay.
    const now = this.#options.clock.now();
    if (now - this.#hurried < STABLE_AFTER_MS) return;
    this.#hurried = now;
    this.#waiting.abort(cancelled());
  }

  async #list(): Promise<string> {
    const { client, path, query = {}, protobuf, trim, log } = this.#options;
    const objects: T[] = [];
    let version = '';
    const request = { client, path, query, trim, signal: this.#signal, ...(protobuf ? { protobuf } : {}) };
    for await (const page of listPages({ ...request, multiplexed: true })) {
      if (this.#signal.aborted) throw cancelled();
      for (const object of page.objects) objects.push(object);
      version = page.resourceVersion;
      if (!page.complete) this.#sink.page(page.objects);
    }
    log('debug', `Listed ${objects.length} of ${path}`);
    this.#sink.delta({ type: 'replace', objects });
    return version;
  }

  /** Runs one watch request until it ends. Throws if the next request must be delayed. */
  async #watch(): Promise<void> {
    const { client, path, query = {}, clock, random } = this.#options;
    const seconds = 240 + Math.floor(random() * 241);
    const started = clock.now();
    try {
      const watchQuery: Query = {
        ...query,
        watch: true,
        resourceVersion: this.#version,
        allowWatchBookmarks: true,
        timeoutSeconds: seconds,
      };
      const chunks = await client.stream({ path, query: watchQuery, signal: this.#signal });
      this.#becomeLive();
      const lines = new LineSplitter();
      for await (const chunk of chunks) {
        for (const line of lines.push(chunk)) this.#event(line);
      }
      if (clock.now() - started < 1000) throw endedEarly(client.server);
    } finally {
      if (clock.now() - started >= STABLE_AFTER_MS) this.#backoff.reset();
    }
  }

  #event(line: string): void {
    if (this.#signal.aborted) throw cancelled();
    const event = JSON.parse(line) as { type: string; object: RawObject & V1Status };
    if (event.type === 'ERROR') throw fromStatus(event.object, this.#options.client.server);
    const { uid = '', resourceVersion } = event.object.metadata ?? {};
    if (event.type === 'DELETED') this.#sink.delta({ type: 'remove', uid });
    else if (event.type !== 'BOOKMARK') {
      const object = this.#options.trim(event.object);
      this.#sink.delta(object === undefined ? { type: 'remove', uid } : { type: 'put', object });
    }
    // Update the version only after the delta was handled. If a listener fails, the server then sends the delta again.
    this.#version = resourceVersion ?? this.#version;
    this.#expired = 0;
  }

  #becomeLive(): void {
    this.#wasAllowed = true;
    this.#denials = 0;
    this.#denied.reset();
    if (this.#signal.aborted || this.#live) return;
    this.#live = true;
    this.#sink.state({ is: 'live' });
  }

  /** Reports a failure and waits before the next attempt. Rejects when stopped. */
  async #wait(error: unknown): Promise<void> {
    const { clock, log, path } = this.#options;
    const what = toErrorData(error);
    log(what.code === 'bug' ? 'error' : 'info', `Watching ${path}: ${describe(error)}`);
    if (what.code === 'gone') {
      this.#version = undefined;
      // Usually one new list is enough. Listing repeatedly without a delay would overload the server.
      if (this.#expired++ === 0) return;
    }
    if (what.code === 'bug') this.#version = undefined;
    this.#live = false;
    if (what.code === 'forbidden' && (!this.#wasAllowed || ++this.#denials >= MAX_DENIALS)) {
      this.#wasAllowed = false;
      // The store drops the objects when access is denied, so they must be listed again.
      this.#version = undefined;
      this.#sink.state({ is: 'denied', what });
      return delay(clock, this.#denied.next(), this.#signal);
    }
    const retryAfter = error instanceof ApiError ? (error.retryAfter ?? 0) : 0;
    const ms = Math.max(this.#backoff.next(), Math.min(retryAfter, 60_000));
    this.#waiting = new AbortController();
    this.#sink.state({ is: 'retrying', at: clock.now() + ms, why: what });
    try {
      await delay(clock, ms, AbortSignal.any([this.#signal, this.#waiting.signal]));
    } catch (stopped) {
      if (this.#signal.aborted) throw stopped;
    }
  }
}

function describe(error: unknown): string {
  if (error instanceof UserError) return `${error.code}: ${error.message}`;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

function endedEarly(server: string): UserError {
  return new UserError({
    code: 'server',
    message: l10n.t("Can't watch for changes: {0} closes watch connections immediately.", server),
    reason: 'EndedEarly',
  });
}
