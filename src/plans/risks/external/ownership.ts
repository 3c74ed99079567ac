import { isSameJson } from '../../../base/json.ts';
import { MultiMap } from '../../../base/multiMap.ts';
import { parsePodName } from '../../../domain/names.ts';
import { workloadUsesClaim } from '../../../state/needs/claims.ts';
import type { SimulatedObject } from '../../model/item.ts';
import { groupOf, hasCustomGroup, hasType, isClaim, isPod, isSet, types } from '../../model/item.ts';
import { type ClusterState, isUnchecked } from '../../model/model.ts';
import type { ObjectRef } from '../../model/refs.ts';
import { isTemplateClaim } from '../../model/sets.ts';
import type { Future } from '../../simulation/future.ts';
import type { ExternalDeletion } from '../prediction.ts';

// The rules "ownership" and "unknown controller". The second takes over where the first finds nothing.

/** Excludes Kubernetes' own API groups, and resources that only describe the pod or set that owns them. */
function isCustomResource(item: SimulatedObject): boolean {
  const isDerived = item.owners.some(({ kind }) => ['Pod', 'StatefulSet', 'DaemonSet'].includes(kind));
  return hasCustomGroup(item) && !isDerived;
}

/** Returns whether a resource is one of Flux or Argo CD, whose objects can be in any namespace. */
export function isGitOps(item: SimulatedObject): boolean {
  const group = groupOf(item);
  return group.endsWith('.fluxcd.io') || (group === 'argoproj.io' && item.kind.startsWith('Application'));
}

/** Returns the custom resources, Jobs and CronJobs of which more than the metadata changes. */
export function changedResources({ model }: Future): readonly SimulatedObject[] {
  const content = ({ raw }: SimulatedObject): object => ({
    ...raw,
    apiVersion: '',
    metadata: {},
    status: {},
  });
  return model
    .marked('changes')
    .filter((item) => isCustomResource(item) || groupOf(item) === 'batch')
    .filter((item) => !isSameJson(content(item), content(model.original(item) ?? item)));
}

/** Finds what the controllers of the deleted and changed resources can delete. */
export function* resourceDeletions(change: Future): Iterable<ExternalDeletion> {
  const { state } = change.model;
  const deleted = new Set(change.model.deleted({ exceptTerminating: true }).filter(isCustomResource));
  const resources = [...deleted, ...changedResources(change)];
  if (resources.length === 0) return;
  const withDependents = dependentsFinder(state);
  for (const resource of resources) {
    const actor = `${resource.kind} ${resource.name}`;
    const dependents = withDependents([resource]);
    const isIncomplete = isGitOps(resource)
      ? [types.Claim, types.StatefulSet].some((type) => isUnchecked(state, type))
      : isUnchecked(state, types.Claim, resource.namespace);
    if (!isCustomResource(resource)) {
      yield { rule: 'ownership', actor, objects: dependents, isIncomplete };
      continue;
    }
    const owned = new Set(dependents.flatMap((item) => [item, ...claimsUsedBy(state, item)]));
    const hasClaims = [...owned].some(isClaim);
    const mayOwnClaims = hasClaims || dependents.some((item) => hasType(item, types.StatefulSet));
    yield { rule: 'ownership', actor, objects: [...owned], isIncomplete: isIncomplete && mayOwnClaims };

    // Nothing leads to a source of Flux, but the resources beside it may deploy from it.
    const isSource = groupOf(resource) === 'source.toolkit.fluxcd.io';
    const reached = isSource
      ? withDependents(objectsBeside(state, [resource]))
      : dependents.filter(isCustomResource);
    const others = claimsBeside(change, reached).filter((claim) => !owned.has(claim));
    const isDeletion = deleted.has(resource);
    const mayExceedOwned = isGitOps(resource) || (isDeletion && resource.finalizers.length > 0);
    if (hasClaims && !(mayExceedOwned && others.length > 0)) continue;
    const reachesFurther = isIncomplete || isSource || resource.namespace === undefined;
    yield { rule: 'unknown', actor, objects: others, isDeletion, isIncomplete: reachesFurther };
  }
}

