import * as l10n from '@vscode/l10n';
import { timeText } from '../../base/duration.ts';
import {
  effectiveState,
  failedAt,
  isAvailable,
  isNodeReady,
  isNodeUnreachable,
  isSettling,
  isUnhealthy,
  nodeChangedAt,
  podFailure,
  readySince,
  type StateFacts,
} from '../members/podState.ts';
import { memberKey } from '../members/rejectedPods.ts';
import { isDeparture, isNetworkTaint, isOutage } from '../needs/placement.ts';
import { detectDeparture } from '../objects/departure.ts';
import { networkFault } from '../objects/network.ts';
import type { Pod, SetBase, Warning } from '../objects/objects.ts';
import type { PodEvidence } from '../objects/podEvidence.ts';
import { repairSince } from '../objects/repair.ts';
import { failedAnalysis, found, lookUpCause, matchInnerReason, matchReason } from './cause.ts';
import {
  evictionLoop,
  explainContainer,
  isProbeResult,
  loopingContainer,
  MAX_BACK_OFF,
  type ObservedPod,
  restartLoop,
} from './containerReasons.ts';
import { withCreatedObjects } from './createdObjects.ts';
import { LIMITS } from './limits.ts';
import { withNetworkReason } from './networkReasons.ts';
import { withOutdatedObject } from './outdatedReasons.ts';
import { pendingReasons } from './pendingReasons.ts';
import type { Reason } from './reason.ts';
import { settlingReasons } from './settlingReasons.ts';
import { hasNewVolumes, withOwnSituation, withSpecSituation } from './situation.ts';
import { latestReason, minutesText, type PodSources, sinceText } from './sources.ts';
import { startReasons } from './startReasons.ts';
import { withMistake } from './symptoms.ts';
import { causeTypes } from './table.ts';
import { withVolumeMismatch } from './volumeMismatches.ts';
import { withFirstStart, withLogReason } from './waitReasons.ts';

/** Returns whether the pod was scheduled or became Ready since the warning. Times are whole seconds. */
export function isResolved({ reason, last }: Warning, pod: Pod): boolean {
  // The kubelet complains for as long as a pod is stopped for repair.
  const isInRepair = repairSince(pod.meta.labels) !== undefined;
  if (isInRepair && ['BackOff', 'Failed', 'InspectFailed', 'Unhealthy'].includes(reason)) return true;
  if (reason === 'FailedScheduling' && pod.nodeName !== undefined) return true;
  return last < (readySince(pod) ?? -Infinity) + 1000;
}

/**
 * Returns the state of a pod and the reasons for it, starting with the root cause. `exclusions` lists the
 * reasons why the DaemonSet must not run on the pod's node.
 */
export function explainPod(
  pod: Pod,
  set: Pick<SetBase, 'minReadySeconds' | 'generatedSecret'> | undefined,
  sources: PodSources,
  now: number,
  exclusions: readonly Reason[] = [],
): StateFacts {
  try {
    const facts = analyzePod(pod, set?.minReadySeconds ?? 0, sources, now, exclusions);
    const own = withOwnSituation(pod, withRejection(pod, facts, sources), sources);
    return withSpecSituation(pod, set?.generatedSecret, own);
  } catch (error) {
    return { state: 'notReady', reasons: [failedAnalysis(error)] };
  }
}

/** A controller replaces a pod that the kubelet has rejected, and the next one will be rejected, too. */
function withRejection(pod: Pod, facts: StateFacts, sources: PodSources): StateFacts {
  if (facts.state === 'ready') return facts;
  const rejected = sources.rejectedPod?.(pod.meta.owner?.uid ?? '', memberKey(pod));
  if (rejected?.revision !== pod.revision || isProblem(facts)) return facts;
  return { state: facts.state, reasons: [podFailure(rejected)] };
}

