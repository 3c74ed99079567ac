import type {
  V1DaemonSet,
  V1OwnerReference,
  V1Pod,
  V1PodSpec,
  V1PodStatus,
  V1StatefulSet,
} from '@kubernetes/client-node';
import { isHelperName } from '../../domain/names.ts';
import type { Json, RawObject } from '../../kube/api/types.ts';
import type { Reason } from '../../state/causes/reason.ts';
import { containerFailure } from '../../state/members/podState.ts';
import { claimsOfPod, ephemeralClaimsOfPod } from '../../state/needs/claims.ts';
import { type TrackingResource, trackingResources } from '../../state/objects/managers.ts';
import { hasEnded } from '../../state/objects/podStatus.ts';
import { changeMessages, withoutProgramOutput } from '../../state/objects/programOutput.ts';
import type { SetKind } from '../../state/objects/refs.ts';
import { repairSince } from '../../state/objects/repair.ts';
import { targetNode, trimPod } from '../../state/objects/trim.ts';
import type { ObjectRef, StepObject } from './refs.ts';

export interface OwnerRef {
  readonly uid: string;
  readonly kind: string;
  /** Missing if a simulation has added the owner. */
  readonly apiVersion?: string;
  readonly name?: string;
  readonly controller: boolean;
}

/** An object, reduced to what controllers base their decisions on. A simulation changes its own copies. */
export interface SimulatedObject<Raw = RawObject> extends ObjectRef {
  readonly uid: string;
  /** The plural name in the API. */
  readonly resource: string;
  readonly labels: Readonly<Record<string, string | undefined>>;
  /** The finalizers that Kubernetes doesn't remove itself. */
  finalizers: readonly string[];
  readonly trackedBy?: readonly TrackingResource[];
  /** True if only controllers have written it, and none of them deploys manifests. */
  readonly isFromController?: true;
  /** When a ConfigMap or Secret was last written, in ms since 1970. */
  writtenAt?: number;
  owners: readonly OwnerRef[];
  isTerminating: boolean;
  /** The whole object. Empty for pods, and if only the metadata was read. */
  raw: Raw;
}

export interface PodItem extends SimulatedObject {
  /** Lists have only the fields in preflight/podMessage.worker.ts. */
  readonly spec: Json<V1PodSpec>;
  /** The node that the pod runs on, or that its DaemonSet has selected. */
  readonly node: string | undefined;
  /** True if it was created with its `nodeName`. Lists in protobuf don't tell. */
  readonly isPinned?: true;
  /** The names of its claims, including those of `ephemeralClaims`. */
  readonly claims: readonly string[];
  readonly ephemeralClaims: readonly string[];
  /** Increases with each change of the spec, such as a resize. */
  readonly generation: number;
  readonly hasEnded: boolean;
  /** False if the server removes the pod without waiting for its node. */
  hasGracePeriod: boolean;
  isScheduled: boolean;
  /** The condition Ready. It can stay true on a failed node. */
  isReady: boolean;
  /** When the condition Ready last changed, in ms since 1970. */
  readonly readySince: number;
  /** The earliest start of its present containers and init containers, in ms since 1970. */
  readonly startedAt: number | undefined;
  /** Why the pod can't be scheduled, or its containers can't run. */
  readonly failures: readonly Reason[];
  /** The pod with its status, if it isn't ready or has restarted. */
  readonly unsettled: Json<V1Pod> | undefined;
}

/** A StatefulSet or a DaemonSet. The fields of the other kind are missing. */
export type AnySet = Json<V1StatefulSet> & Json<V1DaemonSet>;
export type SetItem = SimulatedObject<AnySet> & SimulatedObject & { readonly kind: SetKind };

export type Type = Pick<SimulatedObject, 'apiVersion' | 'kind' | 'resource'>;

function type(apiVersion: string, kind: string, resource = `${kind.toLowerCase()}s`): Type {
  return { apiVersion, kind, resource };
}

