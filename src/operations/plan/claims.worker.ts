import type { KubernetesObject, V1OwnerReference, V1StatefulSet } from '@kubernetes/client-node';
import { METADATA_LIST } from '../../kube/api/list.ts';
import { allItems, typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import type { ClaimRef } from './protocol.ts';

export interface OwnedClaim extends ClaimRef {
  readonly owners: readonly V1OwnerReference[];
}

/** Returns all claims of a namespace; the server sends only their metadata. */
export async function claimsIn(
  client: Client,
  namespace: string,
  signal: AbortSignal | undefined,
): Promise<readonly OwnedClaim[]> {
  const { core } = await typedClients(client, { signal, accept: METADATA_LIST });
  const claims = await allItems((page) => core.listNamespacedPersistentVolumeClaim({ namespace, ...page }));
  return claims.map(({ metadata: { name = '', uid = '', ownerReferences = [] } = {} }) => ({
    namespace,
    name,
    uid,
    owners: ownerReferences,
  }));
}

export function isOwnedBy({ metadata }: Json<KubernetesObject>, uid: string): boolean {
  return metadata?.ownerReferences?.some((owner) => owner.uid === uid) === true;
}

export function templatesOf({ spec }: Json<V1StatefulSet>): readonly string[] {
  return (spec?.volumeClaimTemplates ?? []).flatMap((template) => template.metadata?.name ?? []);
}

export function takesClaims(set: Json<V1StatefulSet>): boolean {
  return (
    set.spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete' && templatesOf(set).length > 0
  );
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
