import type { Pod, SetObject } from './objects.ts';
import type { PodRef, SetRef, TargetRef } from '../rows/rows.ts';

export function targetRef({ context, targetId }: TargetRef): TargetRef {
  return targetId === undefined ? { context } : { context, targetId };
}

export function setRef(set: SetObject, target: TargetRef): SetRef {
  const { uid, name, namespace } = set.meta;
  return { kind: set.kind, ...targetRef(target), namespace, name, uid };
}

export function podRef(pod: Pod, target: TargetRef): PodRef {
  const { uid, name, namespace } = pod.meta;
  return { ...targetRef(target), namespace, name, uid };
}
