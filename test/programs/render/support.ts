import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, relative } from 'node:path';
import { after, type TestContext } from 'node:test';
import { ensureKubectl } from '../../../dev/cluster/binaries.ts';
import type { LintResult } from '../../../src/cli/lint.ts';
import { builtCliParts } from '../../support/built.ts';
import { helmFolder } from '../../support/helm.ts';

export type Files = Readonly<Record<string, string>>;

/** A line that ends with `← code` must have a finding with this code. The arrow isn't written to the file. */
const EXPECTED = / ← ([\w-]+)$/gm;

export async function temporaryFolder(t: TestContext, files: Files = {}): Promise<string> {
  const root = await realpath(await mkdtemp(join(tmpdir(), 'kubesets-render-')));
  t.after(() => rm(root, { recursive: true }));
  await writeFiles(root, files);
  return root;
}

export async function writeFiles(root: string, files: Files): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, name)), { recursive: true });
    await writeFile(join(root, name), text.replace(EXPECTED, ''));
  }
}

/** Rewrites a file as Windows PowerShell would have written it. */
export async function convertToUtf16(path: string): Promise<void> {
  const text = await readFile(path, 'utf8');
  await writeFile(path, `\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le');
}

/** Returns the files with one text replaced. */
export function changed(files: Files, name: string, from: string, to: string): Files {
  const text = files[name] ?? '';
  assert.ok(text.includes(from), `${name} has no ${from}`);
  return { ...files, [name]: text.replace(from, () => to) };
}

/**
 * Lints like the command line, and checks that the errors and warnings are exactly on the lines with arrows.
 */
export async function assertFindings(
  root: string,
  files: Files,
  args: readonly string[] = [root],
): Promise<LintResult> {
  const { lintPaths, parseOptions } = await builtCliParts();
  const result = await lintPaths(parseOptions(['--severity=warning', ...args]));
  const expected = Object.entries(files).flatMap(([name, text]) =>
    text
      .split('\n')
      .flatMap((line, i) => [...line.matchAll(EXPECTED)].map(([, code]) => `${name}:${i + 1} ${code}`)),
  );
  const found = result.results.flatMap(({ file, findings }) =>
    findings.map(({ start, code }) => `${relative(root, file.name)}:${start.line} ${code}`),
  );
  assert.deepEqual(found.sort(), expected.sort(), messagesOf(result).concat(found).join('\n'));
  return result;
}

export function messagesOf({ results }: LintResult): readonly string[] {
  return results.flatMap(({ findings }) => findings.map(({ message }) => message));
}

/** Returns the findings as `severity: message`, on one line each. */
export function reportOf({ results }: LintResult): string {
  return results
    .flatMap(({ findings }) => findings.map(({ severity, message }) => `${severity}: ${message}`))
    .join('\n');
}

/** Puts only the real Helm and kubectl on the PATH, and gives this process its own cache of charts. */
export async function useRealPrograms(): Promise<void> {
  const kubectl = await ensureKubectl(console.error);
  process.env['PATH'] = [await helmFolder(), dirname(kubectl)].join(delimiter);
  const cache = await mkdtemp(join(tmpdir(), 'kubesets-cache-'));
  process.env['XDG_CACHE_HOME'] = cache;
  after(() => rm(cache, { recursive: true }));
}
