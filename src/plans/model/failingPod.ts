import type {
  V1ContainerStateTerminated,
  V1ContainerStatus,
  V1Pod,
  V1PodSpec,
} from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { NORMAL_WAITS } from '../../state/members/podState.ts';
import { repairSince } from '../../state/objects/repair.ts';
import { classifyContainers } from '../../systems/roles.ts';

type Status = Json<V1ContainerStatus>;

/** The time (ms) in which a pod normally starts its first container. */
const START_MS = 10_000;

/** A container that has run for this long (ms) may be recovering, however often it crashed before. */
const RECOVERY_MS = 30_000;

/** After a run of this length (ms), the kubelet resets its back-off. */
const STABLE_MS = 600_000;

/**
 * Returns whether a pod keeps crashing or can't start, so that deleting it interrupts nothing. Only a ready
 * sidecar may still run: any other container may be serving or recovering. `now` is in ms since 1970.
 */
export function isFailing({ metadata = {}, spec, status = {} }: Json<V1Pod>, now: number): boolean {
  if (repairSince(metadata.labels) !== undefined) return false;
  if (status.conditions?.some(({ reason }) => reason === 'Unschedulable')) return true;
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  // Without a probe, a container is ready between its crashes.
  const passesProbe = ({ name, ready }: Status) =>
    ready && spec?.containers?.some((container) => container.name === name && container.readinessProbe);
  const others = containers.filter((container) => passesProbe(container) || !keepsFailing(container, now));
  const isAtWork = ({ name, state, ready }: Status) => state?.running && (!ready || mayServe(spec, name));
  if (others.length < containers.length) return !others.some(isAtWork);
  const hasNeverRun = status.phase === 'Pending' && containers.every(({ state }) => state?.waiting);
  return hasNeverRun && now - time(metadata.creationTimestamp) > START_MS;
}

/** Returns whether a container is a server, has an unknown purpose, or can write to a claim. */
function mayServe(spec: Json<V1PodSpec> = {}, name?: string): boolean {
  const { containers = [], volumes = [] } = spec;
  const container = containers.find((other) => other.name === name);
  const claims = volumes.filter((volume) => volume.persistentVolumeClaim).map((volume) => volume.name);
  if (container?.volumeMounts?.some((mount) => !mount.readOnly && claims.includes(mount.name))) return true;
  const role = classifyContainers(spec).find((one) => one.container['name'] === name)?.role;
  return role === 'server' || role === 'helper';
}

/** A crash loop begins with the second crash, and passes through all three states. */
function keepsFailing({ state = {}, lastState, ready, restartCount = 0 }: Status, now: number): boolean {
  const { waiting, terminated, running } = state;
  if (waiting?.reason) return !NORMAL_WAITS.has(waiting.reason);
  // An init container is ready once it has succeeded.
  if (terminated) return !ready && restartCount > 0 && duration(terminated) < STABLE_MS;
  if (!running || restartCount < 2) return false;
  // The kubelet sometimes omits the last run. Under load, it reports an exit over ten seconds late.
  const lastRun = duration(lastState?.terminated ?? {});
  return lastRun < RECOVERY_MS && now - time(running.startedAt) < RECOVERY_MS;
}

/** A container that couldn't be started has the start time 0. */
function duration({ startedAt, finishedAt }: Json<V1ContainerStateTerminated>): number {
  return time(startedAt) > 0 ? time(finishedAt) - time(startedAt) : 0;
}

function time(timestamp: Date | string | undefined): number {
  return new Date(timestamp ?? 0).getTime();
}
