import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { afterEach, beforeEach, mock, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { WebSocketServer, type WebSocket } from 'ws';
import { destroyWhenDead, PING_INTERVAL } from '../../../../src/kube/http/dialer.ts';
import { openWebSocket } from '../../../../src/kube/http/webSocket.ts';
import { until } from '../../waiting.ts';

// A paused server behaves like a dead network.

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
  mock.timers.enable({ apis: ['setInterval'] });
  destroyWhenDead(near, socket, isReachable);
  await turn(); // a new WebSocket is paused for one turn of the event loop
});

afterEach(() => {
  near.terminate();
  for (const client of server.clients) client.terminate();
  server.close();
  mock.timers.reset();
});

async function passIntervals(count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    mock.timers.tick(PING_INTERVAL);
    await turn();
  }
}

const died = (): Promise<boolean> =>
  until('the connection is closed', async () => {
    await passIntervals(1);
    return socket.destroyed;
  });

test('keeps an idle WebSocket open', async () => {
  for (let i = 0; i < 20; i++) await Promise.all([once(near, 'pong'), passIntervals(1)]);
  assert.equal(socket.destroyed, false);
  assert.equal(checks, 0);
});

test('closes a connection if the network fails during a request', async () => {
  near.send('request');
  far.pause();
  await passIntervals(4);
  assert.ok(socket.destroyed);
  assert.equal(checks, 0, 'without checking other connections');
});

test('keeps a stalled upload open while the server is reachable', async () => {
  far.pause();
  near.send(Buffer.alloc(8 << 20));
  await passIntervals(20);
  assert.ok(checks > 0);
  assert.equal(socket.destroyed, false);
  reachable = false;
  await died();
});

test("doesn't close a connection while its client isn't reading", async () => {
  near.pause();
  far.send(Buffer.alloc(8 << 20));
  await passIntervals(20);
  assert.equal(socket.destroyed, false);
  far.pause();
  near.resume();
  await died();
});
