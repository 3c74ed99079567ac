import assert from 'node:assert/strict';
import { afterEach, before, describe, it } from 'mocha';
import * as vscode from 'vscode';
import { openText } from '../../support/openText.ts';
import { closeEditors, extension } from '../extension.ts';

const manifest = `apiVersion: v1
kind: Service
metadata:
  name: mongodb
spec:
  clusterIP: None
  selector: { app: mongodb }
  ports: [{ port: 27017 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mongodb
spec:
  serviceName: mongodb
  selector: { matchLabels: { app: mongodb } }
  template:
    metadata: { labels: { app: mongodb } }
    spec:
      containers: [{ name: mongodb, image: 'mongo:7' }]
`;

describe('names of a manifest', () => {
  before(async () => {
    await extension().activate();
  });
  afterEach(closeEditors);

  it('finds the Service that serviceName refers to, and renames it in both places', async () => {
    const { document } = await openText(manifest);
    const position = document.positionAt(manifest.indexOf('serviceName: mong') + 14);
    const found = await vscode.commands.executeCommand<vscode.Location[]>(
      'vscode.executeDefinitionProvider',
      document.uri,
      position,
    );
    assert.deepEqual(
      found.map(({ range }) => range.start.line),
      [3],
    );
    const edit = await vscode.commands.executeCommand<vscode.WorkspaceEdit>(
      'vscode.executeDocumentRenameProvider',
      document.uri,
      position,
      // VS Code keeps the documents of earlier tests for a while, so use a name that none of them has.
      'records',
    );
    assert.ok(await vscode.workspace.applyEdit(edit));
    assert.equal(
      document.getText(),
      manifest
        .replace('  name: mongodb', '  name: records')
        .replace('serviceName: mongodb', 'serviceName: records'),
    );
  });

  it('renames references in files that are too large to be cached', async () => {
    const [folder] = vscode.workspace.workspaceFolders ?? [];
    assert.ok(folder);
    const large = vscode.Uri.joinPath(folder.uri, 'large.yaml');
    const [service = '', set = ''] = manifest.split('---\n');
    await vscode.workspace.fs.writeFile(
      large,
      new TextEncoder().encode(set + `# ${'x'.repeat(1000)}\n`.repeat(300)),
    );
    try {
      const { document } = await openText(service);
      const edit = await vscode.commands.executeCommand<vscode.WorkspaceEdit>(
        'vscode.executeDocumentRenameProvider',
        document.uri,
        document.positionAt(manifest.indexOf('name: mong') + 6),
        'renamed',
      );
      assert.deepEqual(
        edit.get(large).map(({ newText, range }) => `${range.start.line}: ${newText}`),
        ['5: renamed'],
      );
    } finally {
      await vscode.workspace.fs.delete(large);
    }
  });

  it('renames references in JSON manifests, also with unsaved changes', async () => {
    const [folder] = vscode.workspace.workspaceFolders ?? [];
    assert.ok(folder);
    const uri = vscode.Uri.joinPath(folder.uri, 'set.json');
    const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', spec: { serviceName: 'ledger' } };
    await vscode.workspace.fs.writeFile(uri, new TextEncoder().encode(JSON.stringify(set)));
    try {
      const editor = await vscode.window.showTextDocument(uri);
      assert.ok(await editor.edit((builder) => builder.insert(new vscode.Position(0, 0), '\n')));
      const { document } = await openText('apiVersion: v1\nkind: Service\nmetadata:\n  name: ledger\n');
      const edit = await vscode.commands.executeCommand<vscode.WorkspaceEdit>(
        'vscode.executeDocumentRenameProvider',
        document.uri,
        new vscode.Position(3, 9),
        'books',
      );
      assert.deepEqual(
        edit.get(uri).map(({ newText, range }) => `${range.start.line}: ${newText}`),
        ['1: "books"'],
      );
    } finally {
      await closeEditors();
      await vscode.workspace.fs.delete(uri);
    }
  });

  it("offers the name in a generator's file", async () => {
    const [root] = vscode.workspace.workspaceFolders ?? [];
    assert.ok(root);
    const folder = vscode.Uri.joinPath(root.uri, 'generated');
    const uriOf = (name: string): vscode.Uri => vscode.Uri.joinPath(folder, name);
    const files = {
      'kustomization.yaml': 'resources: [mq.yaml]\nconfigMapGenerator: [{name: a, envs: [worker.env]}]\n',
      'mq.yaml': 'apiVersion: v1\nkind: Service\nmetadata:\n  name: mq\n',
      'worker.env': 'TIMEOUT=5\nURL=amqp://mq.gen.svc:80\n',
      'unused.env': 'URL=amqp://mq.gen.svc:80\n',
    };
    for (const [name, text] of Object.entries(files))
      await vscode.workspace.fs.writeFile(uriOf(name), new TextEncoder().encode(text));
    try {
      for (const name of ['kustomization.yaml', 'mq.yaml']) await vscode.window.showTextDocument(uriOf(name));
      const edit = await vscode.commands.executeCommand<vscode.WorkspaceEdit>(
        'vscode.executeDocumentRenameProvider',
        uriOf('mq.yaml'),
        new vscode.Position(3, 9),
        'broker',
      );
      assert.deepEqual(
        edit
          .get(uriOf('worker.env'))
          .map(({ newText, range: { start } }) => [start.line, start.character, newText]),
        [[1, 11, 'broker']],
      );
      assert.deepEqual(edit.get(uriOf('unused.env')), []);
    } finally {
      await closeEditors();
      await vscode.workspace.fs.delete(folder, { recursive: true });
    }
  });

  it('ignores other YAML files', async () => {
    const { document } = await openText('services:\n  web:\n    image: mongo\n');
    await assert.rejects(
      Promise.resolve(
        vscode.commands.executeCommand('vscode.prepareRename', document.uri, new vscode.Position(1, 3)),
      ),
      /isn't on a name/,
    );
  });
});
