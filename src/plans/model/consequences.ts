import type { Cause } from '../../state/causes/cause.ts';
import type { PodAge } from '../../state/members/member.ts';
import type { Change } from './diff.ts';
import type { ObjectRef } from './refs.ts';

/** What happens to an object once the controllers have reacted. A created object has no `uid`. */
export interface Effect extends ObjectRef {
  /** `recreate` means that a successor replaces a pod or StatefulSet. */
  readonly action: 'create' | 'update' | 'recreate' | 'delete';
  readonly losesData: boolean;
  /** True if the effect waits for something that isn't ready. A risk says for what. */
  readonly isDelayed?: true;
  /**
   * Set if the effect comes only after something broken has healed. Then it either completes the `change`, or
   * belongs to a `rollout` that would go on without the change, too.
   */
  readonly condition?: Condition | undefined;
  /** Why an object is deleted although no step names it. */
  readonly cause?: DeletionCause;
  /** For a new pod, the name of its ControllerRevision, or `new` if that doesn't exist yet. */
  readonly revision?: string;
  /** The node of a DaemonSet's pod. */
  readonly node?: string;
  /** Set if that node has pods of two revisions. */
  readonly age?: PodAge;
  /** The changed fields. For a pod, those of its template. */
  readonly changes?: readonly Change[];
  /**
   * Why a new pod, or a deleted pod's successor, won't start. For data, what delays its loss. With the code
   * `waiting`, the pod follows when other pods are ready.
   */
  readonly obstacle?: Pick<Cause, 'code' | 'summary'>;
}

export type Condition = 'change' | 'rollout';

export function deletedUids(effects: readonly Omit<Effect, 'changes'>[]): ReadonlySet<string | undefined> {
  return new Set(effects.filter(({ action }) => action === 'delete').map(({ uid }) => uid));
}

export type DeletionCause =
  | 'controller' // its StatefulSet or DaemonSet no longer needs it
  | 'owner' // garbage collection
  | 'namespace'
  | 'definition' // its CustomResourceDefinition
  | 'terminating' // it is already being deleted
  | 'reclaim'; // the reclaim policy of a volume

/** The number of ready pods of a set: `now`, and the `fewest` at any time during the change. */
export interface Availability {
  readonly set: ObjectRef;
  readonly now: number;
  readonly fewest: number;
}
