import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'mocha';
import * as vscode from 'vscode';
import { ServerDiagnostics } from '../../../src/features/editor/diagnostics/serverDiagnostics.ui.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { catalogue } from '../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { allAnswers } from '../../support/answers.ts';
import { openText } from '../../support/openText.ts';
import { closeEditors, extension, idle, until } from '../extension.ts';

const random = (count: number): Uint8Array => crypto.getRandomValues(new Uint8Array(count));

const broken = `apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
spec:
  selector:
    matchLabels:
      app: agent
  template:
    metadata:
      labels:
        app: agent
    spec:
      containers:
        - name: agent
          image: agent:1
          ports:
            - containerPort: 8080
          volumeMounts:
            - name: loggs
              mountPath: /logs
      volumes:
        - name: logs
          emptyDir: {}
`;

/** Returns the extension's current diagnostics, without hints. */
function shown({ uri }: vscode.TextDocument): readonly vscode.Diagnostic[] {
  return vscode.languages
    .getDiagnostics(uri)
    .filter(({ source, severity }) => source === 'Kube Sets' && severity < vscode.DiagnosticSeverity.Hint);
}

/**
 * Waits for the linter, asserts that the codes of its diagnostics satisfy `expected`, and returns the
 * diagnostics.
 */
async function diagnostics(
  document: vscode.TextDocument,
  expected: (codes: readonly string[]) => boolean = () => true,
): Promise<readonly vscode.Diagnostic[]> {
  await idle();
  const codes = shown(document).map(codeOf);
  assert.ok(expected(codes), JSON.stringify(codes));
  return shown(document);
}

function codeOf({ code }: vscode.Diagnostic): string {
  return String(typeof code === 'object' ? code.value : code);
}

async function actionsAt(
  document: vscode.TextDocument,
  marker: string,
  kind?: vscode.CodeActionKind,
): Promise<readonly vscode.CodeAction[]> {
  const position = document.positionAt(document.getText().indexOf(marker));
  return vscode.commands.executeCommand(
    'vscode.executeCodeActionProvider',
    document.uri,
    new vscode.Range(position, position),
    kind?.value,
    20,
  );
}

