import { parseQuantity } from '../../../src/domain/quantity.ts';
import type { Api } from '../api.ts';
import { followObjects } from '../followObjects.ts';

interface Claim {
  readonly metadata: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly spec: {
    readonly volumeName?: string;
    readonly resources: { readonly requests: { readonly storage: string } };
  };
  readonly status: { readonly phase: string; readonly capacity?: { readonly storage: string } };
}

/** Gives each bound claim the size that it requests. A volume is a folder, so only the numbers change. */
export function growVolumes(api: Api): Promise<never> {
  const grow = async ({ metadata: { namespace, name, uid }, spec }: Claim): Promise<void> => {
    const capacity = spec.resources.requests;
    await api.mergePatch(`/api/v1/persistentvolumes/${spec.volumeName}`, { spec: { capacity } });
    const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}/status`;
    await api.mergePatch(path, { metadata: { uid }, status: { capacity } });
  };
  const size = (quantity = ''): bigint => parseQuantity(quantity) ?? 0n;
  return followObjects<Claim>(api, '/api/v1/persistentvolumeclaims', (claim, isDeleted) => {
    const { spec, status } = claim;
    if (isDeleted || status.phase !== 'Bound') return;
    if (size(spec.resources.requests.storage) > size(status.capacity?.storage))
      grow(claim).catch((error: unknown) => console.error(`growing volumes: ${String(error)}`));
  });
}
