import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { test } from 'node:test';
import JSZip from 'jszip';
import { extensionPage } from '../../scripts/lib/extensionPage.ts';
import { packagePath, root } from '../../dev/lib/paths.ts';

async function packaged(file: string): Promise<string> {
  const content = (await JSZip.loadAsync(readFileSync(packagePath))).file(`extension/${file}`);
  assert.ok(content, `The package has no ${file}.`);
  return content.async('string');
}

const buildInstructions = /npm (?:run|start|test)/;

test("the installed extension's pages have no relative links, pictures or build instructions", async () => {
  const page = await packaged('readme.md');
  assert.match(page, /Scaffold StatefulSet/);
  for (const text of [page, await packaged('changelog.md')]) {
    assert.doesNotMatch(text, /\]\((?!https:)/);
    assert.doesNotMatch(text, buildInstructions);
  }
});

test('no page in the package links to a file that the package lacks', async () => {
  const { files } = await JSZip.loadAsync(readFileSync(packagePath));
  const deadLinks: string[] = [];
  for (const [path, file] of Object.entries(files).filter(([name]) => name.endsWith('.md'))) {
    for (const [, target = ''] of (await file.async('string')).matchAll(/\]\((?![a-z]+:)([^)#]+)/g))
      if (!(posix.join(posix.dirname(path), target) in files)) deadLinks.push(`${path}: ${target}`);
  }
  assert.deepEqual(deadLinks, []);
});

test('with a repository, the page keeps its pictures', () => {
  const page = extensionPage(readFileSync(join(root, 'README.md'), 'utf8'), true);
  assert.match(page, /!\[.+\]\(docs\/images\//);
  assert.doesNotMatch(page, buildInstructions);
});

test('the notices have the licenses of @vscode/l10n and Kubernetes', async () => {
  const notices = await packaged('dist/ThirdPartyNotices.txt');
  assert.match(notices, /^@vscode\/l10n .+\s+MIT License/m);
  assert.match(notices, /The Kubernetes Authors.*\s+Apache License/);
});
