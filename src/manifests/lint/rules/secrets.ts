import * as l10n from '@vscode/l10n';
import { trimEnd } from '../../../base/text.ts';
import { dataFields } from '../../schema/constraints/config.ts';
import {
  base64Stop,
  decodeBase64,
  decodedSize,
  decodeText,
  encodeBase64,
} from '../../schema/formats/base64.ts';
import { given, textIn } from '../../schema/given.ts';
import { insertKey, inSteps, putIn, removeKey, setScalar } from '../../yaml/edits.ts';
import {
  at,
  formatPath,
  mapAt,
  type MapNode,
  mapsAt,
  scalarAt,
  type ScalarNode,
  tokenOf,
  type YamlNode,
} from '../../yaml/nodes.ts';
import { changeTo, fixIfPossible, replaceWith, without } from '../fixes.ts';
import { apiRule, type Fix, isPatch, problemAt, type Rule, type RuleContext } from '../rule.ts';

const keys: Readonly<Record<string, string>> = {
  'kubernetes.io/dockerconfigjson': '.dockerconfigjson',
  'kubernetes.io/dockercfg': '.dockercfg',
};

export const dockerConfigInvalid = apiRule(
  'docker-config-invalid',
  ['Secret'],
  function* ({ object: { node } }) {
    const type = scalarAt(node, 'type')?.value;
    const key = typeof type === 'string' && Object.hasOwn(keys, type) ? keys[type] : undefined;
    if (key === undefined) return;
    // `stringData` overrides `data`.
    const plain = scalarAt(node, 'stringData', key);
    const written = plain ?? scalarAt(node, 'data', key);
    if (typeof written?.value !== 'string') return;
    const encoded = plain === undefined;
    if (encoded && base64Stop(written.value) !== undefined) return;
    const text = encoded ? decodeText(decodeBase64(written.value)) : written.value;
    if (text !== undefined && isObject(text)) return;
    yield problemAt(written, l10n.t('{0} must be a JSON object.', key));
  },
);

function isObject(text: string): boolean {
  try {
    const value: unknown = JSON.parse(text);
    // Go decodes null as an empty map.
    return value === null || (typeof value === 'object' && !Array.isArray(value));
  } catch {
    return false;
  }
}

export const notBase64 = apiRule('not-base64', ['Secret', 'ConfigMap'], function* (context) {
  const field = context.object.kind === 'Secret' ? 'data' : 'binaryData';
  const data = given(context.object.node, field);
  if (data?.type !== 'map') return;
  for (const [key, { value: node }] of data.byKey) {
    if (node.type !== 'scalar' || typeof node.value !== 'string') continue;
    const { value } = node;
    const stop = base64Stop(value);
    if (stop === undefined) continue;
    yield problemAt(node, l10n.t('Invalid base64 in "{0}": {1}.', key, reason(value, stop)), {
      fixes: () => [...base64Fixes(context, data, key, node)],
    });
  }
});

function reason(value: string, stop: number): string {
  const char = value.charAt(stop);
  if (char === '') return l10n.t('unexpected end (the final "=" may be missing)');
  if (char === '-' || char === '_') return l10n.t('"{0}" is only valid in URL-safe base64', char);
  return l10n.t('unexpected "{0}" at position {1}', char, stop + 1);
}

function* base64Fixes({ text, object }: RuleContext, data: MapNode, key: string, node: ScalarNode) {
  if (data.entries.length === 0) return;
  const value = String(node.value);
  const secret = object.kind === 'Secret';
  const plain = secret ? 'stringData' : 'data';
  const field = secret ? 'data' : 'binaryData';
  const move = inSteps(text, object, [
    (now, root) => {
      const own = mapAt(root, field);
      if (!own?.byKey.has(key)) return [];
      return own.byKey.size === 1 && !mapAt(root, plain)
        ? removeKey(now, root, field)
        : removeKey(now, own, key);
    },
    (now, root) =>
      given(root, plain)
        ? putIn(now, root, [plain, key], value)
        : insertKey(now, root, plain, { [key]: value }),
  ]);
  const repaired = repair(value);
  if (repaired !== undefined) yield changeTo(node, repaired, l10n.t('Change to standard base64'));
  else if (secret) yield* asText(object.node, data);
  if (!at(mapAt(object.node, plain), key))
    yield* fixIfPossible(l10n.t('Move to {0} as plain text', plain), move);
  yield changeTo({ ...node, style: 'plain' }, encodeBase64(value), l10n.t('Encode as base64'));
}

/**
 * Offers to rename `data` to `stringData` if none of the values is base64-encoded text. Checking the syntax
 * isn't enough, because a plain word such as `root` can happen to be valid base64.
 */
