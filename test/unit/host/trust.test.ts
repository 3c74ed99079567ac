import assert from 'node:assert/strict';
import { test } from 'node:test';
import { workspace } from '../../support/fakeVscode.ts';

const { workspacePaths } = await import('../../../src/host/trust.ts');

test("the path of a virtual folder doesn't count as a part of the workspace", () => {
  const workspaceFolders = [
    { uri: { scheme: 'file', fsPath: '/work' } },
    { uri: { scheme: 'ssh', fsPath: '/' } },
  ];
  Object.assign(workspace, { workspaceFolders });
  assert.deepEqual(workspacePaths(), ['/work']);
});
