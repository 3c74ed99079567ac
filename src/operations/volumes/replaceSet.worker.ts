import { isDeepStrictEqual } from 'node:util';
import type { V1StatefulSet, V1PersistentVolumeClaim, V1StatefulSetSpec } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { load, YAML11_SCHEMA } from 'js-yaml';
import { hasCode, UserError } from '../../base/errors.ts';
import { Backoff, systemClock } from '../../base/timers.ts';
import { poll } from '../../base/waiting.ts';
import { dryRun, type Api } from '../../kube/api/api.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { typedClients } from '../../kube/api/typedClients.ts';
import type { Json, ManifestObject } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { FIELD_MANAGER } from '../apply/apply.worker.ts';
import { retainClaims } from '../delete/retainClaims.worker.ts';
import { assertSame, orphanPods, readDefinition } from '../plan/sets.worker.ts';
import { parseQuantity } from '../../manifests/schema/formats/quantity.ts';
import type { ObjectChange } from '../plan/protocol.ts';
import { otherManagers, templateSizes } from './growVolumes.worker.ts';
import type { ReplacePlan } from './protocol.ts';

/** Raw JSON. The generated clients would drop the fields that they don't know. */
type Definition = Json<V1StatefulSet>;

/** How long to keep trying (ms) while the server is unreachable or is still deleting the old set. */
const RETRY_TIMEOUT_MS = 120_000;

/**
 * Re-creates a StatefulSet from the manifest, to change fields that are immutable. Its pods and claims are kept, and the new set
 * adopts them. Safe to repeat after any interruption.
 * @throws UserError with the reason `SetChanged` if the set was changed or replaced since the manifest was read, `SetMissing` if it
 * was deleted but couldn't be created again, or `SetUnfinished` if its state is unknown.
 */
export async function replaceSet(
  client: Client,
  set: SetRef,
  manifest: string,
  signal?: AbortSignal,
): Promise<void> {
  const wanted = JSON.parse(manifest) as Definition;
  const next = toCreate(wanted);
  const before = await readDefinition(client, set, signal);
  if (before?.metadata?.uid !== set.uid) return deleteAndCreate(client, set, wanted);
  await checkReplacement(client, set, before, next, signal);
  try {
    const step = { what: `${set.kind} ${set.name}`, path: apiPath('apps/v1', 'statefulsets', set), ...set };
    await retainClaims(client, step, { clock: systemClock, signal });
    await deleteAndCreate(client, set, wanted);
  } catch (error) {
    if (error instanceof UserError && error.reason === 'SetMissing') throw error;
    const exists = await restorePolicy(client, set, before).catch(() => false);
    if (exists || !(error instanceof UserError)) throw error;
    throw new UserError({ ...error.toData(), reason: 'SetUnfinished' }, { cause: error });
  }
}

/** Reverts the retention policy that `retainClaims` has set. Returns whether a set with this name still exists. */
async function restorePolicy(client: Client, set: SetRef, before: Definition): Promise<boolean> {
  const live = await readDefinition(client, set);
  if (!live?.metadata || live.metadata.deletionTimestamp !== undefined) return false;
  if (live.metadata.uid !== set.uid || !retainsAll(live) || retainsAll(before)) return true;
  const { apps } = await typedClients(client);
  const body = {
    metadata: { uid: set.uid },
    spec: { persistentVolumeClaimRetentionPolicy: policyOf(before) },
  };
  await apps.patchNamespacedStatefulSet({ namespace: set.namespace, name: set.name, body });
  return true;
}

function policyOf({ spec }: Definition): object {
  return spec?.persistentVolumeClaimRetentionPolicy ?? {};
}

function retainsAll(set: Definition): boolean {
  return !Object.values(policyOf(set)).includes('Delete');
}

/** Deletes and re-creates the set. The set must not stay deleted, so this can't be aborted and retries if the server is unreachable. */
async function deleteAndCreate(client: Client, set: SetRef, wanted: Definition): Promise<void> {
  const next = toCreate(wanted);
  let isMissing = false;
  const advance = async (): Promise<boolean> => {
    try {
      const live = await readDefinition(client, set);
      const { uid, resourceVersion, deletionTimestamp } = live?.metadata ?? {};
      isMissing = !live || deletionTimestamp !== undefined;
      if (!live) await create(client, set, next);
      else if (uid !== set.uid) {
        assertCreated(live, next, set);
        await restoreManagers(client, set, live, wanted);
        return true;
      } else if (!isMissing) {
        assertUnchanged(live, next, set);
        await orphanPods(client, { ...set, resourceVersion });
        isMissing = true;
      }
    } catch (error) {
      if (!isTransient(error)) throw isMissing ? missingError(set, error) : error;
    }
    return false;
  };
  if (
    await poll(advance, { clock: client.clock, interval: new Backoff(100, 2_000), timeout: RETRY_TIMEOUT_MS })
  )
    return;
  const error = new UserError({ code: 'timeout', message: l10n.t('The API server took too long.') });
  throw isMissing ? missingError(set, error) : error;
}

