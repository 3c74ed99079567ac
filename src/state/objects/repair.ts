import type { V1Container, V1Pod } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';

// A repair keeps all its state in the pod, so that any window can finish it.

/** Marks a pod in repair, with the start in seconds since 1970. Our lists have labels, but no annotations. */
export const REPAIR_LABEL = 'kubesets/repair-since';

/**
 * Replaces the images of such a pod. The kubelet stops a container whose image changes, and can't pull a name
 * with capitals.
 */
export const STOPPED_IMAGE = 'Stopped-For-Repair';

/** Our reason for its containers. The kubelet alternates `InvalidImageName` and `CrashLoopBackOff`. */
export const STOPPED_REASON = 'StoppedForRepair';

/** Returns the annotation that has the real image of a container. */
export function imageAnnotation(container: string): string {
  return `image.kubesets/${container}`;
}

/** Returns when a pod's repair began, in ms since 1970, or undefined if there is none. */
export function repairSince(labels: Readonly<Record<string, string | undefined>> = {}): number | undefined {
  const value = labels[REPAIR_LABEL];
  return value !== undefined && /^\d{1,11}$/.test(value) ? Number(value) * 1000 : undefined;
}

/** Returns whether the kubelet can't start any of a pod's own containers. */
export function hasOnlyStoppedImages({ spec = {} }: Json<V1Pod>): boolean {
  return [...(spec.containers ?? []), ...(spec.initContainers ?? [])].every(hasStoppedImage);
}

/** A webhook may put a registry before the name, which stays invalid. */
export function hasStoppedImage({ image = '' }: Pick<V1Container, 'image'>): boolean {
  return image.split('/').at(-1)?.split(':')[0] === STOPPED_IMAGE;
}