export const types = {
  Pod: type('v1', 'Pod'),
  Node: type('v1', 'Node'),
  Namespace: type('v1', 'Namespace'),
  Service: type('v1', 'Service'),
  Secret: type('v1', 'Secret'),
  ConfigMap: type('v1', 'ConfigMap'),
  Quota: type('v1', 'ResourceQuota'),
  Endpoints: type('v1', 'Endpoints', 'endpoints'),
  Claim: type('v1', 'PersistentVolumeClaim'),
  Volume: type('v1', 'PersistentVolume'),
  StatefulSet: type('apps/v1', 'StatefulSet'),
  DaemonSet: type('apps/v1', 'DaemonSet'),
  Deployment: type('apps/v1', 'Deployment'),
  ReplicaSet: type('apps/v1', 'ReplicaSet'),
  ReplicationController: type('v1', 'ReplicationController'),
  Job: type('batch/v1', 'Job'),
  CronJob: type('batch/v1', 'CronJob'),
  Revision: type('apps/v1', 'ControllerRevision'),
  Budget: type('policy/v1', 'PodDisruptionBudget'),
  Autoscaler: type('autoscaling/v2', 'HorizontalPodAutoscaler'),
  StorageClass: type('storage.k8s.io/v1', 'StorageClass', 'storageclasses'),
  VolumeSnapshot: type('snapshot.storage.k8s.io/v1', 'VolumeSnapshot'),
  Role: type('rbac.authorization.k8s.io/v1', 'Role'),
  RoleBinding: type('rbac.authorization.k8s.io/v1', 'RoleBinding'),
  ClusterRole: type('rbac.authorization.k8s.io/v1', 'ClusterRole'),
  ClusterRoleBinding: type('rbac.authorization.k8s.io/v1', 'ClusterRoleBinding'),
  Definition: type('apiextensions.k8s.io/v1', 'CustomResourceDefinition'),
};

export function groupOf({ apiVersion }: Pick<Type, 'apiVersion'>): string {
  return apiVersion.slice(0, Math.max(0, apiVersion.indexOf('/')));
}

export function hasCustomGroup(object: Pick<Type, 'apiVersion'>): boolean {
  return groupOf(object).includes('.') && !groupOf(object).endsWith('.k8s.io');
}

/** Compares the group, too, because custom resources can have the same kind. */
export function hasType(object: Omit<Type, 'resource'>, wanted: Type): boolean {
  return object.kind === wanted.kind && groupOf(object) === groupOf(wanted);
}

export const isPod = (item: SimulatedObject): item is PodItem => 'claims' in item;
export const isClaim = (object: ObjectRef): boolean => hasType(object, types.Claim);

export function isSet(item: SimulatedObject): item is SetItem {
  return (hasType(item, types.StatefulSet) || hasType(item, types.DaemonSet)) && 'spec' in item.raw;
}

/** Returns a key that stays the same when an object is re-created. */
export function nameKey(object: Pick<ObjectRef, 'apiVersion' | 'kind' | 'namespace' | 'name'>): string {
  return `${groupOf(object)}/${object.kind}/${object.namespace ?? ''}/${object.name}`;
}

export function refOf({ apiVersion, kind, namespace, name, uid }: ObjectRef): ObjectRef {
  return { apiVersion, kind, namespace, name, uid };
}

/** Returns the object of a step. The step on a set fails if its spec changes after it was read. */
export function stepObject(item: SimulatedObject): StepObject {
  const generation = isSet(item) ? item.raw.metadata?.generation : undefined;
  return { ...refOf(item), resource: item.resource, generation };
}

const BUILT_IN_FINALIZER =
  /^(?:foregroundDeletion|orphan|external-attacher\/.*)$|(?:^|\.)(?:kubernetes|k8s)\.io(?:\/|$)/;

export function ownerRef(reference: Json<V1OwnerReference>): Required<OwnerRef> {
  const { uid = '', apiVersion = '', kind = '', name = '', controller = false } = reference;
  return { uid, apiVersion, kind, name, controller };
}

/** Keeps only the metadata of an object. */
export function metadataItem(
  { apiVersion, kind, resource }: Type,
  { metadata = {} }: RawObject,
): SimulatedObject {
  const { namespace, name = '', uid = '', labels = {}, finalizers = [], ownerReferences = [] } = metadata;
  const owners = ownerReferences.map(ownerRef);
  // The token controller deletes a token with its ServiceAccount, as if that were its owner.
  const account = kind === 'Secret' && metadata.annotations?.['kubernetes.io/service-account.uid'];
  return {
    apiVersion,
    kind,
    resource,
    namespace,
    name,
    uid,
    labels,
    finalizers: finalizers.filter((finalizer) => !BUILT_IN_FINALIZER.test(finalizer)),
    trackedBy: trackingResources(kind, metadata),
    ...(hasOnlyControllers(metadata) && { isFromController: true }),
    ...((kind === 'ConfigMap' || kind === 'Secret') && { writtenAt: findLastWrite(metadata) }),
    owners: account ? [...owners, { uid: account, kind: 'ServiceAccount', controller: false }] : owners,
    isTerminating: Boolean(metadata.deletionTimestamp),
    raw: {},
  };
}

