import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../../../base/disposable.ts';
import { memo } from '../../../base/memo.ts';
import { LineMap } from '../../../base/text.ts';
import type { Clock } from '../../../base/timers.ts';
import type { Finding, Related } from '../../../manifests/lint/rule.ts';
import type { Manifest } from '../../../manifests/yaml/parse.ts';
import { hasManifestLanguage, type Documents } from '../documents.ui.ts';
import { lintSection, versionKey, type Linter } from './linter.ui.ts';
import type { LintStatus } from './lintStatus.ui.ts';
import { rangeIn, toRange } from '../ranges.ui.ts';
import { isSameMistake, redHatErrors } from '../redHatYaml.ui.ts';
import type { WorkspaceManifests } from '../workspaceManifests.ui.ts';
import { ruleUri } from './ruleDocs.ui.ts';

const source = 'Kube Sets';

/** The delay after typing (ms). Findings should appear within 150 ms. */
const pause = 100;

export interface DiagnosticsDeps {
  readonly documents: Documents;
  readonly linter: Linter;
  readonly status: LintStatus;
  readonly workspace: WorkspaceManifests;
  readonly clock: Clock;
}

/** Shows the linter's findings in open manifests shortly after the user stops typing. */
export function registerDiagnostics(deps: DiagnosticsDeps): Disposable {
  const store = new DisposableStore();
  const collection = store.add(vscode.languages.createDiagnosticCollection('kubesets'));
  const round = store.add(new Round(deps, collection));
  const { linter } = deps;
  const everything = (): void => {
    linter.invalidate();
    round.request();
  };
  store.add(
    vscode.workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
      if (contentChanges.length > 0 && hasManifestLanguage(document)) everything();
    }),
  );
  store.add(
    vscode.workspace.onDidOpenTextDocument((document) => {
      if (hasManifestLanguage(document)) everything();
    }),
  );
  store.add(
    vscode.workspace.onDidCloseTextDocument((document) => {
      collection.delete(document.uri);
      if (hasManifestLanguage(document)) everything();
    }),
  );
  store.add(
    vscode.workspace.onDidChangeConfiguration((e) => {
      if (![lintSection, versionKey].some((key) => e.affectsConfiguration(key))) return;
      linter.forget();
      everything();
    }),
  );
  store.add(linter.onDidChange(() => round.request()));
  // This event also follows our own diagnostics, so react only if Red Hat's have changed.
  let seen = '[]';
  store.add(
    vscode.languages.onDidChangeDiagnostics(() => {
      const errors = JSON.stringify(byScreen().flatMap(redHatErrors));
      if (errors !== seen) round.request();
      seen = errors;
    }),
  );
  round.request();
  return store;
}

/** Checks all open manifests, visible ones first, and yields to the event loop after each. */
class Round implements Disposable {
  readonly #deps: DiagnosticsDeps;
  readonly #collection: vscode.DiagnosticCollection;
  readonly #lines = new WeakMap<Manifest, LineMap>();
  #next: Disposable | undefined;

  constructor(deps: DiagnosticsDeps, collection: vscode.DiagnosticCollection) {
    this.#deps = deps;
    this.#collection = collection;
  }

  /** Schedules a check. Cancels any pending or running one. */
  request(): void {
    this.#next?.dispose();
    this.#deps.status.showBusy();
    this.#next = this.#deps.clock.after(pause, () => this.#step(byScreen()));
  }

  #step([document, ...rest]: readonly vscode.TextDocument[]): void {
    if (!document) return;
    this.#show(document);
    if (document === vscode.window.activeTextEditor?.document) this.#deps.status.update();
    this.#next = this.#deps.clock.after(0, () => this.#step(rest));
  }

  #show(document: vscode.TextDocument): void {
    const { documents, linter, workspace } = this.#deps;
    const manifest = documents.get(document);
    if (!manifest) return this.#collection.delete(document.uri);
    if (manifest.documents.some(({ objects }) => objects.length > 0)) workspace.include(document.uri);
    void linter.load(document);
    const shown = redHatErrors(document);
    const findings = linter
      .findings(document)
      .filter((finding) => !shown.some((error) => isSameMistake(document, manifest, finding, error)));
    this.#collection.set(
      document.uri,
      findings.map((finding) => {
        const diagnostic = toDiagnostic(toRange(document, finding.range), finding);
        diagnostic.relatedInformation = (finding.related ?? []).flatMap((related) => this.#related(related));
        return diagnostic;
      }),
    );
  }

  #related({ uri, range, message }: Related): readonly vscode.DiagnosticRelatedInformation[] {
    const manifest = this.#deps.linter.manifestOf(uri);
    if (!manifest) return [];
    const lines = memo(this.#lines, manifest, () => new LineMap(manifest.text));
    const location = rangeIn(lines, range);
    return [
      new vscode.DiagnosticRelatedInformation(new vscode.Location(vscode.Uri.parse(uri), location), message),
    ];
  }

  dispose(): void {
    this.#next?.dispose();
  }
}

function byScreen(): readonly vscode.TextDocument[] {
  const visible = vscode.window.visibleTextEditors.map((editor) => editor.document);
  return [...new Set([...visible, ...vscode.workspace.textDocuments])].filter(hasManifestLanguage);
}

const severities = {
  error: vscode.DiagnosticSeverity.Error,
  warning: vscode.DiagnosticSeverity.Warning,
  info: vscode.DiagnosticSeverity.Information,
  hint: vscode.DiagnosticSeverity.Hint,
} as const;

const tags = {
  unnecessary: vscode.DiagnosticTag.Unnecessary,
  deprecated: vscode.DiagnosticTag.Deprecated,
} as const;

export function toDiagnostic(
  range: vscode.Range,
  finding: Pick<Finding, 'message' | 'severity' | 'code' | 'tags'>,
): vscode.Diagnostic {
  const diagnostic = new vscode.Diagnostic(range, finding.message, severities[finding.severity]);
  diagnostic.source = source;
  diagnostic.code = { value: finding.code, target: ruleUri(finding.code) };
  if (finding.tags) diagnostic.tags = finding.tags.map((tag) => tags[tag]);
  return diagnostic;
}
