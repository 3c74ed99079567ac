import { GENERATED_LABEL } from '../../domain/secrets.ts';
import { isAllowed } from '../../plans/draft.worker.ts';
import {
  isClaim,
  isPod,
  nameKey,
  type SetItem,
  type SimulatedObject,
  stepObject,
  types,
} from '../../plans/model/item.ts';
import { isUnchecked, type Model } from '../../plans/model/model.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { claimsOpenedBy, generatedSecretOf } from '../../plans/risks/generatedSecretRisks.ts';
import { refersTo } from '../../plans/risks/neighborRisks.ts';
import { permissionOn } from '../../plans/steps/helpers/requests.worker.ts';

/** The snapshot's own pods lack their references to Secrets, so pods are listed again. */
const OTHER_USERS = [types.Pod, types.Deployment, types.CronJob];

/**
 * Returns the Secrets that *Apply Manifest* has generated for these sets, and that nothing needs after their
 * deletion with all data, which `model` predicts. A Secret whose users can't be listed counts as needed.
 */
export async function findUnusedSecrets(
  snapshot: Snapshot,
  sets: readonly SetItem[],
  model: Model,
): Promise<readonly SimulatedObject[]> {
  const deleted = new Set(model.deleted().map(({ uid }) => uid));
  const stays = (item: SimulatedObject): boolean =>
    !deleted.has(item.uid) && !item.isTerminating && !(isPod(item) && item.hasEnded);
  const isUnused = async (secret: SimulatedObject, readers: readonly SetItem[]): Promise<boolean> => {
    const claims = readers.flatMap((set) => [
      ...claimsOpenedBy(snapshot, set),
      ...claimsOfVariants(model, set),
    ]);
    if (claims.some(stays)) return false;
    const lists = await Promise.all(OTHER_USERS.map((type) => snapshot.list(type, secret.namespace)));
    const neededLists = [...OTHER_USERS, types.StatefulSet, types.DaemonSet, types.Claim];
    if (neededLists.some((type) => isUnchecked(snapshot, type, secret.namespace))) return false;
    return ![...model.sets, ...lists.flat()].some((user) => stays(user) && refersTo(user, secret));
  };

  const unused: SimulatedObject[] = [];
  const bySecret = Map.groupBy(sets, (set) => {
    const secret = generatedSecretOf(set);
    return secret && nameKey(secret);
  });
  for (const [key, readers] of bySecret) {
    if (key === undefined) continue;
    await snapshot.loadMetadata(types.Secret, readers[0]?.namespace);
    const secret = snapshot.all.find((item) => nameKey(item) === key);
    if (!secret || !isGenerated(secret) || secret.isTerminating || !(await isUnused(secret, readers)))
      continue;
    if (await isAllowed(snapshot, permissionOn(stepObject(secret), 'delete'))) unused.push(secret);
  }
  return unused;
}

/** Returns the unused claims with one of the set's labels. Overlays with a `namePrefix` share one Secret. */
function claimsOfVariants(model: Model, { namespace, raw }: SetItem): readonly SimulatedObject[] {
  const selector = Object.entries(raw.spec?.selector?.matchLabels ?? {});
  return [...model.items.values()]
    .filter((item) => isClaim(item) && item.namespace === namespace && model.usersOf(item).length === 0)
    .filter(({ labels }) => selector.some(([key, value]) => labels[key] === value));
}

/** An operator that has adopted the Secret now decides about it. */
function isGenerated({ labels, owners }: SimulatedObject): boolean {
  return labels[GENERATED_LABEL] === 'true' && owners.length === 0;
}
