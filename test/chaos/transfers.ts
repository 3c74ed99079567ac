import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

// Test data for port forwards. Each byte depends on its position, so missing or repeated data can be
// detected.

const block = randomBytes(65_521);

/** Returns up to `length` bytes of the repeated pattern, starting at `offset`. */
function pattern(offset: number, length: number): Buffer {
  const from = offset % block.length;
  return block.subarray(from, Math.min(block.length, from + length));
}

/** Counts the bytes that match the pattern. */
class Checked {
  count = 0;
  corrupt = false;

  take(bytes: Buffer): void {
    for (let rest = bytes; rest.length > 0;) {
      const expected = pattern(this.count, rest.length);
      if (!rest.subarray(0, expected.length).equals(expected)) this.corrupt = true;
      this.count += expected.length;
      rest = rest.subarray(expected.length);
    }
  }
}

async function send(socket: Socket, total: number, ms: number): Promise<void> {
  const steps = Math.max(1, Math.floor(ms / 50));
  for (let sent = 0; sent < total && !socket.destroyed;) {
    const bytes = pattern(sent, Math.min(total - sent, Math.ceil(total / steps)));
    sent += bytes.length;
    // If the connection breaks, the reader notices it.
    if (!socket.write(bytes)) await new Promise((go) => socket.once('drain', go).once('close', go));
    if (ms > 0) await sleep(50);
  }
}

/**
 * Starts the server that acts as the pod. `down <bytes> <ms>` makes it send that many bytes over that time.
 * `up <bytes>` makes it read that many bytes and reply `done`. It then closes the connection. With a
 * simulated kubelet, the client sees the close only after closing its own side.
 */
export async function patternServer(): Promise<{ readonly port: number; close(): void }> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    socket.on('error', () => socket.destroy());
    socket.once('data', (first: Buffer) => {
      const end = first.indexOf('\n');
      const [verb, bytes, ms] = first.toString('latin1', 0, end).split(' ');
      if (verb === 'down') {
        void send(socket, Number(bytes), Number(ms)).then(() => socket.end());
        return;
      }
      const checked = new Checked();
      const take = (more: Buffer): void => {
        checked.take(more);
        if (checked.count >= Number(bytes)) socket.end(checked.corrupt ? 'corrupt' : 'done');
      };
      take(first.subarray(end + 1));
      socket.on('data', take);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    close() {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}

/** A local program that uses a port forward. */
export class Transfer {
  readonly what: string;
  readonly #total: number;
  readonly #got = new Checked();
  readonly #socket: Socket;
  #answer = '';
  #end: 'complete' | 'clean' | 'error' | undefined;

  constructor(port: number, direction: 'up' | 'down', total: number, ms: number) {
    this.what = `${direction} ${Math.ceil(total / 1024)} KB in ${ms} ms`;
    this.#total = total;
    this.#socket = connect(port, '127.0.0.1');
    this.#socket.on('error', () => this.#finish('error'));
    this.#socket.on('end', () => this.#finish('clean'));
    this.#socket.on('data', (bytes: Buffer) => {
      if (direction === 'down') this.#got.take(bytes);
      else this.#answer += bytes.toString('latin1');
      if (this.#got.count === total || this.#answer === 'done') this.#finish('complete');
    });
    this.#socket.write(direction === 'down' ? `down ${total} ${ms}\n` : `up ${total}\n`);
    if (direction === 'up') void send(this.#socket, total, ms);
  }

  #finish(how: 'complete' | 'clean' | 'error'): void {
    this.#end ??= how;
    this.#socket.destroy();
  }

  get over(): boolean {
    return this.#end !== undefined;
  }

  get complete(): boolean {
    return this.#end === 'complete';
  }

  /** Describes the problem if data was corrupted or silently truncated. */
  get fault(): string | undefined {
    if (this.#got.corrupt || this.#answer === 'corrupt') return 'got wrong bytes';
    // A broken connection must cause an error.
    return this.#end === 'clean'
      ? `ended cleanly after ${this.#got.count} of ${this.#total} bytes`
      : undefined;
  }

  close(): void {
    this.#socket.destroy();
  }
}
