import { dirname, join } from 'node:path';
import * as l10n from '@vscode/l10n';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { mayBeAt } from '../../manifests/workspace/repository/checkout.ts';
import { type Located, mayShareNamespace } from '../../manifests/workspace/scope.ts';
import { at, stringAt, toJs, type YamlNode } from '../../manifests/yaml/nodes.ts';
import type { Unavailable } from '../helm/renderedChart.ts';
import { nearestTo, objectsIn, type Repository } from '../repository.worker.ts';

/** Where an object looks for the others that it names. */
export interface LookupScope {
  /** The file or build that has the object. */
  readonly file: ManifestFile;
  readonly repository: Repository;
}

/**
 * Finds the object that a map with `kind`, `name` and perhaps `namespace` refers to: in the same file or
 * build, or else in the repository. Returns undefined if it is missing or encrypted, or if the nearest ones
 * differ.
 */
export async function findReferenced(
  reference: YamlNode | undefined,
  defaultNamespace: string | undefined,
  { file, repository }: LookupScope,
): Promise<Located | undefined> {
  const kind = stringAt(reference, 'kind');
  if (kind === undefined) return undefined;
  const namespace = stringAt(reference, 'namespace') ?? defaultNamespace;
  const select = (all: readonly Located[]): readonly Located[] =>
    all.filter(({ object }) => {
      // Flux's `targetNamespace` can move a source, and sources with the same name rarely differ.
      const isInReach = kind.endsWith('Repository') || mayShareNamespace(object.namespace, namespace);
      return object.name === stringAt(reference, 'name') && isInReach;
    });
  const own = select(objectsIn(file, kind));
  const named = own.length > 0 ? own : select(await repository.objects(kind));
  const inNamespace = named.filter(({ object }) => mayShareNamespace(object.namespace, namespace));
  const found = nearestTo(file.uri, inNamespace.length > 0 ? inNamespace : named);
  const [first] = found;
  const isClear = new Set(found.map(serializeContent)).size === 1;
  return isClear && !at(first?.object.node, 'sops') ? first : undefined;
}

/** Returns the fields that we read from ConfigMaps, Secrets and Flux's sources. */
function serializeContent({ object: { node } }: Located): string {
  const inSpec = ['url', 'ref', 'chart', 'version'].map((key) => at(node, 'spec', key));
  return JSON.stringify(
    [at(node, 'data'), at(node, 'stringData'), ...inSpec].map((field) => field && toJs(field)),
  );
}

/** A tag or commit, whose files can differ from those on disk. */
const PINNED = /\d\.\d|^[\da-f]{7,}$/;

/** Returns the folder of the chart at a path of a Git repository, if that is this repository. */
export async function localChart(
  { path, url, revision }: Readonly<Record<'path' | 'url' | 'revision', string>>,
  { file, repository }: LookupScope,
): Promise<string | Unavailable> {
  const isHere = !PINNED.test(revision) && mayBeAt(await repository.checkout(), url);
  const found = isHere ? await repository.resolve(join(path, 'Chart.yaml'), file.uri) : undefined;
  return found === undefined
    ? { reason: l10n.t('the chart is in another Git repository or revision') }
    : dirname(found);
}
