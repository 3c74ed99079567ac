import { compareNames } from './names.ts';
import type { ContainerFacts } from './objects.ts';
import type { NodeRow, Row } from './rows.ts';
import type { Usage } from './usage.ts';
import { trimPod, trimWarning } from './trim.ts';

/** Items of one kind. `problem` is set if they can't be shown. */
export interface Part<T> {
  readonly items: readonly T[];
  readonly problem?: string;
}

export interface ContainerDetails {
  readonly name: string;
  readonly image: string;
  /** The container's status. Absent for containers in a pod template. */
  readonly facts?: ContainerFacts;
  readonly usage?: Usage;
}

/** A volume that isn't a claim. */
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
}

export interface Details {
  /** The object's row, or null if the object no longer exists. */
  readonly row: Row | null;
  /** The claims of a pod, or the pods of a set. */
  readonly children: readonly Row[];
  readonly containers: readonly ContainerDetails[];
  readonly volumes: readonly VolumeDetails[];
  readonly node?: NodeRow;
  readonly events: Part<EventDetails>;
  readonly dnsNames: Part<string>;
  /** Ages are relative to this time (ms since 1970). */
  readonly now: number;
}

interface RawVolume {
  readonly name: string;
  readonly [source: string]: unknown;
}

interface RawPodSpec {
  readonly initContainers?: readonly { readonly name: string; readonly image?: string }[];
  readonly containers?: readonly { readonly name: string; readonly image?: string }[];
  readonly volumes?: readonly RawVolume[];
  readonly subdomain?: string;
  readonly hostname?: string;
}

interface RawObject {
  readonly kind?: string;
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
  readonly spec?: RawPodSpec & { readonly template?: RawObject };
}

/** Returns the containers of a pod, or those of a set's pod template. Init containers come last. */
export function containerDetails(raw: unknown): readonly ContainerDetails[] {
  const object = raw as RawObject;
  const { containers = [], initContainers = [] } = podOf(object).spec ?? {};
  const facts = object.kind === 'Pod' ? trimPod(raw).containers : [];
  return [...containers, ...initContainers].map(({ name, image = '' }) => {
    const found = facts.find((one) => one.name === name);
    return { name, image, ...(found ? { facts: found } : {}) };
  });
}

/** Returns a pod's volumes. Omits claims, and omits the service account token because every pod has one. */
export function volumeDetails(raw: unknown): readonly VolumeDetails[] {
  const volumes = podOf(raw as RawObject).spec?.volumes ?? [];
  return volumes.flatMap(({ name, ...sources }) => {
    const [source = '', value] = Object.entries(sources)[0] ?? [];
    if (source === 'persistentVolumeClaim' || name.startsWith('kube-api-access-')) return [];
    const from = (value ?? {}) as Readonly<Record<string, unknown>>;
    const named = ['name', 'secretName', 'path', 'driver', 'server'].map((field) => from[field]);
    return [{ name, source, from: String(named.find((one) => typeof one === 'string') ?? '') }];
  });
}

export function eventDetails(raws: readonly unknown[]): readonly EventDetails[] {
  const merged = new Map<string, EventDetails>();
  for (const raw of raws) {
    const { type = 'Normal' } = raw as { readonly type?: string };
    const { reason, message, count, last } = trimWarning(raw);
    const key = [type, reason, message].join('\0');
    const known = merged.get(key);
    merged.set(key, {
      type,
      reason,
      message,
      count: count + (known?.count ?? 0),
      last: Math.max(last, known?.last ?? 0),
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
