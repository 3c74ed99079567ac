import * as l10n from '@vscode/l10n';
import { clusterDomain } from '../../base/clusterDomain.ts';
import type { TextRange } from '../../base/text.ts';
import { nodeAt, stepsWithin, type NodeAtOffset } from '../yaml/locate.ts';
import { at, entryOf, type Path, type YamlNode } from '../yaml/nodes.ts';
import { setOf } from '../yaml/objects.ts';
import type { KubeObject, Manifest } from '../yaml/parse.ts';
import { defaultOf } from '../schema/defaults.ts';
import { base64Stop, decodedSize } from '../schema/formats/base64.ts';
import { isRequired, objectType, placeAt, typeText, type SchemaPlace } from '../schema/places.ts';
import { versionText } from '../schema/versions.ts';
import { explainDaemonSet, explainToleration } from './explainAgent.ts';
import { explainStatefulSet } from './explainSet.ts';
import { prose } from './markdown.ts';

/** The documentation of fields, by type and name. */
export type FieldDocs = Readonly<Record<string, Readonly<Record<string, string>>>>;

export interface Hover {
  readonly range: TextRange;
  /** The sections of the hover. VS Code shows a line between them. */
  readonly markdown: readonly string[];
}

export function hoverAt(
  manifest: Manifest,
  offset: number,
  docs: FieldDocs,
  domain?: string,
): Hover | undefined {
  const place = nodeAt(manifest, offset);
  const object = place?.object;
  if (!place || !object) return undefined;
  const range = tokenAt(place);
  const path = stepsWithin(object, place.node);
  if (!range || path.length === 0) return undefined;
  const type = objectType(object.apiVersion, object.kind);
  const schema = type === undefined ? undefined : placeAt(type, path);
  // User-defined keys, such as label names, have no documentation.
  const field = schema?.field.name === path.findLast((step) => typeof step === 'string') ? schema : undefined;
  const parts = [
    field ? fieldText(field, docs) : undefined,
    effectOf(object, path, place.node, clusterDomain(domain)),
  ];
  const markdown = parts.filter((part) => part !== undefined);
  return markdown.length > 0 ? { range, markdown } : undefined;
}

function tokenAt({ node, onKey }: NodeAtOffset): TextRange | undefined {
  if (onKey) return entryOf(node)?.keyRange;
  return node.kind === 'scalar' && node.range.end > node.range.start ? node.range : undefined;
}

function fieldText({ field, owner }: SchemaPlace, docs: FieldDocs): string {
  const fallback = defaultOf(owner, field.name);
  const facts = [
    `**${prose(field.name)}** · \`${typeText(field)}\``,
    ...(isRequired(owner, field) ? [l10n.t('required')] : []),
    ...(field.since === undefined ? [] : [l10n.t('since Kubernetes {0}', versionText(field.since))]),
    ...(fallback === undefined ? [] : [l10n.t('default {0}', `\`${fallback}\``)]),
  ];
  const text = docText(`${owner}.${field.name}`, docs);
  return text === undefined ? facts.join(' · ') : `${facts.join(' · ')}\n\n${text}`;
}

/** Returns the documentation of a field (`Type.field`) as Markdown. */
export function docText(name: string, docs: FieldDocs): string | undefined {
  const [type = '', key = ''] = name.split('.');
  const text = docs[type]?.[key];
  return text === undefined ? undefined : prose(text);
}

function effectOf(object: KubeObject, path: Path, node: YamlNode, domain: string): string | undefined {
  if (object.kind === 'Secret') return secretText(path, node);
  const tolerations = path.indexOf('tolerations');
  if (tolerations >= 0 && path.length > tolerations + 1) {
    return explainToleration(at(object.node, ...path.slice(0, tolerations + 2)), object.kind);
  }
  if (tolerations >= 0 && node.kind === 'seq') {
    const each = node.items.map((item) => explainToleration(item.value, object.kind));
    return each.flatMap((text) => (text === undefined ? [] : `- ${text}`)).join('\n') || undefined;
  }
  const set = path[0] === 'spec' ? setOf(object) : undefined;
  if (!set) return undefined;
  const field = path.slice(1).join('.');
  return set.kind === 'StatefulSet' ? explainStatefulSet(set, field, domain) : explainDaemonSet(set, field);
}

/** Returns the size of a Secret's value, never the value itself. */
function secretText(path: Path, node: YamlNode): string | undefined {
  if (path.length !== 2 || node.kind !== 'scalar' || typeof node.value !== 'string') return undefined;
  const size =
    path[0] === 'stringData'
      ? new TextEncoder().encode(node.value).length
      : path[0] === 'data' && base64Stop(node.value) === undefined
        ? decodedSize(node.value)
        : undefined;
  if (size === undefined) return undefined;
  return size === 1 ? l10n.t('1 byte decoded') : l10n.t('{0} bytes decoded', size);
}
