import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NO_NETWORK, pluginSpec } from '../../../support/networkPlugin.ts';
import { node } from '../../state/support.ts';
import { codesOf, item, patch, pod, predicted, remove, restart } from '../support.ts';

function codes(spec: object, change: typeof restart, n1 = node('n1')): readonly string[] {
  const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1 } };
  const set = item('DaemonSet', 'net', {}, { spec: { template: { spec }, updateStrategy } });
  const own = pod(set, 'net-x', { ...spec, nodeName: 'n1', terminationGracePeriodSeconds: 1 }, false);
  return codesOf(predicted([set, own], change, { nodes: new Map([['n1', n1]]), hasAllNodes: true }));
}

test('warns before a network plugin is deleted', () => {
  assert.ok(codes(pluginSpec(), remove).includes('network-plugin'));
  assert.ok(!codes(pluginSpec(), restart).includes('network-plugin'));
  assert.ok(!codes(pluginSpec({}, '/var/log'), remove).includes('network-plugin'));
});

test("warns even if pods or nodes can't be listed", () => {
  const set = item('DaemonSet', 'net', {}, { spec: { template: { spec: pluginSpec() } } });
  const unchecked = [{ resource: 'pods', namespace: 'shop' }];
  assert.deepEqual(codesOf(predicted([set], remove)), []);
  assert.ok(codesOf(predicted([set], remove, { unchecked })).includes('network-plugin'));
  const select = patch({ template: { spec: { nodeSelector: { cni: 'on' } } } });
  const nodes = new Map([['n1', node('n1')]]);
  assert.ok(codesOf(predicted([set], select, { unchecked, nodes })).includes('network-plugin'));
  const withoutNodes = { unchecked: [{ resource: 'nodes', namespace: undefined }] };
  assert.ok(codesOf(predicted([set], select, withoutNodes)).includes('network-plugin'));
});

test('expects a node that lacks only a network to replace pods with hostNetwork', () => {
  const down = node('n1', { conditions: [NO_NETWORK] });
  assert.ok(!codes(pluginSpec(), restart, down).includes('waits-for-node'));
  assert.ok(codes({ ...pluginSpec(), hostNetwork: false }, restart, down).includes('waits-for-node'));
  assert.ok(codes(pluginSpec(), restart, node('n1', { ready: false })).includes('waits-for-node'));
});
