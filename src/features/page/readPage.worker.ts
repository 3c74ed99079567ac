import type { V1ControllerRevision, V1Node, V1Pod, V1Service } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { formatJsonLine } from '../../base/jsonLine.ts';
import { visible, visibleLine, withoutControls } from '../../base/visible.ts';
import { apiPath, podPath } from '../../kube/api/paths.ts';
import { getObject } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { crashedContainer } from '../../state/causes/containerReasons.ts';
import type { Pod } from '../../state/objects/objects.ts';
import type { NodeMemberRow, NodePodRow, OrdinalRow } from '../../views/rows/rows.ts';
import { join } from '../../views/text/rowText.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import type { RowService } from '../../views/rowService.worker.ts';
import type { Session } from '../../state/session/session.ts';
import type { Fact, MemberDetails, Timeline } from './page.ts';
import { containerFact, dnsNames, fact, volumeLines } from './podDetails.ts';
import type { Read, Reads } from './reads.worker.ts';
import { versionLabels } from './versions.ts';

// The parts of a page that need objects which aren't watched. None of them reads a Secret.

export interface PageSources {
  readonly session: Session;
  readonly service: RowService;
  readonly sources: RowSources;
  readonly reads: Reads;
}

export type PodRow = OrdinalRow | NodeMemberRow | NodePodRow;

/** The maximum number of events or Services that a request returns. */
const MAX_OBJECTS = 500;
const LOG_QUERY = { tailLines: 12, limitBytes: 64 * 1024 };
/** How long (ms) Services are current. */
const SLOW_INTERVAL = 60_000;

/** Reads the first page of a list. */
export async function list<T>(
  client: Session['client'],
  request: {
    readonly path: string;
    readonly query?: Readonly<Record<string, string>>;
    readonly signal: AbortSignal;
  },
): Promise<{ readonly items: readonly Json<T>[]; readonly isCut: boolean }> {
  const { items = [], metadata } = await client.json<{ items?: Json<T>[]; metadata?: { continue?: string } }>(
    {
      ...request,
      query: { ...request.query, limit: MAX_OBJECTS },
    },
  );
  return { items, isCut: Boolean(metadata?.continue) };
}

function get<T>(path: string, { session, reads }: PageSources): Read<T | undefined> {
  return reads.get(path, (signal) => getObject<T>(session.client, path, signal));
}

/** Returns the image tags of the revisions that these rows have, or had in these timelines. */
export function readVersions(
  rows: readonly PodRow[],
  timelines: readonly Timeline[],
  from: PageSources,
): Readonly<Record<string, string>> {
  const pods = rows.flatMap(({ pod }) => from.sources.view.pod(pod?.ref.uid ?? '') ?? []);
  const owners = Map.groupBy(pods, ({ meta }) => meta.owner?.uid);
  const earlier = timelines.flatMap(({ phases }) => phases.flatMap(({ revision }) => revision ?? []));
  const namespace = rows[0]?.set?.namespace ?? '';
  const labels = (owners.size > 0 ? [...owners.values()] : [[]]).map((own: readonly Pod[]) => {
    const revisions = new Set([...own.map(({ revision }) => revision), ...earlier].filter(Boolean));
    const template = from.sources.view.set(own[0]?.meta.owner?.uid ?? rows[0]?.set?.uid ?? '');
    const images = [...revisions].map((revision) => {
      const pod = own.find((one) => one.revision === revision);
      const all = readImages(namespace, revision, pod, from);
      // A pod can also have injected containers.
      return [
        revision,
        all && (template?.containers.map((name) => all.get(name) ?? '') ?? [...all.values()]),
      ] as const;
    });
    return Object.entries(versionLabels(new Map(images)));
  });
  return Object.fromEntries(labels.flat().map(([revision, label]) => [revision, visible(label)]));
}

/**
 * Returns the images of a revision by container. Prefers a pod to the ControllerRevision, because more users may read pods. The revision
 * label of a StatefulSet's pod is the name of that object.
 */
