import type { V1PersistentVolume, V1PodSpec } from '@kubernetes/client-node';
import { hasCode } from '../../base/errors.ts';
import { maskCredentials } from '../../base/mask.ts';
import { dryRun } from '../../kube/api/api.ts';
import { isUnanswered } from '../../kube/api/failedReads.ts';
import { allItems, ifExists, typedClients } from '../../kube/api/typedClients.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { found } from '../../state/causes/cause.ts';
import { matchMessage } from '../../state/causes/table.ts';
import type { PreflightCheck, PreflightResult } from '../model/checks.ts';
import { groupOf, hasCustomGroup, hasType, nameKey, type Type, types } from '../model/item.ts';
import { isUnchecked } from '../model/model.ts';
import { parseUsage } from '../model/quotaUsage.ts';
import type { StepObject } from '../model/refs.ts';
import { createObject } from '../steps/helpers/requests.worker.ts';
import type { Step } from '../steps/table.worker.ts';
import type { Snapshot } from './snapshot.worker.ts';

type CheckOf<T extends PreflightCheck['type']> = PreflightCheck & { readonly type: T };

/** The most nodes whose pods a plan reads. */
const MAX_READ_NODES = 20;

const UNCHECKED: PreflightResult = { isUnchecked: true };

/**
 * Changes nothing. The result is unchecked if `steps` would change it, or the server gives no answer.
 * @throws UserError if the server can't be reached
 */
export async function runCheck(
  snapshot: Snapshot,
  check: PreflightCheck,
  steps: readonly Step[],
): Promise<PreflightResult> {
  const changed = steps.filter(changesObject).map(({ object }) => object);
  try {
    switch (check.type) {
      case 'admission':
        if (changed.some(affectsAdmission)) return await checkPriorityClass(snapshot, check, changed);
        return await askAdmission(snapshot, check);
      case 'storageClass':
        return changed.some(providesStorage) ? {} : await checkStorageClass(snapshot, check);
      case 'reference':
        return await checkReference(snapshot, check, steps.filter(changesObject));
      case 'podsOfNode':
        if (snapshot.podsByNode.size < MAX_READ_NODES) await snapshot.podsOn(check.name);
        return {};
      case 'namespace':
        await snapshot.loadNamespace(check.name);
        return {};
      case 'nodes':
        await snapshot.loadNodes();
        return snapshot.hasAllNodes ? {} : (unreadResult(snapshot, types.Node) ?? UNCHECKED);
    }
  } catch (error) {
    if (!isAnswer(error) && !isUnanswered(error)) throw error;
    const permission = missingPermission(error);
    return { ...UNCHECKED, missingPermission: permission, hasFailed: permission === undefined };
  }
}

/** Returns the result of a check whose list couldn't be read, or undefined if it was read. */
function unreadResult(
  { unchecked }: Snapshot,
  { resource }: Type,
  namespace?: string,
): PreflightResult | undefined {
  const unread = unchecked.find((list) => list.resource === resource && list.namespace === namespace);
  if (unread?.isForbidden) return { ...UNCHECKED, missingPermission: `list ${resource}` };
  return unread && { ...UNCHECKED, hasFailed: unread.failure !== undefined };
}

/** Returns false for errors that pass, and say nothing about the check. */
function isAnswer(error: unknown): error is ApiError {
  return error instanceof ApiError && !hasCode(error, 'unauthorized', 'busy');
}

function changesObject(step: Step): boolean {
  return step.type !== 'apply' || step.object.uid === undefined || step.changes.length > 0;
}

const ADMISSION_KINDS = [
  'Namespace',
  'ServiceAccount',
  'LimitRange',
  'ResourceQuota',
  'PriorityClass',
  'RuntimeClass',
];

function affectsAdmission(object: StepObject): boolean {
  return ADMISSION_KINDS.includes(object.kind) || groupOf(object) === 'admissionregistration.k8s.io';
}

function providesStorage(object: StepObject): boolean {
  return hasType(object, types.StorageClass) || (hasType(object, types.Volume) && object.uid === undefined);
}

/** Returns the verb and resource that an authorizer has denied. Admission uses the same status. */
function missingPermission(error: unknown): string | undefined {
  const message = error instanceof ApiError ? (error.body?.message ?? '') : '';
  return /" cannot (\w+) resource "([\w/]+)"/.exec(message)?.slice(1).join(' ');
}

async function askAdmission(
  snapshot: Snapshot,
  { objectType, object }: CheckOf<'admission'>,
): Promise<PreflightResult> {
  const { name = '', namespace } = object.metadata ?? {};
  const options = { signal: snapshot.signal };
  const create = (asName: string) => {
    // The server never generates a suffix with a vowel.
    const body = { ...object, metadata: { ...object.metadata, name: asName.replace('*', 'check') } };
    return createObject(dryRun(snapshot.checker), { ...objectType, namespace }, body, options);
  };
  // Admission runs before the name check. If the name is taken, another one shows what admission adds.
  const createRenamed = (): Promise<PreflightResult> =>
    create(`${name}999`).then(
      (admitted) => ({ admitted }),
      (error: unknown) => {
        if (!isAnswer(error)) throw error;
        return {};
      },
    );
  const key = nameKey({ ...objectType, namespace, name });
  const isTaken = snapshot.all.some((item) => item.name === name && nameKey(item) === key);
  const renamed = isTaken ? createRenamed() : undefined;
  renamed?.catch(() => undefined); // The caller gets the error if the result is needed.
  try {
    return { admitted: await create(name) };
  } catch (error) {
    if (!isAnswer(error) || missingPermission(error)) throw error;
    if (error.reason !== 'AlreadyExists') return parseRejection(snapshot, error, namespace);
  }
  return renamed ?? createRenamed();
}

