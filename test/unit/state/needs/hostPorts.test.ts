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
