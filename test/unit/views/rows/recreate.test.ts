import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { present } from '../../../../src/views/text/present.ts';
import { pod, rowSources, statefulSet } from '../../state/support.ts';

/** Returns the row of a set with the strategy Recreate, which is being updated to revision r2. */
function description(currentRevision: string, terminatingRevision?: string): string {
  const set = statefulSet({
    spec: { replicas: 3, updateStrategy: { type: 'Recreate' } },
    status: { currentRevision, updateRevision: 'r2', updatedReplicas: 0 },
  });
  const labels = { 'controller-revision-hash': terminatingRevision };
  const pods = terminatingRevision ? [pod('web-2', set, { labels, deleting: true })] : [];
  return present(setRow(set, rowSources({ statefulsets: [set], pods }))).description;
}

test('shows the update of a set with Recreate, also between its old and new pods, and in a rollback', () => {
  assert.match(description('r1', 'r1'), /0\/3 updated/);
  assert.match(description('r1'), /0\/3 updated/);
  assert.match(description('r2', 'r3'), /0\/3 updated/);
  assert.doesNotMatch(description('r2', 'r2'), /updated/);
});
