import * as l10n from '@vscode/l10n';
import { type ErrorCode, UserError } from '../../../base/errors.ts';
import { isSameJson } from '../../../base/json.ts';
import { maskValues } from '../../../base/mask.ts';
import { type Api, type ApiRequest, MERGE_PATCH, STRATEGIC_MERGE_PATCH } from '../../../kube/api/api.ts';
import { objectPath } from '../../../kube/api/discovery.ts';
import { isRejectedPatch, isUnanswered } from '../../../kube/api/failedReads.ts';
import { readPatchSchema } from '../../../kube/api/patchSchema.ts';
import { getObject, ifExists, typedClients } from '../../../kube/api/typedClients.ts';
import type { ManifestObject, RawObject } from '../../../kube/api/types.ts';
import { ApiError } from '../../../kube/http/serverErrors.ts';
import type { ApplyOutcome } from '../../model/applyOutcome.ts';
import { objectLabel } from '../../model/changeText.ts';
import { applyOrder } from '../../model/deleteOrder.ts';
import { estimateApply } from '../../model/estimateApply.ts';
import { goJson, lastApplied, withLastApplied } from '../../model/lastApplied.ts';
import { stableContent } from '../../model/mergePatch.ts';
import { replacesList, threeWayPatch } from '../../model/threeWayPatch.ts';
import { failedOutcome, isDecodingFailure } from './applyErrors.worker.ts';
import { parseDocument, parseExactly, withoutNulls } from './parseDocument.ts';
import { boundRoleKey, kindKey, namespaceKey, providedBy } from './provided.ts';
import { maskError, secretValues } from './secretValues.worker.ts';

// Sends the requests of plain `kubectl apply` (k8s.io/kubectl/pkg/cmd/apply). The next deployment depends on
// the annotation and the field manager that they leave behind, so both are kubectl's.

export const CLIENT_SIDE_MANAGER = 'kubectl-client-side-apply';

export interface ApplyOptions {
  readonly dryRun: boolean;
  /** The namespace for documents that don't specify one. */
  readonly defaultNamespace: string;
  readonly signal?: AbortSignal;
  /** Sends the dry run. If that gets no answer, the result is an estimate instead of a failure. */
  readonly checker?: Api;
}

/** Failures that would affect the remaining objects, too. */
export const FATAL: readonly ErrorCode[] = [
  'busy',
  'unreachable',
  'bad-certificate',
  'unauthorized',
  'credentials',
  'timeout',
  'cancelled',
];

/** The result of a dry run. */
export interface Trial extends Attempt {
  readonly object: ManifestObject;
  /** Whether the manifest creates or changes the definition of the object's kind. */
  readonly isKindNew: boolean;
}

/**
 * Tries a manifest's documents in a dry run with strict field validation. Returns the results in the order of
 * `objects`. The outcome is `deferred` if the same manifest creates the document's kind, namespace or role.
 * @throws UserError if the server can't be reached
 */
export async function tryAll(
  client: Api,
  objects: readonly ManifestObject[],
  options: Pick<ApplyOptions, 'defaultNamespace' | 'signal' | 'checker'>,
): Promise<readonly Trial[]> {
  const provided = new Set<string>();
  const trials = new Map<ManifestObject, Trial>();
  for (const object of applyOrder(objects)) {
    const attempt = await applyOnce(client, object, { ...options, dryRun: true }, provided);
    if (attempt.outcome.type !== 'unchanged') for (const key of providedBy(object)) provided.add(key);
    trials.set(object, { ...attempt, object, isKindNew: provided.has(kindKey(object)) });
  }
  return objects.map((object) => trials.get(object) as Trial);
}

export interface Attempt {
  readonly outcome: ApplyOutcome;
  /** The object before the apply. Undefined if it didn't exist or wasn't read. */
  readonly before?: RawObject;
  readonly after?: RawObject;
  /** True if `after` doesn't come from the server. */
  readonly isEstimate?: boolean;
  /** True if `kubectl apply` could lose or confuse list items that share a name or port. */
  readonly differsFromKubectl?: boolean;
}

/** Applies a document once. @throws UserError only for failures that would affect other objects, too */
export async function applyOnce(
  client: Api,
  object: ManifestObject,
  options: ApplyOptions,
  provided: ReadonlySet<string> = new Set(),
): Promise<Attempt> {
  try {
    return await send(client, object, options, provided);
  } catch (error) {
    if (!(error instanceof UserError) || FATAL.includes(error.code)) throw error;
    const outcome = withAdvice(failedOutcome(error), parseDocument(object));
    // A dry run doesn't install the manifest's CRDs, so the server may reject a valid custom resource.
    const lacksKind = outcome.error.code !== 'forbidden' && provided.has(kindKey(object));
    // Unless the user may bind any role, the server looks up the role of a binding.
    const lacksRole = outcome.error.code === 'not-found' && provided.has(boundRoleKey(object));
    return { outcome: options.dryRun && (lacksKind || lacksRole) ? { type: 'deferred' } : outcome };
  }
}

