import assert from 'node:assert/strict';
import { once } from 'node:events';
import { constants, createSecureServer, type ServerHttp2Stream } from 'node:http2';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { UserError } from '../../../src/base/errors.ts';
import { PROTOBUF } from '../../../src/kube/api/protobuf.ts';
import { Client } from '../../../src/kube/client.ts';
import { FakeClock } from '../fakeClock.ts';
import { targetFor, testCertificate } from './support.ts';

const { NGHTTP2_CANCEL: CANCEL, NGHTTP2_INTERNAL_ERROR: INTERNAL_ERROR } = constants;

/**
 * Starts a fake HTTP/2 server. `silence` drops all responses on the open connections.
 */
async function serve(t: TestContext, handle: (stream: ServerHttp2Stream) => void) {
  const { cert, key } = await testCertificate();
  const server = createSecureServer({ cert, key, allowHTTP1: true }, (request) =>
    handle(request.stream.on('error', () => undefined)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const upstreams: Socket[] = [];
  const relay = createServer((socket) => {
    const upstream = connect((server.address() as AddressInfo).port, '127.0.0.1');
    upstreams.push(upstream);
    for (const side of [socket, upstream]) side.on('error', () => undefined);
    socket.pipe(upstream).pipe(socket);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const { port } = relay.address() as AddressInfo;
  const clock = new FakeClock();
  const target = targetFor(`https://127.0.0.1:${port}`, {}, { insecure: true });
  const client = new Client(target, { env: {}, log: () => undefined, clock });
  t.after(() => {
    client.dispose();
    for (const upstream of upstreams) upstream.destroy();
    relay.close();
    server.close();
  });
  return { client, clock, silence: () => upstreams.forEach((upstream) => upstream.unpipe()) };
}

async function watch(t: TestContext) {
  const accepted = Promise.withResolvers<ServerHttp2Stream>();
  const served = await serve(t, (stream) => {
    stream.respond(json);
    accepted.resolve(stream);
  });
  const chunks = (await served.client.stream({ path: '/' }))[Symbol.asyncIterator]();
  return { ...served, chunks, stream: await accepted.promise };
}

const cut =
  (headers: Readonly<Record<string, string>>, body: string | Buffer, code: number = CANCEL) =>
  (stream: ServerHttp2Stream): void => {
    stream.respond(headers);
    stream.write(body, () => stream.close(code));
  };

const json = { 'content-type': 'application/json' };
const resets = {
  'before the headers': (stream: ServerHttp2Stream) => stream.close(CANCEL),
  'before the body': cut(json, ''),
  'in JSON': cut(json, '{'),
  'with an error': cut(json, '{', INTERNAL_ERROR),
  'in compressed JSON': cut({ ...json, 'content-encoding': 'gzip' }, gzipSync('{}').subarray(0, 12)),
  'in protobuf': cut({ 'content-type': PROTOBUF }, 'k8s\0'),
};

for (const [when, reset] of Object.entries(resets)) {
  test(`reports a stream that is reset ${when} as a network problem`, async (t) => {
    const { client } = await serve(t, reset);
    await assert.rejects(client.json({ path: '/', protobuf: {} }), {
      code: 'unreachable',
    });
  });
}

const aborts = {
  stream: (stream: ServerHttp2Stream) => stream.destroy(new Error('Aborted')),
  session: (stream: ServerHttp2Stream) => stream.session?.destroy(undefined, INTERNAL_ERROR),
};

for (const [what, abort] of Object.entries(aborts)) {
  test(`reports a watch as lost if the server aborts its ${what}`, async (t) => {
    const { chunks, stream } = await watch(t);
    abort(stream);
    await assert.rejects(chunks.next(), { code: 'unreachable' });
  });
}

test('keeps a quiet watch open after the server has sent GOAWAY', async (t) => {
  const { client, clock, chunks, stream } = await watch(t);
  stream.session?.goaway();
  for (let i = 0; i < 80; i++) {
    clock.advance(1000);
    assert.ok(await client.isReachable());
    await setImmediate();
  }
  stream.write('event');
  assert.equal(String((await chunks.next()).value), 'event');
});

test('answers reads after GOAWAY, while a watch keeps the old connection open', async (t) => {
  let count = 0;
  const { client } = await serve(t, (stream) => {
    stream.respond(json);
    if (++count === 2) stream.session?.goaway(0, stream.id);
    if (count > 1) stream.end('{}');
  });
  await client.stream({ path: '/' });
  await Promise.all([1, 2, 3].map(() => client.json({ path: '/' })));
});

test('repeats a read whose connection is replaced in the middle of its body', async (t) => {
  let count = 0;
  const { client, clock, silence } = await serve(t, (stream) => {
    stream.respond(json);
    if (++count > 1) stream.end('{}');
    else stream.write('{', () => stream.session?.ping(() => silence()));
  });
  assert.deepEqual(await clock.advanceDuring(client.json({ path: '/' })), {});
  assert.equal(count, 2);
});

test('ends a watch whose connection is dead, even if the server is reachable', async (t) => {
  const { client, clock, chunks, silence } = await watch(t);
  let code: string | undefined;
  chunks.next().catch((error: UserError) => (code = error.code));
  silence();
  assert.ok(await client.isReachable());
  await clock.advanceUntil('the watch ends', () => code);
  assert.equal(code, 'unreachable');
});
