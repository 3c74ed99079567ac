import type { ContainerFacts, Pod } from './objects.ts';

/** The columns of `kubectl get pods`. */
export interface PodStatus {
  readonly status: string;
  readonly ready: number;
  readonly total: number;
  readonly restarts: number;
}

interface Tally {
  status: string;
  ready: number;
  restarts: number;
}

/**
 * Follows `printPod` in pkg/printers/internalversion/printers.go of Kubernetes 1.36. Older servers print a
 * different STATUS if some containers have completed.
 */
export function podStatus(pod: Pod): PodStatus {
  const tally: Tally = { status: pod.reason || pod.phase, ready: 0, restarts: 0 };
  if (pod.conditions.some((c) => c.type === 'PodScheduled' && c.reason === 'SchedulingGated')) {
    tally.status = 'SchedulingGated';
  }
  const initializing = initContainers(pod, tally);
  if (!initializing || isTrue(pod, 'Initialized')) mainContainers(pod, tally);
  if (pod.meta.deleting !== undefined) {
    if (pod.reason === 'NodeLost') tally.status = 'Unknown';
    else if (pod.phase !== 'Succeeded' && pod.phase !== 'Failed') tally.status = 'Terminating';
  }
  const total = pod.containers.filter(({ init, sidecar }) => !init || sidecar).length;
  return { status: tally.status, ready: tally.ready, total, restarts: tally.restarts };
}

export function isTrue(pod: Pod, type: string): boolean {
  return pod.conditions.some((c) => c.type === type && c.status === 'True');
}

/** Returns true if any init container has yet to finish. */
function initContainers(pod: Pod, tally: Tally): boolean {
  const total = pod.containers.filter((c) => c.init).length;
  const reported = pod.containers.filter((c) => c.init && c.state !== 'absent');
  for (const [index, container] of reported.entries()) {
    tally.restarts += container.restarts;
    if (container.state === 'terminated' && container.exitCode === 0) continue;
    if (container.sidecar && container.started) {
      if (container.ready) tally.ready += 1;
      continue;
    }
    if (container.state === 'terminated') tally.status = `Init:${terminationReason(container)}`;
    else if (container.state === 'waiting' && container.reason && container.reason !== 'PodInitializing') {
      tally.status = `Init:${container.reason}`;
    } else tally.status = `Init:${index}/${total}`;
    return true;
  }
  return false;
}

function mainContainers(pod: Pod, tally: Tally): void {
  // Like kubectl, ignore the restarts of init containers that aren't sidecars.
  tally.restarts = 0;
  for (const container of pod.containers) if (container.sidecar) tally.restarts += container.restarts;
  let running = false;
  let failed = '';
  // Go backwards, so that the first container determines the status.
  for (const container of pod.containers.filter((c) => !c.init).reverse()) {
    tally.restarts += container.restarts;
    if (container.state === 'waiting' && container.reason) tally.status = container.reason;
    else if (container.state === 'terminated') {
      tally.status = terminationReason(container);
      if (container.exitCode !== 0) failed = tally.status;
    } else if (container.ready && container.state === 'running') {
      running = true;
      tally.ready += 1;
    }
  }
  if (tally.status !== 'Completed') return;
  if (running && isTrue(pod, 'Ready')) tally.status = 'Running';
  else if (failed) tally.status = failed;
  else if (running) tally.status = 'NotReady';
}

export function terminationReason(container: ContainerFacts): string {
  if (container.reason) return container.reason;
  return container.signal ? `Signal:${container.signal}` : `ExitCode:${container.exitCode ?? 0}`;
}

/** Returns whether a pod in this phase will never run again. */
export function hasEnded(phase: string | undefined): boolean {
  return phase === 'Failed' || phase === 'Succeeded';
}

/** Returns whether a pod only stands for a static pod, which the kubelet runs from a file. */
export function isMirrorPod(metadata: { readonly annotations?: object } | undefined): boolean {
  return Object.hasOwn(metadata?.annotations ?? {}, 'kubernetes.io/config.mirror');
}
