import type { Phase } from './map.ts';
import type { Pod } from './objects.ts';
import { readySince } from './podState.ts';
import type { PlaceState } from './rows.ts';

interface Track {
  /** The UID of the current pod, or undefined while there is no pod. */
  uid: string | undefined;
  phases: readonly Phase[];
}

const MAX_TRACKS = 5_000;
const MAX_PHASES = 60;

/**
 * Pods are assumed to start within this time (ms). If a pod took longer to reach its current state, its previous state is recorded as
 * unknown.
 */
const LONGEST_START = 10 * 60_000;

/**
 * The server rounds timestamps down to seconds. If a change is observed within this many ms of its timestamp, the time of observation is
 * more accurate.
 */
const ROUNDING = 2_000;

/** Identifies pods by name, so that the history continues when a pod or its StatefulSet is re-created. */
export function podKey(namespace: string, name: string): string {
  return `${namespace}/${name}`;
}

/**
 * Records the phases of StatefulSet pods by {@link podKey}. Pods that haven't changed need no record, because their timestamps
 * are enough.
 */
export class PodHistory {
  readonly #tracks = new Map<string, Track>();

  /** Records a change to a pod. `before` is the previous state, which is used if the pod has no record yet. */
  changed(key: string, { pod, state }: PodPhase, now: number, before?: PodPhase): readonly Phase[] {
    const track = this.#tracks.get(key) ?? this.#start(key, before);
    const isKnown = track.uid === pod.meta.uid;
    track.uid = pod.meta.uid;
    const phases = isKnown
      ? [{ state, since: sinceOf(pod, state, now), ...placeOf(pod) }]
      : pastOf(pod, state);
    for (const phase of phases) append(track, phase);
    return track.phases;
  }

  /** Records that an ordinal has no pod. */
  vacant(key: string, state: PlaceState, now: number, before?: PodPhase): readonly Phase[] {
    const track = this.#tracks.get(key) ?? this.#start(key, before);
    track.uid = undefined;
    append(track, { state, since: now });
    return track.phases;
  }

  has(key: string): boolean {
    return this.#tracks.has(key);
  }

  forget(key: string): void {
    this.#tracks.delete(key);
  }

  #start(key: string, before: PodPhase | undefined): Track {
    const track = { uid: before?.pod.meta.uid, phases: before ? pastOf(before.pod, before.state) : [] };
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
  readonly state: PlaceState;
}

/** Derives the phases of a pod from its timestamps. */
function pastOf(pod: Pod, state: PlaceState): readonly Phase[] {
  const { created } = pod.meta;
  const place = placeOf(pod);
  if (state === 'pending' || state === 'starting') return [{ state, since: created, ...place }];
  const ready = pod.conditions.find(({ type }) => type === 'Ready');
  const since = Math.max(created, sinceOf(pod, state, ready?.since ?? created));
  const first = since - created > LONGEST_START ? 'unknown' : 'starting';
  return [
    { state: first, since: created, ...place },
    { state, since, ...place },
  ];
}

/** Returns when a pod's state began. `seen` is the time when the change was noticed. */
function sinceOf(pod: Pod, state: PlaceState, seen: number): number {
  const since = state === 'ready' ? readySince(pod) : state === 'terminating' ? pod.meta.deleting : undefined;
  return since === undefined || seen - since < ROUNDING ? seen : since;
}

function placeOf({ revision, nodeName }: Pod): Pick<Phase, 'revision' | 'node'> {
  return { revision, ...(nodeName === undefined ? {} : { node: nodeName }) };
}

function append(track: Track, phase: Phase): void {
  const last = track.phases.at(-1);
  if (last?.state === phase.state && last.node === phase.node && last.revision === phase.revision) return;
  const since = Math.max(phase.since, last?.since ?? -Infinity);
  track.phases = [...track.phases.slice(1 - MAX_PHASES), { ...phase, since }];
}
