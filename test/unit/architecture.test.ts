import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../dev/lib/paths.ts';

const page = readFileSync(join(root, 'docs/architecture.md'), 'utf8');

const { modules, layers } = (await import(
  new URL('../../.dependency-cruiser.mjs', import.meta.url).href
)) as {
  readonly modules: Readonly<Record<string, readonly string[]>>;
  readonly layers: Readonly<Record<string, readonly string[]>>;
};

test('docs/architecture.md shows the boundaries that dependency-cruiser enforces', () => {
  const section = page.slice(page.indexOf('## Boundaries')).split('\n## ')[0] ?? '';
  const rows = [...section.matchAll(/^\| `([\w/]+)` +\| ([^|]+?) +\|$/gm)];
  const documented = rows.map(([, name, imports = '']) => [name, imports === '–' ? [] : imports.split(', ')]);
  assert.deepEqual(Object.fromEntries(documented), { ...modules, ...layers });
});

test('each folder in src belongs to a module', () => {
  const folders = globSync('{*,manifests/*}/', { cwd: join(root, 'src') })
    .map((folder) => folder.replaceAll('\\', '/'))
    .filter((folder) => folder !== 'manifests');
  assert.deepEqual(folders.sort(), Object.keys(modules).sort());
});

test('docs/architecture.md mentions only existing files', () => {
  const files = [...page.matchAll(/`((?:src|test|dev|scripts|docs)\/[\w./-]+)`/g)].map(
    (match) => match[1] ?? '',
  );
  assert.ok(files.length > 0);
  for (const file of files) assert.ok(existsSync(join(root, file)), file);
});
