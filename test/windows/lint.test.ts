import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { root } from '../../dev/lib/paths.ts';
import { readRuleDocs } from '../../scripts/lib/ruleDocs.ts';
import { folderWith, runCli, windowsPath } from './wine.ts';

const manifest = (readRuleDocs().get('selector-mismatch')?.incorrect ?? '').replaceAll('\n', '\r\n');

async function errorsIn(cwd: string): Promise<readonly string[]> {
  const { code, stdout, stderr } = await runCli(['--format=json', '--severity=error', '.'], { cwd });
  assert.equal(code, 1, stderr);
  const lines = stdout.trim().split('\n');
  const findings = lines.map((line) => JSON.parse(line) as { file: string; code: string });
  return findings.map((finding) => `${finding.file} ${finding.code}`);
}

test('lints a folder', async () => {
  const folder = await folderWith({ 'my sets/db.yaml': manifest });
  assert.deepEqual(await errorsIn(folder), ['my sets\\db.yaml selector-mismatch']);
});

test('lints UTF-16, as PowerShell writes it', async () => {
  const folder = await folderWith({ 'db.yaml': Buffer.from(`\ufeff${manifest}`, 'utf16le') });
  assert.deepEqual(await errorsIn(folder), ['db.yaml selector-mismatch']);
});

test('uses a complete URI in SARIF only for a file outside the current folder, such as on another drive', async () => {
  const folder = await folderWith({ 'sets/db.yaml': manifest });
  const file = windowsPath(join(folder, 'sets/db.yaml'));
  const uriFrom = async (cwd: string): Promise<string | undefined> =>
    /"uri": "(.*)"/.exec((await runCli(['--format=sarif', file], { cwd })).stdout)?.[1];
  assert.equal(await uriFrom(folder), 'sets/db.yaml');
  assert.equal(await uriFrom(root), pathToFileURL(file, { windows: true }).href);
});
