import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';

// Unit tests wait only with these functions, or for a promise or an event. This is the only file in test/unit
// that may use a real timer.

/** Keeps working while a test mocks the timers. */
const realTimeout = setTimeout;
const PAUSE_MS = 2;
/**
 * Ends a test that waits in vain, after at least a minute. Counts checks instead of time, so that a busy
 * machine gets longer.
 */
const MAX_CHECKS = 30_000;

/** A condition. `undefined` and `false` mean "not yet". */
export type Check<T> = () => T | undefined | false | Promise<T | undefined | false>;

/** Runs `check` repeatedly, and returns its first result. */
export async function until<T>(what: string, check: Check<T>): Promise<T> {
  for (let checks = 0; checks < MAX_CHECKS; checks++) {
    const result = await check();
    if (result !== undefined && result !== false) return result;
    await new Promise((resolve) => realTimeout(resolve, PAUSE_MS));
  }
  throw new Error(`Waited in vain: ${what}`);
}

/** The number of bytes that Node.js reads from a socket at a time. */
const READ_SIZE = 64 << 10;

/**
 * A barrier for tests of backpressure. Resolves when a loopback connection in this process has had the chance
 * to transfer `bytes`. Counts round trips on another connection instead of time: each one lets every socket
 * read at least once.
 */
export async function chanceToTransfer(bytes: number): Promise<void> {
  const server = createServer((socket) => socket.pipe(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  for (let read = 0; read < bytes; read += READ_SIZE) {
    socket.write('.');
    await once(socket, 'data');
  }
  await once(socket.end(), 'close');
  server.close();
}
