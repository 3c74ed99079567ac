import type { Reason } from '../../state/causes/reason.ts';
import type { MemberState } from '../../state/members/memberState.ts';
import type { NodeVersions } from '../../state/objects/objects.ts';
import type { PodCount } from '../../views/rows/rows.ts';

// The map of a cluster's or a DaemonSet's nodes. The worker computes it, and the webview draws it.

/** The state of a DaemonSet's pod, or the state of a node and its pods. */
export type TileState = MemberState | 'nodeNotReady' | 'podsNotReady' | 'cordoned';

export interface Tile extends PodCount, NodeVersions {
  readonly name: string;
  readonly state: TileState;
  /** The node's value for the `groupBy` label. */
  readonly group?: string;
  readonly reason?: Reason;
  /** When the problem began, in ms since 1970. */
  readonly since?: number;
  readonly pod?: string;
  /** The ID of the member whose state this is, if that is a node's second pod. */
  readonly member?: string;
  /** True if a DaemonSet counts the node as ready although the tile has another state. */
  readonly isReady?: true;
}

export interface MapContent {
  readonly tiles: readonly Tile[];
  /** The label keys that nodes can be grouped by, most useful first. */
  readonly labels: readonly string[];
  readonly groupBy: string;
  /** Absent while the window has no cluster. */
  readonly contextLabel?: string;
  /** Why the map of all nodes lacks some pods. */
  readonly denial?: string | undefined;
}

export interface MapChange {
  /** New and changed tiles. */
  readonly tiles: readonly Tile[];
  readonly removed: readonly string[];
}
