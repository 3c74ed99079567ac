// Turns the errors of sigs.k8s.io/kustomize/api into one sentence, on the line that causes them.

import * as l10n from '@vscode/l10n';
import { anyOf } from '../../base/patterns.ts';
import { LineMap, sentence } from '../../base/text.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { isKustomization, TRANSFORMERS, uriOfPath } from '../../manifests/yaml/kustomization.ts';
import { at, pathOf, stepsOf, stringAt, tokenOf, walk, type YamlNode } from '../../manifests/yaml/nodes.ts';
import { pasteError } from '../../manifests/yaml/parse.ts';
import { objectsOf, type RenderFailure } from '../output.ts';
import { rootOf, type SourceLocation, type Sources } from '../trace.ts';
import { listParts, PATCHES, topOf } from './traceKustomization.ts';

/** A node of a kustomization, or of a patch or replacement that it lists. */
interface Suspect {
  readonly node: YamlNode;
  /** The top-level field of the kustomization that has or lists the node. */
  readonly field: string;
  /** The node's last key. */
  readonly key: string;
  /** The text of a scalar. */
  readonly text: string;
  /** The URI that the text refers to, if it is a path. */
  readonly target: string;
  readonly place: () => SourceLocation;
}

/** The innermost error of a build. */
interface Fault {
  readonly cause: string;
  /** The nodes of the kustomization that has failed. */
  readonly suspects: readonly Suspect[];
  /** The item of `resources` or `components` that Kustomize couldn't load, if any. */
  readonly entry: Suspect | undefined;
  readonly files: Sources;
}

/** Gets the groups of a pattern. Returns undefined unless it finds the cause in the files. */
type Explain = (fault: Fault, ...groups: string[]) => RenderFailure | undefined;

