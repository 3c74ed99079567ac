import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../scripts/lib/paths.ts';

const page = readFileSync(join(root, 'docs/security.md'), 'utf8');

test('docs/security.md links each guarantee to an existing test', () => {
  const guarantees = page.slice(page.indexOf('## Guarantees'), page.indexOf('## Who is trusted'));
  const rows = guarantees.split('\n').filter((line) => /^\| (?!Guarantee|-)/.test(line));
  assert.ok(rows.length > 20);
  for (const row of rows) assert.match(row, /\]\(\.\.\/test\//, row);
  const named = [...page.matchAll(/\[([^\]]+)\]\(\.\.\/(test\/[^)]+)\)/g)];
  for (const [, name = '', file = ''] of named) {
    const titles =
      readFileSync(join(root, file), 'utf8').match(/\b(?:test|it|describe)\(\s*(['"`]).*?\1,/g) ?? [];
    const text = name.replace(/\s+/g, ' ');
    assert.ok(
      titles.some((title) => title.includes(text)),
      `${file} has no test “${text}”`,
    );
  }
});

interface Import {
  readonly file: string;
  readonly names: string;
  readonly from: string;
}

/** The extension's runtime imports. Excludes the imports of the command-line linter. */
const imports: readonly Import[] = globSync('src/**/*.ts', { cwd: root })
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => !/^src\/cli[./]/.test(file))
  .flatMap((file) => {
    const text = readFileSync(join(root, file), 'utf8');
    const declared = [...text.matchAll(/^(?:im|ex)port (?!type )([^;]*?) from '([^']+)';$/gm)]
      .map(([, names = '', from = '']) => ({ file, names, from }))
      .filter(({ names }) => !/^\{(?:\s*type \w+,?)+\s*\}$/.test(names));
    const dynamic = [...text.matchAll(/\bimport\('([^']+)'\)/g)];
    return [...declared, ...dynamic.map(([, from = '']) => ({ file, names: '*', from }))];
  });

test('the worker writes only logs', () => {
  const used = imports.filter(
    ({ file, from }) =>
      /^(?:node:)?fs(?:\/promises)?$/.test(from) && file !== 'src/features/logs/logFile.worker.ts',
  );
  assert.ok(used.length > 0);
  for (const { file, names } of used)
    assert.match(names, /^\{ (?:(?:readFile|access|constants|stat)(?:, )?)+ \}$/, file);
});
