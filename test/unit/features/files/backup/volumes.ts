import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import {
  assertRestorable,
  restoreVolume,
  saveVolume,
} from '../../../../../src/features/files/backup/archive.worker.ts';
import { inspectArchive } from '../../../../../src/operations/backup/archiveContents.worker.ts';
import { FakeContainer, ignore, isRoot, newFolder, temp } from '../fakeContainer.ts';

/** A user other than root. A `FakeContainer` keeps the group of the test. */
export const USER = isRoot ? 999 : (process.getuid?.() ?? 0);
export const GROUP = process.getgid?.() ?? 0;
export const asRoot = { skip: !isRoot && 'Needs root' };

export type Archive = Parameters<typeof restoreVolume>[1];

export const sha256Of = (data: Buffer): string => createHash('sha256').update(data).digest('hex');

/** Returns a container that runs as `user`, with an empty volume of {@link USER}. */
export function newVolume(bin: string, user = USER): FakeContainer {
  const container = new FakeContainer(bin);
  if (bin.startsWith(temp)) fs.chmodSync(bin, 0o755);
  fs.chmodSync(temp, 0o755);
  fs.chownSync(container.root, USER, GROUP);
  container.uid = user;
  return container;
}

export async function save(container: FakeContainer): Promise<Archive> {
  const file = join(newFolder(), 'data.tar.gz');
  return { file, ...(await saveVolume(container, file, ignore)) };
}

export async function check(container: FakeContainer, archive: Archive, kept: readonly string[] = []) {
  await assertRestorable(
    container,
    await inspectArchive(archive.file, archive.sha256, container.signal),
    kept,
  );
}

export async function restore(container: FakeContainer, archive: Archive, kept: readonly string[] = []) {
  await check(container, archive, kept);
  await restoreVolume(container, archive, kept, ignore, () => Promise.resolve());
}

export function addLostAndFound({ root }: FakeContainer): void {
  fs.mkdirSync(join(root, 'lost+found'), 0o700);
  fs.writeFileSync(join(root, 'lost+found/#12'), 'orphan');
}

/** Describes each entry of a volume by its path in Latin-1, except for lost+found. */
export function treeOf(root: string): Record<string, string> {
  const tree: Record<string, string> = {};
  const firstPaths = new Map<number, string>();
  const visit = (path: string): void => {
    const full = Buffer.from(`${root}/${path}`, 'latin1');
    const stats = fs.lstatSync(full);
    const { mode, uid, gid, mtimeMs, ino } = stats;
    firstPaths.set(ino, firstPaths.get(ino) ?? path);
    const facts = [mode.toString(8), `${uid}:${gid}`, Math.floor(mtimeMs / 1000), firstPaths.get(ino)];
    if (stats.isFile()) facts.push(sha256Of(fs.readFileSync(full)));
    if (stats.isSymbolicLink()) facts.push(fs.readlinkSync(full, 'latin1'));
    tree[path] = facts.join(' ');
    if (!stats.isDirectory()) return;
    for (const name of fs.readdirSync(full, 'latin1').sort())
      if (path !== '.' || name !== 'lost+found') visit(`${path}/${name}`);
  };
  visit('.');
  return tree;
}
