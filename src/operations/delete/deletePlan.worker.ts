import type { KubernetesObject, V1CustomResourceDefinition, V1OwnerReference } from '@kubernetes/client-node';
import { load, YAMLException } from 'js-yaml';
import { hasCode, UserError } from '../../base/errors.ts';
import { objectPath, resourceOf } from '../../kube/api/discovery.ts';
import { listFirst, METADATA_LIST, listAll } from '../../kube/api/list.ts';
import { getObject, METADATA } from '../../kube/api/typedClients.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Json, ManifestObject } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import {
  takesClaims,
  templatesOf,
  claimsIn,
  isTemplateClaim,
  type OwnedClaim,
} from '../plan/claims.worker.ts';
import { deleteOrder } from './deleteOrder.ts';
import type { DeletePlan, PlannedClaim, PlannedObject } from './protocol.ts';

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
async function findClaims(search: Search): Promise<FoundClaims> {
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
    if (!required && hasCode(error, 'forbidden')) return [];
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
      if (hasCode(error, 'forbidden', 'invalid')) return new Map();
      throw error;
    }
  }
}

const MAX_RESOURCES = 1000;

interface Found extends Doomed {
  /** The object in the cluster. Contains only metadata unless {@link isReadFully} returns true. */
  readonly live: Json<KubernetesObject>;
}

interface Resources {
  readonly found: readonly Doomed[];
  readonly complete: boolean;
}

/**
 * Plans the deletion of a manifest's objects, both with and without their volume claims. Lists everything that would be deleted.
 * Changes nothing. If the server doesn't serve a kind, its objects are listed as absent.
 */
export async function deletePlan(
  client: Client,
  objects: readonly ManifestObject[],
  options: { readonly defaultNamespace: string; readonly signal?: AbortSignal },
): Promise<DeletePlan> {
  const { signal } = options;
  const { planned, found, sets } = await findObjects(client, objects, options);
  const resources = new Map<string, Resources>();
  const doomed = new Map<string, Doomed>(found);
  for (const { kind, uid, live } of found.values()) {
    if (kind !== 'CustomResourceDefinition') continue;
    const own = await resourcesOf(client, live, signal);
    resources.set(uid, own);
    for (const resource of own.found) doomed.set(resource.uid, found.get(resource.uid) ?? resource);
  }
  const { claims, owningSets, holders } = await findClaims({ client, doomed, sets, signal });
  const kept = keptObjects(found, claims, holders, resources);
  const own = claims.filter((c) => c.goesWith !== 'namespace' && c.goesWith !== 'pod' && !found.has(c.uid));
  // Claims that are deleted with their namespace must not be deleted individually. Other pods in the namespace may still use them.
  const left = new Set(claims.filter((c) => c.goesWith === 'namespace').map((c) => c.uid));
  const steps = deleteOrder([
    ...[...found.values()].filter(({ uid }) => !left.has(uid)).reverse(),
    ...own.map(({ uid }) => ({ uid, kind: 'PersistentVolumeClaim' })).reverse(),
  ]).map(({ uid }) => uid);
  return {
    objects: planned.map((entry) => {
      const own = resources.get(entry.uid ?? '');
      const live = found.get(entry.uid ?? '')?.live;
      const retains = owningSets.has(entry.uid ?? '') || (live !== undefined && takesClaims(live));
      return {
        ...entry,
        ...(own ? { customResources: othersOf(own, found) } : {}),
        ...(retains ? { retains } : {}),
      };
    }),
    claims,
    deletes: { keep: steps.filter((uid) => found.has(uid) && !kept.has(uid)), delete: steps },
    context: client.target.context.name,
    server: client.server,
  };
}

async function findObjects(
  client: Client,
  objects: readonly ManifestObject[],
  { defaultNamespace, signal }: { readonly defaultNamespace: string; readonly signal?: AbortSignal },
): Promise<{
  planned: readonly PlannedObject[];
  found: ReadonlyMap<string, Found>;
  sets: readonly SetClaims[];
}> {
  const planned: PlannedObject[] = [];
  const found = new Map<string, Found>();
  const sets: SetClaims[] = [];
  for (const object of deleteOrder(objects)) {
    const location = await findPath(client, object, defaultNamespace, signal);
    if (!location) {
      planned.push({ object, uid: undefined, exists: false, served: false });
      continue;
    }
    const { path, namespace } = location;
    const { apiVersion, kind, name } = object;
    const live = await liveObject(client, object, path, signal);
    if (kind === 'StatefulSet' && namespace !== undefined) {
      // The claims of a deleted set may still exist. Find them by the templates in the manifest.
      sets.push({ namespace, name, templates: templatesOf(live ?? parseObject(object.text)) });
    }
    const uid = live?.metadata?.uid;
    // An object can be found twice, for example in two versions of its API.
    if (uid !== undefined && found.has(uid)) continue;
    const [resource = ''] = path.split('/').slice(-2);
    planned.push({ object: { ...object, namespace }, uid, exists: live !== undefined, resource });
    if (live && uid !== undefined) found.set(uid, { apiVersion, kind, namespace, name, uid, live });
  }
  return { planned, found, sets: sets.filter(({ templates }) => templates.length > 0) };
}

