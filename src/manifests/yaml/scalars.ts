import * as l10n from '@vscode/l10n';
import { defineScalarTag, dump, DUMP_SCHEMA, type DumpOptions, NOT_RESOLVED, YAMLException } from 'js-yaml';
import { UserError } from '../../base/errors.ts';

export type Scalar = string | number | boolean | null;

const words = new Map<string, Scalar>();
for (const [value, spellings] of [
  [true, 'y Y yes Yes YES true True TRUE on On ON'],
  [false, 'n N no No NO false False FALSE off Off OFF'],
  [null, ' ~ null Null NULL'],
  [NaN, '.nan .NaN .NAN'],
  [Infinity, '.inf .Inf .INF +.inf +.Inf +.INF'],
  [-Infinity, '-.inf -.Inf -.INF'],
] as const) {
  for (const spelling of spellings.split(' ')) words.set(spelling, value);
}

const integer = /^[-+]?(?:0[xX][0-9a-fA-F]+|0[oO][0-7]+|0[bB][01]+|0[0-7]*|[1-9][0-9]*)$/;
const float = /^[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?$/;
const largestUnsigned = 18446744073709551615n;
const largestSigned = 9223372036854775808n;

function parseInteger(text: string): number | undefined {
  if (!integer.test(text)) return undefined;
  const negative = text.startsWith('-');
  const digits = text.replace(/^[-+]/, '');
  const octal = /^0[0-7]+$/.test(digits);
  const size = BigInt(octal ? `0o${digits.slice(1)}` : digits);
  // Go parses numbers with a sign as signed integers, which have a smaller range.
  const signedLimit = negative ? largestSigned : largestSigned - 1n;
  const limit = negative || text.startsWith('+') ? signedLimit : largestUnsigned;
  if (size > limit) return undefined;
  return negative ? -Number(size) + 0 : Number(size);
}

function parseDecimal(text: string): number | undefined {
  if (!float.test(text)) return undefined;
  const value = Number(text);
  return Number.isFinite(value) ? value + 0 : undefined;
}

/**
 * Resolves a plain (unquoted) scalar like kubectl and the API server: YAML 1.1 without base-60 numbers and
 * dates (sigs.k8s.io/yaml, goyaml.v2 `resolve.go`). Kubernetes rejects `.inf` and `.nan`, because JSON has no
 * such numbers.
 */
export function resolvePlain(text: string): Scalar {
  const word = words.get(text);
  if (word !== undefined) return word;
  const first = text.charAt(0);
  if (first === '.') return parseDecimal(text) ?? text;
  if ((first < '0' || first > '9') && first !== '+' && first !== '-') return text;
  const plain = text.replaceAll('_', '');
  return parseInteger(plain) ?? parseDecimal(plain) ?? text;
}

/**
 * js-yaml quotes the strings that match a tag. Kubernetes reads more of them as numbers than YAML does, such
 * as `0X1F` and `1_e3`.
 */
const schema = DUMP_SCHEMA.withTags(
  defineScalarTag('!kubernetes', {
    implicit: true,
    resolve: () => NOT_RESOLVED,
    checkPattern: (text) => resolvePlain(text) !== text,
    identify: () => false,
  }),
);

/**
 * Formats a value so that Kubernetes reads the same value back. Doesn't fold lines or use anchors.
 * @throws UserError (`invalid`) if the value exceeds js-yaml's limits: 100 levels, or 20 million characters
 */
export function toYaml(value: unknown, options: DumpOptions = {}): string {
  try {
    return dump(value, { schema, lineWidth: -1, noRefs: true, ...options });
  } catch (error) {
    if (!(error instanceof YAMLException) || !/maxDepth|maxOutputLength/.test(error.reason)) throw error;
    const message = error.reason.includes('maxDepth')
      ? l10n.t("The object can't be shown as YAML: it is nested more than 100 levels deep.")
      : l10n.t("The object can't be shown as YAML: it is too large.");
    throw new UserError({ code: 'invalid', message, remedy: l10n.t('Use kubectl for this object.') });
  }
}

/** Resolves a scalar with a tag such as `!!int`. Returns undefined if the text doesn't match the tag. */
export function resolveTagged(tag: string, text: string): Scalar | undefined {
  const value = resolvePlain(text);
  switch (tag.replace(/^!<tag:yaml\.org,2002:(.*)>$/, '!!$1')) {
    case '!!binary':
      return decodeBase64(text);
    case '!!null':
      return value === null ? null : undefined;
    case '!!bool':
      return typeof value === 'boolean' ? value : undefined;
    case '!!int':
      return parseInteger(text.replaceAll('_', ''));
    case '!!float':
      return typeof value === 'number' ? value : undefined;
    default:
      return text; // `!!str 3`, `! 3` and unknown tags
  }
}

function decodeBase64(text: string): string | undefined {
  try {
    return new TextDecoder().decode(Uint8Array.from(atob(text.replace(/\s/g, '')), (c) => c.charCodeAt(0)));
  } catch {
    return undefined; // The caller reports the error.
  }
}

/** Converts a key to JSON (sigs.k8s.io/yaml `convertToJSONableObject`). `null` is invalid. */
export function keyText(value: Scalar): string | undefined {
  return value === null ? undefined : String(value);
}

/** Skips whitespace and comments from `at`, which must not be in a scalar. */
export function skipTrivia(text: string, at: number): number {
  const trivia = /(?:[ \t\r\n\uFEFF]+|(?<=[\s,[\]{}:"'-]|^)#[^\r\n]*)*/y;
  trivia.lastIndex = at;
  trivia.test(text);
  return trivia.lastIndex;
}

/** Returns the offset after the quoted string at `at`, if it ends on the same line. */
export function closingQuote(text: string, at: number, end = text.length): number | undefined {
  const quote = text.charAt(at);
  for (let i = at + 1; i < end; i++) {
    const c = text.charAt(i);
    if (c === '\n') return undefined;
    if (c === '\\' && quote === '"') i++;
    else if (c === quote) return i + 1;
  }
  return undefined;
}
