import { notification, request } from '../rpc/messages.ts';
import type { PortFacts } from '../state/objects/objects.ts';
import type { ClusterRef, SetRef } from '../state/objects/refs.ts';
import type { SetInManifest } from '../state/protocol.ts';
import type { NodeMemberRow, NodePodRow, NodeRow, OrdinalRow, Remark, Row, SetRow } from './rows/rows.ts';

export type ViewName = 'sets' | 'nodes' | 'forwards';

export interface RowChange {
  readonly key: string;
  /** The new row. Absent if the row itself hasn't changed. */
  readonly row?: Row;
  /** Whether the row's children were added, removed or reordered. The root has the key ''. */
  readonly children: boolean;
}

/** A set, or one of its pods. */
export interface NameMatch {
  readonly set: SetRef;
  readonly pod?: NodePodRow;
  readonly remark?: Remark;
}

export const viewRequests = {
  /** Reports whether a view, or any page, is visible. Watches run only while one is. */
  show: request<{ view: ViewName | 'pages'; visible: boolean }, void>('show'),
  /** Returns the children of `key` ('' is the root). Their changes are pushed from now on. */
  children: request<{ view: ViewName; key: string }, readonly Row[]>('children'),
  /** Returns the pods and nodes of a set. If a target is given, the set must be on that server. */
  members: request<
    SetInManifest & Partial<ClusterRef>,
    {
      set: SetRef;
      row: SetRow;
      ports: readonly PortFacts[];
      containers: readonly string[];
      members: readonly (OrdinalRow | NodeMemberRow)[];
    }
  >('members'),
  /** Returns the sets and pods in the selected namespaces whose names match best. */
  findByName: request<{ readonly text: string; readonly withRemarks?: boolean }, readonly NameMatch[]>(
    'findByName',
  ),
  nodes: request<void, readonly NodeRow[]>('nodes'),
};

export const rowsChanged = notification<{ view: ViewName; changes: readonly RowChange[] }>('rows/changed');

/** Main to worker: changes below the row aren't pushed any more. */
export const rowCollapsed = notification<{ view: ViewName; key: string }>('rows/collapsed');
