import { isKustomization } from '../../yaml/kustomization.ts';
import { mapAt } from '../../yaml/nodes.ts';
import type { Appliers } from './appliers.ts';
import { type Applier, type Difference, gravest } from './gitOps.ts';
import type { Graph } from './graph.ts';
import { changesNothing, isBuildable, type Layer } from './layer.ts';
import { inAnyNamespace, type Naming, UNCHANGED, UNKNOWN } from './naming.ts';
import { folderOf, keyOf } from './uris.ts';

// Decides which kustomizations are meant to reach a cluster, and which are merely parts of those.

const FLUX_STEPS = ['postBuild', 'decryption'] as const;

export type FluxStep = (typeof FLUX_STEPS)[number];

/** An overlay, or a folder that Flux or Argo CD deploys. */
export interface Deployment {
  /** The URI of the folder. */
  readonly folder: string;
  /** False for a folder of plain manifests. */
  readonly isKustomization: boolean;
  readonly tool: Applier['tool'] | undefined;
  /** What that tool does to the folder's objects. */
  readonly naming: Naming;
  /** Why that tool may send other objects than the folder has. */
  readonly difference?: Difference | undefined;
  /** The steps of Flux that change only some objects: those with variables, and encrypted ones. */
  readonly steps: readonly FluxStep[];
  /** The URIs of the files of that tool's objects. */
  readonly definedIn: readonly string[];
}

export interface Structure {
  readonly graph: Graph;
  readonly appliers: Appliers;
}

/** Returns one deployment for each different thing that the appliers of a folder do to its names. */
export function deploymentsAt(structure: Structure, uri: string, layer?: Layer): readonly Deployment[] {
  const found = structure.appliers.of(uri);
  const folder = layer ? folderOf(uri) : found?.folder;
  if (folder === undefined) return [];
  const uses =
    found?.appliers.map((applier) => directUse(applier, layer)) ?? usesThroughOthers(structure, layer);
  const common = { folder, isKustomization: layer !== undefined };
  if (uses.length === 0) return [{ ...common, tool: undefined, naming: UNCHANGED, steps: [], definedIn: [] }];
  // Appliers with the same names may be for different clusters, and each of these may be the one in use.
  return [...Map.groupBy(uses, ({ naming }) => JSON.stringify(naming))].map(([, same]) => ({
    ...common,
    tool: same[0]?.applier.tool,
    naming: same[0]?.naming ?? UNCHANGED,
    difference: gravest(same.map(({ difference }) => difference)),
    definedIn: same.map(({ applier }) => applier.file.uri),
    steps: FLUX_STEPS.filter((step) => same.some(({ applier }) => mapAt(applier.spec, step)?.entries.length)),
  }));
}

/** What one applier does to a folder. */
interface Use extends Pick<Applier, 'naming' | 'difference'> {
  readonly applier: Applier;
}

function directUse(applier: Applier, layer: Layer | undefined): Use {
  const { directoryField: field, difference, file } = applier;
  if (!layer || field === undefined) return { applier, naming: namingOver(layer, applier), difference };
  return {
    applier,
    naming: UNKNOWN,
    difference: { type: 'field', field, effect: 'unknown', file: file.uri },
  };
}

/**
 * Returns the appliers that deploy a kustomization as a part of others. Unless those others merely collect
 * it, its own build isn't what the tool sends.
 */
function usesThroughOthers(structure: Structure, layer: Layer | undefined): readonly Use[] {
  if (!layer) return [];
  const { graph, appliers } = structure;
  const [, ...users] = graph.above([layer]);
  const changing = users.filter((user) => !changesNothing(user));
  return users
    .filter((top) => isApplied(structure, top))
    .flatMap((top) => {
      const file = changing.find((user) => graph.above([user]).includes(top))?.uri;
      return (appliers.of(top.uri)?.appliers ?? []).map((applier): Use => {
        if (file === undefined) return directUse(applier, top);
        return { applier, naming: inAnyNamespace(applier.naming), difference: { type: 'other', file } };
      });
    });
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
