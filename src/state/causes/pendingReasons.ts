import * as l10n from '@vscode/l10n';
import { claimObstacle } from '../needs/claims.ts';
import { lastDrainedFirst } from '../needs/usableNodes.ts';
import type { Claim, Pod } from '../objects/objects.ts';
import type { PodEvidence } from '../objects/podEvidence.ts';
import { found } from './cause.ts';
import { LIMITS } from './limits.ts';
import { innermost } from './messages.ts';
import type { Reason } from './reason.ts';
import { schedulingReason, withAddedSelector, withPortUser } from './scheduling.ts';
import { latestWarning, type PodSources, sinceText } from './sources.ts';
import { matchMessage } from './table.ts';

const WAITS_FOR_CLAIM =
  /unbound immediate|binding volumes|waiting for ephemeral volume controller|was not created for pod/;

/** Returns why a pod isn't scheduled. Claims come first: the scheduler reports only that one is unbound. */
export function pendingReasons(pod: Pod, sources: PodSources, now: number): readonly Reason[] {
  const podEvidence = sources.podEvidenceOf?.(pod.meta.uid);
  const condition = pod.conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
  if (condition?.reason === 'SchedulingGated')
    return [found('scheduling-gated', { gate: podEvidence?.gates?.[0] }, condition.message)];
  const message = condition?.message;
  // Without a message, the scheduler has selected a node, and waits for the volumes (WaitForFirstConsumer).
  const waitsForClaim = message === undefined || WAITS_FOR_CLAIM.test(message);
  const waiting = { pod, podEvidence, waitsForClaim, isImmediate: message !== undefined };
  const claims = pod.claims.flatMap((name) => {
    const claim = sources.claim(pod.meta.namespace, name);
    if (!claim) return waitsForClaim ? rejectedClaimReason(name, pod, sources) : [];
    if (isForeign(claim, pod)) return foreignClaimReason(claim, pod, now);
    return claimReason(claim, waiting, sources, now);
  });
  if (message === undefined) return claims.length > 0 ? claims : silentScheduler(pod, podEvidence, now);
  const { hasUnreadVolume, ...pinning } = volumeLimits(pod, sources);
  const scheduler: Reason = { type: 'unschedulable', message, ...pinning };
  if (claims.length > 0) return [...claims, scheduler];
  // Claims are bound a moment before the scheduler tries again.
  if (waitsForClaim && now < pod.meta.created + LIMITS.scheduler) return [];
  if (!podEvidence) return [scheduler];
  const nodes = lastDrainedFirst(pod.meta.created, sources.nodes);
  const explained =
    scaleUp(podEvidence, now) ?? schedulingReason(message, podEvidence, nodes, hasUnreadVolume);
  const reason = withAddedSelector(explained ?? scheduler, pod, podEvidence.addedSelector);
  return [withPortUser(reason, pod, podEvidence.portUser)];
}

/** Returns what is known about the nodes that a pod's volumes allow. A pending claim has no volume yet. */
function volumeLimits({ meta, claims }: Pod, sources: PodSources) {
  const volumes = sources.podEvidenceOf?.(meta.uid)?.volumes ?? [];
  const hasUnreadVolume = claims.some(
    (name) =>
      sources.claim(meta.namespace, name)?.phase !== 'Pending' &&
      !volumes.some(({ claim }) => claim === name),
  );
  const mayBePinned = hasUnreadVolume || volumes.some(({ terms }) => terms);
  return { hasUnreadVolume, ...(mayBePinned && { mayBePinned }) };
}

/** Finds the pod's event about an ephemeral claim that can't be created (pkg/controller/volume/ephemeral). */
function rejectedClaimReason(name: string, pod: Pod, sources: PodSources): readonly Reason[] {
  const failure = latestWarning(
    sources.warningsOf(pod.meta.uid),
    ({ reason, message }) => reason === 'FailedBinding' && message.includes(`create PVC ${name}:`),
  );
  if (!failure) return [];
  const { message } = failure;
  const match = matchMessage('admission', message);
  if (match) return [found(match.cause, match.values, message)];
  return [found('unknown', { message: innermost(message) }, message)];
}

