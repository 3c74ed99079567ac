import type { ExtraType } from '../model/extra.ts';
import type { StepObject } from '../model/refs.ts';

/** A step is one change that Kube Sets makes. Controllers do everything else. */
export interface BaseStep {
  readonly type: string;
  readonly object: StepObject;
  /**
   * How the step goes beyond what kubectl does for the same request, or false if the user has asked for it.
   * The dialog states an extra first, and Enter doesn't confirm it.
   */
  readonly extra: ExtraType | false;
  /** After a step has failed, only the steps of other groups run. */
  readonly group?: string;
  /** What the server has changed beyond the step in its dry run, as a merge patch. */
  readonly mutation?: object;
}
