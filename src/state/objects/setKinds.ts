import type { SetObject } from './objects.ts';

export type SetKind = SetObject['kind'];

/** The names that differ between StatefulSets and DaemonSets. `members/member.ts` defines how each kind identifies its pods. */
export const setKinds = {
  StatefulSet: { resource: 'statefulsets', readyField: 'readyReplicas' },
  DaemonSet: { resource: 'daemonsets', readyField: 'numberReady' },
} as const satisfies Record<SetKind, KindFacts>;

interface KindFacts {
  /** The plural name in the API. */
  readonly resource: string;
  /** The field of `status` that counts ready pods. */
  readonly readyField: string;
}

/** The resources of both kinds. */
export const setResources = Object.values(setKinds).map(({ resource }) => resource);

export function isSetKind(kind: string): kind is SetKind {
  return Object.hasOwn(setKinds, kind);
}

/** Returns the number of pods that the controller aims for. */
export function desiredPods(set: SetObject): number {
  return set.kind === 'StatefulSet' ? set.replicas : set.status.desired;
}
