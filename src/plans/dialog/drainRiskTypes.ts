import * as l10n from '@vscode/l10n';
import { sentence } from '../../base/text.ts';
import { namesText, objectsText, qualifiedName } from '../model/changeText.ts';
import type { Workload } from '../model/workloads.ts';
import { defineRisk, type Names, type Objects, sentences } from './riskType.ts';

/** What keeps pods on a node. */
export type DrainBlocker =
  /** `awaited` are the pods that have to be ready first. With `isDeadlock`, they wait for the node. */
  | {
      type: 'budget';
      budget: string;
      awaited: Names;
      isDeadlock: boolean;
      unless?: 'operator' | 'node';
      /** The kept pods aren't ready themselves. Delete Pod or `unhealthyPodEvictionPolicy` lets them go. */
      isUnhealthy?: boolean;
    }
  /** The budget's controller can't count its pods, for example because it selects those of `jobs`. */
  | { type: 'syncFailed'; budget: string; problem: string; jobs: Names }
  | { type: 'budgets'; budgets: Names }
  | { type: 'return' }
  | { type: 'rejection'; problem: string }
  | { type: 'termination'; isNodeDown: boolean };

export const drainRiskTypes = {
  'drain-blocked': defineRisk<Objects & DrainBlocker>({
    meaning: "A [drain](drains.md) can't finish, for example because of a PodDisruptionBudget",
    level: 'availability',
    headline: blockedHeadline,
    outcome: (blocker) => ({
      kind: 'blocked',
      rank: Number('unless' in blocker && blocker.unless !== undefined),
      aside: ['budget', 'budgets', 'syncFailed'].includes(blocker.type)
        ? l10n.t('by its budget')
        : blockerText(blocker),
      reason: blockerText(blocker),
      wayOut: unblockingText(blocker),
    }),
  }),
  'drain-force': defineRisk<Objects>({
    meaning: 'A drain evicts pods without a controller, or whose DaemonSet is gone. kubectl needs `--force`',
    level: 'availability',
    headline: ({ objects: { length } }) =>
      length === 1 ? l10n.t("A pod won't come back.") : l10n.t("{0} pods won't come back.", length),
    message: ({ objects }) =>
      l10n.t('No controller will re-create {0}.', objectsText(objects, Infinity, true)),
    outcome: ({ objects }) => ({
      kind: 'staysDown',
      names: objects.map(qualifiedName),
      aside: l10n.t('no controller'),
      reason: l10n.t('No controller will re-create {0}.', objectsText(objects, 3, true)),
    }),
  }),
  'drain-fails-job': defineRisk<Objects>({
    meaning: 'A drain evicts the pod of a Job that has no retry left',
    level: 'availability',
    headline: ({ objects }) => l10n.t('Job {0} will fail.', objectsText(objects, 3)),
    outcome: ({ objects }) => ({
      kind: 'staysDown',
      names: objects.map(({ name }) => `Job ${name}`),
      aside: l10n.t('fails'),
      reason: l10n.t("An eviction counts as a failure, and it won't be retried."),
      wayOut: l10n.t('Wait until the Job is done.'),
    }),
  }),
  'drain-restarts-job': defineRisk<Objects>({
    meaning: 'A drain evicts the pod of a Job, which starts it again',
    level: 'other',
    message: ({ objects }) => l10n.t('Interrupted Jobs: {0}.', objectsText(objects, 3)),
  }),
  'drain-outage': defineRisk<{ deployments: readonly Workload[]; isLasting: boolean }>({
    meaning: 'A drain evicts all ready pods of a Deployment',
    level: 'availability',
    headline: ({ deployments, isLasting }) =>
      isLasting ? l10n.t('No pod of {0} will be ready.', objectsText(deployments, 3)) : undefined,
    message: ({ deployments, isLasting }) =>
      isLasting
        ? l10n.t('No pod of {0} will be ready.', objectsText(deployments, 3))
        : l10n.t('Without a ready pod until a new one has started: {0}.', objectsText(deployments, 6)),
    outcome: ({ deployments, isLasting }) => ({
      kind: isLasting ? 'down' : 'brieflyDown',
      workloads: deployments,
      reason: '',
    }),
  }),
  'drain-empty-dir': defineRisk<Objects<{ volumes?: Names }>>({
    meaning: 'A drain evicts pods with `emptyDir` volumes. kubectl needs `--delete-emptydir-data`',
    level: 'detail',
    message({ objects }) {
      const pods = objects.map((pod) => `${qualifiedName(pod)} (${pod.volumes?.join(', ')})`);
      return l10n.t('The files in these emptyDir volumes will be lost: {0}.', namesText(pods, Infinity));
    },
  }),
  'eviction-blocked': defineRisk<Objects & { problem: string }>({
    meaning: "A drain leaves a pod on the node, because its DaemonSet can't be read",
    level: 'availability',
    message: ({ objects, problem }) =>
      l10n.t("{0} can't be evicted now: {1}", objectsText(objects, undefined, true), problem),
  }),
};

