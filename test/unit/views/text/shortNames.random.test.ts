import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shortNames } from '../../../../src/views/text/shortNames.ts';
import { fc } from '../../../support/fastCheck.ts';

/** Each list maps the names of siblings to their labels. */
const lists: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'short names': { 'mongodb-0': 'mongodb-0', 'nvidia-device-plugin': 'nvidia-device-plugin' },
  ordinals: {
    'alertmanager-kube-prometheus-stack-alertmanager-9': '…alertmanager-9',
    'alertmanager-kube-prometheus-stack-alertmanager-10': '…alertmanager-10',
  },
  'a single node of EKS': { 'ip-10-42-0-11.eu-central-1.compute.internal': 'ip-10-42-0-11…' },
  'pools of AKS': {
    'aks-system-90317254-vmss000002': '…system…vmss000002',
    'aks-userpool-28461937-vmss000002': '…userpool…vmss000002',
    'aks-userpool-28461937-vmss000003': '…userpool…vmss000003',
    'aks-largememory1-11461937-vmss00000a': '…largememory1…00000a',
  },
  'hosts that differ in their domain': {
    'node1.rack7.dc2.example.com': 'node1.rack7…',
    'node1.rack8.dc2.example.com': 'node1.rack8…',
  },
  'names without separators': {
    productiondatabaseserver01: '…iondatabaseserver01',
    productiondatabaseserver02: '…iondatabaseserver02',
  },
  'pods of several sets': {
    'alertmanager-kube-prometheus-stack-alertmanager-1': 'alertmanager…1',
    'checkout-postgresql-primary-0': 'checkout…primary-0',
    'checkout-postgresql-read-0': 'checkout…read-0',
  },
};

function labelsOf(names: readonly string[]): readonly string[] {
  const labels = shortNames(names, 20);
  return names.map((name) => labels.get(name) ?? name);
}

for (const [title, labels] of Object.entries(lists))
  test(`keeps what differs in ${title}`, () => {
    assert.deepEqual(labelsOf(Object.keys(labels)), Object.values(labels));
  });

test('gives different names different labels, in any order', () => {
  const word = fc.constantFrom('-a', '-0', '.eu', '-postgresql', '-alertmanager', '-averyveryverylongword');
  const name = fc.array(word, { minLength: 1, maxLength: 6 }).map((words) => words.join('').slice(1));
  fc.assert(
    fc.property(fc.uniqueArray(name, { maxLength: 40 }), (names) => {
      const labels = labelsOf(names);
      assert.equal(new Set(labels).size, names.length);
      assert.deepEqual(labelsOf(names.toReversed()), labels.toReversed());
    }),
  );
});
