import * as l10n from '@vscode/l10n';
import { UserError, type ErrorCode } from '../../../base/errors.ts';
import { isSameJson } from '../../../base/json.ts';
import { MERGE_PATCH } from '../../../kube/api/api.ts';
import { objectPath } from '../../../kube/api/discovery.ts';
import { getObject, ifExists, typedClients } from '../../../kube/api/typedClients.ts';
import type { FieldCause, ManifestObject, RawObject } from '../../../kube/api/types.ts';
import type { Client } from '../../../kube/client.ts';
import { ApiError } from '../../../kube/http/serverErrors.ts';
import type { ApplyOutcome } from '../../model/applyOutcome.ts';
import { applyOrder } from '../../model/deleteOrder.ts';
import {
  CLIENT_SIDE_MANAGER,
  equivalentPatch,
  hasClientSideFields,
  migratedEntries,
} from './clientSideFields.worker.ts';
import { parseDocument, providedBy, kindKey, namespaceKey } from './provided.ts';
import { FIELD_MANAGER, retryOnConflict } from './requests.worker.ts';
import { stableContent } from '../../model/mergePatch.ts';

const TYPED = /^failed to create typed patch object \([^)]*\): /;
const CONVERT = /^failed to convert new object .*?: (?:error decoding from json: )?(?=[^:]*$)/;

/** The error for a merge patch quotes the whole patched object, which can have credentials. */
const PATCHED = /^[^:]*: patch: Invalid value: "(?:[^"\\]|\\.)*": /;

/** Returns whether an error only means that the document doesn't match the schema of its kind. */
export function isDecodingFailure(error: ApiError): boolean {
  const text = error.body?.message ?? '';
  return TYPED.test(text) || PATCHED.test(text) || text.startsWith('failed to convert new object ');
}

/**
 * Returns the rejected fields and why each was rejected. Paths have no leading dot.
 * The causes come from the server's Status, or from the error messages of structured-merge-diff and strict
 * decoding.
 */
export function applyCauses(error: UserError): readonly FieldCause[] {
  if (error.reason === 'UnknownKind') return [{ field: 'kind', message: error.message }];
  if (error.reason === 'UnknownVersion') return [{ field: 'apiVersion', message: error.message }];
  if (error.reason === 'NoName') return [{ field: 'metadata.name', message: error.message }];
  if (!(error instanceof ApiError)) return [{ field: '', message: error.message }];
  const whole = error.body?.message ?? error.message;
  const text = whole.replace(PATCHED, '');
  const listed = (error.body?.details?.causes ?? []).map((cause) => ({
    field: withoutDot(cause.field ?? ''),
    message: cause.message ?? text,
  }));
  if (listed.length > 0 && text === whole) return listed;
  if (TYPED.test(text)) return typedCauses(text.replace(TYPED, ''));
  const strict = [...text.matchAll(/(unknown|duplicate) field "([^"]+)"/g)];
  if (strict.length > 0) return strict.map((m) => ({ field: withoutDot(m[2] ?? ''), message: m[0] }));
  return [{ field: '', message: text.replace(CONVERT, '') }];
}

/** Parses a message like `.spec.foo: field not declared in schema`, or a list of them after `errors:`. */
function typedCauses(text: string): readonly FieldCause[] {
  return text
    .replace(/^errors:\s*/, '')
    .split('\n')
    .map((line) => line.trim())
    .filter((line, i) => line !== '' && (i === 0 || line.startsWith('.')))
    .map((line) => {
      const at = endOfPath(line);
      return {
        field: withoutDot(line.slice(0, at)),
        message: withoutValue(line.slice(at).replace(/^:\s*/, '')),
      };
    });
}

/** Returns the end of a line's leading field path: the first colon outside brackets and quotes. */
function endOfPath(line: string): number {
  if (!line.startsWith('.')) return 0;
  let depth = 0;
  let quoted = false;
  for (let i = 0; i < line.length; i++) {
    const c = line[i];
    if (c === '\\' && quoted) i++;
    else if (c === '"') quoted = !quoted;
    else if (quoted) continue;
    else if (c === '[') depth++;
    else if (c === ']') depth--;
    else if (c === ':' && depth === 0 && line[i + 1] === ' ') return i;
  }
  return 0;
}

