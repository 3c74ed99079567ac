import type { V1ContainerStatus, V1Pod, V1PodStatus } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';

/** One run of a container, which ends when the container exits or is restarted. */
export interface ContainerRun {
  /** The number of restarts. Each run has its own log, and the kubelet keeps the latest two. */
  readonly number: number;
  readonly running: boolean;
  readonly hasLog: boolean;
  /**
   * True if the previous run has a separate log.
   * While a crashed container is waiting to restart, its previous and current logs are the same.
   */
  readonly hasPrevious: boolean;
  /** How the previous run ended, for example `exit code 137, OOMKilled`. */
  readonly lastExit: string | undefined;
  /** Why the container isn't running, e.g. `ContainerCreating`. */
  readonly waitingFor: string | undefined;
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
    return {
      number: 0,
      running: !isLast,
      hasLog,
      hasPrevious: false,
      lastExit: undefined,
      waitingFor: hasLog ? undefined : whyPending(status),
      isLast,
    };
  }
  const { state, lastState, restartCount } = container;
  const isWaiting = state?.waiting !== undefined;
  return {
    number: restartCount,
    running: state?.running !== undefined,
    hasLog: !isWaiting || lastState?.terminated !== undefined,
    hasPrevious: restartCount > 0 && !isWaiting,
    lastExit: exitOf(lastState),
    waitingFor: isLast || !isWaiting ? undefined : whyWaiting(container, status),
    isLast,
  };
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
        exitOf(init.state) ?? exitOf(init.lastState),
      ]
    : [reason, exitOf(lastState)];
  return parts.filter(Boolean).join(', ');
}

/** Returns whether this is the current init container. Later init containers are still waiting, with the reason `PodInitializing`. */
function isInitializing({ state }: V1ContainerStatus): boolean {
  return state?.waiting?.reason !== 'PodInitializing' && state?.terminated?.exitCode !== 0;
}

function exitOf(state: V1ContainerStatus['state']): string | undefined {
  if (!state?.terminated) return undefined;
  const { exitCode, reason } = state.terminated;
  const code = l10n.t('exit code {0}', exitCode);
  return reason === undefined || reason === 'Error' || reason === 'Completed' ? code : `${code}, ${reason}`;
}
