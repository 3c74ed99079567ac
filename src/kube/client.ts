import { readFile } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import type { Dispatcher } from 'undici';
import type { Disposable } from '../base/disposable.ts';
import { Emitter, type Event } from '../base/emitter.ts';
import { cancelled, logText, UserError } from '../base/errors.ts';
import type { Log } from '../base/log.ts';
import { type Clock, systemClock } from '../base/timers.ts';
import { abortable, delay, onAbort } from '../base/waiting.ts';
import {
  type Api,
  type ApiRequest,
  type ApiResponse,
  changes,
  type Query,
  readOnlyError,
} from './api/api.ts';
import { assertPathSegment } from './api/paths.ts';
import { decodeList, decodeStatus, isProtobuf, PROTOBUF } from './api/protobuf.ts';
import { type Credential, Credentials } from './auth/credentials.ts';
import type { CredentialsDeps } from './auth/pluginCredential.ts';
import type { ClusterIdentity, Env } from './auth/types.ts';
import { Agents } from './http/agents.ts';
import { Dialer } from './http/dialer.ts';
import { Liveness } from './http/liveness.ts';
import { loggedReasons } from './http/loggedReasons.ts';
import { changeError, incompleteResponse } from './http/networkErrors.ts';
import { proxyFor } from './http/proxy.ts';
import { parseWarnings, readBody } from './http/response.ts';
import { ServerClock } from './http/serverClock.ts';
import {
  ApiError,
  type Attempt,
  type ErrorResponse,
  fromFailure,
  fromResponse,
} from './http/serverErrors.ts';
import type { PodSocket } from './http/webSocket.ts';

const TIMEOUT = 25_000;
/** How often a request is repeated after `Retry-After`, as in client-go, and its total wait (ms). */
const MAX_RETRIES = 10;
const MAX_RETRY_WAIT_MS = 60_000;
const MAX_PLUGIN_OUTPUT = 4_000;
/** A routine renewal of credentials takes less time (ms). */
const SLOW_PLUGIN_MS = 5_000;
const USER_AGENT = 'kube-sets';
/** The responses to an upgrade that don't depend on its protocol. */
const FINAL_STATUSES = [401, 404, 429];

export interface ClientDeps {
  readonly env: Env;
  readonly log: Log;
  readonly clock?: Clock;
  readonly readFile?: CredentialsDeps['readFile'];
  /** While this function returns true, the client rejects requests that would change the cluster. */
  readonly isReadOnly?: () => boolean;
  /** Receives what a credential plugin writes to standard error, without secrets. */
  readonly onPluginOutput?: (text: string) => void;
}

/**
 * Connects to one API server as one user. Streams and reads share an HTTP/2 connection if possible. Changes,
 * large responses and WebSockets use HTTP/1.1. Connections are reused until the client certificate changes.
 * Every failure is a UserError. A 401 renews the credentials once. Except for streams, whose callers
 * reconnect anyway, a request waits for `Retry-After`.
 */
export class Client implements Api {
  target: ClusterIdentity;
  readonly clock: ServerClock;
  readonly #deps: ClientDeps;
  #credentials: Credentials;
  readonly #dialer: Dialer;
  readonly #agents: Agents;
  readonly #base: URL;
  readonly #liveness: Liveness;
  /** The protocols for which WebSockets were denied. Each further denial would be in the audit log. */
  readonly #spdyFirst = new Set<string>();
  readonly #sockets = new Set<PodSocket>();
  readonly #abort = new AbortController();
  readonly #pluginChanged = new Emitter<void>();
  readonly #bufferingFound = new Emitter<void>();
  #isBuffered = false;
  #plugin: string | undefined;
  #pluginOutput = '';
  #isPluginSlow = false;
  #slowPluginTimer: Disposable | undefined;

  readonly onDidChangePlugin = this.#pluginChanged.event;

  constructor(target: ClusterIdentity, deps: ClientDeps, lender?: Client) {
    this.target = target;
    this.#deps = deps;
    this.clock = new ServerClock(deps.clock ?? systemClock);
    this.#base = new URL(target.cluster.server);
    this.#dialer = new Dialer(this.#base, proxyFor(this.#base, target.cluster.proxyUrl, deps.env));
    this.#liveness = new Liveness(this.clock, () => this.isReachable());
    // With HTTP/2, undici joins repeated headers with commas. The server would see two impersonated groups as
    // one.
    const { groups = [], extra = {} } = target.user.as ?? {};
    const repeatsHeaders = groups.length > 1 || Object.values(extra).flat().length > 1;
    this.#agents = new Agents(this.#dialer, this.#liveness, !repeatsHeaders);
    this.#credentials = this.#createCredentials(target, lender);
  }

