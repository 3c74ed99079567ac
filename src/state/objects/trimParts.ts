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
import type { Json } from '../../kube/api/types.ts';
import { intern, internValue } from './intern.ts';
import type { Condition, ContainerFacts, ContainerResources, PortFacts, ResourceAmounts } from './objects.ts';
import { time, type Writable } from './trimMeta.ts';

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
  const [type, status] = [intern(raw.type ?? ''), intern(raw.status ?? 'Unknown')];
  const condition: Writable<Condition> = since === undefined ? { type, status } : { type, status, since };
  if (raw.reason) condition.reason = intern(raw.reason);
  if (raw.message) condition.message = raw.message;
  return condition;
}

/** The conditions to keep, each with its most common value. */
const POD_CONDITIONS = new Map(
  ['PodScheduled', 'Initialized', 'Ready', 'DisruptionTarget'].map((type) => [
    type,
    { type, status: 'True' },
  ]),
);

/** Removes the timestamps of all conditions except `Ready`. Most pods then have equal conditions, which can be stored once. */
export function trimPodConditions(raw: readonly Json<V1PodCondition>[] | undefined): readonly Condition[] {
  const known = (raw ?? []).filter((condition) => POD_CONDITIONS.has(condition.type ?? ''));
  return known.map((condition) => {
    if (condition.type === 'Ready') return trimCondition(condition);
    const { type = '', status = 'Unknown', reason, message } = condition;
    const common = POD_CONDITIONS.get(type);
    return status === common?.status && !reason && !message
      ? common
      : trimCondition({ type, status, reason, message });
  });
}

/** Returns the ports of containers, then those of sidecars. */
export function trimPorts(spec: Json<V1PodSpec> | undefined): readonly PortFacts[] {
  const ports: PortFacts[] = [];
  const add = ({ name: container = '', ports: declared }: Json<V1Container>): void => {
    for (const { name, containerPort: port = 0, protocol = 'TCP' } of declared ?? []) {
      ports.push(name ? { container, name, port, protocol } : { container, port, protocol });
    }
  };
  spec?.containers?.forEach(add);
  spec?.initContainers?.filter(isSidecar).forEach(add);
  return internValue(ports);
}

function isSidecar(container: Json<V1Container>): boolean {
  return container.restartPolicy === 'Always';
}

/** Keeps the order of the container statuses, because kubectl's STATUS depends on it. Containers without a status come last. */
export function trimContainers({ spec, status }: Json<V1Pod>): readonly ContainerFacts[] {
  const all = merge(spec?.initContainers ?? [], status?.initContainerStatuses ?? [], true).concat(
    merge(spec?.containers ?? [], status?.containerStatuses ?? [], false),
  );
  return all.some(isUnique) ? all : internValue(all);
}

/** A healthy container has the same facts in every pod of a set, so the pods can share one copy. */
function isUnique({ message, startedAt, lastFinished }: ContainerFacts): boolean {
  return (message ?? startedAt ?? lastFinished) !== undefined;
}

function merge(
  specs: readonly Json<V1Container>[],
  statuses: readonly Json<V1ContainerStatus>[],
  init: boolean,
): ContainerFacts[] {
  const facts = statuses.map((status) =>
    trimStatus(
      status,
      init,
      specs.find(({ name }) => name === status.name),
    ),
  );
  for (const spec of specs) {
    if (statuses.some(({ name }) => name === spec.name)) continue;
    const [name, sidecar] = [spec.name ?? '', init && isSidecar(spec)];
    facts.push(
      internValue({ name, init, sidecar, ready: false, started: false, restarts: 0, state: 'absent' }),
    );
  }
  return facts;
}

function trimResources(raw: Json<V1ResourceRequirements> | undefined): ContainerResources | undefined {
  const [requests, limits] = [trimAmounts(raw?.requests), trimAmounts(raw?.limits)];
  if (requests) return limits ? { requests, limits } : { requests };
  return limits && { limits };
}

export function trimAmounts(
  raw: Readonly<Record<string, string | undefined>> | undefined,
): ResourceAmounts | undefined {
  const { cpu, memory } = raw ?? {};
  if (cpu) return memory ? { cpu, memory } : { cpu };
  return memory ? { memory } : undefined;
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
  const facts: Writable<ContainerFacts> = {
    name: raw.name ?? '',
    init,
    sidecar: init && spec !== undefined && isSidecar(spec),
    ready: raw.ready ?? false,
    started: raw.started ?? false,
    restarts: raw.restartCount ?? 0,
    state: waiting ? 'waiting' : running ? 'running' : terminated ? 'terminated' : 'unknown',
  };
  if (reason) facts.reason = intern(reason);
  if (message) facts.message = message;
  if (terminated) facts.exitCode = terminated.exitCode ?? 0;
  if (terminated?.signal) facts.signal = terminated.signal;
  if (startedAt !== undefined) Object.assign(facts, probeTimes(startedAt, probe));
  if (lastFinished !== undefined) facts.lastFinished = lastFinished;
  if (last?.reason) facts.lastReason = intern(last.reason);
  if (last) facts.lastExitCode = last.exitCode ?? 0;
  if (last?.message) facts.lastMessage = last.message.slice(0, MAX_MESSAGE);
  if (resources) facts.resources = resources;
  return isUnique(facts) ? facts : internValue(facts);
}
