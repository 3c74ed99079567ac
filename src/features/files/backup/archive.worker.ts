import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import { sizeText } from '../../../base/sizeText.ts';
import {
  type ArchiveContents,
  type ArchiveEntry,
  readablePath,
  roundUp,
  scanArchive,
  TAR_BLOCK,
  verifyArchive,
} from '../../../operations/backup/archiveContents.worker.ts';
import { invalidError } from '../../../plans/model/errors.ts';
import { collect, contains, withLength } from '../remoteFiles.worker.ts';
import { type Access, MAX_SILENCE, runScript, type ScriptOptions } from '../runScript.worker.ts';
import { counted, type OnProgress, withLocalErrors } from '../transfers.worker.ts';
import { archiveScripts } from './archiveScripts.ts';

/** A slow volume stores this many bytes per ms. */
const SLOWEST_WRITE = 2_000;
/** BusyBox's tar silently drops the higher bits of a user or group ID. OpenShift assigns such IDs. */
const MAX_BUSYBOX_ID = 0o77777777;

/** Copies a volume, without its lost+found, to a new `.tar.gz`. A failure can leave part of the file. */
export function saveVolume(
  access: Access,
  file: string,
  onProgress: OnProgress,
): Promise<{ readonly sha256: string; readonly bytes: number; readonly usedBytes: number }> {
  return withLocalErrors(async () => {
    const { usedBytes, tarBytes, entries, highestId } = await measureVolume(access);
    if (highestId > MAX_BUSYBOX_ID && !(await output(access, archiveScripts.tarVersion, {})).includes('GNU'))
      throw invalidError(
        l10n.t("BusyBox's tar can't store the user or group ID {0}.", highestId),
        l10n.t('Set kubesets.debugImage to an image with GNU tar, such as debian:stable-slim.'),
      );
    const handle = await open(file, 'wx', 0o600);
    const tolerates = (error: string): boolean => error.endsWith(': socket ignored');
    async function* stored(): AsyncGenerator<Buffer> {
      for await (const chunk of runScript(access, archiveScripts.pack, '/', { tolerates })) {
        await handle.writeFile(chunk);
        yield chunk;
      }
    }
    const onUnpacked = (done: number): void => onProgress(Math.min(done, tarBytes), tarBytes);
    try {
      const { sha256, contents } = await scanArchive(file, stored(), { onUnpacked });
      if (contents.entries !== entries)
        throw invalidError(
          l10n.t('The files changed during the backup.'),
          l10n.t('Stop whatever writes to the volume, and try again.'),
        );
      await handle.sync();
      return { sha256, bytes: (await handle.stat()).size, usedBytes };
    } finally {
      await handle.close();
    }
  });
}

/** Returns what a volume's entries take on disk, and about what they take in an uncompressed archive. */
async function measureVolume(access: Access) {
  let [usedBytes, tarBytes, inodes, entries, highestId] = [0, 0, 0, 0, 0];
  let unfinished = '';
  for await (const chunk of runScript(access, archiveScripts.usage, '/', { maxSilence: Infinity })) {
    const lines = (unfinished + chunk.toString()).split('\n');
    unfinished = lines.pop() ?? '';
    for (const line of lines) {
      const [mode = '', size, links, blocks, uid, gid] = line.split(' ');
      // Archives can't hold sockets.
      if (mode.startsWith('c')) continue;
      entries++;
      highestId = Math.max(highestId, Number(uid), Number(gid));
      const isFile = mode.startsWith('8');
      const share = isFile ? 1 / Math.max(1, Number(links)) : 1;
      usedBytes += Number(blocks) * 512 * share;
      tarBytes += TAR_BLOCK + (isFile ? roundUp(Number(size), TAR_BLOCK) * share : 0);
      inodes += share;
    }
  }
  return {
    usedBytes: Math.round(usedBytes),
    tarBytes: Math.round(tarBytes),
    inodes: Math.round(inodes),
    entries,
    highestId,
  };
}

async function output(access: Access, script: string, options: ScriptOptions): Promise<string> {
  return (await collect(runScript(access, script, '/', options))).toString();
}

