import type { V1StatefulSet } from '@kubernetes/client-node';
import { ifForbidden } from '../../base/errors.ts';
import { scaleUp } from '../causes/pendingReasons.ts';
import { findSpreadKeys } from '../needs/antiAffinity.ts';
import { volumeTermsOf } from '../needs/volumeNodes.ts';
import type { Pod } from '../objects/objects.ts';
import type { PodEvidence, VolumeFacts } from '../objects/podEvidence.ts';
import { hasEnded } from '../objects/podStatus.ts';
import { placementSpec } from '../objects/trim.ts';
import { readClaimEvidence } from './claims.ts';
import { findOutdatedPeer, findPortUser } from './peers.ts';
import type { Reads } from './reads.ts';
import { readShortages } from './room.ts';

// Reads why a pod has no node.

export async function readSchedulingEvidence(
  reads: Reads,
  pod: Pod,
  progress: PodEvidence['progress'],
): Promise<PodEvidence> {
  const raw = await reads.pod(pod.meta);
  if (raw?.metadata?.uid !== pod.meta.uid) return {};
  const volumes = await readVolumes(reads, pod);
  const getsNode = scaleUp({ progress }, reads.session.client.clock.date()) !== undefined;
  const shortages = getsNode ? [] : await readShortages(reads, pod, raw, volumes);
  const spreadKeys = pod.targetNode === undefined ? findSpreadKeys(raw) : [];
  const siblings = spreadKeys.length > 0 ? reads.session.store.podsOf(pod.meta.owner?.uid ?? '') : [];
  return {
    placement: placementSpec(raw.spec),
    addedSelector: await readAddedSelector(reads, pod, raw.spec?.nodeSelector),
    spreadKeys,
    siblingNodes: siblings.flatMap(({ nodeName, phase }) => (hasEnded(phase) ? [] : (nodeName ?? []))),
    schedulerName: raw.spec?.schedulerName,
    gates: raw.spec?.schedulingGates?.flatMap(({ name }) => name ?? []),
    volumes,
    shortages,
    ...(await readClaimEvidence(reads, pod)),
    outdatedPeer: await findOutdatedPeer(reads, pod, raw, shortages, volumes),
    portUser: await findPortUser(reads, pod, raw, volumes),
  };
}

/** Compares a pod's nodeSelector with that of its own revision, because the template may have changed. */
async function readAddedSelector(
  reads: Reads,
  { meta: { namespace, owner }, revision, conditions }: Pod,
  selector: Readonly<Record<string, string>> | undefined,
): Promise<readonly string[]> {
  if (!selector || !owner || !conditions.some(({ message }) => message?.includes('selector'))) return [];
  const name = owner.kind === 'DaemonSet' ? `${owner.name}-${revision}` : revision;
  const read = await reads.request(`controllerrevision/${name}`, ({ apps }) =>
    apps.readNamespacedControllerRevision({ namespace, name }).catch(ifForbidden(undefined)),
  );
  const template = (read?.data as V1StatefulSet | undefined)?.spec?.template.spec;
  if (!template) return [];
  const added = Object.entries(selector).filter(([key]) => template.nodeSelector?.[key] === undefined);
  return added.map((label) => label.join('='));
}

async function readVolumes(
  reads: Reads,
  { meta: { namespace }, claims }: Pod,
): Promise<readonly VolumeFacts[]> {
  const volumes: VolumeFacts[] = [];
  for (const claim of claims) {
    const name = reads.session.store.claim(namespace, claim)?.volume;
    const volume =
      name &&
      (await reads.request(`persistentvolume/${name}`, ({ core }) => core.readPersistentVolume({ name })));
    if (volume) volumes.push({ name, claim, terms: volumeTermsOf(volume), isCsi: !!volume.spec?.csi });
  }
  return volumes;
}
