import type { ManifestObject } from '../../kube/api/types.ts';
import { request, notification } from '../../rpc/messages.ts';
import type { SetRef, ClusterRef } from '../../state/objects/refs.ts';
import type { ClaimRef, DryRun } from '../plan/protocol.ts';

export interface PlannedClaim extends ClaimRef {
  /**
   * The object whose deletion also deletes the claim:
   * - `set`: its StatefulSet, because of `whenDeleted: Delete`
   * - `owner`: another owner
   * - `namespace`: its namespace
   * - `pod`: its pod, because the claim belongs to an ephemeral volume
   */
  readonly goesWith?: 'set' | 'owner' | 'namespace' | 'pod';
}

export interface PlannedObject {
  readonly object: ManifestObject;
  readonly uid: string | undefined;
  readonly exists: boolean;
  /** The plural resource name, for example `statefulsets`. */
  readonly resource?: string;
  /** False if the server doesn't serve the kind. In that case, no such object exists. */
  readonly served?: false;
  /** True if deleting the StatefulSet would delete its claims. With `keep`, its policy is first changed to `whenDeleted: Retain`. */
  readonly retains?: true;
  /** For a CustomResourceDefinition, counts its custom resources that aren't in the manifest. `complete` is false if there may be more. */
  readonly customResources?: { readonly count: number; readonly complete: boolean };
}

export interface DeletePlan {
  /** The objects, in deletion order. */
  readonly objects: readonly PlannedObject[];
  /** All volume claims that belong to the objects or would be deleted with them. Includes claims that are listed in `objects`. */
  readonly claims: readonly PlannedClaim[];
  /**
   * The UIDs to delete, in order. There is one list for keeping the claims and one for deleting them.
   * With `keep`, no data is deleted, directly or indirectly.
   */
  readonly deletes: { readonly keep: readonly string[]; readonly delete: readonly string[] };
  readonly context: string;
  readonly server: string;
  readonly clusterId?: string;
}

export interface DeletePlanRequest {
  readonly objects: readonly ManifestObject[];
  /** The server and user to use. Defaults to the window's server and user. */
  readonly target?: ClusterRef;
}

export interface DeleteRequest {
  readonly plan: DeletePlan;
  readonly claims: 'keep' | 'delete';
  readonly id: string;
}

export interface DeleteProgress {
  readonly id: string;
  readonly done: number;
  readonly total: number;
  /** The current step, e.g. `StatefulSet mongodb: 2 pods left`. */
  readonly message: string;
}

export const deleteRequests = {
  planDelete: request<DeletePlanRequest, DeletePlan>('delete/plan'),
  delete: request<DeleteRequest & DryRun, void>('delete/run'),
  /** Deletes a set and keeps its pods. */
  orphanPods: request<{ set: SetRef } & DryRun, void>('set/orphanPods'),
};

export const deleteProgress = notification<DeleteProgress>('delete/progress');
