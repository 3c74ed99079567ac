import type { V1Container, V1Pod } from '@kubernetes/client-node';
import type { Json } from '../../../kube/api/types.ts';
import { imageAnnotation, STOPPED_IMAGE } from '../../../state/objects/repair.ts';

type Pod = Json<V1Pod>;

/** Returns the containers and init containers of a pod. Those that are stopped for repair have their real images. */
export function realContainers({ metadata, spec = {} }: Pod): readonly Json<V1Container>[] {
  return [...(spec.containers ?? []), ...(spec.initContainers ?? [])].map((container) =>
    hasStoppedImage(container)
      ? { ...container, image: metadata?.annotations?.[imageAnnotation(container.name ?? '')] ?? '' }
      : container,
  );
}

/** Returns whether the kubelet can't start any of a pod's own containers. */
export function hasOnlyStoppedImages({ spec = {} }: Pod): boolean {
  return [...(spec.containers ?? []), ...(spec.initContainers ?? [])].every(hasStoppedImage);
}

/** A webhook may put a registry before the name, which stays invalid. */
function hasStoppedImage({ image = '' }: Json<V1Container>): boolean {
  return image.split('/').at(-1)?.split(':')[0] === STOPPED_IMAGE;
}

/** Returns the names of the running containers, without ephemeral ones. */
export function runningContainers({ status = {} }: Pod): readonly string[] {
  const all = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  return all.flatMap(({ name = '', state }) => (state?.running ? name : []));
}

export function ephemeralState({ status }: Pod, name: string | undefined) {
  return status?.ephemeralContainerStatuses?.find((one) => one.name === name)?.state ?? {};
}

/**
 * Returns whether a repair container is the only writer. An older status can miss a container that was just restarted. This one can't:
 * the repair container was added after the images were replaced, so the kubelet has acted on both.
 */
export function isReadyForRepair(pod: Pod, container: string | undefined): boolean {
  return (
    hasOnlyStoppedImages(pod) &&
    runningContainers(pod).length === 0 &&
    ephemeralState(pod, container).running !== undefined
  );
}