/** A field manager is named after its program. Istio's is `pilot-discovery`. */
const CONTROLLER = /controller|operator|manager|^(?:kube-apiserver|pilot-discovery|kyverno)$/;
const DEPLOYER = /^(?:argocd|kustomize|helm|kapp|pulumi)-/;

function hasOnlyControllers({ managedFields = [] }: NonNullable<RawObject['metadata']>): boolean {
  return (
    managedFields.length > 0 &&
    managedFields.every(({ manager = '' }) => CONTROLLER.test(manager) && !DEPLOYER.test(manager))
  );
}

function findLastWrite({
  creationTimestamp,
  managedFields = [],
}: NonNullable<RawObject['metadata']>): number {
  const times = [creationTimestamp, ...managedFields.map(({ time }) => time)];
  return Math.max(...times.map((time) => new Date(time ?? 0).getTime()));
}

export function createItem(itemType: Type, raw: RawObject): SimulatedObject {
  const item = metadataItem(itemType, raw);
  if (hasType(itemType, types.Pod)) return podItem(item, raw);
  // The items of a list have no type.
  return { ...item, raw: { ...raw, apiVersion: item.apiVersion, kind: item.kind } };
}

function podItem(item: SimulatedObject, { metadata, spec = {}, status = {} }: Json<V1Pod>): PodItem {
  const { nodeName, terminationGracePeriodSeconds: seconds } = spec;
  const ready = status.conditions?.find(({ type }) => type === 'Ready') ?? {};
  const hasRestarted = status.containerStatuses?.some(({ restartCount }) => restartCount);
  return {
    ...item,
    spec,
    node: targetNode(spec),
    ...pinOf(metadata),
    // The temporary pod of Browse Files holds no claim: it ends when the claim is needed or deleted.
    claims: isHelperName(item.name) ? [] : claimsOfPod(item.name, spec),
    ephemeralClaims: ephemeralClaimsOfPod(item.name, spec),
    generation: metadata?.generation ?? 0,
    hasEnded: hasEnded(status.phase),
    // Protobuf lists omit zeros.
    hasGracePeriod: Boolean(item.isTerminating ? metadata?.deletionGracePeriodSeconds : seconds),
    isScheduled: Boolean(nodeName),
    isReady: status.phase === 'Running' && ready.status === 'True',
    readySince: new Date(ready.lastTransitionTime ?? 0).getTime(),
    startedAt: findStart(status),
    failures: ready.status === 'True' ? [] : findFailures({ metadata, spec, status }),
    unsettled: ready.status !== 'True' || hasRestarted ? { metadata, spec, status } : undefined,
  };
}

/** The scheduler's binding leaves no managed field. */
function pinOf({ managedFields = [] }: Json<V1Pod>['metadata'] = {}): Pick<PodItem, 'isPinned'> {
  type Fields = Partial<Record<string, Record<string, unknown>>> | undefined;
  return managedFields.some(({ fieldsV1 }) => (fieldsV1 as Fields)?.['f:spec']?.['f:nodeName'])
    ? { isPinned: true }
    : {};
}

function findStart({
  initContainerStatuses = [],
  containerStatuses = [],
}: Json<V1PodStatus>): number | undefined {
  const starts = [...initContainerStatuses, ...containerStatuses].flatMap(
    ({ state }) => (state?.running ?? state?.terminated)?.startedAt ?? [],
  );
  return starts.length > 0 ? Math.min(...starts.map((start) => new Date(start).getTime())) : undefined;
}

function findFailures(raw: Json<V1Pod>): readonly Reason[] {
  if (!raw.status?.phase || repairSince(raw.metadata?.labels) !== undefined) return [];
  const { conditions, containers } = trimPod(raw);
  const message = conditions.find(({ reason }) => reason === 'Unschedulable')?.message;
  if (message) return [{ type: 'unschedulable', message }];
  // A plan doesn't know the values of the pod's Secrets, so it can't mask them.
  return containers
    .map((container) => changeMessages(container, withoutProgramOutput))
    .flatMap(containerFailure);
}

export function controllerOf({ owners }: SimulatedObject): OwnerRef | undefined {
  return owners.find(({ controller }) => controller);
}

export function isOwnedBy({ owners }: SimulatedObject, owner: SimulatedObject): boolean {
  return owners.some(({ uid }) => uid === owner.uid);
}