function analyzePod(
  pod: Pod,
  minReadySeconds: number,
  sources: PodSources,
  now: number,
  exclusions: readonly Reason[],
): StateFacts {
  const repair = repairReason(pod);
  if (repair && pod.hasRestoredImage) return { state: 'failing', reasons: [found('repair-undone', {})] };
  if (repair) return { state: 'notReady', reasons: [...nodeReasons(pod, sources), repair] };
  // These taints come and go with the network plugin or the node, and don't make a pod misscheduled.
  const others = exclusions.filter((reason) => !isNetworkTaint(reason) && !isDeparture(reason));
  const podEvidence = sources.podEvidenceOf?.(pod.meta.uid);
  const facts = withMistake(stateOnNode(pod, minReadySeconds, sources, now, others), podEvidence);
  const loop = evictionLoop(pod, sources.evictionsLike?.(pod.meta) ?? NO_WARNINGS, now);
  if (loop) return { ...facts, reasons: [loop, ...facts.reasons] };
  if (facts.state === 'ready')
    return withFailedRead(pod, withLogReason(pod, facts, podEvidence, now), podEvidence, now);
  const leaving = leavingNode(pod, sources, now);
  if (leaving)
    return {
      state: facts.state === 'terminating' ? 'terminating' : 'notReady',
      reasons: [leaving, ...facts.reasons],
    };
  const observed = withNetworkReason(pod, withCreatedObjects(facts, podEvidence, now), sources);
  const logged = withMistake(withLogReason(pod, observed, podEvidence, now), podEvidence);
  const explained = withFirstStart(pod, observed, logged, now);
  const joining = joiningNode(pod, explained, sources, now);
  return joining
    ? { state: 'starting', reasons: [joining] }
    : withFailedRead(pod, explained, podEvidence, now);
}

/** A cause that follows from a lack of evidence isn't known if that evidence couldn't be read. */
function withFailedRead(
  pod: Pod,
  facts: StateFacts,
  podEvidence: PodEvidence | undefined,
  now: number,
): StateFacts {
  const [failed] = Object.entries(podEvidence?.failedReads ?? {});
  if (!failed) return facts;
  const [what, error] = failed;
  const [first, ...others] = facts.reasons;
  const inner = isProblem(facts)
    ? first && isVague(first) && first
    : what === 'events' && longPending(pod, now);
  if (!inner) return facts;
  const { evidence, object } = lookUpCause(inner);
  const failure = found('read-failed', { what, error }, evidence, object);
  return { ...facts, reasons: [{ ...failure, inner }, ...others] };
}

function isVague(reason: Reason): boolean {
  const { cause: code, values } = matchInnerReason(reason);
  return causeTypes[code].isVague === true && values['line'] === undefined;
}

function longPending({ phase, containers, meta }: Pod, now: number): Reason | undefined {
  const isWaiting = phase === 'Pending' && !containers.some(({ state }) => state === 'running');
  if (!isWaiting || now < meta.created + LIMITS.withoutEvents) return undefined;
  const message = l10n.t('Pending for over {0}', minutesText(meta.created, now));
  return found('unknown', { message }, sinceText(meta.created));
}

const NO_WARNINGS: readonly Warning[] = [];

function repairReason({ meta, containers }: Pod): Reason | undefined {
  const since = repairSince(meta.labels);
  if (since === undefined || meta.deleting !== undefined) return undefined;
  const isRunning = containers.some(({ state }) => state === 'running');
  const evidence = l10n.t('Other tools show this pod as failing. Show Pod Logs has its last log.');
  return found(isRunning ? 'repair-stopping' : 'repair', { time: timeText(since, 'short') }, evidence);
}

/** A new node isn't ready until the pods of its network plugin have started. */
function joiningNode(
  pod: Pod,
  { state, reasons }: StateFacts,
  sources: PodSources,
  now: number,
): Reason | undefined {
  const node = sources.node?.(pod.targetNode ?? '');
  if (!node || isNodeReady(node) || now >= node.meta.created + LIMITS.newNode) return undefined;
  if (state === 'failing' || state === 'terminating') return undefined;
  const hasFailed = reasons.some((reason) => reason.type === 'network' && reason.plugin);
  // A pod with a Ready timestamp or a running container proves that the node has worked.
  return hasFailed || pod.phase !== 'Pending' ? undefined : found('node-joining', { node: node.meta.name });
}

/** A node that leaves or restarts on purpose is briefly not ready. A drain leaves only DaemonSet pods. */
function leavingNode(pod: Pod, sources: PodSources, now: number): Reason | undefined {
  const node = sources.node?.(pod.targetNode ?? '');
  if (!node || isNodeReady(node) || networkFault(node) === 'kubelet') return undefined;
  const departure = detectDeparture(node);
  const isExpected =
    departure === 'announced' || (departure === 'cordoned' && pod.meta.owner?.kind === 'DaemonSet');
  const isInTime = now < (nodeChangedAt(node) ?? 0) + LIMITS.leavingNode;
  return isExpected && isInTime ? found('node-leaving', { node: node.meta.name }) : undefined;
}