/** A pod uses an ephemeral claim only if it owns it (`VolumeIsForPod` in k8s.io/component-helpers). */
function isForeign({ meta }: Claim, pod: Pod): boolean {
  const isEphemeral = pod.ephemeralClaims?.includes(meta.name) ?? false;
  return isEphemeral && meta.owner?.uid !== pod.meta.uid;
}

function foreignClaimReason(claim: Claim, pod: Pod, now: number): readonly Reason[] {
  const { name, owner, deleting } = claim.meta;
  // A re-created pod has the name of its predecessor, whose ephemeral claims take a moment to go.
  const isOfPredecessor = owner?.kind === 'Pod' && owner.name === pod.meta.name;
  if (isOfPredecessor && now < pod.meta.created + LIMITS.scheduler) return [];
  if (deleting !== undefined) return [{ type: 'claim', name, phase: claim.phase, deleting: true }];
  const evidence = l10n.t("Claim {0} exists, but doesn't belong to pod {1}.", name, pod.meta.name);
  return [found('claim-name-taken', { name }, evidence, { kind: 'PersistentVolumeClaim', name })];
}

function silentScheduler(
  { meta }: Pod,
  podEvidence: PodEvidence | undefined,
  now: number,
): readonly Reason[] {
  if (podEvidence?.schedulerName === undefined || now < meta.created + LIMITS.scheduler) return [];
  return [found('scheduler-silent', { name: podEvidence.schedulerName }, sinceText(meta.created))];
}

/** Cluster Autoscaler and Karpenter report that they add a node for the pod. */
export function scaleUp(podEvidence: PodEvidence, now: number): Reason | undefined {
  const event = podEvidence.progress?.find(
    ({ reason }) => reason === 'TriggeredScaleUp' || reason === 'Nominated',
  );
  return event && now < event.first + LIMITS.newNode ? found('scaling-up', {}, event.message) : undefined;
}

interface Waiting {
  readonly pod: Pod;
  readonly podEvidence: PodEvidence | undefined;
  readonly waitsForClaim: boolean;
  /** Whether the claim must be bound before the scheduler selects a node. */
  readonly isImmediate: boolean;
}

function claimReason(claim: Claim, waiting: Waiting, sources: PodSources, now: number): readonly Reason[] {
  const obstacle = claimObstacle(claim);
  if (obstacle) return [obstacle];
  const { phase, meta } = claim;
  if (phase === 'Bound') return [];
  const failure = latestWarning(sources.warningsOf(meta.uid), () => true);
  if (failure) return [{ type: 'claim', name: meta.name, phase, deleting: false, message: failure.message }];
  return waiting.waitsForClaim ? unboundReason(claim, waiting, now) : [];
}

function unboundReason(
  { meta, storageClass, volume }: Claim,
  { pod, podEvidence, isImmediate }: Waiting,
  now: number,
): readonly Reason[] {
  const object = { kind: 'PersistentVolumeClaim', name: meta.name } as const;
  const since = Math.max(meta.created, pod.meta.created);
  const evidence = `${l10n.t("Claim {0} isn't bound.", meta.name)} ${sinceText(since)}`;
  // Once a default class exists, the API server adds it to the claim. A claim with an empty class can bind
  // only to an existing volume.
  if (isImmediate && !storageClass && volume === undefined && now >= since + LIMITS.binding) {
    const cause = storageClass === undefined ? 'no-default-storage-class' : 'no-matching-volume';
    return [found(cause, {}, evidence, object)];
  }
  const provisioner = podEvidence?.provisioners?.[meta.name];
  if (!provisioner && !isImmediate) return [];
  const provisionerLimit = provisioner?.hasAnswered ? LIMITS.provisioning : LIMITS.provisioner;
  const limit = provisioner ? provisionerLimit : LIMITS.scheduler;
  if (now < since + limit) return [found('provisioning', { claim: meta.name }, evidence, object)];
  if (!provisioner) return [found('claim-unbound', { claim: meta.name }, evidence, object)];
  const values = { name: provisioner.name, ...classWithout(provisioner.name, podEvidence) };
  return [found('provisioner-silent', values, evidence, object)];
}

/** Returns the default class, unless it depends on the same provisioner. */
function classWithout(provisioner: string, { defaultClass }: PodEvidence = {}): { defaultClass?: string } {
  return defaultClass && defaultClass.provisioner !== provisioner ? { defaultClass: defaultClass.name } : {};
}
