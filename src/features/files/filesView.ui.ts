import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { hasCode, UserError, withRemedy } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import { memo } from '../../base/memo.ts';
import { sizeText } from '../../base/sizeText.ts';
import type { Clock } from '../../base/timers.ts';
import { escapeLinks, visibleLine } from '../../base/visible.ts';
import { delay } from '../../base/waiting.ts';
import { compareNames } from '../../domain/names.ts';
import { filesScheme, filesViewId } from '../../host/contributions.ts';
import { parseDocumentUri } from '../../host/documentUri.ts';
import { showError, withPlainErrors } from '../../host/errors.ts';
import { notify, withViewProgress } from '../../host/notify.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { closedError, keyOf, type OpenVolume, uriOf, VolumeFileSystem } from './fileSystem.ui.ts';
import { volumeLabel } from './fileText.ts';
import { type Entry, fileRequests, type FolderSize, type Volume } from './protocol.ts';
import type { UnclosedVolumes } from './unclosedVolumes.ui.ts';

/** The row of a volume, which has no `entry`, or of a file or folder in it. */
export interface FileNode {
  readonly open: OpenVolume;
  readonly path: string;
  readonly parent?: FileNode;
  readonly entry?: Entry;
  /** Absent for links, and for folders that haven't been measured. */
  readonly usage?: { readonly size: number; readonly isPartial?: boolean } | undefined;
}

/** A row that explains why others are missing. */
interface Note {
  readonly note: string;
  readonly icon: string;
  readonly command?: vscode.Command;
  /** Set for errors. True if the error may end when the server answers again. */
  readonly isOutage?: boolean;
}

type Node = FileNode | Note;

/** The rows of a folder, and the latest attempt to read them. */
interface Folder {
  rows?: Node[];
  /** True from a read that has failed in an outage until the next one is due. */
  hasOutage?: boolean;
  /** True if the read is a repetition. If that fails, too, the server's return wasn't enough. */
  isRepeated?: boolean;
  read?: { readonly token: vscode.CancellationToken; readonly done: Thenable<void> };
}

/** How long (ms) to wait for folder sizes, so that rows rarely move after they have appeared. */
const SIZES_WAIT = 2_000;

/** The interval (ms) between checks of the open volumes, while the view is visible. */
const CHECK_INTERVAL = 5_000;

interface Deps {
  readonly worker: WorkerClient;
  readonly unclosedVolumes: UnclosedVolumes;
  readonly clock: Clock;
  readonly log: vscode.LogOutputChannel;
}

/** The Files view, which appears while a volume is open. It lists the largest entries first. */
export class FilesView extends DisposableStore implements vscode.TreeDataProvider<Node> {
  readonly #fileSystem: VolumeFileSystem;
  /** The open volumes by {@link keyOf}. */
  readonly #volumes = new Map<string, OpenVolume>();
  readonly #unclosed: UnclosedVolumes;
  readonly #worker: WorkerClient;
  readonly #clock: Clock;
  readonly #log: vscode.LogOutputChannel;
  #nextCheck: Disposable | undefined;
  readonly #view: vscode.TreeView<Node>;
  /** The folders that have been shown, by volume and path. */
  readonly #folders = new WeakMap<OpenVolume, Map<string, Folder>>();
  /** Each refresh cancels and replaces this. */
  #reads = new vscode.CancellationTokenSource();
  readonly #changed = this.add(new vscode.EventEmitter<Node | undefined>());
  readonly onDidChangeTreeData = this.#changed.event;

