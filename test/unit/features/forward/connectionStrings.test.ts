import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setConnectionString } from '../../../../src/features/forward/connectionStrings.worker.ts';

test('the connection string of a set contains the proxy and at most 50 members', async (t) => {
  const template = { spec: { containers: [{ image: 'mongo:8', ports: [{ containerPort: 27017 }] }] } };
  const spec = { serviceName: 'peers', replicas: 51, ordinals: { start: 1 }, template };
  const client = { json: () => Promise.resolve({ metadata: { uid: 'u' }, spec }) };
  const sessions = { openForCluster: () => Promise.resolve({ client }), settings: {} };
  const set = { kind: 'StatefulSet', context: 'c', namespace: 'shop', name: 'db', uid: 'u' } as const;
  const proxy = { username: 'me', password: 'secret' };
  const wanted = { set, address: 'localhost:1080', domain: 'corp.example', proxy };
  const { text } = await setConnectionString(sessions as never, wanted, t.signal);
  assert.match(text, /^mongodb:\/\/db-1\.peers\.shop\.svc\.corp\.example:27017,.*,db-50\.[^,]*$/);
  assert.match(text, /proxyHost=localhost&proxyPort=1080/);
});
