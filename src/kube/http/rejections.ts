import type { V1Status } from '@kubernetes/client-node/dist/gen/models/V1Status.js';
import * as l10n from '@vscode/l10n';
import { maskCredentials } from '../../base/mask.ts';

/** A longer value would push the reason out of sight. */
const MAX_VALUE_LENGTH = 50;
/** The kinds of errors that quote the value (`ErrorBody` in k8s.io/apimachinery/pkg/util/validation/field). */
const BEFORE_VALUE = /^(Invalid value|Unsupported value|Duplicate value|Not found): /;

/**
 * Returns the object, the first rejected field and its reason, such as
 * `Job "setup" is invalid: spec.template: field is immutable`. Returns undefined if the Status names no field.
 */
export function rejectionText({ details = {} }: V1Status): string | undefined {
  const { kind, name, causes = [] } = details;
  const [first, ...others] = causes.filter(({ field }) => field);
  if (!first || !kind) return undefined;
  const text = `${kind} "${name}" is invalid: ${first.field}: ${shortReason(first.message ?? '')}`;
  const more = new Set(others.map(({ field }) => field).filter((field) => field !== first.field)).size;
  if (more === 0) return text;
  return more === 1
    ? l10n.t('{0} (and 1 more field)', text)
    : l10n.t('{0} (and {1} more fields)', text, more);
}

/** Returns the message of a Status's cause without a long value, a regular expression or a diff. */
export function shortReason(message: string): string {
  const [line = ''] = withoutLongValue(maskCredentials(message)).split('\n');
  const examples = line.indexOf(' (e.g. ');
  return examples >= 0 && line.includes('regex used for validation') ? line.slice(0, examples) : line;
}

function withoutLongValue(message: string): string {
  const [prefix, type = ''] = BEFORE_VALUE.exec(message) ?? [];
  if (prefix === undefined) return message;
  const rest = message.slice(prefix.length);
  const length = endOfFirstPart(rest);
  if (length <= MAX_VALUE_LENGTH) return message;
  return rest.slice(length + ': '.length) || type;
}

/** Finds the first colon outside quotes and brackets. A value is JSON, or in Go's syntax before 1.34. */
export function endOfFirstPart(text: string): number {
  let depth = 0;
  let isQuoted = false;
  for (let i = 0; i < text.length; i++) {
    const character = text.charAt(i);
    if (character === '\\' && isQuoted) i++;
    else if (character === '"') isQuoted = !isQuoted;
    else if (isQuoted) continue;
    else if ('[{('.includes(character)) depth++;
    else if (']})'.includes(character)) depth--;
    else if (depth === 0 && text.startsWith(': ', i)) return i;
  }
  return text.length;
}
