import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { UserError } from '../../../../src/base/errors.ts';
import { Uri, window, workspace } from '../../../support/fakeVscode.ts';

const { LiveDocuments } = await import('../../../../src/features/yaml/liveDocuments.ui.ts');

test('marks the text as outdated until it can be read again', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const uri = new Uri('/db-0.txt');
  let provider = { provideTextDocumentContent: (_: Uri) => '' };
  Object.assign(Uri, { from: () => uri });
  Object.assign(window, {
    visibleTextEditors: [{ document: { uri } }],
    onDidChangeVisibleTextEditors: () => undefined,
  });
  Object.assign(workspace, {
    registerTextDocumentContentProvider: (_: string, own: typeof provider) => (provider = own),
  });
  const results = ['first', undefined, 'second'];
  await new LiveDocuments('details').open('db-0.txt', '', () => {
    const text = results.shift();
    return text ? Promise.resolve(text) : Promise.reject(new UserError({ code: 'server', message: 'Down.' }));
  });
  for (const expected of [/^\[Not updated since .+: Down\.\]\n\nfirst$/, /^second$/]) {
    t.mock.timers.tick(5_000);
    await settle();
    assert.match(provider.provideTextDocumentContent(uri), expected);
  }
});
