import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plugin, posix, prints } from '../../unit/kube/auth/plugins.ts';

import { both } from './credentialsSupport.ts';

// Runs kubectl and Kube Sets with the same kubeconfig. Compares which credentials they send, and which
// credential plugins they run.

test('sends the same credentials as kubectl, with and without TLS', posix, async () => {
  const { apiVersion, command, interactiveMode } = await plugin(prints({ token: 'from-plugin' }));
  const exec = { apiVersion, command, interactiveMode };
  const users: readonly object[] = [
    { token: 't' },
    { username: 'u', password: 'p' },
    { exec },
    { token: 't', exec },
    { username: 'u', password: 'p', exec },
    { token: 't', username: 'u', password: 'p' },
  ];
  let withCredentials = 0;
  for (const secure of [true, false]) {
    for (const user of users) {
      const { ours, theirs } = await both(secure, { user });
      assert.equal(ours, theirs, `${secure ? 'https' : 'http'} ${JSON.stringify(user)}`);
      if (/^(Bearer|Basic) /.test(ours)) withCredentials++;
      assert.ok(secure || ['anonymous', 'nothing'].includes(ours));
    }
  }
  assert.equal(withCredentials, 5);
});

test(
  'skips certificate verification like kubectl, but never if a certificate authority is set',
  posix,
  async () => {
    const insecure = { 'insecure-skip-tls-verify': true };
    const withoutAuthority = { ...insecure, 'certificate-authority-data': null };
    for (const secure of [true, false]) {
      for (const [cluster, sent] of [
        [{}, 'Bearer t'],
        [insecure, 'nothing'],
        [withoutAuthority, 'Bearer t'],
        [{ 'certificate-authority-data': null }, 'nothing'],
      ] as const) {
        const why = `${secure ? 'https' : 'http'} ${JSON.stringify(cluster)}`;
        const expected = secure ? sent : 'anonymous';
        const got = await both(secure, { user: { token: 't' }, cluster });
        assert.deepEqual(got, { ours: expected, theirs: expected }, why);
      }
    }
  },
);
