import * as l10n from '@vscode/l10n';
import type { Event } from '../../base/emitter.ts';
import { until } from '../../base/waiting.ts';
import { compareNames, parseOrdinal, parsePodName, podName } from '../../domain/names.ts';
import type { Pod, StatefulSet } from '../objects/objects.ts';
import type { PodRef, SetKind } from '../objects/refs.ts';

/**
 * The identity that a pod passes on when it is re-created: an ordinal of a StatefulSet, or a node of a
 * DaemonSet. A pod of neither has only its name. Members name their set instead of using its UID, so they
 * survive when the set is deleted and applied again.
 */
export type Member =
  | { readonly type: 'ordinal'; readonly set: string; readonly ordinal: number }
  | { readonly type: 'node'; readonly set: string; readonly node: string }
  | { readonly type: 'pod'; readonly name: string };

/** Tells a pod from the other pod of its DaemonSet on the same node, such as in an update with maxSurge. */
export type PodAge = 'old' | 'new';

interface PodIndex {
  podNamed(namespace: string, name: string): Pod | undefined;
  podsOn(node: string): readonly Pod[];
}

export function memberOf({ meta: { name, owner }, revision, targetNode }: Pod): Member {
  if (owner?.kind === 'DaemonSet' && targetNode !== undefined)
    return { type: 'node', set: owner.name, node: targetNode };
  const parts = parsePodName(name);
  if (!parts) return { type: 'pod', name };
  const { parent: set, ordinal } = parts;
  // Pods have no owner while their StatefulSet is re-created to change its immutable fields. Their revision
  // still names the set.
  const isOfSet = owner ? owner.kind === 'StatefulSet' && owner.name === set : revision.startsWith(`${set}-`);
  return isOfSet ? { type: 'ordinal', set, ordinal } : { type: 'pod', name };
}

/** Returns the ordinal or node, which is unique within a set. For other pods, returns the name. */
export function positionOf(member: Member): number | string {
  if (member.type === 'ordinal') return member.ordinal;
  if (member.type === 'node') return member.node;
  return member.name;
}

/** Reverses {@link positionOf}. Also accepts an ordinal as text. */
export function memberAt(kind: SetKind, set: string, position: number | string): Member {
  return kind === 'StatefulSet'
    ? { type: 'ordinal', set, ordinal: Number(position) }
    : { type: 'node', set, node: String(position) };
}

/** Returns the name to show: `mongodb-0`, `fluentd on node-3`. */
export function memberLabel(member: Member): string {
  return member.type === 'node' ? l10n.t('{0} on {1}', member.set, member.node) : nameOf(member);
}

function nameOf(member: Exclude<Member, { type: 'node' }>): string {
  return member.type === 'pod' ? member.name : podName(member.set, member.ordinal);
}

/**
 * Returns the pods of a member, starting with its current pod. A node can have several, for example during an
 * update with maxSurge. Doesn't read the other pods of the set.
 */
export function podsAt(view: PodIndex, namespace: string, member: Member): readonly Pod[] {
  const pods = member.type === 'node' ? view.podsOn(member.node) : [view.podNamed(namespace, nameOf(member))];
  const isAtMember = (pod: Pod | undefined): pod is Pod => {
    if (pod?.meta.namespace !== namespace) return false;
    const found = memberOf(pod);
    return member.type === 'pod' || (found.type === member.type && found.set === member.set);
  };
  return pods.filter(isAtMember).sort(currentFirst);
}

/** Returns undefined for the current pod of a node. Another pod is compared with it by age. */
export function ageBeside(pod: Pod, current: Pod = pod): PodAge | undefined {
  if (pod === current) return undefined;
  return oldestFirst(pod, current) < 0 ? 'old' : 'new';
}

/** Identifies a node's second pod among the members of its set. No node has a name with a slash. */
export function secondPodId(node: string, podName: string): string {
  return `${node}/${podName}`;
}

/** Returns the current pod of each ordinal. Like the controller, skips pods with other names. */
export function podsByOrdinal(set: StatefulSet, pods: readonly Pod[]): Map<number, Pod> {
  return currentPods(pods, ({ meta }) => parseOrdinal(set.meta.name, meta.name));
}

/** Returns the current pod of each node, from the pods of one DaemonSet. */
export function podsByNode(pods: readonly Pod[]): Map<string, Pod> {
  return currentPods(pods, ({ targetNode }) => targetNode);
}

/** Returns the current pod for each key. The order of the keys is arbitrary. */
function currentPods<K>(pods: readonly Pod[], keyOf: (pod: Pod) => K | undefined): Map<K, Pod> {
  const found = new Map<K, Pod>();
  for (const pod of pods) {
    const key = keyOf(pod);
    if (key === undefined) continue;
    const other = found.get(key);
    if (!other || currentFirst(pod, other) < 0) found.set(key, pod);
  }
  return found;
}

/** Like the DaemonSet controller, prefers pods that aren't terminating, then scheduled, then older ones. */
function currentFirst(a: Pod, b: Pod): number {
  return (
    Number(a.meta.deleting !== undefined) - Number(b.meta.deleting !== undefined) ||
    Number(a.nodeName === undefined) - Number(b.nodeName === undefined) ||
    oldestFirst(a, b) ||
    compareNames(a.meta.name, b.meta.name)
  );
}

/** Returns the generation of the DaemonSet's template that the pod was created from, or NaN. */
export function templateGenerationOf({ meta }: Pod): number {
  return Number(meta.labels['pod-template-generation']);
}

/** Creation times are whole seconds, within which a DaemonSet can get another template. */
function oldestFirst(a: Pod, b: Pod): number {
  return a.meta.created - b.meta.created || templateGenerationOf(a) - templateGenerationOf(b) || 0;
}

/** Returns the UIDs of the older pods of a pod's member. With maxSurge, they can outlive it. */
export function predecessorsOf(view: PodIndex, pod: Pod): readonly string[] {
  return podsAt(view, pod.meta.namespace, memberOf(pod))
    .filter((other) => oldestFirst(other, pod) < 0)
    .map(({ meta }) => meta.uid);
}

/**
 * Resolves with the pod that replaces `previous` at its member. Rejects when the signal aborts.
 * @param predecessors the result of {@link predecessorsOf} while `previous` existed
 */
export function successor(
  store: PodIndex & { readonly onDidChange: Event<unknown> },
  previous: PodRef,
  member: Member,
  signal: AbortSignal,
  predecessors: readonly string[] = [],
): Promise<Pod> {
  // On a node, a terminating pod can also be a predecessor.
  const isPredecessor = ({ meta }: Pod): boolean =>
    predecessors.includes(meta.uid) || (member.type === 'node' && meta.deleting !== undefined);
  const isSuccessor = (pod: Pod): boolean => pod.meta.uid !== previous.uid && !isPredecessor(pod);
  return until(store.onDidChange, () => podsAt(store, previous.namespace, member).find(isSuccessor), signal);
}
