import type { V1ContainerStatus, V1Pod, V1PodStatus } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { NORMAL_WAITS } from '../../state/members/podState.ts';

/** One run of a container, which ends when the container exits or is restarted. */
export interface ContainerRun {
  /** The number of restarts. Each run has its own log, and the kubelet keeps the latest two. */
  readonly number: number;
  readonly running: boolean;
  readonly hasLog: boolean;
  /** True if the previous run has its own log. While a container waits to restart, both are the same. */
  readonly hasPrevious: boolean;
  /** When this run and the previous one started, in ms since 1970. */
  readonly startedAt?: number;
  readonly previousStartedAt?: number;
  /** The last line of this run is older than this time. Undefined unless the run has ended. */
  readonly endedBy?: number;
  /** The last line of the latest ended run is older than this time. Undefined if no run has ended. */
  readonly lastEndedBy?: number;
  /** How the previous run ended, for example `exit code 137, OOMKilled`. */
  readonly lastExit?: string;
  /** Why the container isn't running, e.g. `ContainerCreating`. */
  readonly waitingFor: string | undefined;
  /** True if the container only waits for its pod to start, like the other containers. */
  readonly waitsForPod: boolean;
  /** True if the pod has finished, so the container won't run again. */
  readonly isLast: boolean;
}

/** Returns the current run of a container. Without a name, uses the first container of the pod. */
export function containerRun({ status = {} }: V1Pod, name: string | undefined): ContainerRun {
  const isLast = status.phase === 'Succeeded' || status.phase === 'Failed';
  const all = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  const container = name === undefined ? all[0] : all.find((c) => c.name === name);
  if (!container) {
    const hasLog = status.phase !== 'Pending';
    const waitingFor = hasLog ? undefined : whyPending(status);
    return { number: 0, running: !isLast, hasLog, hasPrevious: false, waitingFor, waitsForPod: true, isLast };
  }
  const { state, lastState, restartCount } = container;
  const isWaiting = state?.waiting !== undefined;
  return {
    number: restartCount,
    running: state?.running !== undefined,
    hasLog: !isWaiting || hasEndedRun(lastState),
    hasPrevious: restartCount > 0 && !isWaiting,
    startedAt: startOf(isWaiting ? lastState : state),
    previousStartedAt: startOf(lastState),
    endedBy: endOf(isWaiting ? lastState : state),
    lastEndedBy: endOf(lastState),
    lastExit: describeExit(lastState),
    waitingFor: isLast || !isWaiting ? undefined : whyWaiting(container, status),
    waitsForPod: isStartingFirstRun(container),
    isLast,
  };
}

/** Returns the number of the run whose log the kubelet sends, with or without the option `previous`. */
export function loggedRun({ number, hasPrevious }: ContainerRun, previous: boolean): number {
  return previous && hasPrevious ? number - 1 : number;
}

/** During a back-off, `previous` returns the log of this run, even if the next one has just begun. */
export function isInBackOff(run: ContainerRun): boolean {
  return !run.running && run.lastExit !== undefined && loggedRun(run, true) === run.number;
}

function isStartingFirstRun({ state, lastState }: V1ContainerStatus): boolean {
  return NORMAL_WAITS.has(state?.waiting?.reason ?? '') && !lastState?.terminated;
}

/** If the runtime has lost a container, as after a reboot, the kubelet already counts the next run. */
function hasEndedRun(state: V1ContainerStatus['state']): boolean {
  return state?.terminated !== undefined && state.terminated.reason !== 'ContainerStatusUnknown';
}

function startOf(state: V1ContainerStatus['state']): number | undefined {
  return (state?.running ?? state?.terminated)?.startedAt?.getTime();
}

/** A status rounds its times down to seconds. */
function endOf(state: V1ContainerStatus['state']): number | undefined {
  return state?.terminated && (state.terminated.finishedAt?.getTime() ?? Infinity) + 1_000;
}

function whyPending({ conditions = [] }: V1PodStatus): string {
  return conditions.find((c) => c.type === 'PodScheduled' && c.status === 'False')?.message ?? 'Pending';
}

function whyWaiting({ state, lastState }: V1ContainerStatus, status: V1PodStatus): string {
  const reason = state?.waiting?.reason;
  const init =
    reason === 'PodInitializing' ? status.initContainerStatuses?.findLast(isInitializing) : undefined;
  const parts = init
    ? [
        l10n.t('init container {0}', init.name),
        init.state?.waiting?.reason,
        describeExit(init.state) ?? describeExit(init.lastState),
      ]
    : [reason, describeExit(lastState)];
  return parts.filter(Boolean).join(', ');
}

/** Returns whether this is the current init container. Later ones wait with `PodInitializing`. */
function isInitializing({ state }: V1ContainerStatus): boolean {
  return state?.waiting?.reason !== 'PodInitializing' && state?.terminated?.exitCode !== 0;
}

function describeExit(state: V1ContainerStatus['state']): string | undefined {
  if (!state?.terminated) return undefined;
  const { exitCode, reason } = state.terminated;
  const code = l10n.t('exit code {0}', exitCode);
  return reason === undefined || reason === 'Error' || reason === 'Completed' ? code : `${code}, ${reason}`;
}
