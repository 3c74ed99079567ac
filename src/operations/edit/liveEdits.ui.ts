import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { withoutIcons, withoutLinks } from '../../base/visible.ts';
import { type CommandId, editLanguage, editScheme } from '../../host/contributions.ts';
import { documentUri } from '../../host/documentUri.ts';
import type { EditedRef } from './protocol.ts';

/** The document in which the user edits a live set or ConfigMap. */
export interface LiveEdit {
  readonly id: string;
  readonly set: EditedRef;
  readonly contextLabel: string;
  /** The YAML before the user's changes. Only their text replaces it, so Undo can't revert other changes. */
  readonly base: string;
  /** In ms since 1970. */
  readonly openedAt: number;
  /** The ID of the edit that has the user's text from before a reload. */
  readonly replaces?: string;
}

/**
 * The file system of live edits. A file has the text that is applied, and the user's changes exist only in
 * its document. So VS Code marks them as unsaved, and asks before it discards them.
 *
 * A save by the user runs *Apply Changes*, and fails unless that succeeds. Ctrl+S is bound directly to that
 * command, so that a canceled plan isn't reported as a failed save.
 *
 * A set can contain passwords, so its text is kept only in memory, and only while an editor shows it.
 */
export class LiveEdits implements vscode.FileSystemProvider, Disposable {
  readonly #edits = new Map<string, LiveEdit>();
  readonly #store = new DisposableStore();
  readonly onDidChangeFile = this.#store.add(new vscode.EventEmitter<vscode.FileChangeEvent[]>()).event;
  /** The IDs of the edits whose current save the user has started. */
  readonly #savedByUser = new Set<string>();
  /** The IDs of the edits that {@link markSaved} is saving. */
  readonly #settled = new Set<string>();

