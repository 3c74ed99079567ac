import type { FieldChange } from '../../plans/model/changeText.ts';
import { request } from '../../rpc/messages.ts';
import type { RolloutBlocker } from '../../state/members/rollout.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { OrdinalRow } from '../../views/rows/rows.ts';

/** A stored version of a set's pod template. */
export interface RevisionSummary {
  readonly name: string;
  readonly number: number;
  /** The time (ms) since it last became the current one, if that is known. */
  readonly age?: number | undefined;
  readonly images: readonly string[];
  /** The differences from the previous revision. Empty for the oldest one. */
  readonly changes: readonly FieldChange[];
  /** What a rollback to this revision would change in the set's current template. */
  readonly rollbackChanges: readonly FieldChange[];
  readonly pods: readonly string[];
  /** The pod template as YAML. */
  readonly template: string;
}

export interface Blocked {
  readonly by: RolloutBlocker;
  /** Whether the first pod in `pods` may still become ready. */
  readonly starting: boolean;
  readonly pods: readonly OrdinalRow[];
}

export const rolloutRequests = {
  revisions: request<{ set: SetRef }, readonly RevisionSummary[]>('set/revisions'),
  /** Returns why a rolling update can't continue, or null if it can. */
  blockedRollout: request<{ set: SetRef }, Blocked | null>('set/blockedRollout'),
};
