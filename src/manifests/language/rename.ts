import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { memo } from '../../base/memo.ts';
import { addTo } from '../../base/multiMap.ts';
import { applyEdits, type TextEdit } from '../../base/text.ts';
import { base64Stop, decodeBase64, decodeText, encodeBase64 } from '../schema/formats/base64.ts';
import { labelKeyFault, labelValueFault } from '../schema/formats/labels.ts';
import {
  type Check,
  configKeyFault,
  labelFault,
  objectNameFault,
  portNameFault,
} from '../schema/formats/names.ts';
import { kindNamed } from '../schema/kinds.ts';
import { isBuiltIn } from '../schema/references.ts';
import { namedElsewhere } from '../workspace/elsewhere.ts';
import type { ManifestFile } from '../workspace/file.ts';
import { Names } from '../workspace/names.ts';
import { isClusterWide, type NameKind, type Occurrence } from '../workspace/occurrence.ts';
import { type Place, placesIn, possibleUses, usesInTemplates } from '../workspace/possibleUses.ts';
import type { Affixes } from '../workspace/repository/naming.ts';
import { placesByOffset } from '../workspace/sharing.ts';
import { setKey, setScalar } from '../yaml/edits.ts';
import { type ManifestDocument, parse } from '../yaml/parse.ts';
import { fileName } from './sources.ts';

/** The edits to apply to each file, keyed by URI. */
export type Renaming = ReadonlyMap<string, readonly TextEdit[]>;

function renameError(message: string, remedy?: string): UserError {
  return new UserError({ code: 'invalid', message, ...(remedy === undefined ? {} : { remedy }) });
}

/** Returns the name at an offset. Throws a {@link UserError} unless it can be renamed everywhere. */
export function renameable(names: Names, uri: string, offset: number): Occurrence {
  const target = names.at(uri, offset);
  if (!target) throw renameError(l10n.t("The cursor isn't on a name that can be renamed."));
  const same = names.same(target);
  const definitions = same.filter(({ role }) => role === 'definition');
  if (isBuiltIn(target.kind, target.name) && definitions.length === 0)
    throw renameError(
      l10n.t('{0} "{1}" exists in every cluster and can\'t be renamed.', target.kind, target.name),
    );
  // An undefined volume, port or label is probably a typo.
  if ((target.pod ?? target.selecting) && definitions.length === 0) {
    throw renameError(l10n.t('"{0}" isn\'t defined anywhere.', target.name));
  }
  const spaces = new Set(definitions.map(({ namespace }) => namespace));
  const lacksNamespace = same.some((occurrence) => names.namespacesOf(occurrence).includes(undefined));
  if (!/^label|^port$/.test(target.kind) && spaces.size > 1 && lacksNamespace) {
    const message = l10n.t('Ambiguous name "{0}": it may exist in several namespaces.', target.name);
    throw renameError(message, l10n.t("Add metadata.namespace to the objects that don't have it."));
  }
  for (const { file, object } of same) {
    if (file.manifest.templated || object.document.error) {
      const message = l10n.t(
        '"{0}" is also used in {1}, which isn\'t valid YAML.',
        target.name,
        fileName(file.uri),
      );
      throw renameError(message, l10n.t('Fix the file or change the name manually.'));
    }
  }
  const unread = namedElsewhere(target, same, names);
  if (unread) {
    throw renameError(
      l10n.t(
        '{0} also seems to use "{1}", but can\'t be updated automatically.',
        fileName(unread.uri),
        target.name,
      ),
      l10n.t('Change the name manually in all files.'),
    );
  }
  assertNotShared(target, same);
  return target;
}

/** Throws if a YAML alias would carry the new name into an unrelated field. */
function assertNotShared(target: Occurrence, same: readonly Occurrence[]): void {
  const places = new Map<ManifestDocument, ReadonlyMap<number, number> | undefined>();
  const byPlace = Map.groupBy(same, ({ file, range }) => `${range.start} ${file.uri}`);
  for (const { file, object, range, written, qualifiedBy, part } of same) {
    // A host name with a namespace means the same in every field.
    if (qualifiedBy === 'host' || (part && target.kind === 'Namespace')) continue;
    const { document } = object;
    if (!places.has(document)) places.set(document, placesByOffset(file.manifest.text, document));
    const start = 'keyRange' in written ? written.keyRange.start : written.range.start;
    const meant = byPlace.get(`${range.start} ${file.uri}`)?.length;
    if (places.get(document)?.get(start) !== meant) {
      throw renameError(
        l10n.t('Can\'t rename "{0}": a YAML alias also uses it in an unrelated field.', target.name),
        l10n.t('Replace the alias with its value and try again.'),
      );
    }
  }
}

/**
 * Renames the name at an offset in the files that are deployed with it. Throws a {@link UserError} if the new
 * name is invalid or already used. `files` must include every file that can contain the name.
 */
