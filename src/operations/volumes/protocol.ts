import type { ManifestObject } from '../../kube/api/types.ts';
import { request } from '../../rpc/messages.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Where } from '../../state/protocol.ts';
import type { ClaimRef, DryRun, ObjectChange } from '../plan/protocol.ts';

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

export const volumeRequests = {
  volumeTemplates: request<{ set: SetRef }, readonly VolumeTemplate[]>('volumes/templates'),
  planGrow: request<{ set: SetRef; template: string; size: string }, GrowPlan>('volumes/plan'),
  /** Grows one claim of a set, and waits until its volume has the new size. */
  growClaim: request<{ set: SetRef; claim: ClaimRef; size: string }, void>('volumes/grow'),
  /** Plans to apply a manifest by re-creating the set. Returns null if that isn't possible. */
  planReplace: request<{ object: ManifestObject; where: Where }, ReplacePlan | null>('set/planReplace'),
  /** Re-creates a StatefulSet to change its immutable fields, and keeps its pods. Safe to repeat after an interruption. */
  replaceSet: request<{ set: SetRef; manifest: string } & DryRun, void>('set/replace'),
};
