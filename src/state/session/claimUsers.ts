import type { V1OwnerReference, V1Pod } from '@kubernetes/client-node';
import type { Api } from '../../kube/api/api.ts';
import { listAll, type ListOptions } from '../../kube/api/list.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Message } from '../../kube/api/protobuf.ts';

/** A pod or CronJob that uses volume claims. */
export interface ClaimUser {
  readonly name: string;
  readonly uid: string;
  readonly owners: readonly V1OwnerReference[];
  /** The names of the claims. Never empty. */
  readonly claims: readonly string[];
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
  const path = apiPath('v1', 'pods', { namespace });
  return (await listAll({ ...options, client, path, protobuf: POD, trim })).objects;
}

function trim(raw: unknown): ClaimUser | undefined {
  const pod = raw as V1Pod;
  const { name = '', uid = '', ownerReferences: owners = [] } = pod.metadata ?? {};
  const claims = (pod.spec?.volumes ?? []).flatMap((volume) =>
    volume.ephemeral ? `${name}-${volume.name}` : (volume.persistentVolumeClaim?.claimName ?? []),
  );
  return claims.length === 0 ? undefined : { name, uid, owners, claims };
}
