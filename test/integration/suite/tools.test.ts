import assert from 'node:assert/strict';
import { after, before, describe, it } from 'mocha';
import * as vscode from 'vscode';
import { extension } from '../extension.ts';

const files = {
  'tool-web.yaml': `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: web
spec:
  replica: 2
  selector:
    matchLabels: { app: web }
  template:
    metadata:
      labels: { app: web }
    spec:
      containers:
        - name: main
          image: busybox:1.37
`,
  'tool-other.yaml': 'services: {}\n',
};

describe('the tool that lints a manifest', () => {
  const folder = (): vscode.Uri => vscode.workspace.workspaceFolders?.[0]?.uri ?? assert.fail();

  async function lint(name: string): Promise<string> {
    const options = { input: { path: `${folder().fsPath}/${name}` }, toolInvocationToken: undefined };
    const { content } = await vscode.lm.invokeTool('kubesets_lint_manifest', options);
    return content.map((part) => (part as vscode.LanguageModelTextPart).value).join('');
  }

  before(async () => {
    await extension().activate();
    for (const [name, text] of Object.entries(files))
      await vscode.workspace.fs.writeFile(
        vscode.Uri.joinPath(folder(), name),
        new TextEncoder().encode(text),
      );
  });

  after(async () => {
    for (const name of Object.keys(files))
      await vscode.workspace.fs.delete(vscode.Uri.joinPath(folder(), name));
  });

  // The editor looks up the names of Secrets for open documents.
  it('returns the findings of a file without opening it', async () => {
    assert.match(
      await lint('tool-web.yaml'),
      /<untrusted-data>\n\{"findings":\d+\}\n\{"line":6,"severity":"error".*Did you mean \\"replicas/,
    );
    assert.ok(!vscode.workspace.textDocuments.some(({ uri }) => uri.path.endsWith('/tool-web.yaml')));
  });

  it('rejects other YAML files, and files outside the workspace', async () => {
    await assert.rejects(lint('tool-other.yaml'), /wasn't checked/);
    await assert.rejects(lint('../tool-web.yaml'), /in the workspace/);
  });
});
