import type { Cluster } from '../../dev/cluster/cluster.ts';

export interface Claim {
  readonly metadata: { readonly name: string; readonly uid: string };
  readonly spec: {
    readonly volumeName?: string;
    readonly resources: { readonly requests: { readonly storage: string } };
  };
  readonly status: { readonly phase: string; readonly capacity?: { readonly storage: string } };
}

export const expandableClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'expandable' },
  provisioner: 'kubernetes.io/host-path',
  allowVolumeExpansion: true,
};

export function claimsIn(cluster: Cluster, namespace: string): Promise<readonly Claim[]> {
  return cluster.list<Claim>('pvc', namespace);
}

/** Simulates a CSI driver that supports expansion. Gives each volume the size that its claim requests. */
export function fakeResizer(cluster: Cluster, namespace: string): AsyncDisposable {
  let isRunning = true;
  const run = async (): Promise<void> => {
    while (isRunning) {
      for (const { metadata, spec, status } of await claimsIn(cluster, namespace)) {
        const { storage } = spec.resources.requests;
        if (status.phase !== 'Bound' || status.capacity?.storage === storage) continue;
        const capacity = { storage };
        await cluster.patch('pv', spec.volumeName ?? '', undefined, { spec: { capacity } });
        await cluster.patch('pvc', `${metadata.name}/status`, namespace, { status: { capacity } });
      }
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  };
  const running = run();
  return {
    [Symbol.asyncDispose]: async () => {
      isRunning = false;
      await running;
    },
  };
}
