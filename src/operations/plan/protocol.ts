import type { Permission } from '../../kube/api/types.ts';
import { request } from '../../rpc/messages.ts';
import type { NameRange } from '../../state/objects/names.ts';
import { type PodRef, type SetRef, type ClusterRef, setKinds } from '../../state/objects/refs.ts';

/** One change to an object that results from applying a manifest. */
export type ObjectChange =
  | {
      readonly is: 'replicas';
      readonly from: number;
      readonly to: number;
      /** Pods that will be deleted, in order. */
      readonly removed: readonly NameRange[];
      readonly claims: 'kept' | 'deleted' | 'none';
    }
  | { readonly is: 'rollout'; readonly pods: number; readonly onDelete: boolean }
  /** `from` and `to` are omitted for long values and Secret values. An empty string means that the field isn't set. */
  | { readonly is: 'field'; readonly path: string; readonly from?: string; readonly to?: string };

export interface ClaimRef {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** Pods that a change deletes or re-creates: the pods of the set `name`, or the pod `name` if `kind` is absent. */
export interface AffectedPods {
  readonly kind?: 'StatefulSet' | 'DaemonSet';
  readonly namespace: string;
  readonly name: string;
  /** Limits the ordinals of a StatefulSet. Both bounds are inclusive. */
  readonly lowest?: number;
  readonly highest?: number;
}

export interface TerminatingClaims {
  /** The names of the claims, as `namespace/name` if the pods are in several namespaces. */
  readonly names: readonly string[];
  /** Why the list may be incomplete. */
  readonly error?: string;
}

export interface RevisionPod extends PodRef {
  /** The ControllerRevision that the pod runs. */
  readonly revision: string;
}

/** The parts of a StatefulSet or DaemonSet that determine the effect of scaling or restarting it. */
export interface SetSpec {
  readonly generation: number;
  readonly parallel: boolean;
  /** For a StatefulSet, `spec.replicas`. For a DaemonSet, the number of eligible nodes. */
  readonly pods: number;
  readonly firstOrdinal: number;
  readonly updatesOnDelete: boolean;
  /** The partition of the rolling update. A partition of N leaves the first N pods unchanged. */
  readonly partition: number;
  readonly maxUnavailable: string;
  /**
   * The pods that must be deleted during an update.
   * Otherwise, the controller would wait for them to become ready (kubernetes/kubernetes#67250).
   */
  readonly unready: readonly RevisionPod[];
  readonly claimTemplates: readonly string[];
  /** Whether the claims of removed pods are deleted, too. */
  readonly deletesClaims: boolean;
  /** The HorizontalPodAutoscaler that controls the number of pods. */
  readonly autoscaler?: string;
}

/** The change is canceled if the set no longer has this generation. */
export type SetChange = { set: SetRef; generation?: number } & DryRun;

/** With `dryRun`, the server only validates a change. */
export interface DryRun {
  readonly dryRun?: boolean;
}

export const planRequests = {
  /** Checks whether an operation can be offered. Returns whether the target's context is protected. @throws UserError (`forbidden`) */
  checkChange: request<{ target: ClusterRef; needs: readonly Permission[] }, boolean>('change/check'),
  terminatingClaims: request<{ target: ClusterRef; pods: readonly AffectedPods[] }, TerminatingClaims>(
    'pod/claims',
  ),
  setSpec: request<{ set: SetRef }, SetSpec>('set/spec'),
};

export function setPermission(set: SetRef, verb: string, subresource?: string): Permission {
  const { resource } = setKinds[set.kind];
  const permission = { verb, group: 'apps', resource, namespace: set.namespace, name: set.name };
  return subresource === undefined ? permission : { ...permission, subresource };
}
