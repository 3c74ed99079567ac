import type { Permission } from '../../kube/api/types.ts';
import type { KubectlCommand } from '../plan/kubectl.ui.ts';
import type { DeletePlan } from './protocol.ts';

interface Planned {
  readonly group: string;
  /** The plural resource name, for example `statefulsets`. */
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

export function deletionNeeds(plan: DeletePlan, claims: 'keep' | 'delete'): readonly Permission[] {
  return plannedOf(plan, claims).map(({ namespace, ...object }) => ({
    verb: 'delete',
    ...object,
    ...(namespace === undefined ? {} : { namespace }),
  }));
}

/**
 * Returns the kubectl commands that delete a plan's objects. Returns none if a StatefulSet's claims must be detached first,
 * because kubectl can't wait for that.
 */
export function deletionCommands(plan: DeletePlan, claims: 'keep' | 'delete'): readonly KubectlCommand[] {
  if (claims === 'keep' && plan.objects.some(({ retains }) => retains)) return [];
  return plannedOf(plan, claims).map(({ group, resource, namespace, name }) => [
    ...(namespace === undefined ? [] : ['-n', namespace]),
    'delete',
    `${group === '' ? resource : `${resource}.${group}`}/${name}`,
    // Foreground deletion makes kubectl wait until the pods are gone, too.
    ...(group === 'apps' ? ['--cascade=foreground'] : []),
    '--ignore-not-found',
  ]);
}

function plannedOf({ objects, claims, deletes }: DeletePlan, choice: 'keep' | 'delete'): readonly Planned[] {
  const found = new Map<string, Planned>();
  for (const { uid, namespace, name } of claims)
    found.set(uid, { group: '', resource: 'persistentvolumeclaims', namespace, name });
  for (const { uid, object, resource } of objects) {
    if (uid === undefined || resource === undefined) continue;
    const { apiVersion, namespace, name } = object;
    const [group = ''] = apiVersion.includes('/') ? apiVersion.split('/') : [];
    found.set(uid, { group, resource, namespace, name });
  }
  return deletes[choice].flatMap((uid) => found.get(uid) ?? []);
}
