import type { V1ContainerStateTerminated } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { lookUpCause } from '../../state/causes/cause.ts';
import { makesRoom } from '../../state/causes/outdatedReasons.ts';
import type { Reason } from '../../state/causes/reason.ts';
import { lacksOnlyHostPort } from '../../state/causes/schedulerMessage.ts';
import { hasAllHostPorts } from '../../state/needs/hostPorts.ts';
import { findPodReferences } from '../../state/needs/references.ts';
import type { Obstacle } from '../model/checks.ts';
import { type PodItem, types } from '../model/item.ts';
import { offsetIn, revisionOf } from '../model/sets.ts';
import type { Rollout } from './rollout.ts';

// What the pods that fail now say about new pods.

/** How long (ms) the kubelet can take to update the files of a mounted ConfigMap or Secret. */
const MOUNT_DELAY_MS = 120_000;

/** Returns the pod that a new one replaces, if it had the same revision and wasn't ready. */
function brokenPredecessor(rollout: Rollout, pod: PodItem): PodItem | undefined {
  return rollout.brokenMembers
    .get(rollout.memberOf(pod))
    ?.find((old) => revisionOf(old) === revisionOf(pod) && !rollout.model.retried.has(old));
}

/** Returns whether the pod's revision failed in its predecessor, or fails elsewhere and works nowhere. */
export function repeatsFailure(rollout: Rollout, pod: PodItem): boolean {
  const revision = revisionOf(pod);
  const hasFailed = (peer: PodItem): boolean =>
    revisionOf(peer) === revision &&
    !rollout.model.retried.has(peer) &&
    !peer.failures.some((failure) => endsWithPredecessor(rollout, pod, peer, failure));
  const peers = rollout.servingRevisions.has(revision) ? [] : rollout.failingPods;
  return [brokenPredecessor(rollout, pod) ?? [], peers].flat().some(hasFailed);
}

/** Finds a pod of the set whose failure shows that the new pod's image or revision doesn't work. */
export function failingPeer(rollout: Rollout, pod: PodItem): Obstacle | undefined {
  const { servingMembers, servingRevisions } = rollout;
  const predecessor = brokenPredecessor(rollout, pod);
  // The pod replaces a working one, or one that blocks a rollout, with a revision that works nowhere.
  const isBlocker = predecessor !== undefined && servingMembers.size > 0;
  const isUnproven =
    (servingMembers.has(rollout.memberOf(pod)) || isBlocker) && !servingRevisions.has(revisionOf(pod));
  for (const peer of [predecessor ?? [], rollout.failingPods].flat()) {
    const provesFailure = isUnproven && revisionOf(peer) === revisionOf(pod);
    const mayHaveEnded = (failure: Reason): boolean =>
      failure.type === 'container'
        ? isReconfigured(rollout, peer)
        : endsWithPredecessor(rollout, pod, peer, failure);
    const reason = rollout
      .failuresOf(peer)
      .find((failure) => (provesFailure && !mayHaveEnded(failure)) || hasSameBadImage(pod, peer, failure));
    if (reason) return { reason, peer: peer.name };
  }
  return undefined;
}

/** Returns whether a ConfigMap or Secret of a failing pod may have changed since its last attempt. */
function isReconfigured(rollout: Rollout, peer: PodItem): boolean {
  const { model } = rollout;
  const { namespace = '', unsettled: { metadata, status = {} } = {} } = peer;
  const time = (value: Date | string | undefined): number => new Date(value ?? 0).getTime();
  const runs = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  // A container that couldn't be started has the start time 0.
  const attempts = runs
    .flatMap(
      ({ state, lastState }): Json<V1ContainerStateTerminated> | [] =>
        state?.terminated ?? lastState?.terminated ?? state?.running ?? [],
    )
    .map(({ startedAt, finishedAt }) => time(startedAt) || time(finishedAt));
  // The kubelet keeps trying to create a container that has never run.
  const lastAttempt = Math.max(0, ...attempts) || model.state.date;
  const changed = findPodReferences(rollout.templateOf(revisionOf(peer))?.spec).filter((reference) => {
    model.ask({ type: 'reference', namespace, reference });
    const object = model.named(types[reference.kind], namespace, reference.name);
    if (!object) return false;
    const { writtenAt = 0 } = object;
    const { isCreated, changes = [] } = model.changeOf(object);
    const isUnseen = writtenAt + (reference.isReadOnce ? 0 : MOUNT_DELAY_MS) >= lastAttempt;
    return (
      isCreated === true || changes.length > 0 || (isUnseen && writtenAt > time(metadata?.creationTimestamp))
    );
  });
  return changed.length > 0;
}

/** A peer may lack a node only because of the pod that the new one replaces. */
function endsWithPredecessor(rollout: Rollout, pod: PodItem, peer: PodItem, failure: Reason): boolean {
  if (failure.type !== 'unschedulable') return false;
  const { set, servingMembers } = rollout;
  const predecessor = servingMembers.get(rollout.memberOf(pod));
  // With maxSurge, it stays until the new one is ready.
  if (!predecessor?.isTerminating) return false;
  // If the peer's node has no old pod of the DaemonSet, another workload is in the way.
  if (set.kind === 'DaemonSet' && !servingMembers.has(rollout.memberOf(peer))) return false;
  if (!lacksOnlyHostPort(failure.message)) return makesRoom(predecessor.spec, pod.spec, failure.message);
  // A StatefulSet's pending peer, or its successor, takes the port as soon as it is free.
  if (set.kind === 'StatefulSet' && offsetIn(set, peer) >= 0) return false;
  // The pods of a list lack their host ports.
  const [old, current] = [predecessor, pod].map((one) => rollout.templateOf(revisionOf(one))?.spec);
  return hasAllHostPorts(old, current);
}

/** Running pods prove nothing about an image, because their nodes may have a copy. */
function hasSameBadImage(pod: PodItem, peer: PodItem, failure: Reason): boolean {
  if (failure.type !== 'container') return false;
  const { image } = containersOf(peer).find(({ name }) => name === failure.name) ?? {};
  if (!containersOf(pod).some((container) => container.image === image)) return false;
  const { code } = lookUpCause(failure);
  if (code === 'image-not-found' || code === 'image-name-invalid') return true;
  // Another revision may have a pull secret, and another node other credentials.
  const isOnOtherNode = pod.node !== undefined && pod.node !== peer.node;
  return code === 'image-denied' && revisionOf(peer) === revisionOf(pod) && !isOnOtherNode;
}

function containersOf({ spec }: PodItem) {
  return [...(spec.initContainers ?? []), ...(spec.containers ?? [])];
}
