import { randomUUID } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import { formatDuration } from '../../../base/duration.ts';
import { hasCode, UserError } from '../../../base/errors.ts';
import { sizeText } from '../../../base/sizeText.ts';
import { inspectArchive } from '../../../operations/backup/archiveContents.worker.ts';
import { archivePath, NewBackup, readBackup } from '../../../operations/backup/backupFolder.worker.ts';
import type { SavedClaim } from '../../../plans/model/backup.ts';
import type { BackUpStep, CopyStep, RestoreStep } from '../../../plans/steps/helpers/copySteps.ts';
import { patchSame, readSame } from '../../../plans/steps/helpers/requests.worker.ts';
import { RESTORE_MARK } from '../../../state/objects/stopNote.ts';
import type { Session } from '../../../state/session/session.ts';
import type { Access } from '../runScript.worker.ts';
import { type OnProgress, withLocalErrors } from '../transfers.worker.ts';
import { assertRestorable, restoreVolume, saveVolume } from './archive.worker.ts';
import { StoppedSet } from './stoppedSet.worker.ts';
import { preparePods, type Run, withVolume } from './temporaryPods.worker.ts';

const PROGRESS_INTERVAL = 500;
/** An earlier estimate of the time left would jump. In ms. */
const FIRST_ESTIMATE = 2_000;

export { readBackup };

/** Checks all archives. A plan then has their contents at once. @throws UserError if one is damaged */
export async function checkBackup(
  folder: string,
  signal: AbortSignal,
  onProgress: OnProgress,
): Promise<void> {
  const { claims } = await readBackup(folder);
  const total = claims.reduce((sum, { archiveBytes }) => sum + archiveBytes, 0);
  let checked = 0;
  for (const { name, sha256, archiveBytes } of claims) {
    await inspectArchive(archivePath(folder, name), sha256, signal, (done) =>
      onProgress(checked + done, total),
    );
    checked += archiveBytes;
  }
}

/** Saves the claims of a set, and starts it again, also after a failure or a cancellation. */
export async function backUp(run: Run, session: Session, step: BackUpStep): Promise<void> {
  const backup = new NewBackup(step.folder);
  await withLocalErrors(() => backup.create());
  try {
    await preparePods(run, step);
    await whileRecorded(run, session, step, async (set) => {
      try {
        const killedPods = await set.stop('backup', run.signal, run.report);
        const createdAt = new Date(run.client.clock.date()).toISOString();
        const claims: SavedClaim[] = [];
        for (const claim of step.claims) claims.push(await saveClaim(run, claim, backup.folder));
        // Otherwise, the claims could be from different moments.
        await set.assertStopped(run.signal);
        await withLocalErrors(() =>
          backup.complete({ createdAt, ...step.description, claims, killedPods }, step.passwords),
        );
      } finally {
        await set.start();
      }
    });
  } finally {
    await withLocalErrors(() => backup.discard());
  }
}

async function saveClaim(run: Run, claim: BackUpStep['claims'][number], folder: string): Promise<SavedClaim> {
  const {
    object: { name },
    template,
    ordinal,
    capacityBytes,
    user,
  } = claim;
  const { sha256, bytes, usedBytes } = await withVolume(run, claim, (access) =>
    withLocalErrors(() => saveVolume(access, archivePath(folder, name), progressOf(run, name))),
  );
  return { name, template, ordinal, sha256, archiveBytes: bytes, usedBytes, capacityBytes, user };
}

/** Replaces the data of a set. After a failure, the set starts only if none of its claims is marked. */
export async function restore(run: Run, session: Session, step: RestoreStep): Promise<void> {
  const { client, signal } = run;
  await preparePods(run, step);
  await whileRecorded(run, session, step, async (set) => {
    try {
      await set.stop('restore', signal, run.report);
      await replaceData(run, set, step);
      await set.assertStopped(signal);
      for (const { object, patch } of step.secrets) await patchSame(client, object, () => patch);
      await setMarks(run, step, null);
    } catch (error) {
      if (await mayBeMarked(run, step)) throw unfinishedError(step, error);
      await set.start();
      throw error;
    }
    await set.start();
  });
}

/** Checks all volumes, marks all claims, and only then deletes the first file. */
async function replaceData(run: Run, set: StoppedSet, step: RestoreStep): Promise<void> {
  type Claim = RestoreStep['claims'][number];
  const archiveOf = ({ saved }: Claim) => ({
    file: archivePath(step.folder, saved.name),
    sha256: saved.sha256,
    bytes: saved.archiveBytes,
  });
  const check = async (claim: Claim, access: Access): Promise<void> => {
    const { file, sha256 } = archiveOf(claim);
    await assertRestorable(access, await inspectArchive(file, sha256, run.signal), claim.keptFolders);
  };
  const [first, ...others] = step.claims;
  for (const claim of others) await withVolume(run, claim, (access) => check(claim, access));
  for (const claim of step.claims) {
    await withVolume(run, claim, async (access) => {
      await set.assertStopped(run.signal);
      if (claim === first) {
        await check(claim, access);
        await setMarks(run, step, new Date(run.client.clock.date()).toISOString());
      }
      const onProgress = progressOf(run, claim.object.name);
      await withLocalErrors(() => restoreVolume(access, archiveOf(claim), claim.keptFolders, onProgress));
    });
  }
}

async function setMarks({ client }: Run, { claims }: RestoreStep, value: string | null): Promise<void> {
  for (const { object } of claims)
    await patchSame(client, object, () => ({ metadata: { annotations: { [RESTORE_MARK]: value } } }));
}

/** Also finds the marks of an earlier run. A claim that can't be read counts as marked. */
async function mayBeMarked({ client }: Run, { claims }: RestoreStep): Promise<boolean> {
  const results = await Promise.allSettled(claims.map(({ object }) => readSame(client, object, undefined)));
  return results.some(
    (result) => result.status === 'rejected' || RESTORE_MARK in (result.value.metadata?.annotations ?? {}),
  );
}

function unfinishedError({ object }: RestoreStep, error: unknown): unknown {
  if (!(error instanceof UserError) || hasCode(error, 'cancelled')) return error;
  const remedy = l10n.t(
    "{0} isn't started, because its data may be incomplete. Run Restore again.",
    object.name,
  );
  return new UserError({ code: error.code, message: error.message, remedy }, { cause: error });
}

/** Lets the set's row tell this run from an interrupted one. */
async function whileRecorded(
  { client }: Run,
  { store }: Session,
  step: CopyStep,
  work: (set: StoppedSet) => Promise<void>,
): Promise<void> {
  const id = randomUUID().slice(0, 8);
  const mark = store.markRunning(id);
  await work(new StoppedSet(client, step, id)).finally(() => mark.dispose());
}

function progressOf({ client: { clock }, report }: Run, claim: string): OnProgress {
  const start = clock.now();
  let reportedAt = -Infinity;
  return (done, estimate = done) => {
    const now = clock.now();
    if (now - reportedAt < PROGRESS_INTERVAL) return;
    reportedAt = now;
    const total = Math.max(done, estimate);
    const sizes = [claim, sizeText(done), sizeText(total)];
    if (now - start < FIRST_ESTIMATE || done === 0) return report(l10n.t('{0}: {1} of {2}', ...sizes));
    const left = formatDuration(((now - start) * (total - done)) / done);
    report(l10n.t('{0}: {1} of {2}, {3} left', ...sizes, left));
  };
}
