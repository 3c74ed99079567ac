import { lastRestarts, RECENT, type RecentEvent } from '../../state/members/recentEvents.ts';
import { isMember, isSetRow, type Remark, type Row } from './rows.ts';
import type { RowSources } from './rowSources.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

export function toRemark(event: RecentEvent, { now, expectChange }: RowSources): Remark {
  // The clock of a node can be ahead.
  const exact = Math.max(0, now - event.at);
  const unit = exact < HOUR ? MINUTE : HOUR;
  const age = exact - (exact % unit);
  expectChange?.(event.at + age + unit);
  return { ...event, age };
}

/** A row that stays the same object isn't serialized again. */
const rowsWithRemarks = new WeakMap<Row, Row & { readonly remark: Remark }>();

/** Adds the remark of a set or pod. The cached row of a set lacks it, so that it needn't age. */
export function withRemark<R extends Row>(row: R, sources: RowSources): R {
  const event = eventOf(row, sources);
  if (!event) return row;
  const remark = toRemark(event, sources);
  let shown = rowsWithRemarks.get(row);
  if (shown?.remark.age !== remark.age) rowsWithRemarks.set(row, (shown = { ...row, remark }));
  return shown as Row as R;
}

function eventOf(row: Row, { view, now }: RowSources): RecentEvent | undefined {
  if (isSetRow(row)) return row.recent;
  const pod = isMember(row) ? view.pod(row.pod?.ref.uid ?? '') : undefined;
  return pod && lastRestarts([pod], now - RECENT)[0];
}
