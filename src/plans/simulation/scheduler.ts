import { found, lookUpCause } from '../../state/causes/cause.ts';
import { findSpreadKeys, takenBy } from '../../state/needs/antiAffinity.ts';
import { isUsableNode, usableNodes, usableNodesText, withoutCordon } from '../../state/needs/usableNodes.ts';
import type { Node } from '../../state/objects/objects.ts';
import { placementSpec } from '../../state/objects/trim.ts';
import type { Obstacle } from '../model/checks.ts';
import type { SetItem } from '../model/item.ts';
import { type Model, volumeOf } from '../model/model.ts';
import { type Candidate, type Conflict, Neighbors } from './neighbors.ts';

/**
 * Returns the name of a node for a pod, why there is none, or undefined if that is unknown. Unless the plan
 * has read the pods of a node, the only other pods that count are those of its `set`.
 * @param preferred the node of its predecessor, where it is in no other pod's way
 */
export function findNode(
  model: Model,
  pod: Candidate,
  set: SetItem | undefined,
  preferred?: string,
): string | Obstacle | undefined {
  // Such a pod skips the scheduler, and so any cordon.
  if (pod.spec.nodeName) return pod.spec.nodeName;
  const { placement, volumes } = needsOf(model, pod);
  const { labels, namespace, spec } = pod;
  const spreadKeys = findSpreadKeys({ metadata: { labels, namespace }, spec });
  const isTaken = takenBy(spreadKeys, set && spreadKeys.length > 0 ? siblingNodes(model, set, pod) : []);
  const usableOnes = () =>
    candidateNodes(model, preferred).filter(
      (node) => isUsableNode(placement, volumes, node) && !isTaken(node),
    );
  const [first] = usableOnes();
  if (first)
    return model.state.podsByNode.size > 0 ? amongNeighbors(model, pod, [...usableOnes()]) : first.meta.name;
  model.ask({ type: 'nodes' });
  // If several nodes are cordoned, the first one gets the blame.
  const isBlamed = ({ meta }: Node): number => Number(model.cordoned.has(meta.name));
  const nodes = [...candidateNodes(model, preferred)].sort((a, b) => isBlamed(b) - isBlamed(a));
  if (!model.state.hasAllNodes || nodes.length === 0) return undefined;
  const usable = usableNodes(placement, volumes, nodes, '', isTaken);
  if (usable.type !== 'blocked') return undefined;
  const { code, values } = lookUpCause(usable.obstacle);
  const awaitsUncordon = code === 'node-cordoned' && model.cordoned.has(values['node'] ?? '');
  return { reason: usable.obstacle, lacksNode: true, ...(awaitsUncordon && { awaitsUncordon }) };
}

/**
 * Finds nodes for the successors in `unplaced`. One that a rule keeps out is tried again as other pods move.
 */
export function placeSuccessors(model: Model): void {
  for (const pod of model.unplaced) {
    const result = findNode(model, pod, undefined);
    if (typeof result === 'object') {
      model.stranded.set(pod.uid, result);
      if (result.lacksRoom || nodesFor(model, pod).length === 0) model.unplaced.delete(pod);
      continue;
    }
    model.unplaced.delete(pod);
    model.stranded.delete(pod.uid);
    if (result !== undefined) model.assumedNodes.set(pod, result);
    model.version++;
  }
}

/** Returns the nodes that reach a pod's volumes, that it selects, and whose taints it tolerates. */
export function nodesFor(model: Model, pod: Candidate): readonly Node[] {
  const { placement, volumes } = needsOf(model, pod);
  return [...candidateNodes(model).filter((node) => isUsableNode(placement, volumes, node))];
}

/** Returns those of the `cordoned` nodes that would take a pod without their cordon. */
export function nodesAfterUncordon(model: Model, pod: Candidate, cordoned: readonly Node[]): readonly Node[] {
  const { placement, volumes } = needsOf(model, pod);
  const neighbors = new Neighbors(model, pod);
  return cordoned.filter(
    (node) => isUsableNode(placement, volumes, withoutCordon(node)) && !neighbors.conflictOn(node),
  );
}

function needsOf(model: Model, pod: Candidate) {
  const volumes = model
    .claimsOf(pod)
    .map((claim) => ({ name: volumeOf(claim) ?? '', claim: claim.name, terms: model.volumeTermsOf(claim) }));
  return { placement: placementSpec(pod.spec), volumes };
}

/** Reads the pods of nodes only until one has room. */
function amongNeighbors(
  model: Model,
  pod: Candidate,
  usable: readonly Node[],
): string | Obstacle | undefined {
  const { podsByNode } = model.state;
  const neighbors = new Neighbors(model, pod);
  const conflicts: Conflict[] = [];
  const unread: string[] = [];
  for (const node of usable) {
    const { name } = node.meta;
    const isRead = podsByNode.get(name) !== undefined;
    const conflict = isRead ? neighbors.conflictOn(node) : neighbors.ruleAgainst(node);
    if (conflict) conflicts.push(conflict);
    else if (!isRead) unread.push(name);
    else if (!model.cordoned.has(name) || unread.length === 0) return name;
  }
  // Each round doubles the number of nodes.
  for (const name of unread.filter((one) => !podsByNode.has(one)).slice(0, podsByNode.size))
    model.ask({ type: 'podsOfNode', name });
  const conflict = conflicts.find(({ code }) => code === 'insufficient-resources') ?? conflicts[0];
  if (!conflict || unread.length > 0) return undefined;
  const values = { resource: '', ...conflict, nodes: usableNodesText(usable.length, usable) };
  const lacksRoom = conflict.code === 'insufficient-resources';
  return {
    reason: found(conflict.code as 'insufficient-resources', values),
    lacksNode: true,
    awaitsUncordon: true,
    ...(lacksRoom && { lacksRoom }),
  };
}

/** Ends with the nodes that the change cordons, which take only a pod that tolerates that. */
function* candidateNodes(model: Model, preferred = ''): Generator<Node, undefined> {
  const {
    state: { nodes },
    cordoned,
  } = model;
  const first = nodes.get(preferred);
  if (first && !cordoned.has(preferred)) yield first;
  for (const [name, node] of nodes) if (node && node !== first && !cordoned.has(name)) yield node;
  for (const node of [...cordoned].flatMap((name) => nodes.get(name) ?? [])) yield model.asCordoned(node);
}

function siblingNodes(model: Model, set: SetItem, { name }: Candidate): readonly Node[] {
  return model
    .podsOf(set)
    .filter((sibling) => sibling.name !== name && !sibling.hasEnded)
    .flatMap((sibling) => model.state.nodes.get(sibling.node ?? model.assumedNodes.get(sibling) ?? '') ?? []);
}
