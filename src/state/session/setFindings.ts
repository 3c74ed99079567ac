import type { V1Pod, V1PodDisruptionBudget, V1Service } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { listAll, METADATA_LIST } from '../../kube/api/list.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Json } from '../../kube/api/types.ts';
import type { LiveFinding } from '../../manifests/lint/liveFindings.ts';
import { isLeftover } from '../members/ordinalMembers.ts';
import { selects } from '../needs/placement.ts';
import type { SetObject } from '../objects/objects.ts';
import type { StoreView } from '../store/storeView.ts';
import type { Session } from './session.ts';

export type { LiveFinding };

type Service = Json<V1Service>;
type Pod = Json<V1Pod>;
type Budget = Json<V1PodDisruptionBudget>;

/** Findings only complete an answer, so it doesn't wait long for them (ms). */
const TIMEOUT_MS = 10_000;

/** The metadata of the pods of StatefulSets. A drain doesn't evict those of DaemonSets. */
const EVICTABLE_PODS = {
  accept: METADATA_LIST,
  query: { labelSelector: 'statefulset.kubernetes.io/pod-name' },
};

const JOB_PODS = { accept: METADATA_LIST, query: { labelSelector: 'batch.kubernetes.io/job-name' } };

/** The Services and budgets around sets. */
export interface Surroundings {
  /** The error is that of a list which couldn't be read. */
  readonly services: readonly Service[] | UserError;
  /** By the UID of a set. A list that couldn't be read leads to no finding. */
  readonly findings: ReadonlyMap<string, readonly LiveFinding[]>;
}

/** Lists Services and PodDisruptionBudgets in one namespace or in all, and checks them against the sets. */
export async function readSurroundings(
  { client, store }: Session,
  namespace: string | undefined,
  signal?: AbortSignal,
): Promise<Surroundings> {
  const list = async <T extends Service | Budget | Pod>(
    apiVersion: string,
    kind: string,
    resource: string,
    options = {},
  ) => {
    const trim = (raw: unknown): T => {
      const { metadata, spec, status } = raw as T;
      const { namespace, name, labels, ownerReferences } = metadata ?? {};
      return { apiVersion, kind, metadata: { namespace, name, labels, ownerReferences }, spec, status } as T;
    };
    const path = apiPath(apiVersion, resource, { namespace });
    try {
      return (await listAll({ ...options, client, path, trim, signal, timeout: TIMEOUT_MS })).objects;
    } catch (error) {
      if (error instanceof UserError) return error;
      throw error;
    }
  };
  const [services, budgets, { lintLiveObjects }] = await Promise.all([
    list<Service>('v1', 'Service', 'services'),
    list<Budget>('policy/v1', 'PodDisruptionBudget', 'poddisruptionbudgets'),
    import('../../manifests/lint/liveFindings.ts'),
  ]);
  const servicesIn = services instanceof UserError ? undefined : byNamespace(services);
  const blockingBudgets = orNone(budgets).filter(
    (budget) => syncFailure(budget) || isBlocking(budget, store),
  );
  const budgetsIn = byNamespace(blockingBudgets);
  // An operator can add any label to a pod, and the store keeps only a few.
  const pods = budgetsIn.size === 0 ? [] : await list<Pod>('v1', 'Pod', 'pods', EVICTABLE_PODS);
  const jobPods = blockingBudgets.some(syncFailure) ? await list<Pod>('v1', 'Pod', 'pods', JOB_PODS) : [];
  const [podsIn, jobPodsIn] = [byNamespace(orNone(pods)), byNamespace(orNone(jobPods))];
  const allSets = store.sets(namespace === undefined ? undefined : [namespace]);
  const findings = new Map<string, readonly LiveFinding[]>();
  for (const [name, sets] of Map.groupBy(allSets, ({ meta }) => meta.namespace)) {
    const manifests = sets.map((set) => manifestOf(set, store));
    const serviceFindings = servicesIn && lintLiveObjects(manifests, servicesIn.get(name) ?? []);
    for (const set of sets.filter(hasPods)) {
      const ofServices = serviceFindings?.get(`${set.kind}/${set.meta.name}`) ?? [];
      const ownPods = (podsIn.get(name) ?? []).filter(({ metadata }) =>
        metadata?.ownerReferences?.some(({ uid }) => uid === set.meta.uid),
      );
      const blocking = (budgetsIn.get(name) ?? []).filter(({ spec }) =>
        ownPods.some(({ metadata = {} }) => selects(spec?.selector, metadata)),
      );
      const ofBudgets = blocking.map((budget) => budgetFinding(budget, jobPodsIn.get(name) ?? []));
      findings.set(set.meta.uid, [...ofServices, ...ofBudgets]);
    }
  }
  return { services, findings };
}

/** Returns the findings in these namespaces. Lists the whole cluster at once if all are selected. */
export async function readFindings(
  session: Session,
  namespaces: readonly string[],
  signal?: AbortSignal,
): Promise<Surroundings['findings']> {
  const distinct = [...new Set(namespaces)];
  const scopes = distinct.length > 1 && !session.namespaces ? [undefined] : distinct;
  const all = await Promise.all(scopes.map((namespace) => readSurroundings(session, namespace, signal)));
  const findings = new Map(all.flatMap(({ findings }) => [...findings]));
  for (const set of session.store.sets(distinct)) {
    const { uid } = set.meta;
    findings.set(uid, [...(findings.get(uid) ?? []), ...quorumFindings(set, session.store)]);
  }
  return findings;
}

