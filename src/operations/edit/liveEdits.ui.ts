import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { UserError, withRemedy } from '../../base/errors.ts';
import { pendingWork } from '../../base/pendingWork.ts';
import { withoutIcons, withoutLinks } from '../../base/visible.ts';
import { type CommandId, editLanguage, editScheme } from '../../host/contributions.ts';
import { documentUri } from '../../host/documentUri.ts';
import { showError } from '../../host/errors.ts';
import { notify } from '../../host/notify.ts';
import type { Stored } from '../../host/storedState.ts';
import type { Fingerprints } from './fingerprints.ts';
import type { EditedRef } from './protocol.ts';

/** The document in which the user edits a live set or ConfigMap. */
export interface LiveEdit {
  readonly id: string;
  readonly set: EditedRef;
  readonly contextLabel: string;
  /**
   * The YAML before the user's changes. Only their text replaces it, so Undo can't revert other changes.
   * An edit from before a reload of the window has only its fingerprints.
   */
  readonly base: string | Fingerprints;
  /** In ms since 1970. */
  readonly openedAt: number;
  /** The ID of the edit that has the user's text from before *Reload from Cluster*. */
  readonly replaces?: string;
}

export interface StoredEdit extends Omit<LiveEdit, 'base' | 'replaces'> {
  readonly base: Fingerprints;
}

export type StoredEdits = Readonly<Record<'unsavedEdits', readonly StoredEdit[]>>;

/** Returns a new edit of the same object, with its text from the cluster. */
type ReadAgain = (edit: LiveEdit) => Promise<LiveEdit & { readonly base: string }>;

/** An edit from before a reload, and the one that takes its place when the user reverts the document. */
interface Revert {
  readonly restored: LiveEdit;
  readonly current: LiveEdit;
  /** The document's text before the revert. */
  readonly restoredText: string | undefined;
}

/**
 * The file system of live edits. A file has the text that is applied, and the user's changes exist only in
 * its document. So VS Code marks them as unsaved, and asks before it discards them.
 *
 * A save by the user runs *Apply Changes*, and leaves the document unsaved unless that succeeds.
 *
 * A set can contain passwords, so its text is kept only in memory, and only while an editor shows it.
 * VS Code restores the unsaved text after a reload, and `unsavedEdits` has the rest of those edits.
 */
export class LiveEdits implements vscode.FileSystemProvider, Disposable {
  readonly #edits = new Map<string, LiveEdit>();
  readonly #store = new DisposableStore();
  readonly onDidChangeFile = this.#store.add(new vscode.EventEmitter<vscode.FileChangeEvent[]>()).event;
  /** The IDs of the edits whose current save the user has started. */
  readonly #savedByUser = new Set<string>();
  /** The IDs of the edits that {@link markSaved} is saving. */
  readonly #settled = new Set<string>();
  readonly #reverts = new Map<string, Revert>();
  readonly #readAgain: ReadAgain;
  readonly #state: Stored<StoredEdits>;
  readonly #log: vscode.LogOutputChannel;
  /** The edits of the latest write to `#state`, and its end. */
  #saved: { readonly edits: readonly LiveEdit[]; readonly written: Promise<void> };

