import assert from 'node:assert/strict';
import { once } from 'node:events';
import {
  Agent,
  createServer,
  request,
  type ClientRequest,
  type IncomingMessage,
  type Server,
} from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { WebSocketServer } from 'ws';
import { NameProxy } from '../../../../../src/features/forward/byName/nameProxy.worker.ts';
import { FakeKubelet } from '../fakeKubelet.ts';
import { Client, FakeMemberWatch, ready } from '../support.ts';
import { until } from '../../../waiting.ts';
import { FakeClock } from '../../../fakeClock.ts';
import { acceptedOn } from '../../../../support/openSockets.ts';

let clock: FakeClock;
let kubelet: FakeKubelet;
let proxy: NameProxy;

beforeEach(async () => {
  clock = new FakeClock();
  kubelet = await FakeKubelet.start();
  // Each name resolves to a different pod.
  proxy = new NameProxy({
    localPort: 0,
    password: 'secret',
    resolve: (host, port) =>
      Promise.resolve({ namespace: 'shop', member: new FakeMemberWatch(ready(host)), remotePort: port }),
    connector: kubelet,
    clock,
  });
  await proxy.start();
});

afterEach(async () => {
  proxy.dispose();
  await until('nothing is left open', () => acceptedOn(proxy.localPort) === 0 && clock.pending === 0);
  await kubelet.stop();
});

const authorization = `Proxy-Authorization: Basic ${btoa('kubesets:secret')}`;
const head = (request: string, ...headers: readonly string[]): string =>
  [`${request} HTTP/1.1`, 'Host: other', authorization, ...headers, '', ''].join('\r\n');
const passed = (request: string, ...headers: readonly string[]): string =>
  [`${request} HTTP/1.1`, 'Host: a', ...headers, 'Connection: close', '', ''].join('\r\n');
const nextRequest = head('GET http://b/');
const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok';

/**
 * Sends a request in parts to a pod that ignores `Connection: close`. After the response, sends `nextRequest`
 * on the same connection. Returns the data that the pod and the client received. Waits for at least as much
 * data as `expected` contains.
 */
async function exchange(
  parts: Iterable<string>,
  responses: Iterable<string> = [ok.replace('close', 'keep-alive')],
  expected = { pod: '', client: '' },
): Promise<{ pod: string; client: string }> {
  const received: Buffer[] = [];
  kubelet.behave = (stream) => {
    stream.onData((bytes) => received.push(Buffer.from(bytes)));
    stream.onFin(() => stream.end());
  };
  const client = new Client(proxy.localPort);
  for (const part of parts) {
    client.socket.write(part);
    await setImmediate();
  }
  await until('a request or a rejection', () => received.length > 0 || client.ended);
  await until('the whole request', () => Buffer.concat(received).length >= expected.pod.length);
  for (const part of responses) kubelet.streams.at(-1)?.data(part);
  await until('a response', () => client.bytes > 0);
  await until('the whole response', () => client.bytes >= expected.client.length);
  // The FIN follows the request, and the pod's FIN follows its data. Afterwards, nothing more can arrive.
  client.socket.end(nextRequest);
  await clock.advanceUntil('both sides are closed', () => client.closed && kubelet.open === 0, 1_000);
  return { pod: Buffer.concat(received).toString(), client: client.text };
}

test('passes on only the first request of a connection, with its body', async () => {
  const chunked = '5;name="a b"\r\nhello\r\n1\r\n\n\r\n0\r\nTrailer: x\r\n\r\n';
  for (const [method, headers, body] of [
    ['GET', [], ''],
    ['POST', ['Content-Length: 0'], ''],
    ['POST', ['Content-Length: 5'], 'hello'],
    ['POST', ['Transfer-Encoding: chunked'], chunked],
    ['POST', ['transfer-encoding:Chunked'], '0\r\n\r\n'],
  ] as const) {
    const all = head(`${method} http://a/`, ...headers) + body;
    const expected = { pod: passed(`${method} /`, ...headers) + body, client: ok };
    for (const parts of [[all], [all + nextRequest], all]) {
      const { pod, client } = await exchange(parts, undefined, expected);
      assert.equal(pod, expected.pod);
      assert.equal(client, expected.client);
    }
  }
});

test('rejects requests whose end is ambiguous', async () => {
  for (const headers of [
    ['Content-Length: 5', 'Transfer-Encoding: chunked'],
    ['Content-Length: 5', 'Content-Length: 5'],
    ['Content-Length: 5, 5'],
    ['Content-Length: +5'],
    ['Content-Length: 0x5'],
    ['Content-Length: -1'],
    ['Content-Length: 9999999999999999'],
    ['Content-Length:'],
    ['Content-Length : 5'],
    ['Transfer-Encoding: gzip, chunked'],
    ['Transfer-Encoding: \x0bchunked'],
    ['Transfer-Encoding: identity'],
    ['Transfer-Encoding: chunked', 'Transfer-Encoding: identity'],
    ['Transfer-Encoding : chunked'],
    ['X: x', ' Transfer-Encoding: chunked'],
    ['X: x\nTransfer-Encoding: chunked'],
    ['X: x\rTransfer-Encoding: chunked'],
    ['X: \0'],
    [': x'],
  ]) {
    const { pod, client } = await exchange([head('POST http://a/', ...headers)]);
    assert.match(client, /^HTTP\/1\.1 400 /, headers.join());
    assert.equal(pod, '');
  }
  const chunkedInOldVersion = head('POST http://a/', 'Transfer-Encoding: chunked').replace('1.1', '1.0');
  assert.match((await exchange([chunkedInOldVersion])).client, /^HTTP\/1\.1 400 /);
  for (const request of ['GET  http://a/', 'GET http://a/ HTTP/1.1', 'GET\thttp://a/', 'GET http://a/\tb'])
    assert.match((await exchange([head(request)])).client, /^HTTP\/1\.1 400 /, request);
});

