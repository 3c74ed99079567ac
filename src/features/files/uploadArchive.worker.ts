import { createHash, type Hash } from 'node:crypto';
import { createReadStream, readFileSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import tar from 'tar-stream';
import { withLength } from './remoteFiles.worker.ts';
import { type Chunks, damaged } from './runScript.worker.ts';
import { UPLOAD_BLOCK } from './scripts.ts';
import { BUFFER_BYTES } from './transfers.worker.ts';
import { isFolder, type LocalEntry, type Overlap } from './uploadPlan.worker.ts';

// The archive that the script `upload` receives: the files in `tree`, lists of their names, and a checksum.

const TAR_BLOCK = 512;
const CHECKSUM_LENGTH = 32;

/** The script must know the length in advance, because older servers can't close its input. */
export function packUpload(
  entries: readonly LocalEntry[],
  overlap: Overlap,
): { readonly blocks: number; readonly chunks: Chunks } {
  const files = entries.filter((entry) => !isFolder(entry));
  const lists = nameLists(entries, overlap);
  const lengths = [
    ...files.map(({ name, size }) => maxLength(`tree/${name}`, size)),
    ...[...lists].map(([name, content]) => maxLength(name, content.length)),
  ];
  // The checksum and the end of the archive have two blocks each.
  const blocks = Math.ceil(lengths.reduce((sum, length) => sum + length, 4 * TAR_BLOCK) / UPLOAD_BLOCK);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    const pack = tar.pack();
    fill(pack, files, lists).catch((error: Error) => pack.destroy(error));
    yield* inBlocks(pack as AsyncIterable<Buffer>, blocks * UPLOAD_BLOCK);
  }
  return { blocks, chunks: chunks() };
}

/** Returns the length of each file that the script stores before it replaces anything. */
export function storedSizes(entries: readonly LocalEntry[], overlap: Overlap): readonly number[] {
  const lists = [...nameLists(entries, overlap).values()];
  return [...entries.map(({ size }) => size), ...lists.map(({ length }) => length), CHECKSUM_LENGTH];
}

/** A replaced file keeps its owner and mode. Root gives a new entry to the owner of its folder, its heir. */
function nameLists(
  entries: readonly LocalEntry[],
  { replaced, merged, added }: Overlap,
): ReadonlyMap<string, Buffer> {
  const members = [
    ...entries.map((entry) => ({ list: isFolder(entry) ? 'folders' : 'files', name: entry.name })),
    ...merged.map((name) => ({ list: 'merged', name })),
    ...replaced.map(({ name, owner }) => ({ list: `owner-${owner}`, name })),
    ...replaced.map(({ name, mode }) => ({ list: `mode-${mode}`, name })),
    ...added
      .filter(({ owner }) => !owner.startsWith('0:'))
      .map(({ name, owner }) => ({ list: `heir-${owner}`, name })),
  ];
  return new Map(
    [...Map.groupBy(members, ({ list }) => list)].map(([list, some]) => [
      list,
      Buffer.from(some.map(({ name }) => `./${name}\0`).join('')),
    ]),
  );
}

/** Returns the most bytes that a file takes. A long or non-ASCII name can need a pax header. */
function maxLength(name: string, size: number): number {
  const withHeader = (length: number): number => TAR_BLOCK + Math.ceil(length / TAR_BLOCK) * TAR_BLOCK;
  const pax = /^[ -~]{1,100}$/.test(name) ? 0 : withHeader(Buffer.byteLength(`65536 path=${name}\n`));
  return pax + withHeader(size);
}

async function fill(
  pack: tar.Pack,
  files: readonly LocalEntry[],
  lists: ReadonlyMap<string, Buffer>,
): Promise<void> {
  const add = (name: string, content: Buffer, mode = 0o600): Promise<void> =>
    new Promise((resolve, reject) => {
      pack.entry({ name, mode }, content, (error) => (error ? reject(error) : resolve())).on('error', reject);
    });
  const hash = createHash('md5');
  for (const { name, localPath, size, mode = 0o600 } of files) {
    if (size >= BUFFER_BYTES) {
      const chunks = withLength(
        createReadStream(localPath, { highWaterMark: BUFFER_BYTES }),
        size,
        localPath,
      );
      await pipeline(
        hashed(chunks, hash),
        pack.entry({ name: `tree/${name}`, size, mode }) as unknown as NodeJS.WritableStream,
      );
      continue;
    }
    // For a small file, this is faster than using the thread pool.
    const content = readFileSync(localPath);
    if (content.length !== size) throw damaged(localPath);
    hash.update(content);
    await add(`tree/${name}`, content, mode);
  }
  for (const [name, content] of lists) await add(name, content);
  await add('checksum', Buffer.from(hash.digest('hex')));
  pack.finalize();
}

async function* hashed(chunks: Chunks, hash: Hash): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    hash.update(chunk);
    yield chunk;
  }
}

/** Joins small chunks, because each becomes a message. Adds zeros up to `length`, which tar ignores. */
async function* inBlocks(chunks: AsyncIterable<Buffer>, length: number): AsyncGenerator<Uint8Array> {
  let held: Buffer[] = [];
  let [read, sent] = [0, 0];
  for await (const chunk of chunks) {
    held.push(chunk);
    read += chunk.length;
    if (read - sent < UPLOAD_BLOCK) continue;
    yield Buffer.concat(held);
    [held, sent] = [[], read];
    // Reading small files and sending them may never wait, which would block the worker.
    await setImmediate();
  }
  yield Buffer.concat(held, length - sent);
}
