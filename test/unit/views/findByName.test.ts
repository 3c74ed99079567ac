import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findByName, recentFirst } from '../../../src/views/findByName.ts';
import type { Pod } from '../../../src/state/objects/objects.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { pod, statefulSet } from '../state/support.ts';

const template = pod('web-0', statefulSet());

function setAt(path: string): SetRef {
  const [namespace = '', name = ''] = path.split('/');
  return { kind: 'StatefulSet', context: 'ctx', namespace, name, uid: path };
}

/** Returns the pods of a set, starting with the last one. */
function podsOf({ name }: SetRef, count: number): readonly Pod[] {
  const pods = Array.from({ length: count }, (_, i) => ({
    ...template,
    meta: { ...template.meta, name: `${name}-${i}` },
  }));
  return pods.reverse();
}

function find(text: string, paths: readonly string[], replicas: number): readonly string[] {
  const matches = findByName(text, paths.map(setAt), (set) => podsOf(set, replicas));
  return matches.map((match) => `${match.set.namespace}/${(match.pod?.meta ?? match.set).name}`);
}

test('lists kills for memory, other restarts, changes and creations first, each the newest first', () => {
  const restart = { type: 'restart', exitCode: 1, pod: '', podUid: '', container: '' } as const;
  const events = {
    created: { type: 'creation', at: 9 },
    earlier: { type: 'change', at: 7 },
    changed: { type: 'change', at: 8 },
    crashed: { ...restart, reason: 'Error', at: 2 },
    killed: { ...restart, reason: 'OOMKilled', at: 1 },
  } as const;
  const sets = ['a', ...Object.keys(events), 'z'].map((name) => setAt(`shop/${name}`));
  assert.deepEqual(
    recentFirst(sets, ({ name }) => events[name as keyof typeof events]).map(({ name }) => name),
    ['killed', 'crashed', 'changed', 'earlier', 'created', 'a', 'z'],
  );
});

test('lists exact names, then sets, then pods, and narrows them by namespace', () => {
  const sets = ['shop/mongodb', 'test/db'];
  assert.deepEqual(find('', sets, 2), sets);
  assert.deepEqual(find('DB', sets, 1), ['test/db', 'shop/mongodb', 'shop/mongodb-0', 'test/db-0']);
  assert.deepEqual(find('shop/db-', sets, 2), ['shop/mongodb-0', 'shop/mongodb-1']);
  assert.deepEqual(find('db other', sets, 2), []);
});

test('returns 100 of 150,000 pods, and never drops the exact name', () => {
  const sets = [...Array.from({ length: 29 }, (_, i) => `shop/app${i}-db`), 'shop/db'];
  const found = find('db-4', sets, 5_000);
  assert.deepEqual([found.length, found[0]], [100, 'shop/db-4']);
});