/** Returns Kustomize's error as our own sentence, or else as its innermost cause. */
export function kustomizeFailure(files: Sources, stderr: string): RenderFailure {
  const error = cleanMessage(stderr);
  const failing = failingKustomizations(files, error);
  const suspects = failing.flatMap((file) => suspectsIn(file, files));
  const loaded = [...error.matchAll(/resources from '([^']*)'/g)].at(-1)?.[1];
  const entry = suspects.findLast(({ field, text }) => ENTRIES.includes(field) && text === loaded);
  const fault = { cause: innermostCause(error), suspects, entry, files };
  for (const [pattern, explain] of explanations) {
    const match = pattern.exec(fault.cause);
    const failure = match && explain(fault, ...match.slice(1));
    if (failure) return failure;
  }
  const message = sentence(fault.cause.split(/\s+/).join(' '));
  if (entry) return { ...entry.place(), message: `"${entry.text}": ${message}` };
  const words = new Set(message.split(/[\s'"`:,[\]]+|\.$/));
  // Namespaces, labels and images are often named like the folders in the message.
  const named =
    suspects.findLast(
      ({ field, text }) => !(field in TRANSFORMERS) && /[./]/.test(text) && words.has(text),
    ) ?? suspects.find(({ key }) => message.startsWith(`${key} `));
  return { ...(named?.place() ?? topOf(failing)), message };
}

/** Returns the place at which a kustomization has a top-level field, or refers to a path or URL. */
export function placeOf(files: Sources, subject: string): SourceLocation | undefined {
  const suspects = kustomizationsIn(files).flatMap((file) => suspectsIn(file, files));
  return suspects.find((suspect) => suspect.field === subject || refersTo(suspect, subject))?.place();
}

/** Returns the absolute path of the file or folder that Kustomize couldn't find. */
export function missingPath(error: string): string | undefined {
  return MISSING.exec(error)?.[1];
}

const MISSING = /evalsymlink failure on '([^']*)'/;
const ENTRIES = ['resources', 'bases', 'components'];

/** The first one that finds its cause wins. */
const explanations: readonly (readonly [RegExp, Explain])[] = [
  [MISSING, aboutPath((path) => l10n.t('"{0}" doesn\'t exist.', path))],
  [
    /^unable to find one of .* in directory '([^']*)'/,
    aboutPath((path) => l10n.t('"{0}" has no kustomization.yaml.', path)),
  ],
  [
    /^cycle detected: candidate root '([^']*)'/,
    aboutPath((path) => l10n.t('"{0}" contains or includes this kustomization.', path)),
  ],
  [
    /^expected kind != 'Component' for path '([^']*)'/,
    aboutPath((path) => l10n.t('"{0}" is a Component. List it under components.', path)),
  ],
  [
    /^expected kind 'Component' for path '([^']*)'/,
    aboutPath((path) => l10n.t('"{0}" isn\'t a Component. List it under resources.', path)),
  ],
  [/^must build at directory: '([^']*)'/, aboutPath((path) => l10n.t('"{0}" isn\'t a folder.', path))],
  [/^(?:missing|yaml:)/, ({ entry, files }) => pasteFailure(entry, files)],
  [/^missing Resource metadata/, notAnObject],
  [
    /^missing (kind|metadata\.name) in object/,
    ({ entry }, field) =>
      failure(entry, l10n.t('"{0}" has an object without {1}.', entry?.text ?? '', field)),
  ],
  [
    /already registered id: (\w+)\.[^\s/]*\/(\S+)\.[^\s.]+$/,
    ({ entry }, kind, name) =>
      failure(entry, l10n.t('"{0}" adds {1} "{2}" a second time.', entry?.text ?? '', kind, name)),
  ],
  [/^namespace transformation produces ID conflict/, namespaceConflict],
  [/mapping key "([^"]*)" already defined/, repeatedField],
  [/unknown field "([^"]*)"/, unknownField],
  [/cannot unmarshal (\w+) into Go struct field (\S+) of type (\S+)/, wrongType],
  [
    /^resource with name (\S+) does not match a config/,
    (fault, name) =>
      failure(
        named(fault, 'replicas', name),
        l10n.t('replicas matches no StatefulSet or Deployment named "{0}".', name),
      ),
  ],
  [
    /^var '\{(\S+) /,
    (fault, name) => failure(named(fault, 'vars', name), l10n.t('Variable "{0}" matches no resource.', name)),
  ],
  [/no matches for Id /, patchWithoutResource],
  [/unable to parse SM or JSON patch from \[(?:path|patch): ([^]*)/, invalidPatch],
  [
    /must specify a target for JSON patch \[(?:path|patch): ([^]*)/,
    (fault, quoted) => failure(quotedPatch(fault, quoted), l10n.t('A JSON patch requires a target.')),
  ],
  [/(\w{1,7}) operation does not apply: doc is missing (?:path|key): "?([^\s":]+)/, missingField],
  [/error in (\w+) for path: '([^']*)': (?:Unable to remove nonexistent key|.*invalid index)/, missingField],
  [
    /testing value (\S+) failed/,
    (fault, path) =>
      failure(operation(fault, 'test', path), l10n.t("The patch's target has another value at {0}.", path)),
  ],
  [
    /^nothing selected by /,
    (fault) => failure(replacementSource(fault), l10n.t("The replacement's source matches no resource.")),
  ],
  [
    /^multiple matches for selector /,
    (fault) =>
      failure(replacementSource(fault), l10n.t("The replacement's source matches several resources.")),
  ],
  [
    /^fieldPath `([^`]*)` is missing for replacement source/,
    (fault, path) =>
      failure(replacementSource(fault, path), l10n.t("The replacement's source has no {0}.", path)),
  ],
  [
    /^unable to find (?:or create )?field "([^"]*)" in replacement target/,
    ({ suspects }, path) =>
      failure(
        suspects.find(({ key, text }) => key === 'fieldPaths' && text === path),
        l10n.t("The replacement's target has no {0}.", path),
      ),
  ],
  [/Kind:"(ConfigMap|Secret)"[^}]*\}, Name:"([^"]*)"[^}]*\} (exists|does not exist)/, generatorConflict],
  [
    /invalid literal source (.*)/,
    ({ suspects }, literal) =>
      failure(
        suspects.find(({ key, text }) => key === 'literals' && literal === `${text}, expected key=value`),
        l10n.t('Invalid literal. Use key=value.'),
      ),
  ],
  [/^configmap (\S+) illegally repeats the key `([^`]*)`/, repeatedKey],
];

