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

export async function claimsIn(cluster: Cluster, namespace: string): Promise<readonly Claim[]> {
  const { stdout, code } = await cluster.kubectl(['-n', namespace, 'get', 'pvc', '-o', 'json']);
  return code === 0 ? (JSON.parse(stdout) as { items: Claim[] }).items : [];
}

/** Simulates a CSI driver that supports expansion. Gives each volume the size that its claim requests. */
export function fakeResizer(cluster: Cluster, namespace: string): AsyncDisposable {
  let isRunning = true;
  const run = async (): Promise<void> => {
    while (isRunning) {
      for (const { metadata, spec, status } of await claimsIn(cluster, namespace)) {
        const { storage } = spec.resources.requests;
        if (status.phase !== 'Bound' || status.capacity?.storage === storage) continue;
        const capacity = JSON.stringify({ spec: { capacity: { storage } } });
        await cluster.kubectl(['patch', 'pv', spec.volumeName ?? '', '-p', capacity]);
        const grown = JSON.stringify({ status: { capacity: { storage } } });
        const patch = ['patch', 'pvc', metadata.name, '--subresource=status', '--type=merge', '-p', grown];
        await cluster.kubectl(['-n', namespace, ...patch]);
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
