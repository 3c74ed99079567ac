import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import type { Api, ApiRequest } from '../../../src/cluster/api.ts';
import { listAll } from '../../../src/cluster/list.ts';
import { ResponseBuffer } from '../../../src/cluster/response.ts';

const body = (...chunks: string[]): Readable => Readable.from(chunks.map((chunk) => Buffer.from(chunk)));

test('a response buffer grows, and is reused without the rest of the previous response', async () => {
  const buffer = new ResponseBuffer();
  const first = await buffer.read(body('a', 'bcd', 'efghijklm'));
  assert.equal(first.toString(), 'abcdefghijklm');
  assert.equal((await buffer.read(body('x', 'y'))).toString(), 'xy');
  assert.equal(first.toString(), 'xycdefghijklm');
});

test('receives the next page before decoding the current one, without overwriting it', async () => {
  const steps: string[] = [];
  const json = async ({ query, buffer }: ApiRequest): Promise<object> => {
    const page = Number(query?.['continue'] ?? 1);
    const bytes = await buffer?.read(body(String(page)));
    steps.push(`receive ${page}`);
    return { metadata: page < 3 ? { continue: String(page + 1) } : {}, items: [bytes] };
  };
  await listAll({
    client: { json } as Api,
    path: '/',
    trim: (bytes) => steps.push(`decode ${String(bytes)}`),
  });
  assert.deepEqual(steps, ['receive 1', 'receive 2', 'decode 1', 'receive 3', 'decode 2', 'decode 3']);
});
