import type { KubernetesObject, V1OwnerReference } from '@kubernetes/client-node';
import { UserError } from '../../base/errors.ts';
import { resourceOf } from '../../kube/api/discovery.ts';
import { listAll, METADATA_LIST } from '../../kube/api/list.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Client } from '../../kube/client.ts';
import { claimsIn, isTemplateClaim, type OwnedClaim } from '../plan/claims.worker.ts';
import type { PlannedClaim } from './protocol.ts';

export interface Doomed {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly uid: string;
}

/** A StatefulSet in the manifest. Its claims may still exist even if the set has already been deleted. */
export interface SetClaims {
  readonly namespace: string;
  readonly name: string;
  readonly templates: readonly string[];
}

interface Search {
  readonly client: Client;
  /** The objects to delete, by UID. */
  readonly doomed: ReadonlyMap<string, Doomed>;
  readonly sets: readonly SetClaims[];
  readonly signal: AbortSignal | undefined;
}

interface FoundClaims {
  readonly claims: readonly PlannedClaim[];
  /** The UIDs of the StatefulSets that own claims. Their claims can be detached. */
  readonly owningSets: ReadonlySet<string>;
  /** The UIDs of other objects that own claims. Deleting these objects would also delete their claims. */
  readonly holders: ReadonlySet<string>;
}

/**
 * Finds the claims that a deletion affects:
 * - claims created from a StatefulSet's templates, at any ordinal
 * - claims in the manifest
 * - claims in a namespace that will be deleted
 * - claims whose direct or indirect owner will be deleted
 */
export async function findClaims(search: Search): Promise<FoundClaims> {
  const { doomed } = search;
  const emptied = new Set([...doomed.values()].filter(isNamespace).map((o) => o.name));
  const namespaces = [...doomed.values(), ...search.sets].flatMap((o) => o.namespace ?? []);
  const claims: PlannedClaim[] = [];
  const owningSets = new Set<string>();
  const holders = new Set<string>();
  for (const namespace of new Set([...emptied, ...namespaces])) {
    const sets = search.sets.filter((set) => set.namespace === namespace);
    const owners = new Owners(search, namespace);
    const required = emptied.has(namespace) || sets.length > 0;
    for (const { owners: refs, ...claim } of await listed(search, namespace, required)) {
      const templated = sets.some((set) => isTemplateClaim(claim.name, set));
      const causes = await owners.doomed(refs);
      if (causes.length > 0 && refs.some((ref) => ref.kind === 'Pod') && !templated) {
        claims.push({ ...claim, goesWith: 'pod' });
        continue;
      }
      const isSet = ({ kind, uid }: Doomed): boolean =>
        kind === 'StatefulSet' && (templated || refs.some((ref) => ref.uid === uid));
      for (const cause of causes) (isSet(cause) ? owningSets : holders).add(cause.uid);
      if (emptied.has(namespace)) claims.push({ ...claim, goesWith: 'namespace' });
      else if (causes.length > 0) claims.push({ ...claim, goesWith: causes.every(isSet) ? 'set' : 'owner' });
      else if (templated || doomed.has(claim.uid)) claims.push(claim);
    }
  }
  return { claims, owningSets, holders };
}

/** Returns whether an object is a Namespace of the core group. Other groups can have kinds of the same name. */
export function isNamespace({ apiVersion, kind }: Doomed): boolean {
  return apiVersion === 'v1' && kind === 'Namespace';
}

async function listed(
  { client, signal }: Search,
  namespace: string,
  required: boolean,
): Promise<readonly OwnedClaim[]> {
  try {
    return await claimsIn(client, namespace, signal);
  } catch (error) {
    // If the objects are unlikely to have claims, don't require permission to list claims.
    if (!required && error instanceof UserError && error.code === 'forbidden') return [];
    throw error;
  }
}

/** Finds owners within a namespace. Lists each kind of owner only once. */
export class Owners {
  readonly #search: Omit<Search, 'sets'>;
  readonly #namespace: string;
  readonly #lists = new Map<string, Promise<ReadonlyMap<string, readonly V1OwnerReference[]>>>();

  constructor(search: Omit<Search, 'sets'>, namespace: string) {
    this.#search = search;
    this.#namespace = namespace;
  }

  /**
   * Finds an object's direct and indirect owners, and returns those that will be deleted.
   * Returns an empty list if any owner remains, because the object then survives.
   */
  async doomed(refs: readonly V1OwnerReference[], depth = 8): Promise<readonly Doomed[]> {
    const causes: Doomed[] = [];
    for (const ref of refs) {
      const owner = this.#search.doomed.get(ref.uid);
      const found = owner || depth === 0 ? [] : await this.doomed(await this.#ownersOf(ref), depth - 1);
      if (!owner && found.length === 0) return [];
      causes.push(...(owner ? [owner] : found));
    }
    return causes;
  }

  async #ownersOf(ref: V1OwnerReference): Promise<readonly V1OwnerReference[]> {
    const kind = `${ref.apiVersion} ${ref.kind}`;
    const list = this.#lists.get(kind) ?? this.#list(ref);
    this.#lists.set(kind, list);
    return (await list).get(ref.uid) ?? [];
  }

  async #list(kind: V1OwnerReference): Promise<ReadonlyMap<string, readonly V1OwnerReference[]>> {
    const { client, signal } = this.#search;
    try {
      const { name, namespaced } = await resourceOf(client, kind, signal);
      const { objects } = await listAll<readonly [string, readonly V1OwnerReference[]]>({
        client,
        path: apiPath(kind.apiVersion, name, namespaced ? { namespace: this.#namespace } : {}),
        accept: METADATA_LIST,
        trim: (raw) => {
          const { uid = '', ownerReferences = [] } = (raw as KubernetesObject).metadata ?? {};
          return [uid, ownerReferences];
        },
        signal,
      });
      return new Map(objects);
    } catch (error) {
      // If owners can't be read, assume that the manifest doesn't delete them.
      if (error instanceof UserError && (error.code === 'forbidden' || error.code === 'invalid'))
        return new Map();
      throw error;
    }
  }
}
