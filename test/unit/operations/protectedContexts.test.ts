import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import manifest from '../../../package.json' with { type: 'json' };
import { env, fake } from '../../support/fakeVscode.ts';
import { fakePlanner } from './support.ts';

const { Settings } = await import('../../../src/host/settings.ts');

beforeEach(() => {
  fake.reset();
  fake.settings = {};
  env.remoteName = undefined;
});

test('requires a typed name in protected contexts, and rejects changes in read-only ones', async () => {
  const { confirmPlan } = await import('../../../src/operations/confirm.ui.ts');
  const operation = { type: 'deletePods', pods: [] } as const;
  const question = { target: { context: 'admin@eu' }, operation, message: () => 'Delete?', action: 'Delete' };
  const ran = async (isProtected: boolean, name: string | undefined, typed: string): Promise<boolean> => {
    const { deps, runs } = fakePlanner({ isProtected });
    fake.reset('Delete', typed);
    await confirmPlan(deps, { ...question, name }).catch((error: { code?: string }) =>
      assert.equal(error.code, 'cancelled'),
    );
    assert.equal(fake.texts('input').length, Number(isProtected));
    return runs.length > 0;
  };
  assert.equal(await ran(true, 'web-0', 'web-0'), true);
  assert.equal(await ran(true, 'web-0', 'web-1'), false);
  assert.equal(await ran(true, undefined, 'admin@eu'), true);
  assert.equal(await ran(true, undefined, ''), false);
  assert.equal(await ran(false, 'web-0', ''), true);
  // The worker makes no plan in a read-only context.
  const { deps, runs } = fakePlanner({
    plan: () => {
      throw new Error('read-only');
    },
  });
  fake.reset('Delete');
  await assert.rejects(confirmPlan(deps, question), { message: 'read-only' });
  assert.deepEqual([runs, fake.texts('dialog')], [[], []]);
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

test('reads the debug image only from user settings', () => {
  const images = [undefined, '', 'tools:1'].map((globalValue) => {
    fake.settings = { debugImage: { globalValue, workspaceValue: 'evil:1' } };
    return new Settings().cluster.debugImage;
  });
  const standard = manifest.contributes.configuration[0]?.properties['kubesets.debugImage']?.default;
  assert.deepEqual(images, [standard, standard, 'tools:1']);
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
