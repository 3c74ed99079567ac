import assert from 'node:assert/strict';
import { test } from 'node:test';
import { trimPod } from '../../../../src/state/objects/trim.ts';
import { Store } from '../../../../src/state/store/store.ts';

test('replaces a pod that was re-created between two lists', () => {
  const store = new Store('test');
  for (const uid of ['old', 'new']) {
    const pod = trimPod({ metadata: { namespace: 'shop', name: 'db-0', uid }, spec: { nodeName: 'a' } });
    store.apply('pods', 'pods', { type: 'replace', objects: [pod] });
    assert.equal(store.podNamed('shop', 'db-0'), pod);
    assert.deepEqual(store.podsOn('a'), [pod]);
  }
  assert.equal(store.pod('old'), undefined);
});
