import type { ObjectRef } from '../model/refs.ts';

/**
 * In the order of the dialog. A plan with a `refusal` can't run. A `note` is calm, but always in the dialog.
 * Only Show Plan has a `detail`.
 */
export const riskLevels = ['refusal', 'data', 'availability', 'other', 'note', 'detail'] as const;

export type RiskLevel = (typeof riskLevels)[number];

/** How one kind of risk is shown. Its values leave the worker, so they must have no credentials. */
export interface RiskType<Values> {
  /** For docs/risks.md. */
  readonly meaning: string;
  readonly level: RiskLevel | ((values: Values) => RiskLevel);
  /** True if data will or may be lost, or become unreadable. `plan` then exits with 1. */
  readonly losesData: boolean | ((values: Values) => boolean);
  /** The risk with the lowest rank gives the title its headline. The default is 0 for data, and else 2. */
  rank?(values: Values): number;
  /** The consequence, for the title. Enter never confirms a risk that has one, or any risk to data. */
  headline?(values: Values): string | undefined;
  message(values: Values): string;
  /** What the dialog says after the headline, if the message would repeat that, an extra or an effect. */
  brief?(values: Values): string | undefined;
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
