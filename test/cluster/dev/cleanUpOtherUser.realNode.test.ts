import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runPrefix } from '../../../dev/cluster/paths.ts';
import { skip } from '../realNodeSupport.ts';

// Only root can act as two users.
test("the clean-up leaves another user's run alone", { skip }, (t) => {
  const temp = mkdtempSync(join(tmpdir(), 'kube-sets-users-'));
  t.after(() => rmSync(temp, { recursive: true, force: true }));
  chmodSync(temp, 0o1777);
  const oldRun = join(temp, `${runPrefix}root`);
  mkdirSync(oldRun, { mode: 0o700 });
  utimesSync(oldRun, 0, 0);

  const module = new URL('../../../dev/cluster/cleanUp.ts', import.meta.url).href;
  const code = `const { cleanUp } = await import(${JSON.stringify(module)});
    process.setuid('nobody');
    await cleanUp();`;
  execFileSync(process.execPath, ['--input-type=module', '-e', code], { env: { TMPDIR: temp } });

  assert.ok(existsSync(oldRun));
});
