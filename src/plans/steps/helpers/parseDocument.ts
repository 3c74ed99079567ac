import * as l10n from '@vscode/l10n';
import { isMap } from '../../../base/json.ts';
import type { ManifestObject, RawObject } from '../../../kube/api/types.ts';
import type { ScalarNode, YamlNode } from '../../../manifests/yaml/nodes.ts';
import { parse } from '../../../manifests/yaml/parse.ts';
import { invalidError } from '../../model/errors.ts';

/** Parses a document like kubectl. An invalid one is empty, because applying it reports the error. */
export function parseDocument({ text }: ManifestObject): RawObject {
  const [document] = parse(text).documents;
  const [object] = document && !document.error ? document.objects : [];
  return (object?.toJs() ?? {}) as RawObject;
}

/**
 * Like {@link parseDocument}, but an integer that a number would round is a bigint.
 * @throws UserError (`invalid`) if the document isn't valid YAML
 */
export function parseExactly({ text }: ManifestObject): RawObject {
  const [document] = parse(text).documents;
  if (document?.error) throw invalidError(l10n.t('Invalid YAML: {0}', document.error.reason));
  const [problem] = document?.problems ?? [];
  if (problem) throw invalidError(l10n.t('Invalid YAML ({0}). See the Problems view.', problem.code));
  return (document?.root ? exactValue(document.root) : {}) as RawObject;
}

/** Returns an object to create. The server would turn a null into '' or 0, such as a CPU limit of 0. */
export function withoutNulls<T>(value: T): T {
  if (Array.isArray(value)) return value.map(withoutNulls) as T;
  if (!isMap(value)) return value;
  const entries = Object.entries(value).filter(([, inner]) => inner !== null);
  return Object.fromEntries(entries.map(([key, inner]) => [key, withoutNulls(inner)])) as T;
}

function exactValue(node: YamlNode): unknown {
  if (node.type === 'scalar') return isLargeInteger(node) ? BigInt(node.text) : node.value;
  if (node.type === 'seq') return node.items.map(({ value }) => exactValue(value));
  return Object.fromEntries([...node.byKey].map(([key, { value }]) => [key, exactValue(value)]));
}

function isLargeInteger({ value, text }: ScalarNode): boolean {
  return typeof value === 'number' && !Number.isSafeInteger(value) && /^-?[1-9]\d*$/.test(text);
}
