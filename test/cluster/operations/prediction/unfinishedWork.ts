import { unreadyLabel } from '../../../../dev/cluster/kwok.ts';
import { isReady, type Live, type View } from './observer.ts';
import { failedCreations, startObstacles } from './realObstacles.ts';

// The end conditions of the controllers, the scheduler and the simulated kubelet. Nothing here uses the code
// under test.

/** The finalizer with which a world holds a pod. */
export const FINALIZER = 'example.com/hold';

/**
 * Lists the objects on which a controller still has to act. `stranded` has the UIDs of the pods whose kubelet
 * has failed.
 */
export function unfinishedWork(
  view: View,
  stranded: ReadonlySet<string>,
  isPoolTainted: boolean,
): readonly string[] {
  const isUnfinished = (object: Live): boolean => {
    switch (object.kind) {
      case 'Pod':
        return isPodChanging(object, view, stranded, isPoolTainted);
      case 'PersistentVolumeClaim':
        return isClaimChanging(object, view);
      case 'PersistentVolume':
        return isVolumeChanging(object, view);
      case 'StatefulSet':
      case 'DaemonSet':
        return isSetBehind(object, view);
      case 'Namespace':
        return isNamespaceEmptying(object, view);
      default:
        return false;
    }
  };
  return [...view.objects.values()]
    .filter((object) => isUnfinished(object) || awaitsGarbageCollector(object, view))
    .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
}

const isTerminating = (object: Live | undefined): boolean => object?.metadata.deletionTimestamp !== undefined;

function isPodChanging(
  pod: Live,
  view: View,
  stranded: ReadonlySet<string>,
  isPoolTainted: boolean,
): boolean {
  const { metadata } = pod;
  if (isTerminating(pod)) return !metadata.finalizers?.includes(FINALIZER) && !stranded.has(metadata.uid);
  if (metadata.labels?.[unreadyLabel] !== undefined) return isReady(pod);
  return !isReady(pod) && startObstacles(pod, view, isPoolTainted).length === 0;
}

function isClaimChanging(claim: Live, view: View): boolean {
  const { metadata, status } = claim;
  if (!isTerminating(claim)) return status?.phase === 'Pending';
  const isUsedBy = ({ metadata: pod, spec }: Live): boolean =>
    spec?.nodeName !== undefined &&
    (spec.volumes ?? []).some(
      ({ name, ephemeral, persistentVolumeClaim }) =>
        metadata.name === (ephemeral ? `${pod.name}-${name}` : persistentVolumeClaim?.claimName),
    );
  return !view.all('Pod').some(isUsedBy);
}

function isVolumeChanging({ spec, status }: Live, view: View): boolean {
  if (view.objects.has(spec?.claimRef?.uid ?? '')) return status?.phase !== 'Bound';
  return spec?.persistentVolumeReclaimPolicy === 'Delete' || status?.phase !== 'Released';
}

/**
 * Returns whether the controller has yet to see the set or its pods, or to replace the next pod of a rollout
 * that nothing blocks.
 */
function isSetBehind(set: Live, view: View): boolean {
  const { kind, metadata, status = {} } = set;
  if (isTerminating(set) || view.all('Namespace').some(isTerminating)) return false;
  if (status.observedGeneration !== metadata.generation) return true;
  // A re-created set doesn't adopt a pod that is terminating.
  const isOwn = (pod: Live): boolean =>
    !isTerminating(pod) || pod.metadata.ownerReferences?.[0]?.uid === metadata.uid;
  const pods = view.all('Pod').filter((pod) => pod.metadata.labels?.['app'] === metadata.name && isOwn(pod));
  if (kind === 'DaemonSet') return isDaemonSetBehind(set, pods, view);
  // A StatefulSet counts a terminating pod as ready for as long as the pod has the condition.
  const ready = pods.filter((pod) => isReady({ ...pod, metadata }));
  if (status.replicas !== pods.length || (status.readyReplicas ?? 0) !== ready.length) return true;
  return hasExactlyItsOrdinals(set, pods) && canUpdate(set, pods, status.updatedReplicas);
}

/** The number of pods isn't enough: one may be missing while another waits for its removal. */
export function hasExactlyItsOrdinals({ metadata, spec = {} }: Live, pods: readonly Live[]): boolean {
  const isInRange = (pod: Live): boolean => {
    const offset = Number(pod.metadata.name.slice(metadata.name.length + 1)) - (spec.ordinals?.start ?? 0);
    return offset >= 0 && offset < (spec.replicas ?? 0);
  };
  return pods.length === spec.replicas && pods.every(isInRange);
}

function isDaemonSetBehind(set: Live, pods: readonly Live[], view: View): boolean {
  const { desiredNumberScheduled = 0, updatedNumberScheduled } = set.status ?? {};
  // If the server rejects its pods, only another sync shows whether the controller is done.
  if (failedCreations(set, view).length > 0) return false;
  if (pods.length < desiredNumberScheduled) return true;
  return pods.length === desiredNumberScheduled && canUpdate(set, pods, updatedNumberScheduled);
}

function canUpdate({ spec }: Live, pods: readonly Live[], updated = 0): boolean {
  const { type, rollingUpdate } = spec?.updateStrategy ?? {};
  return (
    type !== 'OnDelete' && pods.every(isReady) && updated < pods.length - (rollingUpdate?.partition ?? 0)
  );
}

/** The namespace controller deletes the pods first, and everything else after they are gone. */
function isNamespaceEmptying(namespace: Live, view: View): boolean {
  if (!isTerminating(namespace)) return false;
  const pods = view.all('Pod');
  const contents = [...view.objects.values()].filter(({ metadata }) => metadata.namespace !== undefined);
  return !(pods.length > 0 ? pods : contents).every(isTerminating);
}

/** Returns whether the garbage collector has yet to delete an object, or to remove an owner from it. */
function awaitsGarbageCollector(object: Live, view: View): boolean {
  const { finalizers = [], ownerReferences = [] } = object.metadata;
  if (isTerminating(object)) return finalizers.includes('orphan');
  return ownerReferences.some(({ uid }) => {
    const owner = view.objects.get(uid);
    // The controller re-creates the revision of a terminating set. The garbage collector notices that only
    // when the set's last pod is gone.
    if (owner && object.kind === 'ControllerRevision') return false;
    return !owner || (isTerminating(owner) && owner.metadata.finalizers?.includes('foregroundDeletion'));
  });
}
