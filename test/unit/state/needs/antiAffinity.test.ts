import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lookUpCause } from '../../../../src/state/causes/cause.ts';
import { findSpreadKeys, takenBy } from '../../../../src/state/needs/antiAffinity.ts';
import { usableNodes } from '../../../../src/state/needs/usableNodes.ts';
import { trimNode } from '../../../../src/state/objects/trim.ts';

for (const [title, fields, counts] of [
  ['its own labels', {}, true],
  ['all namespaces', { namespaceSelector: {} }, true],
  ['other labels', { labelSelector: { matchLabels: { app: 'web' } } }, false],
  ['another namespace', { namespaces: ['other'] }, false],
  ['pods of the same revision', { matchLabelKeys: ['controller-revision-hash'] }, false],
] as const) {
  test(`an anti-affinity to ${title} ${counts ? 'keeps' : "doesn't keep"} the pods of a set apart`, () => {
    const term = { topologyKey: 'zone', labelSelector: { matchLabels: { app: 'db' } }, ...fields };
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
    const pod = { metadata: { namespace: 'shop', labels: { app: 'db' } }, spec: { affinity } };
    assert.deepEqual(findSpreadKeys(pod), counts ? ['zone'] : []);
  });
}

const status = { conditions: [{ type: 'Ready', status: 'True' }] };
const node = (name: string, zone?: string, spec: object = {}) =>
  trimNode({ metadata: { name, labels: zone ? { zone } : {} }, spec, status });
const controlPlane = { taints: [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }] };

for (const [title, other, cause] of [
  ['is in another zone', node('n2', 'b'), undefined],
  ['has no zone', node('n2'), undefined],
  ['is in the same zone', node('n2', 'a'), 'pod-anti-affinity'],
  ['is cordoned', node('n2', 'b', { unschedulable: true }), 'node-cordoned'],
  ['belongs to the control plane', node('n2', 'b', controlPlane), 'pod-anti-affinity'],
] as const) {
  test(`if the node without a sibling ${title}, the obstacle is ${cause}`, () => {
    const taken = node('n1', 'a');
    const result = usableNodes({ tolerations: [] }, [], [taken, other], '', takenBy(['zone'], [taken]));
    assert.equal(result.type === 'blocked' ? lookUpCause(result.obstacle).code : undefined, cause);
  });
}
