import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { filesScheme } from '../../host/contributions.ts';
import { documentUri, parseDocumentUri } from '../../host/documentUri.ts';
import { plainErrorText } from '../../host/errors.ts';
import { notify, showDialog } from '../../host/notify.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { NO_FILE, OTHER_CONTENT, volumeLabel } from './fileText.ts';
import {
  type Change,
  type Entry,
  fileRequests,
  type Location,
  type Replaces,
  type Volume,
} from './protocol.ts';

/** The changes that the user has allowed: none, only while no pod uses the volume, or all. */
export type Consent = 'none' | 'whileUnused' | 'always';

/** A volume that the user has opened in this window. */
export interface OpenVolume {
  readonly volume: Volume;
  consent: Consent;
  /** True if its context has become read-only since. That also ends the consent. */
  isBlocked?: boolean;
}

/** The URI names the cluster and claim, not a pod. Its path starts with the volume's name, for tabs. */
export function uriOf({ volume, path }: Location): vscode.Uri {
  return documentUri(filesScheme, `/${volumeLabel(volume)}${path}`, keyOf(volume));
}

export function keyOf({ context, clusterId, uid, podVolume, subPath }: Volume): string {
  return JSON.stringify([context, clusterId, uid, podVolume, subPath]);
}

/** @throws UserError unless the user has allowed changes */
export function changeOf({ volume, consent, isBlocked }: OpenVolume, path: string): Change {
  if (consent !== 'none') return { volume, path, allowsInUse: consent === 'always' };
  throw new UserError({
    code: 'forbidden',
    message: vscode.l10n.t('{0} is read-only.', volumeLabel(volume)),
    remedy: isBlocked
      ? vscode.l10n.t('To allow changes, edit the setting kubesets.readOnlyContexts.')
      : vscode.l10n.t('Run Allow Changes in the Files view.'),
  });
}

export function closedError(): UserError {
  return new UserError({
    code: 'invalid',
    message: vscode.l10n.t('This volume is closed. Run Browse Files again.'),
  });
}

/** Lets editors read and save files. Only open volumes work, because any extension can use a URI. */
export class VolumeFileSystem implements vscode.FileSystemProvider {
  readonly #worker: WorkerClient;
  readonly #volumes: ReadonlyMap<string, OpenVolume>;
  /** The checksum of each file as it was last read or saved, by URI. Saving replaces only that content. */
  readonly #checksums = new Map<string, string>();
  /** The checksums of reads that an editor with unsaved changes hasn't loaded, such as for a comparison. */
  readonly #unseenChecksums = new Map<string, string>();
  readonly #changed = new vscode.EventEmitter<vscode.FileChangeEvent[]>();
  readonly onDidChangeFile = this.#changed.event;

  constructor(worker: WorkerClient, volumes: ReadonlyMap<string, OpenVolume>) {
    this.#volumes = volumes;
    this.#worker = worker;
  }

  /** Makes the editors without unsaved changes read their files and permissions again. */
  reloadEditors(): void {
    const documents = vscode.workspace.textDocuments.filter(({ uri }) => uri.scheme === filesScheme);
    this.#changed.fire(documents.map(({ uri }) => ({ type: vscode.FileChangeType.Changed, uri })));
  }

  /** Call this for each change of a document. *Revert File* reads the file while it is still dirty. */
  noteChange({ document: { uri, isDirty }, reason }: vscode.TextDocumentChangeEvent): void {
    const checksum = this.#unseenChecksums.get(uri.toString());
    const isUndoOrRedo = reason !== undefined;
    if (checksum === undefined || (isDirty && !isUndoOrRedo)) return;
    this.#unseenChecksums.delete(uri.toString());
    if (!isUndoOrRedo) this.#checksums.set(uri.toString(), checksum);
  }

