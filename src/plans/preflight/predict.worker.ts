import { hasType, isClaim, isPod, type SimulatedObject, types } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import { configMapsOfServers } from '../risks/localDataRisks.ts';
import { needsFreeVolumes } from '../risks/metData/claimContents.ts';
import type { Future, Outcome } from '../simulation/future.ts';
import { simulate } from '../simulation/simulate.worker.ts';
import type { Step } from '../steps/table.worker.ts';
import { runCheck } from './runCheck.worker.ts';
import { inParallel, type Snapshot } from './snapshot.worker.ts';

/**
 * Simulates the steps on the current state of the cluster. Each simulation shows what else has to be read or
 * asked, such as the dependents of a deleted object or whether a new pod is admitted, so it repeats until
 * nothing is missing. With `skipsDependents`, it reads only pods, claims, sets and the like.
 * @throws UserError if the server can't be reached. What the user may not read is noted in
 * `snapshot.unchecked`.
 */
export async function predict(
  snapshot: Snapshot,
  steps: readonly Step[],
  { skipsDependents = false } = {},
): Promise<Outcome> {
  const namespaces = new Set(steps.flatMap(({ object }) => object.namespace ?? []));
  await inParallel([...namespaces], (namespace) => snapshot.loadNamespace(namespace));
  // A drain spans many namespaces, so it looks only for the claims of its pods.
  const isDrain = steps.some(({ type }) => type === 'evictPod');
  for (;;) {
    const outcome = simulate(snapshot, steps);
    const { expected, healed } = outcome;
    const { loads } = snapshot;
    await Promise.all([
      loadAffected(snapshot, healed),
      !isDrain && !skipsDependents && loadDependents(snapshot, healed.model, steps),
    ]);
    if (snapshot.loads !== loads) continue;
    const checks = new Map([...expected.model.checks, ...healed.model.checks]);
    const open = [...checks].filter(([key]) => !snapshot.checkResults.has(key));
    if (open.length === 0) return outcome;
    await inParallel(open, async ([key, check]) =>
      snapshot.checkResults.set(key, await runCheck(snapshot, check, steps)),
    );
  }
}

async function loadAffected(snapshot: Snapshot, future: Future): Promise<void> {
  const { model, rollouts } = future;
  const deleted = model.deleted();
  const namespaces = new Set(deleted.flatMap((item) => affectedNamespace(item) ?? []));
  const pods = [...deleted.filter(isPod), ...rollouts.flatMap(({ initialPods }) => initialPods)];
  const hasDaemonSet = rollouts.some(({ set }) => set.kind === 'DaemonSet' && !set.isTerminating);
  // A volume can tie a new pod to a node.
  const claims = [...deleted.filter(isClaim), ...model.newPods.flatMap((pod) => model.claimsOf(pod))];
  // A node's new labels or taints can exclude its network plugin.
  const changesNode = [...model.changed].some(
    ([item, { changes = [] }]) =>
      hasType(item, types.Node) && changes.some(({ path }) => path.at(-1) !== 'unschedulable'),
  );
  await Promise.all([
    changesNode && snapshot.loadNetworkPlugins(),
    snapshot.loadNodes(hasDaemonSet || changesNode ? undefined : pods),
    snapshot.loadVolumes(claims),
    // Only the risks need these, but reading them now saves a round trip.
    needsFreeVolumes(future) && snapshot.freeVolumes(),
    inParallel(configMapsOfServers(future), ({ namespace, name }) => snapshot.loadConfigMap(namespace, name)),
    rollouts.length > 0 && snapshot.loadVersion(),
    ...[...namespaces].map((namespace) => snapshot.loadNamespace(namespace)),
  ]);
}

/** Returns the namespace that the deletion of an object affects. */
function affectedNamespace(item: SimulatedObject): string | undefined {
  if (hasType(item, types.Namespace)) return item.name;
  if (!hasType(item, types.Volume)) return item.namespace;
  const { claimRef } = (item.raw['spec'] ?? {}) as { claimRef?: { namespace?: string } };
  return claimRef?.namespace;
}

/** The kinds that pods and claims are known to own. */
const OWNED_BY_PODS = [types.Secret, types.ConfigMap, types.Service, types.VolumeSnapshot];

/** Searching all kinds takes a request for each, so it happens only for a `delete` step. */
async function loadDependents(snapshot: Snapshot, model: Model, steps: readonly Step[]): Promise<void> {
  // A cluster-scoped object can have dependents anywhere. Volumes aren't worth that search.
  const scopes = new Set(
    model.deleted().flatMap((item) => {
      if (hasType(item, types.Namespace)) return [item.name, undefined];
      return hasType(item, types.Volume) ? [] : [item.namespace];
    }),
  );
  const searchesAll = steps.some(({ type }) => type === 'delete');
  for (const namespace of scopes) {
    if (searchesAll || namespace === undefined) await snapshot.loadDependents(namespace);
    else {
      const lists = OWNED_BY_PODS.map((type) => snapshot.loadMetadata(type, namespace));
      await Promise.all([...lists, snapshot.loadOwnersOfClaims(namespace)]);
    }
  }
}
