import type { ObjectChange } from '../plan/protocol.ts';

/** A stored version of a set's pod template. */
export interface Revision {
  /** The name of the ControllerRevision. */
  readonly name: string;
  readonly number: number;
  /** The creation time, in ms since 1970. */
  readonly created: number;
  readonly images: readonly string[];
  /** The differences from the previous revision. Empty for the oldest one. */
  readonly changes: readonly ObjectChange[];
  readonly pods: readonly string[];
  /** The pod template as YAML. */
  readonly template: string;
}
