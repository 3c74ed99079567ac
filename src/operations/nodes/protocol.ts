import { request } from '../../rpc/messages.ts';
import type { NodeRef, PodRef } from '../../state/objects/refs.ts';
import type { DryRun } from '../plan/protocol.ts';
export interface PodNode {
  /** The node's name. Absent if the pod isn't scheduled. */
  readonly name?: string;
  /** The node's state, or `unknown` if the user isn't allowed to read nodes. */
  readonly is: 'ready' | 'notReady' | 'gone' | 'unknown' | 'none';
}

/** What a drain would do to a pod. */
export interface Eviction {
  readonly namespace: string;
  readonly name: string;
  readonly owner?: { readonly kind: string; readonly name: string };
  /** Why the server wouldn't allow the eviction now, for example because of a PodDisruptionBudget. */
  readonly blocked?: string;
  /** True if the user isn't allowed to check the eviction. */
  readonly unchecked?: true;
  /** For a pod of a StatefulSet: how many ready pods would remain, and how many there should be. */
  readonly remaining?: { readonly ready: number; readonly replicas: number };
}

export const nodeRequests = {
  podNode: request<{ pod: PodRef }, PodNode>('pod/node'),
  cordon: request<NodeRef & { uid: string; unschedulable: boolean } & DryRun, void>('node/cordon'),
  /** Uses dry runs to find the pods that a drain would evict. */
  drainPreview: request<NodeRef, readonly Eviction[]>('node/drainPreview'),
};
