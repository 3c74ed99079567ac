import type { OperatorState } from '../dialog/managerRiskTypes.ts';
import { type SimulatedObject, types } from '../model/item.ts';
import { claimsIn, findExternalDeletions } from '../risks/external/externalDeletions.ts';
import { changedResources, isGitOps } from '../risks/external/ownership.ts';
import { podsLeavingHostPaths } from '../risks/localDataRisks.ts';
import { managedChanges } from '../risks/managerRisks.ts';
import { freeVolumesAfter, needsFreeVolumes } from '../risks/metData/claimContents.ts';
import { namespacesOfRenamedSets } from '../risks/metData/otherName.ts';
import { neighborsToRead } from '../risks/neighborRisks.ts';
import type { RelatedObjects } from '../risks/prediction.ts';
import type { Future } from '../simulation/future.ts';
import { readOperatorState } from './operatorState.worker.ts';
import { inParallel, type Snapshot } from './snapshot.worker.ts';

/**
 * Sends no request for a routine change of a set without an operator. Notes what the user may not read in
 * `snapshot.unchecked`.
 * @throws UserError if the server can't be reached
 */
export async function readRelatedObjects(snapshot: Snapshot, change: Future): Promise<RelatedObjects> {
  const changed = changedResources(change);
  const services = namespacesOfRenamedSets(change).map((namespace) => ({ type: types.Service, namespace }));
  const lists = [...neighborsToRead(change), ...services];
  const [operators, neighbors, listed] = await Promise.all([
    readOperators(snapshot, change),
    Promise.all(lists.map(({ type, namespace }) => snapshot.list(type, namespace))),
    needsFreeVolumes(change) ? snapshot.freeVolumes() : [],
    podsLeavingHostPaths(change).length > 0 && snapshot.loadNodes(),
    inParallel(changed, ({ namespace = '' }) => snapshot.loadOwnersOfClaims(namespace)),
    [...changed, ...change.model.deleted({ exceptTerminating: true })].some(isGitOps) &&
      snapshot.loadDependents(undefined),
  ]);
  const findClaims = (): readonly SimulatedObject[] => claimsIn(findExternalDeletions(change, operators));
  // Of the objects in other namespaces, only the metadata has been read so far.
  await inParallel(findClaims(), ({ namespace = '' }) => snapshot.loadNamespace(namespace));
  await snapshot.loadVolumes(findClaims());
  return { operators, neighbors: neighbors.flat(), freeVolumes: listed && freeVolumesAfter(change, listed) };
}

async function readOperators(snapshot: Snapshot, change: Future): Promise<RelatedObjects['operators']> {
  const operators = new Map<string, OperatorState>();
  await inParallel([...managedChanges(change)], async ({ item, manager }) => {
    const state = manager.type === 'operator' && (await readOperatorState(snapshot, item, manager));
    if (state) operators.set(item.uid, state);
  });
  return operators;
}
