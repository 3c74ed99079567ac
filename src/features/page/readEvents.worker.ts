import * as l10n from '@vscode/l10n';
import { visibleLine } from '../../base/visible.ts';
import { parseOrdinal } from '../../domain/names.ts';
import { typedClients } from '../../kube/api/typedClients.ts';
import { isResolved } from '../../state/causes/podReasons.ts';
import type { Node, SetObject, Warning } from '../../state/objects/objects.ts';
import { trimWarningMasking } from '../../state/objects/trim.ts';
import type { StoreView } from '../../state/store/storeView.ts';
import type { PodRow } from '../../views/rows/rows.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import { eventLines, type TypedEvent } from './events.ts';
import type { Page } from './page.ts';
import { firstPage, type PageSources } from './readPage.worker.ts';
import type { Read } from './reads.worker.ts';

const MAX_EVENTS = 30;
/** The interval (ms) between requests for the warnings of all pods in a namespace. */
const NAMESPACE_INTERVAL = 20_000;

interface Shown {
  readonly rows: readonly PodRow[];
  readonly selected: PodRow | undefined;
  readonly hasProblem: boolean;
}

/** Returns the events of a node and its selected pod, or the warnings of a set, its pods and its claims. */
export function readEvents(
  object: SetObject | Node,
  { rows, selected, hasProblem }: Shown,
  from: PageSources,
): Pick<Page, 'events' | 'eventNotes'> {
  const { view, now } = from.sources;
  const { name, namespace } = object.meta;
  // A node's failure is a normal event.
  const types = object.kind === 'Node' ? '' : ',type=Warning';
  const about = (kind: string, name: string): string =>
    `involvedObject.kind=${kind},involvedObject.name=${name}${types}`;
  // Events about nodes are in the namespace `default`.
  const own = listEvents(object, namespace || 'default', about(object.kind, name), from);
  const pod = selected?.pod?.ref;
  const ofPod: Events = pod ? listEvents(object, pod.namespace, about('Pod', pod.name), from) : {};
  const ofPods: Events =
    object.kind === 'Node'
      ? {}
      : listEvents(object, namespace, 'involvedObject.kind=Pod,type=Warning', from, NAMESPACE_INTERVAL);
  const reads = [own, ofPod, ofPods];
  const events = [
    // The warnings that explain a pod may be missing from a list that was cut.
    ...rows
      .flatMap(({ pod }) => view.warningsOf(pod?.ref.uid ?? ''))
      .map((warning) => ({ ...warning, type: 'warning' as const })),
    ...(ofPods.value?.items.filter(({ involved }) => isPodOf(object, involved, view)) ?? []),
    ...[own, ofPod].flatMap(({ value }) => value?.items ?? []),
  ].map((event) => withOutcome(event, object, hasProblem, from.sources));
  const lines = eventLines([...events, ...rows.flatMap((row) => claimEvents(row, view))], now);
  const notes = reads.map(({ problem = '' }) => visibleLine(problem)).filter(Boolean);
  if (lines.length > MAX_EVENTS || reads.some(({ value }) => value?.isCut))
    notes.push(l10n.t('There are more events. Use kubectl to see all of them.'));
  return {
    events: own.value || own.problem ? lines.slice(0, MAX_EVENTS) : undefined,
    eventNotes: [...new Set(notes)],
  };
}

/** Recognizes deleted pods by their names. The API server adds five characters to the name of a DaemonSet. */
function isPodOf(
  { kind, meta }: SetObject | Node,
  { name, uid }: Warning['involved'],
  view: StoreView,
): boolean {
  if (kind === 'StatefulSet') return parseOrdinal(meta.name, name) !== undefined;
  const pod = view.pod(uid);
  return pod ? pod.meta.owner?.uid === meta.uid : name.slice(0, -5) === `${meta.name}-`;
}

/** Marks the events of predecessors, and the warnings that no longer apply. */
function withOutcome(
  event: TypedEvent,
  { kind, meta }: SetObject | Node,
  hasProblem: boolean,
  { view, unlisted }: RowSources,
): TypedEvent {
  const { involved, type } = event;
  const pod = view.pod(involved.uid);
  const arePodsListed = !unlisted?.('pods', event.meta.namespace);
  const isOwn = involved.kind === kind;
  // The kubelet uses the name of its node as the UID.
  const isOfPredecessor = isOwn ? ![meta.uid, meta.name, ''].includes(involved.uid) : !pod && arePodsListed;
  // A node can be ready while it warns of something else, such as a full disk.
  const hasRecovered = isOwn
    ? kind !== 'Node' && arePodsListed && !hasProblem
    : pod && isResolved(event, pod);
  return {
    ...event,
    isOfPredecessor,
    type: type === 'warning' && (isOfPredecessor || hasRecovered) ? 'resolved' : type,
  };
}

/** Returns the warnings of a pod's claims. They are watched. */
function claimEvents({ pod }: PodRow, view: StoreView): readonly TypedEvent[] {
  const claims = pod?.claims?.flatMap((name) => view.claim(pod.ref.namespace, name) ?? []) ?? [];
  return claims.flatMap(({ meta, phase }) =>
    view.warningsOf(meta.uid).map((event) => {
      const isOver = phase === 'Bound' && event.reason === 'ProvisioningFailed';
      return { ...event, type: isOver ? 'resolved' : 'warning' };
    }),
  );
}

type Events = Read<{ readonly items: readonly TypedEvent[]; readonly isCut: boolean }>;

function listEvents(
  subject: SetObject | Node,
  namespace: string,
  fieldSelector: string,
  { session, reads }: PageSources,
  interval?: number,
): Events {
  // Events outlive their pod.
  const ofTemplate = subject.kind === 'Node' ? undefined : subject.credentials;
  const credentialsOf = (uid = '') => session.store.pod(uid)?.credentials ?? ofTemplate;
  const read = async (signal: AbortSignal) => {
    const { core } = await typedClients(session.client, { signal });
    const { items, isCut } = await firstPage((page) =>
      core.listNamespacedEvent({ namespace, fieldSelector, ...page }),
    );
    const typed = items.map((event): TypedEvent => ({
      ...trimWarningMasking(event, credentialsOf(event.involvedObject.uid)),
      type: event.type === 'Warning' ? 'warning' : 'normal',
    }));
    return { items: typed, isCut };
  };
  return reads.get(`events ${namespace} ${fieldSelector}`, read, interval);
}
