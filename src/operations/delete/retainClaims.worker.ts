import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import { METADATA_LIST } from '../../kube/api/list.ts';
import { allItems, typedClients } from '../../kube/api/typedClients.ts';
import type { RawObject } from '../../kube/api/types.ts';
import type { StepOf } from '../plan/protocol.ts';
import { patchSame, readSame, untilObserved } from '../plan/requests.worker.ts';
import { itemOf, metadataItem, types, type SetItem } from '../model/item.ts';
import { RETAIN, retainedOwners } from '../prediction/simulate.ts';

/**
 * Ensures that deleting a set keeps its claims, and returns the set's generation. With `whenDeleted: Delete`, a StatefulSet owns its claims.
 * With `whenScaled: Delete`, a pod that is being removed owns its claims.
 *
 * This function changes the policy to `Retain`, waits until the controller has seen it, and then removes the owner references. The
 * controller removes them, too, but only from the claims of ready pods.
 * @throws UserError if this fails. In that case, nothing has been deleted.
 */
export async function retainClaims(
  client: Api,
  { object, claims: others }: Pick<StepOf<'retainClaims'>, 'object' | 'claims'>,
  signal: AbortSignal | undefined,
): Promise<number> {
  const set = itemOf(object, await readSame(client, object, signal)) as SetItem;
  let generation = set.raw.metadata?.generation ?? 0;
  if (Object.values(set.raw.spec?.persistentVolumeClaimRetentionPolicy ?? {}).includes('Delete')) {
    const patch = { spec: { persistentVolumeClaimRetentionPolicy: RETAIN } };
    await patchSame(client, { ...object, generation: generation++ }, () => patch, { signal });
    if (!(await untilObserved(client, object, signal))) {
      throw new UserError({
        code: 'timeout',
        message: l10n.t(
          'Nothing was deleted: deleting {0} could also delete its volume claims.',
          object.name,
        ),
        remedy: l10n.t(
          "The StatefulSet controller hasn't processed the new retention policy. Check that kube-controller-manager is running, then try again.",
        ),
      });
    }
  }
  const toItem = (raw: unknown) => metadataItem(types.Claim, raw as RawObject);
  const { namespace = '' } = object;
  const { core } = await typedClients(client, { signal, accept: METADATA_LIST });
  const claims = await allItems((page) => core.listNamespacedPersistentVolumeClaim({ namespace, ...page }));
  const objects = claims.map(toItem);
  for (const claim of objects.filter((one) => retainedOwners(set, one, others).length < one.owners.length)) {
    const patchOf = (live: RawObject) => {
      const kept = new Set(retainedOwners(set, toItem(live), others).map(({ uid }) => uid));
      return {
        metadata: {
          ownerReferences: live.metadata?.ownerReferences?.filter(({ uid = '' }) => kept.has(uid)),
        },
      };
    };
    await patchSame(client, claim, patchOf, { signal });
  }
  return generation;
}