  stat(uri: vscode.Uri): Promise<vscode.FileStat> {
    return this.#at(uri, async ({ volume, consent }, path) => {
      const entry = await this.#worker.request(fileRequests.stat, { volume, path });
      const permissions = consent === 'none' ? vscode.FilePermission.Readonly : undefined;
      return { type: typeOf(entry), size: entry.size, ctime: 0, mtime: entry.modified, permissions };
    });
  }

  readDirectory(uri: vscode.Uri): Promise<[string, vscode.FileType][]> {
    return this.#at(uri, async ({ volume }, path) => {
      const entries = await this.#worker.request(fileRequests.list, { volume, path });
      return entries.map((entry) => [entry.name, typeOf(entry)]);
    });
  }

  readFile(uri: vscode.Uri): Promise<Uint8Array> {
    return this.#at(uri, async ({ volume }, path) => {
      const { content, checksum } = await this.#worker.request(fileRequests.read, { volume, path });
      const key = uri.toString();
      const isDirty = vscode.workspace.textDocuments.some((doc) => doc.isDirty && doc.uri.toString() === key);
      this.#unseenChecksums.delete(key);
      const checksums = isDirty ? this.#unseenChecksums : this.#checksums;
      checksums.set(key, checksum);
      return content;
    }).catch((error: unknown) => {
      // The editor only shows "unexpected error".
      if (error instanceof vscode.FileSystemError && error.code === 'Unavailable')
        void notify('error', error.message);
      throw error;
    });
  }

  writeFile(uri: vscode.Uri, content: Uint8Array): Promise<void> {
    return this.#at(uri, async (open, path) => {
      const write = (replaces: Replaces) =>
        this.#worker.request(fileRequests.write, { ...changeOf(open, path), content, replaces });
      const checksum = await write(this.#checksums.get(uri.toString()) ?? 'none').catch(
        async (error: unknown) => {
          const isConflict = error instanceof UserError && error.reason === OTHER_CONTENT;
          if (isConflict && (await confirmOverwrite(uri, open.volume, path))) return write('any');
          throw error;
        },
      );
      this.#checksums.set(uri.toString(), checksum);
      this.#unseenChecksums.delete(uri.toString());
    });
  }

  /** Runs a request for a URI, and converts its errors for VS Code. */
  async #at<T>(uri: vscode.Uri, run: (open: OpenVolume, path: string) => Promise<T>): Promise<T> {
    try {
      const { path, query } = parseDocumentUri(uri);
      const open = this.#volumes.get(query);
      if (!open) throw closedError();
      return await run(open, path.replace(/^\/[^/]*/, ''));
    } catch (error) {
      if (error instanceof UserError && error.reason === NO_FILE) {
        this.#checksums.delete(uri.toString());
        throw vscode.FileSystemError.FileNotFound(uri);
      }
      throw vscode.FileSystemError.Unavailable(plainErrorText(error));
    }
  }

  watch(): vscode.Disposable {
    return { dispose: () => undefined };
  }

  // Only the command in the Files view deletes, because it asks first.
  readonly delete = unsupported;
  readonly rename = unsupported;
  readonly createDirectory = unsupported;
}

async function confirmOverwrite(uri: vscode.Uri, volume: Volume, path: string): Promise<boolean> {
  const compare = vscode.l10n.t('Compare');
  const overwrite = vscode.l10n.t('Overwrite');
  const answer = await showDialog({
    message: vscode.l10n.t(
      'Overwrite {0} in {1}? It may have changed since you opened it.',
      path,
      volumeLabel(volume),
    ),
    detail: [vscode.l10n.t('Those changes would be lost.')],
    actions: [compare, overwrite],
  });
  // The comparison can wait for this save to end.
  if (answer === compare) void vscode.commands.executeCommand('workbench.files.action.compareWithSaved', uri);
  return answer === overwrite;
}

function unsupported(uri: vscode.Uri): never {
  throw vscode.FileSystemError.NoPermissions(uri);
}

function typeOf({ type }: Entry): vscode.FileType {
  if (type === 'folder') return vscode.FileType.Directory;
  return type === 'file' ? vscode.FileType.File : vscode.FileType.Unknown;
}