export function rename(files: readonly ManifestFile[], uri: string, offset: number, name: string): Renaming {
  const names = new Names(files);
  const target = renameable(names, uri, offset);
  if (name === target.name) return new Map();
  const fault = name === '' ? l10n.t("it can't be empty") : checkOf(target.kind)(name);
  if (fault !== undefined) throw renameError(l10n.t('Invalid name "{0}": {1}.', name, fault));
  const same = names.same(target);
  assertUnused(names, same, name);
  assertSameMeaning(files, same, editsByFile(same, name), name);
  return editsByFile(partition(names, target).together, name);
}

/**
 * Separates the uses that are deployed with the target, or with its definition. The others may go to
 * another cluster, which has its own object of that name.
 */
function partition(
  names: Names,
  target: Occurrence,
): Readonly<Record<'together' | 'others', readonly Occurrence[]>> {
  const same = names.same(target);
  const known = new Map<string, readonly unknown[]>();
  const deployersOf = ({ file: { uri } }: Occurrence) =>
    memo(known, uri, () => names.repository.deployersOf(uri));
  const deployedWith = (anchors: readonly Occurrence[]) => {
    const deployers = new Set([...new Set(anchors.map(deployersOf))].flat());
    return (occurrence: Occurrence): boolean => deployersOf(occurrence).some((one) => deployers.has(one));
  };
  const definitions = same.filter(({ role }) => role === 'definition');
  let together: readonly Occurrence[] = [target];
  // A changed use in a base needs the definitions in all of its overlays.
  for (let before = 0; together.length > before;) {
    before = together.length;
    together = same.filter(deployedWith([target, ...definitions.filter(deployedWith(together))]));
  }
  const changed = new Set(together);
  return { together, others: same.filter((one) => !changed.has(one)) };
}

function editsByFile(occurrences: readonly Occurrence[], name: string): Renaming {
  const edits = new Map<string, Map<number, TextEdit>>();
  for (const occurrence of occurrences) {
    const own = memo(edits, occurrence.file.uri, () => new Map());
    for (const edit of editsOf(occurrence, name)) own.set(occurrence.range.start, edit);
  }
  return new Map([...edits].map(([file, own]) => [file, [...own.values()]]));
}

/** Returns the edits that {@link rename} leaves to the user, because they may be about something else. */
export function possibleRenames(
  files: readonly ManifestFile[],
  uri: string,
  offset: number,
  name: string,
): Renaming {
  const names = new Names(files);
  const target = names.at(uri, offset);
  const edits = new Map<string, TextEdit[]>();
  if (!target || name === target.name) return edits;
  for (const [file, own] of editsByFile(partition(names, target).others, name)) edits.set(file, [...own]);
  for (const { file, range } of usesInTemplates(names, target)) addTo(edits, file.uri, { range, text: name });
  for (const { file, node, range } of possibleUses(names, target)) {
    // A whole value may need quotes.
    const isWhole = node.style === 'plain' && node.text === target.name;
    for (const edit of isWhole ? setScalar(node, name) : [{ range, text: name }])
      addTo(edits, file.uri, edit);
  }
  for (const { file, range } of namesAfterNamespace(names, target)) {
    const isOffered = edits.get(file.uri)?.some((edit) => edit.range.start === range.start);
    if (!isOffered) addTo(edits, file.uri, { range, text: name });
  }
  if (target.kind !== 'Service') return edits;
  const same = new Set(names.same(target));
  const spellings = names.spellings(target);
  for (const place of files.filter(({ manifest }) => manifest.text.includes('Secret')).flatMap(placesIn)) {
    for (const edit of encodedHostEdits(names, place, same, spellings, name))
      addTo(edits, place.file.uri, edit);
  }
  return edits;
}

/** The names of these kinds follow from their API group, or are namespaces of their own. */
const FIXED_NAMES = new Set(['Namespace', 'CustomResourceDefinition', 'APIService']);

/**
 * Finds a Namespace's name in the names of cluster-wide objects, such as the ClusterRole `fluentd-logging`,
 * and in their references. A copy that keeps these names takes the objects from the original.
 */
function namesAfterNamespace(
  names: Names,
  target: Occurrence,
): readonly Pick<Occurrence, 'file' | 'range'>[] {
  if (target.kind !== 'Namespace') return [];
  const deployers = new Set(
    partition(names, target).together.flatMap(({ file }) => names.repository.deployersOf(file.uri)),
  );
  return names.files
    .filter(
      ({ uri, manifest }) =>
        manifest.text.includes(target.name) &&
        names.repository.deployersOf(uri).some((one) => deployers.has(one)),
    )
    .flatMap(({ uri }) => names.in(uri))
    .filter(({ role, kind }) => role === 'definition' && isClusterWide(kind) && !FIXED_NAMES.has(kind))
    .filter(({ name }) => name.includes(target.name))
    .flatMap((definition) => partition(names, definition).together)
    .flatMap(({ file, range }) =>
      wordOffsets(file.manifest.text.slice(range.start, range.end), target.name).map((offset) => {
        const start = range.start + offset;
        return { file, range: { start, end: start + target.name.length } };
      }),
    );
}

