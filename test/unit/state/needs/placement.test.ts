import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { placementOn } from '../../../../src/state/needs/placement.ts';
import { placementSpec } from '../../../../src/state/objects/trim.ts';
import { node } from '../support.ts';

const taint = (key: string, effect: string, value = ''): object => ({ key, value, effect });
const k8s = (name: string, effect: string): object => taint(`node.kubernetes.io/${name}`, effect);
const affinity = (...terms: object[]): object => ({
  affinity: {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms } },
  },
});
const expression = (key: string, operator: string, ...values: string[]): object => ({
  matchExpressions: [{ key, operator, ...(values.length > 0 ? { values } : {}) }],
});

type Case = [
  what: string,
  node: { labels?: Record<string, string>; taints?: object[] },
  template: object,
  answer: 'TT' | 'FT' | 'FF',
];

const dSsd = { labels: { d: 'ssd' } };
const cases: Case[] = [
  ['no taints', {}, {}, 'TT'],
  ['NoSchedule', { taints: [taint('k', 'NoSchedule', 'v')] }, {}, 'FT'],
  ['NoExecute', { taints: [taint('k', 'NoExecute', 'v')] }, {}, 'FF'],
  ['PreferNoSchedule', { taints: [taint('k', 'PreferNoSchedule', 'v')] }, {}, 'TT'],
  ['cordoned', { taints: [k8s('unschedulable', 'NoSchedule')] }, {}, 'TT'],
  ['not ready, NoExecute', { taints: [k8s('not-ready', 'NoExecute')] }, {}, 'TT'],
  ['not ready, NoSchedule', { taints: [k8s('not-ready', 'NoSchedule')] }, {}, 'FT'],
  ['no network', { taints: [k8s('network-unavailable', 'NoSchedule')] }, {}, 'FT'],
  [
    'no network, pod with hostNetwork',
    { taints: [k8s('network-unavailable', 'NoSchedule')] },
    { hostNetwork: true },
    'TT',
  ],
  [
    'toleration of another effect',
    { taints: [taint('a', 'NoExecute', '1')] },
    { tolerations: [{ key: 'a', operator: 'Equal', value: '1', effect: 'NoSchedule' }] },
    'FF',
  ],
  [
    'toleration of all taints',
    { taints: [taint('a', 'NoExecute', '1')] },
    { tolerations: [{ operator: 'Exists' }] },
    'TT',
  ],
  [
    'toleration with tolerationSeconds',
    { taints: [taint('a', 'NoExecute', '1')] },
    { tolerations: [{ key: 'a', operator: 'Exists', tolerationSeconds: 5 }] },
    'TT',
  ],
  ['NotIn without the label', {}, affinity(expression('zone', 'NotIn', 'a')), 'TT'],
  ['Gt with an equal number', { labels: { cpu: '8' } }, affinity(expression('cpu', 'Gt', '8')), 'FF'],
  ['Gt with a lower number', { labels: { cpu: '8' } }, affinity(expression('cpu', 'Gt', '7')), 'TT'],
  ['Gt with text', { labels: { cpu: '8' } }, affinity(expression('cpu', 'Gt', 'x')), 'FF'],
  [
    "affinity for another node's name",
    {},
    affinity({ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n2'] }] }),
    'FF',
  ],
  ['an empty node selector term', dSsd, affinity({}), 'FF'],
  ['one of two terms matches', dSsd, affinity(expression('d', 'In', 'hdd'), expression('d', 'Exists')), 'TT'],
  [
    'only the affinity matches, not the node selector',
    dSsd,
    { nodeSelector: { d: 'hdd' }, ...affinity(expression('d', 'Exists')) },
    'FF',
  ],
  ['nodeName is another node', {}, { nodeName: 'other' }, 'FF'],
  ['nodeName is this node', {}, { nodeName: 'n1' }, 'TT'],
  ['no node selector terms', {}, affinity(), 'FF'],
  [
    'one of two terms is invalid, the other matches',
    dSsd,
    affinity(expression('d', 'In'), expression('d', 'Exists')),
    'TT',
  ],
  [
    'Lt with more than 64 bits',
    { labels: { n: '1' } },
    affinity(expression('n', 'Lt', '9223372036854775808')),
    'FF',
  ],
  ['Lt with 64 bits', { labels: { n: '1' } }, affinity(expression('n', 'Lt', '9223372036854775807')), 'TT'],
  [
    'toleration with operator Lt',
    { taints: [taint('n', 'NoSchedule', '5')] },
    { tolerations: [{ key: 'n', operator: 'Lt', value: '9' }] },
    'FT',
  ],
  ['a label named like a method', {}, { nodeSelector: { toString: 'x' } }, 'FF'],
];

/**
 * The DaemonSet controller's action for each result. The first letter is T if `shouldRun` is true. The second
 * letter is T if `keep` is true.
 */
const outcomes = { TT: 'creates pods', FT: 'keeps only existing pods', FF: 'deletes pods' };

describe('placement', () => {
  for (const [what, on, template, answer] of cases) {
    test(`${what}: ${outcomes[answer]}`, () => {
      const { shouldRun, keep, reasons } = placementOn(placementSpec(template), node('n1', on));
      assert.equal(`${shouldRun ? 'T' : 'F'}${keep ? 'T' : 'F'}`, answer);
      assert.equal(reasons.length === 0, shouldRun);
    });
  }

  test('returns all reasons in the order of the controller', () => {
    const template = {
      nodeName: 'other',
      nodeSelector: { d: 'hdd', gpu: 'yes' },
      ...affinity(expression('zone', 'In', 'a', 'b'), expression('d', 'In')),
    };
    const on = node('n1', { ...dSsd, taints: [taint('dedicated', 'NoExecute', 'db')] });
    assert.deepEqual(placementOn(placementSpec(template), on).reasons, [
      { type: 'nodeName', want: 'other' },
      { type: 'nodeSelector', key: 'd', want: 'hdd', have: 'ssd' },
      { type: 'nodeSelector', key: 'gpu', want: 'yes' },
      { type: 'nodeAffinity', expression: 'zone In [a, b]', invalid: false },
      { type: 'nodeAffinity', expression: 'd In', invalid: true },
      { type: 'taint', key: 'dedicated', value: 'db', effect: 'NoExecute' },
    ]);
  });
});
