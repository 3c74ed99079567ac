import { addTo } from '../../base/multiMap.ts';
import { claimBase, parseOrdinal, podName } from '../../domain/names.ts';
import { currentEvidence, explainPod } from '../causes/podReasons.ts';
import type { Reason } from '../causes/reason.ts';
import { withSituations } from '../causes/situation.ts';
import { deadlockReason } from '../causes/waitReasons.ts';
import type { Claim, Pod, StatefulSet } from '../objects/objects.ts';
import type { StoreView } from '../store/storeView.ts';
import { podsByOrdinal } from './member.ts';
import { type MemberSources, type MemberStatus, missingPod } from './memberStatus.ts';
import { isAvailable, isSettling, type StateFacts } from './podState.ts';

/** Further ordinals are listed only if they have a pod. The API server accepts two billion replicas. */
const MAX_ORDINALS = 10_000;

export interface OrdinalMember extends MemberStatus {
  readonly ordinal: number;
  readonly name: string;
}

export interface OrdinalMembers {
  /** The ordinals of the set, ascending. See {@link MAX_ORDINALS}. */
  readonly ordinals: readonly OrdinalMember[];
  /** The pods whose ordinals are outside the set's range, in ascending order. */
  readonly leftovers: readonly OrdinalMember[];
  /** The claims of out-of-range ordinals that no pod of this set uses. Other pods may use them. */
  readonly retained: readonly Claim[];
}

interface OrdinalSources extends MemberSources {
  /** Claims created from the set's templates, including those whose ordinals are out of range. */
  readonly claims: readonly Claim[];
}

/**
 * Returns the state of each ordinal. Like the controller
 * (pkg/controller/statefulset/stateful_set_control.go), it expects pods to be created in ascending order.
 * With OrderedReady, a pod is created only after all lower ones are available. With Recreate, it is created
 * only after all outdated pods are gone.
 */
export function ordinalMembers(set: StatefulSet, sources: OrdinalSources, now: number): OrdinalMembers {
  const byOrdinal = podsByOrdinal(set, sources.pods);
  const inRange: OrdinalMember[] = [];
  const terminating = terminatingClaims(set, sources.claims);
  const outdated = lastOutdatedPod(set, byOrdinal, sources, now);
  const isOrdered = set.podManagementPolicy !== 'Parallel';
  let blocker: OrdinalMember | undefined;
  for (const ordinal of listedOrdinals(set, byOrdinal.keys())) {
    const name = podName(set.meta.name, ordinal);
    const pod = byOrdinal.get(ordinal);
    const awaited = outdated ?? (isOrdered ? blocker : undefined);
    const facts = pod
      ? explainPod(pod, set, sources, now)
      : vacant(set, ordinal, awaited, sources, terminating.get(ordinal));
    const member: OrdinalMember = { ordinal, name, ...facts, ...(pod ? { pod } : {}) };
    if (!isAvailable(member)) blocker ??= member;
    inRange.push(member);
  }
  if (blocker) inRange[inRange.indexOf(blocker)] = withDeadlock(blocker, inRange, sources);
  const leftovers = [...byOrdinal]
    .filter(([ordinal]) => !isInRange(set, ordinal))
    .sort(([a], [b]) => a - b)
    .map(([ordinal, pod]) => ({
      ordinal,
      name: pod.meta.name,
      pod,
      ...explainPod(pod, set, sources, now),
    }));
  const ordinals = withSituations(inRange, sources, (member) => currentEvidence(member, sources));
  return { ordinals, leftovers, retained: retained(set, sources) };
}

/** The pod for which the controller waits before it creates another one. */
type AwaitedPod = Pick<OrdinalMember, 'name' | 'state' | 'reasons'>;

/** Returns the highest pod that the strategy Recreate has yet to remove (`recreateDeleteAndWait`). */
function lastOutdatedPod(
  set: StatefulSet,
  byOrdinal: ReadonlyMap<number, Pod>,
  sources: OrdinalSources,
  now: number,
): AwaitedPod | undefined {
  if (set.updateStrategy !== 'Recreate') return undefined;
  const outdated = [...byOrdinal].filter(([, pod]) => pod.revision !== set.status.updateRevision);
  const [, pod] = outdated.sort(([a], [b]) => a - b).at(-1) ?? [];
  return pod && { name: pod.meta.name, ...explainPod(pod, set, sources, now) };
}

