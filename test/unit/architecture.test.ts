import assert from 'node:assert/strict';
import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../dev/lib/paths.ts';

const page = readFileSync(join(root, 'docs/architecture.md'), 'utf8');

const { modules, layers } = (await import(
  new URL('../../scripts/lib/boundaries.mjs', import.meta.url).href
)) as {
  readonly modules: Readonly<Record<string, readonly string[]>>;
  readonly layers: Readonly<Record<string, readonly string[]>>;
};

test('docs/architecture.md shows the boundaries that ESLint enforces', () => {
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

test('src has no circular imports', () => {
  const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' }).filter((file) =>
    /\.tsx?$/.test(file),
  );
  const imports = new Map(
    files.map((file) => {
      const text = readFileSync(join(root, 'src', file), 'utf8');
      const found = [...text.matchAll(/from '(\.[^']+\.tsx?)'/g)].map(([, path = '']) =>
        join(file, '..', path),
      );
      return [file, found] as const;
    }),
  );
  const done = new Set<string>();
  const visit = (file: string, path: readonly string[]): void => {
    assert.ok(!path.includes(file), [...path.slice(path.indexOf(file)), file].join(' → '));
    if (done.has(file)) return;
    for (const next of imports.get(file) ?? []) visit(next, [...path, file]);
    done.add(file);
  };
  for (const file of files) visit(file, []);
});
