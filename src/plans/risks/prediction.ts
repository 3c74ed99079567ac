import type { ClaimUser } from '../../state/session/claimUsers.ts';
import type { KnownRule, OperatorState } from '../dialog/managerRiskTypes.ts';
import type { Availability, Effect } from '../model/consequences.ts';
import type { SimulatedObject } from '../model/item.ts';
import type { Outcome } from '../simulation/simulate.worker.ts';

/** What is known about a change. */
export interface Prediction extends Outcome {
  readonly related: RelatedObjects;
  readonly externalDeletions: readonly ExternalDeletion[];
  readonly effects: readonly Effect[];
  readonly availability: readonly Availability[];
  /** The workloads whose next pods need claims that the change deletes. */
  readonly claimUsers: readonly (ClaimUser & { readonly namespace: string })[];
}

interface UnknownController {
  readonly rule: 'unknown';
  /** The controller's resource or finalizer. */
  readonly actor: string;
  /** False if the resource is only changed. */
  readonly isDeletion: boolean;
}

/** Objects that somebody else may delete as a result of a change. */
export type ExternalDeletion = (KnownRule | UnknownController) & {
  readonly objects: readonly SimulatedObject[];
  /** True if it may reach claims that weren't read. */
  readonly isIncomplete?: boolean;
};

/** The objects outside the simulation that may react to a change or suffer from it. */
export interface RelatedObjects {
  /** By the UID of a set. Running operators are missing. */
  readonly operators: ReadonlyMap<string, OperatorState>;
  /** The Services and the workloads other than sets that the change can break. */
  readonly neighbors: readonly SimulatedObject[];
}
