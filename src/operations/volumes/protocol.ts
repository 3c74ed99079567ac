import type { SetRef } from '../../state/objects/refs.ts';
import type { ObjectChange, ClaimRef } from '../plan/protocol.ts';

export interface VolumeTemplate {
  readonly name: string;
  /** The size as a quantity, for example `10Gi`. */
  readonly size: string;
}

export interface GrowPlan {
  /** The new size in the server's canonical form. For example, 1.5Gi becomes 1536Mi. */
  readonly capacity: string;
  /** The claims that don't have the new size yet. */
  readonly claims: readonly ClaimRef[];
  /** The StatefulSet with the new size, as JSON. */
  readonly manifest: string;
  /** Whether the StatefulSet itself has to be re-created. */
  readonly replaces: boolean;
  /** Tools that manage the set and may restore the old size. */
  readonly managers: readonly string[];
}

/** A plan to re-create a StatefulSet so that its immutable fields can be changed. */
export interface ReplacePlan {
  readonly set: SetRef;
  /** The new StatefulSet, as JSON. */
  readonly manifest: string;
  readonly fields: readonly string[];
  /** The old and new values of `fields`. For claim templates, only the sizes are compared. */
  readonly changes: readonly ObjectChange[];
  /** Other tools that manage the set. */
  readonly managers: readonly string[];
}
