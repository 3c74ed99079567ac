import { createHash } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { sizeText } from '../../base/sizeText.ts';
import type { Entry, FolderSize, Replaces } from './protocol.ts';
import { type Access, type Chunks, damaged, MAX_SILENCE, runScript } from './runScript.worker.ts';
import { scripts } from './scripts.ts';

/** The limit for what is held in memory: a file in an editor, or the list of a folder. */
const MAX_BYTES = 32 << 20;

/** The options of scripts that walk a whole tree without output. */
const SILENT = { maxSilence: Infinity };

/** A slow volume checks and stores this many bytes per ms. */
const SLOWEST_WRITE = 2_000;

/** The file types of stat(2), by the highest four bits of the mode. */
const TYPES: Readonly<Record<number, Entry['type']>> = { 0x4: 'folder', 0x8: 'file', 0xa: 'link' };

export async function statEntry(access: Access, path: string): Promise<Entry> {
  const [entry] = parseEntries(await collectText(runScript(access, scripts.stat, path || '/')));
  if (!entry) throw unexpectedOutput();
  return entry;
}

/** A running server can delete a file while it is being listed. */
const LISTING = { tolerates: (error: string): boolean => /^(?:stat|find): .*No such file/.test(error) };

export async function listFolder(access: Access, path: string): Promise<readonly Entry[]> {
  return parseEntries(await collectText(runScript(access, scripts.list, `${path}/`, LISTING)));
}

/** The arguments of a script are part of a URL. */
const MAX_TREES = 50;

/** Lists everything below some subfolders. Each name is a path relative to `path`. */
export async function listTrees(
  access: Access,
  path: string,
  subfolders: readonly string[],
): Promise<readonly Entry[]> {
  const lists: (readonly Entry[])[] = [];
  for (let start = 0; start < subfolders.length; start += MAX_TREES) {
    const args = subfolders.slice(start, start + MAX_TREES).map((name) => `./${name}`);
    lists.push(
      parseEntries(await collectText(runScript(access, scripts.listTrees, `${path}/`, { ...LISTING, args }))),
    );
  }
  return lists.flat();
}

export function unexpectedOutput(): UserError {
  return new UserError({ code: 'server', message: l10n.t('Unexpected output from stat.') });
}

function parseEntries(text: string): readonly Entry[] {
  const lines = [...text.matchAll(/([\da-f]+) (\d+) (-?\d+) (\d+:\d+) \.\/(.*?)\/\/\n/gsy)];
  if (lines.map(([line]) => line).join('') !== text) throw unexpectedOutput();
  return lines.map(([, hex = '', size, seconds, owner = '', name = '']) => {
    const bits = parseInt(hex, 16);
    const mode = (bits & 0o7777).toString(8).padStart(3, '0');
    return {
      name,
      type: TYPES[bits >> 12] ?? 'special',
      size: Number(size),
      modified: Number(seconds) * 1000,
      owner,
      mode,
    };
  });
}

/** Returns the disk usage of the folders in a folder. */
export async function folderSizes(access: Access, path: string): Promise<readonly FolderSize[]> {
  const unreadable: string[] = [];
  const tolerates = (error: string) => {
    unreadable.push(error);
    return /Permission denied|No such file/.test(error);
  };
  const text = await collectText(
    runScript(access, scripts.folderSizes, `${path}/`, { ...SILENT, tolerates }),
  );
  // A name ends at the last line break before the next slash. The final line is the total.
  const lines = text.trimEnd().matchAll(/(\d+)\t\.\/([^/]*)\n/gy);
  return [...lines].map(([, kilobytes, name = '']) => ({
    name,
    size: Number(kilobytes) * 1024,
    isPartial: unreadable.some((line) => line.includes(`./${name}`)),
  }));
}

/** Returns a text that changes with the name, size or modification time of any file at or below a path. */
export function fingerprint(access: Access, path: string): Promise<string> {
  return collectText(runScript(access, scripts.fingerprint, path || '/', SILENT));
}

/**
 * Yields a regular file, without what is appended meanwhile.
 * @throws UserError after the last chunk, if it has shrunk or its checksum is wrong
 */
export function streamFile(access: Access, path: string): AsyncIterable<Uint8Array> {
  return runScript(access, scripts.read, path);
}

export async function readFile(
  access: Access,
  path: string,
): Promise<{ content: Uint8Array; checksum: string }> {
  const { size } = await statEntry(access, path);
  if (size > MAX_BYTES) {
    const message = l10n.t(
      '{0} is too large for an editor ({1}). Download it instead.',
      path,
      sizeText(size),
    );
    throw new UserError({ code: 'invalid', message });
  }
  const content = await collect(streamFile(access, path));
  return { content, checksum: (await measure([content])).checksum };
}

