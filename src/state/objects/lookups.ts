import type { Reason } from '../causes/reason.ts';

// Cluster information that helps users write manifests. It never includes Secret values.

/** A list that may be truncated. If `complete` is false, some items are omitted. */
export interface Listing<T> {
  readonly items: readonly T[];
  readonly complete: boolean;
}

export function truncate<T>(items: readonly T[], limit: number): Listing<T> {
  return { items: items.slice(0, limit), complete: items.length <= limit };
}

export interface KindRef {
  readonly apiVersion: string;
  readonly kind: string;
}

export type KeyedKind = 'Secret' | 'ConfigMap';

/** The keys of a Secret or ConfigMap, without values. */
export type ObjectKeys =
  | { readonly exists: false }
  | {
      readonly exists: true;
      readonly keys: readonly string[];
      /** The keys that no applied manifest has set. They stay if the next one lacks them. */
      readonly addedKeys: readonly string[];
    };

export interface NodeLabel {
  readonly key: string;
  /** Number of nodes with this label. */
  readonly nodes: number;
  /** The label's values, most frequent first. */
  readonly values: Listing<{ readonly value: string; readonly nodes: number }>;
}

/** The nodes on which a DaemonSet would run. */
export interface PlacementPreview {
  /** Total number of nodes. */
  readonly nodes: number;
  /** Number of nodes that get a pod. `reached` has their names. */
  readonly reaches: number;
  /** Number of excluded nodes that get a pod once they are ready. Absent if there are none. */
  readonly notReady?: number;
  readonly reached: Listing<string>;
  /** The nodes that don't get a pod, grouped by reason. The largest group comes first. */
  readonly excluded: Listing<ExcludedNodes>;
}

interface ExcludedNodes {
  readonly reasons: readonly Reason[];
  readonly nodes: Listing<string>;
  /** Number of nodes in the group. `nodes` may list fewer. */
  readonly count: number;
}