describe('the editor', () => {
  before(async () => {
    await extension().activate();
  });

  afterEach(closeEditors);

  it('shows a finding and clears it when it is fixed', async () => {
    const { document } = await openText(broken);
    const [finding] = await diagnostics(document, (codes) => codes.includes('mount-without-volume'));
    assert.ok(finding);
    assert.equal(document.getText(finding.range), 'loggs');
    assert.ok(typeof finding.code === 'object', 'the code leads to its documentation');
    const edit = new vscode.WorkspaceEdit();
    edit.replace(document.uri, finding.range, 'logs');
    await vscode.workspace.applyEdit(edit);
    await diagnostics(document, (codes) => !codes.includes('mount-without-volume'));
  });

  it('offers quick fixes, the most likely one first', async () => {
    const { document } = await openText(broken);
    await diagnostics(document, (codes) => codes.length > 0);
    const fixes = await actionsAt(document, 'loggs', vscode.CodeActionKind.QuickFix);
    assert.deepEqual(
      fixes.slice(-2).map(({ title }) => title),
      ['Ignore mount-without-volume for this line', 'Ignore mount-without-volume in this file'],
    );
    assert.ok(fixes[0]?.edit);
    await vscode.workspace.applyEdit(fixes[0].edit);
    await diagnostics(document, (codes) => codes.length === 0);
    assert.equal(document.getText(), broken.replace('loggs', 'logs'));
  });

  it('fixes all findings that have a safe fix, and no others', async () => {
    const { document } = await openText(broken.replace('8080', '"8080"'));
    await diagnostics(document, (codes) => codes.length > 0);
    const kind = vscode.CodeActionKind.SourceFixAll.append('kubesets');
    const [action] = await actionsAt(document, 'kind', kind);
    assert.ok(action?.edit);
    await vscode.workspace.applyEdit(action.edit);
    assert.equal(document.getText(), broken);
  });

  it('offers the commands of a workload even without a cluster', async () => {
    const { document } = await openText(broken);
    const port = (await actionsAt(document, '8080')).map(({ title }) => title);
    const set = (await actionsAt(document, 'kind')).map(({ title }) => title);
    assert.deepEqual(
      port.filter((title) => title.includes('Forward')),
      ['Forward Port 8080 of agent…'],
    );
    for (const title of ['Port Forward to a Pod of agent…', 'Delete Pod…', 'Show Pod Logs…'])
      assert.ok(set.includes(title), set.join(' | '));
  });

  it('ignores other YAML files', async () => {
    const { document } = await openText('services:\n  web:\n    image: x\n');
    await idle();
    assert.deepEqual(vscode.languages.getDiagnostics(document.uri), []);
    assert.deepEqual(await actionsAt(document, 'web'), []);
  });

  for (const system of catalogue()) {
    for (const answers of allAnswers(system)) {
      it(`opens the scaffold ${system.id} ${JSON.stringify(answers)} without problems`, async () => {
        const editor = await openText(scaffold(system, answers, random).text);
        // Ignore info-level findings, such as reminders that the user must provide a Secret.
        const problems = (await diagnostics(editor.document)).filter(
          ({ severity }) => severity <= vscode.DiagnosticSeverity.Warning,
        );
        assert.deepEqual(problems, []);
      });
    }
  }

  it('suggests snippets for whole objects only where one can start, and for parts only in manifests', async () => {
    const offered = async (text: string): Promise<readonly string[]> => {
      const { document } = await openText(text);
      const list = await vscode.commands.executeCommand<vscode.CompletionList>(
        'vscode.executeCompletionItemProvider',
        document.uri,
        document.positionAt(text.length),
      );
      return list.items.map(({ label }) => (typeof label === 'string' ? label : label.label));
    };
    const empty = await offered('k8s-');
    for (const label of ['StatefulSet', 'DaemonSet', 'Namespace', 'Service', 'Headless Service'])
      assert.equal(empty.filter((other) => other === label).length, 1, empty.join(' | '));
    assert.ok(!(await offered('services:\n  web:\n    k8s-')).includes('k8s-probes'));
    const template = await offered('kind: Pod\nmetadata:\n  name: {{ .Release.Name }}\nspec:\n  k8s-');
    assert.ok(template.includes('k8s-tolerations'), template.join(' | '));
    const nested = await offered('apiVersion: v1\nkind: Pod\nspec:\n  k8s-');
    assert.ok(nested.includes('k8s-tolerations'), nested.join(' | '));
    for (const label of ['StatefulSet', 'k8s-statefulset', 'k8s-namespace'])
      assert.ok(!nested.includes(label), label);
  });

  it("leaves a Helm extension's language to its files, and has snippets for them", async () => {
    const file = vscode.Uri.joinPath(vscode.workspace.workspaceFolders![0]!.uri, 'fake-helm/set.yaml');
    await vscode.workspace.fs.writeFile(file, new Uint8Array());
    const { document } = await vscode.window.showTextDocument(file);
    assert.equal(document.languageId, 'helm');
    await vscode.commands.executeCommand('editor.action.insertSnippet', { name: 'Kubernetes StatefulSet' });
    await until('the snippet', () => document.getText().includes('kind: StatefulSet'));
    await vscode.commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
  });

  it('finds a Service in a new file of the workspace', async () => {
    const set = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  serviceName: db-elsewhere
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
          image: db:1
          args: [db-0.db-elsewhere]
`;
    const service = `apiVersion: v1
kind: Service
metadata:
  name: db-elsewhere
spec:
  clusterIP: None
  selector:
    app: db
  ports:
    - port: 1
`;
    const folder = vscode.workspace.workspaceFolders?.[0];
    assert.ok(folder);
    const file = vscode.Uri.joinPath(folder.uri, 'db-elsewhere.yaml');
    const { document } = await openText(set);
    await diagnostics(document, (codes) => codes.includes('reference-missing'));
    // The idle signal doesn't cover VS Code's file watcher.
    const isMissing = (): boolean => shown(document).map(codeOf).includes('reference-missing');
    try {
      await vscode.workspace.fs.writeFile(file, new TextEncoder().encode(service));
      await until('the Service is found', () => !isMissing());
    } finally {
      await vscode.workspace.fs.delete(file);
    }
    await until('the Service is missing again', isMissing);
  });

  it('shows server errors until the text or the context changes', async () => {
    const changed = new vscode.EventEmitter<void>();
    const cluster = { context: 'test', onDidChange: changed.event };
    const server = new ServerDiagnostics(cluster);
    try {
      const { document } = await openText(broken);
      const manifest = parse(document.getText());
      const causes = [{ field: 'spec.template.spec.containers[0].image', message: 'no such thing' }];
      const outcome = { type: 'failed', error: { code: 'invalid', message: 'refused' }, causes } as const;
      const marked = (): readonly string[] =>
        vscode.languages
          .getDiagnostics(document.uri)
          .filter(({ message }) => message === 'no such thing')
          .map(({ range }) => document.getText(range));
      server.show({ document, manifest }, [outcome]);
      changed.fire();
      assert.deepEqual(marked(), ['agent:1']);
      cluster.context = 'prod';
      changed.fire();
      assert.deepEqual(marked(), []);
      server.show({ document, manifest }, [outcome]);
      const edit = new vscode.WorkspaceEdit();
      edit.insert(document.uri, new vscode.Position(0, 0), '# changed\n');
      await vscode.workspace.applyEdit(edit);
      assert.deepEqual(marked(), []);
      server.show({ document, manifest }, [outcome]);
      assert.deepEqual(marked(), []);
    } finally {
      server.dispose();
    }
  });

  describe('settings', () => {
    const settings = (): vscode.WorkspaceConfiguration => vscode.workspace.getConfiguration('kubesets.lint');

    after(async () => {
      await settings().update('enabled', undefined, true);
      await settings().update('severity', undefined, true);
    });

    it('change the severity of a rule and turn off rules', async () => {
      const { document } = await openText(broken);
      await diagnostics(document, (codes) => codes.includes('mount-without-volume'));
      await settings().update('severity', { 'mount-without-volume': 'hint' }, true);
      const severity = (): unknown =>
        vscode.languages.getDiagnostics(document.uri).find((d) => codeOf(d) === 'mount-without-volume')
          ?.severity;
      await diagnostics(document, () => severity() === vscode.DiagnosticSeverity.Hint);
      await settings().update('severity', { 'mount-without-volume': 'off' }, true);
      await diagnostics(document, (codes) => !codes.includes('mount-without-volume'));
      await settings().update('severity', undefined, true);
      await diagnostics(document, (codes) => codes.includes('mount-without-volume'));
      await settings().update('enabled', false, true);
      await diagnostics(document, (codes) => codes.length === 0);
    });
  });
});