/** Validates both the deletion and the creation with dry runs. */
export async function tryReplacement(
  client: Client,
  set: SetRef,
  manifest: string,
  signal?: AbortSignal,
): Promise<void> {
  const live = assertSame(await readDefinition(client, set, signal), set);
  const next = toCreate(JSON.parse(manifest) as Definition);
  // A dry run never resumes an earlier attempt, so a different policy is someone else's change.
  if (!isDeepStrictEqual(policyOf(live), policyOf(next))) throw changedError(live, next, set);
  await checkReplacement(client, set, live, next, signal);
  await orphanPods(dryRun(client), set, signal);
}

async function checkReplacement(
  client: Client,
  set: SetRef,
  live: Definition,
  next: Definition,
  signal?: AbortSignal,
): Promise<void> {
  assertUnchanged(live, next, set);
  // Use another name, because the old set still exists.
  const name = `${set.name.slice(0, 40)}-check`;
  await create(dryRun(client), set, { ...next, metadata: { ...next.metadata, name } }, signal);
}

function isTransient(error: unknown): boolean {
  if (error instanceof ApiError && error.status === 409) return true;
  return hasCode(error, 'unreachable', 'timeout', 'server');
}

function missingError({ name }: SetRef, cause: unknown): unknown {
  if (!(cause instanceof UserError) || cause.code === 'cancelled') return cause;
  return new UserError(
    {
      code: cause.code,
      reason: 'SetMissing',
      message: l10n.t("StatefulSet {0} was deleted, but couldn't be created again: {1}", name, cause.message),
      remedy: l10n.t('Its pods keep running. Fix the cause, then choose Resume.'),
    },
    { cause },
  );
}

/** Returns the manifest without the fields that the server sets. */
function toCreate({ metadata, status: _status, ...rest }: Definition): Definition {
  const {
    uid: _uid,
    resourceVersion: _version,
    creationTimestamp: _created,
    generation: _generation,
    managedFields: _fields,
    ...kept
  } = metadata ?? {};
  return { ...rest, apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: kept };
}

async function create(
  client: Api,
  { namespace }: SetRef,
  body: Definition,
  signal?: AbortSignal,
): Promise<void> {
  await client.json({
    method: 'POST',
    path: apiPath('apps/v1', 'statefulsets', { namespace }),
    query: { fieldManager: FIELD_MANAGER },
    body,
    signal,
  });
}

/**
 * Restores the field managers. Without them, another tool's next apply could fail with conflicts.
 * That apply could also reset fields that the tool's manifest omits, such as the number of replicas.
 */
async function restoreManagers(
  client: Client,
  { namespace, name }: SetRef,
  { metadata }: Definition,
  { metadata: before }: Definition,
): Promise<void> {
  const managers = metadata?.managedFields ?? [];
  const isOurs = managers.some((one) => one.manager === FIELD_MANAGER && one.operation === 'Update');
  const managedFields = before?.managedFields;
  if (!isOurs || managedFields === undefined) return;
  const { apps } = await typedClients(client);
  const body = { metadata: { uid: metadata?.uid, managedFields } };
  await apps.patchNamespacedStatefulSet({ namespace, name, body, fieldManager: FIELD_MANAGER });
}

/** Makes sure that re-creating a set doesn't revert what others have changed. */
function assertUnchanged(live: Definition, next: Definition, set: SetRef): void {
  // Immutable fields are meant to differ, and `retainClaims` may have changed the claim retention policy. Ignore both.
  const mutable = ({ spec }: Definition): unknown => {
    const { replicas, template, ordinals, updateStrategy, minReadySeconds, revisionHistoryLimit } =
      spec ?? {};
    return [replicas, template, ordinals, updateStrategy, minReadySeconds, revisionHistoryLimit];
  };
  if (!isDeepStrictEqual(mutable(live), mutable(next))) throw changedError(live, next, set);
}

function changedError(live: Definition, next: Definition, { name }: SetRef): UserError {
  return new UserError({
    code: 'conflict',
    message: l10n.t("StatefulSet {0} was changed in the meantime. It wasn't re-created.", name),
    reason: 'SetChanged',
    remedy:
      retainsAll(live) && !retainsAll(next)
        ? l10n.t('Check its persistentVolumeClaimRetentionPolicy, then run the command again.')
        : l10n.t('Run the command again.'),
  });
}

