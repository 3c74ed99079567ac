import ignore from 'ignore';
import { addTo } from '../../../base/multiMap.ts';
import { at, mapsAt, pathOf, scalarAt, stringAt, type YamlNode } from '../../yaml/nodes.ts';
import { type KubeObject, parse } from '../../yaml/parse.ts';
import type { ManifestFile } from '../file.ts';
import { changingArgoFields, type ChangingField, changingFluxFields } from './gitOpsFields.ts';
import { objectsIn } from './layer.ts';
import { inAnyNamespace, type Naming, UNKNOWN } from './naming.ts';

// Reads Flux's Kustomizations and Argo CD's Applications as they are written.

/** Why a tool may send other objects than a folder has. */
export type Difference = {
  /** The URI of the file that has the cause. */
  readonly file: string;
} & ({ readonly type: 'invalidYaml' | 'patch' | 'other' } | ({ readonly type: 'field' } & ChangingField));

/** A Flux Kustomization, or a source of an Argo CD Application, that deploys a folder. */
export interface Applier {
  readonly tool: 'Flux' | 'Argo CD';
  /** Undefined if it is invalid YAML. */
  readonly object: KubeObject | undefined;
  readonly file: ManifestFile;
  /** Has fields like those of a kustomization, such as `patches`. */
  readonly spec: YamlNode | undefined;
  readonly naming: Naming;
  /** The gravest one. */
  readonly difference: Difference | undefined;
  /** The field that makes Argo CD read the folder's files without Kustomize, if it has one. */
  readonly directoryField?: string | undefined;
  /** Undefined if it has none, unless a patch adds it. */
  readonly path: string | undefined;
  /** The URLs that its Git repository may have, as far as is known. */
  readonly urls: readonly string[];
  /** Tests whether a file is deployed, given by its path below a folder without a kustomization. */
  selects(inner: string): boolean;
}

/** The API groups of the kinds that tell which folders are deployed. */
export const GITOPS_GROUPS = {
  Kustomization: 'kustomize.toolkit.fluxcd.io',
  GitRepository: 'source.toolkit.fluxcd.io',
  Application: 'argoproj.io',
} as const;

/** Limits the patterns that the braces in one pattern stand for. */
const MAX_GLOBS = 100;

export function hasGitOps(file: ManifestFile): boolean {
  return gitOpsObjectsIn(file).length > 0 || brokenAppliersIn(file).length > 0;
}

export function appliersIn(files: readonly ManifestFile[]): readonly Applier[] {
  const all = files.flatMap((file) => gitOpsObjectsIn(file).map((object) => ({ object, file })));
  const urls = new Map<string | undefined, string[]>();
  for (const { object } of all)
    if (object.kind === 'GitRepository') addTo(urls, object.name, stringAt(object.node, 'spec', 'url') ?? '');
  const readable = all.flatMap(({ object, file }) => {
    if (object.kind === 'Kustomization') return ofFlux(object, file, urls);
    return object.kind === 'Application' ? ofArgo(object, file) : [];
  });
  return [...readable, ...files.flatMap(brokenAppliersIn)];
}

/** Returns the difference that leaves the least known. */
export function gravest(differences: readonly (Difference | undefined)[]): Difference | undefined {
  const rank = (difference: Difference): number =>
    difference.type === 'field' ? ['unknown', 'variable', 'names', 'values'].indexOf(difference.effect) : -1;
  return differences.filter((one) => one !== undefined).sort((a, b) => rank(a) - rank(b))[0];
}

export function isRoot(path: string): boolean {
  return !/[^./]/.test(path);
}

