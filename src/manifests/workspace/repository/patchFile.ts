import { at, seqAt } from '../../yaml/nodes.ts';
import type { KubeObject, Manifest } from '../../yaml/parse.ts';
import { isBuildable, objectsIn } from './layer.ts';
import type { RepositoryModel } from './model.ts';
import { folderOf, foldersAbove, keyOf } from './uris.ts';

/**
 * Returns whether a file is a patch, even if no kustomization lists it. Applied alone, it would replace the
 * object that it is meant to change. A file beside a kustomization counts, unless it is known to patch
 * nothing there.
 * @param manifestAt takes a URI in the spelling of {@link keyOf}
 */
export function isPatchFile(
  model: RepositoryModel,
  uri: string,
  manifestAt: (key: string) => Manifest | undefined,
): boolean {
  const { graph } = model;
  if (model.listsAsPatch(uri)) return true;
  const layer = foldersAbove(uri).flatMap((folder) => graph.layerAt(folder) ?? [])[0];
  const own = manifestAt(keyOf(uri));
  if (!layer || !own || graph.listingsOf(uri).length > 0) return false;
  // A component patches the objects of its users.
  const layers = graph.below(isBuildable(layer) ? [layer] : graph.above([layer]));
  const resources = layers.flatMap((one) => graph.filesOf(one)).map((file) => manifestAt(keyOf(file)));
  const hasUnseenObjects =
    resources.includes(undefined) ||
    layers.some(({ node, isReadable }) => !isReadable || seqAt(node, 'helmCharts'));
  const idOf = ({ kind, name }: KubeObject): string => `${kind}/${name}`;
  const applied = Map.groupBy(
    resources.flatMap((manifest) => (manifest ? objectsIn(manifest) : [])),
    idOf,
  );
  const isGenerated = ({ kind, name }: KubeObject): boolean =>
    model.generated.has(`${kind === 'Secret' ? 'secret' : 'configMap'}Generator/${name}`) &&
    ['Secret', 'ConfigMap'].includes(kind);
  const isBeside = graph.layerAt(folderOf(uri)) === layer;
  const moved = new Set([undefined, ...layers.map(({ naming }) => naming.namespace)]);
  return objectsIn(own).some((object) => {
    const namesakes = applied.get(idOf(object)) ?? [];
    return isBeside
      ? namesakes.length > 0 || (hasUnseenObjects && !looksComplete(object)) || isGenerated(object)
      : namesakes.some(({ namespace }) => namespace === object.namespace || moved.has(object.namespace));
  });
}

/** A Namespace is often applied first, by itself. The patch of a workload has no need for its selector. */
function looksComplete({ kind, node }: KubeObject): boolean {
  return kind === 'Namespace' || ['selector', 'template'].every((key) => at(node, 'spec', key));
}
