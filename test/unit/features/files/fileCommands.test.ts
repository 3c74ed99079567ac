import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileRequests } from '../../../../src/features/files/protocol.ts';
import { fake, Uri, window } from '../../../support/fakeVscode.ts';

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

test('Enter downloads a file instead of deleting it', async () => {
  const requests: unknown[] = [];
  const request = (type: unknown) => Promise.resolve(requests.push(type) && {});
  const node = { open: { volume: { name: 'data' } }, path: '/a', entry: { type: 'file', size: 1 } };
  fake.reset('Download Instead');
  await assert.rejects(deleteFile({ worker: { request } } as never, node), { code: 'cancelled' });
  assert.deepEqual(fake.buttons, [['Download Instead', 'Delete']]);
  assert.deepEqual(fake.texts('open'), ['Download Here']);
  assert.ok(!requests.includes(fileRequests.remove));
});

test('only Cancel declines a change, and Enter loses no file', async (t) => {
  t.mock.method(window, 'showOpenDialog', () => Promise.resolve([new Uri('/home/a')]));
  const buttonsOf = async (command: typeof uploadFiles, replaced: readonly string[] = []) => {
    const preview = { fileCount: 1, size: 1, replaced, kept: [], skipped: [] };
    const use = { usedBy: { pod: { name: 'db-0' } } };
    const request = (type: unknown) => Promise.resolve(type === fileRequests.previewUpload ? preview : use);
    const node = { open: { volume: { name: 'data' } }, path: '/b', entry: { type: 'link' } };
    fake.reset(...(command === uploadFiles ? ['Files…'] : []));
    const worker = { request, on: () => ({ dispose() {} }) };
    await assert.rejects(command({ worker } as never, node), { code: 'cancelled' });
    return fake.buttons[0];
  };
  assert.deepEqual(await buttonsOf(uploadFiles), ['Upload']);
  assert.deepEqual(await buttonsOf(uploadFiles, ['a']), ['Download Folder', 'Upload and Replace']);
  assert.deepEqual(await buttonsOf(deleteFile), ['Download Folder', 'Delete']);
  assert.deepEqual(await buttonsOf(allowFileChanges), ['Allow Changes']);
});

test('asks for the row that VS Code has lost while it reloaded the view', async () => {
  const open = { volume: { name: 'data' } };
  const entries = ['a', 'b'].map((name) => ({ open, path: `/${name}`, entry: { name, type: 'folder' } }));
  const files = () => Promise.resolve({ nodes: [{ open, path: '' }, ...entries] });
  const deps = { files, worker: { request: () => Promise.resolve({}) } };
  fake.reset('b');
  await assert.rejects(deleteFile(deps as never, undefined), { code: 'cancelled' });
  assert.match(JSON.stringify(fake.shown), /Select the row that you clicked.*Permanently delete \/b /);
});

test('deletes several selected entries of one volume after one dialog', async () => {
  const removed: string[] = [];
  const request = (type: unknown, { path }: { path: string }) =>
    Promise.resolve(type === fileRequests.remove ? removed.push(path) : {});
  const deps = { worker: { request }, files: () => Promise.resolve({ refresh() {} }) } as never;
  const open = { volume: { name: 'data' } };
  const nodes = ['/a', '/a/inner', '/ab'].map((path) => ({ open, path, entry: { type: 'folder' } }));
  fake.reset('Delete');
  await deleteFile(deps, nodes[1], nodes);
  assert.deepEqual(fake.buttons, [['Download Volume', 'Delete']]);
  for (const other of [
    { open, path: '' },
    { ...nodes[0], open: { volume: { name: 'other' } } },
  ])
    await assert.rejects(deleteFile(deps, nodes[0], [...nodes, other]), /of one volume/);
  assert.deepEqual(removed, ['/a', '/ab']);
});
