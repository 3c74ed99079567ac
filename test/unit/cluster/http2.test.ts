import assert from 'node:assert/strict';
import { once } from 'node:events';
import { constants, createSecureServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { Client } from '../../../src/cluster/client.ts';
import { PROTOBUF } from '../../../src/cluster/protobuf.ts';
import { PING_INTERVAL } from '../../../src/cluster/silence.ts';
import { clientFor, testCertificate } from './support.ts';

const { NGHTTP2_CANCEL: CANCEL, NGHTTP2_INTERNAL_ERROR: INTERNAL_ERROR } = constants;

/** Returns a client for a fake HTTP/2 server. The server also answers `/version` over HTTP/1.1. */
async function connect(t: TestContext, handle: (stream: ServerHttp2Stream) => void): Promise<Client> {
  const { cert, key } = await testCertificate();
  const server = createSecureServer({ cert, key, allowHTTP1: true }, (request, response) => {
    if (request.url === '/version') response.end('{}');
    else handle(request.stream.on('error', () => undefined));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const client = clientFor(`https://127.0.0.1:${port}`, {}, { insecure: true });
  t.after(() => {
    client.dispose();
    server.close();
  });
  return client;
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
    const client = await connect(t, reset);
    await assert.rejects(client.json({ path: '/', protobuf: {}, multiplexed: true }), {
      code: 'unreachable',
    });
  });
}

test('keeps a quiet watch open after the server has sent GOAWAY', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const accepted = Promise.withResolvers<ServerHttp2Stream>();
  const client = await connect(t, (stream) => {
    stream.respond(json);
    accepted.resolve(stream);
  });
  const chunks = (await client.stream({ path: '/' }))[Symbol.asyncIterator]();
  const stream = await accepted.promise;
  stream.session?.goaway();
  await client.isReachable();
  for (let i = 0; i < 8; i++) {
    await sleep(20);
    t.mock.timers.tick(PING_INTERVAL);
  }
  stream.write('event');
  assert.equal(String((await chunks.next()).value), 'event');
});