function readImages(
  namespace: string,
  revision: string,
  pod: Pod | undefined,
  { session: { client }, reads }: PageSources,
): ReadonlyMap<string, string> | undefined {
  const read = async (signal: AbortSignal) => {
    const path = pod
      ? apiPath('v1', 'pods', pod.meta)
      : apiPath('apps/v1', 'controllerrevisions', { namespace, name: revision });
    const raw = await getObject<Json<V1Pod> & Pick<V1ControllerRevision, 'data'>>(client, path, signal);
    // The pod may have been replaced in the meantime.
    if (pod && raw?.metadata?.uid !== pod.meta.uid) throw new UserError({ code: 'not-found', message: path });
    const stored = raw?.data as { spec?: { template?: Json<V1Pod> } } | undefined;
    const { containers } = (stored?.spec?.template ?? raw)?.spec ?? {};
    return containers && new Map(containers.map(({ name = '', image = '' }) => [name, image]));
  };
  return reads.get(`images ${pod?.meta.namespace ?? namespace}/${revision}`, read, Infinity).value;
}

/** Returns the conditions of a node that indicate a problem, such as `DiskPressure`. */
export function readConditions(name: string, from: PageSources): readonly string[] {
  const { value, problem = '' } = get<Json<V1Node>>(apiPath('v1', 'nodes', { name }), from);
  const active = value?.status?.conditions?.filter(
    ({ type, status }) => type !== 'Ready' && status === 'True',
  );
  return [...(active ?? []).map(({ type, message }) => join(type, message)), problem];
}

/** Describes the containers, addresses and volumes of a pod, and its last crash. */
export function readPod(pod: Pod, from: PageSources): Pick<MemberDetails, 'facts' | 'log'> {
  const { session, service, sources, reads } = from;
  const { value, problem } = get<Json<V1Pod>>(apiPath('v1', 'pods', pod.meta), from);
  const raw = value?.metadata?.uid === pod.meta.uid ? value : {};
  const path = apiPath('v1', 'services', { namespace: pod.meta.namespace });
  const services = reads.get(
    path,
    (signal) => list<V1Service>(session.client, { path, signal }),
    SLOW_INTERVAL,
  );
  const specs = [...(raw.spec?.containers ?? []), ...(raw.spec?.initContainers ?? [])];
  const usage = service.polls.usage.ofContainers(pod.meta.uid);
  const facts = [
    ...pod.containers.flatMap((one) => {
      const spec = specs.find(({ name }) => name === one.name);
      return containerFact(one, spec, usage.get(one.name), sources.now);
    }),
    ...fact(l10n.t('DNS names'), ...dnsNames(raw, services.value?.items ?? []), services.problem),
    ...fact(l10n.t('IP addresses'), raw.status?.podIPs?.map(({ ip }) => ip).join(', '), problem),
    ...fact(l10n.t('Volumes'), ...volumeLines(raw)),
  ];
  const log = readCrashLog(pod, from);
  return { facts: [...facts, ...fact(l10n.t('Log'), log.problem)], log: log.value };
}

function readCrashLog(pod: Pod, { session, sources, reads }: PageSources): Read<Fact | undefined> {
  const { meta } = pod;
  const container = crashedContainer(pod, sources.now);
  if (!container) return {};
  const { name, state, restarts } = container;
  // A container that waits for its restart still has the log of its last run.
  const query = { container: name, previous: state === 'running', ...LOG_QUERY };
  const read = async (signal: AbortSignal): Promise<Fact | undefined> => {
    const text = await session.client.text({ path: podPath(meta, 'log'), query, signal });
    // The kubelet answers with this text if the container was removed.
    if (text.startsWith('unable to retrieve container logs'))
      throw new UserError({ code: 'not-found', message: text });
    const lines = text.trimEnd().split('\n').slice(-LOG_QUERY.tailLines);
    if (lines.join('') === '') return undefined;
    return {
      label: visibleLine(l10n.t('Last log lines of {0} before it exited', name)),
      lines: lines.map((line) => visibleLine(formatJsonLine(withoutControls(line)).replaceAll('\t', '  '))),
    };
  };
  // The log of a run that has ended doesn't change.
  return reads.get(`log ${meta.uid}/${name}/${restarts}/${state}`, read, Infinity);
}
