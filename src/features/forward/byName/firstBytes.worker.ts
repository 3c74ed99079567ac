import type { Socket } from 'node:net';
import { cancelled } from '../../../base/errors.ts';

/** Reads the first bytes from a client's paused socket. A pending read rejects with `cancelled` if the client hangs up. */
export class FirstBytes {
  readonly #socket: Socket;
  #read: Buffer = Buffer.alloc(0);

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  async peek(): Promise<number> {
    while (this.#read.length === 0) await this.#more();
    return this.#read[0] as number;
  }

  async take(count: number): Promise<Buffer> {
    while (this.#read.length < count) await this.#more();
    const taken = this.#read.subarray(0, count);
    this.#read = this.#read.subarray(count);
    return taken;
  }

  /** Takes the bytes up to and including `end`. Returns undefined if `end` isn't among the first `limit` bytes. */
  async takeThrough(end: string, limit: number): Promise<Buffer | undefined> {
    for (let from = 0; ;) {
      const at = this.#read.indexOf(end, from);
      if (at >= 0 && at + end.length <= limit) return this.take(at + end.length);
      if (this.#read.length >= limit) return undefined;
      from = Math.max(0, this.#read.length - end.length);
      await this.#more();
    }
  }

  write(bytes: Buffer): void {
    this.#socket.write(bytes);
  }

  /** Puts the remaining bytes back into the socket, preceded by `before`. */
  release(before?: Buffer): void {
    const rest = before ? Buffer.concat([before, this.#read]) : this.#read;
    if (rest.length > 0) this.#socket.unshift(rest);
    this.#read = Buffer.alloc(0);
  }

  async #more(): Promise<void> {
    for (;;) {
      const chunk = this.#socket.read() as Buffer | null;
      if (chunk) {
        this.#read = Buffer.concat([this.#read, chunk]);
        return;
      }
      if (this.#socket.readableEnded || this.#socket.destroyed) throw cancelled();
      await new Promise<void>((resolve) => {
        const events = ['readable', 'end', 'close'];
        const done = (): void => {
          for (const event of events) this.#socket.off(event, done);
          resolve();
        };
        for (const event of events) this.#socket.on(event, done);
      });
    }
  }
}
