import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sharedHostPort } from '../../../../src/state/needs/hostPorts.ts';

const withPort = (port: object) => ({ containers: [{ ports: [{ containerPort: 53, ...port }] }] });

test('pods share a host port only if its number and protocol are the same', () => {
  const dns = withPort({ hostPort: 53 });
  assert.equal(sharedHostPort(dns, withPort({ hostPort: 53, protocol: 'TCP' })), 53);
  assert.equal(sharedHostPort(dns, withPort({ hostPort: 53, protocol: 'UDP' })), undefined);
  assert.equal(sharedHostPort(withPort({}), withPort({})), undefined);
});

test('all ports of a template with hostNetwork are host ports', () => {
  assert.equal(sharedHostPort({ ...withPort({}), hostNetwork: true }, withPort({ hostPort: 53 })), 53);
});

test('pods can use the same host port on different addresses', () => {
  const on = (hostIP: string) => withPort({ hostPort: 53, hostIP });
  assert.equal(sharedHostPort(on('10.0.0.1'), on('127.0.0.1')), undefined);
  assert.equal(sharedHostPort(on('10.0.0.1'), on('10.0.0.1')), 53);
  assert.equal(sharedHostPort(on('10.0.0.1'), on('0.0.0.0')), 53);
  assert.equal(sharedHostPort(withPort({ hostPort: 53 }), on('127.0.0.1')), 53);
});

test('a sidecar keeps its host port, but another init container does not', () => {
  const dns = withPort({ hostPort: 53 });
  const sidecars = dns.containers.map((container) => ({ ...container, restartPolicy: 'Always' }));
  assert.equal(sharedHostPort({ initContainers: sidecars }, dns), 53);
  assert.equal(sharedHostPort({ initContainers: dns.containers }, dns), undefined);
});
