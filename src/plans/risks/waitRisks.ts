import type { Risk } from '../dialog/riskTypes.ts';
import type { PodItem } from '../model/item.ts';
import { stepObjects } from '../model/refs.ts';
import type { Prediction } from './prediction.ts';

/** Says what had to heal before the delayed effects could happen. */
export function* delays(prediction: Prediction): Iterable<Risk> {
  const { expected, healed } = prediction;
  const { model, effects } = healed;
  const delayed = effects.filter(({ isDelayed }) => isDelayed);
  if (delayed.length === 0) return;
  const reasons = [...model.waitReasons.values()];
  const nodes = reasons.filter(({ type }) => type === 'node').map(({ name }) => name);
  const pods = reasons.flatMap((reason) => (reason.type === 'pod' ? reason.pod : []));
  if (delayed.every(({ condition }) => condition === 'rollout')) {
    yield { code: 'rollout-waits', nodes, pods: pods.map(({ name, node }) => ({ name, node })) };
  } else {
    if (nodes.length > 0)
      yield { code: 'waits-for-node', nodes, delaysSuccessor: delaysSuccessor(prediction) };
    // A new pod with an obstacle has a risk of its own.
    const blocked = new Set([...expected.model.obstacles.keys()].map(labelOf));
    const names = pods.map(labelOf).filter((name) => !blocked.has(name));
    if (names.length > 0) yield { code: 'waits-for-pod', pods: names };
  }
  const finalizers = reasons.filter((reason) => reason.type === 'finalizer');
  for (const [finalizer, held] of Map.groupBy(finalizers, ({ name }) => name))
    yield { code: 'finalizer', finalizer, objects: held.map(({ object }) => object) };
}

/** The new pods of a DaemonSet have no names yet. */
function labelOf({ name, node }: PodItem): string {
  return name.endsWith('*') ? `${name} (${node})` : name;
}

/** Returns whether the change deletes a pod right away, but its successor is delayed. */
function delaysSuccessor({ expected, healed: { effects, steps } }: Prediction): boolean {
  const uids = new Set(
    [...stepObjects(steps, 'deletePod'), ...expected.model.deleted()].map(({ uid }) => uid),
  );
  return effects.some(({ action, uid, isDelayed }) => action === 'recreate' && isDelayed && uids.has(uid));
}
