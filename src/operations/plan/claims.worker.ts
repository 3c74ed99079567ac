import { listAll, METADATA_LIST, type RawObject } from '../../kube/api/list.ts';
import type { Client } from '../../kube/client.ts';
import type { ClaimRef } from './protocol.ts';

export interface OwnerRef {
  readonly apiVersion: string;
  readonly kind: string;
  readonly uid: string;
}

export interface OwnedClaim extends ClaimRef {
  readonly owners: readonly OwnerRef[];
}

export function claimPath({ namespace, name }: Pick<ClaimRef, 'namespace' | 'name'>): string {
  return `${collection(namespace)}/${encodeURIComponent(name)}`;
}

/** Returns all claims of a namespace; the server sends only their metadata. */
export async function claimsIn(
  client: Client,
  namespace: string,
  signal: AbortSignal | undefined,
): Promise<readonly OwnedClaim[]> {
  const { objects } = await listAll<OwnedClaim>({
    client,
    path: collection(namespace),
    accept: METADATA_LIST,
    trim: (raw) => {
      const { name = '', uid = '' } = (raw as RawObject).metadata ?? {};
      return { namespace, name, uid, owners: ownersOf(raw as RawObject) };
    },
    ...(signal ? { signal } : {}),
  });
  return objects;
}

export function ownersOf(object: RawObject): readonly OwnerRef[] {
  return (object.metadata?.ownerReferences ?? []) as readonly OwnerRef[];
}

export function templatesOf(set: RawObject): readonly string[] {
  const spec = set.spec as { volumeClaimTemplates?: readonly RawObject[] } | undefined;
  return (spec?.volumeClaimTemplates ?? []).flatMap((template) => template.metadata?.name ?? []);
}

/** Returns whether a StatefulSet's claims are deleted with it. */
export function takesClaims(set: RawObject): boolean {
  const spec = set.spec as { persistentVolumeClaimRetentionPolicy?: { whenDeleted?: string } } | undefined;
  return spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete' && templatesOf(set).length > 0;
}

/** Returns whether a claim is named `<template>-<set>-<ordinal>`, for any ordinal. */
export function isTemplateClaim(
  claim: string,
  set: { readonly name: string; readonly templates: readonly string[] },
): boolean {
  return set.templates.some((template) => {
    const base = `${template}-${set.name}-`;
    return claim.startsWith(base) && /^\d+$/.test(claim.slice(base.length));
  });
}

function collection(namespace: string): string {
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}/persistentvolumeclaims`;
}
