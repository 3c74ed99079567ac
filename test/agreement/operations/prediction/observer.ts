import type {
  V1DaemonSet,
  V1OwnerReference,
  V1PersistentVolume,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodDisruptionBudget,
  V1StatefulSet,
} from '@kubernetes/client-node';
import type { Cluster } from '../../../../dev/cluster/cluster.ts';
import type { Json } from '../../../../src/kube/api/types.ts';

// What really happens in the cluster. Nothing here uses the code under test.

export type Live = {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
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
    Json<V1PodDisruptionBudget>,
  'spec' | 'status'
>;

const paths = [
  ...[
    'namespaces',
    'pods',
    'persistentvolumeclaims',
    'persistentvolumes',
    'secrets',
    'configmaps',
    'services',
  ].map((one) => `/api/v1/${one}`),
  ...['statefulsets', 'daemonsets', 'controllerrevisions'].map((one) => `/apis/apps/v1/${one}`),
  '/apis/policy/v1/poddisruptionbudgets',
  '/apis/rbac.authorization.k8s.io/v1/clusterroles',
];

export function isReady({ metadata, status }: Live): boolean {
  return (
    !metadata.deletionTimestamp &&
    status?.conditions?.some((c) => c.type === 'Ready' && c.status === 'True') === true
  );
}

/** The objects of one namespace, with its volumes and the cluster-scoped objects that have its name. */
export class View {
  readonly objects = new Map<string, Live>();
  changedAt = Date.now();
  onPod: (pod: Live) => void = () => undefined;
  onClaimGone: () => void = () => undefined;
  onChange: (object: Live) => void = () => undefined;

  all(kind: string): readonly Live[] {
    return [...this.objects.values()]
      .filter((one) => one.kind === kind)
      .sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
  }

  named(kind: string, name: string): Live | undefined {
    return this.all(kind).find(({ metadata }) => metadata.name === name);
  }
}

/** Watches all objects, and passes each change to the view of its namespace. */
export class Observer implements Disposable {
  readonly views = new Map<string, View>();
  readonly #abort = new AbortController();

  constructor({ api }: Cluster) {
    const { signal } = this.#abort;
    for (const path of paths) {
      api
        .watch<Live>(`${path}?watch=1`, (type, object) => this.#see(type, object), signal)
        .catch((error: unknown) => {
          if (!signal.aborted) throw error;
        });
    }
  }

  #see(type: string, object: Live): void {
    const { namespace, name, uid } = object.metadata;
    const view = this.views.get(namespace ?? object.spec?.claimRef?.namespace ?? name);
    if (!view) return;
    if (type === 'DELETED') view.objects.delete(uid);
    else view.objects.set(uid, object);
    view.changedAt = Date.now();
    if (object.kind === 'Pod' && type !== 'DELETED') view.onPod(object);
    if (object.kind === 'PersistentVolumeClaim' && type === 'DELETED') view.onClaimGone();
    view.onChange(object);
  }

  [Symbol.dispose](): void {
    this.#abort.abort();
  }
}
