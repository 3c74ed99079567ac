import * as l10n from '@vscode/l10n';
import type { UserError } from '../../../base/errors.ts';
import type { FieldCause } from '../../../kube/api/types.ts';
import { endOfFirstPart, rejectedFields } from '../../../kube/http/rejections.ts';
import { ApiError } from '../../../kube/http/serverErrors.ts';
import type { ApplyOutcome } from '../../model/applyOutcome.ts';

const TYPED = /^failed to create typed patch object \([^)]*\): /;
const CONVERT = /^failed to convert new object .*?: (?:error decoding from json: )?(?=[^:]*$)/;

const CREATED = /^\w+ in version "[^"]*" cannot be handled as a \w+: /;

/** The failures of a strategic merge, with our texts. Those of the server quote the items of a list. */
const UNMERGEABLE: readonly (readonly [RegExp, (name: string) => string])[] = [
  [/ does not contain declared merge key: (\w+)$/, (key) => l10n.t('A list item has no "{0}".', key)],
  [/^unknown patch type: /, () => l10n.t('Invalid $patch directive. Remove it.')],
  [/^list element types are not identical/, () => l10n.t('A list has items of the wrong type.')],
  [
    /^The order in patch list:/,
    () => l10n.t("A list has several items with the same name or port, and can't be merged. Remove one."),
  ],
];

/** The error for a patch quotes the patch or the patched object, which can have credentials. */
const PATCHED = /^[^:]*: patch: Invalid value: "(?:[^"\\]|\\.)*": /;

/** Returns whether an error only means that the document doesn't match the schema of its kind. */
export function isDecodingFailure(error: ApiError): boolean {
  const text = error.body?.message ?? '';
  const patterns = [
    TYPED,
    PATCHED,
    CREATED,
    /^failed to convert new object /,
    ...UNMERGEABLE.map(([pattern]) => pattern),
  ];
  return patterns.some((pattern) => pattern.test(text));
}

const FIELD_OF_REASON: Readonly<Record<string, string>> = {
  UnknownKind: 'kind',
  UnknownVersion: 'apiVersion',
  NoName: 'metadata.name',
};

/**
 * Returns the rejected fields and why each was rejected. Paths have no leading dot.
 * The causes come from the server's Status, or from the error messages of structured-merge-diff and strict
 * decoding.
 */
export function applyCauses(error: UserError): readonly FieldCause[] {
  if (!(error instanceof ApiError))
    return [{ field: FIELD_OF_REASON[error.reason ?? ''] ?? '', message: error.message }];
  const whole = error.body?.message ?? error.message;
  for (const [pattern, describe] of UNMERGEABLE) {
    const match = pattern.exec(whole);
    if (match) return [{ field: '', message: describe(match[1] ?? '') }];
  }
  const text = whole.replace(PATCHED, '');
  const listed = rejectedFields(error.body ?? {});
  if (listed.length > 0 && text === whole) return listed;
  if (TYPED.test(text)) return typedCauses(text.replace(TYPED, ''));
  const strict = [...text.matchAll(/(unknown|duplicate) field "([^"]+)"/g)];
  if (strict.length > 0) return strict.map((m) => ({ field: withoutDot(m[2] ?? ''), message: m[0] }));
  return [{ field: '', message: text.replace(CONVERT, '').replace(CREATED, '') }];
}

/** Parses a message like `.spec.foo: field not declared in schema`, or a list of them after `errors:`. */
function typedCauses(text: string): readonly FieldCause[] {
  return text
    .replace(/^errors:\s*/, '')
    .split('\n')
    .map((line) => line.trim())
    .filter((line, i) => line !== '' && (i === 0 || line.startsWith('.')))
    .map((line) => {
      const at = line.startsWith('.') ? endOfFirstPart(line) : 0;
      return {
        field: withoutDot(line.slice(0, at)),
        message: withoutValue(line.slice(at).replace(/^:\s*/, '')),
      };
    });
}

const withoutDot = (path: string): string => path.replace(/^\./, '');

/** Removes the rejected value, `got &value.valueUnstructured{Value:true}`, which may come from a Secret. */
const withoutValue = (message: string): string => message.split(', got ')[0] ?? '';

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
