import type { CoreV1Event, V1Node, V1Pod, V1Service, V1StatefulSet } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { compareNames } from '../../state/objects/names.ts';
import type { ContainerFacts } from '../../state/objects/objects.ts';
import { time, trimPod, trimWarning } from '../../state/objects/trim.ts';
import type { NodeRow, Row } from '../../state/rows/rows.ts';
import type { Usage } from '../../state/objects/usage.ts';

/** Items of one kind. `problem` is set if some or all of them can't be shown. */
export interface Part<T> {
  readonly items: readonly T[];
  readonly problem?: string;
}

type Resources = Readonly<
  Partial<Record<'requests' | 'limits', Readonly<Record<string, string | undefined>>>>
>;

export interface ContainerDetails {
  readonly name: string;
  readonly image: string;
  readonly resources?: Resources;
  /** The container's status. Absent for containers in a pod template. */
  readonly facts?: ContainerFacts;
  readonly usage?: Usage;
}

/** A volume or a claim template. */
export interface VolumeDetails {
  readonly name: string;
  /** The field that defines the source, such as `configMap`. */
  readonly source: string;
  /** The object or path that the volume refers to. */
  readonly from: string;
}

/** Identical events, merged into one. */
export interface EventDetails {
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  /** When the event last occurred (ms since 1970). */
  readonly last: number;
  /** The object's name, if the event is about an earlier object with that name. */
  readonly predecessor?: string;
}

interface ConditionDetails {
  readonly type: string;
  readonly status: string;
  readonly message: string;
  /** When the status last changed (ms since 1970). */
  readonly since?: number;
}

export interface Details {
  /** The object's row, or null if the object no longer exists. */
  readonly row: Row | null;
  /** The claims of a pod, or the pods of a set or node. */
  readonly children: readonly Row[];
  readonly containers: readonly ContainerDetails[];
  readonly volumes: readonly VolumeDetails[];
  readonly ips?: readonly string[];
  readonly node?: NodeRow;
  /** The zone of a node, or of a pod's node. */
  readonly zone?: string;
  /** When a node was created (ms since 1970). */
  readonly created?: number;
  readonly conditions?: readonly ConditionDetails[];
  readonly events: Part<EventDetails>;
  readonly dnsNames: Part<string>;
  /** Ages are relative to this time (ms since 1970). */
  readonly now: number;
}

type PodOrSet = Json<V1Pod> & Json<V1StatefulSet>;

export function podIps(pod: Json<V1Pod>): readonly string[] {
  return pod.status?.podIPs?.flatMap(({ ip }) => ip ?? []) ?? [];
}

/** Returns the containers of a pod, or those of a set's pod template. Init containers come last. */
export function containerDetails(object: PodOrSet): readonly ContainerDetails[] {
  const { containers = [], initContainers = [] } = podOf(object).spec ?? {};
  const facts = object.kind === 'Pod' ? trimPod(object).containers : [];
  return [...containers, ...initContainers].map(({ name = '', image = '', resources }) => {
    const found = facts.find((one) => one.name === name);
    return { name, image, ...(resources ? { resources } : {}), ...(found ? { facts: found } : {}) };
  });
}

/**
 * Returns the volumes of a pod or set. Omits the claims of a pod because they have rows, and the service account token because every pod
 * has one.
 */
export function volumeDetails(object: PodOrSet): readonly VolumeDetails[] {
  const templates = (object.spec?.volumeClaimTemplates ?? []).map(({ metadata, spec }) => ({
    name: metadata?.name ?? '',
    source: 'volumeClaimTemplate',
    from: [spec?.resources?.requests?.['storage'], spec?.storageClassName].filter(Boolean).join(' · '),
  }));
  const volumes = (podOf(object).spec?.volumes ?? []).flatMap(({ name = '', ...sources }) => {
    const [source = '', value] = Object.entries(sources)[0] ?? [];
    const hasRow = source === 'persistentVolumeClaim' && object.kind === 'Pod';
    if (hasRow || name.startsWith('kube-api-access-')) return [];
    const from = (value ?? {}) as Readonly<Record<string, unknown>>;
    const named = ['name', 'secretName', 'claimName', 'path', 'driver', 'server'].map((field) => from[field]);
    return [{ name, source, from: String(named.find((one) => typeof one === 'string') ?? '') }];
  });
  return [...templates, ...volumes];
}

/** Returns a node's creation time and conditions. `Ready` comes first. Others, such as `DiskPressure`, are included only if true. */
export function nodeDetails(node: Json<V1Node>): Pick<Details, 'created' | 'conditions'> {
  const all = node.status?.conditions ?? [];
  const conditions = [
    ...all.filter(({ type }) => type === 'Ready'),
    ...all.filter(({ type, status }) => type !== 'Ready' && status === 'True'),
  ].map(({ type = '', status = '', reason = '', message = reason, lastTransitionTime }) => ({
    type,
    status,
    message,
    ...(lastTransitionTime ? { since: time(lastTransitionTime) } : {}),
  }));
  const created = node.metadata?.creationTimestamp;
  return { conditions, ...(created ? { created: time(created) } : {}) };
}

/** Merges identical events, newest first. `uid` distinguishes the current object from its predecessors. */
export function eventDetails(events: readonly Json<CoreV1Event>[], uid = ''): readonly EventDetails[] {
  const merged = new Map<string, EventDetails>();
  for (const event of events) {
    const { type = 'Normal' } = event;
    const { reason, message, count, last, involved } = trimWarning(event);
    // The kubelet uses the name of its node as the UID.
    const isCurrent = [uid, involved.name, ''].includes(involved.uid);
    const key = [type, reason, message, isCurrent].join('\0');
    const known = merged.get(key);
    merged.set(key, {
      type,
      reason,
      message,
      count: count + (known?.count ?? 0),
      last: Math.max(last, known?.last ?? 0),
      ...(isCurrent ? {} : { predecessor: involved.name }),
    });
  }
  return [...merged.values()].sort((a, b) => b.last - a.last);
}

/** Returns the DNS names of a pod, or those of a set's pods. */
export function dnsNames(object: PodOrSet, services: readonly Json<V1Service>[]): readonly string[] {
  const { metadata, spec } = podOf(object);
  const labels = metadata?.labels ?? {};
  return services
    .filter(({ spec: { selector } = {} }) => {
      const wanted = Object.entries(selector ?? {});
      return wanted.length > 0 && wanted.every(([key, value]) => labels[key] === value);
    })
    .flatMap(({ metadata: { name = '', namespace = '' } = {}, spec: { clusterIP } = {} }) => {
      const service = `${name}.${namespace}.svc`;
      const hasOwn = clusterIP === 'None' && spec?.hostname !== undefined && spec.subdomain === name;
      return hasOwn ? [`${spec.hostname}.${service}`, service] : [service];
    })
    .sort((a, b) => b.split('.').length - a.split('.').length || compareNames(a, b));
}

function podOf(object: PodOrSet): Json<V1Pod> {
  return object.spec?.template ?? object;
}
