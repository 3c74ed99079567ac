import * as l10n from '@vscode/l10n';
import type { Api } from '../../../kube/api/api.ts';
import { typedClients } from '../../../kube/api/typedClients.ts';
import { conflictError } from '../../model/errors.ts';
import type { AnySet } from '../../model/item.ts';
import type { StepObject } from '../../model/refs.ts';
import { offsetIn } from '../../model/sets.ts';
import { patchSame, readSame, untilObserved } from './requests.worker.ts';

export const partitionPatch = (partition: number) => ({
  spec: { updateStrategy: { rollingUpdate: { partition } } },
});

/**
 * The controller updates pods until it has seen a new partition, and no precondition can prevent that. So
 * this checks the pods afterward. It can't be aborted: an updated pod must not stay below the partition.
 * @throws UserError (`conflict`) if it had to lower the partition
 */
export async function releaseUpdatedPods(client: Api, object: StepObject): Promise<void> {
  await untilObserved(client, object);
  const raw = await readSame<AnySet>(client, { ...object, generation: undefined }, undefined);
  const { currentRevision, updateRevision } = raw.status ?? {};
  if (currentRevision === updateRevision) return;
  const { core } = await typedClients(client);
  const { items } = await core.listNamespacedPod({
    namespace: object.namespace ?? '',
    labelSelector: `controller-revision-hash=${updateRevision}`,
  });
  const partition = raw.spec?.updateStrategy?.rollingUpdate?.partition ?? 0;
  const [lowest] = items
    .map(({ metadata: { name = '' } = {} }) => ({
      name,
      offset: offsetIn({ name: object.name, raw }, { name }),
    }))
    .filter(({ offset }) => offset >= 0 && offset < partition)
    .sort((a, b) => a.offset - b.offset);
  if (!lowest) return;
  await patchSame(client, { ...object, generation: raw.metadata?.generation }, () =>
    partitionPatch(lowest.offset),
  );
  throw conflictError(
    lowest.offset === 0
      ? l10n.t("{0} was updated in the meantime, so the rollout isn't on hold.", lowest.name)
      : l10n.t(
          '{0} was updated in the meantime, so only the pods with lower ordinals are held.',
          lowest.name,
        ),
    l10n.t('To undo the update, use Roll Back.'),
  );
}
