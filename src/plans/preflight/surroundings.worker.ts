import { ifForbidden } from '../../base/errors.ts';
import { listAll } from '../../kube/api/list.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { RawObject } from '../../kube/api/types.ts';
import { isClaim, isSet, itemOf, type Item, type Type } from '../model/item.ts';
import { volumeOf } from '../model/model.ts';
import { podsLeavingHostPaths } from '../risks/localDataRisks.ts';
import { managedChanges } from '../risks/managerRisks.ts';
import { leavesObjects, mayDeployFrom, readManagerState } from './managerStates.worker.ts';
import { neighborsToRead } from '../risks/neighborRisks.ts';
import { inParallel, type Snapshot } from './snapshot.worker.ts';
import {
  deletedBy,
  type SimulatedChange,
  type Surroundings,
  type ManagerState,
} from '../risks/surroundings.ts';
import { threatsOf } from '../risks/threats/claimThreats.ts';
import { changedJobs } from '../risks/threats/controllers.ts';
import { isGitOps } from '../risks/threats/customResources.ts';
import { canPrune, changedDeployers, changedSources } from '../risks/threats/gitOps.ts';

/**
 * Reads what the simulation doesn't follow, but what may react to a change or suffer from it. Sends no request for a routine change of an unmanaged set.
 * @throws UserError if the server can't be reached. What the user may not read is noted in `snapshot.unchecked`.
 */
export async function readSurroundings(snapshot: Snapshot, change: SimulatedChange): Promise<Surroundings> {
  const [managers, pruners, neighbors] = await Promise.all([
    readManagers(snapshot, change),
    readPruners(snapshot, change),
    Promise.all(neighborsToRead(change).map(({ type, namespace }) => list(snapshot, type, namespace))),
    podsLeavingHostPaths(change).length > 0 && snapshot.loadNodes(),
    inParallel(changedJobs(change.model), ({ namespace = '' }) => snapshot.loadOwnersOfClaims(namespace)),
  ]);
  // Of the objects in other namespaces, only the metadata has been read so far.
  const reached = threatsOf(change, { managers, pruners }).flatMap(({ objects }) => objects.filter(isClaim));
  const namespaces = new Set(reached.flatMap(({ namespace }) => namespace ?? []));
  await inParallel([...namespaces], (namespace) => snapshot.loadNamespace(namespace));
  const threats = threatsOf(change, { managers, pruners });
  const claims = threats.flatMap(({ objects }) => objects.filter(isClaim));
  await snapshot.loadVolumes(claims.flatMap((claim) => volumeOf(claim) || []));
  return { managers, pruners, neighbors: neighbors.flat() };
}

async function readManagers(snapshot: Snapshot, change: SimulatedChange): Promise<Surroundings['managers']> {
  const managers = new Map<string, ManagerState>();
  const sets = managedChanges(change).filter(({ item }) => isSet(item));
  await inParallel(sets, async (managed) => {
    const state = await readManagerState(snapshot, managed);
    if (state) managers.set(managed.item.uid, state);
  });
  return managers;
}

/** Returns the changed or deleted resources of Flux and Argo CD that can delete their objects, and reads these objects. */
async function readPruners(snapshot: Snapshot, change: SimulatedChange): Promise<readonly Item[]> {
  const pruners = [...changedDeployers(change.model)];
  for (const item of deletedBy(change).filter(canPrune)) {
    if (item.kind !== 'Kustomization' || !(await leavesObjects(snapshot, item))) pruners.push(item);
  }
  const sources = changedSources(change.model);
  // Their objects can be of any kind, and in any namespace.
  if (pruners.length > 0 || sources.length > 0) await snapshot.loadDependents(undefined);
  if (sources.length === 0) return pruners;
  await inParallel([...snapshot.items.values()].filter(isGitOps), async (deployer) => {
    if (await mayDeployFrom(snapshot, deployer, sources)) pruners.push(deployer);
  });
  return pruners;
}

async function list(snapshot: Snapshot, type: Type, namespace: string): Promise<readonly Item[]> {
  const { client, signal } = snapshot;
  const path = apiPath(type.apiVersion, type.resource, { namespace });
  const trim = (raw: unknown): Item => itemOf(type, raw as RawObject);
  const page = await listAll({ client, path, signal, trim }).catch(ifForbidden(undefined));
  if (!page) snapshot.unchecked.push({ resource: type.resource, namespace, isForbidden: true });
  return page?.objects ?? [];
}