function asText(secret: MapNode, data: MapNode): readonly Fix[] {
  const entry = secret.entries.find(({ key }) => key === 'data');
  if (!entry || data.entries.length < 2 || secret.byKey.has('stringData')) return [];
  const texts = data.entries.every(
    ({ value }) => value.type === 'scalar' && typeof value.value === 'string' && !isEncodedText(value.value),
  );
  if (!texts) return [];
  return [replaceWith(entry.keyRange, 'stringData', l10n.t('Rename data to stringData'))];
}

function isEncodedText(value: string): boolean {
  if (base64Stop(value) !== undefined) return false;
  const text = decodeText(decodeBase64(value));
  return text !== undefined && !/[\u0000-\u0008\u000e-\u001f\u007f]/.test(text);
}

/** Converts URL-safe base64 to the standard alphabet, and corrects its padding. */
function repair(value: string): string | undefined {
  const bare = trimEnd(value.replace(/[\r\n \t]/g, ''), '=');
  // Short words are more likely plain text.
  if (bare.length < 16 || !/^[A-Za-z0-9+/_-]+$/.test(bare) || bare.length % 4 === 1) return undefined;
  if (!/[0-9]/.test(bare) || !/[A-Z]/.test(bare) || !/[a-z]/.test(bare)) return undefined;
  const standard = bare.replaceAll('-', '+').replaceAll('_', '/');
  return standard + '='.repeat((4 - (standard.length % 4)) % 4);
}

/** Keys whose values are used verbatim, so a trailing newline becomes part of the value. */
const credentials =
  /(?:^|[-_.])(?:pass(?:word|wd|phrase)?|pwd|user(?:name)?|token|key|secret|login|host|database|db)$/i;
/** Keys whose values are usually files. */
const files = /(?:tls|ssh|private|public|(?:^|[-_.])ca[-_.]|cert|\.pem|\.crt|\.key$)/i;

export const secretEndsWithNewline: Rule = {
  code: 'secret-ends-with-newline',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['Secret'],
  *check(context) {
    const found = [...endingWithNewline(context.object.node)];
    if (!found[0]) return;
    const names = found.map(({ key }) => key);
    // A signing key works with any bytes, and programs often trim what they read from a file.
    const mayWork =
      names.every((key) => /(?<!(?:api|access).?)key$|secret$/i.test(key)) ||
      [...context.scope.workloads()].some(({ object }) =>
        mapsAt(mapAt(object.node, 'spec', 'template', 'spec'), 'volumes').some(
          ({ map }) => scalarAt(map, 'secret', 'secretName')?.value === context.object.name,
        ),
      );
    yield problemAt(found[0].node, l10n.t('Line break at the end of {0}.', names.join(', ')), {
      ...(mayWork ? { severity: 'info' } : {}),
      fixes: () => {
        const edits = found.flatMap(({ node, fixed }) => setScalar(node, fixed));
        return [{ title: l10n.t('Remove the line break'), caution: 'disturbs', edits }];
      },
    });
  },
};

function* endingWithNewline(secret: MapNode): Generator<{ key: string; node: ScalarNode; fixed: string }> {
  for (const field of ['data', 'stringData']) {
    for (const [key, { value: node }] of mapAt(secret, field)?.byKey ?? []) {
      if (node.type !== 'scalar' || !credentials.test(key) || files.test(key)) continue;
      // Long values are usually keys and certificates, which end with a line break.
      if (node.text.length > 200 || (field === 'data' && base64Stop(node.text) !== undefined)) continue;
      const text = field === 'data' ? decodeText(decodeBase64(node.text)) : node.text;
      const line = /^([^\r\n]+)\r?\n$/.exec(text ?? '')?.[1];
      if (line) yield { key, node, fixed: field === 'data' ? encodeBase64(line) : line };
    }
  }
}

export const secretKeyTwice: Rule = {
  code: 'secret-key-twice',
  severity: 'info',
  basis: 'runtime',
  kinds: ['Secret'],
  *check({ object, file, text }) {
    const data = given(object.node, 'data');
    const plain = given(object.node, 'stringData');
    if (data?.type !== 'map' || plain?.type !== 'map') return;
    for (const [key, { keyRange }] of data.byKey) {
      const other = plain.byKey.get(key);
      if (!other) continue;
      yield {
        range: keyRange,
        path: formatPath(['data', key]),
        message: l10n.t('Ignored: stringData also has {0}.', key),
        related: [{ uri: file.uri, range: other.keyRange, message: l10n.t('This value is used.') }],
        fixes: () => [{ ...without(text, data, key), title: l10n.t('Remove from {0}', 'data') }],
      };
    }
  },
};

