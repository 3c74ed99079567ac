import type { Effect } from '../model/consequences.ts';
import { unreadError } from '../model/errors.ts';
import { types } from '../model/item.ts';
import type { Unchecked } from '../model/model.ts';
import { hidesClaimDeletion } from '../model/unreadData.ts';
import { deletesClaimOrData } from '../simulation/dataAtStake.ts';
import type { Snapshot } from './snapshot.worker.ts';

/**
 * Computes a prediction. If it lacks a read that decides about data, and either deletes data or `needs` that
 * read, computes it once more, and waits for slow reads.
 * @throws UserError if such a read fails again
 */
export async function withDataReads<T extends { readonly effects: readonly Omit<Effect, 'changes'>[] }>(
  first: Snapshot,
  compute: (snapshot: Snapshot) => Promise<T>,
  needs: (result: T, read: Unchecked) => boolean,
): Promise<T> {
  for (let snapshot = first; ; snapshot = first.patientCopy()) {
    const result = await compute(snapshot);
    const deletesData = result.effects.some(deletesClaimOrData);
    const missing = snapshot.unchecked
      .filter((read) => read.failure?.kind === types.Volume.kind || hidesClaimDeletion(snapshot, read))
      .find((read) => deletesData || needs(result, read));
    if (!missing?.failure) return result;
    if (snapshot !== first) throw unreadError(missing.resource, missing.failure.error);
  }
}
