import { parsePodName } from '../objects/names.ts';
import type { Claim, Pod, SetObject } from '../objects/objects.ts';

export function nameKey(set: SetObject): string {
  return `${set.kind}/${set.meta.namespace}/${set.meta.name}`;
}

/** Returns the key shared by all claims created from one template: `<namespace>/<template>-<set>`. */
export function baseKey(namespace: string, base: string): string {
  return `${namespace}/${base}`;
}

/** Returns the key of a claim that has a name like `data-web-0`, and undefined for other claims. */
export function claimKey(claim: Claim): string | undefined {
  const parsed = parsePodName(claim.meta.name);
  return parsed && baseKey(claim.meta.namespace, parsed.parent);
}

/** Returns the pod's claims, except those whose names end with the pod's name. */
export function ownClaims({ meta, claims }: Pod): readonly string[] {
  return claims.filter((claim) => !claim.endsWith(`-${meta.name}`));
}
