import { combined, type Draft, patchSet } from '../../plans/draft.worker.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import type { OperationOf, Scaling } from '../operation.ts';

export async function planScale(snapshot: Snapshot, { set: wanted, replicas }: Scaling): Promise<Draft> {
  const set = await snapshot.set(wanted);
  if ((set.raw.spec?.replicas ?? 1) === replicas) return { steps: [] };
  const kubectl = ['scale', `statefulset/${set.name}`, `--replicas=${replicas}`];
  return patchSet(set, { extra: false, patch: { spec: { replicas } }, subresource: 'scale', kubectl });
}

export async function planScaleSeveral(
  snapshot: Snapshot,
  { scalings }: OperationOf<'scaleSeveral'>,
): Promise<Draft> {
  return combined(await Promise.all(scalings.map((scaling) => planScale(snapshot, scaling))));
}
