import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';
import { test } from 'node:test';

registerHooks({
  load(url, context, next) {
    if (url.includes('client-node')) throw new Error(`Loaded ${url}`);
    return next(url, context);
  },
});
const { keyNames, serverVersion } = await import('../../../../src/state/session/lookupRequests.ts');

test('answers the first lookups without loading the generated clients', async () => {
  const answers: Readonly<Record<string, object>> = {
    '/version': { gitVersion: 'v1.34.0' },
    '/api/v1/namespaces/shop/secrets/db': { data: { key: '' } },
  };
  const json = async ({ path }: { path: string }) => answers[path] ?? { data: { unexpected: '' } };
  const fakeClient = { json } as never;
  const keys = (name: string) => keyNames(fakeClient, { kind: 'Secret', namespace: 'shop', name });
  assert.equal(await serverVersion(fakeClient), 'v1.34.0');
  assert.deepEqual(await keys('db'), { exists: true, keys: ['key'], addedKeys: ['key'] });
  assert.deepEqual(await keys(''), { exists: false });
});
