import { claimBase, parseOrdinal } from '../../domain/names.ts';
import { LIMITS } from '../../state/causes/limits.ts';
import { claimTemplateNames } from '../../state/needs/claims.ts';
import {
  type AnySet,
  controllerOf,
  isSet,
  type PodItem,
  type SetItem,
  type SimulatedObject,
} from './item.ts';

export function claimTemplatesOf({ raw }: SetItem): readonly string[] {
  return claimTemplateNames(raw.spec);
}

/** Returns whether a claim is named `<template>-<set>-<ordinal>`, for any ordinal. */
export function isTemplateClaim(claim: string, set: SetItem, templates = claimTemplatesOf(set)): boolean {
  return templates.some((template) => parseOrdinal(claimBase(template, set.name), claim) !== undefined);
}

/** Returns the offset of a pod from a StatefulSet's first ordinal, or -1 if it is outside the set's range. */
export function offsetIn(
  { name, raw }: Pick<SetItem, 'name' | 'raw'>,
  pod: Pick<SimulatedObject, 'name'>,
): number {
  const { replicas = 1, ordinals: { start = 0 } = {} } = raw.spec ?? {};
  const offset = (parseOrdinal(name, pod.name) ?? -1) - start;
  return offset >= 0 && offset < replicas ? offset : -1;
}

export function revisionOf({ labels }: SimulatedObject): string {
  return labels['controller-revision-hash'] ?? '';
}

/** Converts a number or a percentage of `total` to a number, like `GetScaledValueFromIntOrPercent`. */
export function resolvePercentage(value: number | string, total: number, round = Math.ceil): number {
  return typeof value === 'number' ? value : round((parseInt(value) * total) / 100);
}

/** Returns whether a controller counts a pod as available. */
export function isAvailable(pod: PodItem | undefined): boolean {
  return pod !== undefined && pod.isReady && !pod.isTerminating;
}

/** Returns the claims that a pod's successor uses, too. */
export function lastingClaims({ claims, ephemeralClaims }: PodItem): readonly string[] {
  return claims.filter((claim) => !ephemeralClaims.includes(claim));
}

/** Returns the set that controls a pod. `items` are by UID. */
export function controllingSet(
  items: ReadonlyMap<string, SimulatedObject>,
  pod: SimulatedObject,
): SetItem | undefined {
  const owner = items.get(controllerOf(pod)?.uid ?? '');
  return owner && isSet(owner) ? owner : undefined;
}

/** Returns whether a StatefulSet has claims, and a retention policy that deletes them. */
export function deletesClaims({ spec = {} }: AnySet, when: 'whenScaled' | 'whenDeleted'): boolean {
  const { persistentVolumeClaimRetentionPolicy: policy, volumeClaimTemplates = [] } = spec;
  return policy?.[when] === 'Delete' && volumeClaimTemplates.length > 0;
}

/** Returns whether a pod is in its first start, and nothing has gone wrong yet. `now` is in ms since 1970. */
export function isStarting(pod: PodItem, now: number): boolean {
  const { metadata, status } = pod.unsettled ?? {};
  if (pod.isReady || pod.isTerminating || pod.hasEnded || pod.failures.length > 0) return false;
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const age = now - new Date(metadata?.creationTimestamp ?? NaN).getTime();
  return (
    age < LIMITS.firstStart && !hasBeenReady(pod) && !containers.some(({ restartCount }) => restartCount)
  );
}

/** The condition Ready of a pod that has never been ready is as old as its start, within a second. */
export function hasBeenReady({ isReady, readySince, unsettled }: PodItem): boolean {
  const start = unsettled?.status?.startTime;
  return isReady || (start !== undefined && readySince > new Date(start).getTime() + 1000);
}
