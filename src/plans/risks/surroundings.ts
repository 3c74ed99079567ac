import type { Item } from '../model/item.ts';
import type { Operation } from '../../operations/operation.ts';
import type { Step } from '../steps/table.worker.ts';
import type { Outcome } from '../simulation/simulate.worker.ts';

export interface SimulatedChange extends Outcome {
  readonly operation: Operation;
  readonly steps: readonly Step[];
}

/**
 * Why a manager may not react as usual. `mark` is the field, label or annotation that says so.
 * - `gone`, `terminating`, `unknown`: its resource doesn't exist, is being deleted, or couldn't be read.
 * - `replaces`: it deletes the set and creates it again, instead of updating it.
 */
export type ManagerState =
  | { readonly type: 'gone' | 'terminating' | 'unknown' }
  | { readonly type: 'paused' | 'replaces'; readonly mark: string };

/** Objects that somebody else may delete as a result of a change. */
export interface Threat {
  readonly objects: readonly Item[];
  /** A sentence that says who may delete them, and why. */
  readonly reason: string;
  /** True if it may reach claims that couldn't be read. */
  readonly isIncomplete?: boolean;
}

/** What the simulation doesn't follow, but what may react to a change or suffer from it. */
export interface Surroundings {
  /** By the UID of a set. Has only the managers that don't do the usual. */
  readonly managers: ReadonlyMap<string, ManagerState>;
  /** The changed or deleted resources of Flux and Argo CD that can delete their objects. */
  readonly pruners: readonly Item[];
  /** The Services and the workloads other than sets that the change can break. */
  readonly neighbors: readonly Item[];
}

/** Returns the objects that exist now, and whose deletion the change starts. */
export function deletedBy({ model }: Outcome): readonly Item[] {
  return [...model.fates].flatMap(([item, { isDeleted, isCreated, cause }]) =>
    isDeleted && !isCreated && cause !== 'terminating' ? item : [],
  );
}
