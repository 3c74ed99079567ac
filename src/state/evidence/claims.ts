import type { V1PersistentVolume, V1PersistentVolumeClaim } from '@kubernetes/client-node';
import { LRUCache } from 'lru-cache';
import { ifForbidden } from '../../base/errors.ts';
import { memo } from '../../base/memo.ts';
import { claimBase, parseOrdinal } from '../../domain/names.ts';
import { listAll } from '../../kube/api/list.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Json } from '../../kube/api/types.ts';
import { compareClaim } from '../causes/outdatedReasons.ts';
import { findVolumeMismatch } from '../causes/volumeMismatches.ts';
import type { Pod } from '../objects/objects.ts';
import type { PodEvidence } from '../objects/podEvidence.ts';
import { findDefaultClass } from '../objects/storageClasses.ts';
import type { Session } from '../session/session.ts';
import { type Reads, TIMEOUT_MS } from './reads.ts';

// Reads why the claims of a pod have no volume.

const PROVISIONER = 'volume.kubernetes.io/storage-provisioner';

export async function readClaimEvidence(reads: Reads, pod: Pod): Promise<PodEvidence> {
  const { namespace } = pod.meta;
  const claims: V1PersistentVolumeClaim[] = [];
  for (const name of pod.claims) {
    if (reads.session.store.claim(namespace, name)?.phase !== 'Pending') continue;
    const claim = await reads.request(`persistentvolumeclaim/${name}`, ({ core }) =>
      core.readNamespacedPersistentVolumeClaim({ namespace, name }),
    );
    if (claim) claims.push(claim);
  }
  if (claims.length === 0) return {};
  const defaultClass = await readDefaultClass(reads);
  return {
    defaultClass,
    provisioners: await readProvisioners(reads, claims),
    outdatedClaims: await findOutdatedClaims(reads, pod, claims, defaultClass?.name),
    volumeMismatches: await findVolumeMismatches(reads, claims),
  };
}

/** Many users may not list storage classes. The cause is known without them. */
async function readDefaultClass(reads: Reads): Promise<PodEvidence['defaultClass']> {
  const list = await reads.request('storageclasses', ({ storage }) =>
    storage.listStorageClass().catch(ifForbidden(undefined)),
  );
  const found = findDefaultClass(list?.items ?? []);
  return found && { name: found.metadata?.name ?? '', provisioner: found.provisioner };
}

async function readProvisioners(
  reads: Reads,
  claims: readonly V1PersistentVolumeClaim[],
): Promise<PodEvidence['provisioners']> {
  const found: Record<string, { name: string; hasAnswered: boolean }> = {};
  for (const { metadata = {} } of claims) {
    const name = metadata.annotations?.[PROVISIONER];
    if (name === undefined) continue;
    const events = await reads.events(
      metadata.namespace,
      `involvedObject.uid=${metadata.uid},reason=Provisioning`,
    );
    found[metadata.name ?? ''] = { name, hasAnswered: events?.length !== 0 };
  }
  return found;
}

async function findOutdatedClaims(
  reads: Reads,
  { meta: { namespace, owner } }: Pod,
  claims: readonly V1PersistentVolumeClaim[],
  defaultClass: string | undefined,
): Promise<PodEvidence['outdatedClaims']> {
  if (owner?.kind !== 'StatefulSet') return [];
  const { name } = owner;
  const set = await reads.request(`statefulset/${name}`, ({ apps }) =>
    apps.readNamespacedStatefulSet({ namespace, name }),
  );
  return (set?.spec?.volumeClaimTemplates ?? []).flatMap((template) => {
    const base = claimBase(template.metadata?.name ?? '', name);
    const claim = claims.find(({ metadata }) => parseOrdinal(base, metadata?.name ?? '') !== undefined);
    return (claim && compareClaim(claim, template, defaultClass)) ?? [];
  });
}

/** Many users may not list volumes. A claim that a provisioner works on doesn't need an existing one. */
async function findVolumeMismatches(
  reads: Reads,
  claims: readonly V1PersistentVolumeClaim[],
): Promise<PodEvidence['volumeMismatches']> {
  const waiting = claims.filter(({ metadata }) => metadata?.annotations?.[PROVISIONER] === undefined);
  if (waiting.length === 0) return [];
  const volumes = (await listVolumes(reads)) ?? [];
  return waiting.flatMap((claim) => findVolumeMismatch(claim, volumes) ?? []);
}

type Volumes = Promise<readonly Json<V1PersistentVolume>[] | undefined>;
/** All pending pods share one list, for a few seconds. */
const listedVolumes = new WeakMap<Session, LRUCache<string, Volumes>>();

async function listVolumes(reads: Reads): Volumes {
  const { client } = reads.session;
  const path = apiPath('v1', 'persistentvolumes');
  const trim = (volume: unknown) => volume as Json<V1PersistentVolume>;
  const list = () => listAll({ client, path, trim, timeout: TIMEOUT_MS }).catch(ifForbidden(undefined));
  const cache = memo(
    listedVolumes,
    reads.session,
    () => new LRUCache<string, Volumes>({ max: 1, ttl: 10_000 }),
  );
  return memo(cache, path, async () => (await reads.attempt('persistentvolumes', list))?.objects);
}
