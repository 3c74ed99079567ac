import { readFile } from 'node:fs/promises';
import { Agent, request } from 'node:https';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

export class ApiError extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** An HTTPS client that calls the API server as an administrator. It is faster than kubectl. */
export class Api {
  readonly #server: string;
  readonly #agent: Agent;

  constructor(server: string, agent: Agent) {
    this.#server = server;
    this.#agent = agent;
  }

  static async open(server: string, pki: string): Promise<Api> {
    const files = ['ca.crt', 'admin.crt', 'admin.key'];
    const [ca, cert, key] = await Promise.all(files.map((file) => readFile(join(pki, file))));
    return new Api(server, new Agent({ keepAlive: true, ca, cert, key }));
  }

  async get<T>(path: string, accept = 'application/json'): Promise<T> {
    return JSON.parse(await text(await this.#send('GET', path, undefined, { accept }))) as T;
  }

  /** Returns an object, or undefined if it doesn't exist. */
  find<T>(path: string): Promise<T | undefined> {
    return this.get<T>(path).catch(ignoreNotFound);
  }

  /** Creates an object, and returns the server's response. */
  async create<T = unknown>(path: string, object: object): Promise<T> {
    const response = await this.#send('POST', path, object, { 'content-type': 'application/json' });
    return JSON.parse(await text(response)) as T;
  }

  /**
   * Creates or changes an object with server-side apply. `object` can be a string with YAML. `query` starts
   * with `&`.
   */
  async apply(path: string, object: object | string, query = ''): Promise<void> {
    query = `?fieldManager=test-cluster&force=true${query}`;
    await text(
      await this.#send('PATCH', path + query, object, { 'content-type': 'application/apply-patch+yaml' }),
    );
  }

  async mergePatch(path: string, patch: object): Promise<unknown> {
    const headers = { 'content-type': 'application/merge-patch+json' };
    return JSON.parse(await text(await this.#send('PATCH', path, patch, headers)));
  }

  /** Deletes an object, if it exists. */
  async delete(path: string, options: object = {}): Promise<void> {
    const headers = { 'content-type': 'application/json', 'transfer-encoding': 'chunked' };
    await text(await this.#send('DELETE', path, options, headers)).catch(ignoreNotFound);
  }

  async watch<T>(
    path: string,
    onEvent: (type: string, object: T) => void,
    signal?: AbortSignal,
  ): Promise<void> {
    const response = await this.#send('GET', path);
    signal?.addEventListener('abort', () => response.destroy());
    if (response.statusCode !== 200) await text(response);
    for await (const line of createInterface({ input: response })) {
      const event = JSON.parse(line) as { type: string; object: T };
      onEvent(event.type, event.object);
    }
  }

  async #send(
    method: string,
    path: string,
    body?: object | string,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<IncomingMessage> {
    for (let tries = 1; ; tries++) {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        const sent = request(`${this.#server}${path}`, { method, headers, agent: this.#agent }, resolve);
        sent.once('error', reject);
        sent.end(typeof body === 'object' ? JSON.stringify(body) : body);
      });
      // The server asks clients to come back later while it fills the cache of a new kind.
      if (response.statusCode !== 429 || tries === 40) return response;
      response.resume();
      await sleep(250);
    }
  }
}

function ignoreNotFound(error: unknown): undefined {
  if (error instanceof ApiError && error.status === 404) return undefined;
  throw error;
}

async function text(response: IncomingMessage): Promise<string> {
  let body = '';
  for await (const chunk of response.setEncoding('utf8')) body += chunk as string;
  const status = response.statusCode ?? 0;
  if (status >= 200 && status < 300) return body;
  throw new ApiError(status, `the API server answered ${status}: ${body.slice(0, 500)}`);
}
