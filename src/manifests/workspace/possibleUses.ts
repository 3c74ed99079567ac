import type { TextRange } from '../../base/text.ts';
import { isKnown } from '../schema/kinds.ts';
import { isKustomization } from '../yaml/kustomization.ts';
import { type Path, type PathStep, type ScalarNode, scalarsIn, type YamlNode } from '../yaml/nodes.ts';
import type { KubeObject } from '../yaml/parse.ts';
import type { ManifestFile } from './file.ts';
import { withoutEscapes } from './mentions/hosts.ts';
import type { NameContext, Names } from './names.ts';
import { keyOf, type Occurrence } from './occurrence.ts';

/** A string in which a name may be used. */
export interface Place {
  readonly file: ManifestFile;
  readonly object: KubeObject | undefined;
  readonly node: ScalarNode;
  readonly path: Path;
}

export interface PossibleUse extends Place {
  readonly range: TextRange;
}

/** The values of these fields never refer to a name in a manifest. */
const UNRELATED_FIELDS: ReadonlySet<PathStep | undefined> = new Set([
  'apiVersion',
  'kind',
  'image',
  'mountPath',
]);

/** Returns where a name is written as a word that may refer to it, apart from its certain uses. */
export function possibleUses(names: Names, target: Occurrence): readonly PossibleUse[] {
  const same = new Set(names.same(target));
  const isLocal = target.kind === 'volume' || target.kind === 'container';
  const namespaces = new Set([...same].flatMap((occurrence) => names.namespacesOf(occurrence)));
  const spellings = [...names.spellings(target)];
  const files = names.files.filter(({ manifest }) => manifest.text.includes(target.name));
  return files.flatMap((file) => {
    const { text } = file.manifest;
    const mentions = names.in(file.uri);
    const mayRefer = ({ object, range }: PossibleUse, name: string): boolean => {
      const known = mentions.filter(
        (other) => other.range.start < range.end && range.start < other.range.end,
      );
      const isUnresolved = (other: Occurrence): boolean =>
        keyOf(other) === keyOf({ ...target, name }) &&
        !same.has(other) &&
        names.definitions(other).length === 0;
      if (!known.every(isUnresolved)) return false;
      const [, namespace] = /^\.([-a-z\d]+)/.exec(text.slice(range.end, range.end + 65)) ?? [];
      const from: NameContext =
        namespace !== undefined && namespaces.has(namespace)
          ? { file, namespace, qualifiedBy: 'host' }
          : { file, namespace: object?.namespace };
      return names.mayReferTo(known[0] ?? from, same);
    };
    return placesIn(file)
      .filter((place) => (!isLocal || place.object === target.object) && !hasOtherMeaning(place, target))
      .flatMap((place) =>
        spellings.flatMap(([name, { prefix, suffix }]) =>
          wordsIn(place, { ...target, name })
            .filter((use) => mayRefer(use, name))
            .map(({ range }) => ({
              ...place,
              range: { start: range.start + prefix.length, end: range.end - suffix.length },
            })),
        ),
      );
  });
}

/** Returns the strings of a file. A string with an anchor counts once. */
export function placesIn(file: ManifestFile): readonly Place[] {
  const below = (root: YamlNode | undefined, object?: KubeObject): Place[] =>
    scalarsIn(root)
      .filter(({ value }) => typeof value === 'string')
      .map((node) => ({ file, object, node, path: pathFrom(root, node) }));
  return file.manifest.documents.flatMap(({ root, objects }) =>
    objects.length === 0 ? below(root) : objects.flatMap((object) => below(object.node, object)),
  );
}

function pathFrom(root: YamlNode | undefined, node: YamlNode): Path {
  const steps: PathStep[] = [];
  for (let at = node; at !== root && at.parent; at = at.parent.node) steps.push(at.parent.step);
  return steps.reverse();
}

function hasOtherMeaning({ file, object, path }: Place, { kind }: Occurrence): boolean {
  // Most of a kustomization is paths. `namedElsewhere` checks its patches.
  if (isKustomization(file.uri)) return !path.includes('literals') && !path.includes('valuesInline');
  const [field, parent] = [path.at(-1), path.at(-2)];
  if (UNRELATED_FIELDS.has(field)) return true;
  if (parent === 'labels' && path.at(-3) === 'metadata') return kind !== 'labelValue';
  if (field !== 'name' || !object) return false;
  // In Kubernetes' own kinds, an item's name defines something, such as a variable or a Service's port.
  return parent === 'metadata' || (typeof parent === 'number' && isKnown(object.apiVersion, object.kind));
}

function wordsIn(place: Place, { kind, name }: Occurrence): readonly PossibleUse[] {
  const { start, end } = place.node.range;
  const text = withoutEscapes(place.node, place.file.manifest.text.slice(start, end));
  // A URL's scheme isn't a name. The pods of a StatefulSet have a suffix: `db-0`, `db-$i`.
  const continued = kind === 'StatefulSet' ? /^(?:\w|-[a-z]|:\/\/)/ : /^(?:[\w-]|:\/\/)/;
  const uses: PossibleUse[] = [];
  for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + name.length)) {
    const after = at + name.length;
    if (/[\w-]/.test(text.charAt(at - 1)) || continued.test(text.slice(after, after + 3))) continue;
    uses.push({ ...place, range: { start: start + at, end: start + after } });
  }
  return uses;
}
