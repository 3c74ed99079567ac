/* eslint complexity: off -- each default counts as a branch */
import type {
  V1Container,
  V1ContainerStatus,
  V1Pod,
  V1PodCondition,
  V1PodSpec,
  V1Probe,
  V1ResourceRequirements,
} from '@kubernetes/client-node';
import { intern, internValue } from './intern.ts';
import type { Condition, ContainerFacts, ContainerResources, PortFacts, ResourceAmounts } from './objects.ts';
import { time, type Json } from './trimMeta.ts';

/** Like `GetTargetNodeName` in pkg/controller/daemon/util/daemonset_util.go. */
export function targetNode(spec: Json<V1PodSpec> | undefined): string | undefined {
  if (spec?.nodeName) return spec.nodeName;
  const required = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  for (const term of required?.nodeSelectorTerms ?? []) {
    for (const field of term.matchFields ?? []) {
      if (field.key !== 'metadata.name' || field.operator !== 'In') continue;
      return field.values?.length === 1 ? field.values[0] : undefined;
    }
  }
  return undefined;
}

export function trimCondition(raw: Json<V1PodCondition>): Condition {
  const since = time(raw.lastTransitionTime);
  return {
    type: intern(raw.type ?? ''),
    status: intern(raw.status ?? 'Unknown'),
    ...(raw.reason ? { reason: intern(raw.reason) } : {}),
    ...(raw.message ? { message: raw.message } : {}),
    ...(since === undefined ? {} : { since }),
  };
}

const POD_CONDITIONS = new Set(['PodScheduled', 'Initialized', 'Ready', 'DisruptionTarget']);

/** Removes the timestamps of all conditions except `Ready`. Most pods then have equal conditions, which can be stored once. */
export function trimPodConditions(raw: readonly Json<V1PodCondition>[] | undefined): readonly Condition[] {
  const known = (raw ?? []).filter((condition) => POD_CONDITIONS.has(condition.type ?? ''));
  return known.map((condition) => {
    if (condition.type === 'Ready') return trimCondition(condition);
    const { type, status, reason, message } = condition;
    const trimmed = trimCondition({
      type: type ?? '',
      status: status ?? 'Unknown',
      ...(reason ? { reason } : {}),
      ...(message ? { message } : {}),
    });
    return message ? trimmed : internValue(trimmed);
  });
}

/** Returns the ports of containers, then those of sidecars. */
export function trimPorts(spec: Json<V1PodSpec> | undefined): readonly PortFacts[] {
  const running = [...(spec?.containers ?? []), ...(spec?.initContainers ?? []).filter(isSidecar)];
  const ports = running.flatMap((container) =>
    (container.ports ?? []).map((port) => ({
      container: container.name ?? '',
      ...(port.name ? { name: port.name } : {}),
      port: port.containerPort ?? 0,
      protocol: port.protocol ?? 'TCP',
    })),
  );
  return internValue(ports);
}

function isSidecar(container: Json<V1Container>): boolean {
  return container.restartPolicy === 'Always';
}

/** Keeps the order of the container statuses, because kubectl's STATUS depends on it. Containers without a status come last. */
export function trimContainers(pod: Json<V1Pod>): readonly ContainerFacts[] {
  const init = pod.spec?.initContainers ?? [];
  const sidecars = new Set(init.filter(isSidecar).map((container) => container.name));
  const all = [
    ...merge(init, pod.status?.initContainerStatuses ?? [], true, sidecars),
    ...merge(pod.spec?.containers ?? [], pod.status?.containerStatuses ?? [], false, new Set()),
  ];
  return all.every((container) => Object.isFrozen(container)) ? internValue(all) : all;
}