  #createCredentials(target: ClusterIdentity, lender?: Client): Credentials {
    const deps = this.#deps;
    const credentialsDeps: CredentialsDeps = {
      clock: deps.clock ?? systemClock,
      env: deps.env,
      log: deps.log,
      readFile: deps.readFile ?? ((path) => readFile(path, 'utf8')),
      isReachable: () => this.isReachable(),
      onPlugin: (command) => this.#setPlugin(command),
      onPluginOutput: (text) => {
        deps.onPluginOutput?.(text);
        this.#pluginOutput = (this.#pluginOutput + text).slice(-MAX_PLUGIN_OUTPUT);
        this.#pluginChanged.fire();
      },
    };
    return new Credentials(target, credentialsDeps, lender && lender.#credentials);
  }

  #setPlugin(command: string | undefined): void {
    this.#plugin = command;
    this.#pluginOutput = '';
    this.#isPluginSlow = false;
    this.#slowPluginTimer?.dispose();
    if (command !== undefined) {
      this.#slowPluginTimer = this.clock.after(SLOW_PLUGIN_MS, () => {
        this.#isPluginSlow = true;
        this.#pluginChanged.fire();
      });
    }
    this.#pluginChanged.fire();
  }

  /** Sends further requests with the credentials of `user`. Open streams and WebSockets continue. */
  useCredentials(user: ClusterIdentity['user']): void {
    this.#credentials.dispose();
    this.target = { ...this.target, user };
    this.#credentials = this.#createCredentials(this.target);
  }

  get server(): string {
    return this.target.cluster.server;
  }

  /** Whether a gateway holds back streams until they end, as nginx does by default. Watches find this out. */
  get isBuffered(): boolean {
    return this.#isBuffered;
  }

  set isBuffered(is: boolean) {
    this.#isBuffered = is;
    if (is) this.#bufferingFound.fire();
  }

  /** Whether the server has been silent for so long that watches may be behind. They stay open. */
  get isStale(): boolean {
    return this.#liveness.isStale;
  }

  get onDidChangeStale(): Event<void> {
    return this.#liveness.onDidChange;
  }

  /** The credential plugin that is currently running, if any. All requests wait for it. */
  get plugin(): string | undefined {
    return this.#plugin;
  }

  /** Whether the plugin has been running for so long that it probably waits for a login. */
  get isPluginSlow(): boolean {
    return this.#isPluginSlow;
  }

  /** The end of the running plugin's error output, such as a device code. Secrets are masked. */
  get pluginOutput(): string {
    return this.#pluginOutput.trim();
  }

  /** Allows a credential plugin to open a login page. Call this when the user has requested something. */
  allowSignIn(): void {
    this.#credentials.allowSignIn();
  }

  /** Starts a new login if the plugin is slow, because the user may have closed its page. */
  restartSlowPlugin(): void {
    if (this.#isPluginSlow) this.#credentials.restartPlugin();
  }

  /** Returns a copy that changes nothing and never runs a credential plugin. The caller disposes it. */
  readOnlyCopy(): Client {
    return new Client(this.target, { ...this.#deps, isReadOnly: () => true }, this);
  }

  async json<T>(request: ApiRequest): Promise<T> {
    return (await this.request<T>(request)).body;
  }

  async text(request: ApiRequest): Promise<string> {
    // With HTTP/2, a text that was cut off would look complete.
    return (await this.#read({ ...request, ownConnection: true })).body.toString('utf8');
  }

  async request<T>(request: ApiRequest): Promise<ApiResponse<T>> {
    const { answer, body } = await this.#read(request);
    const status = answer.statusCode;
    try {
      return { status, warnings: parseWarnings(answer), body: parse(body, request) as T };
    } catch {
      // A canceled HTTP/2 stream ends like a complete one.
      if (isMultiplexed(request) && /json|protobuf/.test(String(answer.headers['content-type'])))
        throw incompleteResponse(this.server);
      throw fromResponse({ status, contentType: 'text/html', text: '' }, this.server);
    }
  }

  /**
   * Returns the body in chunks, until the server ends it or the connection is dead. Resolves after the
   * headers have arrived, and rejects for an error response. The request ends when the iteration stops or the
   * signal aborts.
   */
  async stream(request: ApiRequest): Promise<AsyncIterable<Uint8Array>> {
    const scope = this.#scope(request);
    try {
      const answer = await this.#withCredential(scope, this.#sender(request, scope, 0));
      return this.#chunks(answer.body, scope);
    } catch (error) {
      scope.end();
      throw fromFailure(error, this.server, scope.signal);
    }
  }

  /**
   * Opens a WebSocket, or else a SPDY connection with the same messages. The caller must close it.
   * If the server rejects the upgrade, the error has the server's message.
   * `signal` can cancel the opening, but doesn't close an open WebSocket.
   * Pass `neverStalls` if the server keeps reading even when the pod doesn't, and so always answers pings.
   */
  async connect(
    path: string,
    query: Query,
    subprotocols: readonly string[],
    signal?: AbortSignal,
    neverStalls = false,
  ): Promise<PodSocket> {
    if (path.endsWith('/exec')) this.#assertWritable();
    const scope = this.#scope({ path, signal });
    const upgrade = { path, query, subprotocols, neverStalls };
    try {
      return await this.#withRetries(scope, true, (credential) => this.#upgrade(upgrade, credential, scope));
    } catch (error) {
      throw fromFailure(error, this.server, scope.signal);
    } finally {
      scope.end();
    }
  }

  dispose(): void {
    if (this.#abort.signal.aborted) return;
    this.#abort.abort(cancelled());
    this.#credentials.dispose();
    for (const socket of this.#sockets) socket.terminate();
    this.#liveness.dispose();
    this.#agents.dispose();
    this.#dialer.dispose();
  }

  /**
   * Falls back to SPDY, like kubectl (k8s.io/kubectl pkg/cmd/portforward `createDialer`). A WebSocket starts
   * with a GET request and so needs the verb `get`, which most roles don't grant. SPDY needs only `create`.
   */
  async #upgrade(
    { path, query, subprotocols, neverStalls }: Upgrade,
    credential: Credential,
    { signal }: Scope,
  ): Promise<Attempt<PodSocket>> {
    const { monitored, openWebSocket } = await import('./http/webSocket.ts');
    const { openSpdy, spdyProtocol } = await import('./http/spdySocket.ts');
    const headers = { ...credential.headers, 'user-agent': USER_AGENT };
    const request = { url: this.#url(path, query), subprotocols, headers, signal };
    const protocol = spdyProtocol(path, subprotocols);
    const upgradeWith = async (spdy: string | undefined) => {
      const socket = await this.#dialer.dial(credential.tls, signal);
      if (spdy === undefined) return { socket, ...(await openWebSocket({ ...request, socket })) };
      return { socket, ...(await openSpdy({ ...request, socket }, spdy, query)) };
    };
    const startsWithSpdy = protocol !== undefined && this.#spdyFirst.has(protocol);
    let opened = await upgradeWith(startsWithSpdy ? protocol : undefined);
    if ('refused' in opened && protocol !== undefined && !FINAL_STATUSES.includes(opened.refused.status)) {
      const second = await upgradeWith(startsWithSpdy ? undefined : protocol);
      if ('open' in second && startsWithSpdy) this.#spdyFirst.delete(protocol);
      else if ('open' in second && opened.refused.status === 403) this.#spdyFirst.add(protocol);
      // If a gateway blocks SPDY, only the first response has the cause.
      if ('open' in second || (!startsWithSpdy && !isBlocked(second.refused))) opened = second;
    }
    if ('refused' in opened) return opened;
    const { open, socket } = opened;
    this.#sockets.add(open);
    this.#liveness.add(monitored(open, socket, neverStalls));
    open.once('close', () => this.#sockets.delete(open));
    return opened;
  }

  /** @throws UserError (`forbidden`) if the context is read-only */
  #assertWritable(): void {
    if (this.#deps.isReadOnly?.()) throw readOnlyError(this.target.context.name);
  }

  async #read(request: ApiRequest): Promise<{ answer: Dispatcher.ResponseData; body: Buffer }> {
    if (changes(request)) this.#assertWritable();
    const scope = this.#scope(request);
    try {
      const sender = this.#sender(request, scope, request.timeout ?? TIMEOUT);
      for (let mayRepeat = !changes(request); ; mayRepeat = false) {
        const answer = await this.#withRetries(scope, changes(request), sender);
        try {
          return { answer, body: await readBody(answer) };
        } catch (error) {
          // The shared connection may have been replaced.
          if (!mayRepeat || !isReset(error)) throw error;
        }
      }
    } catch (error) {
      const failure = fromFailure(error, this.server, scope.signal);
      if (failure instanceof ApiError) this.#logRejection(request, failure);
      throw changes(request) ? changeError(failure) : failure;
    } finally {
      scope.end();
    }
  }

  /** Logs all rejected fields, because the error's message names only the first. */
  #logRejection({ method = 'GET', path }: ApiRequest, error: ApiError): void {
    if (loggedReasons(error.body ?? {}).length > 0)
      this.#deps.log('warn', `${method} ${path}: ${logText(error)}`);
  }

  async *#chunks(body: Dispatcher.ResponseData['body'], scope: Scope): AsyncGenerator<Uint8Array> {
    try {
      for await (const chunk of body) yield chunk as Uint8Array;
    } catch (error) {
      throw fromFailure(error, this.server, scope.signal);
    } finally {
      scope.end();
      body.destroy();
    }
  }

  /** Like {@link #withCredential}, but waits and tries again as long as the server asks for that. */
  async #withRetries<T>(scope: Scope, isChange: boolean, attempt: Sender<T>): Promise<T> {
    for (let retries = 0, waited = 0; ; retries++) {
      try {
        return await this.#withCredential(scope, attempt);
      } catch (error) {
        const pause = retryDelay(error, isChange);
        if (pause === undefined || retries === MAX_RETRIES || waited + pause > MAX_RETRY_WAIT_MS) throw error;
        waited += pause;
        await delay(this.clock, pause, scope.signal);
      }
    }
  }

  /** Runs `attempt`, and after a 401 once more with new credentials. Rejects if the server refuses it. */
  async #withCredential<T>(scope: Scope, attempt: Sender<T>): Promise<T> {
    let credential = await abortable(this.#credentials.current(), scope.signal);
    for (let isRenewed = false; ; isRenewed = true) {
      scope.startTimeout();
      const result = await attempt(credential);
      // A long list or a stream may outlast the timeout. Its body has a timeout for each chunk, or none.
      scope.clearTimeout();
      if ('open' in result) return result.open;
      const mayRenew = result.refused.status === 401 && !isRenewed;
      const next = mayRenew && (await abortable(this.#credentials.renew(credential), scope.signal));
      if (!next) throw fromResponse(result.refused, this.server);
      credential = next;
    }
  }

  /** Returns the function that sends a request. Any status but 2xx is a refusal. */
  #sender(request: ApiRequest, scope: Scope, bodyTimeout: number): Sender<Dispatcher.ResponseData> {
    return async (credential) => {
      const sender = request.asSelf ? asSelf(credential) : credential;
      const answer = await this.#dispatch(request, sender, scope.signal, bodyTimeout);
      this.clock.update(answer.headers.date?.toString());
      request.onStatus?.(answer.statusCode);
      if (answer.statusCode >= 200 && answer.statusCode < 300) return { open: answer };
      const body = await readBody(answer);
      const refused = {
        status: answer.statusCode,
        contentType: String(answer.headers['content-type'] ?? ''),
        text: isProtobuf(body) ? decodeStatus(body) : body.toString('utf8'),
        retryAfter: answer.headers['retry-after']?.toString(),
      };
      return { refused };
    };
  }

  async #dispatch(
    request: ApiRequest,
    credential: Credential,
    signal: AbortSignal,
    bodyTimeout: number,
  ): Promise<Dispatcher.ResponseData> {
    const { method = 'GET', body } = request;
    const url = this.#url(request.path, request.query ?? {});
    const { requests, streams } = this.#agents.of(credential.tls);
    // If the server is on this machine, compression costs more than it saves.
    const compresses = bodyTimeout > 0 && !this.#dialer.isLocal && !this.target.cluster.disableCompression;
    const send = async (): Promise<Dispatcher.ResponseData> => {
      const answer = await (isMultiplexed(request) ? streams : requests).request({
        origin: url.origin,
        path: url.pathname + url.search,
        method,
        headers: {
          ...credential.headers,
          accept: request.protobuf ? `${PROTOBUF}, application/json` : (request.accept ?? 'application/json'),
          'user-agent': USER_AGENT,
          ...(compresses ? { 'accept-encoding': 'gzip' } : {}),
          ...(body === undefined ? {} : { 'content-type': request.contentType ?? 'application/json' }),
        },
        body: encodeBody(body),
        signal,
        headersTimeout: 0,
        bodyTimeout,
      });
      // Without a listener, an error could crash the thread. Code that reads the body also receives the
      // error.
      answer.body.on('error', () => undefined);
      return answer;
    };
    try {
      return await send();
    } catch (error) {
      // The server may have closed the idle connection just as this request reused it.
      if (changes(request) || signal.aborted || !isReset(error)) throw error;
      return send();
    }
  }

  /** Returns whether the server accepts a new connection. Needs no sign-in, and sends no request. */
  async isReachable(): Promise<boolean> {
    try {
      (await this.#dialer.dial(await this.#credentials.knownTls(), this.#abort.signal)).destroy();
      return true;
    } catch {
      return false; // The next request reports the cause.
    }
  }

  #url(path: string, query: Query): URL {
    // The URL would resolve these segments, and lead to another resource.
    for (const segment of path.split('/'))
      if (segment === '.' || segment === '..') assertPathSegment(segment);
    const url = new URL(this.#base);
    url.pathname = url.pathname.replace(/\/$/, '') + path;
    for (const [key, value] of Object.entries(query)) {
      if (value === undefined) continue;
      for (const item of [value].flat()) url.searchParams.append(key, String(item));
    }
    return url;
  }

  /** Returns a scope that aborts with the caller's signal, on a timeout, or when the client is disposed. */
  #scope(request: ApiRequest): Scope {
    const { signal, timeout = TIMEOUT } = request;
    let timer: NodeJS.Timeout | undefined;
    const controller = new AbortController();
    const subscriptions = [signal, this.#abort.signal].map((source) =>
      onAbort(source, () => controller.abort(cancelled())),
    );
    const timeOut = (): void => controller.abort(timedOut(this.server, timeout));
    // Even a stream that has filled a buffer lacks its latest data.
    if (request.isLongLived) subscriptions.push(this.#bufferingFound.event(timeOut));
    return {
      signal: controller.signal,
      startTimeout: () => {
        timer = setTimeout(timeOut, timeout);
      },
      clearTimeout: () => clearTimeout(timer),
      end: () => {
        clearTimeout(timer);
        for (const subscription of subscriptions) subscription.dispose();
      },
    };
  }
}

function encodeBody(body: unknown): string | null {
  if (body === undefined) return null;
  return typeof body === 'string' ? body : JSON.stringify(body);
}

/** Returns whether a gateway has dropped an upgrade's headers, or sent an empty response or error page. */
function isBlocked({ status, contentType, text }: ErrorResponse): boolean {
  if (status >= 500) return false;
  return text === '' || contentType.includes('html') || text.includes('Upgrade request required');
}

/** A change has its own connection, so that it doesn't end when the shared one is replaced. */
function isMultiplexed(request: ApiRequest): boolean {
  return !request.ownConnection && !changes(request);
}

function isReset(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'UND_ERR_SOCKET' || code === 'ECONNRESET';
}

/** Returns the pause (ms) that the server asks for, or undefined if the request must not be repeated. */
function retryDelay(error: unknown, isChange: boolean): number | undefined {
  if (!(error instanceof ApiError)) return undefined;
  // The server rejects a request with 429 before it does anything. After a 5xx, a change may have happened.
  return error.code === 'busy' || (error.status >= 500 && !isChange) ? error.retryAfter : undefined;
}

function asSelf(credential: Credential): Credential {
  const headers = Object.entries(credential.headers).filter(([name]) => !name.startsWith('impersonate-'));
  return { ...credential, headers: Object.fromEntries(headers) };
}

function parse(body: Buffer, request: ApiRequest): unknown {
  if (request.protobuf && isProtobuf(body)) return decodeList(body, request.protobuf);
  return body.length === 0 && !isMultiplexed(request) ? undefined : JSON.parse(body.toString('utf8'));
}

type Sender<T> = (credential: Credential) => Promise<Attempt<T>>;

interface Upgrade {
  readonly path: string;
  readonly query: Query;
  readonly subprotocols: readonly string[];
  readonly neverStalls: boolean;
}

interface Scope {
  readonly signal: AbortSignal;
  /** Starts the timeout. The time that a credential plugin takes doesn't count. */
  startTimeout(): void;
  clearTimeout(): void;
  end(): void;
}

function timedOut(server: string, ms: number): UserError {
  return new UserError({
    code: 'timeout',
    message: l10n.t('No response from {0} within {1} s.', server, ms / 1000),
    remedy: l10n.t('Try again. If this keeps happening, the server is overloaded or the network is slow.'),
  });
}
