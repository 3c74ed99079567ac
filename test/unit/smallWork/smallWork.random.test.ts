import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fc } from '../../support/fastCheck.ts';
import { rounds } from '../../support/seed.ts';
import { manifests } from './manifests.ts';

const texts = [
  ...(await fc.sample(fc.noBias(manifests), { numRuns: rounds(2, 100) })),
  readFileSync(join(import.meta.dirname, 'variable-growth.yaml'), 'utf8'),
];

const STAGES = ['findings, fixes and hovers', 'rows', 'causes', 'plans', 'connection strings'];

// The stages share a process, because loading the code takes longer than most of them.
const args = ['--max-old-space-size=128', join(import.meta.dirname, 'runStage.ts'), ...STAGES];
// The test runner wouldn't end a child that hangs.
const options = { input: JSON.stringify(texts), encoding: 'utf8', timeout: rounds(300_000) } as const;
const { stdout, stderr } = spawnSync(process.execPath, args, options);
const lines = stdout.trim().split('\n');
const last = Number(lines.at(-1));

for (const stage of STAGES) {
  test(`small manifests with self-references and huge numbers fit in a small heap: ${stage}`, () => {
    assert.ok(lines.includes(`Passed: ${stage}`), `${stderr}\nManifest ${last}:\n${texts[last]}`);
  });
}
