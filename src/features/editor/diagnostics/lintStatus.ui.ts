import * as vscode from 'vscode';
import { DisposableStore } from '../../../base/disposable.ts';
import { withoutLinks } from '../../../base/visible.ts';
import type { CommandId } from '../../../host/contributions.ts';
import { versionText } from '../../../manifests/schema/versions.ts';
import { largestManifest, manifestLanguages } from '../documents.ui.ts';
import type { RenderingsLoader } from '../render/register.ui.ts';
import type { Linter } from './linter.ui.ts';
import { describeCheck, type Status } from './statusText.ts';

const showProblems = 'workbench.actions.view.problems';
const showOutput: CommandId = 'kubesets.showLog';
const checkValues: CommandId = 'kubesets.checkValues';

const severities = {
  information: vscode.LanguageStatusSeverity.Information,
  warning: vscode.LanguageStatusSeverity.Warning,
  error: vscode.LanguageStatusSeverity.Error,
} as const;

const commands: Readonly<Record<Status['opens'], () => vscode.Command>> = {
  problems: () => ({ command: showProblems, title: vscode.l10n.t('Problems') }),
  settings: () => ({
    command: 'workbench.action.openSettings',
    arguments: ['kubesets.lint'],
    title: vscode.l10n.t('Settings'),
  }),
  values: () => ({ command: checkValues, title: vscode.l10n.t('Check Chart Values') }),
  log: () => ({ command: showOutput, title: vscode.l10n.t('Show Extension Log') }),
};

/** Shows in the language status how the active file is checked, and the number of its findings. */
export class LintStatus extends DisposableStore {
  readonly #linter: Linter;
  readonly #renderings: RenderingsLoader;
  #item: vscode.LanguageStatusItem | undefined;
  /** For each document, the version that an incomplete *Fix All* produced. */
  readonly #unfinished = new WeakMap<vscode.TextDocument, number>();

  constructor(linter: Linter, renderings: RenderingsLoader) {
    super();
    this.#renderings = renderings;
    this.#linter = linter;
    this.add(vscode.window.onDidChangeActiveTextEditor(() => this.update()));
    this.add(renderings.onDidChange(() => this.update()));
    this.add({ dispose: () => this.#item?.dispose() });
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
    const status = document && this.#statusOf(document);
    if (!status) {
      this.#item?.dispose();
      this.#item = undefined;
      return;
    }
    const item = (this.#item ??= createItem());
    item.busy = status.text === undefined;
    if (status.text !== undefined) item.text = status.text;
    item.detail = withoutLinks(status.detail ?? '');
    item.severity = severities[status.severity];
    item.command = commands[status.opens]();
  }

  #statusOf(document: vscode.TextDocument): Status | undefined {
    const state = this.#linter.state(document);
    const unfinished = document.version <= (this.#unfinished.get(document) ?? -1);
    const findings = state === 'checked' ? this.#linter.findings(document) : [];
    const isUrgent = unfinished || ['off', 'kluctl', 'failed', 'waiting'].includes(state);
    const rendered = isUrgent ? undefined : this.#renderings.loaded?.statusOf(document, findings);
    if (rendered || state === 'none') return rendered;
    const omissions = this.#linter.omissions(document);
    const version = versionText(this.#linter.targetVersion(document));
    return describeCheck({ state, findings, unfinished, omissions, largestManifest, version });
  }
}

function createItem(): vscode.LanguageStatusItem {
  const item = vscode.languages.createLanguageStatusItem('kubesets.findings', manifestLanguages);
  item.name = vscode.l10n.t('Kube Sets findings');
  item.text = vscode.l10n.t('Kube Sets: checking');
  return item;
}
