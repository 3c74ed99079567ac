import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planProgress, planRequests } from '../../../../../src/operations/protocol.ts';
import { fake, Uri } from '../../../../support/fakeVscode.ts';
import { backUpStep, database } from '../../../operations/backup/support.ts';
import { fakePlanner, planWith } from '../../../operations/support.ts';
import { db } from '../../../plans/fakeApi.ts';

const { backUpSet, restoreSet } = await import('../../../../../src/features/files/backup/commands.ui.ts');

test('refuses both commands for a set that is being copied, before any question, but not afterward', async () => {
  const steps = [await backUpStep(database())];
  const { worker } = fakePlanner({ plan: () => planWith({ steps }) }).services;
  const [begun, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<never>()];
  let onProgress = (_progress: object): void => undefined;
  const deps = {
    worker: {
      on(type: unknown, listener: typeof onProgress) {
        if (type === planProgress) onProgress = listener;
        return { dispose() {} };
      },
      request(type: typeof planRequests.run, params: { id: string }) {
        if (type !== planRequests.run) return worker.request(type, params);
        onProgress({ id: params.id, done: 0, message: '' });
        begun.resolve();
        return ended.promise;
      },
    },
    settings: { cluster: {} },
    choices: { backupPlace: new Uri('/place'), setBackupPlace() {} },
  } as never;
  const node = { row: { type: 'statefulset', set: { ...db, context: 'ctx' } } };
  fake.reset('/place', 'Back Up');
  const first = backUpSet(deps, node);
  await Promise.race([begun.promise, first]);

  fake.reset();
  for (const command of [backUpSet, restoreSet]) await assert.rejects(command(deps, node), /is running/);
  assert.deepEqual(fake.shown, []);
  ended.reject(new Error('Ended'));
  await assert.rejects(first, /Ended/);
  await assert.rejects(restoreSet(deps, node), { code: 'cancelled' });
});
