import { hasType, isClaim, isPod, types } from '../model/item.ts';
import { volumeOf } from '../model/model.ts';
import type { Step } from '../steps/table.worker.ts';
import { simulate, type Outcome } from './simulate.worker.ts';
import { inParallel, type Snapshot } from './snapshot.worker.ts';

/**
 * Simulates the steps on the current state of the cluster. Each simulation shows what else has to be read, such as the dependents of a
 * deleted object, so it repeats until nothing is missing.
 * With `skipsDependents`, it reads only pods, claims, sets and the like, which takes far fewer requests.
 * @throws UserError if the server can't be reached. What the user may not read is noted in `snapshot.unchecked`.
 */
export async function predict(
  snapshot: Snapshot,
  steps: readonly Step[],
  { skipsDependents = false } = {},
): Promise<Outcome> {
  const namespaces = new Set(steps.flatMap(({ object }) => object.namespace ?? []));
  await inParallel([...namespaces], (namespace) => snapshot.loadNamespace(namespace));
  // The preview of a drain spans many namespaces, and deletes nothing.
  const isPreview = steps.some(({ type }) => type === 'evictPod');
  for (;;) {
    const outcome = simulate(snapshot, steps);
    const { loads } = snapshot;
    await loadAffected(snapshot, outcome, isPreview || skipsDependents);
    if (snapshot.loads === loads) return outcome;
  }
}

async function loadAffected(
  snapshot: Snapshot,
  { model, rollouts }: Outcome,
  skipsDependents: boolean,
): Promise<void> {
  const deleted = [...model.fates].flatMap(([item, fate]) => (fate.isDeleted && !fate.isCreated ? item : []));
  // The dependents of a cluster-scoped object can be anywhere. Volumes aren't worth a search of the whole cluster.
  const scopes = new Set(
    deleted.flatMap((item) => {
      if (hasType(item, types.Namespace)) return [item.name, undefined];
      return hasType(item, types.Volume) ? [] : [item.namespace];
    }),
  );
  for (const volume of deleted.filter((item) => hasType(item, types.Volume))) {
    const { claimRef } = (volume.raw['spec'] ?? {}) as { claimRef?: { namespace?: string } };
    if (claimRef?.namespace !== undefined) await snapshot.loadNamespace(claimRef.namespace);
  }
  const pods = [...deleted.filter(isPod), ...rollouts.flatMap(({ initialPods }) => initialPods)];
  const hasDaemonSet = rollouts.some(({ set }) => set.kind === 'DaemonSet' && !set.isTerminating);
  // A volume can tie a pod to a node that takes no new pods.
  const closed = deleted.filter(isPod).filter(({ node }) => model.isClosed(node));
  const closedClaims = closed.flatMap((pod) => model.claimsOf(pod));
  const claims = [...deleted.filter(isClaim), ...closedClaims];
  const needsAllNodes = hasDaemonSet || closedClaims.some((claim) => model.volumeTermsOf(claim));
  await Promise.all([
    snapshot.loadNodes(needsAllNodes ? undefined : [...new Set(pods.flatMap(({ node }) => node ?? []))]),
    snapshot.loadVolumes(claims.flatMap((claim) => volumeOf(claim) || [])),
    rollouts.length > 0 && snapshot.loadVersion(),
    ...[...scopes].map((namespace) => namespace !== undefined && snapshot.loadNamespace(namespace)),
  ]);
  if (!skipsDependents) for (const namespace of scopes) await snapshot.loadDependents(namespace);
}
