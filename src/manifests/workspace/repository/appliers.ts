import ignore, { type Ignore } from 'ignore';
import { addTo } from '../../../base/multiMap.ts';
import { isKustomization, uriOfPath } from '../../yaml/kustomization.ts';
import { at, mapsAt, scalarAt, stringAt, type YamlNode } from '../../yaml/nodes.ts';
import { type KubeObject, parse } from '../../yaml/parse.ts';
import type { ManifestFile } from '../file.ts';
import { mayBeAt } from './checkout.ts';
import { objectsIn } from './layer.ts';
import { type Naming, UNKNOWN } from './naming.ts';
import { folderOf, foldersAbove, keyOf } from './uris.ts';

/** A Flux Kustomization, or a source of an Argo CD Application, that deploys a folder. */
export interface Applier {
  readonly tool: 'Flux' | 'Argo CD';
  /** Undefined if it is invalid YAML. */
  readonly object: KubeObject | undefined;
  readonly file: ManifestFile;
  /** Has fields like those of a kustomization, such as `patches`. */
  readonly spec: YamlNode | undefined;
  readonly naming: Naming;
  readonly path: string;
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

export function hasGitOps(file: ManifestFile): boolean {
  return gitOpsObjectsIn(file).length > 0 || brokenAppliersIn(file).length > 0;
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

function appliersIn(files: readonly ManifestFile[]): readonly Applier[] {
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

/** @param gitUrls by the name of the GitRepository */
function ofFlux(
  object: KubeObject,
  file: ManifestFile,
  gitUrls: ReadonlyMap<string | undefined, readonly string[]>,
): readonly Applier[] {
  const spec = at(object.node, 'spec');
  const [path, source = 'GitRepository'] = [stringAt(spec, 'path'), stringAt(spec, 'sourceRef', 'kind')];
  const isGit = source === 'GitRepository';
  // The root of an artifact isn't that of the repository. A generated one has other paths, too.
  if (!path || source === 'ExternalArtifact' || (!isGit && isRoot(path))) return [];
  const naming = namingOf(spec, stringAt(spec, 'targetNamespace'));
  const urls = (isGit && gitUrls.get(stringAt(spec, 'sourceRef', 'name'))) || [];
  return [{ tool: 'Flux', object, file, spec, naming, path, urls, selects: () => true }];
}

function ofArgo(object: KubeObject, file: ManifestFile): readonly Applier[] {
  const sources = mapsAt(object.node, 'spec', 'sources').map(({ map }) => map);
  return (sources.length > 0 ? sources : [at(object.node, 'spec', 'source')]).flatMap((source) => {
    const [spec, path] = [at(source, 'kustomize'), stringAt(source, 'path')];
    const naming = namingOf(
      spec,
      stringAt(spec, 'namespace'),
      stringAt(object.node, 'spec', 'destination', 'namespace'),
    );
    const isRecursive = scalarAt(source, 'directory', 'recurse')?.value === true;
    const [include, exclude] = ['include', 'exclude'].map((key) =>
      globOf(stringAt(source, 'directory', key)),
    );
    const selects = (inner: string): boolean =>
      (isRecursive || !inner.includes('/')) && include?.ignores(inner) !== false && !exclude?.ignores(inner);
    const urls = [stringAt(source, 'repoURL') ?? ''];
    return path ? { tool: 'Argo CD', object, file, spec, naming, path, urls, selects } : [];
  });
}

/** Reads a pattern such as `{*.yaml,env/*}`. A star at its start also matches folders. */
function globOf(pattern: string | undefined): Ignore | undefined {
  if (!pattern) return undefined;
  const [before = '', choices = '', after = ''] = pattern.split(/[{}]/);
  const globs = choices.split(',').map((choice) => before + choice + after);
  const options = { ignoreCase: false, allowRelativePaths: true };
  return ignore(options).add(globs.map((glob) => (glob.startsWith('*') ? `**/${glob}` : `/${glob}`)));
}

function isRoot(path: string): boolean {
  return !/[^./]/.test(path);
}

function namingOf(spec: YamlNode | undefined, namespace?: string, defaultNamespace?: string): Naming {
  const [prefix = '', suffix = ''] = [stringAt(spec, 'namePrefix'), stringAt(spec, 'nameSuffix')];
  // A variable is replaced only in the cluster.
  const isLiteral = (text: string): boolean => /^[-a-z\d.]*$/.test(text);
  if (![namespace ?? '', defaultNamespace ?? '', prefix, suffix].every(isLiteral)) return UNKNOWN;
  return {
    namespace: namespace || undefined,
    defaultNamespace: defaultNamespace || undefined,
    prefix,
    suffix,
    isCertain: true,
  };
}

/** Finds the appliers of files and folders. */
export class Appliers {
  readonly #byFolder = new Map<string, Applier[]>();
  readonly #withKustomization: ReadonlySet<string>;

  /** @param uris the files that are known to exist */
  constructor(files: readonly ManifestFile[], uris: readonly string[]) {
    const appliers = appliersIn(files);
    const known = appliers.length === 0 ? [] : uris.map(keyOf);
    this.#withKustomization = new Set(known.filter(isKustomization).map(folderOf));
    const folders = new Set(
      [...new Set(known.map(folderOf))].flatMap((folder) => [folder, ...foldersAbove(folder)]),
    );
    for (const applier of appliers) {
      const folder = candidatesFor(applier).findLast((one) => folders.has(one));
      if (folder !== undefined) addTo(this.#byFolder, folder, applier);
    }
  }

  names(folder: string): boolean {
    return this.#byFolder.has(keyOf(folder));
  }

  /** Returns the appliers of a kustomization, or of a manifest that no kustomization lists. */
  of(uri: string): { readonly folder: string; readonly appliers: readonly Applier[] } | undefined {
    if (this.#byFolder.size === 0) return undefined;
    for (const [depth, folder] of foldersAbove(uri).entries()) {
      const key = keyOf(folder);
      // A folder with a kustomization is deployed only through that.
      if (this.#withKustomization.has(key) && !(depth === 0 && isKustomization(uri))) return undefined;
      const inner = keyOf(uri).slice(key.length + 1);
      const isBuilt = this.#withKustomization.has(key);
      const appliers = this.#byFolder.get(key)?.filter((one) => isBuilt || one.selects(inner)) ?? [];
      if (appliers.length > 0) return { folder, appliers };
    }
    return undefined;
  }
}

/**
 * A path starts at the root of a Git repository. That can be any folder around the applier, because people
 * copy whole repositories into others. Returns the innermost first.
 */
function candidatesFor({ file: { uri, checkout }, path, urls }: Applier): readonly string[] {
  const isElsewhere = checkout && urls.length > 0 && !urls.some((url) => mayBeAt(checkout, url));
  if (isElsewhere || (!checkout && isRoot(path))) return [];
  return foldersAbove(uri)
    .filter((folder) => keyOf(folder).length >= keyOf(checkout?.root ?? '').length)
    .flatMap((folder) => uriOfPath(`./${path}/`.replace(/\/+/g, '/'), `${folder}/`) ?? [])
    .map((found) => keyOf(folderOf(found)));
}