function unblockingText(blocker: Objects & DrainBlocker): string | undefined {
  if (blocker.type !== 'budget' || !blocker.isUnhealthy) return undefined;
  return l10n.t(
    'Use Delete Pod for {0}, or set unhealthyPodEvictionPolicy: AlwaysAllow in {1}.',
    objectsText(blocker.objects, 3),
    blocker.budget,
  );
}

function blockedHeadline(blocker: DrainBlocker): string {
  if (blocker.type !== 'budget') return l10n.t("The drain can't finish.");
  if (blocker.unless === 'node') return l10n.t("The drain can't finish, unless a node is added.");
  if (blocker.unless === 'operator') return l10n.t("The drain can't finish, unless an operator allows it.");
  return blocker.awaited.length > 0 && !blocker.isDeadlock && !blocker.isUnhealthy
    ? l10n.t("The drain can't finish without {0}.", namesText(blocker.awaited, 3))
    : l10n.t("The drain can't finish.");
}

function blockerText(blocker: Objects & DrainBlocker): string {
  const pods = objectsText(blocker.objects, 3);
  switch (blocker.type) {
    case 'budget':
      return budgetText(blocker, pods);
    case 'syncFailed':
      return sentences(
        l10n.t(
          "PodDisruptionBudget {0} can't count its pods, so it allows no eviction: {1}",
          blocker.budget,
          sentence(blocker.problem),
        ),
        blocker.jobs.length > 0 && l10n.t('It also selects the pods of Job {0}.', namesText(blocker.jobs, 3)),
      );
    case 'budgets':
      return l10n.t(
        'The server evicts no pod with several PodDisruptionBudgets: {0} ({1}).',
        pods,
        namesText(blocker.budgets, 3),
      );
    case 'return':
      return l10n.t(
        "{0} will return to the node, because the cordon doesn't stop it, and no other node fits.",
        pods,
      );
    case 'rejection':
      return l10n.t('The server rejects the eviction of {0}: {1}', pods, sentence(blocker.problem));
    case 'termination':
      return blocker.isNodeDown
        ? l10n.t("{0} can't end while the node isn't ready.", pods)
        : l10n.t('A finalizer keeps {0} from ending.', pods);
  }
}

function budgetText(
  { budget, awaited, isDeadlock, isUnhealthy }: DrainBlocker & { type: 'budget' },
  pods: string,
): string {
  const names = namesText(awaited, 3);
  if (isUnhealthy)
    return l10n.t("PodDisruptionBudget {0} also protects pods that aren't ready: {1}.", budget, pods);
  if (awaited.length === 0)
    return l10n.t("PodDisruptionBudget {0} doesn't allow the eviction of {1}.", budget, pods);
  return isDeadlock
    ? l10n.t(
        "PodDisruptionBudget {0} keeps {1} on the node, because {2} can't start elsewhere.",
        budget,
        pods,
        names,
      )
    : l10n.t('PodDisruptionBudget {0} keeps {1} on the node until more pods are ready.', budget, pods);
}
