import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commands, env } from '../../../support/fakeVscode.ts';

const { chooseKubeconfig } = await import('../../../../src/features/contexts/chooseKubeconfig.ui.ts');

test('opens the settings of the machine that reads the kubeconfig, unless they are ignored', async (t) => {
  t.after(() => (env.remoteName = undefined));
  const { mock } = t.mock.method(commands, 'executeCommand');
  await chooseKubeconfig();
  env.remoteName = 'wsl';
  await chooseKubeconfig();
  env.remoteName = 'dev-container';
  await assert.rejects(chooseKubeconfig(), { remedy: /KUBECONFIG/ });
  assert.deepEqual(
    mock.calls.map((call) => call.arguments),
    [
      ['workbench.action.openSettings', { query: 'kubesets.kubeconfig' }],
      ['workbench.action.openRemoteSettings', { query: 'kubesets.kubeconfig' }],
    ],
  );
});
