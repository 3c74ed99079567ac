import * as l10n from '@vscode/l10n';
import { formatDuration } from '../../base/duration.ts';
import { shortListText } from '../../base/listText.ts';
import { visibleLine } from '../../base/visible.ts';
import { compareNames } from '../../domain/names.ts';
import type { Warning } from '../../state/objects/objects.ts';
import { STOPPED_IMAGE } from '../../state/objects/repair.ts';
import type { EventLine } from './page.ts';

export interface TypedEvent extends Warning {
  readonly type: EventLine['type'];
  /** True if the event is about an earlier object of the same name. */
  readonly isOfPredecessor?: boolean;
}

const ORDER: readonly EventLine['type'][] = ['warning', 'normal', 'resolved'];

/** Merges repeated events, and sorts them by type, then newest first. `now` is in ms since 1970. */
export function eventLines(events: readonly TypedEvent[], now: number): readonly EventLine[] {
  const stopped = new Set(
    events.filter(({ message }) => message.includes(STOPPED_IMAGE)).map(({ involved }) => involved.uid),
  );
  const isFromRepair = ({ message, involved }: TypedEvent): boolean =>
    (stopped.has(involved.uid) && message.includes('InvalidImageName')) || message.includes(STOPPED_IMAGE);
  // Several requests can return the same event.
  const unique = new Map(
    events.filter((event) => !isFromRepair(event)).map((event) => [event.meta.uid, event]),
  );
  return [...Map.groupBy(unique.values(), mergeKey).values()]
    .map((all) => ({ all, newest: all.reduce((a, b) => (b.last >= a.last ? b : a)) }))
    .sort(({ newest: a }, { newest: b }) => ORDER.indexOf(a.type) - ORDER.indexOf(b.type) || b.last - a.last)
    .map(({ all, newest: { type, reason, message, last } }) => ({
      type,
      reason: visibleLine(reason),
      message: messageText(message, all),
      objects: objectsText(all),
      count: all.reduce((sum, { count }) => sum + count, 0),
      age: formatDuration(Math.max(0, now - last)),
    }));
}

/** Ignores the object's name in the message. */
function mergeKey({ type, reason, message, involved: { name, uid } }: TypedEvent): string {
  return JSON.stringify([type, reason, message.replaceAll(uid, '').replaceAll(name, '')]);
}

/** Returns the newest message, and counts the merged ones that differ from it. */
function messageText(newest: string, events: readonly TypedEvent[]): string {
  const others = new Set(events.map(({ message }) => message)).size - 1;
  return others === 0 ? visibleLine(newest) : l10n.t('{0} (and {1} similar)', visibleLine(newest), others);
}

function objectsText(events: readonly TypedEvent[]): string {
  const names = [...Map.groupBy(events, ({ involved }) => involved.name)]
    .sort(([a], [b]) => compareNames(a, b))
    .map(([name, own]) =>
      own.every(({ isOfPredecessor }) => isOfPredecessor) ? l10n.t('previous {0}', name) : name,
    );
  return visibleLine(shortListText(names));
}
