import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import { dryRun, STRATEGIC_MERGE_PATCH, type Api } from '../../kube/api/api.ts';
import { readPod, allItems, ifExists, typedClients } from '../../kube/api/typedClients.ts';
import type { Client } from '../../kube/client.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { isNodeReady } from '../../state/members/podState.ts';
import type { Pod } from '../../state/objects/objects.ts';
import type { NodeRef, PodRef } from '../../state/objects/refs.ts';
import { trimNode, trimPod } from '../../state/objects/trim.ts';
import { selectorOf } from '../delete/podsLeft.worker.ts';
import { assertSame, isReady } from '../plan/sets.worker.ts';
import { type Eviction, type PodNode, nodeRequests } from './protocol.ts';
import type { Services } from '../../state/session/services.ts';
import { confirmed, only } from '../plan/confirmed.worker.ts';

/**
 * Changes whether new pods can be scheduled on a node, as `kubectl cordon` and `uncordon` do.
 * @throws UserError (`conflict`) if the node was replaced or deleted
 */
export async function cordon(
  client: Api,
  { name, uid }: NodeRef & { readonly uid: string },
  unschedulable: boolean,
  signal?: AbortSignal,
): Promise<void> {
  const { core } = await typedClients(client, { signal, contentType: STRATEGIC_MERGE_PATCH });
  assertSame(await ifExists(core.readNode({ name })), { kind: 'Node', name, uid });
  await core.patchNode({ name, body: { metadata: { uid }, spec: { unschedulable: unschedulable || null } } });
}

/** Returns the state of the node that a pod runs on. @throws UserError (`conflict`) if the pod was replaced or deleted */
export async function nodeOfPod(client: Api, pod: PodRef, signal?: AbortSignal): Promise<PodNode> {
  const live = await readPod(client, pod, signal);
  if (live?.metadata?.uid !== pod.uid) {
    throw new UserError({ code: 'conflict', message: l10n.t('Pod {0} no longer exists.', pod.name) });
  }
  const { nodeName: name } = trimPod(live);
  if (name === undefined) return { is: 'none' };
  const { core } = await typedClients(client, { signal });
  try {
    const node = await ifExists(core.readNode({ name }));
    return { name, is: !node ? 'gone' : isNodeReady(trimNode(node)) ? 'ready' : 'notReady' };
  } catch (error) {
    if (hasCode(error, 'forbidden')) return { name, is: 'unknown' };
    throw error;
  }
}

/**
 * Lists the pods that draining the node would evict, and checks whether the server would currently allow each eviction.
 * DaemonSet pods and static pods stay, as with `kubectl drain --ignore-daemonsets`.
 */
export async function drainPreview(
  client: Client,
  { name }: NodeRef,
  signal?: AbortSignal,
): Promise<readonly Eviction[]> {
  const { core } = await typedClients(client, { signal });
  const fieldSelector = `spec.nodeName=${name},status.phase!=Succeeded,status.phase!=Failed`;
  const pods = await allItems(
    (page) => core.listPodForAllNamespaces({ fieldSelector, ...page }),
    ({ metadata }) => metadata?.annotations?.['kubernetes.io/config.mirror'] === undefined,
  );
  const evicted = pods.map(trimPod).filter(({ meta }) => meta.owner?.kind !== 'DaemonSet');
  const remainders = new Map<string | undefined, Promise<Eviction['remaining']>>();
  for (const pod of evicted) {
    const owner = pod.meta.owner?.uid;
    if (!remainders.has(owner)) remainders.set(owner, remainingPods(client, pod, evicted, signal));
  }
  const budgets = new Map<string, ReturnType<typeof overBudget>>();
  for (const namespace of new Set(evicted.map(({ meta }) => meta.namespace))) {
    const ready = evicted.filter(
      (pod) => pod.meta.namespace === namespace && pod.meta.deleting === undefined && isReady(pod),
    );
    if (ready.length > 1) budgets.set(namespace, overBudget(client, name, namespace, ready, signal));
  }
  return Promise.all(
    evicted.map(async (pod) => {
      const { namespace, name: podName, owner } = pod.meta;
      const [problem, over, remaining] = await Promise.all([
        evictionProblem(client, pod, signal),
        budgets.get(namespace),
        remainders.get(owner?.uid),
      ]);
      return {
        namespace,
        name: podName,
        ...(owner ? { owner: { kind: owner.kind, name: owner.name } } : {}),
        ...(problem ?? over?.get(podName)),
        ...(remaining ? { remaining } : {}),
      };
    }),
  );
}

