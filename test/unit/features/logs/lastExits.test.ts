import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lastExits } from '../../../../src/features/logs/lastExits.worker.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { pod, statefulSet } from '../../state/support.ts';

const set = statefulSet({ name: 'web' });
const ref = { context: 'c', namespace: 'shop', name: 'web-0', uid: 'a' };
const lineages = new Map([
  ['a', { member: { type: 'ordinal', set: 'web', ordinal: 0 } as const, predecessors: [] }],
]);

for (const [name, of] of Object.entries({
  pod: { pods: [{ pod: ref, containers: [] }] },
  set: { set: { ...ref, kind: set.kind, name: 'web', uid: set.meta.uid }, containers: [] },
})) {
  test(`the last exits of a ${name} change with each crash and each new pod`, () => {
    const exits = (uid: string, lastFinished: number, isListed = true): string | undefined => {
      const store = new Store('c');
      const plain = pod('web-0', set, { uid });
      const containers = plain.containers.map((container) => ({ ...container, lastFinished }));
      store.apply('sets', 'statefulsets', { type: 'replace', objects: [set] });
      store.apply('pods', 'pods', { type: 'replace', objects: [{ ...plain, containers }] });
      return lastExits({ store, listed: () => isListed }, of, lineages);
    };
    assert.equal(exits('a', 1), exits('a', 1));
    assert.equal(new Set([exits('a', 1), exits('a', 2), exits('b', 1), exits('b', 2), undefined]).size, 5);
    assert.equal(exits('a', 1, false), undefined);
  });
}
