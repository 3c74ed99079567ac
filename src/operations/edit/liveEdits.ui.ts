import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { decodeText } from '../../base/text.ts';
import { withoutIcons } from '../../base/visible.ts';
import { type CommandId, editScheme } from '../../host/contributions.ts';
import { documentUri } from '../../host/documentUri.ts';
import type { EditedRef } from './protocol.ts';

/** The document in which the user edits a live set or ConfigMap. */
export interface LiveEdit {
  readonly id: string;
  readonly set: EditedRef;
  readonly contextLabel: string;
  /** The YAML before the user's changes. Only their text replaces it, so Undo can't revert other changes. */
  readonly base: string;
  /** The saved text. */
  readonly text: string;
  /** In ms since 1970. */
  readonly savedAt: number;
  /** The ID of the edit that has the user's text from before a reload. */
  readonly replaces?: string;
}

/**
 * The file system of live edits. A set can contain passwords, so the text is kept only in memory, and only
 * while an editor shows it. A save by the user runs *Apply Changes*, but Auto Save doesn't. Ctrl+S is
 * bound to that command, because VS Code doesn't report a save that begins while Auto Save is running.
 */
export class LiveEdits implements vscode.FileSystemProvider, Disposable {
  readonly #edits = new Map<string, LiveEdit>();
  readonly #store = new DisposableStore();
  readonly onDidChangeFile = this.#store.add(new vscode.EventEmitter<vscode.FileChangeEvent[]>()).event;
  readonly #quiet = new WeakSet<vscode.TextDocument>();

  constructor() {
    // VS Code restores the editors of the previous window. Only unsaved ones still have their text.
    void vscode.window.tabGroups.close(allTabs().filter((tab) => editIdsIn(tab).length > 0 && !tab.isDirty));
    // A user who saves while closing the editor still gets the plan.
    const applying = new Set<string>();
    const savedByUser = new WeakSet<vscode.TextDocument>();
    const subscriptions = [
      vscode.workspace.registerFileSystemProvider(editScheme, this, { isCaseSensitive: true }),
      vscode.workspace.onWillSaveTextDocument(({ document, reason }) => {
        const isManual = reason === vscode.TextDocumentSaveReason.Manual && !this.#quiet.has(document);
        if (isManual && document.uri.scheme === editScheme) savedByUser.add(document);
      }),
      vscode.workspace.onDidSaveTextDocument(async (document) => {
        if (!savedByUser.delete(document)) return;
        const id = document.uri.query;
        applying.add(id);
        await vscode.commands.executeCommand('kubesets.applyEdit', document.uri);
        applying.delete(id);
        this.#forgetIfClosed(id);
      }),
      vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
        for (const id of closed.flatMap(editIdsIn)) if (!applying.has(id)) this.#forgetIfClosed(id);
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
      .sort((a, b) => b.savedAt - a.savedAt);
  }

  put(edit: LiveEdit): void {
    this.#edits.set(edit.id, edit);
  }

  /** Stores the text of a document without showing its plan. */
  async saveQuietly(document: vscode.TextDocument): Promise<void> {
    if (!document.isDirty) return;
    this.#quiet.add(document);
    try {
      await document.save();
    } finally {
      this.#quiet.delete(document);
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
    if (document.getText() === edit.base && edit.replaces === undefined) return [reload];
    return [lens('kubesets.applyEdit', vscode.l10n.t('Apply Changes to {0}…', edit.contextLabel)), reload];
  }

  #existing(uri: vscode.Uri): LiveEdit {
    const edit = this.get(uri);
    if (edit && uriOf(edit).path === uri.path) return edit;
    throw vscode.FileSystemError.FileNotFound(uri);
  }

  stat(uri: vscode.Uri): vscode.FileStat {
    const { savedAt } = this.#existing(uri);
    return { type: vscode.FileType.File, ctime: 0, mtime: savedAt, size: this.readFile(uri).length };
  }

  readFile(uri: vscode.Uri): Uint8Array {
    return new TextEncoder().encode(this.#existing(uri).text);
  }

  writeFile(uri: vscode.Uri, content: Uint8Array): void {
    this.put({ ...this.#existing(uri), text: decodeText(content), savedAt: Date.now() });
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

/** Returns whether an edit has text of the user, saved or not. */
export function hasChanges(edit: LiveEdit): boolean {
  return (
    edit.text !== edit.base || edit.replaces !== undefined || findTabs(edit).some(({ isDirty }) => isDirty)
  );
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
