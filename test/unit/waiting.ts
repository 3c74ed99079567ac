import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';

// Unit tests wait only with these functions, or for a promise or an event. This is the only file in test/unit that may use a real timer.

/** Keeps working while a test mocks the timers. */
const realTimeout = setTimeout;
const PAUSE_MS = 2;
/** Ends a test that waits in vain, after at least a minute. Counts checks instead of time, so that a busy machine gets longer. */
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

/**
 * A barrier for tests of backpressure. Transfers `bytes` over another loopback connection in the same event loop. By then, a connection
 * that nothing holds back has transferred about as much.
 */
export async function transferElsewhere(bytes: number): Promise<void> {
  const server = createServer((socket) => socket.resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const chunk = Buffer.alloc(1 << 20);
  for (let sent = 0; sent < bytes; sent += chunk.length) {
    if (!socket.write(chunk)) await once(socket, 'drain');
  }
  await once(socket.end().resume(), 'close');
  server.close();
}