test('rejects malformed chunks', async () => {
  const request = head('POST http://a/', 'Transfer-Encoding: chunked');
  for (const body of [
    'x\r\n',
    '0x5\r\nhello\r\n',
    '-1\r\n',
    '\r\n',
    ' 5\r\nhello\r\n',
    '5\nhello\r\n',
    '5;a\nb\r\nhello\r\n',
    '5;a\rb\r\nhello\r\n',
    '5 5\r\nhello\r\n',
    'fffffffffffff\r\n',
    '5\r\nhello5\r\n',
    '5\r\nhello\n',
    '0\r\nno header\r\n\r\n',
    `5;${'a'.repeat(20_000)}`,
  ])
    for (const parts of [[request + body], [request, body]]) {
      const { pod, client } = await exchange(parts, []);
      assert.match(client, /^HTTP\/1\.1 400 /, body);
      assert.ok(!pod.includes('b/'));
    }
});

test("passes on interim responses, and responses that aren't HTTP", async () => {
  const interim = 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n';
  const endless = `HTTP/1.1 200 OK\r\nX: ${'x'.repeat(20_000)}`;
  for (const [response, expected = response] of [
    [interim + ok],
    [
      `${interim}HTTP/1.0 200 OK\nConnection: a\nKeep-Alive: b\n\n`,
      `${interim}HTTP/1.0 200 OK\r\nConnection: close\r\n\r\n`,
    ],
    ['HTTP/1.1 204 No Content\r\n\r\nok', 'HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\nok'],
    // The client hasn't requested another protocol.
    ['HTTP/1.1 101 Switching Protocols\r\n\r\nok'],
    ['SSH-2.0-OpenSSH\r\n'],
    ['HTTP/2 200\r\n\r\n'],
    [endless],
  ] as const) {
    const request = head('GET http://a/');
    for (const parts of response === endless ? [[response]] : [[response], response]) {
      const { pod, client } = await exchange([request], parts, { pod: passed('GET /'), client: expected });
      assert.ok(client === expected, client.slice(0, 200));
      assert.equal(pod, passed('GET /'));
    }
  }
});

/** Connects the pods to a server. */
async function serve(server: Server): Promise<AsyncDisposable> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const sockets: Socket[] = [];
  kubelet.behave = (stream) => {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    sockets.push(socket);
    stream.onData((bytes) => socket.write(bytes));
    socket.on('data', (bytes) => stream.data(bytes)).on('end', () => stream.end());
  };
  return {
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      server.close();
      await once(server, 'close');
    },
  };
}

/** Sends a request through the proxy as Node.js does. */
const ask = (method: string, headers: Readonly<Record<string, string>>, agent?: Agent): ClientRequest =>
  request({
    host: '127.0.0.1',
    port: proxy.localPort,
    path: 'http://a/',
    method,
    headers: { 'Proxy-Authorization': authorization.split(': ')[1] ?? '', ...headers },
    ...(agent ? { agent } : {}),
  });

test('lets a client wait for `100 Continue`, and connect again for the next request', async () => {
  const server = createServer((incoming, outgoing) => void incoming.pipe(outgoing));
  await using _ = await serve(server);
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  for (const body of ['one', 'two']) {
    const asked = ask('POST', { Expect: '100-continue', 'Transfer-Encoding': 'chunked' }, agent);
    asked.flushHeaders();
    await once(asked, 'continue');
    asked.end(body);
    const [response] = (await once(asked, 'response')) as [IncomingMessage];
    assert.equal(await text(response), body);
  }
  agent.destroy();
  assert.equal(kubelet.streams.length, 2);
});

test('passes on everything after the pod has switched to a WebSocket', async () => {
  const server = createServer((_, response) => response.end('no WebSocket'));
  await using _ = await serve(server);
  const headers = {
    Connection: 'keep-alive, Upgrade',
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': '13',
    'Sec-WebSocket-Key': 'dGhlIHNhbXBsZSBub25jZQ==',
  };
  const [response] = (await once(ask('GET', headers).end(), 'response')) as [IncomingMessage];
  assert.equal(response.headers.connection, 'close');
  assert.equal(await text(response), 'no WebSocket');

  const sockets = new WebSocketServer({ server });
  sockets.on('connection', (ws) => ws.on('message', (data) => ws.send(data)));
  const [, socket] = (await once(ask('GET', headers).end(), 'upgrade')) as [IncomingMessage, Socket];
  // Two WebSocket messages, masked with a key of zeros.
  for (const message of ['one', 'two']) {
    socket.write(Buffer.from([0x81, 0x83, 0, 0, 0, 0, ...Buffer.from(message)]));
    const [data] = (await once(socket, 'data')) as [Buffer];
    assert.equal(data.subarray(2).toString(), message);
  }
  socket.destroy();
});
