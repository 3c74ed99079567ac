import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { sizeText } from '../../base/sizeText.ts';
import { collect, unexpectedOutput } from './remoteFiles.worker.ts';
import { type Access, runScript } from './runScript.worker.ts';
import { scripts } from './scripts.ts';
import { storedSizes } from './uploadArchive.worker.ts';
import type { LocalEntry, Overlap } from './uploadPlan.worker.ts';

/** Network file systems report larger blocks than they allocate. */
const MAX_BLOCK = 4096;

/** The script adds a temporary folder, and one inside it. */
const OWN_FOLDERS = 2;

/** Returns what the container's user can still store. A file system that reports no total has no limit. */
async function readFreeSpace(access: Access, path: string) {
  const text = String(await collect(runScript(access, scripts.freeSpace, `${path}/`)));
  if (!/^(?:\d+\s){7}$/.test(text)) throw unexpectedOutput();
  const [user, block = 0, blocks, free = 0, unreserved = 0, inodes, freeInodes = 0] = text
    .split(/\s/)
    .map(Number);
  const usable = user === 0 ? free : unreserved;
  return {
    block: Math.min(block || 1, MAX_BLOCK),
    bytes: blocks ? block * usable : Infinity,
    inodes: inodes ? freeInodes : Infinity,
  };
}

/** @throws UserError if the volume has no room for the temporary copy of an upload */
export async function assertFits(
  access: Access,
  path: string,
  entries: readonly LocalEntry[],
  overlap: Overlap,
): Promise<void> {
  const { block, bytes, inodes } = await readFreeSpace(access, path);
  const sizes = storedSizes(entries, overlap);
  const neededBytes = sizes.reduce((sum, size) => sum + Math.ceil(size / block) * block, 0);
  const neededInodes = sizes.length + OWN_FOLDERS;
  if (neededBytes <= bytes && neededInodes <= inodes) return;
  throw new UserError({
    code: 'invalid',
    message:
      neededBytes > bytes
        ? l10n.t(
            'Not enough space: the upload needs {0}, but the volume has {1} free.',
            sizeText(neededBytes),
            sizeText(bytes),
          )
        : l10n.t(
            'Not enough inodes: the upload needs {0}, but the volume has {1} free.',
            neededInodes,
            inodes,
          ),
    remedy:
      overlap.replaced.length > 0
        ? l10n.t(
            'Replaced files keep their space until the upload is complete. Delete files first, or grow the volume.',
          )
        : l10n.t('Delete files first, or grow the volume.'),
  });
}
