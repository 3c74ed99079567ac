import * as l10n from '@vscode/l10n';
import type { Risk } from '../dialog/riskTypes.ts';
import { describeChanges, namesText } from '../model/changeText.ts';
import { affects, type Change } from '../model/diff.ts';
import { nameKey, type SetItem } from '../model/item.ts';
import { type BlockedPod, blockedPods } from '../simulation/blockedPods.ts';
import type { Future } from '../simulation/future.ts';
import type { Step } from '../steps/table.worker.ts';
import { conditionOf } from './futures.ts';
import type { Prediction } from './prediction.ts';

/** Refuses steps that fit a quota one by one, but not together. */
export function* exceededQuotas({ model, steps }: Future): Iterable<Risk> {
  const written = new Set(steps.map(({ object }) => nameKey(object)));
  const rejected = model.marked('exceeded').filter((item) => written.has(nameKey(item)));
  const resources = rejected.flatMap((item) => model.changeOf(item).exceeded ?? []);
  if (resources.length === 0) return;
  const message = l10n.t(
    "Quota exceeded: {0}. Can't make this change, because the quota allows only part of it. Raise the namespace's ResourceQuota, or request less.",
    namesText([...new Set(resources)]),
  );
  yield { code: 'rejected', level: 'refusal', message };
}

const ENFORCE_LABEL = 'pod-security.kubernetes.io/enforce';
const LEVELS_BY_STRICTNESS = ['privileged', 'baseline', 'restricted'];

/** Finds existing namespaces whose Pod Security level may become less strict. */
export function* relaxedPodSecurity({ model }: Future): Iterable<Risk> {
  for (const [item, { isCreated, isDeleted }] of model.changed) {
    if (item.kind !== 'Namespace' || isCreated || isDeleted) continue;
    const before = model.original(item)?.raw.metadata?.labels?.[ENFORCE_LABEL];
    const after = item.raw.metadata?.labels?.[ENFORCE_LABEL];
    if (before === after) continue;
    // Without a label, the cluster's default applies, which the API doesn't reveal.
    const oldStrictness = LEVELS_BY_STRICTNESS.indexOf(before ?? 'baseline');
    const newStrictness = LEVELS_BY_STRICTNESS.indexOf(after ?? 'privileged');
    if (newStrictness < oldStrictness) yield { code: 'pod-security-relaxed', namespace: item.name };
  }
}

/** Says what admission changes beyond the steps. The effects already include it. */
export function* mutationRisks({ model }: Future): Iterable<Risk> {
  for (const [{ kind, name }, { mutations = [] }] of model.changed) {
    const changes = mutations.filter((change) => !isDefault(change));
    if (changes.length === 0) continue;
    const isInSpec = affects(changes, 'spec');
    yield { code: 'mutation', kind, name, changes: describeChanges(changes, kind), isInSpec };
  }
}

/** The server completes `rollingUpdate` when a step adds a partition to it. */
function isDefault(change: Change): boolean {
  return change.type === 'value' && change.before === undefined && change.path[1] === 'updateStrategy';
}

const WORKLOAD_KINDS = ['Deployment', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob', 'Pod'];

/** Finds the pods that won't come back or won't start, and why. */
export function obstacleRisks({ rollouts, steps }: Future): Iterable<Risk> {
  return rollouts.flatMap((rollout) => [...risksOf(rollout.set, [...blockedPods(rollout).values()], steps)]);
}

/** Finds the obstacles that new pods meet only after something else has healed. */
export function laterObstacles({ expected, healed }: Prediction): Iterable<Risk> {
  const { atObstacles, steps } = healed;
  const known = new Map(expected.rollouts.flatMap((rollout) => [...blockedPods(rollout)]));
  const isNews = ([member, pod]: readonly [string, BlockedPod]): boolean => {
    const earlier = known.get(member);
    return !earlier || (isWaiting(earlier) && !isWaiting(pod));
  };
  return (atObstacles?.blocked ?? [])
    .flatMap(({ set, pods }) => [
      ...risksOf(
        set,
        [...pods].filter(isNews).map(([, pod]) => pod),
        steps,
      ),
    ])
    .map((risk) => ({ ...risk, condition: conditionOf(healed) }));
}

function isWaiting({ reason }: BlockedPod): boolean {
  return reason.type === 'waitsForOrdinal';
}

function* risksOf(set: SetItem, all: readonly BlockedPod[], steps: readonly Step[]): Iterable<Risk> {
  const appliesOtherWorkload = steps.some(
    ({ type, object }) =>
      type === 'apply' && WORKLOAD_KINDS.includes(object.kind) && nameKey(object) !== nameKey(set),
  );
  // A pod that only waits for another one isn't the cause, so it comes last.
  const blocked = all.toSorted((a, b) => Number(isWaiting(a)) - Number(isWaiting(b)));
  const groups = Map.groupBy(blocked, (pod) => JSON.stringify([pod.reason, pod.isLost, pod.keepsOldPod]));
  for (const pods of groups.values()) {
    yield {
      code: 'obstacle',
      ...(pods[0] as BlockedPod),
      set: set.name,
      namespace: set.namespace,
      daemonSet: set.kind === 'DaemonSet' ? set.name : undefined,
      positions: pods.map(({ name, node }) => node ?? name),
      appliesOtherWorkload,
    };
  }
}