const withoutDot = (path: string): string => path.replace(/^\./, '');

/** Removes the rejected value, `got &value.valueUnstructured{Value:true}`, which may come from a Secret. */
const withoutValue = (message: string): string => message.split(', got ')[0] ?? '';

export interface ApplyOptions {
  readonly dryRun: boolean;
  readonly force: boolean;
  /** The namespace for documents that don't specify one. */
  readonly defaultNamespace: string;
  readonly signal?: AbortSignal;
}

/** Failures that would affect the remaining objects, too. */
export const FATAL: readonly ErrorCode[] = [
  'unreachable',
  'bad-certificate',
  'unauthorized',
  'credentials',
  'timeout',
  'cancelled',
];

/** The result of a dry run. With a `conflict`, it is the result of taking over the fields. */
export interface Trial extends Attempt {
  readonly object: ManifestObject;
  /** Whether the manifest creates or changes the definition of the object's kind. */
  readonly isKindNew: boolean;
  readonly conflict?: (ApplyOutcome & { readonly type: 'conflict' }) | undefined;
}

/**
 * Tries a manifest's documents in a dry run with strict field validation. Returns the results in the order of
 * `objects`. The outcome is `deferred` if the same manifest creates the document's kind or namespace.
 * @throws UserError if the server can't be reached
 */
export async function tryAll(
  client: Client,
  objects: readonly ManifestObject[],
  options: Pick<ApplyOptions, 'defaultNamespace' | 'signal'>,
): Promise<readonly Trial[]> {
  const provided = new Set<string>();
  const trials = new Map<ManifestObject, Trial>();
  for (const object of applyOrder(objects)) {
    const dryRun = (force: boolean): Promise<Attempt> =>
      applyOnce(client, object, { ...options, dryRun: true, force }, provided);
    const tried = await dryRun(false);
    const { outcome } = tried;
    if (outcome.type !== 'unchanged') for (const key of providedBy(object)) provided.add(key);
    const result = outcome.type === 'conflict' ? { ...(await dryRun(true)), conflict: outcome } : tried;
    trials.set(object, { ...result, object, isKindNew: provided.has(kindKey(object)) });
  }
  return objects.map((object) => trials.get(object) as Trial);
}

export interface Attempt {
  readonly outcome: ApplyOutcome;
  /** The object before the apply. Undefined if it didn't exist or wasn't read. */
  readonly before?: RawObject;
  readonly after?: RawObject;
}

/** Applies a document once. @throws UserError only for failures that would affect other objects, too */
export async function applyOnce(
  client: Client,
  object: ManifestObject,
  options: ApplyOptions,
  provided: ReadonlySet<string> = new Set(),
): Promise<Attempt> {
  try {
    return await send(client, object, options, provided);
  } catch (error) {
    if (!(error instanceof UserError) || FATAL.includes(error.code)) throw error;
    const outcome = isConflict(error) ? conflict(applyCauses(error)) : failedOutcome(error);
    // A dry run doesn't install the manifest's CRDs, so the server may reject a valid custom resource.
    const premature = options.dryRun && outcome.type === 'failed' && outcome.error.code !== 'forbidden';
    return { outcome: premature && provided.has(kindKey(object)) ? { type: 'deferred' } : outcome };
  }
}

