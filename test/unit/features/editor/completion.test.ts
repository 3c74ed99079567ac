import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CompletionItemProvider } from 'vscode';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { languages, Uri } from '../../../support/fakeVscode.ts';

const { registerCompletion } = await import('../../../../src/features/editor/language/completion.ui.ts');

/** Asks for completions at the end of `text`. The user types `more` while the code is loading. */
async function offersStatefulSet(text: string, more = ''): Promise<boolean> {
  let current = text;
  const providers: CompletionItemProvider[] = [];
  Object.assign(languages, {
    registerCompletionItemProvider: (_: unknown, provider: CompletionItemProvider) =>
      providers.push(provider),
  });
  const load = () => {
    current += more;
    return import('../../../../src/features/editor/manifestCode.ts');
  };
  registerCompletion({
    documents: { get: () => parse(current) },
    linter: { others: () => [], targetVersion: () => undefined },
    loader: { load },
  } as never);
  const position = { translate: () => ({}) };
  const document = {
    uri: new Uri('/new.yaml'),
    getText: () => current,
    offsetAt: () => text.length,
    positionAt: () => position,
  };
  const none = {} as never;
  const items = await providers[0]?.provideCompletionItems(document as never, position as never, none, none);
  return JSON.stringify(items ?? []).includes('kind: StatefulSet');
}

for (const text of [
  'Stat',
  '# db\nStat',
  '# db\r\n\r\nk8s-',
  '# a\n---\n  # b\nStat',
  '--- # db\nStat',
  '# db\n',
])
  test(`offers snippets after ${JSON.stringify(text)}`, async () => assert.ok(await offersStatefulSet(text)));

for (const text of ['# Stat', '# db\nservices:\nStat'])
  test(`offers no snippets after ${JSON.stringify(text)}`, async () =>
    assert.ok(!(await offersStatefulSet(text))));

test('offers snippets if the user keeps typing while the code is loading', async () => {
  assert.ok(await offersStatefulSet('S', 'tat'));
});
