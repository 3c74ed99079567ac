import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import { compareNames } from '../../domain/names.ts';
import type { Upload, UploadPreview } from './protocol.ts';
import { sendAndCommit } from './remoteFiles.worker.ts';
import type { Access } from './runScript.worker.ts';
import { scripts, UPLOAD_BLOCK } from './scripts.ts';
import { counted, type OnProgress, withLocalErrors } from './transfers.worker.ts';
import { packUpload } from './uploadArchive.worker.ts';
import { findKept, findOverlap, isFolder, readExisting, readLocalTree } from './uploadPlan.worker.ts';
import { assertFits } from './uploadSpace.worker.ts';

type Request = Omit<Upload, 'volume'>;

/** A network file system needs as long for each file as for this many bytes. */
const BYTES_PER_FILE = 100_000;

export function previewUpload(access: Access, { path, source }: Request): Promise<UploadPreview> {
  return withLocalErrors(async () => {
    const { entries, skipped } = await readLocalTree(source, access.signal);
    if (entries.length === 0)
      throw new UserError({
        code: 'invalid',
        message: l10n.t('{0} has no files to upload.', source.localPaths.join(', ')),
      });
    const existing = await readExisting(access, path, entries);
    const overlap = findOverlap(path, entries, existing);
    await assertFits(access, path, entries, overlap);
    const { replaced, merged } = overlap;
    const kept = findKept(source.type === 'contents' ? ['.', ...merged] : merged, entries, existing);
    return {
      fileCount: entries.filter((entry) => !isFolder(entry)).length,
      size: entries.reduce((sum, { size }) => sum + size, 0),
      replaced: replaced.map(({ name }) => name),
      kept: kept.toSorted(compareNames),
      skipped,
    };
  });
}

/** Copies everything into a temporary folder and checks it. Only then does it move the files into place. */
export function upload(
  access: Access,
  { path, source, replaced }: Request & Pick<UploadPreview, 'replaced'>,
  onProgress: OnProgress,
): Promise<void> {
  return withLocalErrors(async () => {
    const { entries } = await readLocalTree(source, access.signal);
    const readOverlap = async () => findOverlap(path, entries, await readExisting(access, path, entries));
    const overlap = await readOverlap();
    const confirmed = new Set(replaced);
    if (overlap.replaced.some(({ name }) => !confirmed.has(name))) throw changedMeanwhile(path);
    await assertFits(access, path, entries, overlap);
    const { blocks, chunks } = packUpload(entries, overlap);
    const size = blocks * UPLOAD_BLOCK;
    let isCommitted = false;
    await sendAndCommit(access, scripts.upload, `${path}/`, {
      args: [String(blocks)],
      chunks: counted(chunks, onProgress, size),
      size: size + entries.length * BYTES_PER_FILE,
      beforeCommit: async () => {
        if (!isSameJson(await readOverlap(), overlap)) throw changedMeanwhile(path);
        isCommitted = true;
      },
    }).catch((error: unknown) => {
      throw error instanceof UserError && !hasCode(error, 'cancelled')
        ? withOutcome(error, isCommitted)
        : error;
    });
  });
}

function changedMeanwhile(path: string): UserError {
  return new UserError({
    code: 'conflict',
    message: l10n.t('The files in {0} have changed since you confirmed the upload.', path || '/'),
    remedy: l10n.t('Upload again.'),
  });
}

function withOutcome(error: UserError, isCommitted: boolean): UserError {
  const message = isCommitted
    ? l10n.t('{0} The upload may be incomplete: each file is either the old or the new one.', error.message)
    : l10n.t('{0} The upload changed no file.', error.message);
  return new UserError({ ...error.toData(), message }, { cause: error });
}
