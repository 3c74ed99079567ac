import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';

/** The interval (ms) between checks of a connection. */
const INTERVAL = 4_000;
/** How many checks in a row may find no new data. A dead connection is detected within 16 s. */
const MAX_QUIET = 2;

/** The interval (ms) between HTTP/2 pings. A healthy connection is never quiet for longer than this. */
export const PING_INTERVAL = 4_000;

/**
 * Destroys a connection that has gone silent because the network is down.
 * If neither side sends pings, `isAlive` decides whether to keep it.
 * Counts checks rather than elapsed time, so the connection gets a chance to receive data after the computer wakes from sleep.
 */
export function destroyWhenSilent(
  socket: Socket,
  isAlive?: () => Promise<boolean>,
  interval = INTERVAL,
): void {
  let received = socket.bytesRead;
  let quiet = 0;
  const timer = setInterval(() => {
    if (socket.bytesRead !== received) {
      received = socket.bytesRead;
      quiet = 0;
    } else if (++quiet > MAX_QUIET) {
      socket.destroy(Object.assign(new Error('The connection is silent'), { code: 'ETIMEDOUT' }));
    } else {
      void isAlive?.().then((alive) => {
        if (alive) quiet = 0;
      });
    }
  }, interval);
  timer.unref();
  socket.once('close', () => clearInterval(timer));
}

/** How many bytes the API server and the kubelet can buffer when a pod isn't reading. */
const SMALL = 256 << 10;

/**
 * Pings a WebSocket, and destroys its connection when the network is down.
 * Missing pongs don't prove an outage, because pongs also stop while either side isn't reading. A paused WebSocket therefore stays open.
 * If a lot of data is on its way to the pod, the connection stays open as long as `isReachable` returns true.
 * Omit `isReachable` if the client never sends much data.
 */
export function destroyWhenDead(
  ws: WebSocket,
  socket: Socket,
  isReachable?: () => Promise<boolean>,
  interval = PING_INTERVAL,
): void {
  let written = socket.bytesWritten;
  ws.on('message', () => (written = socket.bytesWritten));
  const pings = setInterval(() => ws.ping(), interval);
  pings.unref();
  ws.once('close', () => clearInterval(pings));
  const isAlive = async (): Promise<boolean> => {
    if (ws.isPaused) return true;
    return isReachable !== undefined && socket.bytesWritten - written > SMALL && isReachable();
  };
  destroyWhenSilent(socket, isAlive, interval);
}
