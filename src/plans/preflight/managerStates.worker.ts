import type { V1APIGroup } from '@kubernetes/client-node';
import { hasCode, UserError } from '../../base/errors.ts';
import { objectPath } from '../../kube/api/discovery.ts';
import { getObject, ifExists, METADATA } from '../../kube/api/typedClients.ts';
import type { Json, RawObject } from '../../kube/api/types.ts';
import type { Manager } from '../../state/objects/managers.ts';
import { groupOf, type Item } from '../model/item.ts';
import type { ObjectRef } from '../model/refs.ts';
import { fightsOperator, type ManagedChange } from '../risks/managerRisks.ts';
import type { ManagerState } from '../risks/surroundings.ts';
import type { Snapshot } from './snapshot.worker.ts';

// The fields and marks in this file are from each project's source, as of August 2026.

/** The fields that matter in the resources of operators, Flux and Argo CD. */
type Resource = RawObject & {
  readonly spec?: Readonly<Record<string, unknown>> & {
    readonly upgrade?: { readonly remediation?: { readonly strategy?: string } };
    readonly sourceRef?: Partial<ObjectRef>;
    readonly chartRef?: Partial<ObjectRef>;
    readonly chart?: { readonly spec?: { readonly sourceRef?: Partial<ObjectRef> } };
    readonly syncPolicy?: { readonly syncOptions?: readonly string[] };
  };
};

/** `unknown` means that the user may not read the resource, or that the server doesn't answer for its kind. */
type Reading = Resource | 'gone' | 'unknown';

/** The time limit (ms) for a custom resource, because its conversion webhook may never answer. */
const TIMEOUT = 8_000;

/**
 * Finds out what the manager of a set does about a change. Sends no request for a change that only replaces pods.
 * Returns undefined for a manager that does the usual.
 * @throws UserError if the server can't be reached
 */
export async function readManagerState(
  snapshot: Snapshot,
  managed: ManagedChange,
): Promise<ManagerState | undefined> {
  const { item, manager, change } = managed;
  if (manager.type === 'operator')
    return fightsOperator(managed) ? operatorState(snapshot, item, manager) : undefined;
  if (manager.type === 'helm' || change === 'pods' || change === 'delete') return undefined;
  const mark = manager.type === 'flux' ? fluxForceMark(managed) : argoForceMark(managed);
  if (mark !== undefined) return { type: 'replaces', mark };
  const isImmutable = change === 'immutable';
  // Argo CD has no field that suspends it.
  if (manager.type === 'argocd' && !isImmutable) return undefined;
  const resource =
    manager.type === 'flux'
      ? await readResource(snapshot, fluxResourceOf(item, manager))
      : await readApplication(snapshot, manager.name);
  return isImmutable ? replacingState(resource) : suspendedState(resource);
}

function replacingState(resource: Reading): ManagerState | undefined {
  if (resource === 'unknown') return { type: 'unknown' };
  const field = resource === 'gone' ? undefined : forceField(resource);
  return field === undefined ? undefined : { type: 'replaces', mark: field };
}

function suspendedState(resource: Reading): ManagerState | undefined {
  const isSuspended = typeof resource !== 'string' && resource.spec?.['suspend'] === true;
  return isSuspended ? { type: 'paused', mark: 'spec.suspend' } : undefined;
}

async function operatorState(
  snapshot: Snapshot,
  set: Item,
  { apiVersion = '', kind, name }: Manager,
): Promise<ManagerState | undefined> {
  const resource = await readResource(snapshot, { apiVersion, kind, name, namespace: set.namespace });
  if (typeof resource === 'string') return { type: resource };
  if (resource.metadata?.deletionTimestamp) return { type: 'terminating' };
  const mark = pauseMark(resource) ?? pauseMark({ metadata: set.raw.metadata ?? {} }, [TIGERA_IGNORE]);
  return mark === undefined ? undefined : { type: 'paused', mark };
}

/** Tigera's operator has its mark on the DaemonSet. */
const TIGERA_IGNORE = 'unsupported.operator.tigera.io/ignore=true';

/** The labels and annotations that pause an operator. */
const PAUSE_MARKS = [
  'eck.k8s.elastic.co/pause-orchestration=true',
  'eck.k8s.elastic.co/managed=false',
  'rabbitmq.com/pauseReconciliation=true',
  'strimzi.io/pause-reconciliation=true',
  'cnpg.io/reconciliationLoop=disabled',
  ...['redis', 'redisreplication', 'rediscluster', 'redissentinel'].map(
    (kind) => `${kind}.opstreelabs.in/skip-reconcile=true`,
  ),
];

/** In contrast, `pause`, `stop` and `stopped` stop the database, and the operator goes on. */
const PAUSE_FIELDS = ['paused', 'suspend'];

/** Returns the field, label or annotation that pauses a resource. */
function pauseMark({ metadata = {}, spec = {} }: Resource, marks = PAUSE_MARKS): string | undefined {
  // ClickHouse's operator has strings for booleans.
  const field = PAUSE_FIELDS.find((name) => /^(?:true|yes|on|1)$/i.test(String(spec[name])));
  if (field !== undefined) return `spec.${field}`;
  return Object.entries({ ...metadata.labels, ...metadata.annotations })
    .map(([key, value]) => `${key}=${value}`)
    .find((mark) => marks.includes(mark));
}