/**
 * Checks only whether the cluster limits a pod's priority class, with a stand-in for a pod that needs the
 * `changed` objects. The limit applies to all namespaces, and only a ResourceQuota lifts it. So for a new
 * namespace, which has no quota, a rejection in `default` counts.
 */
async function checkPriorityClass(
  snapshot: Snapshot,
  { objectType, object }: CheckOf<'admission'>,
  changed: readonly StepObject[],
): Promise<PreflightResult> {
  const spec = object['spec'] as V1PodSpec;
  if (!spec.priorityClassName || changed.some(({ kind }) => kind === 'ResourceQuota')) return UNCHECKED;
  const own = object.metadata?.namespace;
  const isNew = changed.some(({ kind, name, uid }) => kind === 'Namespace' && name === own && !uid);
  const namespace = isNew ? 'default' : own;
  const pod = { metadata: { generateName: 'check-' }, spec: standIn(spec) };
  try {
    const options = { signal: snapshot.signal };
    await createObject(dryRun(snapshot.checker), { ...objectType, namespace }, pod, options);
  } catch (error) {
    if (!isAnswer(error)) throw error;
    const message = maskCredentials(error.body?.message ?? '');
    const match = matchMessage('admission', message);
    if (match?.cause === 'priority-class-limited') return { obstacle: found(match.cause, {}, message) };
  }
  return UNCHECKED;
}

/** Returns a pod spec with the same priority class that needs no other object, and no privileges. */
function standIn({ priorityClassName, containers }: V1PodSpec): object {
  const securityContext = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  return {
    priorityClassName,
    containers: containers.map(({ name, image, resources }) => ({ name, image, resources, securityContext })),
  };
}

const EXCEEDED = /exceeded quota: ([\w.-]+), requested: (\S+), used: (\S+), limited: (\S+)$/;

/** @throws the error if it isn't a lasting rejection */
function parseRejection(snapshot: Snapshot, error: ApiError, namespace: string | undefined): PreflightResult {
  const message = error.body?.message ?? '';
  const [, name, requested, used, hard] = EXCEEDED.exec(message) ?? [];
  // Quotas come last in admission, and still count the pods that will be gone. So the simulation decides.
  if (name !== undefined) {
    if (isUnchecked(snapshot, types.Quota, namespace)) {
      const metadata = { namespace, name, uid: `assumed-${namespace}/${name}` };
      const [spec, status] = [{ hard: parseAmounts(hard) }, { used: parseAmounts(used) }];
      snapshot.include(types.Quota, { metadata, spec, status });
    }
    return { requested: parseUsage(parseAmounts(requested)) };
  }
  const masked = maskCredentials(message);
  const match = matchMessage('admission', masked);
  // The usage of a new quota is unknown for a moment.
  if (!match || message.includes('status unknown for quota')) throw error;
  return { obstacle: found(match.cause, match.values, masked) };
}

/** Parses `pods=1,requests.cpu=2`. */
function parseAmounts(text = ''): Readonly<Record<string, string>> {
  return Object.fromEntries(text.split(',').map((pair) => pair.split('=') as [string, string]));
}

/** Without a provisioner, a claim needs an available volume of its class. Ignores size and labels. */
async function checkStorageClass(
  { checker, signal }: Snapshot,
  { name }: CheckOf<'storageClass'>,
): Promise<PreflightResult> {
  const { core, storage } = await typedClients(checker, { signal });
  const storageClass = name ? await ifExists(storage.readStorageClass({ name })) : undefined;
  if (storageClass && storageClass.provisioner !== 'kubernetes.io/no-provisioner') return {};
  const isAvailable = ({ spec, status }: V1PersistentVolume): boolean =>
    status?.phase === 'Available' && (spec?.storageClassName ?? '') === (name ?? '');
  const available = await allItems((page) => core.listPersistentVolume(page), isAvailable);
  if (available.length > 0) return {};
  if (name === undefined) return { obstacle: found('no-default-storage-class', {}) };
  if (name && !storageClass) return { obstacle: found('storage-class-missing', { name }) };
  return { obstacle: found('no-matching-volume', {}) };
}

/** Loads the objects' names, and checks the key. The simulation decides whether the object exists. */
async function checkReference(
  snapshot: Snapshot,
  { namespace, reference }: CheckOf<'reference'>,
  steps: readonly Step[],
): Promise<PreflightResult> {
  const { kind, name, key } = reference;
  const type = types[kind];
  const object = { ...type, namespace, name };
  const keyMissing = { obstacle: found('key-missing', { key: key ?? '', kind, name }) };
  const applied = steps
    .filter((step) => step.type === 'apply')
    .find((step) => nameKey(step.object) === nameKey(object));
  if (applied) {
    const { data, binaryData, stringData } = applied.after as Record<string, object>;
    return key === undefined || key in { ...data, ...binaryData, ...stringData } ? {} : keyMissing;
  }
  await snapshot.loadMetadata(type, namespace);
  const unread = unreadResult(snapshot, type, namespace);
  if (unread) return unread;
  const generation = steps
    .filter((step) => step.type === 'generateSecret')
    .find((step) => nameKey(step.object) === nameKey(object));
  if (generation && (key === undefined || generation.generatedKeys.includes(key))) return {};
  if (generation?.isNew) return keyMissing;
  // The controller of a custom resource, such as a Certificate or an ExternalSecret, may create it.
  const exists = snapshot.all.some((item) => item.name === name && nameKey(item) === nameKey(object));
  if (!exists) return steps.some((step) => hasCustomGroup(step.object)) ? UNCHECKED : {};
  return key === undefined || (await snapshot.hasKey(object, key)) ? {} : keyMissing;
}
