import type { Api } from '../../kube/api/api.ts';
import type { Permission, RawObject } from '../../kube/api/types.ts';
import type { Model } from '../model/model.ts';
import type { StepObject } from '../model/refs.ts';
import type { SavedSet } from '../model/savedSet.ts';
import type { BaseStep } from './baseStep.ts';
import type { CopyStep } from './helpers/copySteps.ts';
import type { KubectlCommand } from './helpers/kubectl.ts';

export type { BaseStep };

/** Everything that one kind of step does. Each has a file in this folder, and a line in table.worker.ts. */
export interface StepHandler<S extends BaseStep> {
  readonly type: S['type'];
  /** True if the step waits for controllers. Users then see its progress, and can cancel it. */
  readonly isSlow?: true;
  /** True if the groups of these steps run at the same time, after all other steps. */
  readonly isConcurrent?: true;
  /** True if a plan lists the step's permissions without asking whether the user has them. */
  readonly skipsAccessReview?: true;
  /** Describes the step in the plan, and while it runs. */
  text(step: S): string;
  permissions(step: S): readonly Permission[];
  /**
   * Returns the equivalent commands without `-n`, or undefined if kubectl can't do the same safely. Steps
   * that one command covers together have no commands of their own.
   */
  kubectl(step: S): readonly KubectlCommand[] | undefined;
  /**
   * Decides whether the effects are predicted again before the step runs, so that it loses no more data than
   * the user has confirmed.
   * - `directly`: it deletes a claim, or the pod or namespace that holds one. The step is always checked, on
   *   its own.
   * - `indirectly`: controllers may delete data because of it. All remaining steps are checked, unless that
   *   has just happened.
   */
  canDeleteData(step: S): 'directly' | 'indirectly' | false;
  /** Makes the step's own change in the model. The simulation adds the reactions of the controllers. */
  simulate(step: S, simulation: Simulation): void;
  /**
   * Tries all writes with `api`, which sends dry runs, and returns the step's `mutation`. Omit this only if
   * the planner does the dry run.
   * If the step's object is a set, `set` is the version that the plan has read.
   * @throws UserError if the server rejects a write
   */
  dryRun?(step: S, api: Api, signal: AbortSignal | undefined, set?: RawObject): Promise<object | void>;
  /** Returns the name of what the step must wait for, if anything. The check for lost data follows it. */
  findAwaited?(step: S, runner: StepRunner): Promise<string | undefined>;
  /** Like {@link findAwaited}, but waits by itself, and reports for what. */
  untilTurn?(step: S, runner: StepRunner, report: (message: string) => void): Promise<void>;
  /**
   * Makes the change in the cluster. `report` shows what it waits for. After `lostTurn`, nothing has changed,
   * and the step waits for its turn again.
   * @throws UserError if it fails
   */
  run(step: S, runner: StepRunner, report: (message: string) => void): Promise<Recovery | 'lostTurn' | void>;
  /**
   * Waits for the result of `run`, after all steps have run. Changes nothing.
   * @throws UserError if it takes too long
   */
  finish?(step: S, runner: StepRunner, report: (message: string) => void): Promise<void>;
}

/** What steps need from a simulation. */
export interface Simulation {
  readonly model: Model;
  /** Lets time pass. Returns false if the condition is never met, which ends the step's group. */
  waitUntil(condition: () => boolean): boolean;
}

/** What steps need from the rest of the worker. */
export interface StepRunner {
  readonly client: Api;
  readonly signal: AbortSignal;
  readonly savedSets: SavedSetStore;
  readonly watches: EvictionWatches;
  /** Stops a set, copies its volumes through temporary pods, and starts it again. */
  copyVolumes(step: CopyStep, report: (message: string) => void): Promise<void>;
  /** Returns the first member of a set that isn't ready according to the watches. */
  findUnready(set: StepObject): Promise<string | undefined>;
  /** Deletes a pod if `hasTurn` returns true, and waits until its successor is ready. */
  replacePod(pod: StepObject, hasTurn: () => Promise<boolean>): Promise<Recovery | 'lostTurn'>;
}

/** A wait that concerns an evicted pod. `report` shows which pod it is waiting for, and why. */
export interface EvictionWait {
  readonly set: StepObject | undefined;
  readonly pod: StepObject;
  readonly signal: AbortSignal;
  readonly report: (message: string) => void;
}

/** How many pods of a StatefulSet must be ready after an eviction. */
export interface Minimum {
  readonly set: StepObject;
  readonly ready: number;
}

/** What an eviction waits for. Only the wait for a starting successor has a time limit. */
export interface EvictionWatches {
  /**
   * Waits until all minimums would hold without the pod, and no successor of an evicted peer is still
   * starting. Doesn't wait if the pod itself isn't ready.
   */
  untilPeersAreReady(wait: EvictionWait, minimums: readonly Minimum[]): Promise<void>;
  /** Returns a function that waits until a budget may allow more than it does now. */
  expectBudget(wait: EvictionWait): (rejection: string) => Promise<void>;
  untilGone(wait: EvictionWait, node: string): Promise<void>;
}

/** How a set recovered from the deletion of a pod. Times in ms. */
export interface Recovery {
  readonly pod: string;
  readonly readyAfter: number;
  /** How long each of the pod's Services had no ready endpoint. Null if endpoints can't be watched. */
  readonly withoutEndpoints: Readonly<Record<string, number>> | null;
  /** How long the clients of port forwards waited, and how many connections were cut. */
  readonly forward?: { readonly waited: number; readonly cut: number };
  readonly nodes: readonly [before: string, after: string];
  readonly volumes: readonly { readonly claim: string; readonly isKept: boolean }[];
}

/** Stores a set outside the worker. Both functions resolve when that is done. */
export interface SavedSetStore {
  save(saved: SavedSet): Promise<void>;
  forget(saved: SavedSet): Promise<void>;
}