function fluxForceMark({ item, change }: ManagedChange): string | undefined {
  const key = 'kustomize.toolkit.fluxcd.io/force';
  const { labels, annotations } = item.raw.metadata ?? {};
  const isForced = [labels?.[key], annotations?.[key]].some((value) => value?.toLowerCase() === 'enabled');
  return isForced && change === 'immutable' ? key : undefined;
}

/** With both options, Argo CD deletes an object for any difference. */
function argoForceMark({ item, change }: ManagedChange): string | undefined {
  const text = item.raw.metadata?.annotations?.['argocd.argoproj.io/sync-options'] ?? '';
  const options = text.split(',').map((option) => option.trim());
  const found = options.filter(isForceOption);
  return found.length >= (change === 'immutable' ? 1 : 2) ? found.join(',') : undefined;
}

function isForceOption(option: string): boolean {
  return option === 'Force=true' || option === 'Replace=true';
}

/** Returns the setting with which a Kustomization, HelmRelease or Application replaces the objects that it can't update. */
function forceField({ spec = {} }: Resource): string | undefined {
  if (spec['force'] === true) return 'spec.force';
  if (spec.upgrade?.remediation?.strategy === 'uninstall') return 'spec.upgrade.remediation';
  return spec.syncPolicy?.syncOptions?.find(isForceOption);
}

function fluxResourceOf({ labels, namespace }: Item, manager: Manager): ObjectRef {
  const [group, version, kind] =
    manager.kind === 'Flux HelmRelease'
      ? ['helm.toolkit.fluxcd.io', 'v2', 'HelmRelease']
      : ['kustomize.toolkit.fluxcd.io', 'v1', 'Kustomization'];
  const apiVersion = `${group}/${version}`;
  return { apiVersion, kind, name: manager.name, namespace: labels[`${group}/namespace`] ?? namespace };
}

/** Returns whether a Flux Kustomization is known to leave its objects behind when it is deleted. */
export async function leavesObjects(snapshot: Snapshot, kustomization: Item): Promise<boolean> {
  const resource = await readResource(snapshot, kustomization);
  if (typeof resource === 'string') return false;
  const { deletionPolicy = 'MirrorPrune', prune, suspend } = resource.spec ?? {};
  if (suspend === true) return true;
  return deletionPolicy === 'Orphan' || (deletionPolicy === 'MirrorPrune' && prune === false);
}

/** Returns whether a Kustomization or HelmRelease may deploy from one of these sources. */
export async function mayDeployFrom(
  snapshot: Snapshot,
  deployer: Item,
  sources: readonly Item[],
): Promise<boolean> {
  const resource = await readResource(snapshot, deployer);
  if (typeof resource === 'string') return resource === 'unknown';
  const { sourceRef, chartRef, chart, suspend } = resource.spec ?? {};
  if (suspend === true) return false;
  const {
    kind,
    name,
    namespace = deployer.namespace,
  } = sourceRef ?? chartRef ?? chart?.spec?.sourceRef ?? {};
  return sources.some(
    (source) => source.kind === kind && source.name === name && source.namespace === namespace,
  );
}

/** An object doesn't name the namespace of its Application, unless that is outside Argo CD's own: `<namespace>_<name>`. */
function readApplication({ client, signal }: Snapshot, application: string): Promise<Reading> {
  const name = application.slice(application.indexOf('_') + 1);
  const request = {
    path: '/apis/argoproj.io/v1alpha1/applications',
    query: { fieldSelector: `metadata.name=${name}` },
    signal,
    timeout: TIMEOUT,
  };
  return toReading(async () => {
    const list = await ifExists(client.json<{ items?: readonly Resource[] }>(request));
    return list?.items?.find((one) => forceField(one) !== undefined) ?? list?.items?.[0];
  });
}

function readResource(snapshot: Snapshot, ref: ObjectRef): Promise<Reading> {
  const { client, signal } = snapshot;
  // A built-in owner can't be paused, and may be a Secret.
  const accept = groupOf(ref) === '' ? METADATA : undefined;
  return toReading(async () => {
    const path = (await servedPath(snapshot, ref)) ?? (await preferredPath(snapshot, ref));
    if (path === undefined) return undefined;
    return ifExists(client.json<Resource>({ path, signal, accept, timeout: TIMEOUT }));
  });
}

/** Returns undefined if the server doesn't serve the kind in this version. */
async function servedPath({ client, signal }: Snapshot, ref: ObjectRef): Promise<string | undefined> {
  const { namespace } = ref;
  try {
    return (await objectPath(client, { ...ref, namespace }, 'default', signal)).path;
  } catch (error) {
    if (error instanceof UserError && (error.reason === 'UnknownKind' || error.reason === 'UnknownVersion'))
      return undefined;
    throw error;
  }
}

/** An owner reference keeps its version after the operator has stopped serving that. */
async function preferredPath(snapshot: Snapshot, ref: ObjectRef): Promise<string | undefined> {
  const name = groupOf(ref);
  if (!/^[a-z0-9][a-z0-9.-]*$/.test(name)) return undefined;
  const group = await getObject<Json<V1APIGroup>>(snapshot.client, `/apis/${name}`, snapshot.signal);
  const apiVersion = group?.preferredVersion?.groupVersion;
  return apiVersion === undefined ? undefined : servedPath(snapshot, { ...ref, apiVersion });
}

async function toReading(read: () => Promise<Resource | undefined>): Promise<Reading> {
  try {
    return (await read()) ?? 'gone';
  } catch (error) {
    if (hasCode(error, 'forbidden', 'invalid', 'server', 'timeout')) return 'unknown';
    throw error;
  }
}
