import type { ObjectRef } from '../model/refs.ts';
import type { Workload } from '../model/workloads.ts';
import type { OutcomeKind } from './outcomeKinds.ts';

/**
 * The most serious first. A plan with a `refusal` can't run. A `note` is calm, and only Show Plan has a
 * `detail`.
 */
export const riskLevels = ['refusal', 'data', 'availability', 'other', 'note', 'detail'] as const;

export type RiskLevel = (typeof riskLevels)[number];

/** How one kind of risk is shown. Its values leave the worker, so they must have no credentials. */
export type RiskType<Values> = Severity<Values> & {
  /** For docs/risks.md. */
  readonly meaning: string;
  /** The consequence, for the title. Enter never confirms a risk that has one, or any risk to data. */
  headline?(values: Values): string | undefined;
  outcome?(values: Values): Wording;
  /** For Show Plan, scripts and agents. The default is the headline, the reason and the way out. */
  message?(values: Values): string;
};

/** A risk that can be one to data must say whether data will or may be lost. `plan` then exits with 1. */
type Severity<Values> =
  | { readonly level: Exclude<RiskLevel, 'data'>; readonly losesData?: (values: Values) => boolean }
  | {
      readonly level: 'data' | ((values: Values) => RiskLevel);
      readonly losesData: boolean | ((values: Values) => boolean);
    };

/** A risk as the dialog has it. */
export interface Wording {
  /** The default follows from the level. */
  readonly kind?: OutcomeKind | undefined;
  /** The order within a kind. The default is 0. */
  readonly rank?: number | undefined;
  /** The default follows from the risk's `set`, or else its `objects`. */
  readonly workloads?: readonly Workload[] | undefined;
  /** What it happens to, if that isn't the workload. */
  readonly names?: Names | undefined;
  /** True for an outage that ends with a restart. */
  readonly isBrief?: boolean;
  /** A few words that follow the names in a list, such as `1 of 3 ready`. */
  readonly aside?: string | undefined;
  /** What the headline and the way out leave to say. The default is the message. */
  readonly reason?: string | undefined;
  readonly wayOut?: string | undefined;
}

export function defineRisk<Values = object>(type: RiskType<Values>): RiskType<Values> {
  return type;
}

export type Names = readonly string[];

/** The objects that a risk is about. They are reduced to references before they leave the worker. */
export interface Objects<Values = object> {
  readonly objects: readonly (ObjectRef & Values)[];
}

/** Joins the sentences that apply. */
export function sentences(...all: readonly (string | false | undefined)[]): string {
  return all.filter(Boolean).join(' ');
}
