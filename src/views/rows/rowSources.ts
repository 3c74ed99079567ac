import type { ErrorData } from '../../base/errors.ts';
import type { SetFailure } from '../../state/causes/failures.ts';
import type { NodeMembers } from '../../state/members/nodeMembers.ts';
import type { OrdinalMembers } from '../../state/members/ordinalMembers.ts';
import type { Claim, SetObject } from '../../state/objects/objects.ts';
import type { ResourceName } from '../../state/store/resources.ts';
import type { StoreView } from '../../state/store/storeView.ts';
import type { NodeRow, SetRow } from './rows.ts';

export interface SetState {
  readonly row: SetRow;
  /** When the row expires (ms since 1970), unless its objects change before. */
  readonly until: number;
  readonly failures: ReadonlyMap<string, SetFailure>;
}

export interface NodeState extends Pick<SetState, 'until'> {
  readonly row: NodeRow;
}

/** Everything that rows depend on. */
export interface RowSources {
  readonly view: StoreView;
  /** The shown namespaces, or undefined for all. `view` can have others, such as those of port forwards. */
  readonly namespaces?: readonly string[] | undefined;
  /** The current time (ms since 1970). */
  readonly now: number;
  /** Returns how long the last re-creation of a pod took (ms). `key` is the key of the pod's row. */
  recreatedIn?(key: string): number | undefined;
  /** A cache of set rows, keyed by UID. The worker removes outdated entries. */
  readonly setRows?: Map<string, SetState>;
  readonly nodeRows?: Map<string, NodeState>;
  /** A temporary cache of each set's pods, used while a batch of rows is computed. */
  readonly members?: Map<SetObject, OrdinalMembers | NodeMembers>;
  /** Schedules an update at `at` (ms since 1970), for a row that changes with time. */
  readonly expectChange?: (at: number) => void;
  /** Returns why the list of a resource in `view` is incomplete, or undefined if it is complete. */
  readonly unlisted?: (what: ResourceName, namespace?: string) => 'loading' | 'unknown' | undefined;
  /** Returns the error if a resource, such as `pods`, can't be listed in a namespace, or else in any. */
  problem?(what: ResourceName, namespace?: string): ErrorData | undefined;
  /** Returns the resources that are listed regularly because they can't be watched, if any. */
  polled?(): { readonly what: readonly string[]; readonly error: ErrorData } | undefined;
  /** If true, the top rows have only what the badge shows. */
  readonly isBadgeOnly?: boolean;
  /** Receives the sets that the top rows summarize, so that they are investigated even while hidden. */
  readonly summarizes?: (row: SetRow) => void;
  hasSets?(namespace: string): boolean;
  /** Returns whether the server has confirmed that nothing uses the claim, and requests that check. */
  isUnused?(claim: Claim): boolean;
}
