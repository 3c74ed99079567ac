import { at, seqAt } from '../../yaml/nodes.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import type { ManifestFile } from '../file.ts';
import { isBuildable, objectsIn } from './layer.ts';
import { modelOf } from './model.ts';
import { folderOf, foldersAbove, keyOf } from './uris.ts';

/**
 * Returns whether a file that no deployment uses is a patch. Applied alone, it would replace the object that
 * it is meant to change. A file beside a kustomization counts, unless it is known to patch nothing there.
 */
export function isStrayPatch(uri: string, files: readonly ManifestFile[]): boolean {
  const model = modelOf(files);
  const { graph } = model;
  if (model.listsAsPatch(uri)) return true;
  const layer = foldersAbove(uri).flatMap((folder) => graph.layerAt(folder) ?? [])[0];
  const manifests = new Map(files.map((file) => [keyOf(file.uri), file.manifest]));
  const own = manifests.get(keyOf(uri));
  if (!layer || !own || graph.listingsOf(uri).length > 0) return false;
  // A component patches the objects of its users.
  const layers = graph.below(isBuildable(layer) ? [layer] : graph.above([layer]));
  const resources = layers.flatMap((one) => graph.filesOf(one)).map((file) => manifests.get(keyOf(file)));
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
