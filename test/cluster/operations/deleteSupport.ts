import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation, OperationOf } from '../../../src/operations/operation.ts';
import { claimsIn } from '../../support/fakeResizer.ts';
import { RecordingProxy } from '../../support/recordingProxy.ts';
import { TestWorker } from '../../support/worker.ts';
import { targetOf } from '../support.ts';
import type { ManifestObject } from '../../../src/kube/api/types.ts';

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly [field: string]: unknown;
}

export function written(object: Manifest): ManifestObject {
  const { apiVersion, kind, metadata } = object;
  const { name, namespace } = metadata;
  return { text: JSON.stringify(object), apiVersion, kind, name, namespace };
}

export function deleting(
  namespace: string,
  objects: readonly Manifest[],
  keep: OperationOf<'delete'>['keep'] = 'nothing',
): Operation {
  return { type: 'delete', objects: objects.map(written), namespace, keep };
}

/**
 * Converts an API path to a label such as `StatefulSet shop/db`. Derives the kind from the plural in the
 * path.
 */
export function labelOf(path: string): string {
  const match = /^\/apis?\/(?:[^/]+\/)?v[^/]+\/(?:namespaces\/([^/]+)\/)?([^/]+)\/([^/]+)$/.exec(path);
  if (!match) return path;
  const [, namespace, plural = '', name = ''] = match;
  const kind = KINDS[plural] ?? plural;
  return namespace === undefined ? `${kind} ${name}` : `${kind} ${namespace}/${name}`;
}

const KINDS: Readonly<Record<string, string>> = {
  statefulsets: 'StatefulSet',
  deployments: 'Deployment',
  daemonsets: 'DaemonSet',
  pods: 'Pod',
  nodes: 'Node',
  services: 'Service',
  configmaps: 'ConfigMap',
  persistentvolumeclaims: 'PersistentVolumeClaim',
  persistentvolumes: 'PersistentVolume',
  namespaces: 'Namespace',
  customresourcedefinitions: 'CustomResourceDefinition',
  gadgets: 'Gadget',
};

export class RecordedWorker implements AsyncDisposable {
  readonly proxy: RecordingProxy;
  readonly worker: TestWorker;

  constructor(proxy: RecordingProxy, worker: TestWorker) {
    this.proxy = proxy;
    this.worker = worker;
  }

  /** Starts the worker behind a recording proxy. `namespace` is the default namespace. */
  static async start(cluster: Cluster, namespace: string): Promise<RecordedWorker> {
    const proxy = new RecordingProxy(await targetOf(cluster.kubeconfig));
    const kubeconfig = await proxy.start(namespace);
    return new RecordedWorker(proxy, new TestWorker({ kubeconfig: [kubeconfig] }));
  }

  /** Returns the write requests sent since the previous call, such as `DELETE StatefulSet shop/db`. */
  changes(): readonly string[] {
    return this.proxy.changes
      .splice(0)
      .filter(({ method }) => method !== 'POST')
      .map(({ method, path }) => `${method} ${labelOf(path)}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.worker.dispose();
    await this.proxy[Symbol.asyncDispose]();
  }
}

export interface SetOptions {
  readonly namespace?: string;
  readonly replicas?: number;
  readonly templates?: readonly string[];
  readonly whenDeleted?: 'Delete' | 'Retain';
  /** The name of a standalone claim to mount in addition to the claim templates. */
  readonly mounts?: string;
  readonly ephemeral?: boolean;
}

const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };

export function statefulSet(name: string, options: SetOptions = {}): Manifest {
  const {
    namespace,
    replicas = 1,
    templates = ['data'],
    whenDeleted = 'Retain',
    mounts,
    ephemeral,
  } = options;
  return workload('StatefulSet', name, {
    namespace,
    spec: {
      replicas,
      serviceName: name,
      podManagementPolicy: 'Parallel',
      persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled: 'Retain' },
      volumeClaimTemplates: templates.map((template) => ({ metadata: { name: template }, spec: claimSpec })),
    },
    podSpec: {
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'main', image: 'main' }],
      volumes: [
        ...(mounts === undefined ? [] : [{ name: 'extra', persistentVolumeClaim: { claimName: mounts } }]),
        ...(ephemeral ? [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }] : []),
      ],
    },
  });
}

export function claim(name: string, namespace?: string, more: object = {}): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, ...(namespace === undefined ? {} : { namespace }), ...more },
    spec: claimSpec,
  };
}

/**
 * Waits until all claims in a namespace are bound. Only then does their deletion lose data, so an earlier
 * plan would change.
 */
export async function untilBound(cluster: Cluster, namespace: string): Promise<void> {
  await eventually('the claims are bound', async () =>
    (await claimsIn(cluster, namespace)).every(({ status }) => status.phase === 'Bound'),
  );
}

export function volume(name: string): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: {
      capacity: { storage: '1Mi' },
      accessModes: ['ReadWriteOnce'],
      persistentVolumeReclaimPolicy: 'Retain',
      storageClassName: 'none-of-these',
      hostPath: { path: `/tmp/${name}` },
    },
  };
}

export const simple = (kind: 'ConfigMap' | 'Namespace', name: string, namespace?: string): Manifest => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
});

export function service(name: string, namespace?: string): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
    spec: { clusterIP: 'None', ports: [{ port: 80 }] },
  };
}

/** Returns a CustomResourceDefinition for the kind Gadget. */
export function definition(group: string): Manifest {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `gadgets.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural: 'gadgets', singular: 'gadget', kind: 'Gadget', listKind: 'GadgetList' },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
        },
      ],
    },
  };
}

export function gadget(group: string, name: string, namespace?: string): Manifest {
  return {
    apiVersion: `${group}/v1`,
    kind: 'Gadget',
    metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
  };
}
