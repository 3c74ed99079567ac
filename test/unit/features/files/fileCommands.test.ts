import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileRequests } from '../../../../src/features/files/protocol.ts';
import { fake } from '../../../support/fakeVscode.ts';

const { allowFileChanges, deleteFile, uploadFiles } =
  await import('../../../../src/features/files/fileCommands.ui.ts');

test('asks nothing if no container can write to the volume', async () => {
  const request = (type: unknown) =>
    type === fileRequests.assertWritable ? Promise.reject(new Error('read-only')) : Promise.resolve({});
  const node = { open: { volume: { name: 'data' } }, path: '/a' };
  for (const command of [allowFileChanges, deleteFile, uploadFiles])
    await assert.rejects(command({ worker: { request } } as never, node), /read-only/);
  assert.deepEqual(fake.shown, []);
});
