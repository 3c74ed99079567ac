import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';

const { showRevisions } = await import('../../../../src/operations/rollout/revisions.ui.ts');

const set = { kind: 'StatefulSet', context: 'ctx', namespace: 'shop', name: 'db', uid: '1' };

test('Show Revisions lists the revisions, and compares two selected revisions', async () => {
  const compared: string[] = [];
  const differences = {
    show: (title: string, [{ comparison }]: [{ comparison: { live: string; after: string } }]) =>
      Promise.resolve(void compared.push(`${title}: ${comparison.live} ${comparison.after}`)),
  };
  const run = (numbers: readonly number[], ...answers: readonly string[]): Promise<void> => {
    const revisions = numbers.map((number) => ({
      number,
      name: `r${number}`,
      template: `v${number}`,
      created: Date.now(),
      pods: [],
      images: [],
      changes: [],
    }));
    const worker = { request: () => Promise.resolve(revisions) };
    fake.reset(...answers);
    return showRevisions({ worker, differences } as never, { row: { type: 'statefulset', set } });
  };
  await run([3, 2, 1], 'Revision 3', 'Revision 1');
  assert.match(fake.texts('pick')[0] ?? '', /Revision 3\nRevision 2\nRevision 1/);
  await run([1], 'Revision 1');
  assert.deepEqual(compared, ['db: revision 1 ↔ revision 3: v1 v3', 'db: revision 1: v1 v1']);
});
