import type { DaemonSet, Pod } from '../objects/objects.ts';
import type { TemplateHistory } from '../objects/podEvidence.ts';
import { ageBeside, podsByNode, templateGenerationOf } from './member.ts';

/**
 * Returns the `controller-revision-hash` of a DaemonSet's template, which its status lacks. The result is
 * empty if no pod has that hash. It has several hashes if only the set's `history` can tell which is right.
 */
export function currentHashes(
  set: DaemonSet,
  pods: readonly Pod[],
  history: TemplateHistory | undefined,
): readonly string[] {
  if (history?.generation === set.generation && history.hash !== undefined) return [history.hash];
  // The generation of an adopted pod is that of an earlier set.
  const own = pods.filter(({ meta }) => meta.created >= set.meta.created);
  const hashOf = (generation: number) =>
    own.find((pod) => templateGenerationOf(pod) === generation)?.revision;
  const current = hashOf(Number(set.templateGeneration));
  if (current !== undefined) return [current];
  // Only a change of the template starts a generation.
  const previous = hashOf(Number(set.templateGeneration) - 1);
  const fitting = hashesThatFitStatus(set, pods);
  return (fitting.length > 0 ? fitting : hashOfSurge(pods)).filter((hash) => hash !== previous);
}

/** The status doesn't count a node's second pod, but the controller keeps one only if it is updated. */
function hashOfSurge(pods: readonly Pod[]): readonly string[] {
  const running = pods.filter(({ meta }) => meta.deleting === undefined);
  const byNode = podsByNode(running);
  const newPods = running.filter((pod) => ageBeside(pod, byNode.get(pod.targetNode ?? '')) === 'new');
  return [...new Set(newPods.map(({ revision }) => revision))];
}

/**
 * After a rollback, the controller counts pods of an earlier generation as updated. Returns the hashes that
 * can explain its numbers. Pods that are still loading never rule out the right one.
 */
function hashesThatFitStatus(set: DaemonSet, pods: readonly Pod[]): readonly string[] {
  const { status } = set;
  if (status.updated === 0) return [];
  // The status counts only one pod for each node that should run one.
  const uncounted = Math.max(status.misscheduled, pods.length - status.current);
  const fits = (count: number): boolean =>
    count <= status.updated + uncounted && pods.length - count <= status.current - status.updated + uncounted;
  // An adopted pod can have the template's generation by chance, and then counts as updated with any hash.
  const others = pods.filter((pod) => templateGenerationOf(pod) !== Number(set.templateGeneration));
  const updatedByChance = pods.length - others.length;
  return [...Map.groupBy(others, ({ revision }) => revision)]
    .filter(([, { length }]) => fits(length + updatedByChance))
    .map(([hash]) => hash);
}
