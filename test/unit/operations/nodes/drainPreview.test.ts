import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UserError } from '../../../../src/base/errors.ts';
import type { ApiRequest } from '../../../../src/kube/api/api.ts';
import { drainPreview } from '../../../../src/operations/nodes/nodes.worker.ts';

test('a drain preview reads each StatefulSet once', async () => {
  const pod = (set: string, ordinal: number): object => ({
    metadata: {
      name: `${set}-${ordinal}`,
      namespace: 'shop',
      uid: `${set}-${ordinal}`,
      ownerReferences: [{ kind: 'StatefulSet', name: set, uid: set, controller: true }],
    },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  });
  const read: string[] = [];
  const json = ({ path, method }: ApiRequest): Promise<object> => {
    if (method === 'POST') return Promise.resolve({});
    if (path.endsWith('/poddisruptionbudgets')) return Promise.resolve({ items: [] });
    if (path === '/api/v1/pods')
      return Promise.resolve({ items: [pod('db', 0), pod('db', 1), pod('web', 0)] });
    const name = path.slice(path.lastIndexOf('/') + 1);
    read.push(name);
    return Promise.resolve({ metadata: { uid: name }, spec: { replicas: 3 }, status: { readyReplicas: 3 } });
  };
  const evictions = await drainPreview({ json } as never, { context: 'ctx', name: 'n1' });
  assert.deepEqual(
    evictions.map(({ name, remaining }) => [name, remaining?.ready]),
    [
      ['db-0', 1],
      ['db-1', 1],
      ['web-0', 2],
    ],
  );
  assert.deepEqual(read, ['db', 'web']);
});

test("a drain preview doesn't treat a failed check as a result", async () => {
  const preview = (code: 'timeout' | 'forbidden'): ReturnType<typeof drainPreview> => {
    const json = ({ method }: ApiRequest): Promise<object> =>
      method === 'POST'
        ? Promise.reject(new UserError({ code, message: code }))
        : Promise.resolve({ items: [{ metadata: { namespace: 'shop', name: 'db-0' } }] });
    return drainPreview({ json } as never, { context: 'ctx', name: 'n1' });
  };
  await assert.rejects(preview('timeout'), { code: 'timeout' });
  assert.deepEqual(await preview('forbidden'), [{ namespace: 'shop', name: 'db-0', unchecked: true }]);
});
