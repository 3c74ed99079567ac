import type { Disposable } from '../../base/disposable.ts';
import type { Log } from '../../base/log.ts';
import type { Clock } from '../../base/timers.ts';
import type { Claim } from '../../state/objects/objects.ts';
import type { Session } from '../../state/session/session.ts';
import type { Row } from '../rows/rows.ts';
import type { TreeName } from '../rows/rowTree.ts';

/** A value that rows need and that can't be watched. `polls.worker.ts` lists all of them. */
export interface RowPoll extends Disposable {
  /** Selects what to poll whenever the screen may have changed, up to about 20 times a second. */
  follow(screen: Screen): void;
  /** Returns the row with the polled value, or the same row if there is none. */
  addTo?(row: Row): Row;
}

export interface PollContext {
  readonly session: Session;
  readonly clock: Clock;
  readonly log: Log;
  /** Computes the rows again. Call this when a polled value has changed. */
  readonly changed: () => void;
}

/** The rows that views and pages show. */
export interface Screen {
  readonly visibleViews: readonly TreeName[];
  /** The expanded rows of each view by key, even if the view is hidden. The key of the root is ''. */
  readonly expanded: Readonly<Record<TreeName, ReadonlyMap<string, ExpandedRow>>>;
  readonly onPages: readonly Row[];
}

export interface ExpandedRow {
  readonly children: readonly Row[];
  /** The rows of the sets that the children only summarize. */
  readonly summarized: readonly Row[];
  /** The claims that the children show or count if nothing uses them. */
  readonly claims: readonly Claim[];
}

/** Returns the rows of the visible views. */
export function rowsInViews({ visibleViews, expanded }: Screen): readonly Row[] {
  const parents = visibleViews.flatMap((view) => [...expanded[view].values()]);
  return parents.flatMap(({ children }) => children);
}
