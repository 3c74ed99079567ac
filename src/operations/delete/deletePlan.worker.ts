import type { KubernetesObject, V1CustomResourceDefinition } from '@kubernetes/client-node';
import { load, YAMLException } from 'js-yaml';
import { UserError } from '../../base/errors.ts';
import { objectPath } from '../../kube/api/discovery.ts';
import { listFirst, METADATA_LIST } from '../../kube/api/list.ts';
import { getObject, METADATA } from '../../kube/api/objects.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Json, ManifestObject } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import { takesClaims, templatesOf } from '../plan/claims.worker.ts';
import { deleteOrder } from './deleteOrder.ts';
import { findClaims, isNamespace, type Doomed, type SetClaims } from './findClaims.worker.ts';
import type { DeletePlan, PlannedClaim, PlannedObject } from './protocol.ts';

/** The maximum number of custom resources to count. */
const MAX_RESOURCES = 1000;

interface Found extends Doomed {
  /** The object in the cluster. Contains only metadata unless {@link isReadFully} returns true. */
  readonly live: Json<KubernetesObject>;
}

/** The custom resources that are deleted with their definition. */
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
    if (!(error instanceof UserError) || (error.code !== 'forbidden' && error.code !== 'not-found'))
      throw error;
    // `not-found` means that the definition was never established, so there are no resources.
    return { found: [], complete: error.code === 'not-found' };
  }
}
