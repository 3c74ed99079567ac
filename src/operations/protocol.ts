import type { V1StatefulSet } from '@kubernetes/client-node';
import type { Json } from '../kube/api/types.ts';
import type { ObjectRef } from '../plans/model/refs.ts';
import type { Confirmed, Plan, Progress, RunResult } from '../plans/plan.ts';
import { notification, request } from '../rpc/messages.ts';
import type { ClusterRef, SetRef } from '../state/objects/refs.ts';
import type { Operation } from './operation.ts';

export interface PlanRequest {
  readonly target: ClusterRef;
  readonly operation: Operation;
}

export interface RunRequest extends PlanRequest {
  readonly confirmed: Confirmed;
  /** Identifies the notifications of this run. */
  readonly id: string;
}

/** The cluster that a plan was made for. */
export interface PlannedCluster extends ClusterRef {
  /** The name of the context in titles. */
  readonly label: string;
  readonly server: string;
  readonly isProtected: boolean;
}

/** The pods that a StatefulSet wants. */
export interface PodCounts {
  readonly current: number;
  /** For a set at 0. Only the `note` of *Scale* has its earlier count. The other sources are guesses. */
  readonly proposed?: { readonly replicas: number; readonly source: 'note' | 'manifest' | 'claims' };
}

export const planRequests = {
  /** Changes nothing. @throws UserError (`forbidden`) if read-only, (`conflict`) if an object is gone */
  plan: request<PlanRequest, { plan: Plan; cluster: PlannedCluster }>('plan/make'),
  /** Plans again, and runs the steps if the confirmation still covers them. */
  run: request<RunRequest, RunResult>('plan/run'),
  /** Reads a set for the questions before a plan. @throws UserError (`conflict`) if it is gone */
  readSet: request<{ set: SetRef }, Json<V1StatefulSet>>('set/read'),
  /** @throws UserError (`conflict`) if the set is gone */
  readCounts: request<{ set: SetRef }, PodCounts>('set/counts'),
  /** Returns the members of StatefulSets that aren't ready. */
  readUnready: request<{ target: ClusterRef; sets: readonly ObjectRef[] }, readonly UnreadyPod[]>(
    'set/unready',
  ),
};

export interface UnreadyPod extends ObjectRef {
  readonly why: string;
}

export interface DeletedObjects {
  readonly cluster: ClusterRef;
  readonly objects: readonly ObjectRef[];
}

export function deletedObjects(cluster: ClusterRef, { effects }: Plan): DeletedObjects {
  return { cluster, objects: effects.filter(({ action }) => action === 'delete') };
}

export interface Deletion extends DeletedObjects {
  /** False after a failure or cancellation. Some of the objects may still exist then. */
  readonly isComplete: boolean;
}

/** Follows the deletion of workloads or manifests, but not *Delete Pod* or a re-creation. */
export const deletionEnded = notification<Deletion>('plan/deletionEnded');

export const planProgress = notification<Progress>('plan/progress');
