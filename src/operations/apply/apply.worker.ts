import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import { UserError, type ErrorCode } from '../../base/errors.ts';
import { poll } from '../../base/waiting.ts';
import { forgetResources, objectPath } from '../../kube/api/discovery.ts';
import { getObject, ifExists, typedClients } from '../../kube/api/typedClients.ts';
import type { ManifestObject, RawObject, FieldCause } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { applyOrder } from '../delete/deleteOrder.ts';
import { explainChange } from '../plan/explainChange.worker.ts';
import type { ApplyOutcome } from './protocol.ts';
import { isDefinition, Provided } from './provided.ts';

const TYPED = /^failed to create typed patch object \([^)]*\): /;
const CONVERT = /^failed to convert new object .*?: (?:error decoding from json: )?(?=[^:]*$)/;

/** Returns whether a 500 only means that the document doesn't match the schema of its kind. */
export function isDecodingFailure(error: ApiError): boolean {
  const text = error.body?.message ?? '';
  return TYPED.test(text) || text.startsWith('failed to convert new object ');
}

/**
 * Returns the rejected fields and why each was rejected. Paths have no leading dot.
 * The causes come from the server's Status, or from the error messages of structured-merge-diff and strict decoding.
 */
export function applyCauses(error: UserError): readonly FieldCause[] {
  if (error.reason === 'UnknownKind') return [{ field: 'kind', message: error.message }];
  if (error.reason === 'UnknownVersion') return [{ field: 'apiVersion', message: error.message }];
  if (error.reason === 'NoName') return [{ field: 'metadata.name', message: error.message }];
  if (!(error instanceof ApiError)) return [{ field: '', message: error.message }];
  const text = error.body?.message ?? error.message;
  const listed = (error.body?.details?.causes ?? []).map((cause) => ({
    field: withoutDot(cause.field ?? ''),
    message: cause.message ?? text,
  }));
  if (listed.length > 0) return listed;
  if (TYPED.test(text)) return typedCauses(text.replace(TYPED, ''));
  const strict = [...text.matchAll(/(unknown|duplicate) field "([^"]+)"/g)];
  if (strict.length > 0) return strict.map((m) => ({ field: withoutDot(m[2] ?? ''), message: m[0] }));
  return [{ field: '', message: text.replace(CONVERT, '') }];
}

/** Parses messages such as `.spec.foo: field not declared in schema`. The text is either one message or a list headed `errors:`. */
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

/** Returns the index at which the line's leading field path ends. This is the first colon outside brackets and quotes. */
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

export const FIELD_MANAGER = 'kube-sets';

export interface ApplyOptions {
  readonly dryRun: boolean;
  readonly force: boolean;
  /** The namespace for documents that don't specify one. */
  readonly defaultNamespace: string;
  readonly signal?: AbortSignal;
}

/** Failures that would affect the remaining objects, too. */
const FATAL: readonly ErrorCode[] = [
  'unreachable',
  'bad-certificate',
  'unauthorized',
  'credentials',
  'timeout',
  'cancelled',
];

/** How long to wait (ms) for all API servers to serve a newly defined kind. */
const KIND_TIMEOUT = 30_000;
/** How long to wait (ms) for all API servers to pick up the new schema of a CustomResourceDefinition. */
const SCHEMA_TIMEOUT = 3_000;

/**
 * Applies a manifest's documents with server-side apply, in the order of {@link applyOrder}. Returns the outcomes in the order of
 * `objects`. Continues after a rejected object. If the connection is lost halfway, the remaining objects count as failed.
 * @throws UserError if the server can't be reached for the first object (in a dry run, for any object)
 */
export async function applyAll(
  client: Client,
  objects: readonly ManifestObject[],
  options: Omit<ApplyOptions, 'force'> & { readonly force: boolean | ((object: ManifestObject) => boolean) },
): Promise<readonly ApplyOutcome[]> {
  const provided = new Provided(objects);
  const outcomes = new Map<ManifestObject, ApplyOutcome>();
  for (const object of applyOrder(objects)) {
    const force = typeof options.force === 'boolean' ? options.force : options.force(object);
    let outcome: ApplyOutcome;
    try {
      outcome = await apply(client, object, { ...options, force }, provided);
    } catch (error) {
      if (
        options.dryRun ||
        outcomes.size === 0 ||
        !(error instanceof UserError) ||
        error.code === 'cancelled'
      )
        throw error;
      outcomes.set(object, failure(error));
      const skipped = new UserError({
        code: error.code,
        message: l10n.t('Not applied because of an earlier error.'),
      });
      return objects.map((one) => outcomes.get(one) ?? failure(skipped));
    }
    provided.settle(object, outcome);
    if (isDefinition(object) && !options.dryRun) forgetResources(client);
    outcomes.set(object, outcome);
  }
  return objects.map((object) => outcomes.get(object) as ApplyOutcome);
}

