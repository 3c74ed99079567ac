import * as l10n from '@vscode/l10n';
import { previousExit, podState } from '../members/podState.ts';
import type { Findings } from '../objects/findings.ts';
import type { ContainerFacts, Pod, Warning } from '../objects/objects.ts';
import { causeOf, found } from './cause.ts';
import { LIMITS } from './limits.ts';
import type { Reason } from './reason.ts';
import { latestReason, newestWarnings, sinceText } from './sources.ts';

type ContainerReason = Extract<Reason, { type: 'container' }>;

export interface Evidence {
  readonly pod: Pod;
  readonly warnings: readonly Warning[];
  readonly findings: Findings | undefined;
}

/** After the first 25 events of an object, client-go sends only one every five minutes (tools/record/events_cache.go). */
export const MAX_EVENT_INTERVAL = 5 * 60_000;

/** Adds what events and the log say about a container that can't start or has exited. The root cause comes first. */
export function explainContainer(reason: Reason, evidence: Evidence): readonly Reason[] {
  if (reason.type !== 'container') return [reason];
  if (/image/i.test(reason.reason)) return explainPull(reason, evidence.warnings);
  const { ended } = reason;
  if (!ended || ended.reason === 'OOMKilled') return [reason];
  const { log } = evidence.findings ?? {};
  const isOwn = log?.container === reason.name && !ended.message;
  const explained = isOwn && log.text ? { ...reason, ended: { ...ended, message: log.text } } : reason;
  return [...killer(reason, evidence), explained];
}

function explainPull(reason: ContainerReason, warnings: readonly Warning[]): readonly Reason[] {
  // The status and the newest events often say only "Back-off pulling image".
  const [failure] = newestWarnings(
    warnings.filter(({ message }) => message.startsWith('Failed to pull image')),
    1,
  );
  const isVague = causeOf(reason).code === 'pull-failed';
  const explained = isVague && failure ? { ...reason, message: failure.message } : reason;
  const missing = warnings.find((one) => one.reason === 'FailedToRetrieveImagePullSecret');
  if (!missing || causeOf(explained).code !== 'image-denied') return [explained];
  return [
    found('pull-secret-missing', [/\(([^()]*)\)/.exec(missing.message)?.[1] ?? ''], missing.message),
    explained,
  ];
}

/** Returns the probe or hook for which the kubelet has stopped a container. It sends SIGTERM, so the exit code can be anything. */
function killer({ name, ended }: ContainerReason, { pod, warnings, findings }: Evidence): readonly Reason[] {
  const finished = pod.containers.find((one) => one.name === name)?.lastFinished ?? 0;
  const isRecent = ({ last }: Warning): boolean => last >= finished - 3 * MAX_EVENT_INTERVAL;
  const recent = warnings.filter(isRecent);
  const hook = latestReason(recent, ({ reason }) => reason === 'FailedPostStartHook');
  if (hook.length > 0) return hook;
  const killing = findings?.progress?.find(
    (one) => isRecent(one) && one.message.startsWith(`Container ${name} failed `),
  );
  if (!killing && ![0, 137, 143].includes(ended?.exitCode ?? 1)) return [];
  const probe = killing?.message.includes('startup probe')
    ? /^Startup/
    : killing
      ? /^Liveness/
      : /^(?:Liveness|Startup)/;
  const since = killing ? 0 : finished - MAX_EVENT_INTERVAL;
  return latestReason(
    recent,
    ({ reason, message, last }) => reason === 'Unhealthy' && probe.test(message) && last >= since,
  );
}

/** Returns a container that is running, but that keeps exiting. It counts until it has run twice as long as the last time. */
export function loopingContainer({ containers, meta }: Pod, now: number): ContainerFacts | undefined {
  return containers.find(({ restarts, state, lastStarted, lastFinished, lastReason }) => {
    // After a reboot of the node, the reason is Unknown.
    if (restarts < 3 || state !== 'running' || lastFinished === undefined || lastReason === 'Unknown')
      return false;
    const lasted = lastFinished - (lastStarted ?? lastFinished - MAX_EVENT_INTERVAL);
    // The count covers the pod's whole life, so a longer run is part of a loop only if the pod restarts often.
    const isFrequent =
      lasted < 2 * MAX_EVENT_INTERVAL || now - meta.created < restarts * 6 * LIMITS.restartLoop;
    return isFrequent && lasted < LIMITS.restartLoop && now < lastFinished + 2 * lasted + 60_000;
  });
}

/**
 * Chooses the container whose log explains a pod, for both its row and its page. That is the one whose exit the pod's state blames, else one
 * that keeps restarting, else one that has failed before. `now` is in ms since 1970.
 */
export function crashedContainer(pod: Pod, now: number): ContainerFacts | undefined {
  const reasons = podState(pod, now, 0).reasons.filter((reason) => reason.type === 'container');
  const blamed = reasons.find(({ ended }) => ended);
  if (blamed) return pod.containers.find(({ name }) => name === blamed.name);
  const failed = pod.containers.filter(({ exitCode, lastExitCode }) => (exitCode ?? lastExitCode ?? 0) !== 0);
  return loopingContainer(pod, now) ?? failed.find(({ ready }) => !ready) ?? failed[0];
}

export function restartLoop(container: ContainerFacts, evidence: Evidence): Reason {
  const [first = previousExit(container)] = explainContainer(previousExit(container), evidence);
  const cause = causeOf(first);
  const count = l10n.t('Container {0} has restarted {1} times.', container.name, container.restarts);
  return found('restart-loop', [cause.summary], `${count} ${cause.evidence}`, {
    kind: 'Container',
    name: container.name,
  });
}

/** Finds the evictions of a pod's predecessors. Those of a DaemonSet have other names, but the same node. */
export function evictionLoop(
  { meta, targetNode }: Pod,
  evictions: readonly Warning[],
  now: number,
): Reason | undefined {
  const isPredecessor = ({ involved, node = targetNode }: Warning): boolean =>
    meta.owner?.kind === 'DaemonSet' ? node === targetNode : involved.name === meta.name;
  const recent = evictions.filter((one) => isPredecessor(one) && now < one.last + LIMITS.evictions);
  const count = new Set(recent.map(({ involved }) => involved.uid)).size;
  const [reason] = latestReason(recent, () => true);
  if (count < 2 || !reason) return undefined;
  const { summary, evidence } = causeOf(reason);
  const since = sinceText(Math.min(...recent.map(({ last }) => last)));
  return found(
    'eviction-loop',
    [String(count), summary.slice(summary.indexOf(':') + 1)],
    `${evidence} ${since}`,
  );
}
