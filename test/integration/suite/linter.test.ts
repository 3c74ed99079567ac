import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { after, afterEach, before, describe, it } from 'mocha';
import * as vscode from 'vscode';
import {
  registerDiagnostics,
  type DiagnosticsDeps,
} from '../../../src/features/editor/diagnostics/diagnostics.ui.ts';
import { largestManifest } from '../../../src/features/editor/documents.ui.ts';
import { openText } from '../../support/openText.ts';
import { FakeClock } from '../../unit/fakeClock.ts';
import { closeEditors, extension, idle, until } from '../extension.ts';

const good = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  serviceName: db
  podManagementPolicy: OrderedReady
  selector:
    matchLabels:
      app: db
  template:
    metadata:
      labels:
        app: db
    spec:
      containers:
        - name: db
          image: registry.example/db:1.0.1
          volumeMounts:
            - name: data
              mountPath: /data
      volumes:
        - name: data
          emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  clusterIP: None
  selector:
    app: db
  ports:
    - port: 1
`;
const broken = good.replace('- name: data\n              mountPath', '- name: dat\n              mountPath');

const shown = ({ uri }: vscode.TextDocument): readonly vscode.Diagnostic[] =>
  vscode.languages.getDiagnostics(uri).filter(({ source }) => source === 'Kube Sets');

const codes = (document: vscode.TextDocument): readonly string[] =>
  shown(document).map(({ code }) => String(typeof code === 'object' ? code.value : code));

async function replace(document: vscode.TextDocument, from: string, to: string): Promise<void> {
  const at = document.getText().indexOf(from);
  assert.ok(at >= 0, `${from} is not there: ${document.getText()}`);
  const edit = new vscode.WorkspaceEdit();
  const range = new vscode.Range(document.positionAt(at), document.positionAt(at + from.length));
  edit.replace(document.uri, range, to);
  await vscode.workspace.applyEdit(edit);
}

/**
 * Waits until VS Code runs actions on save. It registers all of them together, some time after it has
 * started, so this function tries one that doesn't involve Kube Sets.
 */
async function afterSaveActionsAreRegistered(folder: string): Promise<void> {
  const file = join(folder, 'probe.txt');
  await writeFile(file, 'x');
  const document = await vscode.workspace.openTextDocument(file);
  const settings = vscode.workspace.getConfiguration('files');
  await settings.update('insertFinalNewline', true, true);
  try {
    await until('a final newline', async () => {
      await replace(document, 'x', 'xx');
      await document.save();
      return document.lineCount > 1;
    });
  } finally {
    await settings.update('insertFinalNewline', undefined, true);
  }
}

describe('the linter in the editor', () => {
  const temp: string[] = [];
  const folder = async (): Promise<string> => {
    const made = await mkdtemp(join(tmpdir(), 'kube-sets-linter-'));
    temp.push(made);
    return made;
  };

  before(async () => {
    await extension().activate();
  });

  afterEach(closeEditors);

  after(() => Promise.all(temp.map((made) => rm(made, { recursive: true, force: true, maxRetries: 5 }))));

  it("doesn't check the files of a Kluctl project", async () => {
    const [project, other] = [await folder(), await folder()];
    await writeFile(join(project, '.kluctl.yaml'), 'targets: [{name: lab}]\n');
    await mkdir(join(project, 'app'));
    const open = async (path: string): Promise<vscode.TextDocument> => {
      await writeFile(path, broken);
      return (await vscode.window.showTextDocument(vscode.Uri.file(path), { preview: false })).document;
    };
    const inside = await open(join(project, 'app', 'db.yaml'));
    const outside = await open(join(other, 'db.yaml'));
    await until('the finding', () => codes(outside).includes('mount-without-volume'));
    await idle();
    assert.deepEqual(codes(inside), []);
  });

  it('keeps findings while a document has syntax errors', async () => {
    const { document } = await openText(broken);
    await until('the finding', () => codes(document).includes('mount-without-volume'));
    const seen: string[] = [];
    const listener = vscode.languages.onDidChangeDiagnostics(({ uris }) => {
      if (uris.some((uri) => uri.toString() === document.uri.toString()))
        seen.push(codes(document).join(' '));
    });
    try {
      await replace(document, '  serviceName: db\n', '  serviceName: db\n  replicas: [\n');
      await until('the syntax error', () => codes(document).includes('yaml-syntax'));
      assert.ok(codes(document).includes('mount-without-volume'), codes(document).join(' '));
      const kept = shown(document).find(
        ({ code }) => typeof code === 'object' && code.value === 'mount-without-volume',
      );
      assert.equal(kept && document.getText(kept.range), 'dat');
      await replace(document, 'replicas: [', 'replicas: 1');
      await until('no syntax error', () => !codes(document).includes('yaml-syntax'));
      assert.ok(
        seen.every((one) => one.includes('mount-without-volume')),
        seen.join(' | '),
      );
    } finally {
      listener.dispose();
    }
  });

  it("shows a fix's caution in the lightbulb menu", async () => {
    const env = 'env: [{name: A, value: a}, {name: A, value: b}]\n          volumeMounts:';
    const { document } = await openText(good.replace('volumeMounts:', env));
    await until('the finding', () => codes(document).includes('env-duplicate'));
    const actions = await vscode.commands.executeCommand<vscode.CodeAction[]>(
      'vscode.executeCodeActionProvider',
      document.uri,
      new vscode.Range(0, 0, document.lineCount, 0),
    );
    const titles = actions.map(({ title }) => title);
    assert.ok(titles.includes('Remove this item (can disturb a running workload)'), titles.join(' | '));
  });

  it('checks a plain manifest that has the language helm', async () => {
    const { document } = await openText(broken, 'helm');
    await until('the finding', () => codes(document).includes('mount-without-volume'));
  });

  it('checks a document 100 ms after the last keystroke', async () => {
    const { document } = await openText(good);
    const clock = new FakeClock();
    const checked: vscode.TextDocument[] = [];
    const nothing = (): void => undefined;
    const fakes = {
      clock,
      documents: { get: (one: vscode.TextDocument) => void checked.push(one) },
      linter: { invalidate: nothing, onDidChange: new vscode.EventEmitter().event },
      status: { showBusy: nothing, update: nothing },
    };
    const diagnostics = registerDiagnostics(fakes as unknown as DiagnosticsDeps);
    try {
      for (const port of [1, 2]) {
        await replace(document, `port: ${port}`, `port: ${port + 1}`);
        clock.advance(99);
        assert.equal(checked.length, 0);
      }
      clock.advance(1);
      assert.ok(checked.includes(document));
    } finally {
      diagnostics.dispose();
    }
  });

  it('skips a file while it is too large', async () => {
    const comment = `# ${'x'.repeat(98)}\n`;
    const { document } = await openText(comment.repeat(Math.ceil(largestManifest / comment.length)) + broken);
    await idle();
    assert.deepEqual(codes(document), []);
    const half = new vscode.Range(0, 0, 5000, 0);
    const edit = new vscode.WorkspaceEdit();
    edit.delete(document.uri, half);
    await vscode.workspace.applyEdit(edit);
    await until('findings', () => codes(document).includes('mount-without-volume'));
  });

  it('tags unused and deprecated fields', async () => {
    const { document } = await openText(
      good.replace('volumeMounts:', 'env: [{name: A}, {name: A}]\n          volumeMounts:'),
    );
    await until('a tag', () =>
      shown(document).some(({ tags }) => tags?.includes(vscode.DiagnosticTag.Unnecessary)),
    );
    await replace(document, '      containers:\n', '      serviceAccount: db\n      containers:\n');
    await until('a tag', () =>
      shown(document).some(({ tags }) => tags?.includes(vscode.DiagnosticTag.Deprecated)),
    );
  });

  it('fixes all on save', async () => {
    await afterSaveActionsAreRegistered(await folder());
    const file = join(await folder(), 'set.yaml');
    await writeFile(file, good.replace('mountPath', 'mountpath'));
    const settings = vscode.workspace.getConfiguration('editor', { languageId: 'yaml' });
    await settings.update('codeActionsOnSave', { 'source.fixAll.kubesets': 'explicit' }, true, true);
    try {
      const document = await vscode.workspace.openTextDocument(file);
      await vscode.window.showTextDocument(document);
      await until('the finding', () => codes(document).includes('unknown-field'));
      await replace(document, 'kind: StatefulSet\n', 'kind: StatefulSet # typed\n');
      await document.save();
      assert.ok(!document.getText().includes('mountpath'), document.getText());
      assert.equal(document.isDirty, false);
    } finally {
      await settings.update('codeActionsOnSave', undefined, true, true);
    }
  });

  it('compares a file with its last commit', async () => {
    assert.ok(vscode.extensions.getExtension('vscode.git'), 'the Git extension is installed');
    const where = await folder();
    const run = async (...args: readonly string[]): Promise<void> => {
      const who = [
        '-c',
        'user.name=test',
        '-c',
        'user.email=test@example.invalid',
        '-c',
        'commit.gpgsign=false',
      ];
      await promisify(execFile)('git', [...who, ...args], { cwd: where });
    };
    const file = join(where, 'set.yaml');
    await writeFile(file, good);
    await run('init', '--initial-branch=main', '.');
    const settings = vscode.workspace.getConfiguration('git');
    await settings.update('enabled', true, true);
    try {
      await until('Git', async () => (await vscode.commands.getCommands()).includes('git.openRepository'));
      await vscode.commands.executeCommand('git.openRepository', where);
      const document = await vscode.workspace.openTextDocument(file);
      await vscode.window.showTextDocument(document);
      await replace(document, 'OrderedReady', 'Parallel');
      const changed = (): boolean => codes(document).includes('immutable-field');
      await idle();
      assert.equal(changed(), false, 'nothing is committed yet');
      await document.save();
      await writeFile(file, good);
      await run('add', '.');
      await run('commit', '-qm', 'first');
      await vscode.commands.executeCommand('workbench.action.files.revert');
      await vscode.commands.executeCommand('git.refresh');
      await replace(document, 'OrderedReady', 'Parallel');
      await until('the finding', changed);
      await document.save();
      // VS Code may refuse to save, because the file was also written from outside.
      await writeFile(file, document.getText());
      await run('commit', '-qam', 'second');
      await vscode.commands.executeCommand('git.refresh');
      await until('no finding', () => !changed());
    } finally {
      await settings.update('enabled', undefined, true);
    }
  });
});
