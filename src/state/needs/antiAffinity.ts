import type { V1Pod } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import type { Node } from '../objects/objects.ts';
import { selects } from './placement.ts';

// Follows pkg/scheduler/framework/plugins/interpodaffinity, for the pods of one set.

/**
 * Returns the topology keys of the required anti-affinities that keep a pod apart from its siblings. They are
 * assumed to have its labels, so rules that compare labels between pods are left out.
 */
export function findSpreadKeys({ metadata = {}, spec }: Json<V1Pod>): readonly string[] {
  const terms = spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.flatMap((term) => {
    const { labelSelector, namespaces = [], namespaceSelector, topologyKey = '' } = term;
    const isOwnNamespace =
      namespaces.includes(metadata.namespace ?? '') ||
      (namespaceSelector ? selects(namespaceSelector, {}) : namespaces.length === 0);
    const comparesLabels = term.matchLabelKeys?.length || term.mismatchLabelKeys?.length;
    return isOwnNamespace && !comparesLabels && selects(labelSelector, metadata) ? topologyKey : [];
  });
}

/** Returns a function that tells whether a node shares one of these labels with the node of a sibling. */
export function takenBy(
  spreadKeys: readonly string[],
  siblingNodes: readonly Node[],
): (node: Node) => boolean {
  const domainsOf = ({ meta: { labels } }: Node): readonly string[] =>
    spreadKeys.filter((key) => labels[key] !== undefined).map((key) => `${key}=${labels[key]}`);
  const taken = new Set(siblingNodes.flatMap(domainsOf));
  return (node) => domainsOf(node).some((domain) => taken.has(domain));
}
