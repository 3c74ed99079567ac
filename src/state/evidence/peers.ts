import type { V1Pod, V1PodSpec } from '@kubernetes/client-node';
import { ZONE } from '../../domain/names.ts';
import type { Json } from '../../kube/api/types.ts';
import {
  antiAffinityCovers,
  areAllInTheWay,
  blockingSetting,
  sharesLabel,
} from '../causes/outdatedReasons.ts';
import { parseRejections } from '../causes/schedulerMessage.ts';
import { podsByNode, podsByOrdinal } from '../members/member.ts';
import { isUpdated, targetRevision } from '../members/rollout.ts';
import { sharedHostPort } from '../needs/hostPorts.ts';
import { isUsableNode } from '../needs/usableNodes.ts';
import type { Node, Pod, StatefulSet } from '../objects/objects.ts';
import type { PodEvidence, PortUser, Shortage, VolumeFacts } from '../objects/podEvidence.ts';
import { placementSpec } from '../objects/trim.ts';
import type { StoreView } from '../store/storeView.ts';
import type { Reads } from './reads.ts';
import { listPodsOn } from './room.ts';

// Finds other pods that keep a pod from its node.

/** The number of outdated pods that are compared with a pending one. Each costs a request. */
const MAX_OUTDATED_PEERS = 3;

/**
 * Finds an old pod that keeps this one from a node that it can use. Skips the pods below a partition, which
 * would be re-created with the old template.
 */
export async function findOutdatedPeer(
  reads: Reads,
  pod: Pod,
  { spec = {} }: Json<V1Pod>,
  shortages: readonly Shortage[],
  volumes: readonly VolumeFacts[],
): Promise<PodEvidence['outdatedPeer']> {
  const { store } = reads.session;
  const set = store.set(pod.meta.owner?.uid ?? '');
  const message = pod.conditions.find(({ type }) => type === 'PodScheduled')?.message;
  if (set?.kind !== 'StatefulSet' || !message || !isUpdated(set, pod, store)) return undefined;
  const placement = placementSpec(spec);
  const usable = (store.nodes ?? []).filter((node) => isUsableNode(placement, volumes, node));
  const peers = outdatedPeers(set, store, usable);
  const boundClaims = pod.claims.filter((name) => store.claim(pod.meta.namespace, name)?.volume).length;
  const isInTheWay = (old: Json<V1PodSpec>, node: Node | undefined): boolean => {
    if (node && volumes.length === boundClaims) return antiAffinityCovers(old, node, usable);
    // A volume can tie the pod to nodes that this user can't see.
    return boundClaims === 0 || areAllInTheWay(old, peers.length, message);
  };
  for (const { meta, node } of peers.slice(0, MAX_OUTDATED_PEERS)) {
    const old = (await reads.pod(meta))?.spec;
    const setting = old && blockingSetting(old, spec, message, shortages);
    if (setting && (setting !== 'podAntiAffinity' || isInTheWay(old, node)))
      return { pod: meta.name, setting };
  }
  return undefined;
}

/** Returns the scheduled pods that will be updated. Those on or near the `usable` nodes come first. */
function outdatedPeers(set: StatefulSet, store: StoreView, usable: readonly Node[]) {
  const closeness = (node: Node | undefined): number =>
    node ? Number(usable.includes(node)) + Number(sharesLabel(ZONE, node, usable)) : 0;
  return [...podsByOrdinal(set, store.podsOf(set.meta.uid))]
    .filter(([ordinal, peer]) => peer.nodeName && peer.revision !== targetRevision(set, ordinal))
    .map(([ordinal, { meta, nodeName = '' }]) => ({ ordinal, meta, node: store.node(nodeName) }))
    .sort((a, b) => closeness(b.node) - closeness(a.node) || b.ordinal - a.ordinal);
}

/**
 * Finds a pod that has one of the host ports on the pod's node. For a StatefulSet, that is a usable node,
 * if possible without a sibling. Prefers other workloads, because no change of the set frees their ports.
 */
export async function findPortUser(
  reads: Reads,
  pod: Pod,
  { spec }: Json<V1Pod>,
  volumes: readonly VolumeFacts[],
): Promise<PortUser | undefined> {
  const message = pod.conditions.find(({ type }) => type === 'PodScheduled')?.message ?? '';
  const rejection = parseRejections(message).find(({ cause }) => cause === 'host-port');
  if (!rejection) return undefined;
  const { store } = reads.session;
  const siblings = podsByNode(store.podsOf(pod.meta.owner?.uid ?? '').filter(({ nodeName }) => nodeName));
  if (pod.targetNode === undefined && siblings.size === 0) return undefined;
  const usable = (store.nodes ?? [])
    .filter((node) => isUsableNode(placementSpec(spec), volumes, node))
    .map(({ meta }) => meta.name);
  const [node = ''] = pod.targetNode
    ? [pod.targetNode]
    : [...usable.filter((name) => !siblings.has(name)), ...usable, ...siblings.keys()];
  // With access to one namespace, only siblings can be read.
  const sibling = siblings.get(node);
  const others = (await listPodsOn(reads, node)) ?? [sibling && (await reads.pod(sibling.meta))];
  const users = others.flatMap((other) => (other && asPortUser(other, pod, spec)) ?? []);
  const canBeOwn = pod.targetNode !== undefined || rejection.nodes <= siblings.size;
  return users.find(({ workload }) => workload !== undefined) ?? (canBeOwn ? users[0] : undefined);
}

/** Compares sets by name instead of UID, so that the pods of a deleted predecessor count as the set's own. */
function asPortUser(other: Json<V1Pod>, { meta }: Pod, spec: Json<V1Pod>['spec']): PortUser | undefined {
  const port = sharedHostPort(other.spec, spec);
  if (port === undefined) return undefined;
  const { name = '', ownerReferences: [owner] = [], deletionTimestamp } = other.metadata ?? {};
  const workload = workloadOf(other, meta.namespace);
  const isOwn = workload === meta.owner?.name && owner?.kind === meta.owner.kind;
  return { port, pod: name, workload: isOwn ? undefined : workload, isTerminating: !!deletionTimestamp };
}

/** Returns the name of a pod's set, or else its own. Adds its namespace unless that is `here`. */
function workloadOf({ metadata }: Json<V1Pod>, here: string): string {
  const { name = '', namespace, ownerReferences: [owner] = [] } = metadata ?? {};
  const workload = owner?.kind?.endsWith('Set') ? (owner.name ?? name) : name;
  return namespace === here ? workload : `${namespace}/${workload}`;
}
