import type { V1ListMeta, V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { visible } from '../../base/visible.ts';
import { listAll, METADATA_LIST } from '../../kube/api/list.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { getObject, ifExists, typedClients } from '../../kube/api/typedClients.ts';
import type { Json, RawObject } from '../../kube/api/types.ts';
import { namesText, qualifiedName } from '../../plans/model/changeText.ts';
import type { Named } from '../../plans/model/refs.ts';
import { realContainers } from '../../plans/steps/helpers/podContainers.ts';
import type { Pod } from '../../state/objects/objects.ts';
import { isMirrorPod } from '../../state/objects/podStatus.ts';
import type { Session } from '../../state/session/session.ts';
import { readSurroundings, type Surroundings } from '../../state/session/setFindings.ts';
import type { PodRow } from '../../views/rows/rows.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import type { RowService } from '../../views/rowService.worker.ts';
import { join } from '../../views/text/rowText.ts';
import type { Fact, Timeline } from './page.ts';
import { containerFact, dnsNames, fact, volumeLines } from './podDetails.ts';
import type { Reads } from './reads.worker.ts';
import { versionLabels } from './versions.ts';

// The parts of a page that need objects which aren't watched. None of them reads a Secret.

export interface PageSources {
  readonly session: Session;
  /** The short name of the session's context. */
  readonly contextLabel: string;
  readonly service: RowService;
  readonly sources: RowSources;
  readonly reads: Reads;
}

/** The maximum number of events that a request returns. */
const MAX_OBJECTS = 500;
/** How long (ms) Services and budgets are current. */
const SLOW_INTERVAL = 30_000;

/** Calls a generated client's list method for the first page. */
export async function firstPage<T>(
  list: (page: { limit: number }) => Promise<{ items?: readonly T[]; metadata?: V1ListMeta }>,
): Promise<{ readonly items: readonly T[]; readonly isCut: boolean }> {
  const { items = [], metadata } = await list({ limit: MAX_OBJECTS });
  return { items, isCut: Boolean(metadata?._continue) };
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
    // A pod can also have injected containers.
    const names = template && [...new Set([template.mainContainer, ...template.containers])];
    const images = [...revisions].map((revision) => {
      const pod = own.find((candidate) => candidate.revision === revision);
      const all = readImages(namespace, revision, pod, from);
      return [revision, all && (names?.map((name) => all.get(name) ?? '') ?? [...all.values()])] as const;
    });
    return Object.entries(versionLabels(new Map(images)));
  });
  return Object.fromEntries(labels.flat().map(([revision, label]) => [revision, visible(label)]));
}

/**
 * Returns the images of a revision by container. Prefers a pod to the ControllerRevision, because more users
 * may read pods. The revision label of a StatefulSet's pod is the name of that object.
 */
function readImages(
  namespace: string,
  revision: string,
  pod: Pod | undefined,
  { session: { client }, reads }: PageSources,
): ReadonlyMap<string, string> | undefined {
  const read = async (signal: AbortSignal) => {
    const { apps, core } = await typedClients(client, { signal });
    let source: Json<V1Pod> | undefined;
    if (pod) {
      const { name, uid } = pod.meta;
      source = await ifExists(core.readNamespacedPod({ namespace: pod.meta.namespace, name }));
      // The pod may have been replaced in the meantime.
      if (source?.metadata?.uid !== uid) throw new UserError({ code: 'not-found', message: name });
    } else {
      const stored = await ifExists(apps.readNamespacedControllerRevision({ namespace, name: revision }));
      source = (stored?.data as { spec?: { template?: Json<V1Pod> } } | undefined)?.spec?.template;
    }
    const containers = source && realContainers(source);
    return containers && new Map(containers.map(({ name = '', image = '' }) => [name, image]));
  };
  return reads.get(`images ${pod?.meta.namespace ?? namespace}/${revision}`, read, Infinity).value;
}

/** Describes a node's versions, and its conditions that indicate a problem, such as `DiskPressure`. */
export function readNode(name: string, from: PageSources): readonly Fact[] {
  const read = async (signal: AbortSignal) => {
    const { core } = await typedClients(from.session.client, { signal });
    return ifExists(core.readNode({ name }));
  };
  const { value, problem = '' } = from.reads.get(`node ${name}`, read);
  const { conditions = [], nodeInfo } = value?.status ?? {};
  const active = conditions.filter(({ type, status }) => type !== 'Ready' && status === 'True');
  return [
    ...fact(l10n.t('Conditions'), ...active.map(({ type, message }) => join(type, message)), problem),
    ...fact(l10n.t('Kernel'), nodeInfo?.kernelVersion),
    ...fact(l10n.t('Kubelet'), nodeInfo?.kubeletVersion),
  ];
}

/** Says whether a cordoned node has only pods of DaemonSets and static pods. */
export function readDrainState(
  name: string,
  { session: { client }, reads }: PageSources,
): string | undefined {
  const trim = (raw: unknown): Named | undefined => {
    const { metadata = {} } = raw as RawObject;
    const isDaemon = metadata.ownerReferences?.some(
      ({ kind, controller }) => controller && kind === 'DaemonSet',
    );
    return isDaemon || isMirrorPod(metadata)
      ? undefined
      : { namespace: metadata.namespace, name: metadata.name ?? '' };
  };
  const query = { fieldSelector: `spec.nodeName=${name}` };
  const { value, problem } = reads.get(`pods on ${name}`, (signal) =>
    listAll({ client, path: apiPath('v1', 'pods', {}), query, accept: METADATA_LIST, trim, signal }),
  );
  if (problem !== undefined || !value) return problem;
  return value.objects.length === 0
    ? l10n.t('Yes. Only pods of DaemonSets and static pods are left.')
    : l10n.t('No. Still on the node: {0}.', namesText(value.objects.map(qualifiedName)));
}

/** Returns the Services of a namespace, and the findings of its sets. Undefined until they have been read. */
export function readAround(namespace: string, { session, reads }: PageSources): Surroundings | undefined {
  const read = (signal: AbortSignal) => readSurroundings(session, namespace, signal);
  return reads.get(`surroundings ${namespace}`, read, SLOW_INTERVAL).value;
}

/** Describes the containers, addresses and volumes of a pod. */
export function readPod(pod: Pod, from: PageSources): readonly Fact[] {
  const { session, service, sources, reads } = from;
  // The generated client would drop the types of volumes that it doesn't know.
  const path = apiPath('v1', 'pods', pod.meta);
  const { value, problem } = reads.get(path, (signal) =>
    getObject<Json<V1Pod>>(session.client, path, signal),
  );
  const raw = value?.metadata?.uid === pod.meta.uid ? value : {};
  const { services = [] } = readAround(pod.meta.namespace, from) ?? {};
  const dnsLines = services instanceof UserError ? [services.message] : dnsNames(raw, services);
  const specs = [...(raw.spec?.containers ?? []), ...(raw.spec?.initContainers ?? [])];
  const usage = service.polls.usage.ofContainers(pod.meta.uid);
  return [
    ...pod.containers.flatMap((container) => {
      const spec = specs.find(({ name }) => name === container.name);
      return containerFact(container, spec, usage.get(container.name), sources.now);
    }),
    ...fact(l10n.t('DNS names'), ...dnsLines),
    ...fact(l10n.t('IP addresses'), raw.status?.podIPs?.map(({ ip }) => ip).join(', '), problem),
    ...fact(l10n.t('Volumes'), ...volumeLines(raw)),
  ];
}
