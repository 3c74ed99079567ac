import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { compareNames } from '../../domain/names.ts';
import { detectRole } from '../../domain/podLabels.ts';
import { type Draft, refused } from '../../plans/draft.worker.ts';
import { type PodItem, type SetItem, stepObject, types } from '../../plans/model/item.ts';
import { isUnchecked } from '../../plans/model/model.ts';
import { isAvailable, offsetIn } from '../../plans/model/sets.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import type { ReplacePodStep } from '../../plans/steps/replacePod.worker.ts';
import type { Step } from '../../plans/steps/table.worker.ts';
import { isOutage, placementOn } from '../../state/needs/placement.ts';
import { placementSpec } from '../../state/objects/trim.ts';
import type { OperationOf } from '../operation.ts';

/**
 * Returns a `deletePod` step for each pod. Each has its own group, so that a failure doesn't stop the others.
 * `completePlan` adds the effects and risks.
 * @throws UserError if a pod no longer exists or can't be read
 */
export async function planDeletePods(
  snapshot: Snapshot,
  { pods, force }: OperationOf<'deletePods'>,
): Promise<Draft> {
  const livePods = await Promise.all(pods.map((pod) => snapshot.existing(types.Pod, pod)));
  // With OrderedReady, the lowest missing ordinal blocks the others. Other orders race the controller.
  livePods.sort((a, b) => compareNames(a.name, b.name));
  return {
    steps: livePods.map((pod) => ({
      type: 'deletePod',
      extra: false,
      object: stepObject(pod),
      group: pod.uid,
      force,
    })),
  };
}

/**
 * Returns the steps that replace the chosen pod, or each pod in turn. Returns a refusal unless all pods are
 * ready and would be re-created.
 * @throws UserError if the set or its pods can't be read
 */
export async function planDrill(snapshot: Snapshot, operation: OperationOf<'drill'>): Promise<Draft> {
  const set = await snapshot.set(operation.set);
  if (set.isTerminating) return refused('terminating', l10n.t('{0} is being deleted.', set.name));
  const members = await readMembers(snapshot, set);
  const unreadyPod = members.find((pod) => !isAvailable(pod));
  if (unreadyPod || members.length < Math.max(1, expectedMembers(snapshot, set))) {
    const name = (unreadyPod ?? set).name;
    return refused(
      'not-ready',
      l10n.t("{0} isn't ready. Wait until all pods of {1} are ready.", name, set.name),
    );
  }
  const pod = operation.pod && (await snapshot.existing(types.Pod, operation.pod));
  const chosenPods = members.filter(({ uid }) => pod === undefined || pod.uid === uid);
  if (pod && chosenPods.length === 0) {
    return refused(
      'no-successor',
      l10n.t("{0} {1} wouldn't re-create pod {2}. Select another pod.", set.kind, set.name, pod.name),
    );
  }
  return { steps: replacements(set, chosenPods) };
}

/**
 * Returns the pods that a set would re-create, without leftover and misscheduled pods.
 * @throws UserError (`forbidden`) if pods can't be listed
 */
export async function readMembers(snapshot: Snapshot, set: SetItem): Promise<readonly PodItem[]> {
  await snapshot.require(types.Pod, set.namespace);
  if (isUnchecked(snapshot, types.Pod, set.namespace)) {
    throw new UserError({
      code: 'forbidden',
      message: l10n.t("Can't list the pods of {0}.", set.name),
      remedy: l10n.t('Ask your cluster administrator for permission to list pods.'),
    });
  }
  const pods = snapshot.podsOf(set);
  if (set.kind === 'StatefulSet') return pods.filter((pod) => offsetIn(set, pod) >= 0);
  await snapshot.loadNodes();
  const spec = placementSpec(set.raw.spec?.template?.spec);
  return pods.filter((pod) => {
    const node = snapshot.nodes.get(pod.node ?? '');
    const placement = node && placementOn(spec, node);
    return !placement || placement.shouldRun || isOutage(placement.reasons);
  });
}

/** A DaemonSet's status still counts a node after it has got a NoSchedule taint (`syncNodeUpdate`). */
function expectedMembers({ nodes, hasAllNodes }: Snapshot, set: SetItem): number {
  if (set.kind === 'StatefulSet' || !hasAllNodes) return desiredPods(set);
  const spec = placementSpec(set.raw.spec?.template?.spec);
  return [...nodes.values()].filter((node) => node && placementOn(spec, node).shouldRun).length;
}

function desiredPods({ kind, raw }: SetItem): number {
  return (kind === 'StatefulSet' ? raw.spec?.replicas : raw.status?.desiredNumberScheduled) ?? 0;
}

/** Returns the steps that replace pods one at a time: the highest ordinal first, but a primary last. */
export function replacements(set: SetItem, pods: readonly PodItem[]): readonly Step[] {
  const templateLabels = set.raw.spec?.template?.metadata?.labels;
  const rank = ({ labels }: PodItem): number => Number(detectRole(labels, templateLabels) === 'primary');
  return pods
    .toSorted((a, b) => rank(a) - rank(b) || comparePositions(set, b, a))
    .map((pod) => replacement(set, pod));
}

/** Like {@link replacements}, but the lowest ordinal is first, because the controller waits for it. */
export function failingReplacements(set: SetItem, pods: readonly PodItem[]): readonly Step[] {
  return pods
    .toSorted((a, b) => comparePositions(set, a, b))
    .map((pod) => ({ ...replacement(set, pod), isFailing: true }));
}

function replacement(set: SetItem, pod: PodItem): ReplacePodStep {
  const pods = desiredPods(set);
  return {
    type: 'replacePod',
    extra: false,
    object: stepObject(pod),
    set: stepObject(set),
    pods,
    group: set.uid,
  };
}

function comparePositions({ kind }: SetItem, a: PodItem, b: PodItem): number {
  return kind === 'StatefulSet' ? compareNames(a.name, b.name) : compareNames(a.node ?? '', b.node ?? '');
}
