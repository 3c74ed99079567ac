import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Claim, Pod } from '../../../../src/state/objects/objects.ts';
import { rowCause } from '../../../../src/views/rows/rowCause.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { childRows, rootRows } from '../../../../src/views/rows/rowTree.ts';
import { claim, pod, rowSources, statefulSet } from '../../state/support.ts';

const web = statefulSet({ spec: { replicas: 1 }, status: { readyReplicas: 1 } });

function ownedBy(uid: string, object: Claim): Claim {
  return { ...object, meta: { ...object.meta, owner: { kind: 'Pod', name: 'web-0', uid } } };
}

function allRows(pods: readonly Pod[], scratch: Claim): readonly Row[] {
  const sources = rowSources({ statefulsets: [web], pods, persistentvolumeclaims: [scratch] });
  const withChildren = (row: Row): readonly Row[] => [
    row,
    ...childRows(row.key, sources).flatMap(withChildren),
  ];
  return rootRows('sets', sources, undefined).flatMap(withChildren);
}

const causesOf = (rows: readonly Row[]) => rows.flatMap((row) => rowCause(row)?.code ?? []);

test('a lost ephemeral volume is a cause, like any other', () => {
  const running = pod('web-0', web, { uid: 'new', ephemeral: ['scratch'] });
  const lost = ownedBy('new', claim('web-0-scratch', { phase: 'Lost' }));
  assert.ok(causesOf(allRows([running], lost)).includes('volume-lost'));
});

test('no data is at risk while an ephemeral claim is being deleted', () => {
  const running = pod('web-0', web, { uid: 'new', ephemeral: ['scratch'] });
  const deleted = ownedBy('new', claim('web-0-scratch', { deleting: true }));
  assert.deepEqual(causesOf(allRows([running], deleted)), []);
});

test("a re-created pod has no problem while its predecessor's claim is being deleted", () => {
  const successor = pod('web-0', web, { uid: 'new', node: '', created: 1, ephemeral: ['scratch'] });
  const deleted = ownedBy('old', claim('web-0-scratch', { deleting: true }));
  assert.deepEqual(causesOf(allRows([successor], deleted)), []);
});

test("the claim of a deleted pod isn't retained, even if its name ends like an ordinal", () => {
  const rows = allRows([], ownedBy('old', claim('web-0-disk-1')));
  assert.deepEqual(
    rows.filter(({ type }) => type === 'claim'),
    [],
  );
});
