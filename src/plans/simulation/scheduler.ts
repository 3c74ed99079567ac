import type { V1PodTemplateSpec } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { lookUpCause } from '../../state/causes/cause.ts';
import { findSpreadKeys, takenBy } from '../../state/needs/antiAffinity.ts';
import { isUsableNode, usableNodes } from '../../state/needs/usableNodes.ts';
import type { Node } from '../../state/objects/objects.ts';
import { placementSpec } from '../../state/objects/trim.ts';
import type { Obstacle } from '../model/checks.ts';
import type { PodItem, SetItem } from '../model/item.ts';
import { type Model, volumeOf } from '../model/model.ts';

/** A pod of a StatefulSet, which doesn't have to exist. `node` is the one that it would like best. */
type Candidate = Pick<PodItem, 'name' | 'namespace' | 'claims' | 'node'> & {
  readonly template: Json<V1PodTemplateSpec>;
};

/**
 * Returns the name of a node for a pod, why there is none, or undefined if that is unknown. Ignores free
 * resources, and the affinity to other workloads.
 */
export function findNode(model: Model, set: SetItem, pod: Candidate): string | Obstacle | undefined {
  const { metadata, spec } = pod.template;
  const placement = placementSpec(spec);
  const volumes = model
    .claimsOf(pod)
    .map((claim) => ({ name: volumeOf(claim) ?? '', claim: claim.name, terms: model.volumeTermsOf(claim) }));
  const spreadKeys = findSpreadKeys({ metadata: { ...metadata, namespace: pod.namespace }, spec });
  const isTaken = takenBy(spreadKeys, spreadKeys.length > 0 ? siblingNodes(model, set, pod) : []);
  const nodes: Node[] = [];
  for (const node of candidateNodes(model, pod)) {
    if (isUsableNode(placement, volumes, node) && !isTaken(node)) return node.meta.name;
    // If several nodes are cordoned, the first one gets the blame.
    if (node.meta.name === model.drainedNode) nodes.unshift(node);
    else nodes.push(node);
  }
  model.ask({ type: 'nodes' });
  if (!model.state.hasAllNodes || nodes.length === 0) return undefined;
  const usable = usableNodes(placement, volumes, nodes, '', isTaken);
  if (usable.type !== 'blocked') return undefined;
  const { code, values } = lookUpCause(usable.obstacle);
  const isDrained = code === 'node-cordoned' && values['node'] === model.drainedNode;
  return { reason: usable.obstacle, lacksNode: true, ...(isDrained && { awaitsUncordon: true }) };
}

/** Ends with the drained node, which takes only a pod that tolerates the cordon. */
function* candidateNodes({ state: { nodes }, drainedNode }: Model, pod: Candidate): Iterable<Node> {
  const [preferred, drained] = [nodes.get(pod.node ?? ''), nodes.get(drainedNode ?? '')];
  if (preferred && preferred !== drained) yield preferred;
  for (const node of nodes.values()) if (node && node !== preferred && node !== drained) yield node;
  if (drained) yield { ...drained, unschedulable: true };
}

function siblingNodes(model: Model, set: SetItem, { name }: Candidate): readonly Node[] {
  return model
    .podsOf(set)
    .filter((sibling) => sibling.name !== name && !sibling.hasEnded)
    .flatMap((sibling) => model.state.nodes.get(sibling.node ?? model.assumedNodes.get(sibling) ?? '') ?? []);
}