const numbers = (line = ''): number[] => line.split(' ').map(Number);

/** Returns the pod's user, the state of the file system, and the folders that a restore doesn't delete. */
async function survey(access: Access, keptFolders: readonly string[]) {
  const paths = ['.', ...keptFolders.map((folder) => `./${folder}`)];
  const text = await output(access, archiveScripts.survey, { args: paths });
  const [user, groups, options = '', space, ...lines] = text.split('\n');
  const uid = Number(user);
  const [blockSize = 0, freeBlocks = 0, allInodes = 0, freeInodes = 0] = numbers(space);
  const folders = paths
    .map((path, index) => {
      const [owner = 0, group = 0, denied] = numbers(lines[index]);
      return { path, owner, group, isWritable: uid === 0 || denied === 0 };
    })
    // A folder behind a link isn't the one that this path names.
    .filter(({ path }) => paths.every((parent, index) => !contains(parent, path) || lines[index]));
  // Only root could set the attributes of another user's folder.
  const untouched = folders.filter(({ owner }) => owner === 0 || (uid !== 0 && owner !== uid));
  const staying = folders.filter(({ path }) => untouched.some((inner) => contains(path, inner.path)));
  return {
    uid,
    groups: numbers(groups),
    isReadOnly: options.split(',').includes('ro'),
    freeBytes: blockSize * freeBlocks,
    // Some file systems have no limit, and report none.
    freeInodes: allInodes > 0 ? freeInodes : Infinity,
    untouched,
    /** The arguments with which `find` passes over the folders that stay. */
    stayingArgs: staying.flatMap(({ path }) => ['-path', path.replace(/[*?[\\]/g, '\\$&'), '-o']),
  };
}

type Survey = Awaited<ReturnType<typeof survey>>;

/** Changes nothing. @throws UserError if {@link restoreVolume} would fail for lack of space or permissions */
export async function assertRestorable(
  access: Access,
  contents: ArchiveContents,
  keptFolders: readonly string[],
): Promise<void> {
  const volume = await survey(access, keptFolders);
  if (volume.isReadOnly)
    throw invalidError(
      l10n.t('The volume is read-only.'),
      l10n.t('Check its storage and its mount options.'),
    );
  if (volume.uid !== 0) await assertPermitted(access, volume, contents);
  const { usedBytes, inodes } = await measureVolume(access);
  const [room, maxEntries] = [volume.freeBytes + usedBytes, volume.freeInodes + inodes];
  const expand = l10n.t('Expand the claim, or restore to a StatefulSet with larger claims.');
  if (contents.neededBytes > room) {
    const sizes = [sizeText(contents.neededBytes), sizeText(room)];
    throw invalidError(
      l10n.t("The files don't fit: they need {0}, and the volume holds {1}.", ...sizes),
      expand,
    );
  }
  if (contents.entries > maxEntries) {
    const counts = [contents.entries, maxEntries];
    throw invalidError(
      l10n.t('Too many files: the backup has {0}, and the volume holds {1}.', ...counts),
      expand,
    );
  }
}

async function assertPermitted(access: Access, volume: Survey, { owners }: ArchiveContents): Promise<void> {
  const { uid, groups, untouched, stayingArgs } = volume;
  const remedy = l10n.t(
    'Restore to a StatefulSet with new claims, and the same user and fsGroup as the original.',
  );
  const foreign = owners.find((owner) => owner.uid !== uid || !groups.includes(owner.gid));
  if (foreign) {
    const owner = `${foreign.uid}:${foreign.gid}`;
    throw invalidError(l10n.t("User {0} can't give files their owner {1}.", uid, owner), remedy);
  }
  const closed = untouched.find(({ isWritable }) => !isWritable);
  if (closed) {
    const path = closed.path.slice(1) || '/';
    throw invalidError(l10n.t("User {0} can't write to {1} in the volume.", uid, path), remedy);
  }
  const found = await output(access, archiveScripts.undeletable, { args: stayingArgs, maxSilence: Infinity });
  if (found !== '')
    throw invalidError(l10n.t("User {0} can't delete {1} in the volume.", uid, found.slice(1, -1)), remedy);
}

/**
 * Checks an archive, and replaces everything in a volume with it, except for lost+found. If the top folder or
 * one of `keptFolders`, which include their parents, belongs to root, only its contents are replaced.
 */
export async function restoreVolume(
  access: Access,
  { file, sha256, bytes }: { readonly file: string; readonly sha256: string; readonly bytes: number },
  keptFolders: readonly string[],
  onProgress: OnProgress,
  beforeDeletion: () => Promise<unknown>,
): Promise<void> {
  const special: ArchiveEntry[] = [];
  const folders = new Set(keptFolders);
  const onEntry = (entry: ArchiveEntry): void => {
    const isFolder = entry.type === 'directory';
    // The kubelet creates a folder for a `subPath` that is meant to be a file.
    if (!isFolder) folders.delete(readablePath(entry.path));
    if (isFolder || entry.type === 'symlink' || entry.mode > 0o777) special.push(entry);
  };
  const { neededBytes } = await verifyArchive(file, sha256, access.signal, { onEntry });
  const { uid, untouched, stayingArgs } = await survey(access, [...folders]);
  const unfinished = special.filter((entry) => {
    const path = entry.path === '' ? '.' : `./${readablePath(entry.path)}`;
    return !untouched.some((folder) => folder.path === path);
  });
  await access.recheck?.();
  access.signal.throwIfAborted();
  await beforeDeletion();
  await output(access, archiveScripts.empty, { args: stayingArgs, maxSilence: Infinity });

  async function* input(): AsyncGenerator<Uint8Array> {
    const newFolders = unfinished.filter(({ type }) => type === 'directory');
    yield* steps('mkdir', newFolders, () => '-');
    yield Buffer.from(`extract ${sha256} ${bytes}\n`);
    yield* counted(withLength(createReadStream(file), bytes, file), onProgress, bytes);
    yield* attributeSteps(unfinished, uid);
    yield Buffer.from('sync\n');
  }
  const args = untouched.flatMap(({ path, owner, group }) => [`${owner}:${group}`, path]);
  const maxSilence = MAX_SILENCE + neededBytes / SLOWEST_WRITE;
  await withLocalErrors(() => output(access, archiveScripts.unpack, { args, input: input(), maxSilence }));
}

/** Yields the steps that set what tar may have left out. Modes come last: `chown` clears some bits. */
function* attributeSteps(entries: readonly ArchiveEntry[], user: number): Generator<Buffer> {
  // Other users become the owner of root's folders.
  const ownable = entries.filter(({ uid }) => user === 0 || uid !== 0);
  yield* steps('chown', ownable, ({ uid, gid }) => `${uid}:${gid}`);
  yield* steps('touch', entries, ({ mtime }) => String(Math.floor(mtime.getTime() / 1000)));
  // With fewer than five digits, GNU's chmod keeps a folder's setgid bit.
  const modeOf = ({ mode }: ArchiveEntry): string => mode.toString(8).padStart(5, '0');
  const { open: enterable = [], closed = [] } = Object.groupBy(
    entries.filter(({ type }) => type !== 'symlink'),
    ({ type, mode }) => (type === 'directory' && (mode & 0o100) === 0 ? 'closed' : 'open'),
  );
  yield* steps('chmod', enterable, modeOf);
  // A folder that its owner can't enter hides the ones inside it.
  for (const folder of closed.toReversed()) yield* steps('chmod', [folder], modeOf);
}

/** Yields one step of the script `unpack` for each distinct value. */
function* steps(
  action: string,
  entries: readonly ArchiveEntry[],
  valueOf: (entry: ArchiveEntry) => string,
): Generator<Buffer> {
  for (const [value, group] of Map.groupBy(entries, valueOf)) {
    const paths = group.map(({ path }) => `./${path}\0`).join('');
    yield Buffer.from(`${action} ${value} ${paths.length}\n${paths}`, 'latin1');
  }
}
