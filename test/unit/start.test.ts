import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { root } from '../../dev/lib/paths.ts';
import { linux } from '../support/skips.ts';
import { until } from './waiting.ts';

const fakeCode = `#!/bin/sh
[ "$1" = --version ] && exit
printf %s "$KUBECONFIG" > kubeconfig
printf '%s\\n' "$@" > arguments
`;

/** Returns a copy of the project that has no cached control plane, a fake build and a fake `code` command. */
function createClone(): string {
  const clone = realpathSync(mkdtempSync(join(tmpdir(), 'kube-sets R&D ')));
  const filter = (path: string): boolean => basename(path) !== 'node_modules';
  for (const name of ['dev', 'package.json', 'README.md'])
    cpSync(join(root, name), join(clone, name), { recursive: true, filter });
  for (const name of ['node_modules', 'src']) symlinkSync(join(root, name), join(clone, name));
  mkdirSync(join(clone, 'scripts'));
  writeFileSync(join(clone, 'scripts/build.ts'), '');
  writeFileSync(join(clone, 'code'), fakeCode, { mode: 0o755 });
  return clone;
}

/** Runs `npm start` without Go and micromamba, until it has tried to open a window. It ends with the test. */
async function start(t: TestContext, variables: NodeJS.ProcessEnv = {}, args: readonly string[] = []) {
  const clone = createClone();
  const env = { PATH: clone, KUBECONFIG: join(clone, 'own-cluster'), ...variables };
  const child = spawn(process.execPath, ['dev/demo/start.ts', ...args], { cwd: clone, env });
  const exit = once(child, 'exit');
  t.after(async () => {
    child.kill();
    await exit;
    rmSync(clone, { recursive: true, force: true });
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data: Buffer) => (output += data.toString()));
  const last = args.length > 0 ? 'press Ctrl-C' : 'npm start -- --kubeconfig';
  await until('the advice', () => output.includes(last) || child.exitCode !== null);
  return { clone, output, read: (name: string) => readFileSync(join(clone, name), 'utf8') };
}

test('without Go and micromamba, npm start opens a window that says what is missing', linux, async (t) => {
  const { clone, output, read } = await start(t);
  assert.match(output, /✓ VS Code/);

  const advice = /requires Go or micromamba/;
  assert.match(read('.cache/tutorial/README.md'), advice);
  const kubeconfig = read('kubeconfig');
  assert.notEqual(kubeconfig, join(clone, 'own-cluster'));
  const [server = ''] = /http:[^"]+/.exec(readFileSync(kubeconfig, 'utf8')) ?? [];
  const response = await fetch(server);
  assert.match(await response.text(), advice);
});

test("with --kubeconfig, npm start says that the cluster is the user's own", linux, async (t) => {
  // Any file will do, because only VS Code reads it.
  const { clone, output, read } = await start(t, {}, ['--kubeconfig', 'package.json']);
  assert.match(read('.cache/tutorial/README.md'), /uses your own cluster/);
  assert.doesNotMatch(read('.cache/tutorial/README.md'), /simulated|shop/);
  assert.ok(output.includes(`export KUBECONFIG='${clone}/package.json'`), output);
});

test('each npm start has its own instance of VS Code, which trusts the folder', linux, async (t) => {
  const runs = await Promise.all([start(t), start(t)]);
  const temps = runs.map(({ clone, read }) => {
    const [, temp = ''] = /^--user-data-dir=(.+)\/user$/m.exec(read('arguments')) ?? [];
    assert.deepEqual(read('arguments').trimEnd().split('\n'), [
      `--user-data-dir=${temp}/user`,
      `--extensions-dir=${temp}/extensions`,
      '--disable-workspace-trust',
      '--skip-welcome',
      `--extensionDevelopmentPath=${clone}`,
      `--extensionDevelopmentPath=${clone}/dev/demo/preview`,
      `${clone}/.cache/tutorial`,
    ]);
    return temp;
  });
  assert.notEqual(temps[0], temps[1]);
});

for (const variable of ['WSL_DISTRO_NAME', 'VSCODE_IPC_HOOK_CLI']) {
  test(`with ${variable}, npm start leaves the user's instance of VS Code alone`, linux, async (t) => {
    const { clone, output } = await start(t, { [variable]: 'set' });
    assert.match(output, /Installing VS Code as a server/);
    assert.equal(existsSync(join(clone, 'arguments')), false);
  });
}
