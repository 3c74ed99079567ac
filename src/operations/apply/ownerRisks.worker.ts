import * as l10n from '@vscode/l10n';
import { hasCode } from '../../base/errors.ts';
import { objectPath } from '../../kube/api/discovery.ts';
import { getObject, METADATA } from '../../kube/api/typedClients.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import { namesText, objectLabel } from '../model/changeText.ts';
import type { Risk } from '../model/consequences.ts';
import type { Snapshot } from '../prediction/snapshot.worker.ts';
import { written } from '../steps/helpers/provided.ts';
import type { Step } from '../steps/table.worker.ts';

/** Finds the objects that the garbage collector deletes after they are applied, because none of their owners exists. */
export async function ownerRisks(snapshot: Snapshot, steps: readonly Step[]): Promise<readonly Risk[]> {
  // A re-created set gets a new UID.
  const replaced = new Set(steps.flatMap(({ type, object }) => (type === 'recreateSet' ? object.uid : [])));
  const risks: Risk[] = [];
  for (const step of steps) {
    if (step.type !== 'apply' || !written(step.manifest).metadata?.ownerReferences?.length) continue;
    const { object, after } = step;
    const owners = [after.metadata?.ownerReferences ?? []]
      .flat()
      .map(({ apiVersion = '', kind = '', name = '', uid = '' }) => ({ apiVersion, kind, name, uid }));
    const found = await Promise.all(
      owners.map(async (owner) => !replaced.has(owner.uid) && exists(snapshot, owner, object.namespace)),
    );
    if (found.length === 0 || found.includes(true)) continue;
    const names = [objectLabel(object), namesText(owners.map(objectLabel))];
    risks.push(
      found.includes(undefined)
        ? {
            code: 'unchecked',
            level: 'data',
            message: l10n.t(
              "Can't read the owners of {0}: {1}. If none exists with the UID in metadata.ownerReferences, the garbage collector deletes it.",
              ...names,
            ),
          }
        : {
            code: 'owner-missing',
            level: 'refusal',
            message: l10n.t(
              'The garbage collector would delete {0}, because its owners are deleted or replaced: {1}. Remove metadata.ownerReferences from the manifest.',
              ...names,
            ),
          },
    );
  }
  return risks;
}

/** Returns undefined if the owner can't be read. `namespace` is that of the dependent. */
async function exists(
  { client, signal }: Snapshot,
  owner: Pick<ManifestObject, 'apiVersion' | 'kind' | 'name'> & { readonly uid: string },
  namespace: string | undefined,
): Promise<boolean | undefined> {
  try {
    const found = await objectPath(client, { ...owner, namespace }, 'default', signal);
    // The garbage collector ignores a cluster-scoped object that names a namespaced owner.
    if (namespace === undefined && found.namespace !== undefined) return true;
    const { metadata } = (await getObject(client, found.path, signal, METADATA)) ?? {};
    return metadata?.uid === owner.uid && !metadata.deletionTimestamp;
  } catch (error) {
    if (hasCode(error, 'forbidden', 'invalid', 'server')) return undefined;
    throw error;
  }
}
