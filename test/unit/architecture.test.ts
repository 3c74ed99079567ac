import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../scripts/lib/paths.ts';

interface Module {
  readonly vscode: boolean;
  readonly node: boolean;
  readonly may: readonly string[];
  /** The modules from which this module may import only types. */
  readonly types: readonly string[];
}

const page = readFileSync(join(root, 'docs/architecture.md'), 'utf8');

async function enforced(): Promise<Readonly<Record<string, Module>>> {
  const config = (await import(new URL('../../eslint.config.mjs', import.meta.url).href)) as {
    readonly modules: Readonly<Record<string, Module>>;
  };
  return config.modules;
}

/** Parses the page's table: `| module | yes | no | a, b, c (types) |`. */
function documented(): Record<string, Module> {
  const answer = (word: string | undefined): boolean => {
    assert.ok(word === 'yes' || word === 'no', `yes or no: ${word}`);
    return word === 'yes';
  };
  const rows = page.matchAll(/^\| (\w+) +\| (\w+) +\| (\w+) +\| ([^|]+?) +\|$/gm);
  return Object.fromEntries(
    [...rows].flatMap(([, name = '', vscode, node, imports = '']) => {
      if (name === 'module') return [];
      const all = imports === 'nothing' ? [] : imports.split(', ');
      const types = all.filter((one) => one.endsWith(' (types)')).map((one) => one.slice(0, -8));
      const may = all.filter((one) => !one.endsWith(' (types)'));
      return [[name, { vscode: answer(vscode), node: answer(node), may, types }]];
    }),
  );
}

test('docs/architecture.md shows the boundaries that ESLint enforces', async () => {
  assert.deepEqual(documented(), await enforced());
});

test('the modules match the folders in src', async () => {
  const folders = readdirSync(join(root, 'src'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name);
  assert.deepEqual(folders.sort(), Object.keys(await enforced()).sort());
});

test('docs/architecture.md mentions only existing files', () => {
  const files = [...page.matchAll(/`((?:src|test|scripts|docs)\/[\w./-]+)`/g)].map((match) => match[1] ?? '');
  assert.ok(files.length > 0);
  for (const file of files) assert.ok(existsSync(join(root, file)), file);
});

test('src has no circular imports', () => {
  const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.ts'),
  );
  const imports = new Map(
    files.map((file) => {
      const text = readFileSync(join(root, 'src', file), 'utf8');
      const found = [...text.matchAll(/from '(\.[^']+\.ts)'/g)].map(([, path = '']) =>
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
