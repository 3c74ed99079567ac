import { compareNames } from '../../state/objects/names.ts';
import type { ContainerFacts } from '../../state/objects/objects.ts';
import type { NodeRow, Row } from '../../state/rows/rows.ts';
import type { Usage } from '../../state/objects/usage.ts';
import { trimPod, trimWarning } from '../../state/objects/trim.ts';

/** Items of one kind. `problem` is set if some or all of them can't be shown. */
export interface Part<T> {
  readonly items: readonly T[];
  readonly problem?: string;
}

type Resources = Readonly<Partial<Record<'requests' | 'limits', Readonly<Record<string, string>>>>>;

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

interface RawVolume {
  readonly name: string;
  readonly [source: string]: unknown;
}

interface RawContainer {
  readonly name: string;
  readonly image?: string;
  readonly resources?: Resources;
}

interface RawClaim {
  readonly metadata?: { readonly name?: string };
  readonly spec?: { readonly storageClassName?: string; readonly resources?: Resources };
}

interface RawPodSpec {
  readonly initContainers?: readonly RawContainer[];
  readonly containers?: readonly RawContainer[];
  readonly volumes?: readonly RawVolume[];
  readonly subdomain?: string;
  readonly hostname?: string;
}

interface RawObject {
  readonly kind?: string;
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
  readonly spec?: RawPodSpec & {
    readonly template?: RawObject;
    readonly volumeClaimTemplates?: readonly RawClaim[];
  };
  readonly status?: { readonly podIPs?: readonly { readonly ip: string }[] };
}

export function podIps(raw: unknown): readonly string[] {
  return (raw as RawObject).status?.podIPs?.map(({ ip }) => ip) ?? [];
}

/** Returns the containers of a pod, or those of a set's pod template. Init containers come last. */
export function containerDetails(raw: unknown): readonly ContainerDetails[] {
  const object = raw as RawObject;
  const { containers = [], initContainers = [] } = podOf(object).spec ?? {};
  const facts = object.kind === 'Pod' ? trimPod(raw).containers : [];
  return [...containers, ...initContainers].map(({ name, image = '', resources }) => {
    const found = facts.find((one) => one.name === name);
    return { name, image, ...(resources ? { resources } : {}), ...(found ? { facts: found } : {}) };
  });
}

/**
 * Returns the volumes of a pod or set. Omits the claims of a pod because they have rows, and the service account token because every pod
 * has one.
 */
export function volumeDetails(raw: unknown): readonly VolumeDetails[] {
  const object = raw as RawObject;
  const templates = (object.spec?.volumeClaimTemplates ?? []).map(({ metadata, spec }) => ({
    name: metadata?.name ?? '',
    source: 'volumeClaimTemplate',
    from: [spec?.resources?.requests?.['storage'], spec?.storageClassName].filter(Boolean).join(' · '),
  }));
  const volumes = (podOf(object).spec?.volumes ?? []).flatMap(({ name, ...sources }) => {
    const [source = '', value] = Object.entries(sources)[0] ?? [];
    const hasRow = source === 'persistentVolumeClaim' && object.kind === 'Pod';
    if (hasRow || name.startsWith('kube-api-access-')) return [];
    const from = (value ?? {}) as Readonly<Record<string, unknown>>;
    const named = ['name', 'secretName', 'claimName', 'path', 'driver', 'server'].map((field) => from[field]);
    return [{ name, source, from: String(named.find((one) => typeof one === 'string') ?? '') }];
  });
  return [...templates, ...volumes];
}

interface RawNode {
  readonly metadata?: { readonly creationTimestamp?: string };
  readonly status?: {
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly message?: string;
      readonly lastTransitionTime?: string | null;
    }[];
  };
}

/** Returns a node's creation time and conditions. `Ready` comes first. Others, such as `DiskPressure`, are included only if true. */
export function nodeDetails(raw: unknown): Pick<Details, 'created' | 'conditions'> {
  const node = raw as RawNode;
  const all = node.status?.conditions ?? [];
  const conditions = [
    ...all.filter(({ type }) => type === 'Ready'),
    ...all.filter(({ type, status }) => type !== 'Ready' && status === 'True'),
  ].map(({ type, status, reason = '', message = reason, lastTransitionTime }) => ({
    type,
    status,
    message,
    ...(lastTransitionTime ? { since: Date.parse(lastTransitionTime) } : {}),
  }));
  const created = node.metadata?.creationTimestamp;
  return { conditions, ...(created ? { created: Date.parse(created) } : {}) };
}

/** Merges identical events, newest first. `uid` distinguishes the current object from its predecessors. */
export function eventDetails(raws: readonly unknown[], uid = ''): readonly EventDetails[] {
  const merged = new Map<string, EventDetails>();
  for (const raw of raws) {
    const { type = 'Normal' } = raw as { readonly type?: string };
    const { reason, message, count, last, involved } = trimWarning(raw);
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

interface RawService {
  readonly metadata?: { readonly name?: string; readonly namespace?: string };
  readonly spec?: {
    readonly clusterIP?: string;
    readonly selector?: Readonly<Record<string, string>> | null;
  };
}

/** Returns the DNS names of a pod, or those of a set's pods. */
export function dnsNames(raw: unknown, services: readonly unknown[]): readonly string[] {
  const { metadata, spec } = podOf(raw as RawObject);
  const labels = metadata?.labels ?? {};
  return (services as readonly RawService[])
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

function podOf(object: RawObject): RawObject {
  return object.spec?.template ?? object;
}
