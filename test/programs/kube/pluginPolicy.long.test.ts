import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { plugin, posix, prints } from '../../unit/kube/auth/plugins.ts';

import { both, kubectl } from './credentialsSupport.ts';
import { notApplicable } from '../../support/skips.ts';

const version = execFileSync(kubectl, ['version', '--client'], { encoding: 'utf8' });
/** Older versions of kubectl ignore the policy, so they can't be compared. */
const hasPolicy = Number(/v1\.(\d+)/.exec(version)?.[1]) >= 36;

test(
  'runs the same plugins as kubectl under a kuberc policy',
  hasPolicy ? posix : { skip: notApplicable('needs kubectl 1.36') },
  async () => {
    const { apiVersion, command, interactiveMode } = await plugin(prints({ token: 'T' }));
    const exec = { apiVersion, command, interactiveMode };
    const kuberc = (fields: object): string =>
      JSON.stringify({ apiVersion: 'kubectl.config.k8s.io/v1beta1', kind: 'Preference', ...fields });
    const list = (...entries: object[]): string =>
      kuberc({ credentialPluginPolicy: 'Allowlist', credentialPluginAllowlist: entries });
    const cases: readonly (string | undefined)[] = [
      undefined,
      '',
      kuberc({}),
      kuberc({ credentialPluginPolicy: 'AllowAll' }),
      kuberc({ credentialPluginPolicy: 'DenyAll' }),
      kuberc({ credentialPluginPolicy: 'Denyall' }),
      kuberc({ credentialPluginPolicy: 'Allowlist' }),
      kuberc({ credentialPluginPolicy: 'AllowAll', credentialPluginAllowlist: [{ command }] }),
      kuberc({ credentialPluginAllowlist: [{ command }] }),
      list(),
      list({ command }),
      list({ name: command }),
      list({ name: command, command }),
      list({ command: 'sh' }),
      list({ command: 'sh' }, { command }),
      list({ command: '' }, { command }),
      list({ command: command.replace('/plugin', '/./plugin') }, { command }),
      `${kuberc({}).replace('Preference', 'Other')}\n---\n${kuberc({ credentialPluginPolicy: 'DenyAll' })}`,
    ];
    let ran = 0;
    for (const text of cases) {
      const { ours, theirs } = await both(true, { user: { exec } }, text);
      assert.equal(ours, theirs, text);
      if (ours !== 'nothing') ran++;
    }
    assert.ok(ran > 3 && ran < cases.length - 3);
    // Kube Sets runs no plugin if the kuberc is invalid. kubectl only warns, and continues without a policy.
    for (const text of [
      list({ name: 'sh', command }),
      kuberc({ credentialPluginPolicy: 'DenyAll' }).slice(0, -1),
    ]) {
      assert.deepEqual(await both(true, { user: { exec } }, text), { ours: 'nothing', theirs: 'Bearer T' });
    }
  },
);
