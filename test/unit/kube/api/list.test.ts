import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Api, ApiRequest } from '../../../../src/kube/api/api.ts';
import { listAll } from '../../../../src/kube/api/list.ts';

test('receives the next page while decoding the current one', async (t) => {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  const steps: string[] = [];
  const json = async ({ query }: ApiRequest): Promise<object> => {
    const page = Number(query?.['continue'] ?? 1);
    await setImmediate();
    steps.push(`receive ${page}`);
    return { metadata: page < 3 ? { continue: String(page + 1) } : {}, items: [page, page] };
  };
  const trimSlowly = (page: unknown): void => {
    steps.push(`decode ${String(page)}`);
    now += 5;
  };
  await listAll({ client: { json } as Api, path: '/', trim: trimSlowly });
  assert.equal(
    steps.join(', '),
    'receive 1, decode 1, receive 2, decode 1, decode 2, receive 3, decode 2, decode 3, decode 3',
  );
});
