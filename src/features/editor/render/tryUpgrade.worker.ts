import * as l10n from '@vscode/l10n';
import { logText, UserError } from '../../../base/errors.ts';
import type { Log } from '../../../base/log.ts';
import { memo } from '../../../base/memo.ts';
import { discoverResource, objectPath } from '../../../kube/api/discovery.ts';
import { listNames } from '../../../kube/api/list.ts';
import { apiPath } from '../../../kube/api/paths.ts';
import { getObject } from '../../../kube/api/typedClients.ts';
import type { FieldCause, ManifestObject, RawObject } from '../../../kube/api/types.ts';
import type { Client } from '../../../kube/client.ts';
import { ApiError } from '../../../kube/http/serverErrors.ts';
import { knownKind } from '../../../manifests/schema/kinds.ts';
import { applyCauses } from '../../../plans/steps/helpers/applyErrors.worker.ts';
import { FATAL } from '../../../plans/steps/helpers/clientSideApply.worker.ts';
import type { Release } from '../../../render/protocol.ts';
import type { ObjectName, UpgradeResult } from './protocol.ts';
import { IMMUTABLE } from './upgrade.ts';
import { findDataWarnings } from './upgradeData.worker.ts';

interface Options {
  readonly signal: AbortSignal;
  readonly log: Log;
}

/**
 * Reads the live objects of a chart. A template can put any text into a name, a namespace or a kind. So this
 * lists built-in kinds in namespaces that the session knows, and requests only names that the server has
 * listed.
 * @throws UserError if the server can't be reached
 */
export function readLive(
  client: Client,
  release: Release,
  objects: readonly ObjectName[],
  { signal, log, namespaces }: Options & { readonly namespaces: ReadonlySet<string> },
): Promise<readonly UpgradeResult[]> {
  const lists = new Map<string, ReturnType<typeof listNames>>();
  return checkEach(objects, log, async (object) => {
    const known = knownKind(object.apiVersion, object.kind);
    const namespace = known?.namespaced ? (object.namespace ?? release.namespace) : undefined;
    if (!known || (namespace !== undefined && !namespaces.has(namespace))) return {};
    const resource = (await discoverResource(client, known, signal)).name;
    const path = apiPath(known.apiVersion, resource, { namespace });
    const { names } = await memo(lists, path, () => listNames({ client, path, signal }, Infinity));
    const { name } = object;
    if (!names.includes(name)) return {};
    const live = await getObject(client, apiPath(known.apiVersion, resource, { namespace, name }), signal);
    return compared(live, object, release);
  });
}

/**
 * Sends each object as Helm would in an upgrade, but as a dry run. An object has no `refusals` if the user
 * may not change it, or if its kind or namespace doesn't exist yet.
 * `dropped` are the release's StatefulSets that the chart no longer has.
 * @throws UserError if the server can't be reached
 */
export async function tryUpgrade(
  client: Client,
  release: Release,
  objects: readonly ManifestObject[],
  { signal, log, dropped }: Options & { readonly dropped: readonly string[] },
): Promise<readonly UpgradeResult[]> {
  const verdicts = await checkEach(objects, log, async (object) => {
    const { path } = await objectPath(client, object, release.namespace, signal);
    const live = await getObject(client, path, signal);
    const verdict = compared(live, object, release);
    if (verdict.refusals) return verdict;
    const refusals = await unlessRefused(dryRun(client, path, object, live, signal), object, log);
    return refusals ? { ...verdict, refusals } : verdict;
  });
  const warnings = await unlessRefused(
    findDataWarnings(client, release, objects, dropped, signal),
    { kind: 'release', name: release.name },
    log,
  );
  return verdicts.map((verdict, i) => ({ ...verdict, warnings: warnings?.[i] }));
}

async function checkEach<T extends ObjectName>(
  objects: readonly T[],
  log: Log,
  check: (object: T) => Promise<UpgradeResult>,
): Promise<readonly UpgradeResult[]> {
  const verdicts: UpgradeResult[] = [];
  for (const object of objects) verdicts.push((await unlessRefused(check(object), object, log)) ?? {});
  return verdicts;
}

/** Returns undefined if a request fails only for this object, for example for lack of permission. */
function unlessRefused<T>(
  request: Promise<T>,
  { kind, name }: Pick<ObjectName, 'kind' | 'name'>,
  log: Log,
): Promise<T | undefined> {
  return request.catch((error: unknown) => {
    if (!(error instanceof UserError) || FATAL.includes(error.code)) throw error;
    log('debug', `Can't check the upgrade of ${kind} ${name}: ${logText(error)}`);
    return undefined;
  });
}

/** The live object gets the namespace as it is written in the chart, which often has none. */
function compared(
  live: RawObject | undefined,
  { name, namespace }: ObjectName,
  release: Release,
): UpgradeResult {
  if (!live) return {};
  const refusals = otherOwner(live, release);
  if (refusals) return { refusals };
  return { live: JSON.stringify({ ...live, metadata: { name, namespace }, status: undefined }) };
}

/** Helm doesn't take over the objects of another release (`checkOwnership` in pkg/action/validate.go). */
function otherOwner(live: RawObject, release: Release): readonly FieldCause[] | undefined {
  const { 'meta.helm.sh/release-name': name, 'meta.helm.sh/release-namespace': namespace } =
    live.metadata?.annotations ?? {};
  if (name === undefined || (name === release.name && namespace === release.namespace)) return undefined;
  const message = l10n.t('It belongs to release {0} in namespace {1}', name, namespace ?? '');
  return [{ field: 'metadata.name', message }];
}

async function dryRun(
  client: Client,
  path: string,
  { text }: ManifestObject,
  live: RawObject | undefined,
  signal: AbortSignal,
): Promise<readonly FieldCause[]> {
  // Only releases with server-side apply, the default of Helm 4, have conflicts.
  const isServerSide = live?.metadata?.managedFields?.some(
    ({ manager, operation }) => manager === 'helm' && operation === 'Apply',
  );
  try {
    await client.request({
      method: 'PATCH',
      path,
      query: { fieldManager: 'helm', dryRun: 'All', force: isServerSide ? undefined : true },
      contentType: 'application/apply-patch+yaml',
      body: text,
      signal,
    });
    return [];
  } catch (error) {
    if (!(error instanceof ApiError) || !isRefusal(error)) throw error;
    // Other upgrades remove the fields that the chart has dropped. This dry run keeps them, which can make
    // the object invalid.
    const isExact = !live || isServerSide || error.status !== 422;
    return applyCauses(error).filter(({ message }) => isExact || IMMUTABLE.test(message));
  }
}

/** Whoever upgrades the release may have more permissions than the user. */
function isRefusal({ status, body }: ApiError): boolean {
  if (status === 403) return !/ cannot \w+ resource |attempting to grant RBAC/.test(body?.message ?? '');
  return [400, 409, 422].includes(status) && !body?.message?.includes('does not support dry run');
}
