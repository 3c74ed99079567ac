import * as l10n from '@vscode/l10n';
import { CORDON_TAINT, ZONE } from '../../domain/names.ts';
import { found } from '../causes/cause.ts';
import type { Reason } from '../causes/reason.ts';
import { reasonText } from '../causes/reasonText.ts';
import { isNodeReady } from '../members/podState.ts';
import type { Node, PlacementSpec } from '../objects/objects.ts';
import type { VolumeFacts } from '../objects/podEvidence.ts';
import { findExclusions, isOutage } from './placement.ts';
import { canReach, guessLocation } from './volumeNodes.ts';

type UsableNodes =
  /** `nodes` is never empty. `evidence` says where a volume is, followed by the scheduler's message. */
  | { readonly type: 'usable'; readonly nodes: readonly Node[]; readonly evidence: string }
  /** `lookUpCause(obstacle)` returns the texts. */
  | { readonly type: 'blocked'; readonly obstacle: Reason };

const CORDON = { key: CORDON_TAINT, value: '', effect: 'NoSchedule' };

/**
 * Returns the nodes that a pod may use: those that reach its volumes, that it selects, and whose taints it
 * tolerates. If there are none, returns the first of these steps that leaves no node. Ignores resources,
 * ports and the affinity to other workloads. The pod doesn't have to exist.
 * @param placement the result of `placementSpec` for the pod's spec
 * @param nodes all nodes of the cluster; must not be empty. The first of equally blocked nodes is named.
 * @param message the scheduler's message for the evidence, or '' if there is none
 * @param isTaken tells whether the anti-affinity to a sibling excludes a node. It must exclude all to count.
 */
export function usableNodes(
  placement: PlacementSpec,
  volumes: readonly VolumeFacts[],
  nodes: readonly Node[],
  message: string,
  isTaken: (node: Node) => boolean = () => false,
): UsableNodes {
  const reachable = nodes.filter((node) => volumes.every(({ terms }) => canReach(node, terms)));
  if (reachable.length === 0) return blockedBy(unreachableVolume(volumes, nodes));

  const exclusions = new Map(reachable.map((node) => [node, exclusionsOn(placement, node)]));
  const selected = reachable.filter((node) => exclusions.get(node)?.every(isTaint));
  const bound = volumes.find(({ terms }) => terms);
  if (selected.length === 0) {
    const selectable = nodes.filter((node) => exclusionsOn(placement, node).every(isTaint));
    if (bound && selectable.length > 0) return blockedBy(excludedVolume(volumes, selectable, message));
    return blockedBy(found('label-missing', { label: unmetLabel([...exclusions.values()]) }, message));
  }

  const evidence = [bound && volumeText(bound), message].filter(Boolean).join(' ');
  const tolerated = selected.filter((node) => exclusions.get(node)?.length === 0);
  if (tolerated.length === 0) return blockedBy(blockedReason(selected, exclusions, volumes, evidence));
  if (!tolerated.every(isTaken)) return { type: 'usable', nodes: tolerated, evidence };
  // If a cordoned or failed node would take the pod, the rule is right.
  const closed = selected.filter((node) => !isTaken(node) && exclusions.get(node)?.every(isTemporary));
  if (closed.length > 0) return blockedBy(blockedReason(closed, exclusions, volumes, evidence));
  return blockedBy(
    found('pod-anti-affinity', { nodes: usableNodesText(tolerated.length, tolerated) }, evidence),
  );
}

/** Names `count` of the usable nodes, such as `2 of 3 usable nodes`. */
export function usableNodesText(count: number, usable: readonly Node[]): string {
  if (usable.length === 1) return usable[0]?.meta.name ?? '';
  if (count >= usable.length) return l10n.t('all {0} usable nodes', usable.length);
  return l10n.t('{0} of {1} usable nodes', count, usable.length);
}

/** Kubernetes sets and removes these taints, as the state of a node changes. */
function isTemporary(reason: Reason): boolean {
  return reason.type === 'taint' && reason.key.startsWith('node.');
}

/** Returns whether a node is one of the {@link usableNodes}. */
export function isUsableNode(placement: PlacementSpec, volumes: readonly VolumeFacts[], node: Node): boolean {
  return volumes.every(({ terms }) => canReach(node, terms)) && exclusionsOn(placement, node).length === 0;
}

export function withoutCordon(node: Node): Node {
  return { ...node, unschedulable: false, taints: node.taints.filter(({ key }) => key !== CORDON_TAINT) };
}

/**
 * Sorts nodes by how likely a pod's predecessor was drained from them. A pod doesn't record that, so the last
 * node that was cordoned before the pod was `created` (ms since 1970) comes first.
 */
export function lastDrainedFirst(created: number, nodes: readonly Node[] = []): readonly Node[] {
  const timeOf = ({ cordonedAt = 0 }: Node): number => (cordonedAt <= created ? cordonedAt : 0);
  return nodes.toSorted((a, b) => timeOf(b) - timeOf(a));
}