/** The keys that each type of Secret requires. With `any`, one of them is enough. */
const types: Readonly<
  Record<string, { readonly keys: readonly string[]; readonly any?: true; readonly filled?: true }>
> = {
  'kubernetes.io/tls': { keys: ['tls.crt', 'tls.key'] },
  'kubernetes.io/dockerconfigjson': { keys: ['.dockerconfigjson'] },
  'kubernetes.io/dockercfg': { keys: ['.dockercfg'] },
  'kubernetes.io/basic-auth': { keys: ['username', 'password'], any: true },
  'kubernetes.io/ssh-auth': { keys: ['ssh-privatekey'], filled: true },
};
const tokenType = 'kubernetes.io/service-account-token';
const account = 'kubernetes.io/service-account.name';

export const secretKeysMissing = apiRule('secret-keys-missing', ['Secret'], function* (context) {
  const { node } = context.object;
  const type = scalarAt(node, 'type');
  if (typeof type?.value !== 'string' || isPatch(context)) return;
  if (type.value === tokenType) {
    if (textIn(node, 'metadata', 'annotations', account) !== '') return;
    const message = l10n.t('This type requires the annotation {0}.', account);
    yield problemAt(type, message, { path: `metadata.annotations[${account}]` });
    return;
  }
  const required = Object.hasOwn(types, type.value) ? types[type.value] : undefined;
  if (!required) return;
  const missing = required.keys.filter((key) => !has(node, key, required.filled === true));
  if (missing.length === 0 || (required.any && missing.length < required.keys.length)) return;
  const list = missing.join(required.any ? l10n.t(' or ') : l10n.t(' and '));
  yield problemAt(type, l10n.t('Type {0} requires {1}.', type.value, list), {
    path: `data[${missing[0] ?? ''}]`,
    fixes: () => keyFixes(node, missing, required.keys),
  });
});

function has(node: MapNode, key: string, filled: boolean): boolean {
  return ['data', 'stringData'].some((field) => {
    const value = at(node, field, key);
    return value !== undefined && !(filled && textIn(value) === '');
  });
}

/** Returns fixes that rename misspelled keys. Adding an empty key would erase its value in the cluster. */
function keyFixes(node: MapNode, missing: readonly string[], keys: readonly string[]): readonly Fix[] {
  const fixes: Fix[] = [];
  for (const field of ['data', 'stringData']) {
    const map = mapAt(node, field);
    const others = (map?.entries ?? []).filter((entry) => !keys.includes(entry.key));
    for (const entry of others) {
      const meant = missing.find((key) => isSimilar(key, entry.key));
      if (meant === undefined || map?.flow) continue;
      fixes.push(replaceWith(entry.keyRange, meant, l10n.t('Rename {0} to {1}', entry.key, meant)));
    }
  }
  return fixes;
}

function isSimilar(a: string, b: string): boolean {
  const bare = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '');
  const [x, y] = [bare(a), bare(b)];
  return x === y || (y.length > 2 && (x.startsWith(y) || x.endsWith(y)));
}

const limit = 1024 * 1024;
const binary = new Set(['Secret/data', 'ConfigMap/binaryData']);

export const configTooLarge = apiRule('config-too-large', ['ConfigMap', 'Secret'], function* ({ object }) {
  let size = 0;
  let largest: YamlNode = object.node;
  let most = 0;
  for (const field of dataFields[object.kind] ?? []) {
    const data = given(object.node, field);
    if (data?.type !== 'map') continue;
    // Skip counting bytes if the data is far below the limit, as it usually is.
    if (3 * (data.range.end - data.range.start) <= limit / 2) continue;
    const encoded = binary.has(`${object.kind}/${field}`);
    for (const { value } of data.byKey.values()) {
      if (value.type !== 'scalar' || typeof value.value !== 'string') continue;
      const own = encoded ? decodedSize(value.value) : bytesOf(value.value);
      size += own;
      if (own > most) [most, largest] = [own, value];
    }
  }
  if (size <= limit) return;
  const message = l10n.t(
    'Too large: {1} bytes of data. The maximum for a {0} is 1048576.',
    object.kind,
    size,
  );
  const { start, end } = tokenOf(largest);
  // Mark at most 80 characters, because the data can be a megabyte long.
  yield problemAt(largest, message, { range: { start, end: Math.min(end, start + 80) } });
});

/** Returns the size in UTF-8 bytes. For short strings, the length serves as an estimate. */
function bytesOf(text: string): number {
  return text.length < 1000 ? text.length : new TextEncoder().encode(text).length;
}