function stateOnNode(
  pod: Pod,
  minReadySeconds: number,
  sources: PodSources,
  now: number,
  exclusions: readonly Reason[],
): StateFacts {
  const facts = effectiveState(pod, sources.node?.(pod.nodeName ?? ''), now, minReadySeconds);
  if (isAvailable(facts)) {
    return exclusions.length === 0 || isOutage(exclusions)
      ? withLatentProblem(pod, facts, sources, now)
      : { state: 'misscheduled', reasons: [...exclusions, ...facts.reasons] };
  }
  if (isOutage(exclusions)) {
    // The status of a pod on a failed node may be stale. `settling` stays, because it schedules the next
    // update of the row.
    const settling = facts.reasons.filter(({ type }) => type === 'settling');
    return facts.state === 'failing' || facts.state === 'terminating'
      ? { state: facts.state, reasons: causes(pod, facts, sources, now) }
      : { state: 'notReady', reasons: [{ type: 'nodeNotReady' }, ...settling] };
  }
  const reasons = [...exclusions, ...causes(pod, facts, sources, now)];
  if (exclusions.length > 0 && facts.state !== 'terminating') return { state: 'misscheduled', reasons };
  // Maps and groups show only the state, so a pod that won't become available must not look healthy.
  const isStuck = facts.state === 'ready' && reasons[0]?.type !== 'settling';
  return { state: isStuck ? 'notReady' : facts.state, reasons };
}

/** Adds the problem of a pod that is ready for now. */
function withLatentProblem(pod: Pod, facts: StateFacts, sources: PodSources, now: number): StateFacts {
  if (facts.state !== 'ready') return facts;
  const looping = loopingContainer(pod, now);
  if (looping) return { ...facts, reasons: [restartLoop(looping, observePod(pod, sources))] };
  const name = pod.claims.find((claim) => sources.claim(pod.meta.namespace, claim)?.phase === 'Lost');
  return name === undefined
    ? facts
    : { ...facts, reasons: [{ type: 'claim', name, phase: 'Lost', deleting: false }] };
}

/** Returns whether a pod needs attention. A creation, start or deletion in the usual time doesn't. */
export function isProblem({ state, reasons: [first] }: StateFacts): boolean {
  if (first?.type === 'found') return !causeTypes[first.cause].isNormal;
  switch (state) {
    case 'failing':
    case 'notReady':
      return true;
    case 'misscheduled':
      // The pod of a DaemonSet outlasts its node by about a minute.
      return first?.type !== 'nodeGone';
    case 'starting':
      return first !== undefined && first.type !== 'startingUp';
    case 'ready':
      return first !== undefined && first.type !== 'settling';
    case 'pending':
    case 'terminating':
      return first !== undefined;
    case 'missing':
      return first !== undefined && first.type !== 'notObserved' && first.type !== 'setDeleting';
    default:
      return false;
  }
}

/** Returns whether the root cause is a node that has failed. That outranks the problems of single pods. */
export function isNodeFailure({ reasons: [first] }: Pick<StateFacts, 'reasons'>): boolean {
  return first?.type === 'nodeNotReady' || (first?.type === 'found' && first.cause === 'node-not-ready');
}

function observePod(pod: Pod, sources: PodSources): ObservedPod {
  return {
    pod,
    warnings: sources.warningsOf(pod.meta.uid),
    podEvidence: sources.podEvidenceOf?.(pod.meta.uid),
  };
}

function causes(
  pod: Pod,
  { state, reasons }: StateFacts,
  sources: PodSources,
  now: number,
): readonly Reason[] {
  if (state === 'pending')
    return withOutdatedObject(
      pod,
      withVolumeMismatch(pod, pendingReasons(pod, sources, now), sources),
      sources,
    );
  const node = nodeReasons(pod, sources);
  const evidence = observePod(pod, sources);
  const own = withRemediesFirst(reasons.map((reason) => explainContainer(reason, evidence)));
  const probe = (pattern: RegExp): readonly Reason[] =>
    latestReason(evidence.warnings, (event) => isProbeResult(event) && pattern.test(event.message));
  const settling = reasons.find((reason) => reason.type === 'settling');
  if (settling) return [...node, ...settlingReasons(evidence, settling.until, now), settling];
  switch (state) {
    case 'failing':
      // A failing network plugin can make its own node unready. On an unreachable node, the pod's status is
      // stale.
      return isNodeUnreachable(sources.node?.(pod.nodeName ?? '')) ? [...node, ...own] : [...own, ...node];
    case 'terminating':
      return terminationReasons(evidence, node, now);
    case 'starting':
      return [...node, ...startingReasons(evidence, own, probe(/^(?!Liveness probe errored)/), sources, now)];
    default:
      // The last exit explains more than a probe that fails while the container starts again.
      return hasExited(own) && !hasOutlastedExit(evidence)
        ? [...node, ...own, ...probe(/^Readiness/)]
        : [...node, ...probe(/^(?!Liveness)/), ...own];
  }
}

