import type { DaemonSet, Node, Pod } from '../objects/objects.ts';
import { isOutage, place } from './placement.ts';
import { explainPod, type PodSources } from '../causes/podReasons.ts';
import type { StateFacts } from './podState.ts';
import type { PlaceState, Reason } from '../rows/rows.ts';
import { creationFailure } from '../causes/warnings.ts';

/** A node of a DaemonSet, with or without a pod. */
export interface Place extends StateFacts {
  readonly node: string;
  readonly pod?: Pod;
}

export interface Coverage {
  /** Sorted by state ({@link PLACE_ORDER}), then in the order of the given nodes. */
  readonly places: readonly Place[];
  /** Number of nodes that should run a pod, including failed nodes that still have one. Undefined if nodes can't be listed. */
  readonly eligible: number | undefined;
  readonly counts: Readonly<Record<PlaceState, number>>;
}

export const PLACE_ORDER: readonly PlaceState[] = [
  'ready',
  'notReady',
  'failing',
  'starting',
  'pending',
  'terminating',
  'missing',
  'waiting',
  'misscheduled',
  'excluded',
  'loading',
  'unknown',
];

export interface CoverageSources extends PodSources {
  /** All nodes, sorted. If undefined, the result contains only nodes with pods. */
  readonly nodes: readonly Node[] | undefined;
  readonly pods: readonly Pod[];
  /** The reason why `pods` is incomplete, if it is. In that case, no pod is reported as missing. */
  readonly unlisted?: 'loading' | 'unknown' | undefined;
}

export function coverage(set: DaemonSet, sources: CoverageSources, now: number): Coverage {
  const byNode = podsByNode(sources.pods);
  const groups = Object.fromEntries(PLACE_ORDER.map((state) => [state, []])) as unknown as Groups;
  let eligible = 0;
  for (const node of sources.nodes ?? []) {
    const decision = place(set.placement, node);
    const pod = byNode.get(node.meta.name);
    if (decision.shouldRun || (pod && isOutage(decision.reasons))) eligible += 1;
    byNode.delete(node.meta.name);
    const found = pod
      ? onNode(set, pod, decision.reasons, sources, now)
      : { node: node.meta.name, ...vacant(set, node, decision.reasons, sources) };
    groups[found.state].push(found);
  }
  // Add the remaining pods. Their nodes were deleted or can't be listed.
  for (const [node, pod] of byNode) {
    const found = onNode(set, pod, [], sources, now);
    const gone = sources.nodes !== undefined && found.state !== 'terminating';
    const shown = gone ? { ...found, state: 'misscheduled' as const, reasons: [NODE_GONE] } : found;
    groups[shown.state].push({ ...shown, node });
  }
  return {
    // `flatMap` is much slower for thousands of nodes.
    places: ([] as Place[]).concat(...PLACE_ORDER.map((state) => groups[state])),
    eligible: sources.nodes ? eligible : undefined,
    counts: Object.fromEntries(PLACE_ORDER.map((state) => [state, groups[state].length])) as Counts,
  };
}

type Groups = Record<PlaceState, Place[]>;
type Counts = Record<PlaceState, number>;

const NODE_GONE: Reason = { code: 'nodeGone' };

/** Returns one pod for each node. Prefers pods that aren't being deleted, then scheduled pods, then the oldest pod. */
function podsByNode(pods: readonly Pod[]): Map<string, Pod> {
  const found = new Map<string, Pod>();
  for (const pod of pods) {
    if (pod.targetNode === undefined) continue;
    const other = found.get(pod.targetNode);
    if (!other || isPreferred(pod, other)) found.set(pod.targetNode, pod);
  }
  return found;
}

function isPreferred(a: Pod, b: Pod): boolean {
  const order =
    Number(a.meta.deleting !== undefined) - Number(b.meta.deleting !== undefined) ||
    Number(a.nodeName === undefined) - Number(b.nodeName === undefined) ||
    a.meta.created - b.meta.created;
  return order === 0 ? a.meta.name < b.meta.name : order < 0;
}

function onNode(
  set: DaemonSet,
  pod: Pod,
  exclusions: readonly Reason[],
  sources: CoverageSources,
  now: number,
): Place {
  const facts = explainPod(pod, set.minReadySeconds, sources, now, exclusions);
  return { node: pod.targetNode as string, pod, ...facts };
}

function vacant(
  set: DaemonSet,
  node: Node,
  exclusions: readonly Reason[],
  { warningsOf, pods, unlisted }: CoverageSources,
): StateFacts {
  if (exclusions.length > 0) return { state: 'excluded', reasons: exclusions };
  if (unlisted) return { state: unlisted, reasons: [] };
  if (set.meta.deleting !== undefined) return { state: 'missing', reasons: [{ code: 'setDeleting' }] };
  const name = node.meta.name;
  const reasons: Reason[] = [
    // The message of FailedDaemonPod contains the node's name.
    ...creationFailure(warningsOf(set.meta.uid), pods, ({ message }) =>
      message.includes(` on node ${name},`),
    ),
  ];
  if (set.generation > set.status.observedGeneration) reasons.push({ code: 'notObserved' });
  return { state: 'missing', reasons };
}
