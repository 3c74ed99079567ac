import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { afterEach, beforeEach, test } from 'node:test';
import { setImmediate as turn, setTimeout as delay } from 'node:timers/promises';
import { WebSocketServer, type WebSocket } from 'ws';
import { destroyWhenDead } from '../../../../src/kube/http/dialer.ts';
import { openWebSocket } from '../../../../src/kube/http/webSocket.ts';
import { until } from '../support.ts';

// Pings are sent every 20 ms instead of 4 s. A paused server behaves like a dead network.
const INTERVAL = 20;

let server: WebSocketServer;
let near: WebSocket;
let far: WebSocket;
let socket: Socket;
let checks: number;
let reachable: boolean;

beforeEach(async () => {
  server = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  await once(server, 'listening');
  const accepted = once(server, 'connection');
  const { port } = server.address() as AddressInfo;
  socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  const url = new URL(`http://127.0.0.1:${port}/`);
  const { signal } = new AbortController();
  const opened = await openWebSocket({ socket, url, subprotocols: [], headers: {}, signal });
  assert.ok('open' in opened);
  near = opened.open;
  [far] = (await accepted) as [WebSocket];
  checks = 0;
  reachable = true;
  const isReachable = (): Promise<boolean> => {
    checks++;
    return Promise.resolve(reachable);
  };
  destroyWhenDead(near, socket, isReachable, INTERVAL);
  await turn(); // a new WebSocket is paused for one turn of the event loop
});

afterEach(() => {
  near.terminate();
  for (const client of server.clients) client.terminate();
  server.close();
});

const died = (): Promise<void> =>
  new Promise((resolve) => (socket.destroyed ? resolve() : socket.once('close', () => resolve())));

test('keeps an idle WebSocket open', async () => {
  await delay(20 * INTERVAL);
  assert.equal(socket.destroyed, false);
  assert.equal(checks, 0);
});

test('closes a connection if the network fails during a request', async () => {
  near.send('request');
  far.pause();
  await died();
  assert.equal(checks, 0, 'without checking other connections');
});

test('keeps a stalled upload open while the server is reachable', async () => {
  far.pause();
  near.send(Buffer.alloc(8 << 20));
  await until('the server is checked', () => checks > 0);
  await delay(20 * INTERVAL);
  assert.equal(socket.destroyed, false);
  reachable = false;
  await died();
});

test("doesn't close a connection while its client isn't reading", async () => {
  near.pause();
  far.send(Buffer.alloc(8 << 20));
  await delay(20 * INTERVAL);
  assert.equal(socket.destroyed, false);
  far.pause();
  near.resume();
  await died();
});
