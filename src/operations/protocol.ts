import type { V1StatefulSet } from '@kubernetes/client-node';
import type { ErrorData } from '../base/errors.ts';
import type { Json, Permission } from '../kube/api/types.ts';
import { notification, request } from '../rpc/messages.ts';
import type { ClusterRef, SetRef } from '../state/objects/refs.ts';
import type { ApplyOutcome } from '../plans/model/applyOutcome.ts';
import type { Availability, Effect, Risk } from '../plans/model/consequences.ts';
import type { Operation } from './operation.ts';
import type { ObjectRef } from '../plans/model/refs.ts';
import type { KubectlCommand } from '../plans/steps/helpers/kubectl.ts';
import type { Recovery } from '../plans/steps/stepHandler.ts';
import type { Step } from '../plans/steps/table.worker.ts';

/** A step with what the extension host needs to know about it, because only the worker has the handlers of steps. */
export type PlannedStep = Step & { readonly text: string; readonly isSlow: boolean };

export interface Plan {
  readonly steps: readonly PlannedStep[];
  readonly effects: readonly Effect[];
  /** Sorted by level. */
  readonly risks: readonly Risk[];
  /** The claims of deleted pods that stay, and the objects that a deletion skips to keep data. Omits what somebody else may delete. */
  readonly kept: readonly ObjectRef[];
  readonly availability: readonly Availability[];
  readonly permissions: readonly Permission[];
  /** Empty if kubectl can't do the same safely. */
  readonly kubectl: readonly KubectlCommand[];
  /** For manifests, the server's verdict on each object. */
  readonly outcomes?: readonly ApplyOutcome[] | undefined;
  /** For debugging and repairs, the name of the container that the plan adds or reuses. */
  readonly debugContainer?: string | undefined;
  /** For a repair, the first lines of its terminal. */
  readonly greeting?: readonly string[] | undefined;
  /** Equal for two plans with the same effects and risks. */
  readonly fingerprint: string;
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
  /** The name of the context in titles. */
  readonly label: string;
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

export interface Deletion {
  readonly cluster: ClusterRef;
  readonly objects: readonly ObjectRef[];
  /** False after a failure or cancellation. Some of the objects may still exist then. */
  readonly isComplete: boolean;
}

/** Follows the deletion of workloads or manifests, but not *Delete Pod* or a re-creation. */
export const deletionEnded = notification<Deletion>('plan/deletionEnded');

export const planProgress = notification<Progress>('plan/progress');
