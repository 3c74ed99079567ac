import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod, SetObject } from '../../../../src/state/objects/objects.ts';
import type { Store } from '../../../../src/state/store/store.ts';
import { rowCause } from '../../../../src/views/rows/rowCause.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { daemonSet, node, NOW, pod, rowSources, statefulSet, warning } from '../../state/support.ts';

const rejection = (reason: string, why: string) => ({
  phase: 'Failed',
  status: { reason, message: `Pod was rejected: ${why}`, containerStatuses: [] },
});
const sysctl = rejection('SysctlForbidden', 'forbidden sysctl: "net.core.somaxconn" not allowlisted');
const unadmitted = { phase: 'Pending', created: 1 };

/** Returns a function that replaces the pods of a set, and returns the summary of its cause. */
function follow(set: SetObject, more = {}) {
  const sources = rowSources({ [`${set.kind.toLowerCase()}s`]: [set], nodes: [node('n1')], ...more });
  return (...objects: readonly Pod[]) => {
    (sources.view as Store).apply('pods', 'pods', { type: 'replace', objects });
    return rowCause(setRow(set, sources))?.summary;
  };
}

for (const set of [statefulSet({ spec: { replicas: 1 } }), daemonSet()]) {
  for (const rejected of [sysctl, rejection('OutOfcpu', "Node didn't have enough resource: cpu")])
    test(`a ${set.kind} keeps the cause ${rejected.status.reason} between two rejected pods`, () => {
      const killing = warning(set.meta.uid, 'FailedDaemonPod', 'Found failed daemon pod on node n1, will');
      const show = follow(set, { daemonsetWarnings: [killing] });
      const cause = show(pod('web-0', set, { ...rejected, uid: 'first' }));
      assert.match(cause ?? '', /^Sysctl not allowed|enough resource: cpu/);
      assert.equal(show(pod('web-0', set, { ...rejected, uid: 'first', deleting: true })), cause);
      assert.equal(show(), cause);
      assert.equal(show({ ...pod('web-0', set, { ...unadmitted, node: '' }), targetNode: 'n1' }), cause);
      assert.equal(show(pod('web-0', set, unadmitted)), cause);
    });

  test(`a ${set.kind} loses that cause with a new template, or once a pod is admitted`, () => {
    const show = follow(set);
    show(pod('web-0', set, { ...sysctl, labels: { 'controller-revision-hash': 'r0' } }));
    assert.equal(show(pod('web-0', set, unadmitted)), undefined);
    show(pod('web-0', set, sysctl));
    assert.equal(show(pod('web-0', set)), undefined);
    assert.equal(show(), undefined);
    assert.equal(show(pod('web-0', set, unadmitted)), undefined);
  });
}

test("the controller's failure to create the next pod replaces the rejection", () => {
  const set = statefulSet({ spec: { replicas: 1 } });
  const denied = warning(set.meta.uid, 'FailedCreate', 'serviceaccount "db" not found');
  const show = follow(set, { statefulsetWarnings: [denied] });
  show(pod('web-0', set, sysctl));
  assert.match(show() ?? '', /"db" not found/);
});

test("a missing pod doesn't get the rejection of one from before the last template", () => {
  const set = { ...statefulSet({ spec: { replicas: 1 } }), templateWrite: { manager: 'helm', at: NOW } };
  const show = follow(set);
  show(pod('web-0', set, sysctl));
  assert.equal(show(), undefined);
});
