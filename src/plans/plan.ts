import type { ErrorData } from '../base/errors.ts';
import type { Permission } from '../kube/api/types.ts';
import type { Extra } from './dialog/extrasText.ts';
import type { NewSetData } from './dialog/metDataText.ts';
import type { DescribedRisk } from './dialog/riskTypes.ts';
import type { ApplyOutcome } from './model/applyOutcome.ts';
import type { FieldChange } from './model/changeText.ts';
import type { Availability, Effect } from './model/consequences.ts';
import type { ObjectRef } from './model/refs.ts';
import type { Workloads } from './model/workloads.ts';
import type { KubectlCommand } from './steps/helpers/kubectl.ts';
import type { Recovery } from './steps/stepHandler.ts';
import type { Step } from './steps/table.worker.ts';

/** What users see of a step. */
export interface PlannedStep extends Pick<Step, 'type' | 'object'> {
  readonly text: string;
  readonly isSlow: boolean;
  /** True if the step deletes an object whose deletion is already under way. */
  readonly isUnderWay?: boolean | undefined;
  /** The keys of a Secret that get random values. */
  readonly generatedKeys?: readonly string[] | undefined;
}

export type DescribedEffect = Omit<Effect, 'changes'> & { readonly changes?: readonly FieldChange[] };

/**
 * What wasn't checked for the successors of some pods. `lists` has the resources that weren't read instead.
 */
export interface Doubt {
  readonly type: 'return' | 'lists' | 'scheduler' | 'rule' | 'limit' | 'rivals';
  readonly names: readonly string[];
}

/** How a drain goes, if nothing heals. If it can't finish, the plan has the risk `drain-blocked`. */
export interface Drain {
  readonly node: string;
  readonly isCordoned: boolean;
  /** The pods that the drain leaves on the node, although it has to evict them. */
  readonly held: readonly ObjectRef[];
  /** The pods that can't start until the node is uncordoned, including those of an earlier drain. */
  readonly waiting: readonly ObjectRef[];
  /** Those of `waiting` that a local volume ties to the node. Replace Volume frees them. */
  readonly pinned: readonly ObjectRef[];
  /**
   * The other cordoned nodes that would take pods which wait now. Those that the pods have left come first,
   * then those that help the most pods.
   */
  readonly otherCordons: readonly {
    readonly node: string;
    readonly pods: readonly ObjectRef[];
    /** True if local volumes tie all these pods to that node. */
    readonly arePinned: boolean;
  }[];
  /** The pods that another node would take if it had room. */
  readonly crowdedOut: readonly ObjectRef[];
  /** The pods elsewhere that are still starting, and that an eviction waits for. */
  readonly starting: readonly ObjectRef[];
  /** Why it isn't certain that the drain finishes. */
  readonly doubt: Doubt | undefined;
  /** The StatefulSets with a ready pod on the node. `fewest` is the minimum that the drain keeps. */
  readonly sets: readonly (Availability & {
    readonly replicas: number;
    /** The set's pods that aren't ready now. */
    readonly unready: readonly ObjectRef[];
  })[];
}

/** A plan as it leaves the worker: with texts, and without the contents of objects. */
export interface Plan {
  readonly steps: readonly PlannedStep[];
  readonly extras: readonly Extra[];
  readonly effects: readonly DescribedEffect[];
  /** Sorted by level. */
  readonly risks: readonly DescribedRisk[];
  /** The claims of deleted pods, and the objects that a deletion skips, unless others may delete them. */
  readonly kept: readonly ObjectRef[];
  /** The objects that the steps leave out on purpose. Others may delete those that aren't in `kept`. */
  readonly skipped?: readonly ObjectRef[];
  readonly newSets?: readonly NewSetData[];
  /** The bound claims that the added pods of an existing StatefulSet get from its claim templates. */
  readonly reusedClaims?: readonly ObjectRef[];
  readonly availability: readonly Availability[];
  /** The workloads of the objects that the effects and risks name. */
  readonly workloads?: Workloads;
  readonly permissions: readonly Permission[];
  /** Empty if kubectl can't do the same safely. */
  readonly kubectl: readonly KubectlCommand[];
  /** For manifests, the result of each object's dry run. */
  readonly outcomes?: readonly ApplyOutcome[];
  readonly drain?: Drain | undefined;
  /** For debugging and repairs, the name of the container that the plan adds or reuses. */
  readonly debugContainer?: string;
  /** For a repair, the first lines of its terminal. */
  readonly greeting?: readonly string[];
  /** The keys of what the user confirms: writes, data at stake, and dangers (confirmation.worker.ts). */
  readonly terms: readonly string[];
  /** If each replaced pod loses data, the UIDs of the pods that stay. */
  readonly sparedPods: readonly string[];
}

export interface Progress {
  readonly id: string;
  /** The number of finished steps. */
  readonly done: number;
  readonly message: string;
  readonly recovery?: Recovery;
}

/** The parts of a plan by which the worker recognizes what the user has confirmed. */
export type Confirmed = Pick<Plan, 'terms' | 'sparedPods'>;

export interface Failure {
  readonly object: ObjectRef;
  readonly error: ErrorData;
}

export interface StepResults {
  /** The number of finished steps. */
  readonly done: number;
  readonly failures: readonly Failure[];
}

/** The current plan, which didn't run because it is refused, or has `news` that the user must confirm. */
interface ChangedPlan {
  readonly changed: Plan;
  /** Sentences, the gravest first. */
  readonly news: readonly string[];
}

export type RunResult = StepResults | ChangedPlan;
