import type { Phase } from '../../state/members/podHistory.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { MemberState, Reason } from '../../state/rows/rows.ts';

// The content of maps. The worker computes it, and the webview draws it.

/** Specifies which map to show: the pods of `set`, or all nodes if `set` is omitted. */
export interface MapQuery {
  readonly id: string;
  readonly set?: SetRef;
  /** The label to group nodes by, or '' for no grouping. The default is the zone or node pool. */
  readonly groupBy?: string | undefined;
}

/** The state of a DaemonSet's pod, or the state of a node and its pods. */
export type TileState = MemberState | 'nodeNotReady' | 'podsNotReady' | 'cordoned';

export interface Tile {
  readonly name: string;
  readonly state: TileState;
  /** The node's value for the `groupBy` label. */
  readonly group?: string;
  readonly reason?: Reason;
  /** When the problem began, in ms since 1970. */
  readonly since?: number;
  readonly pod?: string;
  /** The number of pods on the node. Absent until pods have been listed, and always absent in a DaemonSet's map. */
  readonly pods?: number;
}

/** The recent history of a StatefulSet pod, across re-creations. */
export interface Timeline {
  readonly name: string;
  /** At least one phase, in chronological order. */
  readonly phases: readonly Phase[];
  readonly reason?: Reason;
  /** The zone of the pod's current node. */
  readonly zone?: string;
}

interface Changes {
  /** The current time (ms since 1970). It comes from the server, because the local clock can be wrong. */
  readonly now: number;
  /** The revision that a StatefulSet's pods should have. */
  readonly revision?: string;
  /** True if the set was deleted, or is outside the selected context and namespaces. */
  readonly isGone: boolean;
  /** The missing permission, if the nodes or the set can't be listed. */
  readonly problem?: string;
}

export interface MapContent extends Changes {
  readonly tiles: readonly Tile[];
  readonly timelines: readonly Timeline[];
  /** The label keys that nodes can be grouped by, most useful first. */
  readonly labels: readonly string[];
  readonly groupBy: string;
}

export interface MapChange extends Changes {
  /** New and changed tiles. */
  readonly tiles: readonly Tile[];
  readonly timelines: readonly Timeline[];
  readonly removed: readonly string[];
}

export interface MapUpdate {
  readonly id: string;
  /** Replaces the whole content of the map. */
  readonly content?: MapContent;
  readonly change?: MapChange;
}

export interface MapMessage {
  readonly content?: MapContent;
  readonly change?: MapChange;
  /** The state of the connection, or '' while the map is live. */
  readonly status?: string;
}

/** The data that the webview needs to start. Embedded in its page as JSON. */
export interface MapStart {
  /** The translated strings. Undefined if the display language is English. */
  readonly texts?: Readonly<Record<string, string>>;
  readonly title: string;
  readonly set?: Pick<SetRef, 'kind' | 'name'>;
}

/** A message from the webview. `open` requests the content, and is sent again to change `groupBy`. */
export type MapRequest =
  | { readonly is: 'open'; readonly groupBy?: string | undefined }
  | { readonly is: 'reveal'; readonly name: string };
