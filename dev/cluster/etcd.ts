import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

/**
 * Returns the socket of a cluster's etcd. etcd has no authentication, so it has no port: only the owner can
 * enter the cluster's folder.
 */
export function etcdSocket(dir: string): string {
  return join(dir, 'etcd-client');
}

/** Calls a method of etcd's key-value API, such as `range`. Throws etcd's error. */
export async function callEtcd(dir: string, method: string, body: object): Promise<unknown> {
  const sent = request({ socketPath: etcdSocket(dir), method: 'POST', path: `/v3/kv/${method}` });
  const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage];
  const answer = await text(response);
  if (response.statusCode !== 200) throw new Error(`etcd answered ${response.statusCode}: ${answer}`);
  return JSON.parse(answer);
}
