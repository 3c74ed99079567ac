import { statSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join, posix } from 'node:path';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { unescapeLinks } from '../../base/visible.ts';
import type { Entry, Upload } from './protocol.ts';
import {
  contains,
  listFolder,
  listTrees,
  mountsBelow,
  otherVolume,
  statEntry,
} from './remoteFiles.worker.ts';
import type { Access } from './runScript.worker.ts';

// Compares the local files of an upload with those in the volume. Names are paths below its folder.

export interface LocalEntry extends Pick<Entry, 'name' | 'size'> {
  readonly type: 'file' | 'folder';
  readonly localPath: string;
  /** A download is private, and so is its copy. Some programs reject a key that others can read. */
  readonly mode?: number;
}

export interface LocalTree {
  readonly entries: readonly LocalEntry[];
  /** Links and special files. */
  readonly skipped: readonly string[];
}

/** How the local entries meet the existing ones. */
export interface Overlap {
  readonly replaced: readonly Pick<Entry, 'name' | 'owner' | 'mode'>[];
  /** The folders that exist on both sides. */
  readonly merged: readonly string[];
  /** The new entries of existing folders, with the owner of that folder. */
  readonly added: readonly Pick<Entry, 'name' | 'owner'>[];
}

/**
 * Returns the mode of a new file. Windows has no modes, and its drives and shares appear writable for
 * everyone on other systems. Such a file may be a key, so it becomes private.
 */
function uploadedMode(localMode: number): number {
  return process.platform === 'win32' || localMode & 0o002 ? 0o600 : localMode & 0o755;
}

/** Follows a link only if it was selected. */
export async function readLocalTree(
  { type, localPaths }: Upload['source'],
  signal: AbortSignal,
): Promise<LocalTree> {
  const entries: LocalEntry[] = [];
  const skipped: string[] = [];
  const addContents = async (folder: string, prefix: string): Promise<void> => {
    signal.throwIfAborted();
    for (const child of await readdir(folder, { withFileTypes: true }))
      await add(join(folder, child.name), prefix, child);
  };
  const add = async (
    localPath: string,
    prefix: string,
    kind: { isFile(): boolean; isDirectory(): boolean },
  ): Promise<void> => {
    const name = prefix + unescapeLinks(basename(localPath));
    if (kind.isFile()) {
      const { size, mode } = statSync(localPath);
      entries.push({ name, localPath, type: 'file', size, mode: uploadedMode(mode) });
    } else if (kind.isDirectory()) {
      entries.push({ name, localPath, type: 'folder', size: 0 });
      await addContents(localPath, `${name}/`);
    } else {
      skipped.push(name);
    }
  };
  for (const localPath of localPaths)
    await (type === 'contents' ? addContents(localPath, '') : add(localPath, '', await stat(localPath)));
  // The volume has its own lost+found, which often only root can open. An empty one restores nothing.
  const hasFinds = entries.some(({ name }) => name.startsWith('lost+found/'));
  return { entries: entries.filter(({ name }) => hasFinds || name !== 'lost+found'), skipped };
}

/**
 * Returns the existing entries that the upload can meet, by name. The folder itself has the name `.`.
 * @throws UserError if the upload reaches into another volume
 */
export async function readExisting(
  access: Access,
  path: string,
  local: readonly LocalEntry[],
): Promise<ReadonlyMap<string, Entry>> {
  const [folder, top, mounts] = await Promise.all([
    statEntry(access, path),
    listFolder(access, path),
    mountsBelow(access, ''),
  ]);
  for (const point of mounts) {
    const inside = local.find(({ name }) => contains(point, `${path}/${name}`));
    if (inside) throw otherVolume(`${path}/${inside.name}`, point);
  }
  const localFolders = new Set(local.filter(isFolder).map(({ name }) => name));
  const shared = top
    .filter((entry) => isFolder(entry) && localFolders.has(entry.name))
    .map(({ name }) => name);
  const all = [{ ...folder, name: '.' }, ...top, ...(await listTrees(access, path, shared))];
  return new Map(all.map((entry) => [entry.name, entry]));
}

/** @throws UserError unless a file meets only a file, and a folder only a folder */
export function findOverlap(
  path: string,
  local: readonly LocalEntry[],
  existing: ReadonlyMap<string, Entry>,
): Overlap {
  const met = local.flatMap(({ name, type }) => {
    const other = existing.get(name);
    if (other && other.type !== type) throw otherType(`${path}/${name}`, other);
    return other ?? [];
  });
  return {
    replaced: met.filter((entry) => !isFolder(entry)).map(({ name, owner, mode }) => ({ name, owner, mode })),
    merged: met.filter(isFolder).map(({ name }) => name),
    added: local.flatMap(({ name }) => {
      const parent = existing.get(posix.dirname(name));
      return parent && !existing.has(name) ? [{ name, owner: parent.owner }] : [];
    }),
  };
}

/** Returns the entries of some existing folders that the upload lacks. */
export function findKept(
  folders: readonly string[],
  local: readonly LocalEntry[],
  existing: ReadonlyMap<string, Entry>,
): readonly string[] {
  const parents = new Set(folders);
  const uploaded = new Set(['.', ...local.map(({ name }) => name)]);
  return [...existing.keys()].filter((name) => parents.has(posix.dirname(name)) && !uploaded.has(name));
}

export function isFolder({ type }: Pick<Entry, 'type'>): boolean {
  return type === 'folder';
}

function otherType(path: string, { type }: Entry): UserError {
  const messages: Readonly<Record<Entry['type'], string>> = {
    folder: l10n.t("{0} is a folder, so a file can't replace it.", path),
    file: l10n.t("{0} is a file, so a folder can't replace it.", path),
    link: l10n.t("{0} is a symbolic link. Links aren't followed or replaced.", path),
    special: l10n.t("{0} isn't a regular file.", path),
  };
  return new UserError({
    code: 'invalid',
    message: messages[type],
    remedy: l10n.t('Delete it first, or rename your copy.'),
  });
}
