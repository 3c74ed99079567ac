import * as vscode from 'vscode';
import { DisposableStore } from '../base/disposable.ts';
import { withoutIcons } from '../base/visible.ts';
import { type CommandId, planLanguage, planScheme } from '../host/contributions.ts';
import { documentUri } from '../host/documentUri.ts';

export interface PlanTab {
  readonly title: string;
  readonly text: string;
  /** The label of the button that confirms the plan. A preview has no buttons. */
  readonly action: string | undefined;
  readonly isBeside: boolean;
}

interface OpenPlan extends PlanTab {
  answer(isConfirmed: boolean): void;
}

/** The tabs of *Show Plan*. A tab has buttons only while its command waits for the answer. */
export class PlanTabs extends DisposableStore {
  readonly #byUri = new Map<string, OpenPlan>();
  readonly #ended = this.add(new vscode.EventEmitter<vscode.Uri>());

  constructor() {
    super();
    this.add(
      vscode.workspace.registerTextDocumentContentProvider(planScheme, {
        onDidChange: this.#ended.event,
        provideTextDocumentContent: (uri) =>
          this.#byUri.get(String(uri))?.text ??
          vscode.l10n.t('This plan has been closed. To see a current plan, run the command again.'),
      }),
    );
    this.add(
      vscode.languages.registerCodeLensProvider(
        { scheme: planScheme },
        { provideCodeLenses: ({ uri }) => this.#lenses(uri) },
      ),
    );
  }

  /** Opens a plan, and returns whether the user confirms it. Closing its tab cancels it. */
  async ask(tab: PlanTab): Promise<boolean> {
    // VS Code can restore the tabs of earlier windows, so a counter wouldn't be unique.
    const uri = documentUri(planScheme, `/${tab.title}`, crypto.randomUUID());
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const listeners = new DisposableStore();
    this.#byUri.set(String(uri), { ...tab, answer: resolve });
    this.#updateMenus();
    try {
      const plainText = await vscode.workspace.openTextDocument(uri);
      const document = await vscode.languages.setTextDocumentLanguage(plainText, planLanguage);
      const viewColumn = tab.isBeside ? vscode.ViewColumn.Beside : vscode.ViewColumn.Active;
      await vscode.window.showTextDocument(document, { preview: false, viewColumn });
      const cancelIfClosed = (): void => {
        if (findTabs(uri).length === 0) resolve(false);
      };
      listeners.add(vscode.window.tabGroups.onDidChangeTabs(cancelIfClosed));
      listeners.add(vscode.window.tabGroups.onDidChangeTabGroups(cancelIfClosed));
      return await promise;
    } finally {
      listeners.dispose();
      this.#byUri.delete(String(uri));
      this.#updateMenus();
      await vscode.window.tabGroups.close(findTabs(uri));
      // VS Code keeps the document for a while, and shows it again for Reopen Closed Editor.
      this.#ended.fire(uri);
    }
  }

  /** Answers the plan of a button. The palette passes no URI, and means the active tab. */
  answer(uri: unknown, isConfirmed: boolean): void {
    const meant = uri instanceof vscode.Uri ? uri : uriOf(vscode.window.tabGroups.activeTabGroup.activeTab);
    const plan = this.#byUri.get(String(meant));
    if (plan?.action !== undefined) plan.answer(isConfirmed);
  }

  #lenses(uri: vscode.Uri): vscode.CodeLens[] {
    const action = this.#byUri.get(String(uri))?.action;
    if (action === undefined) return [];
    const lens = (command: CommandId, title: string) =>
      new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), { command, title, arguments: [uri] });
    return [
      lens('kubesets.confirmPlan', `$(check) ${withoutIcons(action)}`),
      lens('kubesets.cancelPlan', vscode.l10n.t('Cancel')),
    ];
  }

  #updateMenus(): void {
    const uris = [...this.#byUri].flatMap(([uri, { action }]) => (action === undefined ? [] : uri));
    void vscode.commands.executeCommand('setContext', 'kubesets.unansweredPlans', uris);
  }
}

function uriOf(tab: vscode.Tab | undefined): vscode.Uri | undefined {
  return tab?.input instanceof vscode.TabInputText ? tab.input.uri : undefined;
}

function findTabs(uri: vscode.Uri): readonly vscode.Tab[] {
  const all = vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs);
  return all.filter((tab) => String(uriOf(tab)) === String(uri));
}

export function confirmOpenPlan({ planTabs }: { readonly planTabs: PlanTabs }, uri?: unknown): void {
  planTabs.answer(uri, true);
}

export function cancelOpenPlan({ planTabs }: { readonly planTabs: PlanTabs }, uri?: unknown): void {
  planTabs.answer(uri, false);
}
