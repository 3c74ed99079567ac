import type { V1ConfigMap, VersionInfo } from '@kubernetes/client-node';
import { listNames } from '../../kube/api/list.ts';
import { apiPath, assertPathSegment } from '../../kube/api/paths.ts';
import { ifExists } from '../../kube/api/typedClients.ts';
import type { Client } from '../../kube/client.ts';
import type { KeyedKind, KindRef, Listing, ObjectKeys } from '../objects/lookups.ts';

// Cluster requests that support code completion and validation while the user edits a manifest.
// They read raw JSON, because loading the generated clients could take longer than the editor waits for the
// first completion.

/** The maximum number of names to list. */
const MAX_NAMES = 1000;
/** The timeout in ms. It is short, because the user is typing. */
const TIMEOUT = 5000;

export async function serverVersion(client: Client): Promise<string> {
  return (await client.json<VersionInfo>({ path: '/version', timeout: TIMEOUT })).gitVersion;
}

export async function objectNames(
  client: Client,
  { apiVersion, kind }: KindRef,
  namespace: string | undefined,
): Promise<Listing<string>> {
  // Handles plurals such as `storageclasses` and `networkpolicies`.
  const plural = `${kind.toLowerCase().replace(/s$/, 'se').replace(/y$/, 'ie')}s`;
  const path = apiPath(apiVersion, plural, { namespace });
  const { names, complete } = await listNames({ client, path, timeout: TIMEOUT }, MAX_NAMES);
  return { items: [...names].sort(), complete };
}

/** These remove a key when their manifest loses it, as server-side apply does. */
const APPLYING_MANAGERS = new Set(['kubectl-client-side-apply', 'helm', 'argocd-controller']);

export async function keyNames(
  client: Client,
  { kind, ...ref }: { readonly kind: KeyedKind; readonly namespace: string; readonly name: string },
): Promise<ObjectKeys> {
  const read = async (): Promise<V1ConfigMap> => {
    for (const segment of [ref.namespace, ref.name]) assertPathSegment(segment);
    return client.json({ path: apiPath('v1', `${kind.toLowerCase()}s`, ref), timeout: TIMEOUT });
  };
  const object = await ifExists(read());
  if (!object) return { exists: false };
  const keys = [object.data, object.binaryData].flatMap((part) => Object.keys(part ?? {})).sort();
  const applied = (object.metadata?.managedFields ?? [])
    .filter(({ manager = '', operation }) => APPLYING_MANAGERS.has(manager) || operation === 'Apply')
    .flatMap(({ fieldsV1 = {} }) => Object.entries(fieldsV1 as Record<string, object>))
    .flatMap(([field, parts]) => (field === 'f:metadata' ? [] : Object.keys(parts)));
  return { exists: true, keys, addedKeys: keys.filter((key) => !applied.includes(`f:${key}`)) };
}
