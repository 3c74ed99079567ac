import * as l10n from '@vscode/l10n';
import { LineMap } from '../../../base/text.ts';
import type { ManifestObject, RawObject } from '../../../kube/api/types.ts';
import type { ScalarNode, YamlNode } from '../../../manifests/yaml/nodes.ts';
import { parse } from '../../../manifests/yaml/parse.ts';
import { invalidError } from '../../model/errors.ts';

interface Definition {
  readonly spec?: {
    readonly group?: unknown;
    readonly names?: { readonly kind?: unknown };
    readonly versions?: unknown;
  };
}

export const namespaceKey = (name: string): string => `namespace ${name}`;
export const kindKey = ({ apiVersion, kind }: ManifestObject): string => `${apiVersion} ${kind}`;

/** Returns the keys of a document's namespace or custom kinds. The server needs them to validate others. */
export function providedBy(object: ManifestObject): readonly string[] {
  if (kindKey(object) === 'v1 Namespace') return [namespaceKey(object.name)];
  return isDefinition(object) ? definedKinds(object) : [];
}

export function isDefinition({ kind, apiVersion }: ManifestObject): boolean {
  return kind === 'CustomResourceDefinition' && apiVersion.startsWith('apiextensions.k8s.io/');
}

/** Returns the kinds that a definition adds, each as `apiVersion kind`. */
function definedKinds(object: ManifestObject): readonly string[] {
  const { spec } = parseDocument(object) as Definition;
  // The server rejects anything but a list.
  const versions: readonly { readonly name?: unknown }[] = Array.isArray(spec?.versions) ? spec.versions : [];
  return versions.map(({ name }) => `${String(spec?.group)}/${String(name)} ${String(spec?.names?.kind)}`);
}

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
  const fault = document?.error ?? document?.problems[0];
  if (fault) {
    const { line } = new LineMap(text).positionAt(fault.range.start);
    throw invalidError(l10n.t('Invalid YAML on line {0} of its document.', line + 1));
  }
  return (document?.root ? exactValue(document.root) : {}) as RawObject;
}

function exactValue(node: YamlNode): unknown {
  if (node.type === 'scalar') return isLargeInteger(node) ? BigInt(node.text) : node.value;
  if (node.type === 'seq') return node.items.map(({ value }) => exactValue(value));
  return Object.fromEntries([...node.byKey].map(([key, { value }]) => [key, exactValue(value)]));
}

function isLargeInteger({ value, text }: ScalarNode): boolean {
  return typeof value === 'number' && !Number.isSafeInteger(value) && /^-?[1-9]\d*$/.test(text);
}
