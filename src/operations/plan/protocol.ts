import type { V1EphemeralContainer, V1StatefulSet } from '@kubernetes/client-node';
import type { ErrorData } from '../../base/errors.ts';
import type { Json, ManifestObject, Permission, RawObject } from '../../kube/api/types.ts';
import { notification, request } from '../../rpc/messages.ts';
import type { ClusterRef, SetKind, SetRef } from '../../state/objects/refs.ts';
import type { ApplyOutcome } from '../apply/protocol.ts';
import type { SavedSet } from '../volumes/protocol.ts';
import type { FieldChange } from '../model/explainChange.ts';

/** Names an object of a known kind. With a `uid`, a successor of the same name doesn't match. */
export interface Named {
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly uid?: string | undefined;
}

export interface NamedSet extends Named {
  readonly kind: SetKind;
}

export interface ObjectRef extends Named {
  readonly apiVersion: string;
  readonly kind: string;
}

/** A change that the user has asked for. It names no cluster, so all its objects are in the cluster of the request. */
export type Operation = (
  | { readonly type: 'scale'; readonly set: NamedSet; readonly replicas: number }
  | { readonly type: 'restart'; readonly sets: readonly NamedSet[] }
  /** `revision` is the name of a ControllerRevision. The default is the previous one. */
  | { readonly type: 'rollBack'; readonly set: NamedSet; readonly revision?: string }
  | { readonly type: 'hold'; readonly set: NamedSet }
  | { readonly type: 'continue'; readonly set: NamedSet; readonly pods: 'next' | 'all' }
  | { readonly type: 'unblock'; readonly set: NamedSet }
  | { readonly type: 'deletePods'; readonly pods: readonly Named[]; readonly force?: boolean }
  /** Without `pod`, the drill replaces each pod in turn. */
  | { readonly type: 'drill'; readonly set: NamedSet; readonly pod?: Named }
  /** Adds an ephemeral container that sees the processes and volumes of `container`. */
  | { readonly type: 'debug'; readonly pod: Named; readonly container: string; readonly image: string }
  | { readonly type: 'grow'; readonly set: NamedSet; readonly template: string; readonly size: string }
  /** Gives the pod with this ordinal new, empty claims. */
  | {
      readonly type: 'replaceVolume';
      readonly set: NamedSet;
      readonly ordinal: number;
      readonly claims: readonly Named[];
    }
  /** Completes or gives up an interrupted re-creation. */
  | { readonly type: 'resume' | 'discard'; readonly saved: SavedSet }
  | {
      readonly type: 'apply';
      readonly objects: readonly ManifestObject[];
      /** The namespace of objects that don't name one. */
      readonly namespace: string;
      /** The linter's reasons why the objects can't work. */
      readonly problems?: readonly string[];
      /** The arguments with which kubectl reads the same objects, if there are any. */
      readonly files?: readonly string[] | undefined;
    }
  | {
      readonly type: 'delete';
      readonly objects: readonly ManifestObject[];
      readonly namespace: string;
      /** `data` skips the objects whose deletion would delete data. `pods` deletes only sets, and nothing that they own. */
      readonly keep: 'data' | 'pods' | 'nothing';
    }
  | { readonly type: 'cordon'; readonly nodes: readonly Named[]; readonly unschedulable: boolean }
  /** Can be planned, but not run. */
  | { readonly type: 'drain'; readonly node: string }
) & {
  /** First sets the reclaim policy of the volumes that would be deleted to `Retain`. */
  readonly retainVolumes?: boolean;
};

export type OperationOf<T extends Operation['type']> = Operation & { readonly type: T };

/** The object of a step. If it has a `generation`, the step fails after any change of the spec. */
export interface StepObject extends ObjectRef {
  /** The plural name in the API. */
  readonly resource: string;
  readonly generation?: number | undefined;
}

/** The arguments of a kubectl command, excluding the flags that select the cluster. `to` redirects the output to a file. */
export type KubectlCommand = readonly (string | { readonly to: string })[];

/** One change that Kube Sets makes. Everything else is done by controllers. */
export type Step = {
  readonly object: StepObject;
  /** After a step has failed, only the steps of other groups run. */
  readonly group?: string;
} & (
  | {
      readonly type: 'patch';
      /** A merge patch. A map with `$patch: replace` replaces the old map. */
      readonly patch: object;
      readonly subresource?: 'scale';
      /** The kubectl command, if there is a better one than `patch`. */
      readonly kubectl?: readonly string[];
    }
  /** Gives up the fields that Kube Sets manages, so that the next server-side apply of another tool has no conflict. */
  | { readonly type: 'releaseFields'; readonly includesApplied?: boolean; readonly handsOver?: boolean }
  /** With `after`, waits for the controller of this set, and keeps the pod if it has become ready. */
  | { readonly type: 'deletePod'; readonly force?: boolean; readonly after?: StepObject }
  | { readonly type: 'evictPod' }
  | { readonly type: 'addDebugContainer'; readonly container: Json<V1EphemeralContainer> }
  /** Waits until all `pods` of the set are ready, deletes the pod, and waits until its successor is ready. */
  | { readonly type: 'replacePod'; readonly set: StepObject; readonly pods: number }
  /** Deletes an object, and waits until it and its pods are gone. With `orphan`, its dependents stay. */
  | { readonly type: 'delete'; readonly orphan?: boolean }
  /** Deletes a claim that `set` will re-create. It doesn't wait, because the claim stays until its pod is deleted. */
  | { readonly type: 'deleteClaim'; readonly set: ObjectRef }
  /** Makes sure that deleting a set deletes neither its own claims nor the others in `claims`. */
  | { readonly type: 'retainClaims'; readonly claims: readonly string[] }
  /** Grows a claim and waits for its volume. `size` is in the server's canonical form. */
  | { readonly type: 'growClaim'; readonly size: string; readonly isMounted: boolean }
  /** Deletes a StatefulSet without its pods, and creates it again. */
  | { readonly type: 'recreateSet'; readonly saved: SavedSet; readonly isResumed?: boolean }
  | {
      readonly type: 'apply';
      readonly manifest: ManifestObject;
      readonly force: boolean;
      /** Whether an earlier step creates or changes the definition of its kind. */
      readonly isKindNew: boolean;
      readonly changes: readonly FieldChange[];
      /** The result of a dry run, without the values of a Secret. */
      readonly after: RawObject;
    }
);