  constructor(workspaceState: Stored<StoredEdits>, log: vscode.LogOutputChannel, readAgain: ReadAgain) {
    this.#readAgain = readAgain;
    this.#state = workspaceState;
    this.#log = log;
    this.#saved = { edits: workspaceState.get('unsavedEdits') ?? [], written: Promise.resolve() };
    for (const edit of this.#saved.edits) this.#edits.set(edit.id, edit);
    this.#saveState();
    // VS Code restores the editors of the previous window. Only unsaved ones still have their text.
    const hasEnded = (tab: vscode.Tab): boolean => editIdsIn(tab).some((id) => !this.#edits.has(id));
    void vscode.window.tabGroups.close(allTabs().filter((tab) => hasEnded(tab) && !tab.isDirty));
    const subscriptions = [
      vscode.workspace.registerFileSystemProvider(editScheme, this, { isCaseSensitive: true }),
      vscode.workspace.onWillSaveTextDocument(({ document: { uri }, reason }) => {
        if (uri.scheme !== editScheme) return;
        if (reason === vscode.TextDocumentSaveReason.Manual) this.#savedByUser.add(uri.query);
        else this.#savedByUser.delete(uri.query);
      }),
      vscode.workspace.onDidChangeTextDocument((event) => this.#followRevert(event)),
      vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
        for (const id of closed.flatMap(editIdsIn)) this.#forgetIfClosed(id);
        this.#saveState();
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
    this.#saveState();
  }

  /** Stores the edits in unsaved tabs. A restored tab counts, because VS Code loads its text later. */
  #saveState(): void {
    const edits = [...this.#edits.values()].filter(({ id, base }) =>
      allTabs().some((tab) => editIdsIn(tab).includes(id) && (tab.isDirty || typeof base !== 'string')),
    );
    const before = this.#saved;
    if (edits.length === before.edits.length && edits.every((edit, i) => edit === before.edits[i])) return;
    const written = before.written
      .then(async () => {
        const { storedEdit } = await import('./editBase.ts');
        await this.#state.update('unsavedEdits', await Promise.all(edits.map(storedEdit)));
      })
      .catch((error: unknown) => void showError(error, this.#log));
    this.#saved = { edits, written: pendingWork.track(written) };
  }

  /**
   * Makes the text of a document the base of its edit, so that the editor closes without a question.
   * Resolves only after a save that is already running has ended.
   */
  async markSaved(edit: LiveEdit, document: vscode.TextDocument): Promise<void> {
    this.put({ ...edit, base: document.getText() });
    this.#settled.add(edit.id);
    try {
      await document.save();
    } finally {
      this.#settled.delete(edit.id);
    }
  }

  /**
   * Keeps the base of an edit in step with its document, or applying it would undo the changes of others.
   * VS Code also reads a file without reverting it, and Undo brings back the text from before a revert.
   */
  #followRevert({ document, contentChanges }: vscode.TextDocumentChangeEvent): void {
    const revert = document.uri.scheme === editScheme ? this.#reverts.get(document.uri.query) : undefined;
    if (!revert || contentChanges.length === 0) return;
    const text = document.getText();
    if (text === revert.current.base) this.put(revert.current);
    else if (text === revert.restoredText) this.put(revert.restored);
  }

  #forgetIfClosed(id: string): void {
    if (allTabs().flatMap(editIdsIn).includes(id)) return;
    this.#edits.delete(id);
    this.#reverts.delete(id);
    // VS Code keeps a closed document and its findings for minutes.
    const document = vscode.workspace.textDocuments.find(({ uri }) => uri.query === id);
    if (document) void vscode.languages.setTextDocumentLanguage(document, 'plaintext');
  }

  #lenses(document: vscode.TextDocument): vscode.CodeLens[] {
    const edit = this.get(document.uri);
    const lens = (command: CommandId | '', title: string): vscode.CodeLens =>
      new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), {
        command,
        title: withoutIcons(title),
        arguments: [document.uri],
      });
    if (!edit || document.getText() === lostText()) return [lens('', endedText())];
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
    const { openedAt, base } = this.#existing(uri);
    const size = typeof base === 'string' ? base.length : 0;
    return { type: vscode.FileType.File, ctime: 0, mtime: openedAt, size };
  }

  async readFile(uri: vscode.Uri): Promise<Uint8Array> {
    const edit = this.#existing(uri);
    return new TextEncoder().encode(
      typeof edit.base === 'string' ? edit.base : await this.#textAfterReload(edit),
    );
  }

  async #textAfterReload(restored: LiveEdit): Promise<string> {
    // An edit without a tab of its own is the old text beside a reloaded one.
    if (findTabs(restored).length === 0) return lostText();
    const { set, base } = await this.#readAgain(restored).catch((error: unknown) => {
      if (!(error instanceof UserError)) throw error;
      throw vscode.FileSystemError.Unavailable(withoutLinks(withRemedy(error.toData())));
    });
    const restoredText = vscode.workspace.textDocuments
      .find(({ uri }) => uri.query === restored.id)
      ?.getText();
    if (this.#edits.has(restored.id))
      this.#reverts.set(restored.id, { restored, restoredText, current: { ...restored, set, base } });
    return base;
  }

  async writeFile(uri: vscode.Uri): Promise<void> {
    const { id, contextLabel } = this.#existing(uri);
    const isByUser = this.#savedByUser.delete(id);
    if (this.#settled.has(id)) return;
    if (isByUser && (await vscode.commands.executeCommand('kubesets.applyEdit', uri))) return;
    const message = vscode.l10n.t("Your changes haven't been applied to {0}.", contextLabel);
    // The user can discard the edit while its plan is open.
    if (!this.#edits.has(id)) return;
    if (!isByUser || !(await keepUnsaved(uri)))
      throw vscode.FileSystemError.Unavailable(withoutLinks(message));
    void notify('information', message);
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

/**
 * Changes a document while it is being saved, and restores its text. VS Code then leaves it unsaved and open,
 * as after a failed save, but shows no error of its own. Returns false if the document can't be changed.
 * Afterward, only `Tab.isDirty` is right: `TextDocument.isDirty` is false until the next change.
 */
async function keepUnsaved(uri: vscode.Uri): Promise<boolean> {
  const [insertion, deletion] = [new vscode.WorkspaceEdit(), new vscode.WorkspaceEdit()];
  insertion.replace(uri, new vscode.Range(0, 0, 0, 0), ' ');
  deletion.replace(uri, new vscode.Range(0, 0, 0, 1), '');
  return (await vscode.workspace.applyEdit(insertion)) && vscode.workspace.applyEdit(deletion);
}

/** Stands for the old text of *Reload from Cluster* after a reload of the window. */
function lostText(): string {
  return `# ${vscode.l10n.t("This text wasn't kept when the window was reloaded.")}\n`;
}

function endedText(): string {
  return vscode.l10n.t('This edit has ended. Run Edit Workload again.');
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

/** VS Code also gets here if it saves an edit that has ended. */
function unsupported(): never {
  throw vscode.FileSystemError.Unavailable(endedText());
}
