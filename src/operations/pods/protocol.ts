import { request } from '../../rpc/messages.ts';
import type { PodRef, SetRef } from '../../state/objects/refs.ts';
import type { NodeMemberRow, OrdinalRow } from '../../state/rows/rows.ts';
import type { DryRun } from '../plan/protocol.ts';

/** How a set recovered from the deletion of a pod. Times in ms. */
export interface Recovery {
  readonly pod: string;
  readonly readyAfter: number;
  /** How long each of the pod's Services had no ready endpoint. Null if the user isn't allowed to read endpoints. */
  readonly withoutEndpoints: Readonly<Record<string, number>> | null;
  /** The effect on port forwards to the pod: how long clients waited (ms), and how many connections were interrupted. */
  readonly forward?: { readonly waited: number; readonly cut: number };
  readonly nodes: readonly [before: string, after: string];
  readonly volumes: readonly { readonly claim: string; readonly isKept: boolean }[];
}

export const podRequests = {
  /** Returns false if the pod was kept because of `unlessReady`. */
  deletePod: request<{ pod: PodRef; force?: boolean; unlessReady?: boolean } & DryRun, boolean>('pod/delete'),
  /** Deletes a pod and waits until its successor is ready. */
  replacePod: request<{ pod: PodRef }, Recovery>('pod/replace'),
  /** Returns a set's first unready pod or node. Works even if the window shows another context. */
  firstUnready: request<{ set: SetRef }, OrdinalRow | NodeMemberRow | null>('set/firstUnready'),
};