function withDeadlock(
  blocker: OrdinalMember,
  all: readonly OrdinalMember[],
  sources: OrdinalSources,
): OrdinalMember {
  const heldBack = all.filter(({ state }) => state === 'waiting').map(({ name }) => name);
  const deadlock =
    blocker.pod && deadlockReason(blocker, heldBack, sources.podEvidenceOf?.(blocker.pod.meta.uid));
  return deadlock ? { ...blocker, reasons: [deadlock, ...blocker.reasons] } : blocker;
}

function listedOrdinals(set: StatefulSet, existing: Iterable<number>): readonly number[] {
  const first = Array.from({ length: Math.min(set.replicas, MAX_ORDINALS) }, (_, i) => set.start + i);
  const later = [...existing].filter(
    (ordinal) => ordinal >= set.start + MAX_ORDINALS && isInRange(set, ordinal),
  );
  return first.concat(later.sort((a, b) => a - b));
}

export function isInRange(set: StatefulSet, ordinal: number): boolean {
  return ordinal >= set.start && ordinal < set.start + set.replicas;
}

/** Returns whether a pod's ordinal is outside the range of its StatefulSet. */
export function isLeftover({ meta }: Pod, view: StoreView): boolean {
  const set = view.set(meta.owner?.uid ?? '');
  return set?.kind === 'StatefulSet' && !isInRange(set, parseOrdinal(set.meta.name, meta.name) ?? -1);
}

function vacant(
  set: StatefulSet,
  ordinal: number,
  awaited: AwaitedPod | undefined,
  sources: OrdinalSources,
  reasons: readonly Reason[] = [],
): StateFacts {
  if (sources.unlisted) return { state: sources.unlisted, reasons: [] };
  if (set.meta.deleting !== undefined) return { state: 'missing', reasons: [{ type: 'setDeleting' }] };
  if (awaited) {
    const reason: Reason = { type: 'waitsForOrdinal', pod: awaited.name, state: awaited.state };
    return { state: 'waiting', reasons: [isSettling(awaited) ? { ...reason, isSettling: true } : reason] };
  }
  return missingPod(set, podName(set.meta.name, ordinal), sources, reasons);
}

/** Returns the claims that keep pods from being created, by ordinal. */
function terminatingClaims(
  set: StatefulSet,
  claims: readonly Claim[],
): ReadonlyMap<number, readonly Reason[]> {
  const reasons = new Map<number, Reason[]>();
  const terminating = claims.filter(({ meta }) => meta.deleting !== undefined);
  for (const template of set.claimTemplates) {
    for (const { meta, phase } of terminating) {
      const ordinal = parseOrdinal(claimBase(template.name, set.meta.name), meta.name);
      if (ordinal !== undefined)
        addTo(reasons, ordinal, { type: 'claim', name: meta.name, phase, deleting: true });
    }
  }
  return reasons;
}

function retained(set: StatefulSet, sources: OrdinalSources): readonly Claim[] {
  // The pods of a set that a copy has stopped will need their claims again.
  if (set.stoppedBy) return [];
  const used = new Set(sources.pods.flatMap((pod) => pod.claims));
  const found: { readonly claim: Claim; readonly ordinal: number }[] = [];
  const bases = set.claimTemplates.map((template) => claimBase(template.name, set.meta.name));
  for (const claim of sources.claims) {
    if (claim.restoreMark && set.replicas === 0) continue;
    for (const base of bases) {
      const ordinal = parseOrdinal(base, claim.meta.name);
      if (ordinal === undefined || isInRange(set, ordinal) || used.has(claim.meta.name)) continue;
      found.push({ claim, ordinal });
    }
  }
  found.sort((a, b) => a.ordinal - b.ordinal || (a.claim.meta.name < b.claim.meta.name ? -1 : 1));
  return found.map(({ claim }) => claim);
}
