import assert from 'node:assert/strict';
import { test } from 'node:test';
import { matchesContext } from '../../../../src/state/objects/contexts.ts';

const eu = { name: 'admin@eu', cluster: 'prod-eu', server: 'https://eu.example.com:6443' };
const testing = { name: 'admin@test', cluster: 'test', server: 'https://test.example.com:6443' };

test('compares a context, its cluster and its server with patterns', () => {
  const matching = [
    'admin@eu',
    '*@eu',
    'prod-*',
    'PROD-EU',
    'https://eu.example.com:6443',
    '*://eu.*:*',
    '*',
  ];
  for (const pattern of matching) {
    assert.equal(matchesContext(['other', pattern], eu), true, pattern);
    assert.equal(matchesContext([pattern], testing), pattern === '*', pattern);
  }
  for (const pattern of ['admin', 'eu', 'prod', '.dmin@eu', 'admin@eu*eu', ''])
    assert.equal(matchesContext([pattern], eu), false, pattern);
  assert.equal(matchesContext([], eu), false);
});
