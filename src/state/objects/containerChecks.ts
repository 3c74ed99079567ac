import type { V1Container, V1ContainerStatus, V1Pod, V1Probe, V1Volume } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { findNames } from '../needs/references.ts';
import type { ContainerChecks, KillingProbe, Mount, TimedRun } from './podEvidence.ts';
import { time } from './trim.ts';

/** The inaccuracy (s) of a run's length. Its times are rounded, and the kubelet needs a moment to act. */
const MARGIN = 2;

/** Returns the facts about probes and hooks that the store omits, by the name of the container. */
export function containerChecks({ spec, status }: Json<V1Pod>): Readonly<Record<string, ContainerChecks>> {
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const containers = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
  const entries = containers.map((container): [string, ContainerChecks] => {
    const { name = '', lifecycle, readinessProbe } = container;
    const { periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = readinessProbe ?? {};
    const own = statuses.find((reported) => reported.name === name);
    const configMaps = findNames('ConfigMap', { containers: [container], volumes: spec?.volumes });
    const checks = {
      image: container.image,
      mounts: mountsOf(container, spec?.volumes ?? []),
      // The volume of every ServiceAccount has a certificate.
      configMaps: configMaps.filter((used) => !/^(?:kube-root|openshift-service)-ca\.crt$/.test(used)),
      hasPreStop: lifecycle?.preStop !== undefined,
      hasPostStart: lifecycle?.postStart !== undefined,
      readiness: readinessProbe && {
        period: Math.max(periodSeconds, timeoutSeconds) * 1000,
        failureThreshold,
      },
      lastRun: own && lastRunOf(container, own, spec?.terminationGracePeriodSeconds ?? 30),
    };
    return [name, checks];
  });
  return Object.fromEntries(entries);
}

function mountsOf(
  { volumeMounts = [] }: Json<V1Container>,
  volumes: readonly Json<V1Volume>[],
): readonly Mount[] {
  return volumeMounts.map(({ name, mountPath = '', readOnly }) => {
    const { name: _, ...source } = volumes.find((volume) => volume.name === name) ?? {};
    const [type = '', options] = Object.entries(source).find(([, value]) => value) ?? [];
    const isVolumeReadOnly = options !== undefined && 'readOnly' in options && options.readOnly === true;
    return { path: mountPath, type, isReadOnly: readOnly === true || isVolumeReadOnly };
  });
}

function lastRunOf(
  container: Json<V1Container>,
  status: Json<V1ContainerStatus>,
  graceSeconds: number,
): TimedRun | undefined {
  const { startedAt, finishedAt } = status.state?.terminated ?? status.lastState?.terminated ?? {};
  const [started, finished] = [time(startedAt), time(finishedAt)];
  if (started === undefined || finished === undefined) return undefined;
  const seconds = (finished - started) / 1000;
  const windows = [
    ...killWindow('Startup', container.startupProbe, graceSeconds),
    ...killWindow('Liveness', container.livenessProbe, graceSeconds),
  ];
  const reached = windows.filter(({ earliest }) => seconds >= earliest);
  const dueProbe = reached.find(({ latest }) => seconds <= latest)?.name;
  return { started, finished, canBeKilled: reached.length > 0, dueProbe };
}

/** Returns how many seconds a container runs if this probe never succeeds (pkg/kubelet/prober/worker.go). */
function killWindow(name: KillingProbe, probe: Json<V1Probe> | undefined, graceSeconds: number) {
  if (!probe) return [];
  const { initialDelaySeconds = 0, periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = probe;
  const fastest = (failureThreshold - 1) * periodSeconds;
  const slowest = (failureThreshold + 1) * Math.max(periodSeconds, timeoutSeconds);
  const shutdown = probe.terminationGracePeriodSeconds ?? graceSeconds;
  const earliest = Math.max(1, initialDelaySeconds + fastest - MARGIN);
  return [{ name, earliest, latest: initialDelaySeconds + slowest + shutdown + MARGIN }];
}
