import type { V1EphemeralContainer, V1StatefulSet } from '@kubernetes/client-node';
import type { ErrorData } from '../../base/errors.ts';
import type { Json, ManifestObject, Permission, RawObject } from '../../kube/api/types.ts';
import { notification, request } from '../../rpc/messages.ts';
import type { ClusterRef, SetRef } from '../../state/objects/refs.ts';
import type { ApplyOutcome } from '../model/applyOutcome.ts';
import type { Effect, Risk, Availability } from '../model/consequences.ts';
import type { Operation } from '../model/operation.ts';
import type { ObjectRef, StepObject } from '../model/refs.ts';
import type { FieldChange } from '../model/explainChange.ts';
import type { SavedSet } from '../model/savedSet.ts';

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
