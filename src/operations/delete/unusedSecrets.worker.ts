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
import type { ObjectRef } from '../../plans/model/refs.ts';
import { isTemplateClaim } from '../../plans/model/sets.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { claimsOpenedBy, generatedSecretOf } from '../../plans/risks/generatedSecretRisks.ts';
import { refersTo } from '../../plans/risks/neighborRisks.ts';
import { permissionOn } from '../../plans/steps/helpers/requests.worker.ts';

/** The snapshot's own pods lack their references to Secrets, so pods are listed again. */
const OTHER_USERS = [types.Pod, types.Deployment, types.CronJob];

/**
 * Returns the Secrets that *Apply Manifest* has generated for these sets, and that nothing needs after their
 * deletion with all data, which `model` predicts. A Secret whose users can't be listed counts as needed.
 * @param retained the Secrets that a retained volume needs
 */
export async function findUnusedSecrets(
  snapshot: Snapshot,
  sets: readonly SetItem[],
  model: Model,
  retained: readonly ObjectRef[],
): Promise<readonly SimulatedObject[]> {
  const deleted = new Set(model.deleted().map(({ uid }) => uid));
  const stays = (item: SimulatedObject): boolean =>
    !deleted.has(item.uid) && !item.isTerminating && !(isPod(item) && item.hasEnded);
  const leftClaims = snapshot.all.filter(
    (item) =>
      isClaim(item) &&
      stays(item) &&
      !model.sets.some((set) => set.namespace === item.namespace && isTemplateClaim(item.name, set)),
  );
  const isUnused = async (secret: SimulatedObject, readers: readonly SetItem[]): Promise<boolean> => {
    if (readers.some((set) => claimsOpenedBy(snapshot, set).some(stays))) return false;
    if (readers.some((set) => leftClaims.some((claim) => mayShare(claim, set, secret)))) return false;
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
    if (key === undefined || retained.some((secret) => nameKey(secret) === key)) continue;
    await snapshot.loadMetadata(types.Secret, readers[0]?.namespace);
    const secret = snapshot.all.find((item) => nameKey(item) === key);
    if (!secret || !isGenerated(secret) || secret.isTerminating || !(await isUnused(secret, readers)))
      continue;
    if (await isAllowed(snapshot, permissionOn(stepObject(secret), 'delete'))) unused.push(secret);
  }
  return unused;
}

/**
 * Returns whether the claim of a deleted set may need the Secret of another set. Overlays of one base have a
 * label in common, and a copy can still use the Secret that is named after the original.
 */
function mayShare({ namespace, labels }: SimulatedObject, set: SetItem, secret: SimulatedObject): boolean {
  return (
    namespace === set.namespace &&
    Object.entries(set.raw.spec?.selector?.matchLabels ?? {}).some(
      ([key, value]) => labels[key] === value || secret.name.startsWith(`${labels[key]}-`),
    )
  );
}

/** An operator that has adopted the Secret now decides about it. */
function isGenerated({ labels, owners }: SimulatedObject): boolean {
  return labels[GENERATED_LABEL] === 'true' && owners.length === 0;
}
