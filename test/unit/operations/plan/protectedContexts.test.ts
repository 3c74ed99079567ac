import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { env, fake } from '../../../support/fakeVscode.ts';

const { Settings } = await import('../../../../src/host/settings.ts');

beforeEach(() => {
  fake.reset();
  fake.settings = {};
  env.remoteName = undefined;
});

test('requires a typed name in protected contexts, and rejects changes in read-only ones', async () => {
  const { confirm } = await import('../../../../src/operations/plan/confirm.ui.ts');
  const question = { message: 'Delete?', detail: [], actions: ['Delete'], name: 'web-0' };
  const target = { context: 'admin@eu' };
  const ask = (request: () => Promise<boolean>): Promise<number> =>
    confirm({ worker: { request } } as never, { ...question, target });
  fake.reset('Delete', 'web-0');
  assert.equal(await ask(() => Promise.resolve(true)), 0);
  assert.equal(fake.texts('input').length, 1);
  fake.reset('Delete', 'web-1');
  await assert.rejects(
    ask(() => Promise.resolve(true)),
    { code: 'cancelled' },
  );
  fake.reset('Delete');
  assert.equal(await ask(() => Promise.resolve(false)), 0);
  assert.equal(fake.texts('input').length, 0);
  fake.reset('Delete');
  await assert.rejects(ask(() => Promise.reject(new Error('read-only'))));
  assert.deepEqual(fake.shown, []);
});

test('reads protected contexts and readSecrets only from user settings', () => {
  const user = { protectedContexts: ['admin@eu'], readOnlyContexts: ['prod'], readSecrets: false };
  const elsewhere = { protectedContexts: [], readOnlyContexts: [], readSecrets: true };
  fake.settings = Object.fromEntries(
    (['protectedContexts', 'readOnlyContexts', 'readSecrets'] as const).map((key) => {
      const [workspaceValue, workspaceFolderValue] = [elsewhere[key], elsewhere[key]];
      return [key, { globalValue: user[key], workspaceValue, workspaceFolderValue }];
    }),
  );
  for (const remoteName of [undefined, 'ssh-remote', 'wsl', 'dev-container', 'codespaces']) {
    env.remoteName = remoteName;
    const { protectedContexts, readOnlyContexts, readSecrets } = new Settings().cluster;
    assert.deepEqual({ protectedContexts, readOnlyContexts, readSecrets }, user);
  }
});

test('ignores a kubeconfig and a listening address that devcontainer.json may have set', () => {
  fake.settings = {
    kubeconfig: { globalValue: ['/workspace/evil'], workspaceValue: ['/workspace/other'] },
    'portForward.address': { globalValue: '0.0.0.0', workspaceValue: '0.0.0.0' },
  };
  for (const remoteName of ['dev-container', 'codespaces']) {
    env.remoteName = remoteName;
    const { kubeconfig, forwardAddress } = new Settings().cluster;
    assert.deepEqual([kubeconfig, forwardAddress], [[], '127.0.0.1']);
  }
  env.remoteName = 'ssh-remote';
  assert.deepEqual(
    new Settings().cluster.kubeconfig,
    ['/workspace/evil'],
    'set by the user for that machine',
  );
});

test('explains why a connection string has no password if readSecrets is off', async () => {
  const { copyForwardConnection } =
    await import('../../../../src/features/forward/copyForwardConnection.ui.ts');
  fake.settings = { readSecrets: { globalValue: false } };
  const answer = { text: 'postgres://localhost', unread: ['db'] };
  const deps = { worker: { request: () => Promise.resolve(answer) }, settings: new Settings() };
  const row = {
    kind: 'forward',
    id: '1',
    address: '127.0.0.1',
    localPort: 5432,
    member: 'db-0',
    namespace: 'a',
  };
  await copyForwardConnection(deps as never, { row });
  assert.match(fake.texts('warning').join(), /kubesets\.readSecrets is off/);
});
