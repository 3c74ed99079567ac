import { wholeWord } from '../../base/text.ts';
import { kindNamed } from '../schema/kinds.ts';
import { mapAt, stringAt, walk, type YamlNode } from '../yaml/nodes.ts';
import type { ManifestFile } from './file.ts';
import { namesIn } from './fileNames.ts';
import type { Names } from './names.ts';
import { keyOf, type NameKind, type Occurrence } from './occurrence.ts';
import { type Layer, patchFilesOf } from './repository/layer.ts';
import { folderOf, keyOf as keyOfUri } from './repository/uris.ts';

const workloads: readonly NameKind[] = ['StatefulSet', 'DaemonSet', 'Deployment', 'ReplicaSet'];
const labels: readonly NameKind[] = ['labelKey', 'labelValue'];

// For each kustomization field, the kinds of names that it can contain. Fields that aren't listed contain
// files, images and so on.
const fields = new Map<string, readonly NameKind[] | 'anything'>([
  ['commonLabels', labels],
  ['labels', labels],
  ['replicas', workloads],
  ['configMapGenerator', ['ConfigMap', 'ConfigMapKey']],
  ['secretGenerator', ['Secret', 'SecretKey']],
  ['namespace', ['Namespace']],
  ['replacements', 'anything'],
  ['vars', 'anything'],
  ['transformers', 'anything'],
]);
const patches: ReadonlySet<string> = new Set(['patches', 'patchesStrategicMerge', 'patchesJson6902']);

/**
 * Finds a file that probably uses the name but can't be updated by a rename. Searches templates and invalid
 * YAML files in the same folder, as well as kustomizations and their patches.
 */
export function namedElsewhere(
  occurrence: Occurrence,
  same: readonly Occurrence[],
  names: Names,
): ManifestFile | undefined {
  const uris = new Set(same.map(({ file }) => file.uri));
  const folders = new Set([...uris].map(folderOf));
  const word = wholeWord(occurrence.name, '.-');
  const unread = names.files.find((file) => folders.has(folderOf(file.uri)) && word.test(unparsedText(file)));
  if (unread) return unread;
  const files = new Map(names.files.map((file) => [keyOfUri(file.uri), file]));
  const known = new Set(same);
  for (const layer of names.repository.around([...uris])) {
    if (isInKustomization(layer, occurrence.kind, word)) return files.get(keyOfUri(layer.uri));
    const patching = patchFilesOf(layer).flatMap((uri) => files.get(keyOfUri(uri)) ?? []);
    const patch = patching.find((file) => isInPatch(file, occurrence, known, word));
    if (patch) return patch;
  }
  return undefined;
}

/** Returns the parts of a file that aren't valid YAML. */
function unparsedText({ manifest }: ManifestFile): string {
  if (manifest.templated) return manifest.text;
  const broken = manifest.documents.filter(({ error, template }) => error ?? template);
  return broken.map(({ range }) => manifest.text.slice(range.start, range.end)).join('\n');
}

function isInPatch(
  file: ManifestFile,
  occurrence: Occurrence,
  same: ReadonlySet<Occurrence>,
  word: RegExp,
): boolean {
  // The file is a JSON patch (RFC 6902). Its target is in the kustomization.
  if (file.manifest.documents.every(({ objects }) => objects.length === 0))
    return word.test(file.manifest.text);
  return (namesIn(file).byKey.get(keyOf(occurrence)) ?? []).some((other) => !same.has(other));
}

function isInKustomization({ node }: Layer, kind: NameKind, word: RegExp): boolean {
  if (node?.type !== 'map') return false;
  return node.entries.some(({ key, value }) => {
    if (patches.has(key))
      return value.type === 'seq' && value.items.some((item) => isInItem(item.value, kind, word));
    const named = fields.get(key);
    return (named === 'anything' || named?.includes(kind)) === true && isBelow(value, word);
  });
}

/** Searches the target and the inline text of a patch. */
function isInItem(item: YamlNode, kind: NameKind, word: RegExp): boolean {
  const text = item.type === 'scalar' ? item.text : stringAt(item, 'patch');
  if (text?.includes('\n') && word.test(text)) return true;
  const target = mapAt(item, 'target');
  if (!target) return false;
  if (labels.includes(kind)) return word.test(stringAt(target, 'labelSelector') ?? '');
  if (!kindNamed(kind) || (stringAt(target, 'kind') ?? kind) !== kind) return false;
  return word.test(stringAt(target, 'name') ?? '');
}

function isBelow(value: YamlNode, word: RegExp): boolean {
  return [...walk(value)].some((node) => {
    if (node.type === 'map') return node.entries.some(({ key }) => word.test(key));
    return node.type === 'scalar' && word.test(node.text);
  });
}