  constructor({ worker, unclosedVolumes, clock, log }: Deps) {
    super();
    this.#worker = worker;
    this.#unclosed = unclosedVolumes;
    this.#clock = clock;
    this.#log = log;
    this.#fileSystem = new VolumeFileSystem(worker, this.#volumes);
    this.add(
      vscode.workspace.registerFileSystemProvider(filesScheme, this.#fileSystem, { isCaseSensitive: true }),
    );
    this.add(vscode.workspace.onDidChangeTextDocument((event) => this.#fileSystem.noteChange(event)));
    this.#view = this.add(
      vscode.window.createTreeView(filesViewId, { treeDataProvider: this, canSelectMany: true }),
    );
    this.add(this.#view.onDidChangeVisibility(() => this.#checkLater()));
    this.add({ dispose: () => this.#nextCheck?.dispose() });
    this.#checkLater();
    this.add(
      vscode.workspace.onDidChangeConfiguration((event) => {
        if (this.#volumes.size === 0 || !event.affectsConfiguration('kubesets.readOnlyContexts')) return;
        void withPlainErrors(() => this.#updateAccess());
      }),
    );
  }

  #checkLater(): void {
    this.#nextCheck?.dispose();
    if (!this.#view.visible) return;
    this.#nextCheck = this.#clock.after(CHECK_INTERVAL, () => {
      const checks = [...this.#volumes.values()].map((open) =>
        this.#check(open).catch((error: unknown) => void showError(error, this.#log)),
      );
      void Promise.all(checks).then(() => this.#checkLater());
    });
  }

  /** Closes a volume that was deleted. Otherwise, reads the folders again that have failed in an outage. */
  async #check(open: OpenVolume): Promise<void> {
    if (open.isBlocked || !this.#worker.running) return;
    const presence = await this.#worker.request(fileRequests.presence, open.volume);
    if (this.#volumes.get(keyOf(open.volume)) !== open) return;
    if (presence === 'gone') {
      const label = volumeLabel(open.volume);
      void notify(
        'information',
        open.volume.podVolume === undefined
          ? vscode.l10n.t('Closed {0} in the Files view, because it was deleted.', label)
          : vscode.l10n.t('Closed {0} in the Files view, because its pod was deleted.', label),
      );
      return this.close(open);
    }
    const folders = [...(this.#folders.get(open)?.values() ?? [])];
    if (presence === 'unknown') {
      for (const folder of folders) folder.hasOutage = folder.rows?.some((row) => 'isOutage' in row);
      return;
    }
    const failed = folders.filter(({ hasOutage }) => hasOutage);
    for (const folder of failed)
      Object.assign(folder, { read: undefined, hasOutage: false, isRepeated: true } satisfies Folder);
    if (failed.length > 0) this.#changed.fire(undefined);
  }

  /** Blocks the volumes of read-only contexts, and refreshes the view. */
  async #updateAccess(): Promise<void> {
    await this.#worker.configure();
    const contexts = await this.#worker.request(fileRequests.readOnlyContexts);
    for (const open of this.#volumes.values()) {
      open.isBlocked = contexts.includes(open.volume.context);
      if (open.isBlocked) open.consent = 'none';
    }
    await this.refresh();
  }

  /** Adds a volume, read-only, unless it is open. */
  async open(volume: Volume): Promise<FileNode> {
    const open = this.#volumes.get(keyOf(volume)) ?? { volume, consent: 'none' };
    this.#volumes.set(keyOf(volume), open);
    await this.#unclosed.update(keyOf(volume), volume);
    await this.#updateAccess();
    return { open, path: '' };
  }

  /** Returns an editor's volume, and reopens it if needed. Only for commands: it can start a sign-in. */
  async volumeOf(uri: vscode.Uri): Promise<OpenVolume> {
    const { query } = parseDocumentUri(uri);
    const volume = this.#volumes.get(query)?.volume ?? this.#unclosed.all.get(query);
    if (!volume) throw closedError();
    return (await this.open(volume)).open;
  }

  async reveal(node: FileNode): Promise<void> {
    await this.#view.reveal(node, { expand: true, focus: true });
  }

  async close({ volume }: OpenVolume): Promise<void> {
    this.#volumes.delete(keyOf(volume));
    await this.#unclosed.update(keyOf(volume), undefined);
    await this.refresh();
    await this.#worker.request(fileRequests.close, volume);
  }

  async refresh(): Promise<void> {
    await vscode.commands.executeCommand('setContext', 'kubesets.hasFiles', this.#volumes.size > 0);
    const areWritable = [...this.#volumes.values()].every(({ consent }) => consent !== 'none');
    await vscode.commands.executeCommand('setContext', 'kubesets.allFilesWritable', areWritable);
    this.#reads.cancel();
    this.#reads = new vscode.CancellationTokenSource();
    this.#changed.fire(undefined);
    this.#fileSystem.reloadEditors();
  }

  /** Returns the volumes, and the entries of the folders that have been shown. */
  get nodes(): readonly FileNode[] {
    const withDescendants = (node: Node): readonly FileNode[] => {
      if ('note' in node) return [];
      const { rows = [] } = this.#folders.get(node.open)?.get(node.path) ?? {};
      return [node, ...rows.flatMap(withDescendants)];
    };
    return [...this.#volumes.values()].flatMap((open) => withDescendants({ open, path: '' }));
  }

  getParent(node: Node): Node | undefined {
    return 'note' in node ? undefined : node.parent;
  }

  async getChildren(parent?: FileNode): Promise<Node[]> {
    if (!parent) return [...this.#volumes.values()].map((open) => ({ open, path: '' }));
    const folders = memo(this.#folders, parent.open, () => new Map<string, Folder>());
    const folder = memo(folders, parent.path, () => ({}));
    // VS Code passes no row to commands while it waits for this method. So a refresh keeps the old rows until
    // it has new ones.
    do {
      const { token } = this.#reads;
      if (folder.read?.token !== token) {
        const done = withViewProgress(filesViewId, () =>
          withPlainErrors(() => this.#read(parent, folder, token)),
        );
        folder.read = { token, done };
      }
      if (!folder.rows) await folder.read.done;
    } while (!folder.rows);
    return folder.rows;
  }

  /** Sets the rows of a folder, unless it is cancelled. If measuring takes long, it sets them again later. */
  async #read(parent: FileNode, folder: Folder, token: vscode.CancellationToken): Promise<void> {
    const show = (rows: Node[]): void => {
      if (token.isCancellationRequested) return;
      const hasChanged = folder.rows !== undefined && !isSameJson(folder.rows, rows);
      folder.rows = rows;
      const isOutage = rows.some((row) => 'note' in row && row.isOutage);
      folder.hasOutage = isOutage && !folder.isRepeated;
      folder.isRepeated &&= isOutage;
      if (hasChanged) this.#changed.fire(undefined);
    };
    const location = { volume: parent.open.volume, path: parent.path };
    const entries = await this.#worker.request(fileRequests.list, location, token).catch(noteOf);
    if ('note' in entries) {
      show([entries, retryNote(location.volume)]);
      return;
    }
    const measuring = entries.some(({ type }) => type === 'folder')
      ? this.#worker.request(fileRequests.folderSizes, location, token).catch(noteOf)
      : Promise.resolve([]);
    const sizes = await Promise.race([measuring, delay(this.#clock, SIZES_WAIT)]);
    show(
      rowsIn(parent, entries, sizes ?? { note: vscode.l10n.t('Measuring folders…'), icon: 'loading~spin' }),
    );
    if (!sizes) void measuring.then((late) => show(rowsIn(parent, entries, late)));
  }

  getTreeItem(node: Node): vscode.TreeItem {
    if ('note' in node)
      return {
        label: node.note,
        tooltip: node.note,
        iconPath: new vscode.ThemeIcon(node.icon),
        command: node.command,
      };
    return node.entry ? entryItem(node, node.entry) : volumeItem(node.open);
  }
}

function rowsIn(parent: FileNode, entries: readonly Entry[], sizes: readonly FolderSize[] | Note): Node[] {
  if (entries.length === 0) return [{ note: vscode.l10n.t('No files'), icon: 'info' }];
  const sizesByName = new Map('note' in sizes ? [] : sizes.map((size) => [size.name, size]));
  const nodes = entries.map((entry) => {
    const usage = entry.type === 'file' ? entry : sizesByName.get(entry.name);
    return { open: parent.open, path: `${parent.path}/${entry.name}`, parent, entry, usage };
  });
  nodes.sort((a, b) => (b.usage?.size ?? 0) - (a.usage?.size ?? 0) || compareNames(a.path, b.path));
  return 'note' in sizes ? [sizes, ...nodes] : nodes;
}

function noteOf(error: unknown): Note {
  if (!(error instanceof UserError)) throw error;
  // A timeout can also mean hung storage, where each read would leave another process behind.
  const isOutage = hasCode(error, 'unreachable', 'server', 'busy', 'credentials', 'unauthorized');
  return { note: visibleLine(withRemedy(error)), icon: 'warning', isOutage };
}

function retryNote(volume: Volume): Note {
  const title = vscode.l10n.t('Browse Files Again');
  return {
    note: title,
    icon: 'refresh',
    command: { title, command: 'kubesets.browseFiles', arguments: [{ volume }] },
  };
}

function volumeItem({ volume, consent, isBlocked }: OpenVolume): vscode.TreeItem {
  const label = visibleLine([volumeLabel(volume), volume.subPath ?? []].flat().join('/'));
  const state = consent === 'none' ? vscode.l10n.t('Read-only editors') : vscode.l10n.t('Writable');
  const facts = [
    isBlocked ? vscode.l10n.t('Read-only context') : state,
    volume.namespace,
    visibleLine(volume.context),
  ];
  return {
    id: escapeLinks(keyOf(volume)),
    label,
    description: facts.join(' · '),
    accessibilityInformation: { label: [label, ...facts].join(', ') },
    iconPath: new vscode.ThemeIcon('database'),
    contextValue: consent === 'always' || isBlocked ? 'volume' : 'volume locked',
    collapsibleState: vscode.TreeItemCollapsibleState.Collapsed,
  };
}

function entryItem({ open: { volume }, path, usage }: FileNode, entry: Entry): vscode.TreeItem {
  const { kind, icon } = {
    file: { kind: vscode.l10n.t('File'), icon: 'file' },
    folder: { kind: vscode.l10n.t('Folder'), icon: 'folder' },
    link: { kind: vscode.l10n.t('Symbolic link'), icon: 'file-symlink-file' },
    special: { kind: vscode.l10n.t('Socket, pipe or device'), icon: 'plug' },
  }[entry.type];
  const uri = uriOf({ volume, path });
  const label = visibleLine(entry.name);
  const size =
    usage && (usage.isPartial ? vscode.l10n.t('at least {0}', sizeText(usage.size)) : sizeText(usage.size));
  const modified = new Date(entry.modified).toLocaleString(vscode.env.language);
  const details = vscode.l10n.t('Owner {0} · Mode {1} · Modified {2}', entry.owner, entry.mode, modified);
  const { Collapsed, None } = vscode.TreeItemCollapsibleState;
  return {
    // Names that aren't valid UTF-8 can be equal after decoding.
    id: path.includes('\uFFFD') ? undefined : escapeLinks(keyOf(volume) + path),
    label,
    description: size ?? kind,
    tooltip: `${visibleLine(path)}\n${details}`,
    accessibilityInformation: { label: [label, kind, size ?? []].flat().join(', ') },
    resourceUri: uri,
    iconPath: new vscode.ThemeIcon(icon),
    contextValue: entry.type,
    collapsibleState: entry.type === 'folder' ? Collapsed : None,
    command:
      entry.type === 'file'
        ? { command: 'vscode.open', title: vscode.l10n.t('Open'), arguments: [uri] }
        : undefined,
  };
}
