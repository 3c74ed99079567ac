import type { Mistake } from '../../manifests/lint/mistakes.ts';
import type { MemberState } from '../members/memberState.ts';
import type { Situation } from './causeType.ts';
import type { Match } from './table.ts';

/** An observation that explains the state of a pod. `lookUpCause` looks up its cause. */
export type Reason = Observation & { readonly mistake?: Mistake; readonly situation?: Situation };

type Observation =
  | {
      readonly type: 'waitsForOrdinal';
      readonly pod: string;
      readonly state: MemberState;
      readonly isSettling?: true;
    }
  | { readonly type: 'nodeName'; readonly want: string }
  | { readonly type: 'nodeSelector'; readonly key: string; readonly want: string; readonly have?: string }
  | { readonly type: 'nodeAffinity'; readonly expression: string; readonly invalid: boolean }
  | { readonly type: 'taint'; readonly key: string; readonly value: string; readonly effect: string }
  | { readonly type: 'event'; readonly reason: string; readonly message: string; readonly container?: string }
  /** `mayBePinned` is set if a volume may tie the pod to some nodes. */
  | { readonly type: 'unschedulable'; readonly message: string; readonly mayBePinned?: true }
  /** A cause that was derived from objects. */
  | (Match & {
      readonly type: 'found';
      readonly evidence: string;
      readonly object?: CauseObject;
      /** The reason that this one holds, such as that of the last restart in a loop. */
      readonly inner?: Reason;
    })
  | {
      readonly type: 'claim';
      readonly name: string;
      readonly phase: string;
      readonly deleting: boolean;
      readonly message?: string;
    }
  | {
      readonly type: 'container';
      readonly name: string;
      /** As shown by kubectl, for example `CrashLoopBackOff`. */
      readonly reason: string;
      readonly message?: string;
      readonly init?: true;
      /** The last exit, if it explains why the container isn't running. */
      readonly ended?: { readonly reason: string; readonly exitCode: number; readonly message?: string };
      /** The error in the log of that run, and the known failure that it is. */
      readonly logError?: string | undefined;
      readonly failure?: Match | undefined;
      readonly memoryLimit?: string;
    }
  | { readonly type: 'failed'; readonly reason: string; readonly message?: string }
  | { readonly type: 'setDeleting' }
  | { readonly type: 'notObserved' } // the controller hasn't processed this generation yet
  /** `isAvailable` is set if the pod would be ready according to its own status. */
  | { readonly type: 'nodeNotReady'; readonly node?: string; readonly isAvailable?: true }
  /** The node lacks a network for pods. `plugin` is the cause, if that is known. */
  | { readonly type: 'network'; readonly node: string; readonly plugin?: PluginProblem }
  | { readonly type: 'nodeGone' } // its node was deleted
  /** The container is running. Before `until` (ms since 1970), failing probes are normal. */
  | { readonly type: 'startingUp'; readonly until: number }
  /** The pod is Ready. At `until` (ms since 1970), it will have been Ready for minReadySeconds. */
  | { readonly type: 'settling'; readonly until: number };

export type ContainerReason = Extract<Reason, { type: 'container' }>;

/** The failing pod of a node's network plugin, or the plugin's DaemonSet if it has no pod there. */
export interface PluginProblem {
  readonly kind: 'Pod' | 'DaemonSet';
  readonly name: string;
  readonly namespace: string;
  readonly cause: Reason;
}

/** The object that a cause is about. */
export interface CauseObject {
  readonly kind: 'Node' | 'PersistentVolumeClaim' | 'Container';
  readonly name: string;
}
