import { dryRun } from '../../kube/api/api.ts';
import { allItems, typedClients } from '../../kube/api/typedClients.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import type { Draft } from '../../plans/draft.worker.ts';
import type { AnySet, SimulatedObject } from '../../plans/model/item.ts';
import { stepObject, types } from '../../plans/model/item.ts';
import { inParallel, type Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import type { OperationOf } from '../operation.ts';
import { filterPods } from './drainFilters.worker.ts';

export async function planCordon(
  snapshot: Snapshot,
  { nodes, unschedulable }: OperationOf<'cordon'>,
): Promise<Draft> {
  const found = await Promise.all(nodes.map(({ name, uid }) => snapshot.existing(types.Node, { name, uid })));
  if (!unschedulable) await loadShrinkingSets(snapshot);
  const patch = { spec: { unschedulable: unschedulable || null } };
  return {
    steps: found.map((node) => ({
      type: 'patch',
      object: stepObject(node),
      group: node.uid,
      patch,
      kubectl: [unschedulable ? 'cordon' : 'uncordon', node.name],
    })),
  };
}

/** Reads the namespaces in which a scale-down will delete claims. It may be waiting for the node. */
async function loadShrinkingSets(snapshot: Snapshot): Promise<void> {
  const isShrinking = ({ spec, status }: AnySet): boolean =>
    spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete' &&
    (status?.replicas ?? 0) > (spec.replicas ?? 1);
  const sets = await snapshot.list(types.StatefulSet, undefined, ({ raw }) => isShrinking(raw));
  await inParallel(sets, ({ namespace = '' }) => snapshot.loadNamespace(namespace));
}

/** Plans to evict a node's pods, except DaemonSet and static pods (`kubectl drain --ignore-daemonsets`). */
export async function planDrain(snapshot: Snapshot, { node }: OperationOf<'drain'>): Promise<Draft> {
  const { client, signal } = snapshot;
  const { core } = await typedClients(client, { signal });
  const fieldSelector = `spec.nodeName=${node}`;
  const podsOnNode = await allItems((page) => core.listPodForAllNamespaces({ fieldSelector, ...page }));
  const { pods, options, risks } = await filterPods(snapshot, podsOnNode);
  const problems = new Map<SimulatedObject, string | undefined>();
  await inParallel(pods, async (pod) => problems.set(pod, await tryEviction(snapshot, pod)));
  for (const [problem, objects] of Map.groupBy(pods, (pod) => problems.get(pod))) {
    if (problem === UNCHECKED) risks.push({ code: 'unchecked', type: 'eviction', objects });
    else if (problem !== undefined) risks.push({ code: 'eviction-blocked', objects, problem });
  }
  if (pods.length === 0) risks.push({ code: 'no-pods' });
  const command = ['drain', node, '--ignore-daemonsets', ...options, '--dry-run=server'];
  return { steps: pods.map((pod) => ({ type: 'evictPod', object: stepObject(pod) })), risks, command };
}

const UNCHECKED = '';

/** Returns why the server or a webhook rejects the dry run of an eviction, or `UNCHECKED`. */
async function tryEviction(
  { client, signal }: Snapshot,
  { namespace = '', name }: SimulatedObject,
): Promise<string | undefined> {
  const { core } = await typedClients(dryRun(client), { signal });
  try {
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace, name } };
    await core.createNamespacedPodEviction({ namespace, name, body });
    return undefined;
  } catch (error) {
    // If a pod has several disruption budgets, the server rejects its eviction with status 500.
    if (!(error instanceof ApiError) || error.status > 500) throw error;
    if (error.code === 'unauthorized' || error.code === 'busy') throw error;
    return error.status === 404 ? undefined : describeRejection(error);
  }
}

function describeRejection({ status, body = {}, message }: ApiError): string {
  // A 403 from admission control applies to every user.
  if (status === 403 && !/denied (the )?request/.test(body.message ?? '')) return UNCHECKED;
  return body.details?.causes?.flatMap((cause) => cause.message ?? []).join('; ') || message;
}