/** Returns undefined if the object is gone or was replaced. */
async function liveObject(
  client: Client,
  { kind, uid }: ManifestObject,
  path: string,
  signal: AbortSignal | undefined,
): Promise<Json<KubernetesObject> | undefined> {
  const live = await getObject(client, path, signal, isReadFully(kind) ? undefined : METADATA);
  return uid === undefined || uid === live?.metadata?.uid ? live : undefined;
}

/** Returns undefined for a kind that the server doesn't serve. */
async function findPath(
  client: Client,
  object: ManifestObject,
  defaultNamespace: string,
  signal: AbortSignal | undefined,
): Promise<Awaited<ReturnType<typeof objectPath>> | undefined> {
  try {
    return await objectPath(client, object, defaultNamespace, signal);
  } catch (error) {
    if (error instanceof UserError && (error.reason === 'UnknownKind' || error.reason === 'UnknownVersion'))
      return undefined;
    throw error;
  }
}

function isReadFully(kind: string): boolean {
  return kind === 'StatefulSet' || kind === 'CustomResourceDefinition';
}

function parseObject(text: string): Json<KubernetesObject> {
  try {
    return (text.trim() === '' ? {} : load(text)) as Json<KubernetesObject>;
  } catch (error) {
    if (error instanceof YAMLException) return {}; // An invalid manifest was never applied, so it left no claims.
    throw error;
  }
}

/**
 * Returns the UIDs of the objects to keep if the user chooses to keep the data.
 * These objects are volumes, snapshots, and any object whose deletion would also delete data.
 */
function keptObjects(
  found: ReadonlyMap<string, Found>,
  claims: readonly PlannedClaim[],
  holders: ReadonlySet<string>,
  resources: ReadonlyMap<string, Resources>,
): ReadonlySet<string> {
  const kept = new Set(holders);
  for (const { uid, kind, live } of [...found.values()].filter(isData)) {
    kept.add(uid);
    if (kind !== 'PersistentVolumeClaim')
      live.metadata?.ownerReferences?.forEach((owner) => kept.add(owner.uid ?? ''));
  }
  for (const [uid, own] of resources) {
    if (!own.complete || own.found.some((one) => !found.has(one.uid) || kept.has(one.uid))) kept.add(uid);
  }
  const inUse = new Set(claims.filter((c) => c.goesWith !== 'pod').map((c) => c.namespace));
  for (const { uid, namespace } of found.values()) if (kept.has(uid) && namespace) inUse.add(namespace);
  for (const object of found.values())
    if (isNamespace(object) && inUse.has(object.name)) kept.add(object.uid);
  return kept;
}

function isData({ apiVersion, kind }: Found): boolean {
  if (apiVersion === 'v1') return kind === 'PersistentVolumeClaim' || kind === 'PersistentVolume';
  return apiVersion.startsWith('snapshot.storage.k8s.io/') && /^VolumeSnapshot(Content)?$/.test(kind);
}

/** Counts the custom resources that aren't in the manifest. */
function othersOf(
  { found: all, complete }: Resources,
  found: ReadonlyMap<string, Found>,
): NonNullable<PlannedObject['customResources']> {
  return { count: all.filter(({ uid }) => !found.has(uid)).length, complete };
}

async function resourcesOf(
  client: Client,
  definition: Json<KubernetesObject>,
  signal: AbortSignal | undefined,
): Promise<Resources> {
  const { group, names, versions } = (definition as V1CustomResourceDefinition).spec;
  const version = versions.find(({ served }) => served);
  if (!version) return { found: [], complete: false };
  const apiVersion = `${group}/${version.name}`;
  try {
    const { objects, complete } = await listFirst<Doomed>(
      {
        client,
        path: apiPath(apiVersion, names.plural),
        accept: METADATA_LIST,
        trim: (raw) => {
          const { namespace, name = '', uid = '' } = (raw as Json<KubernetesObject>).metadata ?? {};
          return { apiVersion, kind: names.kind, namespace, name, uid };
        },
        signal,
      },
      MAX_RESOURCES,
    );
    return { found: objects, complete };
  } catch (error) {
    if (!hasCode(error, 'forbidden', 'not-found')) throw error;
    // `not-found` means that the definition was never established, so there are no resources.
    return { found: [], complete: error.code === 'not-found' };
  }
}
