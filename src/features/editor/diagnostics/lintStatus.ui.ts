import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../../../base/disposable.ts';
import type { CommandId } from '../../../host/contributions.ts';
import { versionText } from '../../../manifests/schema/versions.ts';
import { largestManifest } from '../documents.ui.ts';
import type { Linter } from './linter.ui.ts';
import { statusOf, type Status } from './statusWords.ts';

const showProblems = 'workbench.actions.view.problems';
const showOutput: CommandId = 'kubesets.showLog';

const severities = {
  information: vscode.LanguageStatusSeverity.Information,
  warning: vscode.LanguageStatusSeverity.Warning,
  error: vscode.LanguageStatusSeverity.Error,
} as const;

const commands: Readonly<Record<Status['opens'], () => vscode.Command>> = {
  problems: () => ({ command: showProblems, title: vscode.l10n.t('Problems') }),
  settings: () => ({
    command: 'workbench.action.openSettings',
    arguments: ['kubesets.lint.enabled'],
    title: vscode.l10n.t('Settings'),
  }),
  log: () => ({ command: showOutput, title: vscode.l10n.t('Show Extension Log') }),
};

/** Shows the number of findings in the language status of manifests. */
export class LintStatus implements Disposable {
  readonly #linter: Linter;
  readonly #store = new DisposableStore();
  #item: vscode.LanguageStatusItem | undefined;
  /** For each document, the version that an incomplete *Fix All* produced. */
  readonly #unfinished = new WeakMap<vscode.TextDocument, number>();

  constructor(linter: Linter) {
    this.#linter = linter;
    this.#store.add(vscode.window.onDidChangeActiveTextEditor(() => this.update()));
  }

  /** Shows that the document is being checked. Cheap enough for each keystroke. */
  showBusy(): void {
    if (this.#item) this.#item.busy = true;
  }

  /** Called when *Fix All* has computed its edit for the current version of the document. */
  fixed(document: vscode.TextDocument, unfinished: boolean): void {
    if (unfinished) this.#unfinished.set(document, document.version + 1);
    else this.#unfinished.delete(document);
  }

  update(): void {
    const document = vscode.window.activeTextEditor?.document;
    const state = document && this.#linter.state(document);
    if (!document || state === undefined || state === 'none') {
      this.#item?.dispose();
      this.#item = undefined;
      return;
    }
    const item = (this.#item ??= createItem());
    const unfinished = document.version <= (this.#unfinished.get(document) ?? -1);
    const findings = state === 'checked' ? this.#linter.findings(document) : [];
    const {
      text,
      detail = '',
      severity,
      opens,
    } = statusOf({
      state,
      findings,
      unfinished,
      largestManifest,
      version: versionText(this.#linter.targetVersion(document)),
    });
    item.busy = state === 'waiting';
    if (text !== undefined) item.text = text;
    item.detail = detail;
    item.severity = severities[severity];
    item.command = commands[opens]();
  }

  dispose(): void {
    this.#item?.dispose();
    this.#store.dispose();
  }
}

function createItem(): vscode.LanguageStatusItem {
  const item = vscode.languages.createLanguageStatusItem('kubesets.findings', { language: 'yaml' });
  item.name = vscode.l10n.t('Kube Sets findings');
  item.text = vscode.l10n.t('Kube Sets: checking');
  return item;
}