async function send(
  client: Api,
  object: ManifestObject,
  { dryRun, defaultNamespace, signal, checker }: ApplyOptions,
  provided: ReadonlySet<string>,
): Promise<Attempt> {
  if (object.name === '') throw nameless();
  const { path, namespace } = await objectPath(client, object, defaultNamespace, signal);
  const wanted = withLastApplied(parseExactly(object), namespace);
  const before = await getObject(client, path, signal);
  // The object would disappear anyway, and a patch could drop the finalizer that still keeps it.
  if (before?.metadata?.deletionTimestamp) throw terminating(object);
  if (dryRun && !before && namespace !== undefined && provided.has(namespaceKey(namespace))) {
    const { core } = await typedClients(client, { signal });
    if (!(await ifExists(core.readNamespace({ name: namespace })))) return { outcome: { type: 'deferred' } };
  }
  // The server, its policies and its webhooks can quote any part of an object.
  const values = secretValues(wanted, before);
  const write = async (request: ApiRequest) => {
    const query = { ...WRITE_QUERY, dryRun: dryRun ? 'All' : undefined };
    try {
      const { body, warnings } = await (checker ?? client).request<RawObject>({ ...request, query, signal });
      return { body, warnings: warnings.map((warning) => maskValues(warning, values)) };
    } catch (error) {
      if (checker && isUnanswered(error) && !isRejectedPatch(request, error)) {
        const body = estimateApply(
          before && lastApplied(before),
          withLastApplied(parseDocument(object), namespace),
          before,
        ) as RawObject;
        return { body, warnings: [], isEstimate: true };
      }
      if (!(error instanceof ApiError)) throw error;
      const preciseError = isDecodingFailure(error)
        ? await findInvalidFields(client, path, wanted, signal)
        : undefined;
      throw maskError(preciseError ?? error, values, client.server);
    }
  };
  if (!before) {
    // A backup has the version of the old object, which the server rejects in a new one.
    const body = goJson(withoutNulls({ ...wanted, metadata: { ...wanted.metadata, resourceVersion: null } }));
    const created = await write({ method: 'POST', path: path.slice(0, path.lastIndexOf('/')), body });
    return {
      outcome: { type: 'created', warnings: created.warnings },
      after: created.body,
      isEstimate: created.isEstimate,
    };
  }
  const schema = await readPatchSchema(client, object, signal);
  const patch = threeWayPatch({ last: lastApplied(before), wanted, live: before }, schema);
  if (isSameJson(patch, {})) return { outcome: { type: 'unchanged', warnings: [] }, before, after: before };
  const contentType = schema ? STRATEGIC_MERGE_PATCH : MERGE_PATCH;
  const {
    body: after,
    warnings,
    isEstimate,
  } = await write({ method: 'PATCH', path, contentType, body: goJson(patch) });
  const type =
    !isEstimate && isSameJson(stableContent(before), stableContent(after)) ? 'unchanged' : 'configured';
  return { outcome: { type, warnings }, before, after, isEstimate, differsFromKubectl: replacesList(patch) };
}

const WRITE_QUERY = { fieldManager: CLIENT_SIDE_MANAGER, fieldValidation: 'Strict' };

/**
 * Returns an error that names the fields which don't match the schema. The server says only "cannot convert
 * int64 to string" about a patch, but is precise in the dry run of a server-side apply.
 */
async function findInvalidFields(
  client: Api,
  path: string,
  manifest: RawObject,
  signal: AbortSignal | undefined,
): Promise<ApiError | undefined> {
  const query = { ...WRITE_QUERY, dryRun: 'All', force: true };
  const contentType = 'application/apply-patch+yaml';
  try {
    await client.request({ method: 'PATCH', path, query, contentType, body: goJson(manifest), signal });
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError) || error.code === 'busy') throw error;
    return isDecodingFailure(error) ? error : undefined;
  }
}

type Failure = ReturnType<typeof failedOutcome>;

/** Adds the remedy for the failures that come from the way kubectl applies, and not from the content. */
function withAdvice(failure: Failure, { metadata }: RawObject): Failure {
  const { error, causes } = failure;
  const isOutdated = error.reason === 'Conflict' && metadata?.resourceVersion !== undefined;
  if (isOutdated || causes.some(({ field }) => field === 'metadata.uid')) {
    const message = l10n.t('The manifest is a copy of an earlier version of the object.');
    const remedy = l10n.t('Remove metadata.resourceVersion and metadata.uid from it.');
    return { type: 'failed', error: { ...error, message, remedy }, causes: [{ field: 'metadata', message }] };
  }
  if (causes.some(({ field, message }) => field === 'metadata.annotations' && /^Too long/.test(message))) {
    const remedy = l10n.t('The annotation with its copy exceeds 256 KiB. Use "kubectl apply --server-side".');
    return { ...failure, error: { ...error, remedy } };
  }
  return failure;
}

function terminating(object: ManifestObject): UserError {
  return new UserError({
    code: 'invalid',
    message: l10n.t('{0} is being deleted.', objectLabel(object)),
    remedy: l10n.t('Apply the manifest when it is gone.'),
    reason: 'Terminating',
  });
}

/** Returns whether a document wasn't tried, because its object is being deleted. */
export function isTerminating({ outcome }: Attempt): boolean {
  return outcome.type === 'failed' && outcome.error.reason === 'Terminating';
}

function nameless(): UserError {
  return new UserError({
    code: 'invalid',
    message: l10n.t('Missing metadata.name.'),
    remedy: l10n.t("Set a name. Objects with generateName can't be applied."),
    reason: 'NoName',
  });
}
