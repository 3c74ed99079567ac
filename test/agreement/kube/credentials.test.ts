import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { UserError } from '../../../src/base/errors.ts';
import { Client } from '../../../src/kube/client.ts';
import { loadKubeconfig } from '../../../src/kube/auth/kubeconfig.ts';
import { ensureBinaries } from '../../../dev/cluster/binaries.ts';
import { folder, plugin, posix, prints } from '../../unit/kube/auth/plugins.ts';
import { FakeApiServer, testCertificate } from '../../unit/kube/support.ts';

// Runs kubectl and Kube Sets with the same kubeconfig. Compares which credentials they send, and which credential plugins they run.

const { kubectl } = await ensureBinaries(() => undefined);
const { ca, ...tls } = await testCertificate();

/** The Authorization header that the server received. `anonymous` means a request without this header. `nothing` means no request. */
type Sent = string;

/** Sends one request with kubectl and one with our client. Both read the preferences in `kuberc`. */
async function both(
  secure: boolean,
  config: { readonly cluster?: object; readonly user: object },
  kuberc?: string,
): Promise<{ readonly ours: Sent; readonly theirs: Sent }> {
  await using server = await new FakeApiServer(secure ? tls : undefined).start();
  let seen: Sent = 'nothing';
  server.handle = (request, response) => {
    seen = request.headers.authorization ?? 'anonymous';
    response.setHeader('content-type', 'application/json').end('{}');
  };
  const env = { PATH: process.env['PATH'], HOME: join(folder, 'home') };
  const file = join(env.HOME, '.kube/kuberc');
  await mkdir(dirname(file), { recursive: true });
  if (kuberc === undefined) await rm(file, { force: true });
  else await writeFile(file, kuberc);
  const authority = secure ? { 'certificate-authority-data': Buffer.from(ca).toString('base64') } : {};
  const path = join(folder, 'config.json');
  const text = JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'c',
    clusters: [{ name: 'c', cluster: { server: server.url, ...authority, ...config.cluster } }],
    users: [{ name: 'u', user: config.user }],
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
  });
  await writeFile(path, text);

  await new Promise<void>((resolve) => {
    const args = ['--kubeconfig', path, 'get', '--raw', '/api'];
    // kubectl's exit code doesn't matter, only what the server has received.
    const child = execFile(kubectl, args, { env }, () => resolve());
    child.stdin?.end();
  });
  const theirs = seen;
  seen = 'nothing';
  const kubeconfig = await loadKubeconfig([path], { readFile: (p) => readFile(p, 'utf8') });
  try {
    const client = new Client(kubeconfig.target(), { env, log: () => undefined });
    await client.json({ path: '/api' }).finally(() => client.dispose());
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
  }
  return { ours: seen, theirs };
}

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

const version = execFileSync(kubectl, ['version', '--client'], { encoding: 'utf8' });
/** Older versions of kubectl ignore the policy, so they can't be compared. */
const hasPolicy = Number(/v1\.(\d+)/.exec(version)?.[1]) >= 36;

test(
  'runs the same plugins as kubectl under a kuberc policy',
  hasPolicy ? posix : { skip: 'requires kubectl 1.36' },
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
