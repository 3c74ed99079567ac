import type { Disposable } from '../../base/disposable.ts';
import type { Clock } from '../../base/timers.ts';
import { memberOf } from '../members/member.ts';
import { isInRange } from '../members/ordinalMembers.ts';
import { PodHistory, podKey, type PodPhase } from '../members/podHistory.ts';
import { effectiveState, isNodeReady } from '../members/podState.ts';
import type { Node, Pod, StatefulSet } from '../objects/objects.ts';
import type { Store } from '../store/store.ts';
import type { StoreChange } from '../store/storeChange.ts';

/** Records the phases of StatefulSet pods, so that a newly opened page can show their history. */
export class PodRecorder implements Disposable {
  readonly history = new PodHistory();
  readonly #store: Store;
  readonly #clock: Clock;
  /** The nodes that aren't ready, as they were when they failed. */
  readonly #failed = new Map<string, Node>();
  readonly #subscription: Disposable;

  constructor(store: Store, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
    this.#subscription = store.onDidChange((touched) => this.#record(touched));
  }

  #record({ nodes, pods, before, gone, unwatched }: StoreChange): void {
    const now = this.#clock.date();
    for (const { meta } of unwatched) this.history.pause(podKey(meta.namespace, meta.name), now);
    for (const name of nodes) this.#recordNode(name, now);
    for (const pod of gone) {
      const key = podKey(pod.meta.namespace, pod.meta.name);
      const member = this.#ordinalOf(pod);
      if (member && !isInRange(member.set, member.ordinal)) this.history.forget(key);
      else if (member) this.history.vacant(key, 'missing', now, this.#phaseOf(pod, now));
      // The set was deleted before this pod, and may be re-created.
      else if (this.history.has(key)) this.history.vacant(key, 'missing', now);
    }
    for (const pod of pods) {
      const key = podKey(pod.meta.namespace, pod.meta.name);
      const old = before.get(pod.meta.uid);
      const member = this.#ordinalOf(pod);
      // Until a pod changes, its history can be derived from its timestamps.
      if (!member || !(old || this.history.has(key))) continue;
      const known = old && this.#phaseOf(old, now);
      this.history.changed(key, this.#phaseOf(pod, now), now, known);
    }
  }

  /** Records the failure or recovery of a node, which may not change its pods. */
  #recordNode(name: string, now: number): void {
    const node = this.#store.node(name);
    const failed = this.#failed.get(name);
    const isFailed = node !== undefined && !isNodeReady(node);
    if (isFailed === (failed !== undefined)) return;
    if (isFailed) this.#failed.set(name, node);
    else this.#failed.delete(name);
    if (!node) return;
    for (const pod of this.#store.podsOn(name)) {
      const member = this.#ordinalOf(pod);
      const key = podKey(pod.meta.namespace, pod.meta.name);
      // Until the node recovers, the outage can be derived from its timestamp.
      if (!member || (isFailed && !this.history.has(key))) continue;
      const known = failed && this.#phaseOf(pod, now, failed);
      this.history.changed(key, this.#phaseOf(pod, now), now, known);
    }
  }

  #phaseOf(pod: Pod, now: number, node = this.#store.node(pod.nodeName ?? '')): PodPhase {
    return { pod, node, state: effectiveState(pod, node, now, 0).state };
  }

  #ordinalOf(pod: Pod): { readonly set: StatefulSet; readonly ordinal: number } | undefined {
    const set = this.#store.set(pod.meta.owner?.uid ?? '');
    if (set?.kind !== 'StatefulSet') return undefined;
    const member = memberOf(pod);
    return member.type === 'ordinal' ? { set, ordinal: member.ordinal } : undefined;
  }

  dispose(): void {
    this.#subscription.dispose();
  }
}