/** The path tells the command line that the message is ours, and quotes nothing but names. */
function failure(suspect: Suspect | undefined, message: string): RenderFailure | undefined {
  return suspect && { ...suspect.place(), path: pathOf(suspect.node), message };
}

function aboutPath(message: (written: string) => string): Explain {
  return ({ suspects }, path) => {
    const found = suspects.findLast((suspect) => refersTo(suspect, path));
    return found && failure(found, message(found.text));
  };
}

function named({ suspects }: Fault, list: string, name: string): Suspect | undefined {
  return suspects.find(({ field, key, text }) => field === list && key === 'name' && text === name);
}

/** Names what a web page has added to a listed file. Kustomize reports only its effects. */
function pasteFailure(listed: Suspect | undefined, files: Sources): RenderFailure | undefined {
  const manifest = files.get(listed?.target ?? '')?.manifest;
  const error = manifest && pasteError(manifest);
  if (!listed || !manifest || !error) return undefined;
  const line = new LineMap(manifest.text).positionAt(error.range.start).line + 1;
  return failure(listed, l10n.t('Invalid YAML in "{0}", line {1}: {2}.', listed.text, line, error.reason));
}

function notAnObject({ entry, files }: Fault): RenderFailure | undefined {
  if (!entry) return undefined;
  const manifest = files.get(entry.target)?.manifest;
  const message =
    manifest && objectsOf(manifest).length === 0
      ? l10n.t('"{0}" has no Kubernetes object.', entry.text)
      : l10n.t('"{0}" has a document that isn\'t a Kubernetes object.', entry.text);
  return failure(entry, message);
}

