// Settings that a corrected template no longer has, but that live on in an old pod or an unbound claim.
import type { V1PersistentVolumeClaim, V1PodSpec } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { isSameJson } from '../../base/json.ts';
import type { Json } from '../../kube/api/types.ts';
import { sumRequests } from '../needs/requests.ts';
import type { Node, Pod } from '../objects/objects.ts';
import type { OutdatedClaim, Shortage } from '../objects/podEvidence.ts';
import { found, lookUpCause } from './cause.ts';
import type { Reason } from './reason.ts';
import { parseRejections } from './schedulerMessage.ts';
import type { PodSources } from './sources.ts';
import { type CauseCode, causeTypes } from './table.ts';

type RawClaim = Json<V1PersistentVolumeClaim>;

/** The causes that only another storage class removes. */
const OF_CLASS: readonly CauseCode[] = [
  'storage-class-missing',
  'no-default-storage-class',
  'provisioner-silent',
  'provisioning-denied',
];
/** The causes that any field of a claim can have. */
const OF_CLAIM: readonly CauseCode[] = [
  'provisioning-failed',
  'provisioning-quota',
  'no-matching-volume',
  'volume-mismatch',
  'storage-capacity',
  'claim-unbound',
];

/** Puts first the old claim or pod that keeps a pod from being scheduled. */
export function withOutdatedObject(
  pod: Pod,
  reasons: readonly Reason[],
  sources: PodSources,
): readonly Reason[] {
  const { outdatedClaims = [], outdatedPeer } = sources.podEvidenceOf?.(pod.meta.uid) ?? {};
  const [first] = reasons;
  if (!first || (outdatedClaims.length === 0 && !outdatedPeer)) return reasons;
  const { code, evidence, object } = lookUpCause(first);
  if (causeTypes[code].isNormal) return reasons;
  if (outdatedPeer)
    return [
      found('peer-outdated', { peer: outdatedPeer.pod, setting: outdatedPeer.setting }, evidence),
      ...reasons,
    ];
  const culprits = outdatedClaims.filter(
    ({ field }) => OF_CLAIM.includes(code) || (OF_CLASS.includes(code) && field === 'storageClassName'),
  );
  const claimReasons = (object ? [object.name] : pod.claims).flatMap((name) => {
    const claim = sources.claim(pod.meta.namespace, name);
    const culprit = culprits.find(({ uid }) => uid === claim?.meta.uid);
    if (!culprit || claim?.volume !== undefined) return [];
    const { field, have, want } = culprit;
    const difference = l10n.t('The claim has "{0}", but its template asks for "{1}".', have, want);
    return found('claim-outdated', { claim: name, field }, `${difference} ${evidence}`, {
      kind: 'PersistentVolumeClaim',
      name,
    });
  });
  return [...claimReasons, ...reasons];
}

/** Compares an unbound claim with its template. Skips a claim that was made to find or restore data. */
export function compareClaim(
  claim: RawClaim,
  template: RawClaim,
  defaultClass: string | undefined,
): OutdatedClaim | undefined {
  const { volumeName, selector, dataSource, dataSourceRef } = claim.spec ?? {};
  if (volumeName ?? selector ?? dataSource ?? dataSourceRef) return undefined;
  const current = claimFields(claim, defaultClass);
  for (const [field, want] of Object.entries(claimFields(template, defaultClass))) {
    const have = current[field] ?? '';
    if (want !== undefined && want !== have) return { uid: claim.metadata?.uid ?? '', field, have, want };
  }
  return undefined;
}

function claimFields(
  { spec = {}, metadata }: RawClaim,
  defaultClass: string | undefined,
): Record<string, string | undefined> {
  const annotatedClass = metadata?.annotations?.['volume.beta.kubernetes.io/storage-class'];
  return {
    storageClassName: annotatedClass ?? spec.storageClassName ?? defaultClass,
    accessModes: spec.accessModes?.toSorted().join(', '),
    volumeMode: spec.volumeMode,
    size: spec.resources?.requests?.['storage'],
  };
}

/** Returns the setting of an `old` pod that explains the scheduler's message about a `current` one. */
export function blockingSetting(
  old: Json<V1PodSpec>,
  current: Json<V1PodSpec>,
  message: string,
  shortages: readonly Shortage[],
): string | undefined {
  if (hasOldAntiAffinity(old, current, message)) return 'podAntiAffinity';
  const wouldFitBoth = ({ resource, requested, nodes }: Shortage): boolean => {
    const node = nodes.find(({ name }) => name === old.nodeName);
    const held = sumRequests(old, resource);
    return node !== undefined && held > requested && node.free + held >= 2 * requested;
  };
  return shortages.length > 0 && shortages.every(wouldFitBoth) ? 'requests' : undefined;
}

/** Returns whether the anti-affinity of an `old` pod on `node` can keep pods from one of the `others`. */
export function antiAffinityCovers(old: Json<V1PodSpec>, node: Node, others: readonly Node[]): boolean {
  return topologyKeys(old).some((key) => sharesLabel(key, node, others));
}

/** Returns whether one of the `others` has the same value of a label as `node`. */
export function sharesLabel(key: string, { meta: { labels } }: Node, others: readonly Node[]): boolean {
  return labels[key] !== undefined && others.some(({ meta }) => meta.labels[key] === labels[key]);
}

/** Returns whether the scheduler's message blames the anti-affinity of each of `count` pods like `old`. */
export function areAllInTheWay(old: Json<V1PodSpec>, count: number, message: string): boolean {
  const blamedNodes = parseRejections(message).find(({ values }) => values['existing'])?.nodes ?? 0;
  const hasOneNodeEach = topologyKeys(old).every((key) => key === 'kubernetes.io/hostname');
  return count === 1 || (hasOneNodeEach && blamedNodes >= count);
}

function topologyKeys({ affinity }: Json<V1PodSpec>): readonly string[] {
  const rules = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return rules.map(({ topologyKey = '' }) => topologyKey);
}

/** Returns whether the deletion of an `old` pod may free what the scheduler lacks for a `current` one. */
export function makesRoom(old: Json<V1PodSpec>, current: Json<V1PodSpec>, message: string): boolean {
  // The pods of a list lack their anti-affinity.
  if (blamesExistingPods(message)) return true;
  const resources = parseRejections(message).flatMap(({ values }) => values['resource'] ?? []);
  return (
    resources.length > 0 && resources.every((name) => sumRequests(old, name) > sumRequests(current, name))
  );
}

/** The scheduler blames existing pods only on nodes that the pod's own rules allow. */
function blamesExistingPods(message: string): boolean {
  return parseRejections(message).some(({ values }) => values['existing']);
}

function hasOldAntiAffinity(old: Json<V1PodSpec>, current: Json<V1PodSpec>, message: string): boolean {
  const rulesOf = ({ affinity }: Json<V1PodSpec>) =>
    affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return (
    blamesExistingPods(message) && rulesOf(old) !== undefined && !isSameJson(rulesOf(old), rulesOf(current))
  );
}
