import type { V1PodTemplateSpec, V1StatefulSet } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import type { SetRef } from '../../state/objects/refs.ts';

/** A StatefulSet that is being re-created. It is stored until the set exists again. */
export interface SavedSet {
  /** The old set. */
  readonly set: SetRef;
  /** The new definition, as JSON. */
  readonly manifest: string;
  /** In an unfinished rollout: the old template, which the pods below a partition get. */
  readonly heldTemplate?: Json<V1PodTemplateSpec>;
  /** When the old set was read (ms since 1970). */
  readonly savedAt?: number;
}

export function parseDefinition({ manifest }: SavedSet): Json<V1StatefulSet> {
  return JSON.parse(manifest) as Json<V1StatefulSet>;
}

/** Immutable fields that can change if the StatefulSet is re-created and adopts its pods. */
export const REPLACEABLE = ['serviceName', 'podManagementPolicy', 'volumeClaimTemplates'] as const;
