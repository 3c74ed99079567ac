import { terminatingClaim } from '../causes/podReasons.ts';
import { isResolved } from '../causes/warnings.ts';
import type { Coverage, Place } from '../members/nodeMembers.ts';
import type { Slot, Slots } from '../members/ordinalMembers.ts';
import { podFacts } from '../members/podState.ts';
import type { DaemonSet, Pod, SetObject, StatefulSet } from '../objects/objects.ts';
import { setRef, type SetRef } from '../objects/refs.ts';
import { problemRow } from './childRows.ts';
import { formatKey, type GroupName } from './keys.ts';
import {
  WORST_FIRST,
  type FoldRow,
  type GroupRow,
  type PlaceRow,
  type PlaceState,
  type Row,
  type SlotRow,
} from './rows.ts';
import { coverageOf, setKey, slotsOf, unused } from './setRows.ts';
import type { RowSources } from './storeView.ts';

/** If a set has more pods than this, its pods are grouped into one row per state. */
const MAX_PLACES = 200;

export function isUpdated(set: SetObject, pod: Pod): boolean {
  if (set.kind === 'StatefulSet') return pod.revision === set.status.updateRevision;
  if (set.templateGeneration === '') return set.status.updated >= set.status.current;
  return pod.meta.labels['pod-template-generation'] === set.templateGeneration;
}

export function placeRows(set: SetObject, sources: RowSources): readonly Row[] {
  return set.kind === 'StatefulSet' ? slotChildren(set, sources) : nodeChildren(set, sources);
}

function slotChildren(set: StatefulSet, sources: RowSources): readonly Row[] {
  const ref = setRef(set, sources.view);
  const found = slotsOf(set, sources);
  const places = isFolded(found.slots.length)
    ? foldRows(ref, countStates(found.slots))
    : found.slots.map((slot) => slotRow(set, ref, slot, sources));
  return [
    ...places,
    ...groupRow(ref, 'retainedVolumes', unused(found.retained, sources).length),
    ...groupRow(ref, 'leftoverPods', found.leftovers.length),
  ];
}

function nodeChildren(set: DaemonSet, sources: RowSources): readonly Row[] {
  const ref = setRef(set, sources.view);
  const { places, counts } = coverageOf(set, sources);
  const problem = problemRow(sources, setKey(ref), 'nodes');
  if (isFolded(places.length - counts.excluded)) return [...foldRows(ref, counts), ...problem];
  const shown = places.filter((place) => place.state !== 'excluded');
  return [
    ...shown.map((place) => placeRow(set, ref, place, sources)),
    ...foldRows(ref, { excluded: counts.excluded }),
    ...problem,
  ];
}

function isFolded(places: number): boolean {
  return places > MAX_PLACES;
}

export function foldedRows(
  set: SetObject,
  of: PlaceState,
  sources: RowSources,
): readonly (SlotRow | PlaceRow)[] {
  return allPlaceRows(set, sources, (facts) => facts.state === of);
}

/** Returns a row for each of a set's ordinals or nodes, for use in quick picks. Omits excluded nodes. */
export function everyPlaceRow(set: SetObject, sources: RowSources): readonly (SlotRow | PlaceRow)[] {
  return allPlaceRows(set, sources, (facts) => facts.state !== 'excluded');
}

function allPlaceRows(
  set: SetObject,
  sources: RowSources,
  wanted: (facts: Slot | Place) => boolean,
): readonly (SlotRow | PlaceRow)[] {
  const ref = setRef(set, sources.view);
  return set.kind === 'StatefulSet'
    ? slotsOf(set, sources)
        .slots.filter(wanted)
        .map((slot) => slotRow(set, ref, slot, sources))
    : coverageOf(set, sources)
        .places.filter(wanted)
        .map((place) => placeRow(set, ref, place, sources));
}

export function leftoverRows(set: StatefulSet, sources: RowSources): readonly SlotRow[] {
  const ref = setRef(set, sources.view);
  return slotsOf(set, sources).leftovers.map((slot) => slotRow(set, ref, slot, sources));
}