/** The length and MD5 sum of a file. The sum detects accidents, and TLS prevents tampering. */
interface Measured {
  readonly size: number;
  readonly checksum: string;
}

export async function measure(chunks: Chunks): Promise<Measured> {
  const hash = createHash('md5');
  let size = 0;
  for await (const chunk of chunks) {
    hash.update(chunk);
    size += chunk.length;
  }
  return { size, checksum: hash.digest('hex') };
}

/** Writes a temporary file, checks it, and renames it. A replaced file keeps its owner and mode. */
export async function writeFile(
  access: Access,
  path: string,
  { size, checksum, chunks }: Measured & { readonly chunks: Chunks },
  replaces: Replaces,
): Promise<void> {
  await assertSameVolume(access, path);
  const args = [String(size), checksum, replaces];
  await sendAndCommit(access, scripts.write, path, { args, size, chunks: withLength(chunks, size, path) });
}

interface Delivery {
  readonly args: readonly string[];
  readonly chunks: Chunks;
  /** The work of checking and storing it, in bytes. */
  readonly size: number;
  /** The last step before the script replaces anything. @throws UserError to prevent that */
  readonly beforeCommit?: () => Promise<void>;
}

/** Runs a script that stores a copy, prints a line, and waits for a line before it replaces anything. */
export async function sendAndCommit(
  access: Access,
  script: string,
  path: string,
  { args, chunks, size, beforeCommit }: Delivery,
): Promise<void> {
  const staged = Promise.withResolvers<unknown>();
  async function* input(): AsyncGenerator<Uint8Array> {
    yield* chunks;
    await staged.promise;
    // Meanwhile, a pod may have started, or the user may have cancelled.
    await access.recheck?.();
    await beforeCommit?.();
    access.signal.throwIfAborted();
    yield Buffer.from('\n');
  }
  const maxSilence = MAX_SILENCE + size / SLOWEST_WRITE;
  for await (const line of runScript(access, script, path, { args, input: input(), maxSilence }))
    staged.resolve(line);
}

/** Deletes a file, link or folder. Needs no free space. */
export async function removeEntry(access: Access, path: string): Promise<void> {
  await assertSameVolume(access, path);
  await collect(runScript(access, scripts.remove, path, SILENT));
}

/** @throws UserError if a change of the path would reach into another volume */
async function assertSameVolume(access: Access, path: string): Promise<void> {
  const other = (await mountsBelow(access, '')).find(
    (point) => contains(path, point) || contains(point, path),
  );
  if (other !== undefined) throw otherVolume(path, other);
}

export function otherVolume(path: string, mountPoint: string): UserError {
  const message = l10n.t("Can't change {0}: another volume is mounted at {1}.", path, mountPoint);
  return new UserError({ code: 'invalid', message });
}

/** Returns the paths within a folder, such as `/wal`, at which the container has other volumes. */
export async function mountsBelow(access: Access, path: string): Promise<readonly string[]> {
  const [top = '', ...lines] = (await collectText(runScript(access, scripts.mounts, '/')))
    .trimEnd()
    .split('\n');
  const folder = top + path;
  const points = lines.map(parseMountPoint).filter((point) => point.startsWith(`${folder}/`));
  return points.map((point) => point.slice(folder.length));
}

/** Parses a line of /proc/self/mounts, where spaces are octal escapes. */
function parseMountPoint(line: string): string {
  const [, point = ''] = line.split(' ');
  return point.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
}

export function contains(folder: string, path: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}

export async function* withLength(chunks: Chunks, size: number, path: string): AsyncGenerator<Uint8Array> {
  let length = 0;
  for await (const chunk of chunks) {
    length += chunk.length;
    if (length > size) break;
    yield chunk;
  }
  if (length !== size) throw damaged(path);
}

/** Joins chunks in memory. @throws UserError above 32 MiB */
export async function collect(chunks: Chunks): Promise<Buffer> {
  const all: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of chunks) {
    length += chunk.length;
    if (length > MAX_BYTES)
      throw new UserError({
        code: 'invalid',
        message: l10n.t('This folder has too many files to list. Use a shell.'),
      });
    all.push(chunk);
  }
  return Buffer.concat(all);
}

async function collectText(chunks: Chunks): Promise<string> {
  return (await collect(chunks)).toString();
}
