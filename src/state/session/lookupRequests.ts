import type { V1ConfigMap } from '@kubernetes/client-node';
import { apiPath } from '../../kube/api/paths.ts';
import { ifExists, typedClients } from '../../kube/api/typedClients.ts';
import type { KeyedKind, KindRef, ObjectKeys, Listing } from '../../state/objects/lookups.ts';
import type { Client } from '../../kube/client.ts';
import { listNames } from '../../kube/api/list.ts';

// Cluster requests that support code completion and validation while the user edits a manifest.

/** The maximum number of names to list. */
const MAX_NAMES = 1000;
/** The timeout in ms. It is short, because the user is typing. */
const TIMEOUT = 5000;

export async function serverVersion(client: Client): Promise<string> {
  const { version } = await typedClients(client, { timeout: TIMEOUT });
  return (await version.getCode()).gitVersion;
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

export async function keyNames(
  client: Client,
  { kind, ...ref }: { readonly kind: KeyedKind; readonly namespace: string; readonly name: string },
): Promise<ObjectKeys> {
  const { core } = await typedClients(client, { timeout: TIMEOUT });
  const object = await ifExists<V1ConfigMap>(
    kind === 'Secret' ? core.readNamespacedSecret(ref) : core.readNamespacedConfigMap(ref),
  );
  if (!object) return { exists: false };
  const keys = [object.data, object.binaryData].flatMap((part) => Object.keys(part ?? {}));
  return { exists: true, keys: keys.sort() };
}
