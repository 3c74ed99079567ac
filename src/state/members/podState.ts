import { detectRole, type Role } from '../../domain/podLabels.ts';
import { LIMITS } from '../causes/limits.ts';
import type { ContainerReason, Reason } from '../causes/reason.ts';
import type { ContainerFacts, Node, Pod, PortFacts } from '../objects/objects.ts';
import { isTrue, type PodStatus, podStatus, terminationReason } from '../objects/podStatus.ts';
import { type ClusterRef, type PodRef, podRef } from '../objects/refs.ts';
import { repairSince } from '../objects/repair.ts';
import type { MemberState } from './memberState.ts';

/** A state and the reasons for it. The root cause comes first. */
export interface StateFacts {
  readonly state: MemberState;
  readonly reasons: readonly Reason[];
}

/** The waiting reasons that containers report during a normal start. */
export const NORMAL_WAITS = new Set(['ContainerCreating', 'PodInitializing']);

/** The kubelet may report a pod as Ready for this long (ms) after one of its containers exited. */
const STATUS_DELAY = 10_000;

/** Readiness probes are expected to fail for at least this long (ms) after a container was started. */
export const STARTUP = 30_000;

const READY: StateFacts = { state: 'ready', reasons: [] };
const STRANDED: StateFacts = { state: 'notReady', reasons: [{ type: 'nodeNotReady', isAvailable: true }] };

/**
 * Returns the state of a pod according to its own status. For `minReadySeconds`, a ready pod has the reason
 * `settling`. `now` is in ms since 1970.
 */
export function podState(pod: Pod, now: number, minReadySeconds: number): StateFacts {
  if (pod.meta.deleting !== undefined) return { state: 'terminating', reasons: [] };
  if (pod.phase === 'Failed' || pod.phase === 'Succeeded')
    return { state: 'failing', reasons: [podFailure(pod)] };
  if (pod.phase === 'Running' && isTrue(pod, 'Ready')) return readyState(pod, now, minReadySeconds);
  if (pod.nodeName === undefined) return { state: 'pending', reasons: [] };
  const failures = pod.containers.flatMap((container) =>
    isRetrying(container, now) ? previousExit(container) : containerFailure(container),
  );
  if (failures.length > 0) return { state: 'failing', reasons: failures };
  const until = startupEnd(pod);
  const startingUp: readonly Reason[] =
    pod.phase === 'Running' && now < until ? [{ type: 'startingUp', until }] : [];
  if (pod.phase === 'Pending' || pod.containers.some(isStarting)) {
    const crashes = pod.containers.flatMap(previousCrash);
    return { state: 'starting', reasons: crashes.length > 0 ? crashes : startingUp };
  }
  return startingUp.length > 0
    ? { state: 'starting', reasons: startingUp }
    : { state: 'notReady', reasons: unready(pod) };
}

/** Returns whether an init container runs again after a failure, and not yet much longer than last time. */
function isRetrying(container: ContainerFacts, now: number): boolean {
  const { init, sidecar, state, restarts, startedAt = now, lastExitCode = 0, lastReason } = container;
  // After a reboot of the node, the reason is Unknown.
  if (!init || sidecar || state !== 'running' || lastExitCode === 0 || lastReason === 'Unknown') return false;
  return now < startedAt + 2 * lastRunLength(container) + restarts * 60_000;
}

/** In ms, or 0 if it is unknown. */
function lastRunLength({ lastFinished = 0, lastStarted = lastFinished }: ContainerFacts): number {
  return lastFinished - lastStarted;
}

/** Returns whether a container runs again after its first exit, or after the end of a long run. */
export function hasCrashedOnce(container: ContainerFacts): boolean {
  const { state, restarts } = container;
  return state === 'running' && (restarts === 1 || lastRunLength(container) >= LIMITS.restartLoop);
}

function readyState(pod: Pod, now: number, minReadySeconds: number): StateFacts {
  if (minReadySeconds === 0) return READY;
  const since = readySince(pod);
  // Like IsPodAvailable in pkg/api/v1/pod/util.go.
  if (since === undefined) return { state: 'notReady', reasons: [] };
  const until = since + minReadySeconds * 1000;
  return until <= now ? READY : { state: 'ready', reasons: [{ type: 'settling', until }] };
}

/** Returns when the pod became Ready (ms since 1970), or undefined if it isn't Ready. */
export function readySince(pod: Pod): number | undefined {
  return pod.conditions.find((c) => c.type === 'Ready' && c.status === 'True')?.since;
}

export function podFailure(pod: Pod): Reason {
  const reason = pod.reason ?? podStatus(pod).status;
  return { type: 'failed', reason, ...(pod.message ? { message: pod.message } : {}) };
}