/** Takes the reasons of each container. One that fails for no known reason often depends on another. */
function withRemediesFirst(containers: readonly (readonly Reason[])[]): readonly Reason[] {
  const haveExited = containers.length > 1 && containers.every(hasExited);
  const rank = ([first]: readonly Reason[]): number =>
    Number(!first || lookUpCause(first).hasNoRemedy === true);
  return (haveExited ? containers.toSorted((a, b) => rank(a) - rank(b)) : containers).flat();
}

const hasExited = (reasons: readonly Reason[]): boolean =>
  reasons.some((reason) => reason.type === 'container' && reason.ended);

/** Returns whether the readiness probe still fails, although this run is much longer than the last one. */
function hasOutlastedExit({ pod, warnings }: ObservedPod): boolean {
  const limits = pod.containers.flatMap(({ lastFinished, lastStarted, lastReason }) => {
    if (lastFinished === undefined) return [];
    // After a reboot of the node, the reason is Unknown.
    if (lastReason === 'Unknown') return lastFinished;
    const lasted = Math.min(lastFinished - (lastStarted ?? 0), LIMITS.restartLoop);
    return lastFinished + MAX_BACK_OFF + 2 * lasted + 60_000;
  });
  return warnings
    .filter(isProbeResult)
    .some(({ message, last }) => message.startsWith('Readiness') && last > Math.max(...limits));
}

/** A start script may still be creating users during the first few rejections. */
const TOLERATED_REJECTIONS = 5;

/** Returns whether a probe's latest failure is a login that keeps being rejected. Waiting won't help. */
function keepsRejectingLogin(pod: Pod, [failure]: readonly Reason[], warnings: readonly Warning[]): boolean {
  if (failure?.type !== 'event' || matchReason(failure).cause !== 'login-rejected') return false;
  const lastExit = Math.max(...pod.containers.map(({ lastFinished = 0 }) => lastFinished));
  return warnings.some(
    ({ message, count, last }) =>
      message === failure.message && count > TOLERATED_REJECTIONS && last > lastExit,
  );
}

/** Returns whether the kubelet can't even run a probe that the pod needs to become ready. */
function cannotRunProbe([failure]: readonly Reason[]): boolean {
  const { probe, program, portName } = failure ? matchReason(failure).values : {};
  return probe !== 'Liveness' && (program ?? portName) !== undefined;
}

/** Probes may fail while a program is starting, so their failure then comes last. */
function startingReasons(
  { pod, warnings, podEvidence }: ObservedPod,
  own: readonly Reason[],
  probe: readonly Reason[],
  sources: PodSources,
  now: number,
): readonly Reason[] {
  if (cannotRunProbe(probe) && !hasExited(own)) return [...probe, ...own];
  // On a new volume, the start script sets the password only at its end.
  const isFirstStart = own.some(({ type }) => type === 'startingUp') && hasNewVolumes(pod, sources);
  if (!isFirstStart && keepsRejectingLogin(pod, probe, warnings)) return [...probe, ...own];
  if (pod.phase !== 'Pending' || hasExited(own)) return [...own, ...probe];
  const stuck = startReasons(pod, warnings, podEvidence, now);
  // The other containers wait for the startup probe of a sidecar.
  const isSidecarSlow =
    stuck.length > 0 &&
    pod.containers.some(({ sidecar, state, ready }) => sidecar && state === 'running' && !ready);
  return [...(isSidecarSlow ? probe : []), ...stuck, ...own];
}

