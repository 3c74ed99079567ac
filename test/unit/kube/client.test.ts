import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { UserError } from '../../../src/base/errors.ts';
import { Client } from '../../../src/kube/client.ts';
import { answerStatus, clientFor, FakeApiServer, targetFor } from './support.ts';
import { until } from '../waiting.ts';
import { fakeSocksProxy } from '../../support/fakeSocksProxy.ts';
import { connectionsTo } from '../../support/openSockets.ts';

const isError = (code: string) => (e: unknown) => e instanceof UserError && e.code === code;

test("keeps the path of the server's URL, sends query and body, and returns warnings", async () => {
  await using server = await new FakeApiServer().start();
  const bodies: string[] = [];
  server.handle = (request, response) => {
    request
      .setEncoding('utf8')
      .on('data', (t: string) => bodies.push(`${request.headers['content-type']} ${t}`));
    request.on('end', () => {
      response.setHeader('warning', ['299 - "say \\"no\\""', '299 - "two", 299 - "three"']);
      response.end('{"a":1}');
    });
  };
  const client = clientFor(`${server.url}/k8s/clusters/c-1/`);
  const answer = await client.request<{ a: number }>({
    method: 'PATCH',
    path: '/api/v1/x',
    query: { a: 'b c', none: undefined, list: ['1', '2'], flag: true },
    body: 'raw: text',
    contentType: 'application/apply-patch+yaml',
  });
  assert.deepEqual(answer, { status: 200, body: { a: 1 }, warnings: ['say "no"', 'two', 'three'] });
  assert.deepEqual(server.requests, ['/k8s/clusters/c-1/api/v1/x?a=b+c&list=1&list=2&flag=true']);
  assert.deepEqual(bodies, ['application/apply-patch+yaml raw: text']);
  client.dispose();
});

test("decompresses a gzip response even if compression wasn't requested", async () => {
  await using server = await new FakeApiServer().start();
  server.handle = (_request, response) => {
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('{"packed":true}'));
  };
  const client = clientFor(server.url);
  assert.deepEqual(await client.json({ path: '/' }), { packed: true });
  client.dispose();
});

test('rejects a small response that decompresses to more than 128 MB', async () => {
  await using server = await new FakeApiServer().start();
  const packed = gzipSync(Buffer.alloc(130 << 20, ' '), { level: 1 });
  server.handle = (_request, response) => {
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(packed);
  };
  const client = clientFor(server.url);
  await assert.rejects(client.json({ path: '/' }), /larger than 128 MB/);
  client.dispose();
});

test('reports invalid responses, timeouts and cancellations, and cancels all requests on dispose', async () => {
  await using server = await new FakeApiServer().start();
  const client = clientFor(server.url);
  server.handle = (_request, response) => response.end('<html>hello</html>');
  await assert.rejects(client.json({ path: '/' }), isError('server'));
  server.handle = () => undefined;
  await assert.rejects(client.json({ path: '/', timeout: 50 }), isError('timeout'));
  const controller = new AbortController();
  const cancelled = client.json({ path: '/', signal: controller.signal });
  controller.abort();
  await assert.rejects(cancelled, isError('cancelled'));
  const closed = client.json({ path: '/' });
  const socket = client.connect('/', {}, []);
  client.dispose();
  await Promise.all([
    assert.rejects(closed, isError('cancelled')),
    assert.rejects(socket, isError('cancelled')),
  ]);
  await assert.rejects(client.json({ path: '/' }), isError('cancelled'));
  await until('nothing is open', () => connectionsTo(server.url) === 0 && server.open === 0);
});

test('closes the connection when the reader stops, and throws immediately if the response is an error', async () => {
  await using server = await new FakeApiServer().start();
  const client = clientFor(server.url);
  server.handle = (_request, response) => void response.write('one\ntwo\nthr');
  for await (const chunk of await client.stream({ path: '/' })) {
    assert.equal(Buffer.from(chunk).toString(), 'one\ntwo\nthr');
    break;
  }
  await until('nothing is open', () => connectionsTo(server.url) === 0 && server.open === 0);
  server.handle = (_request, response) => answerStatus(response, 403, 'Forbidden', 'no');
  await assert.rejects(client.stream({ path: '/' }), isError('forbidden'));
  client.dispose();
});

test('connects through a SOCKS proxy', async () => {
  await using server = await new FakeApiServer().start();
  server.handle = (_request, response) => response.end('{"through":true}');
  await using socks = await fakeSocksProxy();
  const client = new Client(targetFor(server.url, {}, { proxyUrl: socks.url }), {
    env: {},
    log: () => undefined,
  });
  assert.deepEqual(await client.json({ path: '/' }), { through: true });
  assert.deepEqual(socks.ports, [Number(new URL(server.url).port)]);
  client.dispose();
});

test('remains usable after a response of more than 128 MB', async () => {
  await using server = await new FakeApiServer().start();
  server.handle = (_request, response) => {
    const part = Buffer.alloc(1 << 20, ' ');
    const send = (): void => {
      while (!response.destroyed && response.write(part));
    };
    response.on('drain', send);
    send();
  };
  const client = clientFor(server.url);
  await assert.rejects(client.json({ path: '/' }), isError('server'));
  server.handle = (_request, response) => response.end('{}');
  assert.deepEqual(await client.json({ path: '/' }), {});
  client.dispose();
});

test('throws when a broken stream is read, even if the connection broke earlier', async () => {
  await using server = await new FakeApiServer().start();
  let reset = (): unknown => undefined;
  server.handle = (_request, response) => {
    response.write('one');
    reset = () => response.socket?.resetAndDestroy();
  };
  const client = clientFor(server.url);
  const chunks = await client.stream({ path: '/' });
  reset();
  await until('the connection is closed', () => connectionsTo(server.url) === 0);
  const read = async (): Promise<void> => {
    for await (const chunk of chunks) assert.equal(Buffer.from(chunk).toString(), 'one');
  };
  await assert.rejects(read(), isError('unreachable'));
  client.dispose();
});
