import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { cancelled, UserError } from '../../../../src/base/errors.ts';
import { fileRequests, type Location } from '../../../../src/features/files/protocol.ts';
import { fake, Uri, window } from '../../../support/fakeVscode.ts';

const { allowFileChanges, closeVolume, deleteFile, downloadFiles, uploadFiles } =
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
  const other = { ...nodes[0], open: { volume: { name: 'other' } } };
  await assert.rejects(deleteFile(deps, nodes[0], [...nodes, other]), /of one volume/);
  assert.deepEqual(removed, ['/a', '/ab']);
});

const open = { volume: { name: 'data' } };
const volumeRow = { open, path: '' };
const otherVolumeRow = { open: { volume: { name: 'other' } }, path: '' };
const noteRow = { note: 'No files' };
const row = (path: string, type = 'file') => ({ open, path, entry: { name: path.slice(1), type, size: 1 } });

/** Records the paths that are downloaded or removed. `failures` has an error for some paths. */
function fakeDeps(t: TestContext, failures: Readonly<Record<string, Error>> = {}) {
  t.mock.method(window, 'showOpenDialog', () => Promise.resolve([new Uri('/home')]));
  const done: string[] = [];
  const request = async (type: unknown, { path, volume }: Location) => {
    if (type === fileRequests.previewUpload) return { replaced: [], kept: [], skipped: [] };
    if (type !== fileRequests.download && type !== fileRequests.remove && type !== fileRequests.upload)
      return {};
    if (failures[path]) throw failures[path];
    done.push(path || volume.name);
    return { localPath: `/home${path}`, skipped: path === '/db' ? ['wal'] : [], hasChanged: false };
  };
  const files = () =>
    Promise.resolve({ refresh() {}, close: ({ volume }: typeof open) => done.push(volume.name) });
  fake.reset();
  return { done, deps: { worker: { request, on: () => ({ dispose() {} }) }, files } as never };
}

test('downloads all selected rows, with one question and one message', async (t) => {
  const { done, deps } = fakeDeps(t);
  const rows = Array.from({ length: 24 }, (_, i) => row(`/${i}`));
  await downloadFiles(deps, rows[3], rows);
  assert.deepEqual(
    done,
    rows.map(({ path }) => path),
  );
  assert.deepEqual(fake.texts('information'), ['Downloaded 24 items to /home.']);
});

test('downloads nothing twice, and names the links that it skips', async (t) => {
  const { done, deps } = fakeDeps(t);
  const rows = [noteRow, row('/db', 'folder'), row('/db/a'), row('/link', 'link'), otherVolumeRow];
  await downloadFiles(deps, noteRow, rows);
  await downloadFiles(deps, volumeRow, [volumeRow, ...rows]);
  assert.deepEqual(done, ['/db', 'other', 'data', 'other']);
  assert.match(fake.texts('warning')[0] ?? '', /^Downloaded 2 of 3 items.* lacks link(,| and) db\/wal\./);
  await assert.rejects(downloadFiles(deps, row('/link', 'link')), /can't be downloaded/);
});

test('says how many rows it has downloaded after a failure or a cancellation', async (t) => {
  const denied = new UserError({ code: 'invalid', message: 'Permission denied' });
  const { done, deps } = fakeDeps(t, { '/b': denied, '/d': cancelled() });
  const rows = ['/a', '/b', '/c', '/d', '/e'].map((path) => row(path));
  await assert.rejects(downloadFiles(deps, rows[0], rows), { message: '/b: Permission denied' });
  assert.deepEqual(done, ['/a', '/c']);
  assert.deepEqual(fake.texts('warning'), ['Downloaded 2 of 5 items to /home.']);
  fake.reset();
  await downloadFiles(deps, rows[3]);
  assert.deepEqual([...fake.texts('information'), ...fake.texts('warning')], []);
});

test('deletes the files and folders of a selection that also has volumes and notes', async (t) => {
  const { done, deps } = fakeDeps(t);
  fake.reset('Delete');
  await deleteFile(deps, volumeRow, [volumeRow, row('/a', 'folder'), noteRow, row('/b'), otherVolumeRow]);
  assert.deepEqual(done, ['/a', '/b']);
  assert.match(fake.texts('dialog')[0] ?? '', /^Permanently delete \/a(,| and) \/b from data/);
  await assert.rejects(deleteFile(deps, volumeRow, [volumeRow, otherVolumeRow]), /Select the files/);
  await assert.rejects(deleteFile(deps, noteRow), /Select the files/);
});

test('no command acts on only a part of the selection', async (t) => {
  const { done, deps } = fakeDeps(t);
  const rows = [volumeRow, row('/a'), row('/b'), otherVolumeRow];
  const { commands } = await import('../../../../src/commands.ts');
  for (const name of ['uploadFiles', 'allowFileChanges', 'compareFile'] as const)
    assert.ok(commands[name].single);
  // VS Code passes no rows while it reloads the view.
  for (const command of [downloadFiles, deleteFile])
    for (const clicked of [undefined, rows[1]])
      await assert.rejects(command(deps, clicked, [rows[1], undefined]), /view was updating/);
  await closeVolume(deps, rows[0], rows);
  assert.deepEqual(done, ['data', 'other']);
});

test('reports an upload only if it has finished', async (t) => {
  const { deps } = fakeDeps(t, { '/cut': new Error('cut') });
  fake.reset('Files…', 'Upload');
  await uploadFiles(deps, row('/db', 'folder'));
  assert.deepEqual(fake.texts('information'), ['Uploaded home to folder /db of data.']);
  fake.reset('Files…', 'Upload');
  await assert.rejects(uploadFiles(deps, row('/cut', 'folder')), /cut/);
  assert.deepEqual(fake.texts('information'), []);
});
