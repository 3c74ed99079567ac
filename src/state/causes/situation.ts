// What the other pods of a set, and a pod's own history, mean for the advice about it.
import { trimEnd } from '../../base/text.ts';
import type { MemberStatus } from '../members/memberStatus.ts';
import { failedAt, type StateFacts } from '../members/podState.ts';
import type { Pod } from '../objects/objects.ts';
import type { PodEvidence } from '../objects/podEvidence.ts';
import { matchInnerReason, objectOf } from './cause.ts';
import type { Situation } from './causeType.ts';
import type { Reason } from './reason.ts';
import type { PodSources } from './sources.ts';
import { causeTypes } from './table.ts';

type Peer = MemberStatus & { readonly name: string };

/** A controller creates a pod right after its claims. Times (ms) are rounded to seconds. */
const CLAIM_LEAD = 2_000;
/** How soon (ms) after scheduling the kubelet first reports that a pod isn't ready. */
const FIRST_STATUS = 30_000;
/** Matching messages is slow, and a set can have thousands of pods. */
const MAX_PEERS = 20;

/** Returns whether none of a pod's claims can have data of an earlier pod. */
export function hasNewVolumes({ meta, claims }: Pod, sources: Pick<PodSources, 'claim'>): boolean {
  return claims.every((name) => {
    const created = sources.claim(meta.namespace, name)?.meta.created;
    return created !== undefined && created >= meta.created - CLAIM_LEAD;
  });
}

export function hasNeverBeenReady(pod: Pod): boolean {
  const conditionOf = (wanted: string) => pod.conditions.find(({ type }) => type === wanted);
  const scheduled = conditionOf('PodScheduled')?.since ?? pod.meta.created;
  return conditionOf('Ready')?.status !== 'True' && failedAt(pod) <= scheduled + FIRST_STATUS;
}

/** Returns the probe, `startup` or `liveness`, that has killed a container before its pod was ever ready. */
export function firstStartKiller(
  pod: Pod,
  name: string | undefined,
  sources: PodSources,
): string | undefined {
  if (!hasNeverBeenReady(pod) || !hasNewVolumes(pod, sources)) return undefined;
  const events = sources.podEvidenceOf?.(pod.meta.uid)?.progress ?? [];
  const kills = events
    .filter(({ reason, message }) => reason === 'Killing' && message.startsWith(`Container ${name} `))
    .toSorted((a, b) => a.meta.created - b.meta.created);
  return kills.map(({ message }) => /failed (startup|liveness) probe/.exec(message)?.[1]).find(Boolean);
}

/** The labels of nodes that can't run DaemonSets. */
const VIRTUAL_NODES = { 'eks.amazonaws.com/compute-type': 'fargate', type: 'virtual-kubelet' };

/** Adds to all causes of a pod what the specs say, even before the pod is investigated. */
export function withSpecSituation(
  { hostNetwork }: Pod,
  generatedSecret: string | undefined,
  facts: StateFacts,
): StateFacts {
  if (!hostNetwork && generatedSecret === undefined) return facts;
  const situation = {
    ...(hostNetwork && { hasHostNetwork: true }),
    ...(generatedSecret && { generatedSecret }),
  };
  const reasons = facts.reasons.map((reason) => ({
    ...reason,
    situation: { ...reason.situation, ...situation },
  }));
  return { ...facts, reasons };
}

/** Adds to the root cause of an investigated pod what its node or its volumes mean for the remedy. */
export function withOwnSituation(pod: Pod, facts: StateFacts, sources: PodSources): StateFacts {
  const podEvidence = sources.podEvidenceOf?.(pod.meta.uid);
  const [first, ...others] = facts.reasons;
  if (!podEvidence || !first) return facts;
  const situation =
    facts.state === 'pending' ? nodeSituation(pod, sources) : mountSituation(first, podEvidence);
  return situation ? { ...facts, reasons: [{ ...first, situation }, ...others] } : facts;
}

function nodeSituation({ meta, targetNode = '' }: Pod, sources: PodSources): Situation | undefined {
  if (meta.owner?.kind !== 'DaemonSet') return undefined;
  const labels = sources.node?.(targetNode)?.meta.labels ?? {};
  const label = Object.entries(VIRTUAL_NODES).find(([key, value]) => labels[key] === value);
  return { isTiedToNode: true, virtualNodeLabel: label?.join('=') };
}

function mountSituation(reason: Reason, { checks }: PodEvidence): Situation | undefined {
  const { mounts = [] } = checks?.[objectOf(reason)?.name ?? ''] ?? {};
  const file = matchInnerReason(reason).values['path'];
  const [mount] = mounts
    .filter(({ path }) => file && `${file}/`.startsWith(`${trimEnd(path, '/')}/`))
    .sort((a, b) => b.path.length - a.path.length);
  return mount && { mount };
}

/** Adds the situation to the root cause of each pod of a StatefulSet that has been investigated. */
export function withSituations<M extends Peer>(
  members: readonly M[],
  sources: PodSources,
  evidenceOf: (member: M) => PodEvidence | undefined,
): readonly M[] {
  const isInvestigated = (member: M): boolean =>
    member.reasons.length > 0 && evidenceOf(member) !== undefined;
  if (!members.some(isInvestigated)) return members;
  const down = members
    .filter(isDown)
    .slice(0, MAX_PEERS)
    .filter((member) => !mayWaitForPeers(member));
  const ready = new Set(members.flatMap(({ state, pod }) => (state === 'ready' && pod ? pod.revision : [])));
  return members.map((member) => {
    const {
      pod,
      reasons: [first, ...others],
    } = member;
    if (!pod || !first || !isInvestigated(member)) return member;
    const downPeer = down.find((peer) => peer !== member)?.name;
    // Without a claim, the data can be on the node and have any age.
    const container = pod.claims.length > 0 ? objectOf(first)?.name : undefined;
    const killedBy = container && firstStartKiller(pod, container, sources);
    const hasReadyPeer = member.state !== 'ready' && ready.has(pod.revision);
    if (!downPeer && !killedBy && !hasReadyPeer) return member;
    const situation: Situation = { ...first.situation, downPeer, killedBy, hasReadyPeer };
    return { ...member, reasons: [{ ...first, situation }, ...others] };
  });
}

/** Returns whether a member's program doesn't run. One that OrderedReady holds back can't be brought back. */
function isDown({ state, reasons: [first] }: Peer): boolean {
  if (['failing', 'pending', 'missing', 'terminating'].includes(state)) return true;
  if (first?.type === 'found') return first.cause === 'repair';
  return first?.type === 'nodeNotReady' || first?.type === 'nodeGone';
}

function mayWaitForPeers({ reasons: [first] }: Peer): boolean {
  return first !== undefined && causeTypes[matchInnerReason(first).cause].needsPeers === true;
}
