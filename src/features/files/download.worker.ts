import { isUtf8 } from 'node:buffer';
import { createWriteStream, mkdirSync, writeFileSync } from 'node:fs';
import { link, mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join, parse } from 'node:path';
import { pipeline } from 'node:stream/promises';
import * as l10n from '@vscode/l10n';
import tar from 'tar-stream';
import { UserError } from '../../base/errors.ts';
import { escapeLinks } from '../../base/visible.ts';
import type { Downloaded } from './protocol.ts';
import { collect, fingerprint, mountsBelow, statEntry, streamFile } from './remoteFiles.worker.ts';
import { type Access, type Chunks, runScript } from './runScript.worker.ts';
import { scripts } from './scripts.ts';
import { BUFFER_BYTES, counted, type OnProgress, withLocalErrors } from './transfers.worker.ts';

/**
 * Downloads a file or folder into a local folder. It gets its name only once it is complete and checked, and
 * never replaces anything. No symbolic link is ever created, so no path can lead out of the folder.
 */
export function download(
  access: Access,
  path: string,
  local: { readonly folder: string; readonly name: string },
  onProgress: OnProgress,
): Promise<Downloaded> {
  return withLocalErrors(async () => {
    const { type, size } = await statEntry(access, path);
    const before = await fingerprint(access, path);
    const staging = await mkdtemp(join(local.folder, '.kubesets-'));
    try {
      const partial = join(staging, 'partial');
      let skipped: readonly string[] = [];
      if (type === 'folder') skipped = await saveFolder(access, path, partial, onProgress);
      else await save(counted(streamFile(access, path), onProgress, size), partial);
      const hasChanged = await differsFrom(before, access, path);
      const localPath = await unusedPath(local.folder, localName(local.name));
      await rename(partial, localPath);
      return { localPath, skipped, hasChanged };
    } finally {
      await rm(staging, { recursive: true, force: true });
    }
  });
}

/** Assumes a change if the check fails, as after a crash. Throwing could discard the last copy. */
async function differsFrom(before: string, access: Access, path: string): Promise<boolean> {
  try {
    return (await fingerprint(access, path)) !== before;
  } catch (error) {
    if (access.signal.aborted || !(error instanceof UserError)) throw error;
    return true;
  }
}

/** Matches the messages about an entry that the archive lacks, such as one that was deleted meanwhile. */
const LEFT_OUT = /'?: (?:File removed before we read it|No such file or directory|socket ignored|skipped)$/;
/** Matches harmless tar warnings. "File shrank" isn't one, because GNU tar pads the file with zeros. */
const HARMLESS = /: (?:file changed as we read it|error exit delayed from previous errors)$/;

