import * as l10n from '@vscode/l10n';
import { maskValues } from '../../../base/mask.ts';
import type { RawObject } from '../../../kube/api/types.ts';
import { ApiError, fromResponse } from '../../../kube/http/serverErrors.ts';
import { lastApplied } from '../../model/lastApplied.ts';

/** Returns all values that the server can quote when a Secret is applied. Other kinds have none. */
export function secretValues(wanted: RawObject, live: RawObject = {}): readonly string[] {
  if (wanted.kind !== 'Secret') return [];
  const values = [wanted, live, lastApplied(live)].flatMap((secret) => {
    const { data, stringData } = secret as { data?: unknown; stringData?: unknown };
    const decoded = scalarsOf(data).map((value) => Buffer.from(value, 'base64').toString());
    return [...scalarsOf([data, stringData]), ...decoded];
  });
  return [...new Set(values)];
}

/** An invalid manifest can have a number, list or map in place of a string. */
function scalarsOf(value: unknown): readonly string[] {
  if (typeof value === 'object') return Object.values(value ?? {}).flatMap(scalarsOf);
  if (typeof value === 'number' || typeof value === 'bigint') return [String(value)];
  return typeof value === 'string' ? [value] : [];
}

/** Returns the same error with the values masked in all its messages. */
export function maskError(error: ApiError, values: readonly string[], server: string): ApiError {
  if (values.length === 0) return error;
  const { status, body, message } = error;
  if (!body) return new ApiError({ ...error.toData(), message: maskValues(message, values) }, error);
  const text = JSON.stringify(body, (key, value: unknown) =>
    key === 'message' && typeof value === 'string' ? maskValues(value, values) : value,
  );
  return fromResponse({ status, contentType: 'application/json', text }, server);
}

/** Drops the words of a webhook or policy about a Secret that wasn't read, because they can't be masked. */
export function withoutAdmissionMessage(error: unknown): unknown {
  if (!(error instanceof ApiError)) return error;
  const message = /^.*? denied (?:the )?request(?=:)/.exec(error.body?.message ?? error.message)?.[0];
  if (message === undefined) return error;
  const remedy = l10n.t('The reason may quote the Secret. Use kubectl to see it.');
  const { status, retryAfter } = error;
  return new ApiError({ ...error.toData(), message, remedy }, { status, retryAfter, body: { message } });
}
