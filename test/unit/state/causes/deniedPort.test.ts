import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorMatch } from '../../../../src/state/causes/cause.ts';

// test/cluster/state/remedies.realNode.long.test.ts has the real nginx.

const denied = (address: string) => `bind() to ${address} failed (13: Permission denied)`;

test('names a port below 1024 that a program may not listen on', () => {
  const lines = [
    denied('0.0.0.0:80'),
    denied('[::]:443'),
    denied('10.0.0.7:1023'),
    'listen tcp :53: bind: permission denied',
    "[Errno 13] error while attempting to bind on address ('0.0.0.0', 80): permission denied",
    'Permission denied - bind(2) for "0.0.0.0" port 514',
  ];
  assert.deepEqual(
    lines.map((line) => `${errorMatch(line)?.cause} ${errorMatch(line)?.values['port']}`),
    [
      'port-denied 80',
      'port-denied 443',
      'port-denied 1023',
      'port-denied 53',
      'port-denied 80',
      'port-denied 514',
    ],
  );
});

test('names the port if the line also has a file that is not denied', () => {
  const lines = [
    "failed to load '/conf/gate.yaml': cannot bind '0.0.0.0:80': Permission denied",
    'Binding [/etc/proxy.cfg:12] for frontend web: cannot bind socket (Permission denied) for [0.0.0.0:80].',
    'loading /etc/gate.json: listen tcp :80: bind: permission denied',
    'listen tcp [::]:80: bind: permission denied (config: /etc/gate.json)',
    `/usr/sbin/nginx: ${denied('0.0.0.0:80')}`,
    '/app/server.js: listen EACCES: permission denied 0.0.0.0:80',
    '/app/server.rb:7: Permission denied - bind(2) for "0.0.0.0" port 80',
  ];
  for (const line of lines) {
    const match = errorMatch(line);
    assert.equal(`${match?.cause} ${match?.values['port']}`, 'port-denied 80', line);
  }
});

test('a denied connection is no denied port', () => {
  assert.equal(errorMatch('ldap bind failed: dial tcp 10.0.0.5:636: connect: permission denied'), undefined);
});

test('a denied socket, file or higher port has another cause', () => {
  const lines = [
    denied('unix:/var/run/nginx.sock'),
    denied('0.0.0.0:1024'),
    denied('0.0.0.0:8080'),
    denied('[::1]:8080'),
    'listen unix /run/agent.sock: bind: permission denied',
    'failed to listen on 0.0.0.0:443: open /etc/tls/tls.key: permission denied',
    "failed to load '/conf/gate.yaml': cannot bind '0.0.0.0:8080': Permission denied",
    "failed to load '/conf/gate.yaml': cannot bind '/run/gate.sock': Permission denied",
    '/etc/gate.yaml: failed to listen on 0.0.0.0:443: open tls.key: permission denied',
    "cannot listen on 0.0.0.0:443: EACCES: permission denied, open '/etc/tls/tls.key'",
    "cannot listen on 0.0.0.0:443: Permission denied: '/etc/tls/tls.key'",
    'open /etc/tls/tls.key: permission denied, so the server cannot listen on 0.0.0.0:443',
    'listen unix /run/agent.sock: bind: permission denied (upstream 10.0.0.5:80)',
    'open /var/cache/bind: permission denied for the zone from 10.0.0.5:53',
  ];
  for (const line of lines) assert.equal(errorMatch(line)?.cause, 'permission-denied', line);
});
