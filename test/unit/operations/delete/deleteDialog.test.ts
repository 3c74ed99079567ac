import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { deleteDialog } from '../../../../src/operations/delete/deleteDialog.ts';
import type { DeletePlan } from '../../../../src/operations/delete/protocol.ts';

const entry = (kind: string, name: string, more: object = {}): DeletePlan['objects'][number] => ({
  object: { text: '', apiVersion: 'v1', kind, name, namespace: kind === 'Namespace' ? undefined : 'shop' },
  uid: `${kind} ${name}`,
  exists: true,
  ...more,
});

const plan = (some: Partial<DeletePlan>): DeletePlan => ({
  objects: [],
  claims: [],
  deletes: { keep: [], delete: [] },
  context: 'prod',
  server: 'https://api:6443',
  ...some,
});

describe('deleteDialog', () => {
  test('has one button when no data is affected', () => {
    const uids = ['StatefulSet db'];
    const dialog = deleteDialog(
      plan({ objects: [entry('StatefulSet', 'db')], deletes: { keep: uids, delete: uids } }),
    );
    assert.deepEqual(dialog, {
      message: 'Delete StatefulSet shop/db from prod?',
      detail: [['1. StatefulSet shop/db']],
      where: 'Server https://api:6443',
      buttons: [{ label: 'Delete', claims: 'delete' }],
    });
  });

  test('offers a button only if it deletes something', () => {
    assert.equal(
      deleteDialog(plan({ objects: [entry('Service', 'db', { uid: undefined, exists: false })] })),
      undefined,
    );
    const claims = [{ namespace: 'shop', name: 'data-db-0', uid: 'a', goesWith: 'namespace' } as const];
    const onlyData = plan({
      objects: [entry('Namespace', 'shop')],
      claims,
      deletes: { keep: [], delete: ['Namespace shop'] },
    });
    assert.deepEqual(deleteDialog(onlyData)?.buttons, [
      { label: 'Delete with Claims and Data', claims: 'delete' },
    ]);
    assert.deepEqual(deleteDialog(onlyData)?.detail, [
      ['1. Namespace shop and everything in it'],
      ['PersistentVolumeClaims in shop: data-db-0'],
    ]);
  });

  test('lists every claim, with ranges for consecutive ordinals', () => {
    const names = [
      'data-db-10',
      'backup',
      ...Array.from({ length: 9 }, (_, i) => `data-db-${i}`),
      'log-db-0',
      'log-db-1',
    ];
    const claims = names.map((name) => ({ namespace: 'shop', name, uid: name }));
    const uids = ['StatefulSet db'];
    const dialog = deleteDialog(
      plan({
        objects: [entry('StatefulSet', 'db')],
        claims,
        deletes: { keep: uids, delete: [...uids, ...names] },
      }),
    );
    assert.deepEqual(dialog?.detail[1], [
      '"Delete with Claims and Data" also deletes:',
      'PersistentVolumeClaims in shop: backup, data-db-0 to data-db-8, data-db-10, log-db-0, log-db-1',
    ]);
  });
});
