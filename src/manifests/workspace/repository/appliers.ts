import { addTo } from '../../../base/multiMap.ts';
import { isKustomization, uriOfPath } from '../../yaml/kustomization.ts';
import { at, mapsAt, scalarAt, stringAt, type YamlNode } from '../../yaml/nodes.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import type { ManifestFile } from '../file.ts';
import { objectsIn } from './layer.ts';
import { type Naming, UNCHANGED } from './naming.ts';
import { folderOf, foldersAbove, keyOf } from './uris.ts';

/** A Flux Kustomization, or a source of an Argo CD Application, that deploys a folder. */
export interface Applier {
  readonly tool: 'Flux' | 'Argo CD';
  readonly object: KubeObject;
  readonly file: ManifestFile;
  /** Has fields like those of a kustomization, such as `patches`. */
  readonly spec: YamlNode | undefined;
  readonly naming: Naming;
  readonly path: string;
  /** True if a folder without a kustomization is deployed with its subfolders. */
  readonly isRecursive: boolean;
}

/** Only a file that has one of these texts can have an applier. */
export const APPLIER_GROUPS = {
  Kustomization: 'kustomize.toolkit.fluxcd.io',
  Application: 'argoproj.io',
} as const;

export function appliersIn(file: ManifestFile): readonly Applier[] {
  return (file.manifest.templated ? [] : objectsIn(file.manifest)).flatMap((object) => {
    const isA = (kind: keyof typeof APPLIER_GROUPS): boolean =>
      object.kind === kind && object.apiVersion.startsWith(`${APPLIER_GROUPS[kind]}/`);
    if (isA('Kustomization')) return ofFlux(object, file);
    return isA('Application') ? ofArgo(object, file) : [];
  });
}

function ofFlux(object: KubeObject, file: ManifestFile): readonly Applier[] {
  const spec = at(object.node, 'spec');
  const path = stringAt(spec, 'path');
  // The paths of a generated artifact aren't those of the repository.
  if (!path || stringAt(spec, 'sourceRef', 'kind') === 'ExternalArtifact') return [];
  const naming = namingOf(spec, stringAt(spec, 'targetNamespace'));
  return [{ tool: 'Flux', object, file, spec, naming, path, isRecursive: true }];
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
    return path ? { tool: 'Argo CD', object, file, spec, naming, path, isRecursive } : [];
  });
}

function namingOf(spec: YamlNode | undefined, namespace?: string, defaultNamespace?: string): Naming {
  const [prefix = '', suffix = ''] = [stringAt(spec, 'namePrefix'), stringAt(spec, 'nameSuffix')];
  // A variable is replaced only in the cluster.
  const isLiteral = (text: string): boolean => /^[-a-z\d.]*$/.test(text);
  if (![namespace ?? '', defaultNamespace ?? '', prefix, suffix].every(isLiteral))
    return { ...UNCHANGED, isCertain: false };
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

  /**
   * @param uris the files that are known to exist
   * @param root the folder of the repository. Without it, the path `.` stands for nothing
   */
  constructor(appliers: readonly Applier[], uris: readonly string[], root?: string) {
    const known = appliers.length === 0 ? [] : uris.map(keyOf);
    this.#withKustomization = new Set(known.filter(isKustomization).map(folderOf));
    const folders = new Set(
      [...new Set(known.map(folderOf))].flatMap((folder) => [folder, ...foldersAbove(folder)]),
    );
    for (const applier of appliers) {
      const folder = candidatesFor(applier, root).findLast((one) => folders.has(one));
      if (folder !== undefined) addTo(this.#byFolder, folder, applier);
    }
  }

  /** Returns the appliers of a kustomization, or of a manifest that no kustomization lists. */
  of(uri: string): { readonly folder: string; readonly appliers: readonly Applier[] } | undefined {
    if (this.#byFolder.size === 0) return undefined;
    for (const [depth, folder] of foldersAbove(uri).entries()) {
      const key = keyOf(folder);
      // A folder with a kustomization is deployed only through that.
      if (this.#withKustomization.has(key) && !(depth === 0 && isKustomization(uri))) return undefined;
      const appliers = this.#byFolder.get(key)?.filter(({ isRecursive }) => depth === 0 || isRecursive) ?? [];
      if (appliers.length > 0) return { folder, appliers };
    }
    return undefined;
  }
}

/**
 * A path starts at the root of a Git repository. That can be any folder around the applier, because people
 * copy whole repositories into others. Returns the innermost first.
 */
function candidatesFor({ file, path }: Applier, root: string | undefined): readonly string[] {
  if (root === undefined && !/[^./]/.test(path)) return [];
  return foldersAbove(file.uri)
    .filter((folder) => folder.length >= (root?.length ?? 0))
    .flatMap((folder) => uriOfPath(`./${path}/`.replace(/\/+/g, '/'), `${folder}/`) ?? [])
    .map((uri) => keyOf(folderOf(uri)));
}