  constructor() {
    // VS Code restores the editors of the previous window. Only unsaved ones still have their text.
    void vscode.window.tabGroups.close(allTabs().filter((tab) => editIdsIn(tab).length > 0 && !tab.isDirty));
    const subscriptions = [
      vscode.workspace.registerFileSystemProvider(editScheme, this, { isCaseSensitive: true }),
      vscode.workspace.onWillSaveTextDocument(({ document: { uri }, reason }) => {
        if (uri.scheme !== editScheme) return;
        if (reason === vscode.TextDocumentSaveReason.Manual) this.#savedByUser.add(uri.query);
        else this.#savedByUser.delete(uri.query);
      }),
      vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
        for (const id of closed.flatMap(editIdsIn)) this.#forgetIfClosed(id);
      }),
      vscode.languages.registerCodeLensProvider(
        { scheme: editScheme },
        { provideCodeLenses: (document) => this.#lenses(document) },
      ),
    ];
    for (const subscription of subscriptions) this.#store.add(subscription);
  }

  get(uri: vscode.Uri | undefined): LiveEdit | undefined {
    return uri?.scheme === editScheme ? this.#edits.get(uri.query) : undefined;
  }

  /** Returns the open edits of a set and of its predecessors with the same name, the newest first. */
  of({ context, clusterId, kind, namespace, name }: EditedRef): readonly LiveEdit[] {
    return [...this.#edits.values()]
      .filter((edit) => findTabs(edit).length > 0)
      .filter(({ set }) => set.context === context && set.clusterId === clusterId)
      .filter(({ set }) => set.kind === kind && set.namespace === namespace && set.name === name)
      .sort((a, b) => b.openedAt - a.openedAt);
  }

  put(edit: LiveEdit): void {
    this.#edits.set(edit.id, edit);
  }

  /**
   * Makes the text of a document the base of its edit, so that the editor closes without a question.
   * Resolves only after a save that is already running has ended.
   */
  async markSaved(edit: LiveEdit, document: vscode.TextDocument): Promise<void> {
    this.put({ ...edit, base: document.getText() });
    if (!document.isDirty) return;
    this.#settled.add(edit.id);
    try {
      await document.save();
    } finally {
      this.#settled.delete(edit.id);
    }
  }

  #forgetIfClosed(id: string): void {
    if (allTabs().flatMap(editIdsIn).includes(id)) return;
    this.#edits.delete(id);
    // VS Code keeps a closed document and its findings for minutes.
    const document = vscode.workspace.textDocuments.find(({ uri }) => uri.query === id);
    if (document) void vscode.languages.setTextDocumentLanguage(document, 'plaintext');
  }

  #lenses(document: vscode.TextDocument): vscode.CodeLens[] {
    const edit = this.get(document.uri);
    if (!edit) return [];
    const lens = (command: CommandId, title: string): vscode.CodeLens =>
      new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), {
        command,
        title: withoutIcons(title),
        arguments: [document.uri],
      });
    const reload = lens('kubesets.reloadEdit', vscode.l10n.t('Reload from Cluster'));
    if (document.getText() === edit.base) return [reload];
    return [lens('kubesets.applyEdit', vscode.l10n.t('Apply Changes to {0}…', edit.contextLabel)), reload];
  }

  #existing(uri: vscode.Uri): LiveEdit {
    const edit = this.get(uri);
    if (edit && uriOf(edit).path === uri.path) return edit;
    throw vscode.FileSystemError.FileNotFound(uri);
  }

  stat(uri: vscode.Uri): vscode.FileStat {
    const { openedAt } = this.#existing(uri);
    return { type: vscode.FileType.File, ctime: 0, mtime: openedAt, size: this.readFile(uri).length };
  }

  readFile(uri: vscode.Uri): Uint8Array {
    return new TextEncoder().encode(this.#existing(uri).base);
  }

  async writeFile(uri: vscode.Uri): Promise<void> {
    const { id, contextLabel } = this.#existing(uri);
    const isByUser = this.#savedByUser.delete(id);
    if (this.#settled.has(id)) return;
    if (isByUser && (await vscode.commands.executeCommand('kubesets.applyEdit', uri))) return;
    const message = vscode.l10n.t("Your changes haven't been applied to {0}.", contextLabel);
    throw vscode.FileSystemError.Unavailable(withoutLinks(message));
  }

  readonly watch = () => vscode.Disposable.from();
  readonly readDirectory = () => [];
  readonly createDirectory = unsupported;
  readonly delete = unsupported;
  readonly rename = unsupported;

  dispose(): void {
    this.#store.dispose();
  }
}

export function uriOf({ id, set, contextLabel }: LiveEdit): vscode.Uri {
  const suffix = set.kind === 'ConfigMap' ? 'live ConfigMap' : 'live';
  const path = `/${contextLabel.replaceAll('/', '-')}/${set.namespace}/${set.name} (${suffix}).yaml`;
  return documentUri(editScheme, path, id);
}

export async function openDocument(edit: LiveEdit): Promise<vscode.TextDocument> {
  const document = await vscode.workspace.openTextDocument(uriOf(edit));
  return vscode.languages.setTextDocumentLanguage(document, editLanguage);
}

/** Returns whether an edit has text that isn't applied. */
export function hasChanges(edit: LiveEdit): boolean {
  return edit.replaces !== undefined || findTabs(edit).some(({ isDirty }) => isDirty);
}

export function findTabs({ id }: LiveEdit): readonly vscode.Tab[] {
  return allTabs().filter((tab) => editIdsIn(tab).at(-1) === id);
}

function allTabs(): readonly vscode.Tab[] {
  return vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs);
}

/** Returns the edits that a tab shows, from left to right. */
function editIdsIn({ input }: vscode.Tab): readonly string[] {
  const sides = input instanceof vscode.TabInputTextDiff ? [input.original, input.modified] : [];
  const uris = input instanceof vscode.TabInputText ? [input.uri] : sides;
  return uris.filter(({ scheme }) => scheme === editScheme).map(({ query }) => query);
}

/** VS Code also gets here if it saves an editor of the previous window. */
function unsupported(): never {
  throw vscode.FileSystemError.Unavailable(vscode.l10n.t('Run Edit Workload again.'));
}