/** Throws unless the live set matches the manifest. They match if an interrupted attempt has already created the set. */
function assertCreated(live: Definition, next: Definition, { name }: SetRef): void {
  const immutable = ({ spec }: Definition): unknown => {
    const { selector, serviceName, podManagementPolicy, volumeClaimTemplates = [] } = spec ?? {};
    const claims = volumeClaimTemplates.map((one) => [one.metadata?.name, claimResources(one)]);
    return [selector, serviceName ?? '', podManagementPolicy ?? 'OrderedReady', claims];
  };
  if (isDeepStrictEqual(immutable(live), immutable(next))) return;
  throw new UserError({
    code: 'conflict',
    message: l10n.t('StatefulSet {0} was re-created by someone else in the meantime.', name),
    reason: 'SetChanged',
    remedy: l10n.t('Compare it with your manifest.'),
  });
}

/** Immutable fields that can be changed by re-creating the StatefulSet, which then adopts the existing pods. */
const REPLACEABLE = ['serviceName', 'podManagementPolicy', 'volumeClaimTemplates'] as const;

/**
 * Plans to re-create a StatefulSet because a manifest changes immutable fields. Returns undefined if this wouldn't help.
 * @throws UserError if the selector changes, because it may not match the existing pods
 */
export async function planReplace(
  client: Client,
  { kind, apiVersion, namespace, name, text }: ManifestObject & { readonly namespace: string },
  signal?: AbortSignal,
): Promise<ReplacePlan | undefined> {
  if (kind !== 'StatefulSet' || !apiVersion.startsWith('apps/')) return undefined;
  const ref = { kind, context: client.target.context.name, namespace, name, uid: '' } as const;
  const live = await readDefinition(client, ref, signal);
  const written = load(text, { schema: YAML11_SCHEMA, json: true }) as Json<V1StatefulSet>;
  if (!live) return undefined;
  const [old, next] = [live.spec ?? {}, written.spec ?? {}];
  if (next.selector !== undefined && !isDeepStrictEqual(old.selector, next.selector)) {
    throw new UserError({
      code: 'invalid',
      message: l10n.t("The selector of StatefulSet {0} can't be changed.", name),
      remedy: l10n.t('Restore spec.selector in the manifest, or create a StatefulSet with another name.'),
    });
  }
  const [from, to] = [comparable(old), comparable(next)];
  const fields = REPLACEABLE.filter(
    (field) =>
      (next[field] !== undefined || isOnlyOurs(live, field)) && !isDeepStrictEqual(from[field], to[field]),
  );
  if (fields.length === 0) return undefined;
  const changed = Object.fromEntries(fields.map((field) => [field, next[field]]));
  return {
    set: { ...ref, uid: live.metadata?.uid ?? '' },
    manifest: JSON.stringify({ ...live, spec: { ...old, ...changed } }),
    fields,
    changes: fields.flatMap((path) =>
      path === 'volumeClaimTemplates'
        ? sizeChanges(live, written)
        : [{ is: 'field', path, from: String(from[path]), to: String(to[path]) }],
    ),
    managers: otherManagers(live),
  };
}

function sizeChanges(live: Json<V1StatefulSet>, written: Json<V1StatefulSet>): readonly ObjectChange[] {
  const sizes = (set: Json<V1StatefulSet>): ReadonlyMap<string, string> =>
    new Map(templateSizes(set).map(({ name, size }) => [name, size]));
  const [old, next] = [sizes(live), sizes(written)];
  return [...new Set([...old.keys(), ...next.keys()])].flatMap((name) => {
    const [from, to] = [old.get(name) ?? '', next.get(name) ?? ''];
    return parseQuantity(from) === parseQuantity(to)
      ? []
      : [{ is: 'field', path: `volumeClaimTemplates[${name}]`, from, to }];
  });
}

/** Server-side apply removes an omitted field only if no other manager owns it. */
function isOnlyOurs({ metadata }: Json<V1StatefulSet>, field: string): boolean {
  const owners = (metadata?.managedFields ?? []).filter(
    ({ fieldsV1 }) => `f:${field}` in ((fieldsV1 as { 'f:spec'?: object } | undefined)?.['f:spec'] ?? {}),
  );
  return owners.length === 1 && owners[0]?.manager === FIELD_MANAGER;
}

/** Returns the replaceable fields, with the server's defaults filled in. */
function comparable(spec: Json<V1StatefulSetSpec>): Record<(typeof REPLACEABLE)[number], unknown> {
  return {
    serviceName: spec.serviceName ?? '',
    podManagementPolicy: spec.podManagementPolicy ?? 'OrderedReady',
    volumeClaimTemplates: (spec.volumeClaimTemplates ?? []).map((one) => [
      one.metadata?.name,
      one.metadata?.labels ?? {},
      one.metadata?.annotations ?? {},
      { volumeMode: 'Filesystem', ...one.spec, resources: claimResources(one) },
    ]),
  };
}

/** Returns a claim's request and limit as numbers, for comparisons. Strings may differ: the server rewrites 1.5Gi as 1536Mi. */
function claimResources({ spec }: Json<V1PersistentVolumeClaim>): unknown {
  const { requests, limits } = spec?.resources ?? {};
  return [requests, limits].map((amounts) => parseQuantity(String(amounts?.storage ?? 0)));
}
