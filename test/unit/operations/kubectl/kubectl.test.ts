import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, test } from 'node:test';
import { env } from '../../../support/fakeVscode.ts';

const { kubectlText, quoteForPosix, quoteForPowerShell } =
  await import('../../../../src/operations/kubectl/kubectl.ui.ts');

const hostile = ["it's", '$(id)', '`id`', 'a b', '"', '\\', '*', '~', '', 'ü;|&<>', 'a\nb', '‘x’', '!!'];

/** Returns the output of a script. Windows has a POSIX shell only as a part of Git. */
function sh(script: string): string {
  const git = (): string => execFileSync('git', ['--exec-path'], { encoding: 'utf8' }).trim();
  const shell = process.platform === 'win32' ? join(git(), '../../../bin/sh.exe') : 'sh';
  return execFileSync(shell, { input: script, encoding: 'utf8' });
}

afterEach(() => {
  env.shell = '/bin/bash';
});

test('quotes any text for POSIX shells', () => {
  const text = hostile.map(quoteForPosix).join(' ');
  const printed = sh(`printf '%s\\0' ${text}`);
  assert.deepEqual(printed.split('\0').slice(0, -1), hostile);
  // In fish, a backslash within quotes would escape the closing quote.
  assert.equal(quoteForPosix('a\\'), String.raw`'a'\\''`);
});

test('quotes for PowerShell, where typographic quotes also end a string', () => {
  assert.equal(quoteForPowerShell("it's"), "'it''s'");
  assert.equal(quoteForPowerShell('‘x’'), "'‘‘x’’'");
  assert.equal(quoteForPowerShell('$(id)'), "'$(id)'");
  assert.equal(quoteForPowerShell('--context'), '--context');
  assert.equal(quoteForPowerShell('-o=jsonpath={.a}'), "'-o=jsonpath={.a}'");
});

test('uses the context, and the kubeconfig files from the settings', () => {
  const command = [['scale', 'statefulset/web', '--replicas=3']];
  const text = (kubeconfig: readonly string[]): string =>
    kubectlText(command, { context: 'admin@my cluster' }, { kubeconfig });
  const rest = "kubectl --context 'admin@my cluster' scale statefulset/web --replicas=3";
  assert.equal(text([]), rest);
  const files = text(['~/.kube/my config', '/etc/k8s']);
  assert.equal(files, `KUBECONFIG=~/'.kube/my config':/etc/k8s ${rest}`);
  const shown = sh(`HOME=/home/me; kubectl() { echo "$KUBECONFIG"; }; ${files}`);
  assert.equal(shown.trim(), '/home/me/.kube/my config:/etc/k8s');
  env.shell = 'C:\\Program Files\\PowerShell\\7\\pwsh.exe';
  assert.equal(text(['~/a', 'C:\\b']), `$env:KUBECONFIG=$HOME+'/a'+';'+'C:\\b'; ${rest}`);
  env.shell = '/usr/bin/pwsh';
  assert.equal(text(['/a', '/b']), `$env:KUBECONFIG='/a'+':'+'/b'; ${rest}`);
});

test('quotes for cmd.exe, and rejects text that cmd.exe would interpret', () => {
  env.shell = 'C:\\Windows\\System32\\cmd.exe';
  const text = (context: string, kubeconfig: readonly string[] = []): string =>
    kubectlText([['get', 'pods']], { context }, { kubeconfig });
  assert.equal(text('a & calc'), 'kubectl --context "a & calc" get pods');
  assert.equal(
    text('a', ['C:\\my files', 'D:\\b']),
    'set "KUBECONFIG=C:\\my files;D:\\b"&& kubectl --context a get pods',
  );
  for (const context of ['%PATH%', 'a" & calc', 'a\n calc'])
    assert.throws(() => text(context), { code: 'invalid' });
});
