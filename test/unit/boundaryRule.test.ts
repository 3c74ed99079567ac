import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { ESLint, type Linter } from 'eslint';
import { root } from '../../dev/lib/paths.ts';

// Uses the project's configuration, so that these tests also fail if the rule is turned off.
const eslint = new ESLint({
  cwd: root,
  overrideConfig: { languageOptions: { parserOptions: { projectService: false } } } satisfies Linter.Config,
  ruleFilter: ({ ruleId }) => ruleId === 'local/boundaries',
});

async function messages(file: string, code: string): Promise<string> {
  const results = await eslint.lintText(code, { filePath: join(root, 'src', file) });
  return results.flatMap((result) => result.messages.map(({ message }) => message)).join('\n');
}

test('rejects imports that cross a boundary', async () => {
  for (const [file, code, expected] of [
    ['kube/a.ts', "import * as vscode from 'vscode';", /^Only host and \.ui\.ts files/],
    ['host/a.ts', "import { readFile } from 'node:fs';", /^Only the worker's files/],
    ['base/a.ts', "await import('fs');", /^Only the worker's files/],
    ['kube/a.ts', "import type { B } from '../state/b.ts';", /^kube may not import state/],
    ['base/a.ts', "export { b } from '../extension.ts';", /^base may not import extension\.ts/],
    ['features/logs/a.ts', "import type { B } from '../map/b.ts';", /^A feature may not/],
    ['features/logs/a.ts', "import { b } from '../tree/b.ts';", /^A feature may not/],
    ['features/map/a.ts', "import type { B } from '../page/b.ts';", /^A feature may not/],
    ['features/page/a.ts', "import { b } from '../yaml/b.ts';", /^A feature may not/],
    ['plans/a.ts', "import type { B } from '../operations/b.ts';", /^plans may not import operations/],
    ['plans/model/a.ts', "import type { B } from '../steps/b.ts';", /^This layer of plans/],
    ['plans/steps/helpers/a.ts', "import { b } from '../../risks/b.ts';", /^This layer of plans/],
    ['plans/simulation/a.ts', "import type { B } from '../preflight/b.ts';", /^This layer of plans/],
    ['host/a.ts', "import { b } from '../kube/b.ts';", /^ui code may import only types from worker/],
    [
      'operations/a.worker.ts',
      "import { b } from './b.ui.ts';",
      /^worker code may import only types from ui/,
    ],
  ] as const)
    assert.match(await messages(file, code), expected, `${file}: ${code}`);
});

test('allows imports within the boundaries', async () => {
  for (const [file, code] of [
    ['features/logs/a.ui.ts', "import * as vscode from 'vscode';"],
    ['features/logs/a.worker.ts', "import { readFile } from 'node:fs';"],
    ['features/logs/a.ts', "import type { B } from '../tree/b.ts';"],
    ['features/page/a.ts', "import { b } from '../map/b.ts';"],
    ['host/a.ts', "import type { B } from '../kube/b.ts';"],
    ['kube/a.ts', "import { b } from '../base/b.ts';"],
    ['plans/simulation/a.ts', "import { b } from '../steps/b.ts';"],
    ['operations/scale/a.ts', "import { b } from '../../plans/b.ts';"],
  ] as const)
    assert.equal(await messages(file, code), '', `${file}: ${code}`);
});
