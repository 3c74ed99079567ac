import assert from 'node:assert/strict';
import { test } from 'node:test';
import { onlyProblems } from '../../../../src/features/tree/problems.ts';
import { present } from '../../../../src/views/text/present.ts';
import { namespaceRows } from '../../../../src/views/rows/setRows.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { claim, NOW, pod, statefulSet } from '../../state/support.ts';

function namespaceWith(name: string, options: { readonly deleting?: boolean } = {}) {
  const web = statefulSet({ spec: { replicas: 1 }, status: { readyReplicas: 1 } });
  const doomed = claim(name, { deleting: true });
  const view = new Store('ctx');
  view.apply('sets', 'statefulsets', { type: 'put', object: web });
  view.apply('pods', 'pods', { type: 'put', object: pod('web-0', web, { claims: [name], ...options }) });
  view.apply('claims', 'persistentvolumeclaims', { type: 'put', object: doomed });
  return {
    row: () => namespaceRows({ view, now: NOW })[0] ?? assert.fail(),
    removeClaim: () =>
      view.apply('claims', 'persistentvolumeclaims', { type: 'remove', uid: doomed.meta.uid }),
  };
}

test('a namespace counts a ready set as a problem while its claim is being deleted', () => {
  for (const name of ['data-web-0', 'uploads']) {
    const { row, removeClaim } = namespaceWith(name);
    assert.equal(present(row()).description, '1 workload · 1 with data at risk');
    assert.equal(onlyProblems([{ row: row() }]).length, 1);
    removeClaim();
    assert.deepEqual(onlyProblems([{ row: row() }]), []);
  }
});

test("a namespace doesn't count a claim whose pod is already terminating", () => {
  assert.equal(namespaceWith('data-web-0', { deleting: true }).row().atRisk, undefined);
});