async function send(
  client: Client,
  object: ManifestObject,
  { dryRun, force, defaultNamespace, signal }: ApplyOptions,
  provided: ReadonlySet<string>,
): Promise<Attempt> {
  if (object.name === '') throw nameless();
  const { path, namespace } = await objectPath(client, object, defaultNamespace, signal);
  const before = await getObject(client, path, signal);
  if (dryRun && !before && namespace !== undefined && provided.has(namespaceKey(namespace))) {
    const { core } = await typedClients(client, { signal });
    if (!(await ifExists(core.readNamespace({ name: namespace })))) return { outcome: { type: 'deferred' } };
  }
  const patch: Patch = (contentType, body, query) =>
    client.request<RawObject>({
      method: 'PATCH',
      path,
      query: { fieldManager: FIELD_MANAGER, dryRun: dryRun ? 'All' : undefined, ...query },
      contentType,
      body,
      signal,
    });
  if (before && hasClientSideFields(before)) {
    if (dryRun) return tryWithMigration(patch, object, before, force);
    await retryOnConflict(async () => {
      const live = (await getObject(client, path, signal)) ?? before;
      const { body: applied } = await apply(patch, object, { dryRun: 'All', force: true });
      const managedFields = migratedEntries(live, applied, FIELD_MANAGER);
      await patch(MERGE_PATCH, {
        metadata: { managedFields, resourceVersion: live.metadata?.resourceVersion },
      });
    });
  }
  const { body: after, warnings } = await apply(patch, object, { force: force || undefined });
  return toAttempt(before, after, warnings);
}

/** Sends a patch for one object. */
type Patch = (
  contentType: string,
  body: unknown,
  query?: object,
) => Promise<{ readonly body: RawObject; readonly warnings: readonly string[] }>;

function apply(patch: Patch, { text }: ManifestObject, query: object = {}): ReturnType<Patch> {
  return patch('application/apply-patch+yaml', text, { fieldValidation: 'Strict', ...query });
}

/** Tries an apply as if the client-side fields had been taken over. `patch` must be a dry run. */
async function tryWithMigration(
  patch: Patch,
  object: ManifestObject,
  before: RawObject,
  force: boolean,
): Promise<Attempt> {
  const tried = await apply(patch, object, { force: force || undefined }).catch(async (error: unknown) => {
    if (!(error instanceof ApiError) || !isConflict(error)) throw error;
    const causes = applyCauses(error).filter(({ message }) => !message.includes(`"${CLIENT_SIDE_MANAGER}"`));
    return causes.length > 0 ? conflict(causes) : apply(patch, object, { force: true });
  });
  if ('type' in tried) return { outcome: tried };
  // The server stores the `stringData` of a Secret in `data`, where it looks like a leftover.
  const { stringData } = parseDocument(object);
  const { body: after } = await patch(MERGE_PATCH, { ...equivalentPatch(before, tried.body), stringData });
  return toAttempt(before, after, tried.warnings);
}

function toAttempt(before: RawObject | undefined, after: RawObject, warnings: readonly string[]): Attempt {
  if (!before) return { outcome: { type: 'created', warnings }, after };
  const type = isSameJson(stableContent(before), stableContent(after)) ? 'unchanged' : 'configured';
  return { outcome: { type, warnings }, before, after };
}

function isConflict(error: UserError): boolean {
  return error instanceof ApiError && error.status === 409 && error.body?.reason === 'Conflict';
}

/** Returns the server's rejection of an object, with the fields that it names. */
export function failedOutcome(error: UserError): ApplyOutcome & { readonly type: 'failed' } {
  const causes = applyCauses(error);
  const data = error.toData();
  // The server returns 500 for a document that it can't decode.
  if (error instanceof ApiError && isDecodingFailure(error)) {
    const message = causes.map((c) => (c.field === '' ? c.message : `${c.field}: ${c.message}`)).join('; ');
    return { type: 'failed', error: { ...data, code: 'invalid', message }, causes };
  }
  return { type: 'failed', error: data, causes };
}

function conflict(causes: readonly FieldCause[]): ApplyOutcome {
  const message =
    causes.length === 1
      ? l10n.t('This manifest changes a field that was set in another way.')
      : l10n.t('This manifest changes {0} fields that were set in another way.', causes.length);
  const remedy = l10n.t('Remove these fields from the manifest, or take them over when you apply it.');
  return { type: 'conflict', error: { code: 'conflict', reason: 'Conflict', message, remedy }, causes };
}

function nameless(): UserError {
  return new UserError({
    code: 'invalid',
    message: l10n.t('Missing metadata.name.'),
    remedy: l10n.t("Set a name. Objects with generateName can't be applied."),
    reason: 'NoName',
  });
}
