import type { V1PersistentVolume } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { hasCode } from '../../base/errors.ts';
import { objectPath } from '../../kube/api/discovery.ts';
import { isUnanswered } from '../../kube/api/failedReads.ts';
import { getObject, METADATA } from '../../kube/api/typedClients.ts';
import type { Json, RawObject } from '../../kube/api/types.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { namesText, objectLabel } from '../model/changeText.ts';
import { affects } from '../model/diff.ts';
import { hasType, isClaim, ownerRef, types } from '../model/item.ts';
import { type ObjectRef, stepObjects } from '../model/refs.ts';
import { isTemplateClaim } from '../model/sets.ts';
import type { Forecast } from '../risks/prediction.ts';
import { parseDocument } from '../steps/helpers/parseDocument.ts';
import type { Step } from '../steps/table.worker.ts';
import type { Snapshot } from './snapshot.worker.ts';

/** Finds the written objects that the garbage collector would delete, because all their owners are gone. */
export async function ownerRisks(snapshot: Snapshot, forecast: Forecast): Promise<readonly Risk[]> {
  const { steps } = forecast;
  // A re-created set gets a new UID.
  const replaced = new Set(stepObjects(steps, 'recreateSet').map(({ uid }) => uid));
  const dependents = [
    ...steps.map((step) => ({ object: step.object, references: newOwners(step) })),
    ...newClaims(forecast),
  ];
  const risks: Risk[] = [];
  for (const step of steps) risks.push(...(await staleClaimRef(snapshot, step)));
  for (const { object, references } of dependents) {
    const owners = references.map(ownerRef);
    const found = await Promise.all(
      owners.map(async (owner) => !replaced.has(owner.uid) && exists(snapshot, owner, object.namespace)),
    );
    if (found.length === 0 || found.includes(true)) continue;
    const dependent = objectLabel(object);
    const message = l10n.t(
      'The garbage collector would delete {0}, because its owners are deleted or replaced: {1}. Remove metadata.ownerReferences from the manifest, or from the webhook that adds it.',
      dependent,
      namesText(owners.map(objectLabel)),
    );
    if (found.includes(undefined))
      risks.push({ code: 'unchecked', type: 'owners', dependent, objects: owners });
    else risks.push({ code: 'owner-missing', level: 'refusal', message });
  }
  return risks;
}

/** Returns the first new claim of each claim template. It gets the owners of that template. */
function newClaims({ rollouts, effects }: Forecast) {
  const created = effects.filter((effect) => effect.action === 'create' && isClaim(effect));
  return rollouts.flatMap(({ set }) =>
    (set.raw.spec?.volumeClaimTemplates ?? []).flatMap(({ metadata = {} }) => {
      const object = created.find(
        ({ namespace, name }) =>
          namespace === set.namespace && isTemplateClaim(name, set, [metadata.name ?? '']),
      );
      return object ? { object, references: metadata.ownerReferences ?? [] } : [];
    }),
  );
}

/** Returns the owners of a step's object, if its manifest or admission sets them. */
function newOwners(step: Step) {
  if (step.type === 'editSet') return (step.result as RawObject).metadata?.ownerReferences ?? [];
  if (step.type !== 'apply') return (step.mutation as RawObject | undefined)?.metadata?.ownerReferences ?? [];
  const isChanged = affects(step.changes, 'metadata', 'ownerReferences');
  const isSet =
    isChanged ||
    step.object.uid === undefined ||
    parseDocument(step.manifest).metadata?.ownerReferences?.length;
  return isSet ? (step.after.metadata?.ownerReferences ?? []) : [];
}

/**
 * A volume counts as released if no claim has the UID in its `claimRef`, as in a backup (`syncVolume` in
 * pkg/controller/volume/persistentvolume).
 */
async function staleClaimRef(snapshot: Snapshot, step: Step): Promise<readonly Risk[]> {
  if (step.type !== 'apply' || !hasType(step.object, types.Volume)) return [];
  const { claimRef = {}, persistentVolumeReclaimPolicy } =
    (step.after as Json<V1PersistentVolume>).spec ?? {};
  const { namespace, name = '', uid } = claimRef;
  const isNew = step.object.uid === undefined || affects(step.changes, 'spec', 'claimRef');
  if (!uid || !isNew || persistentVolumeReclaimPolicy === 'Retain') return [];
  const isFound = await exists(snapshot, { ...types.Claim, name, uid }, namespace ?? 'default');
  if (isFound) return [];
  if (isFound === undefined) return [{ code: 'unchecked', type: 'claimRef', objects: [step.object] }];
  const message = l10n.t(
    'PersistentVolume {0} would be deleted with its data, because no claim with the UID in spec.claimRef was found. Remove the UID from the manifest.',
    step.object.name,
  );
  return [{ code: 'owner-missing', level: 'refusal', message }];
}

/** Returns undefined if the owner can't be read. `namespace` is that of the dependent. */
async function exists(
  { checker: client, signal }: Snapshot,
  owner: ObjectRef & { readonly uid: string },
  namespace: string | undefined,
): Promise<boolean | undefined> {
  try {
    const found = await objectPath(client, { ...owner, namespace }, 'default', signal);
    // The garbage collector ignores a cluster-scoped object that names a namespaced owner.
    if (namespace === undefined && found.namespace !== undefined) return true;
    const { metadata } = (await getObject(client, found.path, signal, METADATA)) ?? {};
    return metadata?.uid === owner.uid && !metadata.deletionTimestamp;
  } catch (error) {
    if (hasCode(error, 'forbidden', 'invalid') || isUnanswered(error)) return undefined;
    throw error;
  }
}