/** Returns why a container can't start or keeps crashing. Empty if it is running or starting normally. */
export function containerFailure(container: ContainerFacts): readonly Reason[] {
  const { reason, exitCode } = container;
  if (container.state === 'waiting' && reason && !NORMAL_WAITS.has(reason)) {
    const crashed = reason === 'CrashLoopBackOff' ? lastRun(container) : {};
    return [{ ...containerReason(container, reason), ...crashed }];
  }
  if (
    container.state === 'terminated' &&
    exitCode !== undefined &&
    (exitCode !== 0 || (!container.init && container.restarts > 0))
  ) {
    const ended = { reason: terminationReason(container), exitCode, ...messageOf(container.message) };
    return [{ ...containerReason(container, ended.reason), ended }];
  }
  return [];
}

function containerReason(container: ContainerFacts, reason: string): ContainerReason {
  const { name, message, resources, lastReason } = container;
  const isOomKilled = [container.reason, lastReason].includes('OOMKilled');
  const memoryLimit = isOomKilled ? resources?.limits?.memory : undefined;
  return {
    type: 'container',
    name,
    reason,
    ...messageOf(message),
    ...(container.init && !container.sidecar ? { init: true } : {}),
    ...(memoryLimit ? { memoryLimit } : {}),
  };
}

function messageOf(message: string | undefined): { readonly message?: string } {
  return message ? { message } : {};
}

function lastRun({ lastReason, lastExitCode, lastMessage }: ContainerFacts): Pick<ContainerReason, 'ended'> {
  if (lastExitCode === undefined) return {};
  return { ended: { reason: lastReason ?? 'Error', exitCode: lastExitCode, ...messageOf(lastMessage) } };
}

/** Returns when probes should have succeeded (ms since 1970), or 0 if a container has restarted. */
function startupEnd(pod: Pod): number {
  if (pod.containers.some(({ restarts, init, sidecar }) => restarts > 0 && (!init || sidecar))) return 0;
  return Math.max(probedAt(pod), ...pod.containers.map(({ startedAt = -STARTUP }) => startedAt + STARTUP));
}

/** Returns when the probes of all unready containers reach their `failureThreshold` (ms since 1970). */
function probedAt({ containers }: Pod): number {
  return Math.max(0, ...containers.map((container) => container.probedAt ?? 0));
}

/** Returns whether a running container hasn't passed its startup or readiness probe. */
export function hasPendingProbe({ containers }: Pod): boolean {
  return containers.some(({ probedFrom }) => probedFrom !== undefined);
}

/** Returns the last exit of a container that is running again. */
export function previousExit(container: ContainerFacts): Reason {
  return { ...containerReason(container, containerStatus(container)), ...lastRun(container) };
}

function previousCrash(container: ContainerFacts): readonly Reason[] {
  const { started, lastExitCode, init, restarts } = container;
  // A program can exit with 0 after a failed startup probe.
  const crashed = !started && lastExitCode !== undefined && (lastExitCode !== 0 || (!init && restarts > 1));
  return crashed && !(init && container.exitCode === 0) ? [previousExit(container)] : [];
}

function isStarting(container: ContainerFacts): boolean {
  if (container.init && !container.sidecar) return false;
  return container.state === 'running' ? !container.started : container.state !== 'terminated';
}

function unready(pod: Pod): readonly Reason[] {
  const ready = pod.conditions.find((c) => c.type === 'Ready');
  const containers = pod.containers.filter(isUnhealthy);
  if (containers.length > 0) {
    return containers.map((c) => {
      // Ignore the last exit if the pod has been ready since then.
      const restarted = (c.lastFinished ?? 0) + STATUS_DELAY >= (ready?.since ?? Infinity);
      return { ...containerReason(c, containerStatus(c)), ...(restarted ? lastRun(c) : {}) };
    });
  }
  // All containers are ready, so a readiness gate is the cause.
  return ready?.message
    ? [{ type: 'event', reason: ready.reason ?? 'NotReady', message: ready.message }]
    : [];
}

export function isUnhealthy(container: ContainerFacts): boolean {
  if (container.state === 'absent') return false;
  if (container.init && !container.sidecar) return containerFailure(container).length > 0;
  return !container.ready;
}

export interface UnhealthyContainer {
  readonly name: string;
  readonly status: string;
  /** Why the container is failing. Absent if it is running but not ready. */
  readonly cause?: Reason;
  readonly restarts: number;
}

export function unhealthyContainers({ containers }: Pod): readonly UnhealthyContainer[] {
  return containers.filter(isUnhealthy).map((container) => ({
    name: container.name,
    status: containerStatus(container),
    cause: containerFailure(container)[0],
    restarts: container.restarts,
  }));
}

