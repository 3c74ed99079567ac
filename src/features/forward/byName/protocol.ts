import { request } from '../../../rpc/messages.ts';
import type { ClusterRef, SetRef } from '../../../state/objects/refs.ts';
import type { NamesRow } from '../../../views/rows/rows.ts';
import type { CopiedString } from '../protocol.ts';

/** The parameters for a proxy that connects to Services and pods by their cluster DNS names. */
export interface ConnectByName extends ClusterRef {
  readonly namespaces: readonly string[];
  /** The namespace for names that don't include one. */
  readonly namespace: string;
  /** The cluster's DNS domain. Defaults to the setting. */
  readonly domain?: string;
  /** The local port. Defaults to 1080, or the next free port. */
  readonly localPort?: number;
  /** The proxy's password. Defaults to a random one. */
  readonly password?: string;
  /** The ID of a proxy to restore. The request fails if the context has another server or user now. */
  readonly restores?: string;
}

export interface StartedByName {
  readonly row: NamesRow;
  /** Parameters for starting the same proxy again, with the same port and password. */
  readonly again: ConnectByName & { readonly localPort: number };
}

export interface ProxyCredentials {
  readonly username: string;
  readonly password: string;
}

/** The requests of *Connect by Name*. Proxies are listed and stopped like port forwards. */
export const nameRequests = {
  start: request<ConnectByName, StartedByName>('names/start'),
  credentials: request<{ id: string }, ProxyCredentials>('names/credentials'),
  /** Lists a proxy's StatefulSets that have a connection string, whatever the window shows. */
  sets: request<{ id: string }, readonly SetRef[]>('names/sets'),
  /**
   * Returns a connection string for a client that connects to all pods of a StatefulSet through the proxy at
   * `address` (host and port). The string contains passwords, so show it only to the user who requested it.
   */
  connectionString: request<{ id: string; set: SetRef; address: string }, CopiedString>(
    'names/connectionString',
  ),
};
