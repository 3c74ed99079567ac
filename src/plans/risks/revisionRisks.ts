import { isSameJson } from '../../base/json.ts';
import { RESTARTED_AT } from '../../state/objects/templateChange.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { describeChanges } from '../model/changeText.ts';
import type { Effect } from '../model/consequences.ts';
import type { Change } from '../model/diff.ts';
import { controllerOf } from '../model/item.ts';
import { revisionOf } from '../model/sets.ts';
import type { Rollout } from '../simulation/rollout.ts';
import type { Step } from '../steps/table.worker.ts';
import type { Forecast, Prediction } from './prediction.ts';

// Which revision the pods have after a change.

/** Finds the pods whose successors get an older revision, because they are below the partition. */
export function* downgrades({ rollouts, effects }: Forecast): Iterable<Risk> {
  for (const rollout of rollouts) {
    const { name: set, namespace } = rollout.set;
    for (const [changes = [], objects] of Map.groupBy(findDowngrades(rollout, effects), (pod) => pod.changes))
      yield { code: 'downgrade', set, namespace, objects, changes: describeChanges(changes, 'Pod') };
  }
}

/** A rollback gives its revision the highest number. A revision that can't be read counts as older. */
function findDowngrades(
  { set, initialPods, revisions, update }: Rollout,
  effects: readonly Effect[],
): readonly Effect[] {
  if (set.kind !== 'StatefulSet') return [];
  const numbers = new Map(revisions.map(({ label, number }) => [label, number]));
  const labels = new Map(initialPods.map((pod) => [pod.uid, revisionOf(pod)]));
  return effects.filter(({ uid = '', revision = update, condition }) => {
    const old = labels.get(uid) ?? revision;
    if (revision === update || revision === old || condition === 'rollout') return false;
    return (numbers.get(revision) ?? 0) < (numbers.get(old) ?? Infinity);
  });
}

/** Finds the pods that pick up an earlier template change that hadn't reached them yet. */
export function* pendingRevisions({ steps, rollouts, effects, model }: Forecast): Iterable<Risk> {
  const isResumed = steps.some((step) => step.type === 'recreateSet' && step.isResumed);
  for (const rollout of rollouts) {
    const { set, initial, initialPods } = rollout;
    const { changes: ownChanges = [] } = model.changeOf(set);
    const isEarlier = (change: Change): boolean =>
      change.path.at(-1) !== RESTARTED_AT && !ownChanges.some((own) => isSameJson(own, change));
    const outdated = initialPods.filter((pod) => isResumed || revisionOf(pod) !== initial);
    const uids = new Set(outdated.map(({ uid }) => uid));
    const older = new Set(findDowngrades(rollout, effects));
    const pods = effects.filter(
      (effect) => uids.has(effect.uid ?? '') && effect.condition !== 'rollout' && !older.has(effect),
    );
    // Pods with the same old and new revision share one `changes` array, so it works as a key.
    for (const [all = [], same] of Map.groupBy(pods, ({ changes }) => changes)) {
      const changes = describeChanges(all.filter(isEarlier), 'Pod');
      if (changes.length === 0) continue;
      for (const [condition, objects] of Map.groupBy(same, (effect) => effect.condition))
        yield { code: 'revision', objects, isResumed, changes, condition };
    }
  }
}

/** Finds the pods that are updated with or without this change. */
export function* runningRollouts({
  healed: { steps, effects },
  expected: { model },
}: Prediction): Iterable<Risk> {
  const startsNoRollout = (step: Step): boolean =>
    (step.type === 'deletePod' && !step.after) || (step.type === 'patch' && step.subresource === 'scale');
  if (!steps.every(startsNoRollout)) return;
  const updates = effects.filter(({ action, changes = [] }) => action === 'recreate' && changes.length > 0);
  const updated = new Set(updates.map(({ uid }) => uid));
  const pods = model
    .deleted()
    .filter((pod) => updated.has(pod.uid) && model.changeOf(pod).cause === 'controller');
  for (const set of new Set(pods.flatMap((pod) => model.items.get(controllerOf(pod)?.uid ?? '') ?? [])))
    yield { code: 'in-progress', set: set.name };
}

/** Finds the pods that a new template or a new partition leaves as they are. */
export function* outdatedPods({ rollouts, model }: Forecast): Iterable<Risk> {
  for (const { set, pods, update, initial } of rollouts) {
    const outdated = pods.filter((pod) => revisionOf(pod) !== update);
    if (update === initial || outdated.length === 0 || set.isTerminating) continue;
    const { type, rollingUpdate } = set.raw.spec?.updateStrategy ?? {};
    const partition = rollingUpdate?.partition;
    if (type === 'OnDelete' || (partition && !model.changeOf(set).isCreated))
      yield { code: 'not-updated', set: set.name, partition, objects: outdated };
  }
}
