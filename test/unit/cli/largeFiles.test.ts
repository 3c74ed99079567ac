import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { builtFile } from '../../support/built.ts';

test('skips a file without Kubernetes objects, in too little memory to parse it', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'kubesets-large-'));
  t.after(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'books.yaml'), '- {title: The Secret, kind: novel}\n'.repeat(200_000));
  await writeFile(join(folder, 'a.yaml'), 'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n');
  const args = ['--max-old-space-size=100', builtFile('cli.js'), 'lint', folder];
  for (const format of ['text', 'json', 'sarif']) {
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [...args, '--format', format]);
    assert.match(stdout + stderr, /books\.yaml\): no Kubernetes objects/);
  }
});
