import { createReadStream, createWriteStream, mkdirSync, writeFileSync } from 'node:fs';
import { link, mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join, parse } from 'node:path';
import { pipeline } from 'node:stream/promises';
import * as l10n from '@vscode/l10n';
import tar from 'tar-stream';
import { UserError } from '../../base/errors.ts';
import type { Downloaded, Replaces } from './protocol.ts';
import {
  collect,
  fingerprint,
  measure,
  mountsBelow,
  statEntry,
  streamFile,
  writeFile,
} from './remoteFiles.worker.ts';
import { runScript, type Access, type Chunks } from './runScript.worker.ts';
import { scripts } from './scripts.ts';

/** Gets the number of bytes so far, and the total if it is known. */
export type OnProgress = (done: number, total?: number) => void;

/**
 * Downloads a file or folder into a local folder. It gets its name only once it is complete and checked, and never replaces anything.
 * No symbolic link is ever created, so no path can lead out of the folder.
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
      let skipped = 0;
      if (type === 'folder') {
        const mounts = await mountsBelow(access, path);
        const args = mounts.map((point) => `.${point}`);
        const archive = runScript(access, scripts.archive, `${path}/`, { args, tolerates: areOnlyChanges });
        skipped = mounts.length + (await extract(counted(archive, onProgress), partial));
      } else await save(counted(streamFile(access, path, size), onProgress, size), size, partial);
      const hasChanged = (await fingerprint(access, path)) !== before;
      const localPath = await unusedPath(local.folder, localName(local.name));
      await rename(partial, localPath);
      return { localPath, skipped, hasChanged };
    } finally {
      await rm(staging, { recursive: true, force: true });
    }
  });
}

/** Matches tar's messages about a folder that is in use. A file that has shrunk isn't among them, because GNU tar fills it with zeros. */
const CHANGE =
  /: (?:file changed as we read it|File removed before we read it|No such file or directory|socket ignored|error exit delayed from previous errors)$/;

function areOnlyChanges(errors: readonly string[]): boolean {
  return errors.every((line) => CHANGE.test(line));
}

export function upload(
  access: Access,
  path: string,
  { localPath, replaces }: { readonly localPath: string; readonly replaces: Replaces },
  onProgress: OnProgress,
): Promise<void> {
  async function* read(): AsyncGenerator<Buffer> {
    yield* createReadStream(localPath, { signal: access.signal });
  }
  return withLocalErrors(async () => {
    const measured = await measure(read());
    await writeFile(
      access,
      path,
      { ...measured, chunks: counted(read(), onProgress, measured.size) },
      replaces,
    );
  });
}

/** Only the user can read a download, because volumes often have credentials. */
const PRIVATE = 0o600;
const BUFFER_BYTES = 1 << 20;

/** Creates a file. It writes a small one directly, because the trips to the thread pool would take longer. */
async function save(chunks: Chunks, size: number, path: string): Promise<void> {
  if (size < BUFFER_BYTES) writeFileSync(path, await collect(chunks), { flag: 'wx', mode: PRIVATE });
  else
    await pipeline(
      chunks,
      createWriteStream(path, { flags: 'wx', mode: PRIVATE, highWaterMark: BUFFER_BYTES }),
    );
}

/** Extracts the files and folders of an untrusted archive into a new folder. Returns the number of other entries. */
export async function extract(archive: Chunks, folder: string): Promise<number> {
  const entries = tar.extract();
  const pathOf = (name: string): string => {
    const parts = name.split('/').filter((part) => part !== '' && part !== '.');
    return join(folder, ...parts.map((part) => localName(part)));
  };
  let skipped = 0;
  const saveEntries = async (): Promise<void> => {
    let lastParent = folder;
    for await (const entry of entries) {
      const { type, name, linkname, size = 0 } = entry.header;
      // The folders around a skipped path have no entries of their own.
      const parent = dirname(pathOf(name));
      if (parent !== lastParent) mkdirSync(parent, { recursive: true });
      lastParent = parent;
      if (type === 'file') await save(entry as AsyncIterable<Buffer>, size, pathOf(name));
      else if (type === 'directory') await mkdir(pathOf(name), { recursive: true });
      // A hard link names an earlier file of the archive.
      else if (type === 'link') await link(pathOf(linkname ?? ''), pathOf(name));
      else skipped++;
      entry.resume();
    }
  };
  await mkdir(folder, { mode: 0o700 });
  // Both must have ended before the caller removes the folder.
  const results = await Promise.allSettled([
    saveEntries(),
    pipeline(archive, entries as unknown as NodeJS.WritableStream),
  ]);
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as Error] : []));
  const [cause] = errors;
  if (!cause) return skipped;
  const message = l10n.t('The download is damaged, and was discarded: {0}', cause.message);
  throw (
    errors.find((error) => error instanceof UserError || 'syscall' in error) ??
    new UserError({ code: 'server', message }, { cause })
  );
}

/** Matches separators, drive letters and streams, final dots and spaces, and the first letter of a device's name. */
const UNSAFE_ON_WINDOWS =
  /[\p{Cc}<>:"\\|?*]|[. ]$|^(?=(?:con|prn|aux|nul|com[\d¹²³]|lpt[\d¹²³]) *(?:\.|$))./giu;

/** Returns a name that stays in its folder. @throws UserError for `..` */
export function localName(name: string, platform = process.platform): string {
  if (name === '..') throw new UserError({ code: 'invalid', message: l10n.t('Invalid path "{0}".', name) });
  if (platform !== 'win32') return name;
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

async function* counted(chunks: Chunks, onProgress: OnProgress, total?: number): AsyncGenerator<Uint8Array> {
  let done = 0;
  for await (const chunk of chunks) {
    done += chunk.length;
    onProgress(done, total);
    yield chunk;
  }
}

/** A full or protected local disk isn't a bug. */
async function withLocalErrors<T>(transfer: () => Promise<T>): Promise<T> {
  try {
    return await transfer();
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    const message = l10n.t("Can't access a local file: {0}", error.message);
    throw new UserError({ code: 'invalid', message }, { cause: error });
  }
}
