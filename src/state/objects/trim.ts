/* eslint complexity: off -- each default counts as a branch */
import type {
  CoreV1Event,
  V1DaemonSet,
  V1NodeSelectorTerm,
  V1Node,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodSpec,
  V1StatefulSet,
} from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { intern, internValue } from './intern.ts';
import type {
  Claim,
  ClaimTemplate,
  DaemonSet,
  Node,
  NodeSelectorTerm,
  PlacementSpec,
  Pod,
  StatefulSet,
  Warning,
} from './objects.ts';
import { time, trimMeta, type Writable } from './trimMeta.ts';
import {
  targetNode,
  trimAmounts,
  trimCondition,
  trimContainers,
  trimPodConditions,
  trimPorts,
} from './trimParts.ts';

// Reduces API objects to the fields that are used. Missing fields get the API server's defaults (pkg/apis/apps/v1/defaults.go).

export function trimStatefulSet(raw: unknown): StatefulSet {
  const set = raw as Json<V1StatefulSet>;
  const { spec, status } = set;
  const { partition = 0, maxUnavailable } = spec?.updateStrategy?.rollingUpdate ?? {};
  return {
    kind: 'StatefulSet',
    meta: trimMeta(set.metadata),
    generation: set.metadata?.generation ?? 0,
    replicas: spec?.replicas ?? 1,
    start: spec?.ordinals?.start ?? 0,
    serviceName: spec?.serviceName ?? '',
    podManagementPolicy: spec?.podManagementPolicy ?? 'OrderedReady',
    updateStrategy: spec?.updateStrategy?.type ?? 'RollingUpdate',
    partition,
    ...(maxUnavailable === undefined ? {} : { maxUnavailable }),
    minReadySeconds: spec?.minReadySeconds ?? 0,
    claimTemplates: (spec?.volumeClaimTemplates ?? []).map(trimClaimTemplate),
    whenScaled: spec?.persistentVolumeClaimRetentionPolicy?.whenScaled ?? 'Retain',
    whenDeleted: spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted ?? 'Retain',
    ports: trimPorts(spec?.template?.spec),
    containers: containerNames(spec?.template?.spec),
    status: {
      observedGeneration: status?.observedGeneration ?? 0,
      replicas: status?.replicas ?? 0,
      ready: status?.readyReplicas ?? 0,
      updated: status?.updatedReplicas ?? 0,
      currentRevision: intern(status?.currentRevision ?? ''),
      updateRevision: intern(status?.updateRevision ?? ''),
    },
  };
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
    meta: trimMeta(set.metadata),
    generation: set.metadata?.generation ?? 0,
    placement: placementSpec(spec?.template?.spec),
    ports: trimPorts(spec?.template?.spec),
    containers: containerNames(spec?.template?.spec),
    updateStrategy: spec?.updateStrategy?.type ?? 'RollingUpdate',
    minReadySeconds: spec?.minReadySeconds ?? 0,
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

function trimTerm(raw: Json<V1NodeSelectorTerm>): NodeSelectorTerm {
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

/** The pod labels to keep. All pods of a revision have the same values, so they can share one copy. */
const POD_LABELS = ['controller-revision-hash', 'pod-template-generation', 'app.kubernetes.io/name', 'app'];

const NO_CLAIMS: readonly string[] = Object.freeze([]);

function claimNames(spec: Json<V1PodSpec> | undefined): readonly string[] {
  const volumes = spec?.volumes?.filter((volume) => volume.persistentVolumeClaim) ?? [];
  return volumes.length === 0
    ? NO_CLAIMS
    : volumes.map((volume) => volume.persistentVolumeClaim?.claimName ?? '');
}

export function trimPod(raw: unknown): Pod {
  const pod = raw as Json<V1Pod>;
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
    containers: trimContainers(pod),
    ports: trimPorts(spec),
    claims: claimNames(spec),
    nodeName: spec?.nodeName ? node : undefined,
    targetNode: node,
  };
  if (status?.reason) trimmed.reason = intern(status.reason);
  if (status?.message) trimmed.message = status.message;
  return trimmed;
}

/** Keeps all labels, because node selectors can use any of them. */
export function trimNode(raw: unknown): Node {
  const node = raw as Json<V1Node>;
  const allocatable = trimAmounts(node.status?.allocatable);
  return {
    kind: 'Node',
    meta: trimMeta(node.metadata),
    unschedulable: node.spec?.unschedulable ?? false,
    taints: (node.spec?.taints ?? []).map((taint) => ({
      key: intern(taint.key ?? ''),
      value: intern(taint.value ?? ''),
      effect: intern(taint.effect ?? ''),
    })),
    // Omit heartbeat times, which change every few minutes.
    conditions: (node.status?.conditions ?? []).filter(({ type }) => type === 'Ready').map(trimCondition),
    ...(allocatable ? { allocatable: internValue(allocatable) } : {}),
  };
}

export function trimClaim(raw: unknown): Claim {
  const claim = raw as Json<V1PersistentVolumeClaim>;
  const { spec, status } = claim;
  return {
    kind: 'PersistentVolumeClaim',
    meta: trimMeta(claim.metadata, []),
    phase: intern(status?.phase ?? 'Pending'),
    storage: spec?.resources?.requests?.['storage'] ?? '',
    capacity: status?.capacity?.['storage'] ?? '',
    ...(spec?.storageClassName === undefined ? {} : { storageClass: intern(spec.storageClassName) }),
    ...(spec?.volumeName ? { volume: spec.volumeName } : {}),
  };
}

export function trimWarning(raw: unknown): Warning {
  const event = raw as Json<CoreV1Event>;
  const involved = event.involvedObject;
  const meta = trimMeta(event.metadata, []);
  return {
    kind: 'Event',
    meta,
    involved: {
      kind: intern(involved?.kind ?? ''),
      name: involved?.name ?? '',
      uid: involved?.uid ?? '',
    },
    reason: intern(event.reason ?? ''),
    message: event.message ?? '',
    count: event.series?.count ?? event.count ?? 1,
    last:
      time(event.series?.lastObservedTime) ??
      time(event.lastTimestamp) ??
      time(event.eventTime) ??
      meta.created,
  };
}