function terminationReasons(
  { pod, warnings, podEvidence }: ObservedPod,
  node: readonly Reason[],
  now: number,
): readonly Reason[] {
  const { graceEnd = Infinity, finalizers: [finalizer] = [] } = pod.deletion ?? {};
  const since = pod.meta.deleting ?? now;
  const hasStopped = !pod.containers.some(({ state }) => state === 'running') || graceEnd === since;
  if (finalizer !== undefined && now >= graceEnd + LIMITS.finalizer && (hasStopped || node.length === 0)) {
    const evidence = `finalizers: ${pod.deletion?.finalizers.join(', ')}. ${sinceText(since)}`;
    return [found('finalizer', { name: finalizer }, evidence), ...node];
  }
  if (node.length > 0) return node;
  if (now < graceEnd + LIMITS.termination) return shutdownReasons(pod, podEvidence, now);
  const slow = found('termination-slow', { time: minutesText(since, now) }, sinceText(since));
  return [...latestReason(warnings, ({ reason }) => reason === 'FailedKillPod'), slow];
}

/** The kubelet reports nothing while a preStop hook runs. */
function shutdownReasons(pod: Pod, podEvidence: PodEvidence | undefined, now: number): readonly Reason[] {
  const since = pod.meta.deleting ?? now;
  if (!pod.deletion || now < since + LIMITS.shutdown) return [];
  const hasHook = pod.containers.some(
    ({ name, state }) => state === 'running' && podEvidence?.checks?.[name]?.hasPreStop,
  );
  const evidence = l10n.t('The grace period ends at {0}.', timeText(pod.deletion.graceEnd, 'short'));
  return [found(hasHook ? 'prestop-slow' : 'stopping', { time: minutesText(since, now) }, evidence)];
}

/** Returns whether events, the log or other objects can tell more about a pod. */
export function needsEvidence({ state, reasons }: StateFacts): boolean {
  const facts = { state, reasons };
  if (state === 'starting' || state === 'notReady' || isSettling(facts)) return !isAvailable(facts);
  if (state === 'failing') return reasons.some(({ type }) => type === 'container');
  return state === 'pending' || reasons.some(({ type }) => type === 'found' || type === 'event');
}

/**
 * Returns the evidence about a member that any window would read now. The store also keeps evidence from a
 * pod's earlier states, which a new window lacks.
 */
export function currentEvidence(
  member: StateFacts & { readonly pod?: Pod },
  sources: Pick<PodSources, 'podEvidenceOf'>,
): PodEvidence | undefined {
  const isCurrent = needsEvidence(member) && !isNodeFailure(member);
  return member.pod && isCurrent ? sources.podEvidenceOf?.(member.pod.meta.uid) : undefined;
}

function nodeReasons(pod: Pod, sources: PodSources): readonly Reason[] {
  if (pod.nodeName === undefined) return [];
  if (!sources.node) return unreadNodeReasons(pod, pod.nodeName, sources.warningsOf(pod.meta.uid));
  const node = sources.node(pod.nodeName);
  if (!node) return [{ type: 'nodeGone' }];
  return isNodeReady(node) ? [] : [{ type: 'nodeNotReady', node: pod.nodeName }];
}

/**
 * When a node fails, its controller marks the pods as not ready, and sends an event. Unlike the kubelet, it
 * gives no reason, and leaves the containers ready. The event alone proves nothing: it outlasts the outage.
 */
function unreadNodeReasons(pod: Pod, node: string, warnings: readonly Warning[]): readonly Reason[] {
  const ready = pod.conditions.find(({ type }) => type === 'Ready');
  const isMarked = ready?.status === 'False' && !ready.message && !pod.containers.some(isUnhealthy);
  if (pod.phase !== 'Running' || !isMarked) return [];
  if (warnings.some(({ reason, last }) => reason === 'NodeNotReady' && last >= failedAt(pod) - 1000))
    return [{ type: 'nodeNotReady', node }];
  return pod.meta.deleting === undefined ? [found('node-suspected', { node }, sinceText(failedAt(pod)))] : [];
}

/**
 * Finds a claim that is being deleted while one of the pods keeps it alive. Unscheduled pods don't protect
 * their claims, and it's too late to warn about terminating pods. Ephemeral claims go with their pod anyway.
 */
export function terminatingClaim(
  members: readonly { readonly pod?: Pod | undefined }[],
  sources: Pick<PodSources, 'claim'>,
): { readonly terminatingClaim?: string } {
  for (const { pod } of members) {
    if (pod?.nodeName === undefined || pod.meta.deleting !== undefined) continue;
    const name = pod.claims.find(
      (claim) =>
        sources.claim(pod.meta.namespace, claim)?.meta.deleting !== undefined &&
        !pod.ephemeralClaims?.includes(claim),
    );
    if (name !== undefined) return { terminatingClaim: name };
  }
  return {};
}
