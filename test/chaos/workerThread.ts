import { subscribe } from 'node:diagnostics_channel';
import type { ClientHttp2Stream } from 'node:http2';
import { workerData, type MessagePort } from 'node:worker_threads';
import { allConnections } from '../support/openSockets.ts';

// The real worker with two additional requests: one sets its clock, and one measures its resources.

/** The worker thread's resources after a garbage collection. */
export interface Held {
  /** The heap size in bytes. */
  readonly heap: number;
  /**
   * Open sockets, timers and other resources, by their names in Node.js. Adds the totals of connections and
   * HTTP/2 streams.
   */
  readonly resources: Readonly<Record<string, number>>;
}

const { port, script } = workerData as { readonly port: MessagePort; readonly script: string };
const now = Date.now;
let shift = 0;
Date.now = () => now() + shift;

let http2Streams = 0;
subscribe('http2.client.stream.created', (message) => {
  http2Streams++;
  (message as { stream: ClientHttp2Stream }).stream.once('close', () => http2Streams--);
});

function held(): Held {
  globalThis.gc?.();
  const resources: Record<string, number> = { ...allConnections(), http2Streams };
  for (const name of process.getActiveResourcesInfo()) resources[name] = (resources[name] ?? 0) + 1;
  return { heap: process.memoryUsage().heapUsed, resources };
}

port.on('message', ({ id, method, params }: { id: number; method: string; params?: [number] }) => {
  if (method === 'chaos/shiftClock') shift += params?.[0] ?? 0;
  port.postMessage({ jsonrpc: '2.0', id, result: method === 'chaos/held' ? held() : null });
});
port.unref();

await import(script);
