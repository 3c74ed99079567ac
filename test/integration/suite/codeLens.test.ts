import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { after, afterEach, before, describe, it } from 'mocha';
import * as vscode from 'vscode';
import { diffScheme } from '../../../src/host/contributions.ts';
import { DiffDocuments } from '../../../src/operations/apply/diffDocuments.ui.ts';
import { openText } from '../../support/openText.ts';
import { closeEditors, extension, until } from '../extension.ts';

const manifest = `apiVersion: v1
kind: Namespace
metadata: { name: db }
---
# A database.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: mongodb, namespace: db }
`;

const verbs = ['Diff Manifest with Cluster'];

async function lenses(content: string): Promise<readonly vscode.CodeLens[]> {
  const { document } = await openText(content);
  return vscode.commands.executeCommand('vscode.executeCodeLensProvider', document.uri, 20);
}

const titles = (all: readonly vscode.CodeLens[]): unknown[] => all.map(({ command }) => command?.title);

describe('code lenses', () => {
  const settings = vscode.workspace.getConfiguration('kubesets');

  before(async () => {
    await extension().activate();
  });

  afterEach(closeEditors);

  after(() => settings.update('codeLens.enabled', undefined, vscode.ConfigurationTarget.Global));

  it('shows commands at the top of the file, and all of them are registered', async () => {
    const all = await lenses(manifest);
    assert.deepEqual(titles(all), verbs);
    assert.deepEqual(
      all.map(({ range }) => range.start.line),
      [0],
    );
    const known = await vscode.commands.getCommands(true);
    for (const { command } of all) assert.ok(command && known.includes(command.command), command?.command);
  });

  it('ignores files without a StatefulSet or DaemonSet', async () => {
    for (const text of [
      'apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: web }\n',
      'services:\n  web: { image: x }\n',
      'apiVersion: v1\nkind: Config\nclusters: []\n',
      'apiVersion: skaffold/v4beta11\nkind: Config\nmetadata: { name: db }\n',
    ])
      assert.deepEqual(titles(await lenses(text)), [], text);
  });

  it('can be turned off', async () => {
    await settings.update('codeLens.enabled', false, vscode.ConfigurationTarget.Global);
    assert.deepEqual(titles(await lenses(manifest)), []);
    await settings.update('codeLens.enabled', undefined, vscode.ConfigurationTarget.Global);
    assert.deepEqual(titles(await lenses(manifest)), verbs);
  });
});

describe('comparisons', () => {
  const object = (name: string) => ({ text: '', apiVersion: 'v1', kind: 'Service', name, namespace: 'db' });
  const comparison = {
    outcome: { type: 'configured', warnings: [] },
    live: 'a: 1\n',
    after: 'a: 2\n',
  } as const;
  let documents: DiffDocuments;

  before(() => (documents = new DiffDocuments()));
  after(() => documents.dispose());
  afterEach(closeEditors);

  it('open one object in a diff editor', async () => {
    await documents.show('x', [{ object: object('mongodb'), comparison }]);
    await until('the editor', () => vscode.window.tabGroups.activeTabGroup.activeTab?.label === 'x');
    const shown = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
    assert.ok(shown instanceof vscode.TabInputTextDiff);
    const sides = await Promise.all(
      [shown.original, shown.modified].map((uri) => vscode.workspace.openTextDocument(uri)),
    );
    assert.deepEqual(
      sides.map((side) => [side.uri.scheme, side.languageId, side.getText()]),
      [
        [diffScheme, 'yaml', 'a: 1\n'],
        [diffScheme, 'yaml', 'a: 2\n'],
      ],
    );
  });

  it('open several objects in one editor, with an empty left side for new ones', async () => {
    const { live: _live, ...fresh } = comparison;
    await documents.show('all', [
      { object: object('a'), comparison },
      { object: object('b'), comparison: fresh },
    ]);
    const state = (): unknown => [
      vscode.window.tabGroups.activeTabGroup.activeTab?.label.startsWith('all'),
      ...['a', 'b'].map((name) =>
        vscode.workspace.textDocuments
          .filter(({ uri }) => uri.scheme === diffScheme && uri.path === `/db/Service ${name}.yaml`)
          .map((document) => document.getText())
          .sort(),
      ),
    ];
    const wanted = [true, ['a: 1\n', 'a: 2\n'], ['', 'a: 2\n']];
    await until('both objects', () => isDeepStrictEqual(state(), wanted));
  });
});
