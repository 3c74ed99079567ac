import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../dev/lib/paths.ts';

test('npm start says what is missing before it builds anything', (t) => {
  // A copy has no cache with a control plane.
  const clone = mkdtempSync(join(tmpdir(), 'kube-sets-clone-'));
  t.after(() => rmSync(clone, { recursive: true, force: true }));
  const filter = (path: string): boolean => basename(path) !== 'node_modules';
  for (const name of ['dev', 'scripts', 'src', 'package.json', 'README.md'])
    cpSync(join(root, name), join(clone, name), { recursive: true, filter });
  symlinkSync(join(root, 'node_modules'), join(clone, 'node_modules'), 'junction');

  const { status, stderr } = spawnSync(process.execPath, ['dev/demo/start.ts'], {
    cwd: clone,
    env: { PATH: clone },
    encoding: 'utf8',
  });

  assert.equal(status, 1, stderr);
  assert.match(stderr, process.platform === 'win32' ? /WSL/ : /requires Go or micromamba/);
  assert.match(stderr, /npm start -- --kubeconfig/);
  assert.equal(existsSync(join(clone, 'dist')), false);
});
