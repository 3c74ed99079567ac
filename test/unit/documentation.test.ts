import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import manifest from '../../package.json' with { type: 'json' };
import { root } from '../../dev/lib/paths.ts';
import { catalogue } from '../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../src/manifests/scaffold/scaffold.ts';
import { kinds } from '../../src/manifests/schema/kinds.ts';
import releases from '../../src/manifests/schema/releases.json' with { type: 'json' };
import { cases } from '../cluster/systems/cases.ts';

// Compares the lists and numbers in the documentation with the code. packageJson.test.ts checks links and
// names.

const read = (file: string): string => readFileSync(join(root, file), 'utf8');
const readme = read('README.md');

/** Returns the cells of each row in the first table below a heading, without the header. */
function tableRows(page: string, heading: string): readonly (readonly string[])[] {
  const table = /(?:^\|.*\r?\n)+/m.exec(page.slice(page.indexOf(heading)))?.[0] ?? '';
  const lines = table.trim().split('\n').slice(2);
  return lines.map((line) => Array.from(line.matchAll(/\|([^|]+)(?=\|)/g), ([, cell = '']) => cell.trim()));
}

function assertSays(page: string, text: string): void {
  assert.ok(page.replace(/\s+/g, ' ').includes(text), `${page.split('\n', 1)[0]} must say: ${text}`);
}

/** Returns the English word for a small number. */
function spelled(count: number): string {
  const words = 'zero one two three four five six seven eight nine ten eleven twelve'.split(' ');
  return words[count] ?? String(count);
}

test('the README links to an index of all pages', () => {
  assertSays(readme, '](docs/README.md)');
  const index = read('docs/README.md');
  const pages = globSync('*.md', { cwd: join(root, 'docs') }).filter((page) => page !== 'README.md');
  assert.ok(pages.length > 0);
  for (const page of pages) assertSays(index, `](${page})`);
});

test('the documentation names the kinds that the linter validates', () => {
  const validated = kinds.filter((one) => one.validated).map(({ kind }) => kind);
  assertSays(read('docs/limits.md'), `checks ${validated.length} built-in kinds`);
  assertSays(read('docs/manifests.md'), `checks these kinds: ${validated.join(', ')}.`);
});

test('the README names the supported versions of VS Code and Kubernetes', () => {
  const minor = (version = ''): string | undefined => /\d+\.\d+/.exec(version)?.[0];
  assertSays(readme, `VS Code ${minor(manifest.engines.vscode)} or newer`);
  assertSays(readme, `Kubernetes ${minor(releases[0])} to ${minor(releases.at(-1))}`);
});

test("the documentation has each setting's default, and starts with those that a workspace can't override", () => {
  const configuration: readonly { readonly properties: object }[] = manifest.contributes.configuration;
  const settings = configuration.flatMap(
    ({ properties }) => Object.entries(properties) as [string, { default: unknown; scope: string }][],
  );
  const page = read('docs/settings.md');
  const rows = tableRows(page, '# Settings');
  assert.deepEqual(
    new Map(rows.map(([name, value]) => [name, value])),
    new Map(settings.map(([name, setting]) => [`\`${name}\``, `\`${JSON.stringify(setting.default)}\``])),
  );
  const ofUser = settings.filter(([, { scope }]) => scope !== 'resource').map(([name]) => `\`${name}\``);
  assertSays(page, `can't override the first ${spelled(ofUser.length)}.`);
  assert.deepEqual(new Set(rows.slice(0, ofUser.length).map(([name]) => name)), new Set(ofUser));
});

test("the documentation has each scaffold's version, and says which ones run with the real program", () => {
  const systems = catalogue().filter(({ id }) => id !== 'statefulset' && id !== 'daemonset');
  const tested = systems.filter(({ id }) => cases.some((one) => one.id === id && one.image));
  const rows = tableRows(read('docs/systems.md'), '## Scaffolds');
  const results = tableRows(read('docs/tested-systems.md'), '# Tests of the systems');
  assert.equal(rows.length, systems.length);
  assert.equal(results.length, systems.length);
  for (const system of systems) {
    const [, version] = rows.find(([title]) => title === system.title) ?? [];
    const [, result] = results.find(([title]) => title === system.title) ?? [];
    const { text } = scaffold(system, {}, (size) => new Uint8Array(size));
    assert.equal(/image: \S+:v?([\d.]+)/.exec(text)?.[1], version, system.title);
    assert.equal(result?.startsWith('yes'), tested.includes(system), system.title);
    assertSays(readme, system.title);
  }
});