/** Kustomize prints the whole objects, even Secrets. */
function namespaceConflict({ suspects, cause }: Fault): RenderFailure | undefined {
  const [, kind = '', name = ''] = /previousKinds":"(\w+)(?:,[\w,]*)?","[\w./]*":"([^",]*)/.exec(cause) ?? [];
  return failure(
    suspects.find(({ field }) => field === 'namespace') ?? suspects[0],
    l10n.t('Several resources become {0} "{1}" in this namespace.', kind, name),
  );
}

/** Has no path, because a mistake can turn a Secret's value into a key. */
function unknownField({ suspects }: Fault, name: string): RenderFailure | undefined {
  const found = suspects.find(({ key }) => key === name);
  return found && { ...found.place(), message: l10n.t('Unknown field "{0}".', name) };
}

/** Kustomize notices this only when it prints the output, and names no file. */
function repeatedField({ files }: Fault, name: string): RenderFailure | undefined {
  for (const { uri, manifest } of files.values()) {
    for (const node of manifest.documents.flatMap(({ root }) => (root ? [...walk(root)] : []))) {
      const second = node.type === 'map' ? node.entries.filter(({ key }) => key === name)[1] : undefined;
      if (second) return { uri, range: second.keyRange, message: l10n.t('Duplicate key "{0}".', name) };
    }
  }
  return undefined;
}

function repeatedKey(fault: Fault, name: string, key: string): RenderFailure | undefined {
  const found = named(fault, 'configMapGenerator', name) ?? named(fault, 'secretGenerator', name);
  return found && { ...found.place(), message: l10n.t('Duplicate key "{0}".', key) };
}

/** @param field such as `Image.images.newTag`. It is the same for a list and its items */
function wrongType({ suspects }: Fault, given: string, field: string, type: string) {
  const typeOf = (node: YamlNode): string =>
    node.type === 'scalar' ? typeof node.value : { map: 'object', seq: 'array' }[node.type];
  const found = suspects.find(
    (suspect) =>
      field.includes(`.${suspect.field}`) &&
      field.endsWith(`.${suspect.key}`) &&
      typeOf(suspect.node).startsWith(given),
  );
  const path = found ? pathOf(found.node) : '';
  if (type === 'string') return failure(found, l10n.t('{0} must be a string.', path));
  if (type === 'bool') return failure(found, l10n.t('{0} must be true or false.', path));
  if (type.startsWith('int')) return failure(found, l10n.t('{0} must be a number.', path));
  if (type.startsWith('[]')) return failure(found, l10n.t('{0} must be a list.', path));
  return /^map\[|^types\.(?!PatchStrategicMerge)/.test(type)
    ? failure(found, l10n.t('{0} must be a map.', path))
    : undefined;
}

/** Returns whether an error has the ID of a resource or selector, such as `Pod.v1.[noGrp]/web.[noNs]`. */
function hasId(cause: string, kind: string | undefined, metadata: YamlNode | undefined): boolean {
  const [name = '[noName]', namespace = '[noNs]'] = ['name', 'namespace'].map((key) =>
    stringAt(metadata, key),
  );
  return cause.includes(` ${kind ?? '[noKind]'}.`) && cause.includes(`/${name}.${namespace}`);
}

function patchWithoutResource({ suspects, cause }: Fault): RenderFailure | undefined {
  for (const suspect of suspects) {
    const metadata = suspect.node.parent?.node;
    if (!PATCHES.includes(suspect.field) || suspect.key !== 'name' || metadata?.parent?.step !== 'metadata')
      continue;
    const kind = stringAt(metadata.parent.node, 'kind') ?? '';
    if (hasId(cause, kind, metadata))
      return failure(suspect, l10n.t('The patch for {0} "{1}" matches no resource.', kind, suspect.text));
  }
  return undefined;
}

/** Finds a patch by its path or its text, which Kustomize quotes with escapes. */
function quotedPatch({ suspects }: Fault, quoted: string): Suspect | undefined {
  const bare = (text: string): string => text.replace(/\\[nrt]|[\s\\"]/g, '');
  const wanted = bare(quoted.slice(0, quoted.lastIndexOf(']')));
  return suspects.find(({ field, text }) => PATCHES.includes(field) && text !== '' && bare(text) === wanted);
}

function invalidPatch(fault: Fault, quoted: string): RenderFailure | undefined {
  const patch = quotedPatch(fault, quoted);
  const hasError = fault.files.get(patch?.target ?? '')?.manifest.documents.some(({ error }) => error);
  const message = hasError
    ? l10n.t('Invalid YAML in "{0}".', patch?.text ?? '')
    : l10n.t('The patch is neither an object with kind and metadata.name, nor a list of JSON operations.');
  return pasteFailure(patch, fault.files) ?? failure(patch, message);
}

function operation({ suspects }: Fault, op: string, path: string): Suspect | undefined {
  return suspects.find(
    ({ node, key, text }) => key === 'path' && text === path && stringAt(node.parent?.node, 'op') === op,
  );
}

function missingField(fault: Fault, op: string, path: string): RenderFailure | undefined {
  // A new field needs only its parent.
  const needed = op === 'add' && !fault.cause.includes('index') ? path.slice(0, path.lastIndexOf('/')) : path;
  return failure(operation(fault, op, path), l10n.t("The patch's target has no {0}.", needed));
}

function replacementSource({ suspects, cause }: Fault, path?: string): Suspect | undefined {
  const source = suspects.find(
    ({ node, key }) =>
      key === 'source' &&
      hasId(cause, stringAt(node, 'kind'), node) &&
      (path === undefined || path === (stringAt(node, 'fieldPath') ?? 'metadata.name')),
  );
  const wrong = at(source?.node, path === undefined ? 'name' : 'fieldPath');
  return suspects.find(({ node }) => node === wrong) ?? source;
}

function generatorConflict(fault: Fault, kind: string, name: string, state: string) {
  return failure(
    named(fault, kind === 'Secret' ? 'secretGenerator' : 'configMapGenerator', name),
    state === 'exists'
      ? l10n.t('{0} "{1}" already exists. Set behavior to merge or replace.', kind, name)
      : l10n.t('No {0} "{1}" to merge or replace.', kind, name),
  );
}

/** Removes warnings, and the log format of some versions of kubectl. */
function cleanMessage(error: string): string {
  const message = error.replace(/^(?:#|W\d{4} ).*\n/gm, '').replace(/^error: /i, '');
  const logged = /^E\d{4} [^\]]*\] "command failed" err=["<](.*)[">]$/s.exec(message)?.[1];
  // Each level of bases escapes the quotes again, and the address differs in each run.
  return (logged ?? message)
    .trim()
    .replace(/(?<!\\)\\+"/g, '"')
    .replace(/ &\{0x\w+ <nil>\}/, '');
}

/** What Kustomize puts before an error on its way up through the bases. */
const WRAPPER = anyOf(
  /(?:(?:resources from|(?:for|of|from) path) '[^']*'|must resolve to a file'): /g,
  /accumulating (?:resources|components): (?:accumulateDirectory: "|loader\.New ")?/g,
  // The end of a plugin's configuration, which Kustomize quotes.
  /\n`: /g,
  /MalformedYAMLError: |invalid Kustomization: |Failed to read kustomization file under .{1,999}:\n/g,
);

/** Kustomize tries each resource as a file and as a folder, and reports both errors. */
function innermostCause(error: string): string {
  const real = error.replace(/': must build at directory: '[^']*': file is not directory| in File: .*/, '');
  const last = [...real.matchAll(WRAPPER)].at(-1);
  const cause = real.slice(last ? last.index + last[0].length : 0);
  // The error of a component is in quotes.
  return real.includes('accumulating components: ') ? cause.replace(/(?<!")"+$/, '') : cause;
}

function kustomizationsIn(files: Sources): readonly ManifestFile[] {
  return [...files.values()].filter(({ uri }) => isKustomization(uri));
}

/** Returns the innermost kustomization of an error, or all if a symbolic link hides which one it is. */
function failingKustomizations(files: Sources, error: string): readonly ManifestFile[] {
  const all = kustomizationsIn(files);
  const folders = [...error.matchAll(/(?:accumulation of|make target for) path '([^']*)'/g)];
  // The last folder may lack its kustomization, which is the mistake of the one that lists it.
  const folder = folders.at(error.includes('unable to find one of') ? -2 : -1)?.[1];
  if (folder === undefined) return all.slice(0, 1);
  const found = all.find(({ uri }) => hasPath(uri.slice(0, uri.lastIndexOf('/')), folder));
  return found ? [found] : all;
}

function suspectsIn(file: ManifestFile, files: Sources): readonly Suspect[] {
  const { uri } = file;
  const suspect = (node: YamlNode, field: string, place: () => SourceLocation): Suspect => {
    const text = node.type === 'scalar' ? node.text : '';
    const key = stepsOf(node).findLast((step) => typeof step === 'string') ?? '';
    // A generator's file can be written as `key=path`.
    const target = text && (uriOfPath(text.replace(/^[\w.-]+=/, ''), uri)?.replace(/\/$/, '') ?? '');
    return { node, field, key, text, target, place };
  };
  const root = rootOf(file);
  const own = (root ? [...walk(root)] : []).map((node) =>
    suspect(node, String(stepsOf(node)[0]), () => ({ uri, range: tokenOf(node) })),
  );
  const listed = [...PATCHES, 'replacements'].flatMap((field) =>
    listParts(file, [field], files).flatMap((part) =>
      [...walk(part.root)].map((node) => ({
        ...suspect(node, field, () => part.locate(tokenOf(node))),
        target: '',
      })),
    ),
  );
  return [...own, ...listed];
}

function refersTo({ text, target }: Suspect, pathOrUrl: string): boolean {
  return target !== '' && (text === pathOrUrl || hasPath(target, pathOrUrl));
}

/** Kustomize writes the drive as `C:`, and VS Code as `c:`. */
function hasPath(uri: string, path: string): boolean {
  return decodeURIComponent(uri).endsWith(path.replace(/^[A-Za-z]:\\/, '/').replaceAll('\\', '/'));
}
