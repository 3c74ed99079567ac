import type { Effect } from '../model/consequences.ts';
import type { SetItem } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import type { Step } from '../steps/table.worker.ts';
import type { BlockedPod } from './blockedPods.ts';
import type { Rollout } from './rollout.ts';

/** The two futures of a change. If nothing has to wait for a repair, both are the same object. */
export interface Outcome {
  /** Nothing heals. This future gives facts and obstacles. */
  readonly expected: Future;
  /** All that is broken recovers, and the change goes as far as it ever can. This gives conditions. */
  readonly healed: Future;
}

/** The cluster at the end of one simulation. */
export interface Future {
  readonly steps: readonly Step[];
  readonly model: Model;
  /** The sets that the steps affect. */
  readonly rollouts: readonly Rollout[];
  /** How far the healed future had come when it had to remove the obstacles of new pods. */
  readonly atObstacles: Standstill | undefined;
}

export interface Standstill {
  readonly effects: readonly Effect[];
  readonly blocked: readonly { readonly set: SetItem; readonly pods: ReadonlyMap<string, BlockedPod> }[];
}
