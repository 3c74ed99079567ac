import type { Node, Pod } from '../objects/objects.ts';
import type { MemberState } from './memberState.ts';
import { nodeChangedAt, readySince, strandedSince } from './podState.ts';

interface PodVersion {
  readonly uid: string;
  readonly resourceVersion: string;
  /** When the Ready condition last changed. */
  readonly transition: number | undefined;
  /** The status of that condition. It can change twice within a second. */
  readonly status: string | undefined;
  /** True if the pod was Ready on a failed node. */
  readonly isStranded: boolean;
}

interface Track {
  /** The current pod, or undefined while there is no pod. */
  pod: PodVersion | undefined;
  /** When the watch last reported the pod, or stopped. */
  seen: number;
  isPaused: boolean;
  phases: readonly Phase[];
}

const MAX_TRACKS = 5_000;
const MAX_PHASES = 60;

/**
 * The server rounds timestamps down to seconds. If a change is observed within this many ms of its timestamp,
 * the time of observation is more accurate.
 */
export const ROUNDING_MS = 2_000;

/** A change that is noticed more than this many ms late happened while the watch was interrupted. */
const LATE_AFTER_MS = 10_000;

/** Identifies pods by name, so that the history continues when a pod or its StatefulSet is re-created. */
export function podKey(namespace: string, name: string): string {
  return `${namespace}/${name}`;
}

/**
 * Records the phases of StatefulSet pods by {@link podKey}. Pods that haven't changed need no record, because
 * their timestamps are enough.
 */
export class PodHistory {
  readonly #tracks = new Map<string, Track>();

  /** Records a change to a pod. If it has no record yet, the record starts with `before`. */
  changed(key: string, current: PodPhase, now: number, before?: PodPhase): readonly Phase[] {
    const { pod } = current;
    const track = this.#tracks.get(key) ?? this.#start(key, before);
    if (track.pod?.uid === pod.meta.uid) appendChange(track, current, now);
    else appendPod(track, current);
    if (track.isPaused || track.pod?.resourceVersion !== pod.meta.resourceVersion) track.seen = now;
    track.pod = versionOf(current);
    track.isPaused = false;
    return track.phases;
  }

  /** Records that an ordinal has no pod. */
  vacant(key: string, state: MemberState, now: number, before?: PodPhase): readonly Phase[] {
    const track = this.#tracks.get(key) ?? this.#start(key, before);
    if (track.isPaused) appendGap(track, now);
    track.pod = undefined;
    track.isPaused = false;
    append(track, { state, since: now, ...(track.phases.length === 0 ? { isStartUnknown: true } : {}) });
    return track.phases;
  }

  /** Records that a pod is no longer watched. */
  pause(key: string, now: number): void {
    const track = this.#tracks.get(key);
    if (!track) return;
    track.seen = now;
    track.isPaused = true;
  }

  has(key: string): boolean {
    return this.#tracks.has(key);
  }

  forget(key: string): void {
    this.#tracks.delete(key);
  }

  #start(key: string, before: PodPhase | undefined): Track {
    const track = {
      pod: before && versionOf(before),
      seen: -Infinity,
      isPaused: false,
      phases: before ? inferPastPhases(before) : [],
    };
    this.#tracks.set(key, track);
    if (this.#tracks.size > MAX_TRACKS) {
      const [oldest] = this.#tracks.keys();
      if (oldest !== undefined) this.#tracks.delete(oldest);
    }
    return track;
  }
}

export interface PodPhase {
  readonly pod: Pod;
  readonly state: MemberState;
  readonly node?: Node | undefined;
}

function versionOf({ pod, node }: PodPhase): PodVersion {
  const { uid, resourceVersion } = pod.meta;
  const ready = pod.conditions.find(({ type }) => type === 'Ready');
  return {
    uid,
    resourceVersion,
    transition: ready?.since,
    status: ready?.status,
    isStranded: strandedSince(pod, node) !== undefined,
  };
}

