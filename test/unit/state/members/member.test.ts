import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ageBeside, podsByNode } from '../../../../src/state/members/member.ts';
import { trimPod } from '../../../../src/state/objects/trim.ts';

test('of two pods from the same second, the one with the earlier template is the old one', () => {
  const pod = (name: string, generation: string) =>
    trimPod({
      metadata: {
        name,
        uid: name,
        creationTimestamp: '2027-01-01T00:00:00Z',
        labels: { 'pod-template-generation': generation },
        ownerReferences: [{ kind: 'DaemonSet', name: 'agent', uid: 'agent', controller: true }],
      },
      spec: { nodeName: 'node-1' },
    });
  const [old, next] = [pod('agent-z', '9'), pod('agent-a', '10')];
  assert.equal(podsByNode([next, old]).get('node-1'), old);
  assert.deepEqual([ageBeside(next, old), ageBeside(old, next)], ['new', 'old']);
});