/**
 * Finds the node that has the majority of a quorum. Other sets of the same system and release, such as an
 * arbiter, may vote too. Their pods count as members on other nodes, so that the finding holds either way.
 */
export function quorumFindings(set: SetObject, store: StoreView): readonly LiveFinding[] {
  if (set.kind !== 'StatefulSet' || !set.quorumSystem || !hasPods(set)) return [];
  const releaseOf = ({ meta }: SetObject) => meta.labels['app.kubernetes.io/instance'];
  const members = store
    .sets([set.meta.namespace])
    .filter((other) => other.kind === 'StatefulSet')
    .filter((other) => other.quorumSystem === set.quorumSystem && releaseOf(other) === releaseOf(set))
    .reduce((sum, { replicas }) => sum + replicas, 0);
  const pods = store
    .podsOf(set.meta.uid)
    .filter((pod) => pod.meta.deleting === undefined && !isLeftover(pod, store));
  const [node, podsOnNode = []] =
    [...Map.groupBy(pods, ({ nodeName }) => nodeName)].find(([, { length }]) => length * 2 > members) ?? [];
  // A cluster with one node has no other place for the pods.
  if (!node || members < 3 || (store.nodes ?? store.nodesWithPods()).length < 2) return [];
  return [
    {
      code: 'quorum-on-one-node',
      message: l10n.t(
        'Node {0} has {1} of the {2} pods, so its failure can cost the quorum.',
        node,
        podsOnNode.length,
        set.replicas,
      ),
      remedy: l10n.t(
        "Spread the members over at least three nodes, for example with topologySpreadConstraints. A pod with a local volume can't move.",
      ),
    },
  ];
}

function orNone<T>(list: readonly T[] | UserError): readonly T[] {
  return list instanceof UserError ? [] : list;
}

function byNamespace<T extends Service | Budget | Pod>(objects: readonly T[]) {
  return Map.groupBy(objects, ({ metadata }) => metadata?.namespace);
}

function hasPods(set: SetObject): boolean {
  return set.meta.deleting === undefined && (set.kind === 'DaemonSet' || set.replicas > 0);
}

/**
 * A budget can also select pods that aren't watched, and its status counts them. But with a number as
 * `minAvailable`, it counts only existing pods (`getExpectedPodCount` in the disruption controller).
 */
function isBlocking({ metadata, spec, status }: Budget, store: StoreView): boolean {
  const { desiredHealthy = 0, expectedPods = 0 } = status ?? {};
  const sets = typeof spec?.minAvailable === 'number' ? store.sets([metadata?.namespace ?? '']) : [];
  let missingPods = 0;
  for (const set of sets) {
    if (set.kind === 'StatefulSet' && selects(spec?.selector, { labels: set.templateLabels }))
      missingPods += Math.max(0, set.replicas - set.status.replicas);
  }
  return expectedPods > 0 && desiredHealthy >= expectedPods + missingPods;
}

/** Returns the condition of a budget whose pods the disruption controller can't count (`failSafe`). */
function syncFailure({ status }: Budget) {
  return status?.conditions?.find(({ reason }) => reason === 'SyncFailed');
}

function budgetFinding(budget: Budget, jobPods: readonly Pod[]): LiveFinding {
  const { name = '' } = budget.metadata ?? {};
  const failure = syncFailure(budget);
  if (failure) {
    const job = jobPods
      .filter(({ metadata = {} }) => selects(budget.spec?.selector, metadata))
      .flatMap(({ metadata }) => metadata?.ownerReferences ?? [])
      .find(({ kind }) => kind === 'Job')?.name;
    const problem = l10n.t(
      "PodDisruptionBudget {0} can't count its pods, so it allows no eviction (SyncFailed: {1}).",
      name,
      failure.message ?? '',
    );
    return {
      code: 'budget-sync-failed',
      message: job ? `${problem} ${l10n.t('It also selects a pod of Job {0}.', job)}` : problem,
      remedy: l10n.t("If the budget is meant only for this workload's pods, narrow its selector."),
    };
  }
  return {
    code: 'budget-blocks-evictions',
    message: l10n.t("PodDisruptionBudget {0} allows no eviction, so its pods' nodes can't be drained.", name),
    remedy: l10n.t('An operator or chart may intend this. Check its settings before you change the budget.'),
  };
}

/** Returns the fields of a set that the rules read. A pod can have further ports in injected containers. */
function manifestOf(set: SetObject, store: StoreView): object {
  const { kind, meta, templateLabels: labels } = set;
  const [pod] = store.podsOf(meta.uid);
  const ports = [...set.ports, ...(pod?.ports ?? [])].map(({ name, port }) => ({
    name,
    containerPort: port,
  }));
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'main', ports }] } };
  const own = set.kind === 'StatefulSet' && {
    replicas: set.replicas,
    serviceName: set.serviceName || undefined,
  };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { namespace: meta.namespace, name: meta.name },
    spec: { ...own, selector: { matchLabels: labels }, template },
  };
}
