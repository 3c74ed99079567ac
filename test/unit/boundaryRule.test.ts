import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import type { ICruiseResult } from 'dependency-cruiser';
import { root } from '../../dev/lib/paths.ts';

// Runs dependency-cruiser with the project's configuration on a small project.

/** A file in src, its code, and the rule that it violates, if any. */
const cases: readonly (readonly [string, string, string?])[] = [
  ['kube/vscode.ts', "import * as vscode from 'vscode';", 'vscode'],
  ['kube/vscodeType.ts', "import type { Uri } from 'vscode';", 'vscode'],
  ['host/node.ts', "import { readFile } from 'node:fs';", 'node'],
  ['base/node.ts', "await import('fs');", 'node'],
  ['features/page/webview/node.tsx', "import 'node:fs'; const a = <p />;", 'node'],
  ['kube/state.ts', "import type { B } from '../state/b.ts';", 'modules'],
  ['base/entry.ts', "export { b } from '../extension.ts';", 'modules'],
  ['base/domain.ts', "import { b } from '../domain/b.ts';", 'modules'],
  ['manifests/yaml/lint.ts', "import { b } from '../lint/b.ts';", 'modules'],
  ['plans/operations.ts', "import type { B } from '../operations/b.ts';", 'modules'],
  ['features/logs/map.ts', "import type { B } from '../map/b.ts';", 'features'],
  ['features/map/page.ts', "import type { B } from '../page/b.ts';", 'features'],
  ['features/logs/tree.ts', "import { b } from '../tree/b.ts';", 'tree'],
  ['features/page/yaml.ts', "import { b } from '../yaml/b.ts';", 'page'],
  ['plans/model/steps.ts', "import type { B } from '../steps/b.ts';", 'layers'],
  ['plans/steps/helpers/risks.ts', "import { b } from '../../risks/b.ts';", 'layers'],
  ['plans/simulation/preflight.ts', "import type { B } from '../preflight/b.ts';", 'layers'],
  ['host/kube.ts', "import { b } from '../kube/b.ts';", 'threads'],
  ['host/mixed.ts', "import { type B, b } from '../kube/b.ts';", 'threads'],
  ['host/lazy.ts', "import type { B } from '../kube/b.ts'; await import('../kube/b.ts');", 'threads'],
  ['operations/ui.worker.ts', "import { b } from './b.ui.ts';", 'threads'],
  ['operations/shared.ts', "import { b } from './b.worker.ts';", 'threads'],
  // A cycle is reported once.
  ['base/cycle1.ts', "import { b } from './cycle2.ts';", 'cycles'],
  ['base/cycle2.ts', "import type { B } from './cycle1.ts';"],

  ['extension.ts', "import 'vscode'; import 'node:fs'; import './kube/b.ts';"],
  ['features/logs/a.ui.ts', "import * as vscode from 'vscode';"],
  ['features/logs/a.worker.ts', "import { readFile } from 'node:fs';"],
  ['features/logs/own.ts', "import { b } from './b.ts';"],
  ['features/logs/a.ts', "import type { B } from '../tree/b.ts';"],
  ['features/page/a.ts', "import { b } from '../map/b.ts';"],
  ['host/a.ts', "import type { B } from '../kube/b.ts';"],
  ['kube/a.ts', "import { b } from '../base/b.ts';"],
  ['plans/simulation/a.ts', "import { b } from '../steps/b.ts';"],
  ['operations/scale/a.ts', "import { b } from '../../plans/b.ts';"],
];

const project = realpathSync.native(mkdtempSync(join(tmpdir(), 'kube-sets-imports-')));
after(() => rmSync(project, { recursive: true }));
symlinkSync(join(root, 'node_modules'), join(project, 'node_modules'), 'junction');

function append(file: string, code: string): void {
  const path = join(project, 'src', file);
  mkdirSync(dirname(path), { recursive: true });
  appendFileSync(path, code);
}

for (const [file, code] of cases) {
  append(file, code);
  for (const [, imported = ''] of code.matchAll(/'(\.[^']+)'/g)) append(join(dirname(file), imported), '');
}

const program = join(root, 'node_modules/dependency-cruiser/bin/dependency-cruiser.mjs');
const args = [program, 'src', '--config', join(root, '.dependency-cruiser.mjs'), '--output-type=json'];
const output = execFileSync(process.execPath, args, { cwd: project, encoding: 'utf8' });
const { violations } = (JSON.parse(output) as ICruiseResult).summary;

for (const [file, code, expected] of cases) {
  test(`${expected ? 'rejects' : 'allows'} ${file}: ${code}`, () => {
    const found = violations.filter(({ from }) => from === `src/${file}`);
    assert.deepEqual(
      found.map(({ rule }) => `${rule.severity} ${rule.name}`),
      expected ? [`error ${expected}`] : [],
    );
  });
}
