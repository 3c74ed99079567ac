import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { clientFor, FakeApiServer } from '../support.ts';

test('rejects a response of more than 128 MB, also a compressed one', async (t) => {
  await using server = await new FakeApiServer().start();
  const client = clientFor(server.url);
  t.after(() => client.dispose());
  const body = Buffer.alloc((128 << 20) + 1, ' ');
  for (const [encoding, bytes] of [
    ['identity', body],
    ['gzip', gzipSync(body, { level: 1 })],
  ] as const) {
    server.handle = (_request, response) => {
      response
        .writeHead(200, { 'content-type': 'application/json', 'content-encoding': encoding })
        .end(bytes);
    };
    await assert.rejects(client.json({ path: '/api/v1/pods' }), /larger than 128 MB/, encoding);
  }
});
