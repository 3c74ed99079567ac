import type {
  V1PersistentVolumeClaim,
  V1PersistentVolumeClaimSpec,
  V1StatefulSet,
} from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { poll } from '../../base/waiting.ts';
import { dryRun, type Api } from '../../kube/api/api.ts';
import { allItems, ifExists, typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { parseQuantity } from '../../manifests/schema/formats/quantity.ts';
import { compareNames } from '../../state/objects/names.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { isTemplateClaim } from '../plan/claims.worker.ts';
import type { ClaimRef } from '../plan/protocol.ts';
import { assertSame, readDefinition, readSet } from '../plan/sets.worker.ts';
import type { GrowPlan, VolumeTemplate } from './protocol.ts';

const POLL = 500;

export async function volumeTemplates(
  client: Api,
  set: SetRef,
  signal?: AbortSignal,
): Promise<readonly VolumeTemplate[]> {
  return templateSizes(await readSet(client, set, signal));
}

/** Also accepts a set from a manifest, where fields may be missing and sizes may be numbers. */
export function templateSizes({ spec }: Json<V1StatefulSet>): readonly VolumeTemplate[] {
  return (spec?.volumeClaimTemplates ?? []).map(({ metadata, spec }) => ({
    name: metadata?.name ?? '',
    size: String(spec?.resources?.requests?.storage ?? 0),
  }));
}

/**
 * Plans to grow the volumes created from one claim template, including the volumes of removed pods.
 * The plan also updates the StatefulSet, so that future claims get the new size.
 * @throws UserError with the server's reason if a claim can't grow
 */
export async function planGrow(
  client: Api,
  set: SetRef,
  { template, size }: { readonly template: string; readonly size: string },
  signal?: AbortSignal,
): Promise<GrowPlan> {
  const live = assertSame(await readDefinition(client, set, signal), set);
  const templates = live.spec?.volumeClaimTemplates ?? [];
  const wanted = parseQuantity(size) ?? 0n;
  const old = templates.find(({ metadata }) => metadata?.name === template)?.spec;
  const current = parseQuantity(old?.resources?.requests?.storage ?? '') ?? 0n;
  if (wanted < current) {
    throw new UserError({ code: 'invalid', message: l10n.t("Volumes can't shrink. Enter a larger size.") });
  }
  const claims = (await claimsOf(client, set, template, signal)).filter(
    (claim) => requested(claim) < wanted || !hasGrown(claim, wanted),
  );
  let capacity = size;
  for (const claim of claims) capacity = await tryResize(client, claim, size, signal);
  const volumeClaimTemplates = templates.map((one) =>
    one.metadata?.name === template ? { ...one, spec: withSize(one.spec, size) } : one,
  );
  return {
    capacity,
    claims: claims.map(refOf),
    manifest: JSON.stringify({ ...live, spec: { ...live.spec, volumeClaimTemplates } }),
    replaces: wanted > current,
    managers: otherManagers(live),
  };
}

/** Grows a claim and waits until its volume has the new size. Safe to repeat. */
export async function growClaim(
  client: Api,
  claim: ClaimRef,
  size: string,
  signal?: AbortSignal,
): Promise<void> {
  await resize(client, claim, size, signal);
  const wanted = parseQuantity(size) ?? 0n;
  const { core } = await typedClients(client, { signal });
  const isGrown = async (): Promise<boolean> => {
    const live = await ifExists(core.readNamespacedPersistentVolumeClaim(claim));
    if (live?.metadata?.uid !== claim.uid) {
      throw new UserError({
        code: 'conflict',
        message: l10n.t('Claim {0} was deleted in the meantime.', claim.name),
      });
    }
    assertFeasible(live, wanted);
    return hasGrown(live, wanted);
  };
  await poll(isGrown, { clock: client.clock, interval: POLL, signal });
}

/** Throws if the storage driver has rejected this size. The status may still refer to an earlier request. */
function assertFeasible({ metadata, status = {} }: V1PersistentVolumeClaim, wanted: bigint): void {
  const state = status.allocatedResourceStatuses?.storage ?? '';
  if (
    !/(Infeasible|Failed)$/.test(state) ||
    parseQuantity(status.allocatedResources?.storage ?? '') !== wanted
  )
    return;
  const cause = status.conditions?.find(({ type }) => type.endsWith('ResizeError'))?.message ?? state;
  throw new UserError({
    code: 'invalid',
    message: l10n.t("Claim {0} can't grow: {1}", metadata?.name ?? '', cause),
    remedy: l10n.t('Check the limits of its storage driver, or try a smaller size.'),
  });
}

/** Resizes a claim in a dry run. Adds the name of the storage class, which the server's error omits. */
async function tryResize(
  client: Api,
  claim: V1PersistentVolumeClaim,
  size: string,
  signal?: AbortSignal,
): Promise<string> {
  const ref = refOf(claim);
  try {
    return await resize(dryRun(client), ref, size, signal);
  } catch (error) {
    const storageClassName = claim.spec?.storageClassName;
    if (!storageClassName || !(error instanceof UserError) || !error.message.includes('must support resize'))
      throw error;
    throw new UserError({
      ...error.toData(),
      message: l10n.t("Storage class {0} doesn't allow claim {1} to grow.", storageClassName, ref.name),
      remedy: l10n.t(
        'If its driver supports expansion, set allowVolumeExpansion to true in the storage class.',
      ),
    });
  }
}

/** Requests a new size for a claim. Returns that size in the server's canonical form. */
async function resize(client: Api, claim: ClaimRef, size: string, signal?: AbortSignal): Promise<string> {
  const { namespace, name, uid } = claim;
  const { core } = await typedClients(client, { signal });
  const body = { metadata: { uid }, spec: { resources: { requests: { storage: size } } } };
  const { spec } = await core.patchNamespacedPersistentVolumeClaim({ namespace, name, body });
  return spec?.resources?.requests?.storage ?? size;
}

function requested({ spec }: V1PersistentVolumeClaim): bigint {
  return parseQuantity(spec?.resources?.requests?.storage ?? '') ?? 0n;
}

/**
 * Returns whether the volume has grown as far as it can without a pod. An unbound claim gets its size later, when it is bound.
 * Some file systems grow only when a pod uses them.
 */
function hasGrown({ status }: V1PersistentVolumeClaim, wanted: bigint): boolean {
  const isGrown = status?.conditions?.some(
    ({ type, status: value }) => type === 'FileSystemResizePending' && value === 'True',
  );
  return (
    status?.phase !== 'Bound' ||
    isGrown === true ||
    (parseQuantity(status.capacity?.storage ?? '') ?? 0n) >= wanted
  );
}

async function claimsOf(
  client: Api,
  { namespace, name }: SetRef,
  template: string,
  signal?: AbortSignal,
): Promise<readonly V1PersistentVolumeClaim[]> {
  const { core } = await typedClients(client, { signal });
  const claims = await allItems((page) => core.listNamespacedPersistentVolumeClaim({ namespace, ...page }));
  return claims
    .filter((claim) => isTemplateClaim(claim.metadata?.name ?? '', { name, templates: [template] }))
    .sort((a, b) => compareNames(a.metadata?.name ?? '', b.metadata?.name ?? ''));
}

function refOf({ metadata }: V1PersistentVolumeClaim): ClaimRef {
  const { namespace = '', name = '', uid = '' } = metadata ?? {};
  return { namespace, name, uid };
}

function withSize(spec: Json<V1PersistentVolumeClaimSpec> | undefined, size: string): object {
  const resources = spec?.resources;
  return { ...spec, resources: { ...resources, requests: { ...resources?.requests, storage: size } } };
}

/** Uses an object's labels and annotations to find the tools that manage it. These tools may revert changes. */
export function otherManagers({ metadata }: Json<V1StatefulSet>): readonly string[] {
  const marks = Object.keys({ ...metadata?.labels, ...metadata?.annotations });
  const known: readonly (readonly [prefix: string, tool: string])[] = [
    ['meta.helm.sh/', 'Helm'],
    ['argocd.argoproj.io/', 'Argo CD'],
    ['kustomize.toolkit.fluxcd.io/', 'Flux'],
    ['helm.toolkit.fluxcd.io/', 'Flux'],
  ];
  const found = known
    .filter(([prefix]) => marks.some((mark) => mark.startsWith(prefix)))
    .map(([, tool]) => tool);
  const owners = metadata?.ownerReferences ?? [];
  return [...new Set([...found, ...owners.map(({ kind, name }) => `${kind} ${name}`)])];
}
