import type { RawObject } from '../../kube/api/types.ts';
import type { Reason } from '../../state/causes/reason.ts';
import type { PodReference } from '../../state/needs/references.ts';
import type { Type } from './item.ts';
import type { Usage } from './quotaUsage.ts';

/** Something that a simulation must know about a new pod or claim, and that only the server can tell. */
export type PreflightCheck =
  /** Does admission accept this object? */
  | { readonly type: 'admission'; readonly objectType: Type; readonly object: RawObject }
  /** Can a claim of this class get a volume? */
  | { readonly type: 'storageClass'; readonly name: string | undefined }
  | { readonly type: 'reference'; readonly namespace: string; readonly reference: PodReference }
  /** None of the nodes that were read can take a pod. Which others are there? */
  | { readonly type: 'nodes' }
  /** Which pods are on this node, or in this namespace? */
  | { readonly type: 'podsOfNode' | 'namespace'; readonly name: string };

/** The server's answer to a check. It is empty if nothing stands in the way. */
export interface PreflightResult {
  readonly obstacle?: Reason;
  /** The object as the server would store it. */
  readonly admitted?: RawObject;
  /** What the object needs of a full quota, if the server has named that instead of returning the object. */
  readonly requested?: Usage;
  readonly isUnchecked?: true;
  /** True if the server has answered with an error other than a missing permission, or not at all. */
  readonly hasFailed?: boolean;
  /** The permission that the check would have needed, such as `create pods`. */
  readonly missingPermission?: string;
}

/**
 * The fate of a new pod. `failsAgain` is only a presumption: a pod with its revision wasn't ready.
 * That is no reason for a warning, but nothing that depends on the pod counts as a fact.
 */
export type PodStart = 'starts' | 'failsAgain' | Obstacle;

/** Why a new pod won't exist or won't start. */
export interface Obstacle {
  readonly reason: Reason;
  /** Set if this wasn't checked, but is expected because the pod with this name fails that way. */
  readonly peer?: string;
  /** Set if none of the current nodes can take the pod. A node autoscaler may add one that can. */
  readonly lacksNode?: true;
  /** Set if a node that the change cordons would take the pod. */
  readonly awaitsUncordon?: true;
  /** Set if another node would take it, too, if it had more free resources. */
  readonly lacksRoom?: true;
}
