import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Warning } from '../../../../src/state/objects/objects.ts';
import { trimPod } from '../../../../src/state/objects/trim.ts';
import { Store } from '../../../../src/state/store/store.ts';
import type { StoreChange } from '../../../../src/state/store/storeChange.ts';

const pod = trimPod({
  metadata: {
    name: 'mongodb-0',
    namespace: 'data',
    uid: 'a',
    resourceVersion: '1',
    ownerReferences: [
      { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'mongodb', uid: 's', controller: true },
    ],
  },
  spec: { containers: [] },
  status: {},
});

test('distinguishes deleted pods from pods whose watch was stopped', () => {
  const store = new Store('c');
  const changes: StoreChange[] = [];
  store.onDidChange((touched) => changes.push(touched));
  store.apply('pods/*', 'pods', { type: 'put', object: pod });
  store.setWarnings('a', [{} as Warning]);
  store.forget('pods/*', 'pods');
  assert.equal(store.pod('a'), undefined);
  assert.deepEqual(changes.at(-1)?.gone, []);
  assert.deepEqual(store.warningsOf('a'), [], 'drops its warnings');
  store.apply('pods/*', 'pods', { type: 'put', object: pod });
  store.apply('pods/*', 'pods', { type: 'replace', objects: [] });
  assert.deepEqual(
    changes.at(-1)?.gone.map(({ meta }) => meta.uid),
    ['a'],
  );
});
