import { createHash } from 'node:crypto';
import type { ClusterEntry, ClusterIdentity, UserEntry } from './types.ts';

/**
 * Returns a fingerprint of a server and user. An operation must stop if the fingerprint changes, even if the
 * context keeps its name.
 *
 * When in doubt, two targets are considered different. For example, a new token in the kubeconfig counts as a
 * different user. The fingerprint omits credentials that tools renew automatically (auth provider tokens,
 * exec plugin output and file contents). It also omits passwords, because the fingerprint leaves this thread
 * and could be used to check guesses.
 */
export function clusterId({ cluster, user }: ClusterIdentity): string {
  const text = JSON.stringify([server(cluster), account(user)]);
  return createHash('sha256').update(text).digest('base64url').slice(0, 16);
}

function server({ server: url, caData, caFile, insecure, tlsServerName, proxyUrl }: ClusterEntry): unknown {
  return [url, caData ?? caFile, insecure, tlsServerName, proxyUrl && withoutPassword(proxyUrl)];
}

function account({ name, as, certData, certFile, token, tokenFile, username, ...user }: UserEntry): unknown {
  const { 'idp-issuer-url': issuer, 'client-id': client } = user.authProvider?.config ?? {};
  const renewed = [user.exec, user.authProvider?.name, issuer, client];
  return [name, as, certData ?? certFile, token, tokenFile, username, renewed];
}

function withoutPassword(proxy: string): string {
  const url = URL.parse(proxy);
  if (!url) return proxy;
  url.password = '';
  return url.href;
}
