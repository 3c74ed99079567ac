/* eslint complexity: off -- each default counts as a branch */
import type {
  CoreV1Event,
  V1Container,
  V1ContainerStatus,
  V1DaemonSet,
  V1Node,
  V1NodeSelectorTerm,
  V1ObjectMeta,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodCondition,
  V1PodSpec,
  V1Probe,
  V1ResourceRequirements,
  V1StatefulSet,
} from '@kubernetes/client-node';
import { maskCredentials } from '../../base/mask.ts';
import { CORDON_TAINT } from '../../domain/names.ts';
import { ROLE_LABELS } from '../../domain/podLabels.ts';
import type { Json } from '../../kube/api/types.ts';
import { hasLogin } from '../../systems/connectionStrings.ts';
import { findMainContainer } from '../../systems/mainContainer.ts';
import { detectMembership, votingSystem } from '../../systems/members.ts';
import { claimsOfPod, ephemeralClaimsOfPod } from '../needs/claims.ts';
import { findGeneratedSecret, findNames } from '../needs/references.ts';
import { literalCredentials } from './credentials.ts';
import { intern, internValue } from './intern.ts';
import { detectManager } from './managers.ts';
import { isNetworkPlugin } from './network.ts';
import type {
  Claim,
  ClaimTemplate,
  Condition,
  ContainerFacts,
  ContainerResources,
  DaemonSet,
  Meta,
  Node,
  NodeSelectorTerm,
  PlacementSpec,
  Pod,
  PortFacts,
  ResourceAmounts,
  SetBase,
  StatefulSet,
  Warning,
} from './objects.ts';
import { hasOnlyStoppedImages, REPAIR_LABEL, repairSince, STOPPED_REASON } from './repair.ts';
import { readMark } from './restoreMark.ts';
import { readNote, readStoppingOperation } from './stopNote.ts';
import { RESTARTED_AT } from './templateChange.ts';
import { RECREATION_MARK } from './unfinishedWork.ts';

/** An object that is being built. Assigning optional fields is several times faster than spreading. */
type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** Returns ms since 1970, or undefined for an invalid time. Times from protobuf lists are already in ms. */
export function time(value: string | number | Date | undefined): number | undefined {
  if (!value) return undefined;
  const ms = typeof value === 'string' ? Date.parse(value) : Number(value);
  return Number.isNaN(ms) ? undefined : ms;
}

/** Keeps all labels, or only those in `keep`. */
export function trimMeta(raw: Json<V1ObjectMeta> | undefined, keep?: readonly string[]): Meta {
  const owner = raw?.ownerReferences?.find((reference) => reference.controller);
  const ended = time(raw?.deletionTimestamp);
  const meta: Writable<Meta> = {
    uid: raw?.uid ?? '',
    name: raw?.name ?? '',
    namespace: intern(raw?.namespace ?? ''),
    resourceVersion: raw?.resourceVersion ?? '',
    created: time(raw?.creationTimestamp) ?? 0,
    labels: trimLabels(raw?.labels, keep),
    owner: owner && internValue({ kind: owner.kind ?? '', name: owner.name ?? '', uid: owner.uid ?? '' }),
  };
  // deletionTimestamp is the end of the grace period.
  if (ended !== undefined) meta.deleting = ended - (raw?.deletionGracePeriodSeconds ?? 0) * 1000;
  return meta;
}

const NO_LABELS: Readonly<Record<string, string>> = Object.freeze({});

function trimLabels(
  raw: Readonly<Record<string, string | undefined>> | undefined,
  keep: readonly string[] | undefined,
): Readonly<Record<string, string>> {
  if (!raw) return NO_LABELS;
  const labels: Record<string, string> = {};
  for (const key of keep ?? Object.keys(raw)) {
    const value = raw[key];
    if (value !== undefined) labels[key] = value;
  }
  return internValue(labels);
}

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

function trimCondition(raw: Json<V1PodCondition>): Condition {
  const since = time(raw.lastTransitionTime);
  const [type, status] = [intern(raw.type ?? ''), intern(raw.status ?? 'Unknown')];
  const condition: Writable<Condition> = since === undefined ? { type, status } : { type, status, since };
  if (raw.reason) condition.reason = intern(raw.reason);
  if (raw.message) condition.message = maskCredentials(raw.message);
  return condition;
}

/** The conditions to keep, each with its most common value. */
const POD_CONDITIONS = new Map(
  ['PodScheduled', 'Initialized', 'Ready', 'DisruptionTarget'].map((type) => [
    type,
    { type, status: 'True' },
  ]),
);

