import type { V1StatefulSet } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { Clock } from '../../base/timers.ts';
import { poll } from '../../base/waiting.ts';
import { MERGE_PATCH, STRATEGIC_MERGE_PATCH } from '../../kube/api/api.ts';
import { typedClients, getObject } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import {
  claimsIn,
  isTemplateClaim,
  takesClaims,
  templatesOf,
  type OwnedClaim,
} from '../plan/claims.worker.ts';
import type { Client } from '../../kube/client.ts';
import type { Step } from './podsLeft.worker.ts';

const POLL = 200;
/** How long (ms) to wait until the StatefulSet controller has seen the new policy. */
const TIMEOUT = 30_000;

interface Options {
  readonly clock: Clock;
  readonly signal: AbortSignal | undefined;
}

/**
 * Ensures that deleting a StatefulSet keeps its claims. With `whenDeleted: Delete`, the set owns its claims. With `whenScaled:
 * Delete`, a pod that is being removed owns its claims.
 *
 * This function changes the policy to `Retain`, waits until the controller has seen it, and then removes the owner references. The
 * controller removes them, too, but only from the claims of ready pods.
 * @throws UserError if this fails. In that case, nothing has been deleted.
 */
export async function retainClaims(client: Client, step: Step, options: Options): Promise<void> {
  const { signal } = options;
  const set = await getObject<Json<V1StatefulSet>>(client, step.path, signal);
  // If the set is gone or was replaced, the deletion step reports that.
  if (set?.metadata?.uid !== step.uid) return;
  const owned = await ownedClaims(client, set, signal);
  if (owned.length === 0 && !takesClaims(set)) return;
  // Use the path, because a custom resource can also be a StatefulSet.
  await client.json({
    method: 'PATCH',
    path: step.path,
    contentType: MERGE_PATCH,
    body: {
      metadata: { uid: step.uid },
      spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' } },
    },
    signal,
  });
  await untilObserved(client, step, options);
  const { core } = await typedClients(client, { signal, contentType: STRATEGIC_MERGE_PATCH });
  for (const { namespace, name, uid, owners } of await ownedClaims(client, set, signal)) {
    const ownerReferences = owners.map((owner) => ({ $patch: 'delete', uid: owner.uid }));
    await core.patchNamespacedPersistentVolumeClaim({
      namespace,
      name,
      body: { metadata: { uid, ownerReferences } },
    });
  }
}

/** Returns the claims that would be deleted with the set. In the result, `owners` lists only the set and its pods. */
async function ownedClaims(
  client: Client,
  set: Json<V1StatefulSet>,
  signal: AbortSignal | undefined,
): Promise<readonly OwnedClaim[]> {
  const { name = '', namespace = '', uid } = set.metadata ?? {};
  const templates = templatesOf(set);
  return (await claimsIn(client, namespace, signal)).flatMap((claim) => {
    const templated = isTemplateClaim(claim.name, { name, templates });
    const owners = claim.owners.filter((owner) => owner.uid === uid || (templated && owner.kind === 'Pod'));
    return owners.length > 0 ? [{ ...claim, owners }] : [];
  });
}

async function untilObserved(client: Client, step: Step, { clock, signal }: Options): Promise<void> {
  const isObserved = async (): Promise<boolean> => {
    const set = await getObject<Json<V1StatefulSet>>(client, step.path, signal);
    return !set || (set.status?.observedGeneration ?? 0) >= Number(set.metadata?.generation);
  };
  if (await poll(isObserved, { clock, interval: POLL, timeout: TIMEOUT, signal })) return;
  throw new UserError({
    code: 'timeout',
    message: l10n.t('Nothing was deleted: deleting {0} could also delete its volume claims.', step.what),
    remedy: l10n.t(
      "The StatefulSet controller hasn't processed the new retention policy. Check that kube-controller-manager is running, then try again.",
    ),
  });
}