/** Returns the state of a container as kubectl shows it. */
export function containerStatus(container: ContainerFacts): string {
  switch (container.state) {
    case 'running':
      return container.ready ? 'Running' : 'NotReady';
    case 'terminated':
      return terminationReason(container);
    case 'waiting':
      return container.reason ?? 'Waiting';
    case 'unknown':
    case 'absent':
      return 'Unknown';
  }
}

export function isNodeReady(node: Node): boolean {
  return node.conditions.some((c) => c.type === 'Ready' && c.status === 'True');
}

/** Returns whether a node's kubelet has stopped reporting. */
export function isNodeUnreachable(node: Node | undefined): boolean {
  return node?.conditions.some((c) => c.type === 'Ready' && c.status === 'Unknown') ?? false;
}

/**
 * Like {@link podState}, but no pod is ready on a failed node. The node lifecycle controller marks pods as
 * not ready when their node becomes unreachable. If the kubelet reports the failure itself, they can stay
 * Ready until they are evicted.
 */
export function effectiveState(
  pod: Pod,
  node: Node | undefined,
  now: number,
  minReadySeconds: number,
): StateFacts {
  const facts = podState(pod, now, minReadySeconds);
  if (facts.state !== 'ready' || !node || isNodeReady(node)) return facts;
  if (isSettling(facts)) return { ...facts, state: 'notReady' };
  // The rows of a DaemonSet already name the node.
  if (pod.meta.owner?.kind === 'DaemonSet') return STRANDED;
  return { state: 'notReady', reasons: [{ type: 'nodeNotReady', node: node.meta.name, isAvailable: true }] };
}

/** Returns whether controllers count a pod as available. They ignore the state of its node. */
export function isAvailable(facts: StateFacts): boolean {
  if (facts.state === 'ready') return !isSettling(facts);
  return facts.reasons.some((reason) => reason.type === 'nodeNotReady' && reason.isAvailable);
}

/** Returns whether a pod is Ready, but not yet for minReadySeconds. */
export function isSettling({ reasons }: StateFacts): boolean {
  return reasons.some(({ type }) => type === 'settling');
}

/** Returns when a node last failed or recovered (ms since 1970). */
export function nodeChangedAt(node: Node | undefined): number | undefined {
  return node?.conditions.find(({ type }) => type === 'Ready')?.since;
}

/** Returns since when a Ready pod has been on a failed node (ms since 1970), or undefined if it isn't. */
export function strandedSince(pod: Pod, node: Node | undefined): number | undefined {
  const since = node && !isNodeReady(node) ? readySince(pod) : undefined;
  return since === undefined ? undefined : Math.max(since, nodeChangedAt(node) ?? since);
}

/** `updated` means that the pod has the latest template of its set. `templateLabels` are the set's. */
export function podFacts(
  pod: Pod,
  target: ClusterRef,
  updated: boolean,
  templateLabels?: Pod['meta']['labels'],
): PodFacts {
  const { created, labels } = pod.meta;
  const role = detectRole(labels, templateLabels);
  return {
    ref: podRef(pod, target),
    ...podStatus(pod),
    ...(pod.nodeName === undefined ? {} : { node: pod.nodeName }),
    created,
    containers: containerNames(pod),
    ...(pod.containers.some(isUnhealthy) && { unhealthy: unhealthyContainers(pod) }),
    ports: pod.ports,
    updated,
    ...(role && { role }),
    ...(readySince(pod) === undefined && { isUnready: true }),
    ...(repairSince(labels) !== undefined && { isInRepair: true }),
    ...(pod.claims.length > 0 && { claims: pod.claims }),
  };
}

/** Lists the default container first, and init containers last. */
export function containerNames({ containers, defaultContainer }: Pod): readonly string[] {
  const rank = ({ name, init }: Pod['containers'][number]): number =>
    name === defaultContainer ? -1 : Number(init);
  return containers.toSorted((a, b) => rank(a) - rank(b)).map(({ name }) => name);
}

/** The columns of `kubectl get pods`, and the data that commands need. */
export interface PodFacts extends PodStatus {
  readonly ref: PodRef;
  readonly node?: string;
  /** When the pod was created (ms since 1970). */
  readonly created: number;
  readonly containers: readonly string[];
  /** Absent if there are none. */
  readonly unhealthy?: readonly UnhealthyContainer[];
  readonly ports: readonly PortFacts[];
  readonly updated: boolean;
  readonly role?: Role;
  /** Follows the pod's Ready condition, whatever the state of its row. */
  readonly isUnready?: true;
  readonly isInRepair?: true;
  /** Absent if there are none. */
  readonly claims?: readonly string[];
}

/** Returns when a pod became unready (ms since 1970). */
export function failedAt({ meta, conditions }: Pod): number {
  return conditions.find(({ type, status }) => type === 'Ready' && status !== 'True')?.since ?? meta.created;
}
