import type { V1PersistentVolumeClaim } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Json, RawObject } from '../../kube/api/types.ts';
import { type Draft, refused } from '../../plans/draft.worker.ts';
import { namesText } from '../../plans/model/changeText.ts';
import { hasType, type SimulatedObject, types } from '../../plans/model/item.ts';
import { merged } from '../../plans/model/mergePatch.ts';
import { Quotas } from '../../plans/model/quotas.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { bytes, sizePatch } from '../../plans/steps/growClaim.worker.ts';

export function requested({ spec }: Json<V1PersistentVolumeClaim>): bigint {
  return bytes(spec?.resources?.requests?.storage);
}

/** Refuses a size that the quotas don't allow for all claims together, and names the largest that fits. */
export function refusalByQuota(
  snapshot: Snapshot,
  claims: readonly SimulatedObject[],
  size: string,
): Draft | undefined {
  const quotas = snapshot.all.filter((item) => hasType(item, types.Quota));
  const growing = (to: string) => claims.filter(({ raw }) => requested(raw) < bytes(to));
  const exceededBy = (to: string): readonly string[] => {
    const usage = new Quotas(snapshot.items, quotas);
    return growing(to).flatMap((claim) => {
      const grown = { ...claim, raw: merged(claim.raw, sizePatch(to)) as RawObject };
      const exceeded = usage.exceededBy(grown);
      usage.charge(grown);
      return exceeded;
    });
  };
  const resources = namesText([...new Set(exceededBy(size))]);
  if (resources === '') return undefined;
  const mebibytes = largest(Number(bytes(size) / bytes('1Mi')) + 1, (n) => exceededBy(`${n}Mi`).length === 0);
  const limit = [`${Math.floor(mebibytes / 1024)}Gi`, `${mebibytes}Mi`].find(
    (one) => growing(one).length > 0,
  );
  const message =
    limit === undefined
      ? l10n.t("Quota exceeded: {0}. To grow the volumes, raise the namespace's ResourceQuota.", resources)
      : l10n.t(
          "Quota exceeded: {0}. Enter at most {1}, or raise the namespace's ResourceQuota.",
          resources,
          limit,
        );
  return refused('rejected', message);
}

/** Returns the largest integer below `tooLarge` that fits, or 0. */
function largest(tooLarge: number, fits: (n: number) => boolean): number {
  let [low, high] = [0, Math.min(tooLarge, Number.MAX_SAFE_INTEGER)];
  while (high - low > 1) {
    const middle = low + Math.floor((high - low) / 2);
    if (fits(middle)) low = middle;
    else high = middle;
  }
  return low;
}
