import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterId } from '../../../../src/kube/auth/clusterIdentity.ts';
import type { ClusterEntry, ClusterIdentity, UserEntry } from '../../../../src/kube/auth/types.ts';

const id = (cluster: Partial<ClusterEntry>, user: Partial<UserEntry>, context = 'prod'): string =>
  clusterId({
    context: { name: context, cluster: 'c', server: '', user: 'u', namespace: 'default', current: true },
    cluster: { name: 'c', server: 'https://a:6443', insecure: false, disableCompression: false, ...cluster },
    user: { name: 'u', token: 't', ...user },
  } satisfies ClusterIdentity);

const same = id({}, {});

test('distinguishes servers, authorities, proxies and users', () => {
  const others: [Partial<ClusterEntry>, Partial<UserEntry>][] = [
    [{ server: 'https://b:6443' }, {}],
    [{ caData: 'b64' }, {}],
    [{ caFile: '/ca.crt' }, {}],
    [{ insecure: true }, {}],
    [{ tlsServerName: 'b' }, {}],
    [{ proxyUrl: 'http://proxy:1' }, {}],
    [{}, { name: 'v' }],
    [{}, { token: 'other' }],
    [{}, { certData: 'b64' }],
    [{}, { username: 'root' }],
    [{}, { as: { user: 'root', groups: [], extra: {} } }],
    [{}, { exec: exec('aws') }],
    [{}, { exec: exec('gke') }],
  ];
  const ids = others.map((other) => id(...other));
  assert.equal(new Set([same, ...ids]).size, others.length + 1);
});

test('returns the same ID if tokens are renewed, or if names or compression change', () => {
  assert.equal(id({ name: 'renamed', disableCompression: true }, {}, 'staging'), same);
  const oidc = (token: string): Partial<UserEntry> => ({
    authProvider: { name: 'oidc', config: { 'idp-issuer-url': 'https://idp', 'id-token': token } },
  });
  assert.equal(id({}, oidc('monday')), id({}, oidc('tuesday')));
});

test('returns the same ID for different passwords', () => {
  assert.equal(id({}, { username: 'root', password: 'a' }), id({}, { username: 'root', password: 'b' }));
  const proxy = (password: string): string => id({ proxyUrl: `http://me:${password}@proxy:1` }, {});
  assert.equal(proxy('a'), proxy('b'));
});

function exec(command: string): NonNullable<UserEntry['exec']> {
  const rest = { args: [], env: {}, provideClusterInfo: false, interactiveMode: 'IfAvailable', folder: '/' };
  return { apiVersion: 'client.authentication.k8s.io/v1', command, ...rest };
}
