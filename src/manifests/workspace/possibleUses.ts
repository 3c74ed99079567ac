import type { TextRange } from '../../base/text.ts';
import { isKnown } from '../schema/kinds.ts';
import { isKustomization } from '../yaml/kustomization.ts';
import { type Path, type PathStep, type ScalarNode, scalarsIn, type YamlNode } from '../yaml/nodes.ts';
import type { KubeObject } from '../yaml/parse.ts';
import type { ManifestFile } from './file.ts';
import { withoutEscapes } from './mentions/hosts.ts';
import type { NameContext, Names } from './names.ts';
import { keyOf, type Occurrence } from './occurrence.ts';
import type { Affixes } from './repository/naming.ts';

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
  const namespaces = new Set([...same].flatMap((occurrence) => names.namespacesOf(occurrence)));
  const spellings = new Spellings(names.spellings(target));
  const files = names.files.filter(
    ({ manifest }) => !manifest.templated && manifest.text.includes(target.name),
  );
  return files.flatMap((file) => {
    const { text } = file.manifest;
    const mentions = names.in(file.uri);
    const mayRefer = ({ object }: Place, { word: range, name }: Spelled): boolean => {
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
      .filter(
        (place) => (!isLocal(target) || place.object === target.object) && !hasOtherMeaning(place, target),
      )
      .flatMap((place) =>
        spellings
          .wordsIn(
            withoutEscapes(place.node, text.slice(place.node.range.start, place.node.range.end)),
            place.node.range.start,
            target,
          )
          .filter((spelled) => mayRefer(place, spelled))
          .map(({ range }) => ({ ...place, range })),
      );
  });
}

/** Returns the words in templates that are the name. What they mean is known only after rendering. */
export function usesInTemplates(
  names: Names,
  target: Occurrence,
): readonly Pick<PossibleUse, 'file' | 'range'>[] {
  const spellings = new Spellings(names.spellings(target));
  const templates = isLocal(target) ? [] : names.files.filter(({ manifest }) => manifest.templated);
  return templates.flatMap((file) =>
    spellings
      .wordsIn(file.manifest.text, 0, target)
      // After a dot, a word is a field, as in `.Values.db`.
      .filter(({ word }) => file.manifest.text.charAt(word.start - 1) !== '.')
      .map(({ range }) => ({ file, range })),
  );
}

function isLocal({ kind }: Occurrence): boolean {
  return kind === 'volume' || kind === 'container';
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

/** A word that is a name with its affixes. `range` is that of the name alone. */
interface Spelled {
  readonly name: string;
  readonly word: TextRange;
  readonly range: TextRange;
}

/** Finds the spellings of a name. There can be one for each tenant, but they have only a few lengths. */
class Spellings {
  readonly #all: ReadonlyMap<string, Affixes>;
  readonly #lengths: readonly (readonly [prefix: number, suffix: number])[];

  constructor(all: ReadonlyMap<string, Affixes>) {
    this.#all = all;
    const lengths = all.values().map(({ prefix, suffix }) => [prefix.length, suffix.length] as const);
    this.#lengths = [...new Map(lengths.map((pair) => [pair.join(), pair])).values()];
  }

  /** @param offset the start of the text in its file */
  wordsIn(text: string, offset: number, { kind, name }: Occurrence): readonly Spelled[] {
    // A URL's scheme isn't a name. The pods of a StatefulSet have a suffix: `db-0`, `db-$i`.
    const continued = kind === 'StatefulSet' ? /^(?:\w|-[a-z]|:\/\/)/ : /^(?:[\w-]|:\/\/)/;
    const rangeOf = (start: number, end: number): TextRange => ({ start: offset + start, end: offset + end });
    const found: Spelled[] = [];
    for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + name.length)) {
      for (const [prefix, suffix] of this.#lengths) {
        const [start, end] = [at - prefix, at + name.length + suffix];
        const word = start < 0 ? '' : text.slice(start, end);
        if (this.#all.get(word)?.prefix.length !== prefix || end > text.length) continue;
        if (/[\w-]/.test(text.charAt(start - 1)) || continued.test(text.slice(end, end + 3))) continue;
        found.push({ name: word, word: rangeOf(start, end), range: rangeOf(at, at + name.length) });
      }
    }
    return found;
  }
}
