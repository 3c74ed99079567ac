import type { IncomingMessage, ServerResponse } from 'node:http';
import { answerStatus } from '../../kube/support.ts';

interface Line {
  readonly seconds: number;
  readonly text: string;
}

/**
 * A fake pod with one container, `main`. Its log behaves like `ReadLogs` of k8s.io/cri-client. `tailLines`
 * selects lines by position, and `sinceTime` selects them by timestamp in whole seconds. Both also apply to a
 * log that is followed.
 */
export class FakeLog {
  readonly #uid: string;
  phase = 'Running';
  state: object | undefined = { running: {} };
  lastState: object | undefined;
  initContainerStatuses: readonly object[] = [];
  conditions: readonly object[] = [];
  #runs: Line[][] = [[]];
  readonly #followers = new Map<ServerResponse, number>();

  constructor(uid = 'u') {
    this.#uid = uid;
  }

  get texts(): readonly string[] {
    return this.#runs.flat().map((line) => line.text);
  }

  get isFollowed(): boolean {
    return this.#followers.size > 0;
  }

  write(text: string, seconds: number): void {
    const line = { seconds, text };
    this.#runs.at(-1)?.push(line);
    for (const [response, since] of this.#followers) send(response, [line], since);
  }

  /** Closes the connections of all clients that follow the log. */
  disconnect(): void {
    for (const response of this.#followers.keys()) response.destroy();
    this.#followers.clear();
  }

  /** Moves the lines to a file that the kubelet doesn't read. */
  rotate(): void {
    this.#runs.at(-1)?.splice(0);
  }

  /** Starts the container again, with a new log. */
  restart(): void {
    this.lastState = { terminated: { exitCode: 1 } };
    this.#runs.push([]);
    this.end();
  }

  /** Ends the responses that follow the log, as the kubelet does when the container exits. */
  end(lastBytes = ''): void {
    for (const response of this.#followers.keys()) response.end(lastBytes);
    this.#followers.clear();
  }

  readonly handle = (_request: IncomingMessage, response: ServerResponse, url: URL): void => {
    if (!url.pathname.endsWith('/log')) return void response.end(JSON.stringify(this.#pod));
    const query = url.searchParams;
    // Until a crashed container runs again, the kubelet returns the same log with and without `previous`.
    const isCrashed = this.lastState !== undefined && this.state !== undefined && 'waiting' in this.state;
    const lines = this.#runs.at(query.has('previous') && !isCrashed ? -2 : -1);
    if (!lines) return answerStatus(response, 400, 'BadRequest', 'previous terminated container not found');
    const since = Math.floor(Date.parse(query.get('sinceTime') ?? '1970-01-01T00:00:00Z') / 1000);
    response.writeHead(200);
    response.flushHeaders();
    send(response, lines.slice(-Number(query.get('tailLines') ?? Infinity)), since);
    if (query.get('follow') === 'true' && this.state && 'running' in this.state)
      this.#followers.set(response, since);
    else response.end();
  };

  get #pod(): object {
    const container = {
      name: 'main',
      restartCount: this.#runs.length - 1,
      state: this.state,
      lastState: this.lastState,
    };
    const containerStatuses = this.state ? [container] : [];
    const { phase, conditions, initContainerStatuses } = this;
    const status = { phase, conditions, containerStatuses, initContainerStatuses };
    return { metadata: { uid: this.#uid }, status };
  }
}

function send(response: ServerResponse, lines: readonly Line[], since: number): void {
  for (const { seconds, text } of lines) {
    const stamp = new Date(seconds * 1000).toISOString().replace('000Z', '000000000Z');
    if (seconds >= since) response.write(`${stamp} ${text}\n`);
  }
}
