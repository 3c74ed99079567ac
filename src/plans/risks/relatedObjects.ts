import type { Item } from '../model/item.ts';
import type { Operation } from '../../operations/operation.ts';
import type { Step } from '../steps/table.worker.ts';
import type { Outcome } from '../simulation/simulate.worker.ts';

export interface SimulatedChange extends Outcome {
  readonly steps: readonly Step[];
}

/** The state of a resource whose operator may not react. `mark` is a field, label or annotation. */
export type OperatorState =
  { readonly type: 'gone' | 'terminating' | 'unknown' } | { readonly type: 'paused'; readonly mark: string };

/** The rule "ownership", or a case of the rule "policy". */
export interface KnownRule {
  readonly rule: 'ownership' | 'whenDeleted' | 'whenScaled' | 'uncheckedAutoscaler' | 'scaleDown';
  /** The resource or manager that can act, such as `Database shop`. */
  readonly actor?: string;
  /** The name of the set that has the policy. */
  readonly set?: string;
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
  readonly objects: readonly Item[];
  /** True if it may reach claims that weren't read. */
  readonly isIncomplete?: boolean;
};

/** The objects outside the simulation that may react to a change or suffer from it. */
export interface RelatedObjects {
  /** By the UID of a set. Running operators are missing. */
  readonly operators: ReadonlyMap<string, OperatorState>;
  /** The Services and the workloads other than sets that the change can break. */
  readonly neighbors: readonly Item[];
}

/** Returns the objects that exist now, and whose deletion the change starts. */
export function deletedBy({ model }: Outcome): readonly Item[] {
  return [...model.fates].flatMap(([item, { isDeleted, isCreated, cause }]) =>
    isDeleted && !isCreated && cause !== 'terminating' ? item : [],
  );
}
