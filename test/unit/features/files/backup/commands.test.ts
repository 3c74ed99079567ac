import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileRequests } from '../../../../../src/features/files/protocol.ts';
import type { RunResult } from '../../../../../src/plans/plan.ts';
import { fake, Uri } from '../../../../support/fakeVscode.ts';
import { backingUp, database, fakeBackup, restoring } from '../../../operations/backup/support.ts';
import { fakePlanner, risk } from '../../../operations/support.ts';
import { db } from '../../../plans/fakeApi.ts';

const { backUpSet, restoreSet } = await import('../../../../../src/features/files/backup/commands.ui.ts');

const node = { row: { type: 'statefulset', set: { ...db, context: 'ctx' } } };
const restore = restoring(await fakeBackup());
const plans = {
  backUp: await database().plan(backingUp),
  restore: await database().plan(restore),
  noUndo: await database().plan({ type: 'undoRestore', set: restore.set, image: restore.image }),
  deleting: await database().plan({ ...restore, mayDeleteFirst: true }),
};

/** Runs a command with a fake worker, and returns the operations that it has run. */
async function run(command: typeof restoreSet, answers: Record<string, unknown>, results: RunResult[] = []) {
  const { services, runs } = fakePlanner({
    plan(operation) {
      if (operation.type === 'backUp') return plans.backUp;
      if (operation.type === 'undoRestore' && !answers[fileRequests.unfinishedRestore.method])
        return plans.noUndo;
      return 'mayDeleteFirst' in operation ? plans.deleting : plans.restore;
    },
    results,
    other: (method) => answers[method] ?? null,
  });
  const choices = { backupPlace: new Uri('/place'), setBackupPlace() {} };
  await command({ ...services, choices } as never, node);
  return runs.map(({ operation }) => ('mayDeleteFirst' in operation ? 'deleting' : operation.type));
}

test('Back Up names the size, the open window and the dump, and afterward what it left out', async () => {
  fake.reset('/place', 'Back Up');
  await run(backUpSet, {
    [fileRequests.usedBytes.method]: 3 * 2 ** 30,
    [fileRequests.readBackup.method]: { claims: [{ archiveBytes: 1, leftOut: ['photos'] }], killedPods: [] },
  });
  assert.match(
    fake.texts('dialog').join(),
    /hold about 3Gi\. Keep this window open\. To avoid the stop, take a dump/,
  );
  assert.match(fake.texts('information').join(), /Left out: photos\./);
});

test("Back Up names no size that it doesn't know", async () => {
  fake.reset('/place');
  await assert.rejects(run(backUpSet, {}), { code: 'cancelled' });
  assert.match(fake.texts('dialog').join(), /(?<!hold about.*)Keep this window open\./);
});

test('Back Up refuses before it asks for a folder if admission rejects the stop', async () => {
  const risks = [risk('refusal', 'rejected', 'A policy forbids scaling to 0.')];
  const { services } = fakePlanner({ plan: () => ({ ...plans.backUp, risks }) });
  const choices = { backupPlace: new Uri('/place'), setBackupPlace: () => assert.fail('It has asked') };
  fake.reset('/place');
  await assert.rejects(backUpSet({ ...services, choices } as never, node), /forbids scaling/);
});

test('Restore asks again without room, with a button that names the deletion', async () => {
  const error = { code: 'invalid', reason: 'NoRoomForBoth', message: 'No room in data-db-1.' } as const;
  const results = [{ done: 0, failures: [{ object: db, error }] }];
  fake.reset('/backup', 'Replace Data', 'Delete Data First');
  assert.deepEqual(await run(restoreSet, {}, results), ['restore', 'deleting']);
  assert.deepEqual(fake.buttons[1], ['Show Plan', 'Delete Data First']);
  assert.match(fake.texts('dialog')[1] ?? '', /deleted first.*nothing to go back to.*Grow Volumes/s);

  fake.reset('/backup', 'Replace Data', 'Delete Data First');
  const other = [{ done: 0, failures: [{ object: db, error: { ...error, reason: 'Other' } }] }];
  await assert.rejects(run(restoreSet, {}, other), { reason: 'Other' });
});

test('Restore offers to go back only while the earlier data is there', async () => {
  const unfinished = (data: string) => ({
    [fileRequests.unfinishedRestore.method]: { data, backup: { backup: 'shop-db-1' } },
  });
  fake.reset('Go Back', 'Go Back');
  assert.deepEqual(await run(restoreSet, unfinished('mixed')), ['undoRestore']);
  fake.reset('Finish Restore', '/backup', 'Replace Data');
  assert.deepEqual(await run(restoreSet, unfinished('intact')), ['restore']);
  fake.reset('/backup', 'Replace Data');
  assert.deepEqual(await run(restoreSet, unfinished('committed')), ['restore']);
  assert.deepEqual(fake.texts('open'), ['Select the backup shop-db-1']);
});
