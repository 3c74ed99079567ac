import { EventEmitter } from 'node:events';
import type { Writable } from 'node:stream';

/** Like a kubelet, the log forgets its oldest lines. */
const MAX_LINES = 20_000;

interface Line {
  readonly time: Date;
  readonly text: string;
}

/** The log of one container, in memory. */
export class ContainerLog {
  readonly #lines: Line[] = [];
  readonly #events = new EventEmitter<{ line: [Line]; end: [] }>().setMaxListeners(0);
  #hasEnded = false;

  write(text: string, time = new Date()): void {
    if (this.#lines.push({ time, text }) > MAX_LINES) this.#lines.shift();
    this.#events.emit('line', { time, text });
  }

  /** Ends the responses that follow the log. */
  end(): void {
    this.#hasEnded = true;
    this.#events.emit('end');
  }

  /** Writes the lines that a query with the fields of `PodLogOptions` selects. */
  send(query: URLSearchParams, response: Writable): void {
    const number = (name: string): number => Number(query.get(name) ?? Infinity);
    const since = Date.parse(query.get('sinceTime') ?? '') || Date.now() - 1000 * number('sinceSeconds');
    let bytesLeft = number('limitBytes');
    const end = (): void => void response.end();
    const sendLine = ({ time, text }: Line): void => {
      if (time.getTime() < since || response.writableEnded) return;
      // The kubelet prints nanoseconds.
      const prefix = query.get('timestamps') === 'true' ? time.toISOString().replace('Z', '000000Z ') : '';
      const bytes = Buffer.from(`${prefix}${text}\n`).subarray(0, bytesLeft);
      response.write(bytes);
      bytesLeft -= bytes.length;
      if (bytesLeft === 0) end();
    };
    this.#lines.slice(Math.max(0, this.#lines.length - number('tailLines'))).forEach(sendLine);
    if (query.get('follow') !== 'true' || this.#hasEnded) return end();
    this.#events.on('line', sendLine).on('end', end);
    response.once('close', () => this.#events.off('line', sendLine).off('end', end));
  }
}