/** A merge conflict or a typo leaves the path readable, but makes the rest unknown. */
function brokenAppliersIn(file: ManifestFile): readonly Applier[] {
  const { templated, documents, text } = file.manifest;
  if (templated || !documents.some(({ error }) => error)) return [];
  return text.split(/^---/m).flatMap((document) => {
    const isFlux = document.includes(`${GITOPS_GROUPS.Kustomization}/v`);
    if (!isFlux && !document.includes(`${GITOPS_GROUPS.Application}/v`)) return [];
    if (!parse(document).documents.some(({ error }) => error)) return [];
    const urls = [...document.matchAll(/\brepoURL: ["']?([^\s"',}]+)/g)].map(([, url = '']) => url);
    return [...document.matchAll(/\bpath: ["']?([\w.][\w./-]*)/g)].map(([, path = '']) => ({
      tool: isFlux ? 'Flux' : 'Argo CD',
      object: undefined,
      file,
      spec: undefined,
      naming: UNKNOWN,
      difference: { type: 'invalidYaml', file: file.uri },
      path,
      urls,
      selects: () => true,
    }));
  });
}

function gitOpsObjectsIn({ manifest }: ManifestFile): readonly KubeObject[] {
  const groups: Partial<Record<string, string>> = GITOPS_GROUPS;
  return (manifest.templated ? [] : objectsIn(manifest)).filter(
    ({ apiVersion, kind, document }) => !document.error && apiVersion.startsWith(`${groups[kind]}/`),
  );
}

/** @param gitUrls by the name of the GitRepository */
function ofFlux(
  object: KubeObject,
  file: ManifestFile,
  gitUrls: ReadonlyMap<string | undefined, readonly string[]>,
): readonly Applier[] {
  const spec = at(object.node, 'spec');
  // An object without a source is the patch of another.
  const path = stringAt(spec, 'path') || (at(spec, 'sourceRef') && '.');
  const source = stringAt(spec, 'sourceRef', 'kind') ?? 'GitRepository';
  const isGit = source === 'GitRepository';
  // The root of an artifact isn't that of the repository. A generated one has other paths, too.
  if (source === 'ExternalArtifact' || (!isGit && isRoot(path ?? ''))) return [];
  const changes = changesOf(file, changingFluxFields(spec), spec, stringAt(spec, 'targetNamespace'));
  const urls = (isGit && gitUrls.get(stringAt(spec, 'sourceRef', 'name'))) || [];
  return [{ tool: 'Flux', object, file, spec, ...changes, path, urls, selects: () => true }];
}

function ofArgo(object: KubeObject, file: ManifestFile): readonly Applier[] {
  const app = at(object.node, 'spec');
  const listed = mapsAt(app, 'sources').map(({ map }) => map);
  const sources = listed.length > 0 ? listed : [at(app, 'sourceHydrator', 'drySource') ?? at(app, 'source')];
  return sources.flatMap((source): readonly Applier[] => {
    const [spec, path] = [at(source, 'kustomize'), stringAt(source, 'path') || undefined];
    const field = source ? pathOf(source) : 'spec.source';
    const changes = changesOf(
      file,
      changingArgoFields(app, source, field),
      spec,
      stringAt(spec, 'namespace'),
      stringAt(app, 'destination', 'namespace'),
    );
    const isRecursive = scalarAt(source, 'directory', 'recurse')?.value === true;
    const [include, exclude] = ['include', 'exclude'].map((key) =>
      globOf(stringAt(source, 'directory', key)),
    );
    const selects = (inner: string): boolean =>
      (isRecursive || !inner.includes('/')) && include?.(inner) !== false && !exclude?.(inner);
    const directoryField = isRecursive || include || exclude ? `${field}.directory` : undefined;
    const urls = [stringAt(source, 'repoURL') ?? ''];
    return [{ tool: 'Argo CD', object, file, spec, ...changes, directoryField, path, urls, selects }];
  });
}

/** Reads a pattern such as `{*.yaml,env/*}`. For Argo CD, a slash is an ordinary character. */
function globOf(pattern: string | undefined): ((path: string) => boolean) | undefined {
  if (!pattern) return undefined;
  const flat = (text: string): string => text.replaceAll('/', '\0');
  const globs = pattern
    .split(/[{}]/)
    .reduce(
      (starts, part, i) =>
        starts
          .flatMap((start) => (i % 2 ? part.split(',') : [part]).map((end) => start + end))
          .slice(0, MAX_GLOBS),
      [''],
    )
    .map((glob) => `/${flat(glob).replace(/\*+/g, '*')}`);
  const matcher = ignore({ ignoreCase: false, allowRelativePaths: true }).add(globs);
  return (path) => matcher.ignores(flat(path));
}

function changesOf(
  { uri }: ManifestFile,
  fields: readonly ChangingField[],
  spec: YamlNode | undefined,
  namespace?: string,
  defaultNamespace?: string,
): Pick<Applier, 'naming' | 'difference'> {
  const difference = gravest(fields.map((field) => ({ type: 'field', file: uri, ...field })));
  const naming = {
    namespace: namespace || undefined,
    defaultNamespace: defaultNamespace || undefined,
    prefix: stringAt(spec, 'namePrefix') ?? '',
    suffix: stringAt(spec, 'nameSuffix') ?? '',
    isCertain: true,
  };
  const isKnown = fields.every(({ effect }) => effect === 'values' || effect === 'names');
  return { difference, naming: isKnown ? naming : inAnyNamespace(naming) };
}
