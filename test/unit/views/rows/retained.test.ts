import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Claim } from '../../../../src/state/objects/objects.ts';
import { childRows, rootRows } from '../../../../src/views/rows/rowTree.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import type { RowSources } from '../../../../src/views/rows/rowSources.ts';
import { present } from '../../../../src/views/text/present.ts';
import { Store } from '../../../../src/state/store/store.ts';
import type { StoreChange } from '../../../../src/state/store/storeChange.ts';
import { NOW, claim, pod, statefulSet } from '../../state/support.ts';

const set = (name: string) =>
  statefulSet({
    name,
    spec: { replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }] },
  });

function storeOf(claims: readonly Claim[]): { store: Store; from: RowSources; changes: StoreChange[] } {
  const store = new Store('ctx');
  const changes: StoreChange[] = [];
  store.onDidChange((touched) => changes.push(touched));
  store.apply('persistentvolumeclaims/*', 'persistentvolumeclaims', { type: 'replace', objects: claims });
  return { store, from: { view: store, now: NOW, isUnused: () => true }, changes };
}

const names = (rows: readonly Row[]): readonly string[] => rows.map((row) => present(row).label);

describe('retained volumes', () => {
  test('shows the namespace and the claims of a set that was deleted', () => {
    const { from } = storeOf([claim('data-db-10'), claim('data-db-2'), claim('uploads')]);
    const [shop, ...more] = rootRows('sets', from, undefined);
    assert.ok(shop);
    assert.deepEqual(more, []);
    assert.equal(present(shop).description, '2 retained volumes');
    const [group, ...others] = childRows(shop.key, from);
    assert.ok(group?.type === 'group');
    assert.deepEqual(others, []);
    assert.equal(present(group).label, 'Retained volumes');
    const claims = childRows(group.key, from);
    assert.deepEqual(names(claims), ['data-db-2', 'data-db-10'], 'not the claim of a Deployment');
  });

  test('excludes claims of existing sets, and claims that a pod uses', () => {
    const { store, from } = storeOf([claim('data-db-0'), claim('data-old-0'), claim('big-backup-1')]);
    const db = set('db');
    store.apply('statefulsets/*', 'statefulsets', { type: 'replace', objects: [db] });
    store.apply('pods/*', 'pods', {
      type: 'replace',
      objects: [pod('db-0', db, { claims: ['data-db-0', 'big-backup-1'] })],
    });
    const [shop] = rootRows('sets', from, undefined);
    assert.ok(shop);
    assert.equal(present(shop).description, '1 workload · 1 not ready · 1 retained volume');
    assert.deepEqual(names(childRows(shop.key, from)), ['db', 'Retained volumes']);
    assert.deepEqual(names(childRows(`retained/ctx/shop`, from)), ['data-old-0']);
  });

  test('includes a claim without a claim template if the user kept it', () => {
    const { store, from } = storeOf([claim('backup'), claim('uploads')]);
    assert.deepEqual(rootRows('sets', from, undefined), []);
    store.keepClaims(['claim-backup', 'claim-gone']);
    assert.deepEqual(names(childRows(`retained/ctx/shop`, from)), ['backup']);
    assert.deepEqual(rootRows('sets', from, ['elsewhere']), []);
  });

  test('returns no retained claims until sets have been listed', () => {
    const { from } = storeOf([claim('data-db-0')]);
    assert.deepEqual(rootRows('sets', { ...from, hasSets: () => false }, undefined), []);
  });

  test('reports a change when sets have been listed, and when a retained claim is deleted', () => {
    const { store, changes } = storeOf([claim('data-db-0')]);
    store.apply('statefulsets/*', 'statefulsets', { type: 'replace', objects: [] });
    assert.ok(changes.at(-1)?.namespaces.has('shop'), 'the list of sets shows that it is retained');
    changes.length = 0;
    store.apply('persistentvolumeclaims/*', 'persistentvolumeclaims', {
      type: 'remove',
      uid: 'claim-data-db-0',
    });
    assert.equal(changes.length, 1);
  });
});