type Problem = Pick<Eviction, 'blocked' | 'unchecked'>;

/**
 * Finds the pods that a disruption budget would block once the earlier pods have been evicted.
 * Dry runs can't detect this, because they don't use up the budget.
 */
async function overBudget(
  client: Client,
  node: string,
  namespace: string,
  ready: readonly Pod[],
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, Problem>> {
  const { core, policy } = await typedClients(client, { signal });
  const problems = new Map<string, Problem>();
  try {
    const budgets = await allItems((page) =>
      policy.listNamespacedPodDisruptionBudget({ namespace, ...page }),
    );
    for (const budget of budgets) {
      const allowed = budget.status?.disruptionsAllowed ?? 0;
      if (!budget.spec?.selector || allowed === 0 || allowed >= ready.length) continue;
      const query = { labelSelector: selectorOf(budget), fieldSelector: `spec.nodeName=${node}` };
      const selected = await allItems((page) => core.listNamespacedPod({ namespace, ...query, ...page }));
      const pods = ready.filter(({ meta }) => selected.some(({ metadata }) => metadata?.uid === meta.uid));
      const blocked = l10n.t(
        'The disruption budget {0} allows evicting only {1} of its {2} pods on this node.',
        budget.metadata?.name ?? '',
        allowed,
        pods.length,
      );
      for (const { meta } of pods.slice(allowed)) problems.set(meta.name, { blocked });
    }
  } catch (error) {
    if (!isDenied(error)) throw error;
    for (const { meta } of ready) problems.set(meta.name, { unchecked: true });
  }
  return problems;
}

/** Returns true if the user lacks permission. A 403 from admission control doesn't count, because it applies to every user. */
function isDenied(error: unknown): boolean {
  if (error instanceof ApiError)
    return error.status === 403 && !/denied (the )?request/.test(error.body?.message ?? '');
  return hasCode(error, 'forbidden');
}

async function evictionProblem(
  client: Client,
  { meta: { namespace, name } }: Pod,
  signal?: AbortSignal,
): Promise<Problem | undefined> {
  const { core } = await typedClients(dryRun(client), { signal });
  try {
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace, name } };
    await core.createNamespacedPodEviction({ namespace, name, body });
    return undefined;
  } catch (error) {
    if (isDenied(error)) return { unchecked: true };
    // If a pod has several disruption budgets, the server rejects its eviction with status 500.
    if (!(error instanceof ApiError) || error.status === 401 || error.status > 500) throw error;
    if (error.status === 404) return undefined;
    const causes = error.body?.details?.causes?.flatMap(({ message }) => message ?? []) ?? [];
    return { blocked: causes.join('; ') || error.message };
  }
}

/** Returns how many pods of the StatefulSet would be ready after the drain. */
async function remainingPods(
  client: Client,
  { meta }: Pod,
  evicted: readonly Pod[],
  signal?: AbortSignal,
): Promise<Eviction['remaining']> {
  const { owner, namespace } = meta;
  if (owner?.kind !== 'StatefulSet') return undefined;
  const { apps } = await typedClients(client, { signal });
  const set = await ifExists(apps.readNamespacedStatefulSet({ namespace, name: owner.name }));
  if (set?.metadata?.uid !== owner.uid) return undefined;
  const { replicas = 1 } = set.spec ?? {};
  const { readyReplicas = 0 } = set.status ?? {};
  const leaving = evicted.filter((pod) => pod.meta.owner?.uid === owner.uid && isReady(pod));
  return { ready: Math.max(0, readyReplicas - leaving.length), replicas };
}

export function serveNodes({ router, sessions }: Services): void {
  router.on(nodeRequests.podNode, async ({ pod }, signal) =>
    nodeOfPod((await sessions.of(pod)).client, pod, signal),
  );
  router.on(nodeRequests.cordon, ({ unschedulable, dryRun, ...node }, signal) =>
    confirmed(sessions, node, (client) => cordon(only(client, dryRun), node, unschedulable, signal)),
  );
  router.on(nodeRequests.drainPreview, async (node, signal) =>
    drainPreview((await sessions.of(node)).client, node, signal),
  );
}
