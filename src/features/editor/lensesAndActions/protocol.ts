import { notification } from '../../../rpc/messages.ts';
import type { SetInManifest } from '../../../state/protocol.ts';
import type { DaemonSetRow, StatefulSetRow } from '../../../views/rows/rows.ts';

/** A set in a visible manifest. `row` is missing if the set isn't in the cluster or nothing is connected. */
export interface FollowedSet {
  readonly set: SetInManifest;
  readonly row?: StatefulSetRow | DaemonSetRow;
  /** True if the Sets view lacks the row, because the user hasn't selected its namespace. */
  readonly isUnlisted?: true;
}

/** Main to worker: the sets in the visible manifests. Doesn't start a session. */
export const followSets = notification<readonly SetInManifest[]>('sets/follow');

/** Worker to main: all followed sets, whenever one of their rows has changed. */
export const followedSetsChanged = notification<readonly FollowedSet[]>('sets/followed');
