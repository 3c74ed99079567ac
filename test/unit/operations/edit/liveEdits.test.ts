import assert from 'node:assert/strict';
import { test } from 'node:test';
import { languages, window, workspace } from '../../../support/fakeVscode.ts';

const { LiveEdits } = await import('../../../../src/operations/edit/liveEdits.ui.ts');

test('stores no edit, and removes those of earlier versions', () => {
  const register = () => ({ dispose: () => undefined });
  Object.assign(window.tabGroups, { all: [], close: () => true });
  Object.assign(languages, { registerCodeLensProvider: register });
  Object.assign(workspace, {
    registerFileSystemProvider: register,
    onWillSaveTextDocument: register,
    onDidSaveTextDocument: register,
  });
  const state: Record<string, unknown> = { 'liveEdit.1': { text: 'hunter2' }, replacements: [] };
  const edits = new LiveEdits({
    keys: () => Object.keys(state),
    get: (key: string) => state[key],
    update: (key, value: unknown) => Promise.resolve(void (state[key] = value)),
  });
  const set = { context: 'c', kind: 'StatefulSet', namespace: 'shop', name: 'db', uid: '1' } as const;
  edits.put({ id: '2', set, contextLabel: 'c', base: '', text: 'hunter2', savedAt: 0 });
  assert.equal(JSON.stringify(state), '{"replacements":[]}');
});