/** Returns where a word is in a name, between punctuation such as `-` and `:`. */
function wordOffsets(name: string, word: string): readonly number[] {
  const offsets: number[] = [];
  for (let at = name.indexOf(word); at >= 0 && word !== ''; at = name.indexOf(word, at + word.length))
    if (!/[a-z\d]/i.test(name.charAt(at - 1) + name.charAt(at + word.length))) offsets.push(at);
  return offsets;
}

// Matches the host in `db`, `db.shop:5432` and `pg://user:password@db.shop.svc/orders`.
const leadingHost = /^([^\s/]*\/\/(?:[^\s/@]*@)?)?([-a-z\d]+)(?:\.([-a-z\d]+))?(?=[.:/]|\s*$)/;

/** Changes the host of a URL or address in the base64 `data` of a Secret. */
function encodedHostEdits(
  names: Names,
  { file, object, node, path }: Place,
  same: ReadonlySet<Occurrence>,
  spellings: ReadonlyMap<string, Affixes>,
  newName: string,
): readonly TextEdit[] {
  if (object?.kind !== 'Secret' || path[0] !== 'data' || base64Stop(node.text) !== undefined) return [];
  const text = decodeText(decodeBase64(node.text)) ?? '';
  const [, before = '', host = '', namespace] = leadingHost.exec(text) ?? [];
  const from =
    namespace === undefined ? { namespace: object.namespace } : ({ namespace, qualifiedBy: 'host' } as const);
  const affixes = spellings.get(host);
  if (!affixes || !names.mayReferTo({ file, ...from }, same)) return [];
  const newHost = affixes.prefix + newName + affixes.suffix;
  return setScalar(node, encodeBase64(before + newHost + text.slice(before.length + host.length)));
}

function checkOf(kind: NameKind): Check {
  if (kindNamed(kind)) return objectNameFault(kind);
  switch (kind) {
    case 'SecretKey':
    case 'ConfigMapKey':
      return configKeyFault;
    case 'port':
      return portNameFault;
    case 'labelKey':
      return labelKeyFault;
    case 'labelValue':
      return labelValueFault;
    default:
      return labelFault;
  }
}

function editsOf({ file, range, written, part }: Occurrence, name: string): readonly TextEdit[] {
  if (part) return [{ range, text: name }];
  return 'keyRange' in written ? setKey(file.manifest.text, written, name) : setScalar(written, name);
}

function assertUnused(names: Names, same: readonly Occurrence[], name: string): void {
  for (const occurrence of same) {
    if (
      occurrence.kind === 'labelKey' ||
      occurrence.kind === 'labelValue' ||
      (occurrence.kind === 'port' && !occurrence.pod)
    )
      continue;
    const existing = names.definitionNamed(name, occurrence);
    if (existing) throw inUse(name, existing);
  }
}

function inUse(name: string, { object, file }: Occurrence): UserError {
  const message = l10n.t(
    '"{0}" is already used by {1} "{2}" in {3}.',
    name,
    object.kind,
    object.name ?? '',
    fileName(file.uri),
  );
  return renameError(message, l10n.t('Choose another name.'));
}

/** Throws if the new name would change what a reference points to. */
function assertSameMeaning(
  files: readonly ManifestFile[],
  same: readonly Occurrence[],
  renaming: Renaming,
  name: string,
): void {
  const after = files.map((file): ManifestFile => {
    const edits = renaming.get(file.uri);
    return edits
      ? { uri: file.uri, manifest: parse(applyEdits(file.manifest.text, edits), file.manifest) }
      : file;
  });
  const names = new Names(after);
  const expected = new Set(same.map((occurrence) => placeIn(occurrence, movedStart(occurrence, renaming))));
  const [first] = same;
  if (!first) return;
  const place = placeIn(first, movedStart(first, renaming));
  const renamed = names
    .in(first.file.uri)
    .find(
      (occurrence) =>
        occurrence.kind === first.kind && occurrence.name === name && placeIn(occurrence) === place,
    );
  const found = renamed ? names.same(renamed) : [];
  const other = found.find((occurrence) => !expected.has(placeIn(occurrence)));
  if (other) throw inUse(name, other);
  if (new Set(found.map((occurrence) => placeIn(occurrence))).size < expected.size) {
    throw renameError(
      l10n.t('With the name "{0}", some references would point to another object.', name),
      l10n.t('Choose another name.'),
    );
  }
}

function placeIn({ file, role, range }: Occurrence, start = range.start): string {
  return `${role} ${start} ${file.uri}`;
}

/** Returns the start of an occurrence in the edited text. */
function movedStart({ file, range }: Occurrence, renaming: Renaming): number {
  let start = range.start;
  for (const { range: edited, text } of renaming.get(file.uri) ?? []) {
    if (edited.end <= range.start) start += text.length - (edited.end - edited.start);
    else if (edited.start <= range.start && range.end <= edited.end) {
      start += (/^['"]/.test(text) ? 1 : 0) - (range.start - edited.start);
    }
  }
  return start;
}
