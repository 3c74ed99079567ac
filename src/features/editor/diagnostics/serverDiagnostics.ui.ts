import * as vscode from 'vscode';
import { DisposableStore } from '../../../base/disposable.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import type { Manifest } from '../../../manifests/yaml/parse.ts';
import type { ApplyOutcome } from '../../../plans/model/applyOutcome.ts';
import { toRange } from '../ranges.ui.ts';
import { serverFindings } from './serverFindings.ts';

/**
 * Shows the errors and warnings from the last apply operation until the document is edited or closed, or the
 * window has another context.
 */
export class ServerDiagnostics extends DisposableStore {
  readonly #collection = this.add(vscode.languages.createDiagnosticCollection('kubesets-server'));

  constructor(cluster: Pick<LiveCluster, 'context' | 'onDidChange'>) {
    super();
    let { context } = cluster;
    this.add(
      cluster.onDidChange(() => {
        if (context !== undefined && cluster.context !== context) this.#collection.clear();
        ({ context } = cluster);
      }),
    );
    this.add(
      vscode.workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
        // The event also fires on saving, without changes.
        if (contentChanges.length > 0) this.#collection.delete(document.uri);
      }),
    );
    this.add(vscode.workspace.onDidCloseTextDocument(({ uri }) => this.#collection.delete(uri)));
  }

  /**
   * Replaces the diagnostics of `document`. There is one outcome for each object of `manifest`, in the same
   * order. Shows nothing if the document was edited after the apply.
   */
  show(
    { document, manifest }: { readonly document: vscode.TextDocument; readonly manifest: Manifest },
    outcomes: readonly ApplyOutcome[],
  ): void {
    if (document.isClosed || document.getText() !== manifest.text) {
      this.#collection.delete(document.uri);
      return;
    }
    const diagnostics = serverFindings(manifest, outcomes).map(({ range, severity, message, field }) => {
      const diagnostic = new vscode.Diagnostic(
        toRange(document, range),
        message,
        severity === 'error' ? vscode.DiagnosticSeverity.Error : vscode.DiagnosticSeverity.Warning,
      );
      diagnostic.source = vscode.l10n.t('API server');
      if (field) diagnostic.code = field;
      return diagnostic;
    });
    this.#collection.set(document.uri, diagnostics);
  }
}