function appendChange(track: Track, current: PodPhase, now: number): void {
  const { pod, state } = current;
  const previous = track.phases.at(-1)?.state;
  const { transition = now, status } = versionOf(current);
  const { transition: before, status: statusBefore }: Partial<PodVersion> = track.pod ?? {};
  const hasNewTime = transition !== before;
  const hasFlipped = hasNewTime && before !== undefined;
  const isLate = hasNewTime && state !== 'terminating' && now - transition > LATE_AFTER_MS;
  const since =
    sinceNodeChange(track, current, now) ?? estimateStateStart(pod, state, isLate ? transition : now);
  const isMissed = track.isPaused
    ? hasFlipped || state !== previous
    : hasFlipped && previous === 'ready' && state === 'ready';
  if (isMissed) appendGap(track, since);
  // A resumed watch replays old events. Those without a timestamp were dated by their arrival.
  if (hasFlipped || status !== statusBefore)
    track.phases = track.phases.filter((phase) => phase.since < since + ROUNDING_MS);
  append(track, { state, since, ...locationOf(pod) });
}

/** Returns when a pod's state began, if the failure or recovery of its node caused it. */
function sinceNodeChange(track: Track, { pod, state, node }: PodPhase, now: number): number | undefined {
  if (state === 'notReady') return strandedSince(pod, node);
  if (state !== 'ready' || !track.pod?.isStranded) return undefined;
  return Math.max(nodeChangedAt(node) ?? now, readySince(pod) ?? 0);
}

function appendPod(track: Track, current: PodPhase): void {
  const { created } = current.pod.meta;
  const last = track.phases.at(-1);
  // The end of the previous pod was noticed late or not at all.
  if (last && (track.pod || last.since - created > LATE_AFTER_MS)) appendGap(track, created);
  for (const phase of inferPastPhases(current)) append(track, phase);
}

/** Marks the time from the last observation to `until` as unknown. Drops phases that were seen too late. */
function appendGap(track: Track, until: number): void {
  const earlier = track.phases.filter(({ since }) => since < until);
  const start = earlier.at(-1)?.since ?? until;
  // If the pod was seen after `until`, the watch was already behind.
  const from = track.seen - until > LATE_AFTER_MS ? start : Math.max(start, track.seen);
  track.phases = earlier.filter(({ since }) => since < from);
  if (from < until) append(track, { state: 'unknown', since: from });
}

/** A pod records only its last change of readiness. It may have been ready or not at any time before. */
function inferPastPhases({ pod, state, node }: PodPhase): readonly Phase[] {
  const { created } = pod.meta;
  const location = locationOf(pod);
  const stranded = state === 'notReady' ? strandedSince(pod, node) : undefined;
  if (stranded !== undefined)
    return [
      ...inferPastPhases({ pod, state: 'ready' }),
      { state, since: Math.max(created, stranded), ...location },
    ];
  const ready = pod.conditions.find(({ type }) => type === 'Ready');
  const since = Math.max(created, reportedStateStart(pod, state) ?? ready?.since ?? created);
  const current = { state, since, ...location };
  if (since - created < ROUNDING_MS) return [current];
  return [{ state: 'unknown', since: created }, current];
}

/** Returns when a pod's state began. `seen` is the time when the change was noticed. */
export function estimateStateStart(pod: Pod, state: MemberState, seen: number): number {
  const since = reportedStateStart(pod, state);
  return since === undefined || seen - since < ROUNDING_MS ? seen : since;
}

function reportedStateStart(pod: Pod, state: MemberState): number | undefined {
  if (state === 'ready') return readySince(pod);
  if (state === 'terminating') return pod.meta.deleting;
  return undefined;
}

function locationOf({ revision, nodeName }: Pod): Pick<Phase, 'revision' | 'node'> {
  return { revision, ...(nodeName === undefined ? {} : { node: nodeName }) };
}

function append(track: Track, phase: Phase): void {
  const last = track.phases.at(-1);
  if (last?.state === phase.state && last.node === phase.node && last.revision === phase.revision) return;
  const since = Math.max(phase.since, last?.since ?? -Infinity);
  track.phases = [...track.phases.slice(1 - MAX_PHASES), { ...phase, since }];
}

/** A period during which an ordinal stays in one state. It ends when the next phase begins. */
export interface Phase {
  readonly state: MemberState;
  /** When the phase began (ms since 1970). */
  readonly since: number;
  /** True if the phase may have begun before `since`. */
  readonly isStartUnknown?: true;
  readonly revision?: string;
  readonly node?: string;
}