/** Returns the relative paths that the copy lacks. */
async function saveFolder(
  access: Access,
  path: string,
  localPath: string,
  onProgress: OnProgress,
): Promise<readonly string[]> {
  const mounts = (await mountsBelow(access, path)).map((point) => `.${point}`);
  const leftOut: string[] = [];
  const tolerates = (error: string): boolean => {
    if (!LEFT_OUT.test(error)) return HARMLESS.test(error);
    leftOut.push(error.replace(LEFT_OUT, ''));
    return true;
  };
  const archive = runScript(access, scripts.archive, `${path}/`, { args: mounts, tolerates });
  const special = await extract(counted(archive, onProgress), localPath);
  // Turn both `./a` and `tar: ./a` into `a`.
  return [...leftOut, ...mounts, ...special].map((text) => text.replace(/^[^/]*\.\//, ''));
}

/** Only the user can read a download, because volumes often have credentials. */
const PRIVATE = 0o600;

function save(chunks: Chunks, path: string): Promise<void> {
  return pipeline(
    chunks,
    createWriteStream(path, { flags: 'wx', mode: PRIVATE, highWaterMark: BUFFER_BYTES }),
  );
}

/** Writes synchronously, which is faster for a small file than using the thread pool. */
async function saveSmall(chunks: Chunks, path: string): Promise<void> {
  writeFileSync(path, await collect(chunks), { flag: 'wx', mode: PRIVATE });
}

/** Decodes a UTF-8 name that was read as Latin-1. Escapes invalid UTF-8, so that names stay distinct. */
function decodeName(name: string): string {
  const bytes = Buffer.from(name, 'latin1');
  // The names in pax headers are already decoded.
  if (bytes.toString('latin1') !== name) return name;
  return isUtf8(bytes)
    ? bytes.toString()
    : name.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`);
}

/** Extracts an untrusted archive's files and folders into a new folder. Returns the other paths. */
export async function extract(archive: Chunks, folder: string): Promise<readonly string[]> {
  // The types of tar-stream lack this option.
  const entries = tar.extract({ filenameEncoding: 'latin1' } as object);
  const pathOf = (name: string): string => {
    const parts = name.split('/').filter((part) => part !== '' && part !== '.');
    return join(folder, ...parts.map((part) => localName(decodeName(part))));
  };
  const skipped = new Set<string>();
  const saveEntries = async (): Promise<void> => {
    let lastParent = folder;
    for await (const entry of entries) {
      const { type, name, linkname, size = 0 } = entry.header;
      // The folders around a skipped path have no entries of their own.
      const parent = dirname(pathOf(name));
      if (parent !== lastParent) mkdirSync(parent, { recursive: true });
      lastParent = parent;
      const saveFile = size < BUFFER_BYTES ? saveSmall : save;
      if (type === 'file') await saveFile(entry as AsyncIterable<Buffer>, pathOf(name));
      else if (type === 'directory') await mkdir(pathOf(name), { recursive: true });
      // A hard link names an earlier file of the archive.
      else if (type === 'link' && linkname && !skipped.has(linkname))
        await link(pathOf(linkname), pathOf(name));
      else skipped.add(name);
      entry.resume();
    }
  };
  await mkdir(folder, { mode: 0o700 });
  // Both must have ended before the caller removes the folder.
  const results = await Promise.allSettled([
    saveEntries(),
    pipeline(archive, entries as unknown as NodeJS.WritableStream),
  ]);
  const errors = results
    .filter((result) => result.status === 'rejected')
    .map(({ reason }) => reason as Error);
  const [cause] = errors;
  if (!cause) return [...skipped].map(decodeName);
  const message = l10n.t('The download is damaged, and was discarded: {0}', cause.message);
  throw (
    errors.find((error) => error instanceof UserError || 'syscall' in error) ??
    new UserError({ code: 'server', message }, { cause })
  );
}

/** Matches separators, drive letters, streams, final dots and spaces, and the start of device names. */
const UNSAFE_ON_WINDOWS =
  /[\p{Cc}<>:"\\|?*]|[. ]$|^(?=(?:con|prn|aux|nul|com[\d¹²³]|lpt[\d¹²³]) *(?:\.|$))./giu;

/** Returns a name that stays in its folder, and can't become a link. @throws UserError for `..` */
export function localName(name: string, platform = process.platform): string {
  if (name === '..') throw new UserError({ code: 'invalid', message: l10n.t('Invalid path "{0}".', name) });
  if (platform !== 'win32') return escapeLinks(name);
  return name.replace(UNSAFE_ON_WINDOWS, (character) => `%${Buffer.from(character).toString('hex')}`);
}

/** Numbers a name like a browser does. Many file systems ignore case and the composition of accents. */
async function unusedPath(folder: string, wanted: string): Promise<string> {
  const fold = (name: string): string => name.normalize().toUpperCase();
  const taken = new Set((await readdir(folder)).map(fold));
  const { name, ext } = parse(wanted);
  let candidate = wanted;
  for (let count = 2; taken.has(fold(candidate)); count++) candidate = `${name} (${count})${ext}`;
  return join(folder, candidate);
}
