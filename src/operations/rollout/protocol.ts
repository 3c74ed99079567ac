import { request } from '../../rpc/messages.ts';
import type { PodRef, SetRef } from '../../state/objects/refs.ts';
import type { RolloutBlocker, OrdinalRow } from '../../state/rows/rows.ts';
import type { SetChange, ObjectChange } from '../plan/protocol.ts';

/** A stored version of a set's pod template. */
export interface Revision {
  readonly name: string;
  readonly number: number;
  /** The creation time, in ms since 1970. */
  readonly created: number;
  readonly images: readonly string[];
  /** The differences from the previous revision. Empty for the oldest one. */
  readonly changes: readonly ObjectChange[];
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
  restartSet: request<SetChange & { unready: readonly PodRef[] }, void>('set/restart'),
  revisions: request<{ set: SetRef }, readonly Revision[]>('set/revisions'),
  rollBack: request<SetChange & { from: string; to: string; unready: readonly PodRef[] }, void>(
    'set/rollBack',
  ),
  /** Returns why a rolling update can't continue, or null if it can. */
  blockedRollout: request<{ set: SetRef }, Blocked | null>('set/blockedRollout'),
  setPartition: request<SetChange & { from: number; to: number }, void>('set/partition'),
};
