import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';

const lookups = new URL('../../../../src/state/session/lookupRequests.ts', import.meta.url);

// This needs a new process, because other tests load the generated clients.
test('answers the first lookups without loading the generated clients', async () => {
  const script = `
    import { registerHooks } from 'node:module';
    registerHooks({
      load(url, context, next) {
        if (url.includes('client-node')) throw new Error('Loaded ' + url);
        return next(url, context);
      },
    });
    const { keyNames, serverVersion } = await import(${JSON.stringify(lookups)});
    const answers = { '/version': { gitVersion: 'v1.34.0' }, '/api/v1/namespaces/shop/secrets/db': { data: { key: '' } } };
    const fakeClient = { json: async ({ path }) => answers[path] ?? { data: { unexpected: '' } } };
    const keys = (name) => keyNames(fakeClient, { kind: 'Secret', namespace: 'shop', name });
    console.log(JSON.stringify([await serverVersion(fakeClient), await keys('db'), await keys('')]));
  `;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script]);
  assert.deepEqual(JSON.parse(stdout), ['v1.34.0', { exists: true, keys: ['key'] }, { exists: false }]);
});
