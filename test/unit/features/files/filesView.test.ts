import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Emitter } from '../../../../src/base/emitter.ts';
import { type ErrorCode, UserError } from '../../../../src/base/errors.ts';
import { fileRequests, type Presence } from '../../../../src/features/files/protocol.ts';
import { fake, window, workspace } from '../../../support/fakeVscode.ts';
import { FakeClock } from '../../fakeClock.ts';

const { FilesView } = await import('../../../../src/features/files/filesView.ui.ts');

const volume = { context: 'c', namespace: 'shop', name: 'data', uid: '1' };
const register = () => ({ dispose: () => undefined });
Object.assign(workspace, { registerFileSystemProvider: register, onDidChangeTextDocument: register });

/** Opens a volume with one file. The worker answers as `cluster` says. */
async function openVolume(t: TestContext, failure?: ErrorCode) {
  fake.reset();
  const cluster = { failure, presence: 'exists' as Presence };
  const requests: unknown[] = [];
  const request = async (type: unknown): Promise<unknown> => {
    requests.push(type);
    if (type === fileRequests.presence) return cluster.presence;
    if (type !== fileRequests.list) return [];
    if (cluster.failure) throw new UserError({ code: cluster.failure, message: cluster.failure });
    return [{ name: 'a', type: 'file', size: 1 }];
  };
  const visibility = new Emitter<void>();
  const tree = { visible: true, onDidChangeVisibility: visibility.event, dispose: () => undefined };
  Object.assign(window, { createTreeView: () => tree });
  const clock = new FakeClock();
  const worker = { request, running: true, configure: () => undefined };
  const unclosedVolumes = { update: () => undefined };
  const view = new FilesView({ worker, unclosedVolumes, clock, log: { error: assert.fail } } as never);
  t.after(() => view.dispose());
  const root = await view.open(volume);
  /** Returns the first row, once the reads that VS Code starts for it have ended. */
  const firstRow = async () => {
    await view.getChildren(root);
    await setImmediate();
    const [row] = await view.getChildren(root);
    return row && ('note' in row ? row.note : row.path);
  };
  await firstRow();
  return {
    view,
    cluster,
    clock,
    firstRow,
    count: (type: unknown) => requests.filter((other) => other === type).length,
    setVisible(isVisible: boolean) {
      tree.visible = isVisible;
      visibility.fire();
    },
    async nextCheck() {
      clock.advance(5_000);
      await setImmediate();
    },
  };
}

test('reads a folder again when the connection is back', async (t) => {
  const files = await openVolume(t, 'unreachable');
  files.cluster.presence = 'unknown';
  await files.nextCheck();
  assert.deepEqual([await files.firstRow(), files.count(fileRequests.list)], ['unreachable', 1]);
  Object.assign(files.cluster, { presence: 'exists', failure: undefined });
  await files.nextCheck();
  assert.equal(await files.firstRow(), '/a');
  await files.nextCheck();
  assert.deepEqual([await files.firstRow(), files.count(fileRequests.list)], ['/a', 2]);
});

test('repeats a failing read only once while the server answers', async (t) => {
  const files = await openVolume(t, 'server');
  for (let i = 0; i < 3; i++) await files.nextCheck().then(files.firstRow);
  assert.equal(files.count(fileRequests.list), 2);
});

test("doesn't repeat a read that the container has refused", async (t) => {
  const files = await openVolume(t, 'invalid');
  await files.nextCheck();
  assert.deepEqual([await files.firstRow(), files.count(fileRequests.list)], ['invalid', 1]);
});

test('repeats a read that has timed out only if the server was out of reach, too', async (t) => {
  const files = await openVolume(t, 'timeout');
  files.cluster.failure = undefined;
  for (const [presence, expected] of [
    ['exists', 'timeout'],
    ['unknown', 'timeout'],
    ['exists', '/a'],
  ] as const) {
    files.cluster.presence = presence;
    await files.nextCheck();
    assert.equal(await files.firstRow(), expected);
  }
});

test('closes a deleted volume, but not one that is out of reach', async (t) => {
  const files = await openVolume(t);
  files.cluster.presence = 'unknown';
  await files.nextCheck();
  assert.equal((await files.view.getChildren()).length, 1);
  files.cluster.presence = 'gone';
  await files.nextCheck();
  assert.deepEqual(await files.view.getChildren(), []);
  assert.deepEqual(fake.texts('information'), ['Closed data in the Files view, because it was deleted.']);
  assert.equal(files.count(fileRequests.close), 1);
});

test('checks volumes only while the view is visible', async (t) => {
  const files = await openVolume(t);
  files.setVisible(false);
  await files.nextCheck();
  assert.deepEqual([files.count(fileRequests.presence), files.clock.pending], [0, 0]);
  files.setVisible(true);
  await files.nextCheck();
  assert.equal(files.count(fileRequests.presence), 1);
});