function merge(
  spec: readonly Json<V1Container>[],
  statuses: readonly Json<V1ContainerStatus>[],
  init: boolean,
  sidecars: ReadonlySet<string | undefined>,
): ContainerFacts[] {
  const specs = new Map(spec.map((container) => [container.name, container]));
  const facts = statuses.map((status) =>
    trimStatus(status, init, sidecars.has(status.name), specs.get(status.name)),
  );
  const reported = new Set(statuses.map((status) => status.name));
  for (const container of spec) {
    if (reported.has(container.name)) continue;
    const sidecar = sidecars.has(container.name);
    const name = container.name ?? '';
    facts.push(
      internValue({ name, init, sidecar, ready: false, started: false, restarts: 0, state: 'absent' }),
    );
  }
  return facts;
}

function trimResources(raw: Json<V1ResourceRequirements> | undefined): ContainerResources | undefined {
  const [requests, limits] = [trimAmounts(raw?.requests), trimAmounts(raw?.limits)];
  if (!requests && !limits) return undefined;
  return { ...(requests ? { requests } : {}), ...(limits ? { limits } : {}) };
}

export function trimAmounts(
  raw: Readonly<Record<string, string | undefined>> | undefined,
): ResourceAmounts | undefined {
  const { cpu, memory } = raw ?? {};
  if (!cpu && !memory) return undefined;
  return { ...(cpu ? { cpu } : {}), ...(memory ? { memory } : {}) };
}

const MAX_MESSAGE = 1000;

/**
 * Returns when a container is first probed, and when a failing probe reaches its `failureThreshold`. The kubelet
 * (pkg/kubelet/prober/worker.go) probes once per period, starting immediately. It skips probes during `initialDelaySeconds`.
 */
function probeTimes(
  startedAt: number,
  probe: Json<V1Probe> | undefined,
): Pick<ContainerFacts, 'startedAt' | 'probedFrom' | 'probedAt'> {
  if (!probe) return { startedAt, probedAt: startedAt };
  const { initialDelaySeconds: delay = 0, periodSeconds: period = 10, failureThreshold = 3 } = probe;
  return {
    startedAt,
    probedFrom: startedAt + Math.ceil(delay / period) * period * 1000,
    probedAt: startedAt + (delay + period * failureThreshold) * 1000,
  };
}

function trimStatus(
  raw: Json<V1ContainerStatus>,
  init: boolean,
  sidecar: boolean,
  spec: Json<V1Container> | undefined,
): ContainerFacts {
  const { waiting, running, terminated } = raw.state ?? {};
  const last = raw.lastState?.terminated;
  const lastFinished = time(last?.finishedAt);
  const startedAt = raw.ready ? undefined : time(running?.startedAt);
  const probe = (raw.started ? undefined : spec?.startupProbe) ?? spec?.readinessProbe;
  const resources = trimResources(spec?.resources);
  const reason = waiting?.reason ?? terminated?.reason;
  const message = (waiting?.message ?? terminated?.message)?.slice(0, MAX_MESSAGE);
  const facts: ContainerFacts = {
    name: raw.name ?? '',
    init,
    sidecar,
    ready: raw.ready ?? false,
    started: raw.started ?? false,
    restarts: raw.restartCount ?? 0,
    state: waiting ? 'waiting' : running ? 'running' : terminated ? 'terminated' : 'unknown',
    ...(reason ? { reason: intern(reason) } : {}),
    ...(message ? { message } : {}),
    ...(terminated ? { exitCode: terminated.exitCode ?? 0 } : {}),
    ...(terminated?.signal ? { signal: terminated.signal } : {}),
    ...(startedAt === undefined ? {} : probeTimes(startedAt, probe)),
    ...(lastFinished === undefined ? {} : { lastFinished }),
    ...(last?.reason ? { lastReason: intern(last.reason) } : {}),
    ...(last ? { lastExitCode: last.exitCode ?? 0 } : {}),
    ...(last?.message ? { lastMessage: last.message.slice(0, MAX_MESSAGE) } : {}),
    ...(resources ? { resources } : {}),
  };
  // A healthy container has the same facts in every pod of a set, so the pods can share one copy.
  const isUnique = [message, startedAt, lastFinished].some((value) => value !== undefined);
  return isUnique ? facts : internValue(facts);
}
