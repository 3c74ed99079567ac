import { isKustomization } from '../../yaml/kustomization.ts';
import type { Applier, Appliers } from './appliers.ts';
import type { Graph } from './graph.ts';
import { changesNothing, isBuildable, type Layer } from './layer.ts';
import { type Naming, UNCHANGED } from './naming.ts';
import { folderOf, keyOf } from './uris.ts';

// Decides which kustomizations are meant to reach a cluster, and which are merely parts of those.

/** An overlay, or a folder that Flux or Argo CD deploys. */
export interface Deployment {
  /** The URI of the folder. */
  readonly folder: string;
  /** False for a folder of plain manifests. */
  readonly isKustomization: boolean;
  readonly tool: Applier['tool'] | undefined;
  /** What that tool does to the folder's objects. */
  readonly naming: Naming;
  /** The URI of that tool's file, if it is invalid YAML. */
  readonly brokenFile?: string | undefined;
}

export interface Structure {
  readonly graph: Graph;
  readonly appliers: Appliers;
}

/** Returns one deployment for each different thing that the appliers of a folder do. */
export function deploymentsAt({ appliers }: Structure, uri: string, layer?: Layer): readonly Deployment[] {
  const found = appliers.of(uri);
  const folder = layer ? folderOf(uri) : found?.folder;
  if (folder === undefined) return [];
  const common = { folder, isKustomization: layer !== undefined };
  if (!found) return [{ ...common, tool: undefined, naming: UNCHANGED }];
  const all = found.appliers.map((applier) => ({
    ...common,
    tool: applier.tool,
    brokenFile: applier.object ? undefined : applier.file.uri,
    naming: namingOver(layer, applier),
  }));
  return [...new Map(all.map((one) => [JSON.stringify(one.naming), one])).values()];
}

/** Both tools write their prefix and suffix into the kustomization, over those that it has. */
function namingOver(layer: Layer | undefined, { naming }: Applier): Naming {
  const { prefix, suffix, namespace } = layer?.naming ?? UNCHANGED;
  return {
    ...naming,
    defaultNamespace: namespace === undefined ? naming.defaultNamespace : undefined,
    isCertain: naming.isCertain && !(prefix && naming.prefix) && !(suffix && naming.suffix),
  };
}

/** Returns whether an applier deploys a kustomization. Flux reaches a base only through its users. */
export function isApplied({ graph, appliers }: Structure, layer: Layer): boolean {
  const found = isBuildable(layer) ? appliers.of(layer.uri) : undefined;
  return (
    found !== undefined && (found.folder === folderOf(layer.uri) || graph.includersOf(layer).length === 0)
  );
}

/**
 * Returns the kustomizations through which a file is meant to reach a cluster: the overlays above it, and the
 * kustomization that lists it, unless that is merely their base. An overlay's own file stands for itself.
 */
export function overlaysOf(structure: Structure, uri: string): readonly Layer[] {
  const { graph } = structure;
  const listings = graph.listingsOf(uri);
  const isMeant = (layer: Layer): boolean => isOverlay(graph, layer) || isApplied(structure, layer);
  const itself = listings.find(({ role, layer }) => role === 'kustomization' && isMeant(layer));
  if (itself) return [itself.layer];
  // Kustomize doesn't read a kustomization with another file name.
  const isRead = (layer: Layer): boolean => isKustomization(layer.uri);
  const reachesTopUnchanged = (layer: Layer): boolean => {
    const replaces = replacersOf(structure, layer);
    return graph
      .above([layer], (above) => isRead(above) && !replaces(above))
      .some((above) => !graph.includersOf(above).some(isRead));
  };
  const alone = new Set(
    listings
      .filter(({ role, layer }) => role === 'kustomization' || role === 'patch' || reachesTopUnchanged(layer))
      .map(({ layer }) => layer),
  );
  const found = graph
    .above(listings.map(({ layer }) => layer))
    .filter((layer) => isMeant(layer) || (isBuildable(layer) && alone.has(layer)));
  return [...found, ...unreadableSiblings(graph, uri, found)];
}

/** A kustomization that names no base that we can find may still be another overlay of a shared file. */
function unreadableSiblings(graph: Graph, uri: string, overlays: readonly Layer[]): readonly Layer[] {
  const parentOf = (layer: Layer): string => keyOf(folderOf(folderOf(layer.uri)));
  const outside = overlays.filter((layer) => !keyOf(uri).startsWith(`${keyOf(folderOf(layer.uri))}/`));
  const parents = new Set(outside.map(parentOf));
  return graph.unreadable.filter(
    (layer) =>
      isBuildable(layer) &&
      graph.basesOf(layer).length === 0 &&
      parents.has(parentOf(layer)) &&
      !overlays.includes(layer),
  );
}

/** Tests whether a kustomization is applied in place of a base. Apps with own namespaces stay separate. */
function replacersOf(structure: Structure, base: Layer): (above: Layer) => boolean {
  const { graph } = structure;
  const hasOverlay = graph.includersOf(base).some((user) => isOverlay(graph, user));
  const moves = ({ naming }: Deployment): boolean =>
    (naming.namespace ?? naming.defaultNamespace) !== undefined;
  return (above) => {
    if (
      isApplied(structure, above) &&
      (hasOverlay || deploymentsAt(structure, above.uri, above).every(moves))
    )
      return true;
    const isOneOfSeveralApps =
      base.naming.namespace !== undefined &&
      above.naming.namespace === undefined &&
      graph.basesOf(above).values().filter(isBuildable).drop(1).some(Boolean);
    return isOverlay(graph, above) && !isOneOfSeveralApps;
  };
}

/**
 * An overlay builds on another kustomization. One that only collects several others isn't one: it changes
 * nothing, and would take all of them to the cluster. Kustomize's `examples/multibases/multi-namespace.md`
 * has one.
 */
function isOverlay(graph: Graph, layer: Layer): boolean {
  const { length } = graph.basesOf(layer);
  return isBuildable(layer) && (changesNothing(layer) ? length === 1 : length > 0);
}
