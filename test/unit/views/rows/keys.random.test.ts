import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WORST_FIRST } from '../../../../src/state/members/memberState.ts';
import { formatKey, parseKey, type RowKey } from '../../../../src/views/rows/keys.ts';
import { type Arbitrary, fc } from '../../../support/fastCheck.ts';

const text = fc.oneof(fc.string(), fc.constantFrom('a/b', '', '%2F', 'kind@cluster', 'Ünïcode ☃'));

const anyKey: Arbitrary<RowKey> = fc.oneof(
  fc.record({
    type: fc.constantFrom('namespace' as const, 'retained' as const, 'node' as const),
    context: text,
    name: text,
  }),
  fc.record({ type: fc.constantFrom('set' as const, 'nodePod' as const), context: text, uid: text }),
  fc.record({ type: fc.constant('ordinal' as const), context: text, uid: text, ordinal: fc.nat() }),
  fc.record({ type: fc.constant('nodeMember' as const), context: text, uid: text, node: text }),
  fc.record({
    type: fc.constant('fold' as const),
    context: text,
    uid: text,
    of: fc.constantFrom(...WORST_FIRST),
  }),
  fc.record({
    type: fc.constant('group' as const),
    context: text,
    uid: text,
    group: fc.constantFrom('retainedVolumes' as const, 'leftoverPods' as const),
  }),
  fc.record({
    type: fc.constantFrom('claim' as const, 'container' as const, 'problem' as const),
    parent: text,
    id: text,
  }),
);

test('formatted keys can be parsed, whatever names they contain', async () => {
  await fc.assert(fc.property(anyKey, (key) => assert.deepEqual(parseKey(formatKey(key)), { ...key })));
});

test('formats different keys differently', async () => {
  await fc.assert(
    fc.property(anyKey, anyKey, (a, b) => {
      fc.pre(JSON.stringify(a) !== JSON.stringify(b));
      assert.notEqual(formatKey(a), formatKey(b));
    }),
  );
});

test('returns undefined for other keys', () => {
  for (const no of ['', 'set', 'set/a', 'set/a/b/c/d', 'what/a/b']) {
    assert.equal(parseKey(no), undefined, no);
  }
});