/** Finds the foreign finalizers of built-in objects. To them, re-creating a set is a deletion. */
export function* finalizerDeletions(change: Future): Iterable<ExternalDeletion> {
  const { state } = change.model;
  const recreated = change.model.marked('successor').filter(isSet);
  for (const item of [...change.model.deleted({ exceptTerminating: true }), ...recreated]) {
    // The finalizers of claims and volumes only protect them.
    if (isCustomResource(item) || isClaim(item) || hasType(item, types.Volume)) continue;
    for (const actor of item.finalizers) {
      const objects = isPod(item) || isSet(item) ? claimsUsedBy(state, item) : claimsBeside(change, [item]);
      const isIncomplete = isUnchecked(state, types.Claim, item.namespace);
      yield { rule: 'unknown', actor, objects, isDeletion: true, isIncomplete };
    }
  }
}

/** Finds what the old revisions of a set own. The simulation doesn't follow revisionHistoryLimit. */
export function* revisionDeletions({ model, rollouts }: Future): Iterable<ExternalDeletion> {
  for (const { set, revisions } of rollouts.filter(({ initial, update }) => update !== initial)) {
    for (const { name } of revisions) {
      const revision = model.named(types.Revision, set.namespace, name);
      if (revision)
        yield { rule: 'ownership', actor: `${revision.kind} ${name}`, objects: model.dependentsOf(revision) };
    }
  }
}

/** Returns a function that follows owner references, tracking labels and namespaces to any depth. */
function dependentsFinder({
  items,
}: ClusterState): (roots: readonly SimulatedObject[]) => readonly SimulatedObject[] {
  const dependents = new MultiMap<SimulatedObject>();
  for (const item of items.values()) {
    for (const { uid } of item.owners) dependents.add(uid, item);
    for (const { kind, name, namespace = '' } of item.trackedBy ?? [])
      dependents.add(`${kind}/${namespace}/${name}`, item);
    if (item.namespace !== undefined) dependents.add(`Namespace//${item.namespace}`, item);
  }
  return (roots) => {
    // Iterating over a Set also visits what is added meanwhile.
    const found = new Set(roots);
    for (const { uid, kind, namespace = '', name } of found) {
      const keys = [uid, `${kind}/${namespace}/${name}`, `${kind}//${name}`];
      for (const item of keys.flatMap((key) => [...dependents.get(key)])) found.add(item);
    }
    return [...found];
  };
}

function objectsBeside({ items }: ClusterState, objects: readonly ObjectRef[]): readonly SimulatedObject[] {
  const namespaces = new Set(objects.map(({ namespace }) => namespace));
  return [...items.values()].filter(({ namespace }) => namespaces.has(namespace));
}

/** Returns the claims in the namespaces of these objects and of the steps. */
function claimsBeside(
  { model, steps }: Future,
  objects: readonly SimulatedObject[],
): readonly SimulatedObject[] {
  return objectsBeside(model.state, [...objects, ...steps.map(({ object }) => object)]).filter(isClaim);
}

/** Returns the claims that a pod or set uses, including the retained claims of a set. */
export function claimsUsedBy(state: ClusterState, user: SimulatedObject): readonly SimulatedObject[] {
  const claimsNamed = (matches: (name: string) => boolean): readonly SimulatedObject[] =>
    objectsBeside(state, [user]).filter((item) => isClaim(item) && matches(item.name));
  if (isPod(user)) return user.claims.length > 0 ? claimsNamed((name) => user.claims.includes(name)) : [];
  if (isSet(user)) {
    const { spec = {} } = user.raw;
    return claimsNamed((name) => isTemplateClaim(name, user) || workloadUsesClaim(user.name, spec, name));
  }
  if (!hasType(user, types.StatefulSet)) return [];
  // Only the metadata of this set was read.
  return claimsNamed((name) => parsePodName(name)?.parent.endsWith(`-${user.name}`) === true);
}
