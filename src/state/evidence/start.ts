import { ifForbidden } from '../../base/errors.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { LIMITS } from '../causes/limits.ts';
import { loggedRuns } from '../causes/logTail.ts';
import { MIN_FLAPS } from '../causes/settlingReasons.ts';
import { hasSymptom } from '../causes/symptoms.ts';
import { readySince } from '../members/podState.ts';
import { containerChecks } from '../objects/containerChecks.ts';
import type { Pod, Warning } from '../objects/objects.ts';
import type { ContainerRun, LogTail, PodEvidence, VolumeFacts } from '../objects/podEvidence.ts';
import { time } from '../objects/trim.ts';
import { readLogs } from './logs.ts';
import { mentionedSet } from './mentionedSets.ts';
import { readMissingObjects } from './missingObjects.ts';
import { type Reads, selectorText, TIMEOUT_MS } from './reads.ts';

// Reads why a pod that has a node isn't ready.

export async function readStartEvidence(
  reads: Reads,
  pod: Pod,
  warnings: readonly Warning[],
): Promise<PodEvidence> {
  const now = reads.session.client.clock.date();
  const isInitSlow = pod.containers.some(
    ({ init, sidecar, startedAt = now }) => init && !sidecar && now >= startedAt + LIMITS.init,
  );
  const isDetached =
    pod.phase === 'Pending' && warnings.some(({ reason }) => reason === 'FailedAttachVolume');
  const runs = loggedRuns(pod, now);
  const logs = await readLogs(reads, pod, runs);
  return {
    logs,
    missingObjects: await readMissingObjects(reads, pod, warnings),
    lint: await lintSet(reads, pod, logs, warnings),
    mentionedSet: await mentionedSet(pod, logs, reads.session.store, (namespace, name) =>
      readServiceOwners(reads, namespace, name),
    ),
    ...(needsChecks(reads, pod, runs, warnings, now) && { checks: await readChecks(reads, pod) }),
    ...(runs.length > 0 && { publishesNotReady: await readPublishesNotReady(reads, pod) }),
    ...(isInitSlow && { usualInit: await readUsualInit(reads, pod) }),
    ...(isDetached && { volumes: await readAttachments(reads, pod) }),
  };
}

/** Reads the Service of a StatefulSet whose later pods OrderedReady holds back. */
async function readPublishesNotReady(
  reads: Reads,
  { meta: { namespace, owner } }: Pod,
): Promise<boolean | undefined> {
  const { store } = reads.session;
  const set = store.set(owner?.uid ?? '');
  if (set?.kind !== 'StatefulSet' || set.podManagementPolicy === 'Parallel') return undefined;
  const name = set.serviceName;
  if (!name || store.podsOf(set.meta.uid).length >= set.replicas) return undefined;
  const service = await reads.request(`service/${name}`, ({ core }) =>
    core.readNamespacedService({ namespace, name }).catch(ifForbidden(undefined)),
  );
  return service && service.spec?.publishNotReadyAddresses === true;
}

/** Lints each generation of a set once, and only for an error that a rule may explain. */
async function lintSet(
  reads: Reads,
  pod: Pod,
  logs: readonly LogTail[],
  warnings: readonly Warning[],
): Promise<PodEvidence['lint']> {
  const { store, client } = reads.session;
  const set = store.set(pod.meta.owner?.uid ?? '');
  if (!set) return undefined;
  const earlier = store.podsOf(set.meta.uid).map(({ meta }) => store.podEvidenceOf(meta.uid)?.lint);
  const known = earlier.find((lint) => lint?.generation === set.generation);
  const evidence = [
    ...pod.containers.flatMap((run) => [run.reason, run.message, run.lastReason, run.lastMessage]),
    ...logs.flatMap(({ error, failure }) => [error, failure?.line]),
    ...warnings.map(({ message }) => message),
  ];
  if (known || !hasSymptom(evidence.join('\n'))) return known;
  const path = apiPath('apps/v1', `${set.kind.toLowerCase()}s`, set.meta);
  return reads.attempt(path, async () => {
    const text = JSON.stringify(await client.json({ path, timeout: TIMEOUT_MS }));
    const { mistakesAt } = await import('../../manifests/lint/mistakes.ts');
    return { generation: set.generation, mistakes: [...mistakesAt(text, 0)].map(({ mistake }) => mistake) };
  });
}

async function readServiceOwners(reads: Reads, namespace: string, name: string): Promise<readonly string[]> {
  const pods = await reads.request(`service/${name}`, async ({ core }) => {
    const { spec } = await core.readNamespacedService({ namespace, name });
    const labelSelector = selectorText(spec?.selector);
    return labelSelector ? core.listNamespacedPod({ namespace, labelSelector, limit: 10 }) : undefined;
  });
  return pods?.items.map(({ metadata }) => metadata?.ownerReferences?.[0]?.uid ?? '') ?? [];
}

/** Returns whether a container fails, a hook may hang, or a probe may keep a pod unavailable. */
function needsChecks(
  reads: Reads,
  pod: Pod,
  runs: readonly ContainerRun[],
  warnings: readonly Warning[],
  now: number,
): boolean {
  if (runs.length > 0 || pod.meta.deleting !== undefined) return true;
  if (pod.phase === 'Pending') return now >= (pod.startedAt ?? pod.meta.created) + LIMITS.hook;
  const { minReadySeconds = 0 } = reads.session.store.set(pod.meta.owner?.uid ?? '') ?? {};
  const isSettling = now < (readySince(pod) ?? 0) + minReadySeconds * 1000;
  return isSettling && warnings.some(({ reason, count }) => reason === 'Unhealthy' && count >= MIN_FLAPS);
}

async function readChecks(reads: Reads, { meta }: Pod): Promise<PodEvidence['checks']> {
  const raw = await reads.pod(meta);
  return raw?.metadata?.uid === meta.uid
    ? containerChecks(raw)
    : reads.session.store.podEvidenceOf(meta.uid)?.checks;
}

async function readUsualInit(reads: Reads, { meta }: Pod): Promise<NonNullable<PodEvidence['usualInit']>> {
  const ready = reads.session.store
    .podsOf(meta.owner?.uid ?? '')
    .find((pod) => readySince(pod) !== undefined);
  const raw = ready && (await reads.pod(ready.meta));
  return Object.fromEntries(
    (raw?.status?.initContainerStatuses ?? []).map(({ name = '', state: { terminated } = {} }) => [
      name,
      (time(terminated?.finishedAt) ?? 0) - (time(terminated?.startedAt) ?? 0),
    ]),
  );
}

/** The server can't select attachments by volume, so this reads one page of them. */
async function readAttachments(
  reads: Reads,
  { meta, claims, nodeName }: Pod,
): Promise<readonly VolumeFacts[]> {
  const page = await reads.request('volumeattachments', ({ storage }) =>
    storage.listVolumeAttachment({ limit: 500 }),
  );
  const all = page?.items ?? [];
  return claims.map((claim) => {
    const name = reads.session.store.claim(meta.namespace, claim)?.volume ?? '';
    const other = all.find(
      ({ spec }) => spec.source.persistentVolumeName === name && spec.nodeName !== nodeName,
    );
    return { name, claim, attachedTo: other?.spec.nodeName };
  });
}