/** Returns the key of the row that contains an ordinal or a node. */
export function placeParent(set: SetObject, place: number | string, sources: RowSources): string | undefined {
  const ref = setRef(set, sources.view);
  const { context, uid } = ref;
  const fold = (of: PlaceState): string => formatKey({ kind: 'fold', context, uid, of });
  if (set.kind === 'StatefulSet') {
    const found: Slots = slotsOf(set, sources);
    const slot = found.slots.find((s) => s.ordinal === place);
    if (slot) return isFolded(found.slots.length) ? fold(slot.state) : setKey(ref);
    const left = found.leftovers.some((s) => s.ordinal === place);
    return left ? formatKey({ kind: 'group', context, uid, group: 'leftoverPods' }) : undefined;
  }
  const { places, counts }: Coverage = coverageOf(set, sources);
  const found = places.find((p) => p.node === place);
  if (!found) return undefined;
  const folded = found.state === 'excluded' || isFolded(places.length - counts.excluded);
  return folded ? fold(found.state) : setKey(ref);
}

function slotRow(set: StatefulSet, ref: SetRef, slot: Slot, sources: RowSources): SlotRow {
  const key = formatKey({ kind: 'slot', context: ref.context, uid: ref.uid, ordinal: slot.ordinal });
  return {
    kind: 'slot',
    key,
    expandable: set.claimTemplates.length > 0 || hasDetails(slot, sources),
    set: ref,
    ordinal: slot.ordinal,
    name: slot.name,
    state: slot.state,
    reasons: slot.reasons,
    ...podAndPorts(set, slot.pod, ref),
    ...terminatingClaim([slot], sources.view),
    ...recreation(key, sources),
  };
}

function placeRow(set: DaemonSet, ref: SetRef, place: Place, sources: RowSources): PlaceRow {
  const key = formatKey({ kind: 'place', context: ref.context, uid: ref.uid, node: place.node });
  return {
    kind: 'place',
    key,
    expandable: hasDetails(place, sources),
    set: ref,
    node: place.node,
    state: place.state,
    reasons: place.reasons,
    ...podAndPorts(set, place.pod, ref),
    ...terminatingClaim([place], sources.view),
    ...recreation(key, sources),
  };
}

function podAndPorts(set: SetObject, pod: Pod | undefined, ref: SetRef): Pick<SlotRow, 'pod' | 'ports'> {
  if (!pod) return { ports: set.ports };
  return { pod: podFacts(pod, ref, isUpdated(set, pod)), ports: pod.ports };
}

function recreation(key: string, sources: RowSources): Pick<SlotRow, 'recreatedIn'> {
  const ms = sources.recreatedIn?.(key);
  return ms === undefined ? {} : { recreatedIn: ms };
}

/** Returns whether a pod's row can be expanded. Always true for an unready pod, because events are loaded only on expansion. */
function hasDetails({ pod, state }: Slot | Place, { view }: RowSources): boolean {
  if (!pod) return false;
  if (state !== 'ready' || pod.claims.length > 0) return true;
  return view.warningsOf(pod.meta.uid).some((warning) => !isResolved(warning, pod));
}

function countStates(found: readonly Slot[]): Partial<Record<PlaceState, number>> {
  const counts: Partial<Record<PlaceState, number>> = {};
  for (const { state } of found) counts[state] = (counts[state] ?? 0) + 1;
  return counts;
}

function foldRows(set: SetRef, counts: Partial<Record<PlaceState, number>>): readonly FoldRow[] {
  return WORST_FIRST.flatMap((of) => {
    const count = counts[of] ?? 0;
    if (count === 0) return [];
    const key = formatKey({ kind: 'fold', context: set.context, uid: set.uid, of });
    return [{ kind: 'fold', key, expandable: true, set, of, count } as const];
  });
}

function groupRow(set: SetRef, group: GroupName, count: number): readonly GroupRow[] {
  if (count === 0) return [];
  const key = formatKey({ kind: 'group', context: set.context, uid: set.uid, group });
  return [{ kind: 'group', key, expandable: true, set, group, count }];
}