/**
 * Applies a document with strict field validation. The same manifest may create the document's kind or namespace. In that case, a
 * dry run returns `deferred`, and a real apply retries until the server serves the kind.
 * @throws UserError only for failures that would affect the remaining objects, too
 */
export async function apply(
  client: Client,
  object: ManifestObject,
  options: ApplyOptions,
  provided = new Provided([]),
): Promise<ApplyOutcome> {
  const { clock } = client;
  const began = clock.now();
  const check = async (): Promise<ApplyOutcome | false> => {
    const { outcome } = await attempt(client, object, options, provided);
    if (options.dryRun || outcome.is !== 'failed' || !provided.hasKindOf(object)) return outcome;
    const unserved = ['UnknownKind', 'UnknownVersion', 'NotFound'].includes(outcome.error.reason ?? '');
    return clock.now() - began > (unserved ? KIND_TIMEOUT : SCHEMA_TIMEOUT) && outcome;
  };
  return poll(check, { clock, interval: 200, signal: options.signal });
}

export interface Attempt {
  readonly outcome: ApplyOutcome;
  /** The object before the apply. Undefined if it didn't exist or wasn't read. */
  readonly before?: RawObject;
  readonly after?: RawObject;
}

/** Tries once to apply a document. See {@link apply}. */
export async function attempt(
  client: Client,
  object: ManifestObject,
  options: ApplyOptions,
  provided: Provided,
): Promise<Attempt> {
  try {
    return await send(client, object, options, provided);
  } catch (error) {
    if (!(error instanceof UserError) || FATAL.includes(error.code)) throw error;
    const outcome = failure(error);
    // A dry run doesn't install the manifest's CRDs, so the server may reject a valid custom resource.
    const premature = options.dryRun && outcome.is === 'failed' && outcome.error.code !== 'forbidden';
    return { outcome: premature && provided.hasKindOf(object) ? { is: 'deferred' } : outcome };
  }
}

async function send(
  client: Client,
  object: ManifestObject,
  { dryRun, force, defaultNamespace, signal }: ApplyOptions,
  provided: Provided,
): Promise<Attempt> {
  if (object.name === '') throw nameless();
  const { path, namespace } = await objectPath(client, object, defaultNamespace, signal);
  const before = await getObject(client, path, signal);
  if (dryRun && !before && namespace !== undefined && provided.hasNamespace(namespace)) {
    const { core } = await typedClients(client, { signal });
    if (!(await ifExists(core.readNamespace({ name: namespace })))) return { outcome: { is: 'deferred' } };
  }
  const { body: after, warnings } = await client.request<RawObject>({
    method: 'PATCH',
    path,
    query: {
      fieldManager: FIELD_MANAGER,
      fieldValidation: 'Strict',
      force: force || undefined,
      dryRun: dryRun ? 'All' : undefined,
    },
    contentType: 'application/apply-patch+yaml',
    body: object.text,
    ...(signal ? { signal } : {}),
  });
  if (!before) return { outcome: { is: 'created', warnings }, after };
  if (sameContent(before, after)) return { outcome: { is: 'unchanged', warnings }, before, after };
  return { outcome: { is: 'configured', warnings, changes: explainChange(before, after) }, before, after };
}

function failure(error: UserError): ApplyOutcome {
  const causes = applyCauses(error);
  if (error instanceof ApiError && error.status === 409 && error.body?.reason === 'Conflict') {
    return { is: 'conflict', error: conflict(causes.length, error), causes };
  }
  const data = error.toData();
  // The server returns 500 for a document that it can't decode.
  if (error instanceof ApiError && isDecodingFailure(error)) {
    const message = causes.map((c) => (c.field === '' ? c.message : `${c.field}: ${c.message}`)).join('; ');
    return { is: 'failed', error: { ...data, code: 'invalid', message }, causes };
  }
  return { is: 'failed', error: data, causes };
}

/**
 * Returns whether two objects are the same except for server-managed fields. Comparing resource versions wouldn't help, because a
 * dry run never changes them.
 */
function sameContent(a: RawObject, b: RawObject): boolean {
  const strip = ({ status: _status, metadata, ...rest }: RawObject): object => {
    const { managedFields: _fields, resourceVersion: _version, generation: _gen, ...meta } = metadata ?? {};
    return { ...rest, metadata: meta };
  };
  return isDeepStrictEqual(strip(a), strip(b));
}

function conflict(count: number, error: UserError): ReturnType<UserError['toData']> {
  return {
    code: 'conflict',
    message:
      count === 1
        ? l10n.t('Another tool manages a field that this manifest sets.')
        : l10n.t('Other tools manage {0} fields that this manifest sets.', count),
    remedy: l10n.t('Remove these fields from the manifest, or take them over when you apply it.'),
    ...(error.reason === undefined ? {} : { reason: error.reason }),
  };
}

function nameless(): UserError {
  return new UserError({
    code: 'invalid',
    message: l10n.t('Missing metadata.name.'),
    remedy: l10n.t("Set a name. Objects with generateName can't be applied."),
    reason: 'NoName',
  });
}
