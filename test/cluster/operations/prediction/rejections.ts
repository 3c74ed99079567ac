import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '../../../../dev/cluster/cluster.ts';
import type { Operation } from '../../../../src/operations/operation.ts';
import type { Live } from './observer.ts';
import { rejectionOf } from './obstacles.ts';
import type { World } from './world.ts';

/**
 * Sends the writes that an operation can need as dry runs. Returns whether the server rejects one, or defeats
 * its purpose. Nothing here uses the code under test.
 */
export async function isRejectedByServer(
  cluster: Cluster,
  world: World,
  operation: Operation,
): Promise<boolean> {
  if (patchesBeforeOrphaning(world, operation) && (await mutatesTemplate(cluster, world))) return true;
  const rejections = await Promise.all(dryRuns(cluster, world, operation).map(rejectionOf));
  return rejections.some((rejection) => isFromAdmission(rejection?.message ?? ''));
}

export function isFromAdmission(message: string): boolean {
  const byAdmission =
    /denied the request|failed calling webhook|exceeded quota|violates PodSecurity|looking up service account/;
  return byAdmission.test(message);
}

function patchesBeforeOrphaning({ set }: World, operation: Operation): boolean {
  if (operation.type === 'delete') return operation.keep === 'pods';
  const policies = Object.values(set?.spec?.persistentVolumeClaimRetentionPolicy ?? {});
  return recreates(operation) && policies.includes('Delete');
}

function recreates(operation: Operation): boolean {
  if (operation.type === 'apply') return operation.objects.some(({ text }) => text.includes('"other"'));
  if (operation.type === 'edit') return JSON.stringify(operation.edited).includes('"other"');
  return operation.type === 'grow';
}

async function mutatesTemplate({ api }: Cluster, { namespace, set }: World): Promise<boolean> {
  if (set?.kind !== 'StatefulSet') return false;
  const path = `/apis/apps/v1/namespaces/${namespace}/statefulsets/db?dryRun=All`;
  const update = api.mergePatch(path, {});
  if (await rejectionOf(update)) return false;
  return !isDeepStrictEqual(((await update) as Live).spec?.template, set.spec?.template);
}

function dryRuns({ api }: Cluster, world: World, operation: Operation): readonly Promise<unknown>[] {
  const { namespace, view, pods } = world;
  const sets = [world.set ?? []].flat();
  const claims = view.all('PersistentVolumeClaim');
  const pathOf = ({ kind }: Live): string =>
    `${kind.endsWith('Set') ? '/apis/apps/v1' : '/api/v1'}/namespaces/${namespace}/${kind.toLowerCase()}s`;
  const patch = (objects: readonly Live[], body: object = {}, subresource = '') =>
    objects.map((one) =>
      api.mergePatch(`${pathOf(one)}/${one.metadata.name}${subresource}?dryRun=All`, body),
    );
  const remove = (objects: readonly Live[]) =>
    objects.map((one) => api.delete(`${pathOf(one)}/${one.metadata.name}`, { dryRun: ['All'] }));
  const recreate = () => [
    ...remove(sets),
    ...sets.map((set) =>
      api.create(`${pathOf(set)}?dryRun=All`, { metadata: { name: 'new' }, spec: set.spec }),
    ),
    ...patch(sets),
    // Claims are detached from the old set.
    ...patch(claims.filter(({ metadata }) => metadata.ownerReferences)),
  ];
  switch (operation.type) {
    case 'scale':
      return patch(sets, { spec: { replicas: operation.replicas } }, '/scale');
    case 'hold':
      return patch(sets);
    case 'restart':
    case 'rollBack':
    case 'continue':
    case 'unblock':
      return [...patch(sets), ...remove(pods)];
    case 'deletePods':
    case 'drill':
      return remove(pods);
    case 'replaceVolume':
      return remove([...claims, ...pods]);
    case 'apply':
    case 'edit':
      return recreates(operation) ? recreate() : patch(sets);
    case 'grow': {
      // Dry runs don't add up, so one claim asks for the growth of all.
      const growing = claims.filter(
        ({ metadata }) => metadata.name.startsWith('data-') && !metadata.deletionTimestamp,
      );
      const spec = { resources: { requests: { storage: `${1 + growing.length}Mi` } } };
      return [...patch(growing.slice(0, 1), { spec }), ...recreate()];
    }
    case 'delete':
      return [...remove([...sets, ...claims, ...view.all('Pod')]), ...patch([...sets, ...claims])];
    case 'debug': {
      const spec = { ephemeralContainers: [{ name: 'debug', image: operation.image }] };
      return patch(pods, { spec }, '/ephemeralcontainers');
    }
    default:
      throw new Error(`No world runs ${operation.type}`);
  }
}