/** Keeps only the timestamp of `Ready`, so that most pods can share their other conditions. */
function trimPodConditions(raw: readonly Json<V1PodCondition>[] | undefined): readonly Condition[] {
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
function trimPorts(spec: Json<V1PodSpec> | undefined): readonly PortFacts[] {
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

/** Keeps the order of statuses, on which kubectl's STATUS depends. Containers without one come last. */
function trimContainers(
  { spec, status }: Json<V1Pod>,
  credentials: readonly string[],
): readonly ContainerFacts[] {
  const all = merge(
    spec?.initContainers ?? [],
    status?.initContainerStatuses ?? [],
    true,
    credentials,
  ).concat(merge(spec?.containers ?? [], status?.containerStatuses ?? [], false, credentials));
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
  credentials: readonly string[],
): ContainerFacts[] {
  const findSpec = (name: string | undefined) => specs.find((spec) => spec.name === name);
  const facts = statuses.map((status) => trimStatus(status, init, findSpec(status.name), credentials));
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

function trimAmounts(
  raw: Readonly<Record<string, string | undefined>> | undefined,
): ResourceAmounts | undefined {
  const { cpu, memory } = raw ?? {};
  if (cpu) return memory ? { cpu, memory } : { cpu };
  return memory ? { memory } : undefined;
}

const MAX_MESSAGE = 1000;

function containerMessage(message: string, credentials: readonly string[]): string {
  return maskCredentials(message, credentials).slice(0, MAX_MESSAGE);
}

/**
 * Returns when a container is first probed, and when a failing probe reaches its `failureThreshold`. The
 * kubelet (pkg/kubelet/prober/worker.go) probes once per period, starting immediately. It skips probes during
 * `initialDelaySeconds`.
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
  credentials: readonly string[],
): ContainerFacts {
  const { waiting, running, terminated } = raw.state ?? {};
  const last = raw.lastState?.terminated;
  const lastFinished = time(last?.finishedAt);
  const startedAt = raw.ready ? undefined : time(running?.startedAt);
  const probe = (raw.started ? undefined : spec?.startupProbe) ?? spec?.readinessProbe;
  const resources = trimResources(spec?.resources);
  const reason = waiting?.reason ?? terminated?.reason;
  const message = waiting?.message ?? terminated?.message;
  const facts: Writable<ContainerFacts> = {
    name: raw.name ?? '',
    init,
    sidecar: init && spec !== undefined && isSidecar(spec),
    ready: raw.ready ?? false,
    started: raw.started ?? false,
    restarts: raw.restartCount ?? 0,
    state: CONTAINER_STATES.find((state) => raw.state?.[state]) ?? 'unknown',
  };
  if (reason) facts.reason = intern(reason);
  if (message) facts.message = containerMessage(message, credentials);
  if (terminated) facts.exitCode = terminated.exitCode ?? 0;
  if (terminated?.signal) facts.signal = terminated.signal;
  if (startedAt !== undefined) Object.assign(facts, probeTimes(startedAt, probe));
  if (lastFinished !== undefined) facts.lastFinished = lastFinished;
  const lastStarted = time(last?.startedAt);
  if (lastStarted !== undefined) facts.lastStarted = lastStarted;
  if (last?.reason) facts.lastReason = intern(last.reason);
  if (last) facts.lastExitCode = last.exitCode ?? 0;
  if (last?.message) facts.lastMessage = containerMessage(last.message, credentials);
  if (resources) facts.resources = resources;
  return isUnique(facts) ? facts : internValue(facts);
}

const CONTAINER_STATES = ['waiting', 'running', 'terminated'] as const;

// Reduces API objects to the fields that are used. Missing fields get the API server's defaults
// (pkg/apis/apps/v1/defaults.go).

function workFacts(set: Json<V1StatefulSet>): Pick<StatefulSet, 'stoppedFrom' | 'stoppedBy' | 'isRecreated'> {
  const stoppedFrom = readNote(set)?.replicas;
  const stoppedBy = readStoppingOperation(set);
  const isRecreated = set.metadata?.annotations?.[RECREATION_MARK] !== undefined;
  return {
    ...(stoppedFrom && { stoppedFrom }),
    ...(stoppedBy && { stoppedBy }),
    ...(isRecreated && { isRecreated }),
  };
}

export function trimStatefulSet(raw: unknown): StatefulSet {
  const set = raw as Json<V1StatefulSet>;
  const { spec, status } = set;
  const { partition = 0, maxUnavailable } = spec?.updateStrategy?.rollingUpdate ?? {};
  const system = votingSystem(spec?.template?.spec?.containers);
  return {
    kind: 'StatefulSet',
    ...trimSet('StatefulSet', set),
    replicas: spec?.replicas ?? 1,
    start: spec?.ordinals?.start ?? 0,
    serviceName: spec?.serviceName ?? '',
    podManagementPolicy: spec?.podManagementPolicy ?? 'OrderedReady',
    partition,
    ...(maxUnavailable === undefined ? {} : { maxUnavailable }),
    claimTemplates: (spec?.volumeClaimTemplates ?? []).map(trimClaimTemplate),
    whenScaled: spec?.persistentVolumeClaimRetentionPolicy?.whenScaled ?? 'Retain',
    whenDeleted: spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted ?? 'Retain',
    ...(system && { needsMajority: true }),
    ...(system && detectMembership(set)?.type !== 'separate' && { quorumSystem: system }),
    ...(spec?.template?.spec?.containers?.some(hasLogin) && { hasLogin: true }),
    ...workFacts(set),
    status: {
      observedGeneration: status?.observedGeneration ?? 0,
      replicas: status?.replicas ?? 0,
      ready: status?.readyReplicas ?? 0,
      updated: status?.updatedReplicas ?? 0,
      available: status?.availableReplicas ?? 0,
      currentRevision: intern(status?.currentRevision ?? ''),
      updateRevision: intern(status?.updateRevision ?? ''),
    },
  };
}

/** Returns the fields that both kinds of sets have. */
function trimSet(kind: string, set: Json<V1StatefulSet> | Json<V1DaemonSet>): SetBase {
  const { metadata, spec } = set;
  const podSpec = spec?.template?.spec;
  const manager = detectManager(kind, metadata);
  const templateWrite = lastWrite(metadata, 'template');
  const secret = findGeneratedSecret(set);
  const credentials = literalCredentials(podSpec);
  const pullSecrets = (podSpec?.imagePullSecrets ?? []).flatMap(({ name }) => name || []);
  return {
    meta: trimMeta(metadata),
    ...(manager && { manager }),
    ...(templateWrite && { templateWrite }),
    ...(spec?.template?.metadata?.annotations?.[RESTARTED_AT] !== undefined && { wasRestarted: true }),
    templateLabels: trimLabels(spec?.template?.metadata?.labels, undefined),
    ...(credentials.length > 0 && { credentials }),
    generation: metadata?.generation ?? 0,
    updateStrategy: spec?.updateStrategy?.type ?? 'RollingUpdate',
    minReadySeconds: spec?.minReadySeconds ?? 0,
    ports: trimPorts(podSpec),
    containers: containerNames(podSpec),
    mainContainer: findMainContainer(set),
    configMaps: findNames('ConfigMap', podSpec),
    secrets: [...new Set([...findNames('Secret', podSpec), ...pullSecrets])],
    ...(secret && { generatedSecret: secret.name }),
  };
}

/** Returns the latest write of a manager that owns a field in this part of a set. */
export function lastWrite(
  metadata: Json<V1ObjectMeta> | undefined,
  part: 'spec' | 'template',
): SetBase['templateWrite'] {
  type OwnedFields = { 'f:spec'?: { 'f:template'?: object } } | undefined;
  return (metadata?.managedFields ?? [])
    .filter(({ fieldsV1 }) => {
      const spec = (fieldsV1 as OwnedFields)?.['f:spec'];
      return part === 'spec' ? spec : spec?.['f:template'];
    })
    .map((entry) => ({ manager: entry.manager ?? '', at: time(entry.time) ?? 0 }))
    .sort((a, b) => a.at - b.at)
    .at(-1);
}

/** A rollback reuses a ControllerRevision. Only its `managedFields` then have the date. */
export function lastRevisionWrite(metadata: Json<V1ObjectMeta> | undefined): number {
  const writes = (metadata?.managedFields ?? []).map((entry) => time(entry.time) ?? 0);
  return Math.max(time(metadata?.creationTimestamp) ?? 0, ...writes);
}

function trimClaimTemplate(raw: Json<V1PersistentVolumeClaim>): ClaimTemplate {
  const storageClass = raw.spec?.storageClassName;
  return {
    name: raw.metadata?.name ?? '',
    storage: raw.spec?.resources?.requests?.['storage'] ?? '',
    ...(storageClass === undefined ? {} : { storageClass }),
  };
}

export function trimDaemonSet(raw: unknown): DaemonSet {
  const set = raw as Json<V1DaemonSet>;
  const { spec, status } = set;
  return {
    kind: 'DaemonSet',
    ...trimSet('DaemonSet', set),
    placement: placementSpec(spec?.template?.spec),
    ...(isNetworkPlugin(set) && { isNetworkPlugin: true }),
    templateGeneration: set.metadata?.annotations?.['deprecated.daemonset.template.generation'] ?? '',
    status: {
      observedGeneration: status?.observedGeneration ?? 0,
      desired: status?.desiredNumberScheduled ?? 0,
      current: status?.currentNumberScheduled ?? 0,
      ready: status?.numberReady ?? 0,
      updated: status?.updatedNumberScheduled ?? 0,
      available: status?.numberAvailable ?? 0,
      misscheduled: status?.numberMisscheduled ?? 0,
    },
  };
}

export function placementSpec(raw: unknown): PlacementSpec {
  const spec = raw as Json<V1PodSpec> | undefined;
  const required = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return {
    ...(spec?.nodeName ? { nodeName: spec.nodeName } : {}),
    ...(spec?.hostNetwork ? { hostNetwork: true } : {}),
    ...(spec?.nodeSelector ? { nodeSelector: spec.nodeSelector as Readonly<Record<string, string>> } : {}),
    ...(required ? { nodeAffinityTerms: (required.nodeSelectorTerms ?? []).map(trimTerm) } : {}),
    tolerations: (spec?.tolerations ?? []).map(({ key, operator, value, effect }) => ({
      ...(key ? { key } : {}),
      ...(operator ? { operator } : {}),
      ...(value ? { value } : {}),
      ...(effect ? { effect } : {}),
    })),
  };
}

export function trimTerm(raw: Json<V1NodeSelectorTerm>): NodeSelectorTerm {
  const trim = (requirements: Json<V1NodeSelectorTerm>['matchFields']): NodeSelectorTerm['matchFields'] =>
    requirements?.map(({ key, operator, values }) => ({
      key: key ?? '',
      operator: operator ?? '',
      ...(values ? { values } : {}),
    }));
  const matchExpressions = trim(raw.matchExpressions);
  const matchFields = trim(raw.matchFields);
  return { ...(matchExpressions ? { matchExpressions } : {}), ...(matchFields ? { matchFields } : {}) };
}

/** Puts init containers last, because users rarely need them. */
function containerNames(spec: Json<V1PodSpec> | undefined): readonly string[] {
  return internValue([...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].map((c) => c.name ?? ''));
}

/** The pod labels to keep. Pods with the same revision and role can share one copy of them. */
const POD_LABELS = [
  REPAIR_LABEL,
  'controller-revision-hash',
  'pod-template-generation',
  'app.kubernetes.io/name',
  'app',
  ...ROLE_LABELS,
];

export function trimPod(raw: unknown): Pod {
  const pod = raw as Json<V1Pod>;
  return trimPodMasking(pod, internValue(literalCredentials(pod.spec)));
}

/** Like {@link trimPod}, but with other credentials than those in the pod's spec. */
export function trimPodMasking(pod: Json<V1Pod>, credentials: readonly string[]): Pod {
  const { spec, status } = pod;
  const meta = trimMeta(pod.metadata, POD_LABELS);
  const target = targetNode(spec);
  const node = target ? intern(target) : undefined;
  const trimmed: Writable<Pod> = {
    kind: 'Pod',
    meta,
    revision: meta.labels['controller-revision-hash'] ?? '',
    phase: intern(status?.phase ?? 'Pending'),
    conditions: trimPodConditions(status?.conditions),
    containers: trimContainers(pod, credentials),
    ports: trimPorts(spec),
    claims: claimsOfPod(meta.name, spec),
    nodeName: spec?.nodeName ? node : undefined,
    targetNode: node,
  };
  const ephemeralClaims = ephemeralClaimsOfPod(meta.name, spec);
  if (ephemeralClaims.length > 0) trimmed.ephemeralClaims = ephemeralClaims;
  if (repairSince(meta.labels) !== undefined) {
    trimmed.containers = trimmed.containers.map(duringRepair);
    if (!hasOnlyStoppedImages(pod)) trimmed.hasRestoredImage = true;
  }
  if (credentials.length > 0) trimmed.credentials = credentials;
  if (spec?.hostNetwork) trimmed.hostNetwork = true;
  if ((pod.metadata?.generation ?? 0) > 1) trimmed.hasChangedSpec = true;
  const defaultContainer = pod.metadata?.annotations?.['kubectl.kubernetes.io/default-container'];
  if (defaultContainer) trimmed.defaultContainer = intern(defaultContainer);
  const startedAt = time(status?.startTime);
  if (startedAt !== undefined && trimmed.phase === 'Pending') trimmed.startedAt = startedAt;
  const graceEnd = time(pod.metadata?.deletionTimestamp);
  if (graceEnd !== undefined) trimmed.deletion = { graceEnd, finalizers: pod.metadata?.finalizers ?? [] };
  if (status?.reason) trimmed.reason = intern(status.reason);
  if (status?.message) trimmed.message = maskCredentials(status.message);
  return trimmed;
}

/** Drops the failures that stopping a container for repair has caused. */
function duringRepair(container: ContainerFacts): ContainerFacts {
  const { name, init, sidecar, restarts, state, exitCode } = container;
  if (state === 'running' || (init && !sidecar && exitCode === 0)) return container;
  return {
    name,
    init,
    sidecar,
    restarts,
    ready: false,
    started: false,
    state: 'waiting',
    reason: STOPPED_REASON,
  };
}

/** Keeps all labels, because node selectors can use any of them. */
export function trimNode(raw: unknown): Node {
  const node = raw as Json<V1Node>;
  const allocatable = trimAmounts(node.status?.allocatable);
  const { kernelVersion, kubeletVersion } = node.status?.nodeInfo ?? {};
  const { timeAdded } = node.spec?.taints?.find(({ key }) => key === CORDON_TAINT) ?? {};
  return {
    kind: 'Node',
    meta: trimMeta(node.metadata),
    ...(kernelVersion && { kernel: intern(kernelVersion) }),
    ...(kubeletVersion && { kubelet: intern(kubeletVersion) }),
    unschedulable: node.spec?.unschedulable ?? false,
    ...(timeAdded && { cordonedAt: new Date(timeAdded).getTime() }),
    taints: (node.spec?.taints ?? []).map((taint) => ({
      key: intern(taint.key ?? ''),
      value: intern(taint.value ?? ''),
      effect: intern(taint.effect ?? ''),
    })),
    // Omit heartbeat times, which change every few minutes.
    conditions: (node.status?.conditions ?? [])
      .filter(({ type, status }) => type === 'Ready' || (type === 'NetworkUnavailable' && status === 'True'))
      .map(trimCondition),
    ...(allocatable ? { allocatable: internValue(allocatable) } : {}),
  };
}

export function trimClaim(raw: unknown): Claim {
  const claim = raw as Json<V1PersistentVolumeClaim>;
  const { spec, status } = claim;
  const restoreMark = readMark(claim);
  return {
    kind: 'PersistentVolumeClaim',
    meta: trimMeta(claim.metadata, []),
    phase: intern(status?.phase ?? 'Pending'),
    storage: spec?.resources?.requests?.['storage'] ?? '',
    capacity: status?.capacity?.['storage'] ?? '',
    ...(spec?.storageClassName === undefined ? {} : { storageClass: intern(spec.storageClassName) }),
    ...(spec?.volumeName ? { volume: spec.volumeName } : {}),
    ...(restoreMark && { restoreMark }),
  };
}

/** client-go adds this to an object's messages once ten of them differ (tools/record/events_cache.go). */
const COMBINED_EVENTS = '(combined from similar events): ';

export function trimWarning(raw: unknown): Warning {
  return trimWarningMasking(raw as Json<CoreV1Event>, []);
}

/** Like {@link trimWarning}, for the event of a pod. It can quote the output of a probe or hook. */
export function trimWarningMasking(event: Json<CoreV1Event>, credentials: Pod['credentials']): Warning {
  const involved = event.involvedObject;
  const meta = trimMeta(event.metadata, []);
  const container = /^spec\.\w+\{(.+)\}$/.exec(involved?.fieldPath ?? '')?.[1];
  return {
    kind: 'Event',
    meta,
    involved: {
      kind: intern(involved?.kind ?? ''),
      name: involved?.name ?? '',
      uid: involved?.uid ?? '',
    },
    reason: intern(event.reason ?? ''),
    message: maskCredentials(event.message ?? '', credentials).replace(COMBINED_EVENTS, ''),
    ...(container && { container }),
    ...(event.source?.host && { node: event.source.host }),
    count: event.series?.count ?? event.count ?? 1,
    first: time(event.firstTimestamp) ?? time(event.eventTime) ?? meta.created,
    last:
      time(event.series?.lastObservedTime) ??
      time(event.lastTimestamp) ??
      time(event.eventTime) ??
      meta.created,
  };
}
