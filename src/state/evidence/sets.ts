import type { V1PodSpec, V1StatefulSet } from '@kubernetes/client-node';
import { ifForbidden, withRemedy } from '../../base/errors.ts';
import type { TypedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { introducedSettings } from '../causes/introducedSettings.ts';
import { LIMITS } from '../causes/limits.ts';
import type { Pod, SetObject } from '../objects/objects.ts';
import { changedFields, RESTARTED_AT } from '../objects/templateChange.ts';
import { lastRevisionWrite, time, trimWarning } from '../objects/trim.ts';
import { type Reads, selectorText } from './reads.ts';

// Reads what the store lacks about a set: its revisions, and why a member has no pod.

export async function investigateVacancy(reads: Reads, set: SetObject, member: string): Promise<void> {
  const { store } = reads.session;
  const { namespace, uid } = set.meta;
  const other = set.kind === 'StatefulSet' ? await reads.pod({ namespace, name: member }) : undefined;
  const { labels = {}, ownerReferences = [] } = other?.metadata ?? {};
  const isOwn = ownerReferences.some((owner) => owner.uid === uid);
  const pods = store.podsOf(uid);
  if (isOwn || pods.some(({ meta, targetNode }) => meta.name === member || targetNode === member)) return;
  const otherPod = other && {
    labels: selectorText(labels).replaceAll(',', ', '),
    isTerminating: other.metadata?.deletionTimestamp !== undefined,
  };
  // A controller needs minutes to create thousands of pods.
  const active = pods.reduce((latest, { meta }) => Math.max(latest, meta.created), set.meta.created);
  const denial = reads.session.denied('statefulsetWarnings', namespace);
  const eventsError = denial && withRemedy(denial);
  const lastCreated = set.kind === 'DaemonSet' && !store.nodes ? active : undefined;
  if (other || reads.session.client.clock.date() >= active + LIMITS.controller)
    store.setVacancy(set, { member, lastCreated, otherPod, eventsError, generation: set.generation });
}

/**
 * Reads the revisions of a set, once for each generation that its controller has seen. If that is
 * forbidden, stores an empty history.
 */
export async function investigateHistory(reads: Reads, set: SetObject): Promise<void> {
  const { store } = reads.session;
  const { namespace, name, uid } = set.meta;
  const generation = set.status.observedGeneration;
  if (store.historyOf(uid)?.generation === generation) return;
  const read = async ({ apps }: TypedClients) => {
    const { spec } = await (set.kind === 'StatefulSet'
      ? apps.readNamespacedStatefulSet({ namespace, name })
      : apps.readNamespacedDaemonSet({ namespace, name }));
    const labelSelector = selectorText(spec?.selector.matchLabels);
    return apps.listNamespacedControllerRevision({ namespace, labelSelector, limit: 500 });
  };
  const list = await reads.request(name, (clients) => read(clients).catch(ifForbidden({ items: [] })));
  if (!list) return;
  const own = list.items.filter(({ metadata }) =>
    metadata?.ownerReferences?.some((owner) => owner.uid === uid),
  );
  const revisions = own.map(({ revision, metadata }) => {
    const created = time(metadata?.creationTimestamp);
    const at = lastRevisionWrite(metadata);
    return { number: revision, at, isReused: at > (created ?? at) };
  });
  const newestFirst = own.toSorted((a, b) => b.revision - a.revision);
  const [last, before] = newestFirst;
  const lastChange = last && before ? changedFields(before.data, last.data) : [];
  const changesSince = newestFirst.map(({ metadata, data }) => ({
    name: metadata?.name ?? '',
    fields: changedFields(data, last?.data).filter((field) => !field.endsWith(RESTARTED_AT)),
    introduced: introducedSettings(podSpecIn(data), podSpecIn(last?.data)),
  }));
  const hash = last?.metadata?.labels?.['controller-revision-hash'];
  store.setHistory(set, { generation, hash, revisions, lastChange, changesSince });
}

function podSpecIn(revisionData: unknown): Json<V1PodSpec> {
  return (revisionData as Json<V1StatefulSet> | undefined)?.spec?.template?.spec ?? {};
}

/** With OrderedReady, the controller deletes an outdated pod only while all pods are ready. */
export async function hasReplacedReadyPod(reads: Reads, { meta }: Pod): Promise<boolean> {
  const set = reads.session.store.set(meta.owner?.uid ?? '');
  if (set?.kind !== 'StatefulSet' || set.podManagementPolicy === 'Parallel') return false;
  const changed = set.templateWrite?.at;
  if (!changed || set.status.ready > 0 || set.status.currentRevision === set.status.updateRevision)
    return false;
  const deletions = `involvedObject.uid=${set.meta.uid},reason=SuccessfulDelete`;
  const events = await reads.events(meta.namespace, deletions);
  return (events ?? [])
    .map(trimWarning)
    .some(({ last, message }) => last >= changed && message.includes(` ${meta.name} `));
}
