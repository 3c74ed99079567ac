import type { KeyedKind, KindRef, ObjectKeys, Listing } from '../../state/objects/lookups.ts';
import type { Client } from '../../kube/client.ts';
import { listNames } from '../../kube/api/list.ts';
import { getObject } from '../../kube/api/objects.ts';

// Cluster requests that support code completion and validation while the user edits a manifest.

/** The maximum number of names to list. */
const MAX_NAMES = 1000;
/** The timeout in ms. It is short, because the user is typing. */
const TIMEOUT = 5000;

export async function serverVersion(client: Client): Promise<string> {
  const answer = JSON.parse(await client.text({ path: '/version', timeout: TIMEOUT })) as {
    gitVersion: string;
  };
  return answer.gitVersion;
}

/** Returns the API path for listing objects of a built-in kind. */
function collection({ apiVersion, kind }: KindRef, namespace: string | undefined): string {
  const root = apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
  const folder = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  // Handles plurals such as `storageclasses` and `networkpolicies`.
  const plural = `${kind.toLowerCase().replace(/s$/, 'se').replace(/y$/, 'ie')}s`;
  return `${root}${folder}/${plural}`;
}

export async function objectNames(
  client: Client,
  kind: KindRef,
  namespace: string | undefined,
): Promise<Listing<string>> {
  const path = collection(kind, namespace);
  const { names, complete } = await listNames({ client, path, timeout: TIMEOUT }, MAX_NAMES);
  return { items: [...names].sort(), complete };
}

export async function keyNames(
  client: Client,
  { kind, namespace, name }: { readonly kind: KeyedKind; readonly namespace: string; readonly name: string },
): Promise<ObjectKeys> {
  const path = `${collection({ apiVersion: 'v1', kind }, namespace)}/${encodeURIComponent(name)}`;
  const object = await getObject(client, path, undefined, TIMEOUT);
  if (!object) return { exists: false };
  const keys = [object['data'], object['binaryData']].flatMap((part) => Object.keys(part ?? {}));
  return { exists: true, keys: keys.sort() };
}
