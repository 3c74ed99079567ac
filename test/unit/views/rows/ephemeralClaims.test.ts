import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Claim, Pod, Warning } from '../../../../src/state/objects/objects.ts';
import type { Store } from '../../../../src/state/store/store.ts';
import { rowCause } from '../../../../src/views/rows/rowCause.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { childRows, rootRows } from '../../../../src/views/rows/rowTree.ts';
import { claim, pod, rowSources, statefulSet, warning } from '../../state/support.ts';

const web = statefulSet({ spec: { replicas: 1 }, status: { readyReplicas: 1 } });

function ownedBy(uid: string, object: Claim): Claim {
  return { ...object, meta: { ...object.meta, owner: { kind: 'Pod', name: 'web-0', uid } } };
}

function allRows(pods: readonly Pod[], scratch?: Claim, warnings: readonly Warning[] = []): readonly Row[] {
  const persistentvolumeclaims = scratch ? [scratch] : [];
  const sources = rowSources({ statefulsets: [web], pods, persistentvolumeclaims });
  (sources.view as Store).setWarnings('new', warnings);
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

test("a predecessor's claim that stays is the cause", () => {
  const successor = pod('web-0', web, { uid: 'new', node: '', created: 600, ephemeral: ['scratch'] });
  const held = ownedBy('old', claim('web-0-scratch', { deleting: true }));
  assert.ok(causesOf(allRows([successor], held)).includes('claim-terminating'));
});

test("an unknown error in creating an ephemeral claim isn't blamed on the provisioner", () => {
  const pending = pod('web-0', web, { uid: 'new', node: '', ephemeral: ['scratch'] });
  const message = 'ephemeral volume scratch: create PVC web-0-scratch: etcdserver: request timed out';
  const rows = allRows([pending], undefined, [warning('new', 'FailedBinding', message)]);
  assert.deepEqual([...new Set(causesOf(rows))], ['unknown']);
  assert.match(rows.map(rowCause).find(Boolean)?.summary ?? '', /^(etcdserver: )?request timed out/);
});

test("the claim of a deleted pod isn't retained, even if its name ends like an ordinal", () => {
  const rows = allRows([], ownedBy('old', claim('web-0-disk-1')));
  assert.deepEqual(
    rows.filter(({ type }) => type === 'claim'),
    [],
  );
});
