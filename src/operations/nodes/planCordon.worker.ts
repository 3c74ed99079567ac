import type { Draft } from '../../plans/draft.worker.ts';
import type { AnySet } from '../../plans/model/item.ts';
import { stepObject, types } from '../../plans/model/item.ts';
import { inParallel, type Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import type { OperationOf } from '../operation.ts';

export async function planCordon(
  snapshot: Snapshot,
  { nodes, unschedulable }: OperationOf<'cordon'>,
): Promise<Draft> {
  const found = await Promise.all(nodes.map(({ name, uid }) => snapshot.existing(types.Node, { name, uid })));
  if (!unschedulable) await loadShrinkingSets(snapshot);
  const patch = { spec: { unschedulable: unschedulable || null } };
  return {
    steps: found.map((node) => ({
      type: 'patch',
      extra: false,
      object: stepObject(node),
      group: node.uid,
      patch,
      kubectl: [unschedulable ? 'cordon' : 'uncordon', node.name],
    })),
  };
}

/** Reads the namespaces in which a scale-down will delete claims. It may be waiting for the node. */
async function loadShrinkingSets(snapshot: Snapshot): Promise<void> {
  const isShrinking = ({ spec, status }: AnySet): boolean =>
    spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete' &&
    (status?.replicas ?? 0) > (spec.replicas ?? 1);
  const sets = await snapshot.list(types.StatefulSet, undefined, ({ raw }) => isShrinking(raw));
  await inParallel(sets, ({ namespace = '' }) => snapshot.loadNamespace(namespace));
}