/** Returns whether one of the volumes is on a node's own disk. */
export function hasLocalVolume(volumes: readonly Pick<VolumeFacts, 'terms'>[]): boolean {
  return volumes.some(({ terms }) => guessLocation(terms).type === 'node');
}

function blockedBy(obstacle: Reason): UsableNodes {
  return { type: 'blocked', obstacle };
}

function isTaint({ type }: Reason): boolean {
  return type === 'taint';
}

export function exclusionsOn(placement: PlacementSpec, node: Node): readonly Reason[] {
  // The taint follows `unschedulable` with a delay.
  const lacksTaint = node.unschedulable && !node.taints.some(({ key }) => key === CORDON.key);
  return findExclusions(placement, lacksTaint ? { ...node, taints: [...node.taints, CORDON] } : node);
}

const claimOf = ({ claim }: VolumeFacts) => ({ kind: 'PersistentVolumeClaim', name: claim }) as const;

function volumeText(volume: VolumeFacts): string {
  const { type, name } = guessLocation(volume.terms);
  return type === 'node'
    ? l10n.t('Volume {0} of claim {1} is on node {2}.', volume.name, volume.claim, name)
    : l10n.t('Volume {0} of claim {1} is in zone {2}.', volume.name, volume.claim, name);
}

function excludedVolume(
  volumes: readonly VolumeFacts[],
  selectable: readonly Node[],
  message: string,
): Reason {
  const excluded = volumes.find(({ terms }) => !selectable.some((node) => canReach(node, terms)));
  if (!excluded) return volumesApart(volumes);
  const { type, name } = guessLocation(excluded.terms);
  const evidence = `${volumeText(excluded)} ${message}`;
  return found('volume-excluded', { place: `${type} ${name}` }, evidence, claimOf(excluded));
}

function volumesApart(volumes: readonly VolumeFacts[]): Reason {
  const pinned = volumes.filter(({ terms }) => terms);
  return found('volumes-apart', {}, pinned.map(volumeText).join(' '));
}

function unreachableVolume(volumes: readonly VolumeFacts[], nodes: readonly Node[]): Reason {
  const lost = volumes.find(({ terms }) => !nodes.some((node) => canReach(node, terms)));
  if (!lost) return volumesApart(volumes);
  const { type, name } = guessLocation(lost.terms);
  const evidence = `${volumeText(lost)} ${l10n.t('No node matches its node affinity.')}`;
  const places = name.split(', ');
  const location = ({ meta }: Node): string => (type === 'node' ? meta.name : (meta.labels[ZONE] ?? ''));
  const node = nodes.find((candidate) => places.includes(location(candidate)))?.meta.name;
  const csi = lost.isCsi ? 'true' : undefined;
  if (node) return found('volume-label-missing', { node, csi }, evidence, { kind: 'Node', name: node });
  if (type === 'node') return found('volume-node-gone', { node: name }, evidence, claimOf(lost));
  return found('volume-zone-empty', { zone: name }, evidence, claimOf(lost));
}

/** Returns the requirement that the best node doesn't meet, such as `disk=nvme`. */
function unmetLabel(exclusions: readonly (readonly Reason[])[]): string {
  const unmet = exclusions.map((all) => all.filter(({ type }) => type !== 'taint'));
  const [reason] = unmet.reduce((best, next) => (next.length < best.length ? next : best));
  const expression = reason?.type === 'nodeAffinity' ? reason.expression : '';
  const text = reason?.type === 'nodeSelector' ? `${reason.key}=${reason.want}` : expression;
  return text.replace(/^[^/ =]*\//, '') || 'nodeAffinity';
}

/** Names what keeps a pod from its selected nodes. A temporary state is likelier than a deliberate taint. */
function blockedReason(
  nodes: readonly Node[],
  exclusions: ReadonlyMap<Node, readonly Reason[]>,
  volumes: readonly VolumeFacts[],
  evidence: string,
): Reason {
  const taintsOf = (node: Node) => (exclusions.get(node) ?? []).filter((reason) => reason.type === 'taint');
  const rank = (node: Node): number => {
    const lasting = taintsOf(node).filter((taint) => !isTemporary(taint));
    return lasting.length + (lasting.some(({ key }) => key.startsWith('node-role.kubernetes.io/')) ? 10 : 0);
  };
  const node = nodes.reduce((best, next) => (rank(next) < rank(best) ? next : best));
  const { name } = node.meta;
  const object = { kind: 'Node', name } as const;
  const taints = taintsOf(node);
  const lasting = taints.find((taint) => !isTemporary(taint));
  const all = `${l10n.t('Node {0}: {1}.', name, taints.map(reasonText).join(', '))} ${evidence}`;
  if (!lasting && (!isNodeReady(node) || isOutage(taints)))
    return found('node-not-ready', { node: name }, all, object);
  if (!lasting && node.unschedulable)
    return found(
      'node-cordoned',
      { node: name, ...(hasLocalVolume(volumes) && { local: 'true' }) },
      all,
      object,
    );
  const { key = '', value = '' } = lasting ?? taints[0] ?? {};
  const label = [key.slice(key.indexOf('/') + 1), value].filter(Boolean).join('=');
  return found('taint', { taint: label }, all, object);
}
