import assert from 'node:assert/strict';
import { test } from 'node:test';
import { expandName } from '../../../../../src/features/forward/byName/clusterNames.worker.ts';

const meanings = (name: string): readonly string[] =>
  expandName(name, 'here', 'cluster.local').map(({ namespace, service, host }) =>
    [host, service, namespace].filter(Boolean).join(' '),
  );

test('interprets names like the DNS of a pod', () => {
  const pod = 'mongodb-0 mongodb shop';
  for (const name of [
    'mongodb-0.mongodb.shop.svc.cluster.local',
    'mongodb-0.mongodb.shop.svc.cluster.local.',
    'MongoDB-0.mongodb.shop.svc',
  ])
    assert.deepEqual(meanings(name), [pod], name);
  assert.deepEqual(meanings('mongodb-0.mongodb.shop'), [pod]);
  assert.deepEqual(meanings('mongodb-0.mongodb'), ['mongodb-0 mongodb here', 'mongodb-0 mongodb']);
  assert.deepEqual(meanings('mongodb'), ['mongodb here']);
  assert.deepEqual(meanings('mongodb.shop.svc'), ['mongodb shop svc', 'mongodb shop']);
});

test("rejects names that can't be a Service or a pod", () => {
  const others = [
    'mongodb-0.mongodb.shop.svc.cluster.local.evil.example',
    '.svc.cluster.local',
    'a..b',
    'mongodb.',
    '',
    '.',
    'x.a.b.c.svc.cluster.local',
    'mongodb.shop.svc.evil.local',
  ];
  for (const name of others) assert.deepEqual(meanings(name), [], name);
});
