import type { V1Container, V1Pod } from '@kubernetes/client-node';
import type { Json } from '../../../kube/api/types.ts';
import { hasOnlyStoppedImages, hasStoppedImage, imageAnnotation } from '../../../state/objects/repair.ts';

type Pod = Json<V1Pod>;

/** Returns a pod's containers and init containers, with the images that they had before a repair. */
export function realContainers({ metadata, spec = {} }: Pod): readonly Json<V1Container>[] {
  return [...(spec.containers ?? []), ...(spec.initContainers ?? [])].map((container) =>
    hasStoppedImage(container)
      ? { ...container, image: metadata?.annotations?.[imageAnnotation(container.name ?? '')] ?? '' }
      : container,
  );
}

/** Returns the names of the running containers, without ephemeral ones. */
export function runningContainers({ status = {} }: Pod): readonly string[] {
  const all = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  return all.filter(({ state }) => state?.running).map(({ name = '' }) => name);
}

export function ephemeralState({ status }: Pod, name: string | undefined) {
  return status?.ephemeralContainerStatuses?.find((container) => container.name === name)?.state ?? {};
}

/**
 * Returns whether a repair container is the only writer. An older status can miss a container that was just
 * restarted. This one can't: the repair container was added after the images were replaced, so the kubelet
 * has acted on both.
 */
export function isReadyForRepair(pod: Pod, container: string | undefined): boolean {
  return (
    hasOnlyStoppedImages(pod) &&
    runningContainers(pod).length === 0 &&
    ephemeralState(pod, container).running !== undefined
  );
}
