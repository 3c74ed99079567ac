import { delays } from '../../../../dev/cluster/kwok.ts';
import type { Live, View, Warning } from './observer.ts';

// What really keeps pods from starting, as the codes of causes. Nothing here uses the code under test.

const codesByMessage = [
  [/exceeded quota/, 'quota-exceeded'],
  [/failed quota: \S+ must specify/, 'quota-incomplete'],
  [/violates PodSecurity/, 'pod-security'],
  [/serviceaccount "\w+" not found/, 'object-missing'],
  [/denied the request/, 'policy-denied'],
  [/failed calling webhook/, 'webhook-failed'],
  [/pvc \S+ is being deleted/, 'claim-terminating'],
] as const;

/**
 * A successor is also rejected for a moment until a deleted claim is gone, or until a quota no longer counts
 * the predecessor.
 */
function isOutdated({ message }: Warning, view: View): boolean {
  const [, claim] = /pvc (\S+) is being deleted/.exec(message) ?? [];
  if (claim !== undefined) return !view.named('PersistentVolumeClaim', claim)?.metadata.deletionTimestamp;
  const [, resource, amount] = /used: ([^=]+)=(\w+)/.exec(message) ?? [];
  return resource !== undefined && view.named('ResourceQuota', 'world')?.status?.used?.[resource] !== amount;
}

function codesOf(warnings: readonly Warning[], view: View): readonly string[] {
  return warnings
    .filter((warning) => !isOutdated(warning, view))
    .flatMap(({ message }) => codesByMessage.find(([pattern]) => pattern.test(message))?.[1] ?? []);
}

/** Returns the events in which the controller of a set reports that it couldn't create a pod or its claim. */
export function failedCreations(set: Live | undefined, view: View): readonly Warning[] {
  return view.warningsOf(set).filter(({ reason }) => reason === 'FailedCreate');
}

/** Returns why the controller couldn't create a pod. The events of a DaemonSet don't tell its pods apart. */
export function creationObstacles(set: Live | undefined, pod: string, view: View): readonly string[] {
  const isAboutPod = ({ message }: Warning): boolean =>
    set?.kind === 'DaemonSet' || message.includes(`Pod ${pod} in`);
  return codesOf(failedCreations(set, view).filter(isAboutPod), view);
}

/** Returns why a pod that exists will never start. Several codes can describe one obstacle. */
export function startObstacles(pod: Live, view: View, isPoolTainted: boolean): readonly string[] {
  const { metadata, spec = {}, status = {} } = pod;
  const fromFakeKubelet = metadata.annotations?.[delays.ready] === undefined ? [] : ['object-missing'];
  if (spec.nodeName !== undefined) return status.startTime ? fromFakeKubelet : [];
  const isUnschedulable = status.conditions?.some(({ reason }) => reason === 'Unschedulable') === true;
  // Only a tainted node has local volumes. It may have failed, too.
  const codes = [
    ...(isUnschedulable && isPoolTainted ? ['taint', 'taints'] : []),
    ...(isUnschedulable && hasLocalVolume(pod, view) ? ['taint', 'taints', 'node-not-ready'] : []),
    ...claimObstacles(pod, view),
  ];
  // Without an obstacle, the pod is about to be scheduled.
  return codes.length > 0 ? [...codes, ...fromFakeKubelet] : [];
}

function hasLocalVolume({ metadata }: Live, view: View): boolean {
  const name = view.named('PersistentVolumeClaim', `data-${metadata.name}`)?.spec?.volumeName ?? '';
  return view.named('PersistentVolume', name)?.spec?.nodeAffinity !== undefined;
}

function claimObstacles(pod: Live, view: View): readonly string[] {
  return (pod.spec?.volumes ?? []).flatMap(({ name }) => {
    if (name === 'scratch' && !view.named('PersistentVolumeClaim', `${pod.metadata.name}-scratch`))
      return codesOf(view.warningsOf(pod), view);
    if (name !== 'shared') return [];
    const claim = view.named('PersistentVolumeClaim', name);
    if (claim && !claim.metadata.deletionTimestamp) return [];
    // A claim that is being deleted disappears with the last pod that uses it.
    return claim ? ['claim-terminating'] : ['claim-missing', 'claim-terminating'];
  });
}
