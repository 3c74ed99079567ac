// The last day, from what Kubernetes keeps: a new window knows as much as an old one.
import type { ContainerFacts, Pod, SetObject } from '../objects/objects.ts';
import type { StoreView } from '../store/storeView.ts';
import { isUpdated } from './rollout.ts';

/** An event is recent for this long (ms). */
export const RECENT = 24 * 60 * 60_000;

/** The end of a container's previous run. A pod remembers no earlier one. */
export interface Restart {
  readonly type: 'restart';
  /** In ms since 1970. */
  readonly at: number;
  /** The kubelet's reason, such as `OOMKilled` or `Error`. */
  readonly reason: string;
  readonly exitCode: number;
  readonly pod: string;
  readonly podUid: string;
  readonly container: string;
  /** The present limit. If the pod's spec has changed, as by a resize, the run may have had another one. */
  readonly memoryLimit?: string | undefined;
  readonly hasChangedSpec?: true | undefined;
}

export type RecentEvent = Restart | { readonly type: 'change' | 'creation'; readonly at: number };

export function isMemoryKill(event: RecentEvent): boolean {
  return event.type === 'restart' && event.reason === 'OOMKilled';
}

const IMPORTANCE = { restart: 1, change: 2, creation: 3 };

/** Sorts the most important event first, and else the newest. */
export function compareEvents(a: RecentEvent, b: RecentEvent): number {
  const rank = (event: RecentEvent): number => (isMemoryKill(event) ? 0 : IMPORTANCE[event.type]);
  return rank(a) - rank(b) || b.at - a.at;
}

/** Returns the last restart of each container of these pods, the most important first. */
export function lastRestarts(pods: readonly Pod[], since = -Infinity): readonly Restart[] {
  const restarts: Restart[] = [];
  for (const { meta, containers, hasChangedSpec } of pods) {
    for (const container of containers) {
      const { lastFinished: at, lastReason: reason = 'Error', lastExitCode: exitCode = 0 } = container;
      if (at === undefined || at <= since || isFinishedSetup(container)) continue;
      const memoryLimit = container.resources?.limits?.memory;
      const place = { pod: meta.name, podUid: meta.uid, container: container.name };
      restarts.push({ type: 'restart', at, reason, exitCode, memoryLimit, hasChangedSpec, ...place });
    }
  }
  // The order in which pods have arrived must not decide.
  return restarts.sort((a, b) => compareEvents(a, b) || a.pod.localeCompare(b.pod));
}

/** kubectl doesn't count the restarts of an init container either, once it has succeeded. */
function isFinishedSetup({ init, sidecar, exitCode }: ContainerFacts): boolean {
  return init && !sidecar && exitCode === 0;
}

/** Returns a set's most important event of the last day. `now` is the server's time. */
export function recentEvent(
  set: SetObject,
  pods: readonly Pod[],
  view: StoreView,
  now: number,
): RecentEvent | undefined {
  const [restart] = lastRestarts(pods, now - RECENT);
  if (restart) return restart;
  const { created } = set.meta;
  const written = set.templateWrite?.at ?? created;
  if (written > now - RECENT && isChange(set, written, pods, view, now))
    return { type: 'change', at: written };
  if (created <= now - RECENT) return undefined;
  // A set that is re-created to change an immutable field adopts its pods.
  return { type: pods.some(({ meta }) => meta.created < created) ? 'change' : 'creation', at: created };
}

/** A new set has its first pod within this time (ms). */
const FIRST_POD_DELAY = 10_000;

/**
 * A manager's time also moves if it only renews an annotation of the set, as operators do. So a write counts
 * only if the pods fit a new template: all were replaced in the last day, or one since, or one is outdated.
 */
function isChange(set: SetObject, at: number, pods: readonly Pod[], view: StoreView, now: number): boolean {
  if (set.generation <= 1 || at <= set.meta.created) return false;
  const replacedAfter = Math.max(now - RECENT, set.meta.created + FIRST_POD_DELAY);
  if (pods.every(({ meta }) => meta.created > replacedAfter)) return true;
  return pods.some((pod) => pod.meta.created >= at || !isUpdated(set, pod, view));
}
