import type { Api } from '../../kube/api/api.ts';
import { ownersOf, type OwnerRef } from '../plan/claims.worker.ts';
import { listAll, type ListOptions, type RawObject } from '../../kube/api/list.ts';
import type { Message } from '../../kube/api/protobuf.ts';

/** A pod that uses volume claims. */
export interface ClaimUser {
  readonly name: string;
  readonly uid: string;
  readonly owners: readonly OwnerRef[];
  /** The names of the claims. Never empty. */
  readonly claims: readonly string[];
}

interface Volume {
  readonly name: string;
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly ephemeral?: object;
}

const OWNER: Message = { 1: ['kind', 'string'], 4: ['uid', 'string'], 5: ['apiVersion', 'string'] };
const SOURCE: Message = {
  10: ['persistentVolumeClaim', { 1: ['claimName', 'string'] }],
  29: ['ephemeral', {}],
};
const POD: Message = {
  1: [
    'metadata',
    { 1: ['name', 'string'], 5: ['uid', 'string'], 13: ['ownerReferences', OWNER, 'repeated'] },
  ],
  2: ['spec', { 1: ['volumes', { 1: ['name', 'string'], 2: ['', SOURCE] }, 'repeated'] }],
};

/**
 * Lists the pods of a namespace that use claims, directly or as generic ephemeral volumes. As in Kubernetes' pvc-protection controller,
 * terminating and completed pods count. Unscheduled pods count too, because they can't start without their claims.
 * @throws UserError if pods can't be listed
 */
export async function claimUsers(
  client: Api,
  namespace: string,
  options: Pick<ListOptions<ClaimUser>, 'query' | 'signal'>,
): Promise<readonly ClaimUser[]> {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`;
  return (await listAll({ ...options, client, path, protobuf: POD, trim })).objects;
}

function trim(raw: unknown): ClaimUser | undefined {
  const pod = raw as RawObject & { readonly spec?: { readonly volumes?: readonly Volume[] } };
  const { name = '', uid = '' } = pod.metadata ?? {};
  const claims = (pod.spec?.volumes ?? []).flatMap((volume) =>
    volume.ephemeral ? `${name}-${volume.name}` : (volume.persistentVolumeClaim?.claimName ?? []),
  );
  return claims.length === 0 ? undefined : { name, uid, owners: ownersOf(pod), claims };
}
