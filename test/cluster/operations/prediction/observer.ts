import { isDeepStrictEqual } from 'node:util';
import type {
  V1DaemonSet,
  V1OwnerReference,
  V1PersistentVolume,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodDisruptionBudget,
  V1ResourceQuota,
  V1StatefulSet,
} from '@kubernetes/client-node';
import type { Api } from '../../../../dev/cluster/api.ts';
import type { Cluster } from '../../../../dev/cluster/cluster.ts';
import type { Json } from '../../../../src/kube/api/types.ts';

// What really happens in the cluster. Nothing here uses the code under test.

export type Live = {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly generation?: number;
    readonly deletionTimestamp?: string;
    readonly deletionGracePeriodSeconds?: number;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly finalizers?: readonly string[];
    readonly ownerReferences?: readonly V1OwnerReference[];
  };
} & Pick<
  Json<V1Pod> &
    Json<V1StatefulSet> &
    Json<V1DaemonSet> &
    Json<V1PersistentVolume> &
    Json<V1PersistentVolumeClaim> &
    Json<V1PodDisruptionBudget> &
    Json<V1ResourceQuota>,
  'spec' | 'status'
>;

/** An event of the type Warning. */
export interface Warning {
  readonly metadata: { readonly namespace: string; readonly uid: string };
  readonly involvedObject: { readonly uid?: string };
  readonly reason: string;
  readonly message: string;
}

const namespaced = [
  ['/api/v1', 'pods'],
  ['/api/v1', 'persistentvolumeclaims'],
  ['/api/v1', 'secrets'],
  ['/api/v1', 'configmaps'],
  ['/api/v1', 'services'],
  ['/api/v1', 'resourcequotas'],
  ['/apis/apps/v1', 'statefulsets'],
  ['/apis/apps/v1', 'daemonsets'],
  ['/apis/apps/v1', 'controllerrevisions'],
  ['/apis/policy/v1', 'poddisruptionbudgets'],
] as const;

const clusterScoped = [
  ['/api/v1', 'namespaces'],
  ['/api/v1', 'persistentvolumes'],
  ['/apis/rbac.authorization.k8s.io/v1', 'clusterroles'],
] as const;

function viewNameOf({ metadata, spec }: Live): string {
  return metadata.namespace ?? spec?.claimRef?.namespace ?? metadata.name;
}

export function isReady({ metadata, status }: Live): boolean {
  return (
    !metadata.deletionTimestamp &&
    status?.conditions?.some((c) => c.type === 'Ready' && c.status === 'True') === true
  );
}

/** The objects of one namespace, with its volumes and the cluster-scoped objects that have its name. */
export class View {
  readonly objects = new Map<string, Live>();
  /** By UID. */
  readonly warnings = new Map<string, Warning>();
  onPod: (pod: Live) => void = () => undefined;
  onClaimGone: () => void = () => undefined;
  onQuotaUsage: () => void = () => undefined;
  onChange: (object: Live) => void = () => undefined;

  all(kind: string): readonly Live[] {
    return [...this.objects.values()]
      .filter((one) => one.kind === kind)
      .sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
  }

  named(kind: string, name: string): Live | undefined {
    return this.all(kind).find(({ metadata }) => metadata.name === name);
  }

  warningsOf(object: Live | undefined): readonly Warning[] {
    return [...this.warnings.values()].filter((one) => one.involvedObject.uid === object?.metadata.uid);
  }
}

/** Watches all objects, and passes each change to the view of its namespace. */
export class Observer implements Disposable {
  readonly views = new Map<string, View>();
  readonly #api: Api;
  readonly #abort = new AbortController();

  constructor({ api }: Cluster) {
    this.#api = api;
    for (const [group, resource] of [...namespaced, ...clusterScoped])
      this.#watch<Live>(`${group}/${resource}?watch=1`, (type, object) => this.#see(type, object));
    this.#watch<Warning>('/api/v1/events?watch=1&fieldSelector=type=Warning', (_type, warning) => {
      this.views.get(warning.metadata.namespace)?.warnings.set(warning.metadata.uid, warning);
    });
  }

  #watch<T>(path: string, onEvent: (type: string, object: T) => void): void {
    const { signal } = this.#abort;
    // By default, the server ends a watch after 30 to 60 minutes.
    this.#api.watch(`${path}&timeoutSeconds=86400`, onEvent, signal).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }

  /** Returns the objects of a view as the server has them now. The view itself can be behind. */
  async read(namespace: string): Promise<readonly Live[]> {
    const paths = [
      ...namespaced.map(([group, resource]) => `${group}/namespaces/${namespace}/${resource}`),
      ...clusterScoped.map(([group, resource]) => {
        const query = resource === 'persistentvolumes' ? '' : `?fieldSelector=metadata.name=${namespace}`;
        return `${group}/${resource}${query}`;
      }),
    ];
    const lists = await Promise.all(paths.map((path) => this.#api.get<{ items: readonly Live[] }>(path)));
    return lists.flatMap(({ items }) => items).filter((object) => viewNameOf(object) === namespace);
  }

  #see(type: string, object: Live): void {
    const { uid } = object.metadata;
    const view = this.views.get(viewNameOf(object));
    if (!view) return;
    const usage = view.objects.get(uid)?.status?.used;
    if (type === 'DELETED') view.objects.delete(uid);
    else view.objects.set(uid, object);
    if (object.kind === 'Pod' && type !== 'DELETED') view.onPod(object);
    if (object.kind === 'PersistentVolumeClaim' && type === 'DELETED') view.onClaimGone();
    if (!isDeepStrictEqual(usage, object.status?.used)) view.onQuotaUsage();
    view.onChange(object);
  }

  [Symbol.dispose](): void {
    this.#abort.abort();
  }
}
