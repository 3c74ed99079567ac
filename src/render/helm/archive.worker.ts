import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { ifReadable } from '../links.worker.ts';

const MAX_ARCHIVE_BYTES = 100 << 20;
const TAR_BLOCK = 512;

interface ArchiveEntry {
  readonly path: string;
  /** All text from which another reader could take the file's path. */
  readonly names: string;
  readonly content: Buffer;
}

/**
 * Returns the files in an archive like those of `helm package`. Returns undefined for any other format,
 * because Helm could read that differently. Helm doesn't follow links in archives.
 */
export async function readArchive(file: string): Promise<readonly ArchiveEntry[] | undefined> {
  const unzip = (bytes: Buffer) => promisify(gunzip)(bytes, { maxOutputLength: MAX_ARCHIVE_BYTES });
  const tar = await ifReadable(readFile(file).then(unzip));
  return tar && entriesIn(tar);
}

function entriesIn(tar: Buffer): readonly ArchiveEntry[] | undefined {
  const entries: ArchiveEntry[] = [];
  let longPath: string | undefined;
  for (let offset = 0; offset < tar.length;) {
    const header = tar.toString('latin1', offset, (offset += TAR_BLOCK));
    if (/^\0+$/.test(header)) continue;
    const size = parseInt(/^([0-7]{11})[\0 ]$/.exec(header.slice(124, 136))?.[1] ?? '', 8);
    const type = header.charAt(156);
    const isFolderOrLink = ['1', '2', '5'].includes(type) && size === 0;
    if (isFolderOrLink) continue;
    if (Number.isNaN(size)) return undefined;
    const content = tar.subarray(offset, offset + size);
    offset += Math.ceil(size / TAR_BLOCK) * TAR_BLOCK;
    if (type === '0') {
      entries.push({ path: longPath ?? pathIn(header), names: header + (longPath ?? ''), content });
      longPath = undefined;
      continue;
    }
    // An extended header has the next file's path if that is long or isn't ASCII. Its other records can
    // change how the archive is read.
    longPath = type === 'x' ? /^\d+ path=([^\n]*)\n$/.exec(content.toString())?.[1] : undefined;
    if (longPath === undefined) return undefined;
  }
  return entries;
}

function pathIn(header: string): string {
  const fields = [header.slice(345, 500), header.slice(0, 100)];
  return fields
    .map((field) => field.split('\0')[0])
    .filter(Boolean)
    .join('/');
}