export type StepOf<T extends Step['type']> = Step & { readonly type: T };

/** Something that will have happened to an object when the controllers have reacted. A created object has no `uid`. */
export interface Effect extends ObjectRef {
  /** `recreate` means that a successor replaces a pod or StatefulSet. */
  readonly action: 'create' | 'update' | 'recreate' | 'delete';
  readonly losesData: boolean;
  /** True if the effect waits for something that isn't ready. A risk says for what. */
  readonly isDelayed?: true;
  /** Why an object is deleted although no step names it. */
  readonly cause?: Cause;
  /** For a new pod, the name of its ControllerRevision, or `new` if that doesn't exist yet. */
  readonly revision?: string;
  /** The node of a DaemonSet's pod. */
  readonly node?: string;
  /** The changed fields. For a pod, those of its template. */
  readonly changes?: readonly FieldChange[];
}

export type Cause =
  | 'controller' // its StatefulSet or DaemonSet no longer needs it
  | 'owner' // garbage collection
  | 'namespace'
  | 'definition' // its CustomResourceDefinition
  | 'terminating' // it is already being deleted
  | 'reclaim'; // the reclaim policy of a volume

/** In the order of the dialog. A plan with a `refusal` can't run. A `detail` is shown only in the complete plan. */
export const riskLevels = ['refusal', 'data', 'availability', 'other', 'detail'] as const;

export interface Risk {
  /** A stable code. docs/plans.md lists them. */
  readonly code: string;
  readonly level: (typeof riskLevels)[number];
  readonly message: string;
  /** The objects that a remedy applies to. */
  readonly objects?: readonly ObjectRef[];
}

/** The number of ready pods of a set: `now`, and the `fewest` at any time during the change. */
export interface Availability {
  readonly set: ObjectRef;
  readonly now: number;
  readonly fewest: number;
}

export interface Plan {
  readonly steps: readonly Step[];
  readonly effects: readonly Effect[];
  /** Sorted by level. */
  readonly risks: readonly Risk[];
  /** The claims of deleted pods that stay, and the objects that a deletion skips to keep data. */
  readonly kept: readonly ObjectRef[];
  readonly availability: readonly Availability[];
  readonly permissions: readonly Permission[];
  /** Empty if kubectl can't do the same safely. */
  readonly kubectl: readonly KubectlCommand[];
  /** For manifests, the server's verdict on each object. */
  readonly outcomes?: readonly ApplyOutcome[] | undefined;
  /** For debugging, the name of the container that the plan adds or reuses. */
  readonly debugContainer?: string | undefined;
  /** Equal for two plans with the same effects and risks. */
  readonly fingerprint: string;
}

/** How a set recovered from the deletion of a pod. Times in ms. */
export interface Recovery {
  readonly pod: string;
  readonly readyAfter: number;
  /** How long each of the pod's Services had no ready endpoint. Null if the user isn't allowed to watch endpoints. */
  readonly withoutEndpoints: Readonly<Record<string, number>> | null;
  /** The effect on port forwards to the pod: how long clients waited (ms), and how many connections were interrupted. */
  readonly forward?: { readonly waited: number; readonly cut: number };
  readonly nodes: readonly [before: string, after: string];
  readonly volumes: readonly { readonly claim: string; readonly isKept: boolean }[];
}

export interface Progress {
  readonly id: string;
  /** The number of finished steps. */
  readonly done: number;
  readonly message: string;
  readonly recovery?: Recovery | undefined;
}

export interface PlanRequest {
  readonly target: ClusterRef;
  readonly operation: Operation;
}

/** The parts of a plan by which the worker recognizes what the user has confirmed. */
export type Confirmed = Pick<Plan, 'fingerprint' | 'availability'>;

export interface RunRequest extends PlanRequest {
  readonly confirmed: Confirmed;
  /** Identifies the notifications of this run. */
  readonly id: string;
  /** Lets the server validate the steps without changing anything. */
  readonly dryRun?: boolean;
}

export interface Failure {
  readonly object: ObjectRef;
  readonly error: ErrorData;
}

/** `changed` is the current plan if it differs from the confirmed one. Nothing was done then. */
export type RunResult =
  { readonly changed: Plan } | { readonly done: number; readonly failures: readonly Failure[] };

/** The cluster that a plan was made for. */
export interface PlannedCluster extends ClusterRef {
  readonly server: string;
  readonly isProtected: boolean;
}

export const planRequests = {
  /** Changes nothing. @throws UserError (`forbidden`) in a read-only context, (`conflict`) if an object was replaced or deleted */
  plan: request<PlanRequest, { plan: Plan; cluster: PlannedCluster }>('plan/make'),
  /** Plans again, and runs the steps if the plan is still the confirmed one. */
  run: request<RunRequest, RunResult>('plan/run'),
  /** Reads a set, for the questions that precede a plan. @throws UserError (`conflict`) if it was replaced or deleted */
  readSet: request<{ set: SetRef }, Json<V1StatefulSet>>('set/read'),
};

export const planProgress = notification<Progress>('plan/progress');
