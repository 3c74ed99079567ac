import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { isReady, type Live } from '../operations/prediction/observer.ts';

// What the server and its controllers say about a set. Nothing here uses the code under test.

export interface PodOnServer {
  readonly name: string;
  readonly uid: string;
  readonly node: string | undefined;
  readonly isReady: boolean;
  readonly isPending: boolean;
  readonly isTerminating: boolean;
  /** Its Ready condition, which the controllers also count while it terminates. */
  readonly reportsReady: boolean;
  readonly isUpdated: boolean;
  /** Its ControllerRevision, unless that is gone. */
  readonly revision: Revision | undefined;
  readonly live: Live;
}

export interface SetOnServer {
  readonly set: Live;
  readonly pods: readonly PodOnServer[];
  /** The newest first. */
  readonly revisions: readonly Revision[];
}

type Revision = Live & { readonly revision: number };

const HASH = 'controller-revision-hash';

/** Returns the sets of a namespace with their pods, by name. */
export async function readSets(
  cluster: Cluster,
  namespace: string,
): Promise<ReadonlyMap<string, SetOnServer>> {
  const listSets = async (kind: string) =>
    (await cluster.list<Live>(kind.toLowerCase(), namespace)).map((set) => ({ ...set, kind }));
  const sets = [...(await listSets('StatefulSet')), ...(await listSets('DaemonSet'))];
  const pods = await cluster.list<Live>('pods', namespace);
  const revisions = await cluster.list<Revision>('controllerrevisions', namespace);
  return new Map(
    sets.map((set) => {
      const isOwn = ({ metadata }: Live) => metadata.ownerReferences?.[0]?.uid === set.metadata.uid;
      const history = revisions.filter(isOwn).sort((a, b) => b.revision - a.revision);
      const own = pods.filter(isOwn).map((pod) => describePod(set, pod, history));
      return [set.metadata.name, { set, pods: own, revisions: history }];
    }),
  );
}

/** For a DaemonSet, follows `IsPodUpdated` in pkg/controller/daemon/util. */
function isUpdated(set: Live, { metadata: { labels = {} } }: Live, newest: Revision | undefined): boolean {
  if (set.kind === 'StatefulSet') return labels[HASH] === set.status?.updateRevision;
  const generation = set.metadata.annotations?.['deprecated.daemonset.template.generation'];
  return labels['pod-template-generation'] === generation || labels[HASH] === newest?.metadata.labels?.[HASH];
}

function describePod(set: Live, pod: Live, revisions: readonly Revision[]): PodOnServer {
  const { name, uid, deletionTimestamp, labels = {} } = pod.metadata;
  const isUnschedulable = pod.status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true;
  const isPending = isUnschedulable && !deletionTimestamp;
  return {
    name,
    uid,
    node: pod.spec?.nodeName,
    isReady: isReady(pod),
    isPending,
    isTerminating: deletionTimestamp !== undefined,
    reportsReady: pod.status?.conditions?.some((c) => c.type === 'Ready' && c.status === 'True') === true,
    isUpdated: isUpdated(set, pod, revisions[0]),
    revision: revisions.find(({ metadata }) => metadata.name.endsWith(labels[HASH] ?? '')),
    live: pod,
  };
}

/** Returns whether the controller has finished its work, or waits for a pod that stays pending. */
export function isSettled(onServer: SetOnServer): boolean {
  const { set, pods } = onServer;
  if (set.status?.observedGeneration !== set.metadata.generation) return false;
  if (!pods.every((pod) => pod.isReady || pod.isPending)) return false;
  return set.kind === 'DaemonSet' ? isDaemonSetSettled(onServer) : isStatefulSetSettled(onServer);
}

function isDaemonSetSettled({ set: { spec, status = {} }, pods }: SetOnServer): boolean {
  const { desiredNumberScheduled: desired = 0, currentNumberScheduled, numberMisscheduled } = status;
  if (currentNumberScheduled !== desired || numberMisscheduled !== 0 || pods.length < desired) return false;
  const { type, rollingUpdate: { maxSurge = 0, maxUnavailable = 0 } = {} } = spec?.updateStrategy ?? {};
  const old = pods.filter((pod) => !pod.isUpdated);
  const pending = pods.filter((pod) => pod.isPending);
  // After a re-creation, the first generation counts as updated, but a pending second pod stays beside it.
  if (old.length === 0 && maxSurge && pods.length - pending.length === desired) return true;
  if (type === 'OnDelete' || old.length === 0) return pods.length === desired;
  if (pending.some((pod) => !pod.isUpdated) || pending.length === 0) return false;
  const surplus = Math.min(Number(maxSurge), old.length);
  return pods.length === desired + surplus && pending.length >= Number(maxUnavailable);
}

export function ordinalOf({ name }: PodOnServer): number {
  return Number(name.slice(name.lastIndexOf('-') + 1));
}

function isStatefulSetSettled({ set: { spec = {} }, pods }: SetOnServer): boolean {
  const hasAllPods = pods.length === spec.replicas;
  if (pods.some((pod) => pod.isPending)) return hasAllPods || spec.podManagementPolicy === 'OrderedReady';
  const { type, rollingUpdate: { partition = 0 } = {} } = spec.updateStrategy ?? {};
  const isDone = (pod: PodOnServer) => pod.isUpdated || type === 'OnDelete' || ordinalOf(pod) < partition;
  return hasAllPods && pods.every(isDone);
}
