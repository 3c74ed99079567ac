import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Api, ApiRequest } from '../../../../src/kube/api/api.ts';
import { listAll } from '../../../../src/kube/api/list.ts';
import { ResponseBuffer } from '../../../../src/kube/http/response.ts';

const body = (...chunks: string[]): Readable => Readable.from(chunks.map((chunk) => Buffer.from(chunk)));

test('a response buffer grows, and is reused without the rest of the previous response', async () => {
  const buffer = new ResponseBuffer();
  const first = await buffer.read(body('a', 'bcd', 'efghijklm'));
  assert.equal(first.toString(), 'abcdefghijklm');
  assert.equal((await buffer.read(body('x', 'y'))).toString(), 'xy');
  assert.equal(first.toString(), 'xycdefghijklm');
});

test('receives the next page while decoding the current one, without overwriting it', async () => {
  const steps: string[] = [];
  const json = async ({ query, buffer }: ApiRequest): Promise<object> => {
    const page = Number(query?.['continue'] ?? 1);
    await setImmediate();
    const bytes = await buffer?.read(body(String(page)));
    steps.push(`receive ${page}`);
    return { metadata: page < 3 ? { continue: String(page + 1) } : {}, items: [bytes, bytes] };
  };
  const trimSlowly = (bytes: unknown): void => {
    steps.push(`decode ${String(bytes)}`);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  };
  await listAll({ client: { json } as Api, path: '/', trim: trimSlowly });
  assert.equal(
    steps.join(', '),
    'receive 1, decode 1, receive 2, decode 1, decode 2, receive 3, decode 2, decode 3, decode 3',
  );
});
