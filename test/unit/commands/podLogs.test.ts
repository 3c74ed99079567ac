import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Uri, window, workspace } from '../../support/fakeVscode.ts';

const { PodLogs } = await import('../../../src/commands/podLogs.ts');

test('combines overlapping changes of the view, and discards a rejected change', async () => {
  const uri = new Uri('/web-0.log');
  const ignore = (): void => undefined;
  Object.assign(Uri, { from: () => uri });
  Object.assign(workspace, { registerTextDocumentContentProvider: ignore, onDidChangeTextDocument: ignore });
  Object.assign(window, {
    onDidChangeVisibleTextEditors: ignore,
    onDidChangeTextEditorVisibleRanges: ignore,
    tabGroups: { onDidChangeTabs: ignore },
  });
  const worker = {
    onStreamData: ignore,
    onStreamEnd: ignore,
    onDidDie: ignore,
    request: () => Promise.resolve(),
  };
  const logs = new PodLogs(worker as never, uri as never);
  await logs.open({ name: 'web-0.log', key: '', of: { pods: [] } });
  const log = logs.find(uri);
  await Promise.all([logs.show(log, { timestamps: true }), logs.show(log, { paused: true })]);
  worker.request = () => Promise.reject(new Error('invalid'));
  await assert.rejects(logs.show(log, { filter: '/(/' }));
  assert.deepEqual(log.view, { filter: '', timestamps: true, paused: true });
});
