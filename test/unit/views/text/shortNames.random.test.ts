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
  'pools of GKE': {
    'gke-shop-default-pool-3fa81c07-h2lx': '…default-pool…h2lx',
    'gke-shop-default-pool-b65d90e4-r8wq': '…default-pool…r8wq',
    'gke-shop-highmem-pool-0c94d3b1-k7pz': '…highmem-pool…k7pz',
  },
  'nodes that differ only in a hash': {
    'gke-shop-default-pool-3fa81c07-h2lx': '…pool-3fa81c07-h2lx',
    'gke-shop-default-pool-b65d90e4-h2lx': '…pool-b65d90e4-h2lx',
  },
  'a single name with a stage': { 'orders-staging-postgresql-primary-0': '…staging…primary-0' },
  'releases of one chart': {
    'blueberry-inventory-postgresql-primary-0': 'blueberry…primary-0',
    'blueberry-inventory-postgresql-read-0': 'blueberry…read-0',
    'gooseberries-inventory-postgresql-primary-0': 'gooseberries…0',
  },
  'hosts that differ in their domain': {
    'node1.rack7.dc2.example.com': 'node1.rack7…',
    'node1.rack8.dc2.example.com': 'node1.rack8…',
  },
  'names without separators': {
    productiondatabaseserver01: 'prod…atabaseserver01',
    productiondatabaseserver02: 'prod…atabaseserver02',
  },
  'names whose differences need more room': {
    'acme-payments-production-postgresql-primary-0': '…paym…prod…prima…0',
    'acme-payments-production-postgresql-replica-0': '…prod…replica-0',
    'acme-payments-staging-postgresql-primary-0': '…payments-staging…0',
    'acme-inventory-production-postgresql-primary-0': '…inventory-prod…0',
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

test('gives different names different labels, in any order', async () => {
  const word = fc.constantFrom('-a', '-0', '.eu', '-postgresql', '-alertmanager', '-averyveryverylongword');
  const name = fc.array(word, { minLength: 1, maxLength: 6 }).map((words) => words.join('').slice(1));
  await fc.assert(
    fc.property(fc.uniqueArray(name, { maxLength: 40 }), (names) => {
      const labels = labelsOf(names);
      assert.equal(new Set(labels).size, names.length);
      assert.deepEqual(labelsOf(names.toReversed()), labels.toReversed());
    }),
  );
});

test('a label suits only its own name, keeps the stage, and prefers other words to hashes', async () => {
  const choices = [
    ['orders', 'inventory', 'alertmanager'],
    ['prod', 'staging', 'blue', 'green'],
    ['postgresql', 'elasticsearch'],
    ['primary', 'read'],
    ['3fa81c07', 'b65d90e4'],
    ['0', '1'],
  ];
  const name = fc.tuple(...choices.map((words) => fc.constantFrom(...words))).map((words) => words.join('-'));
  const withoutHash = (text: string): string => text.replace(/[\da-f]{8}/, '');
  await fc.assert(
    fc.property(fc.uniqueArray(name, { maxLength: 30 }), (names) => {
      for (const [text, label] of shortNames(names, 20)) {
        const pattern = new RegExp(`^${label.replaceAll('…', '.*')}$`);
        assert.deepEqual(
          names.filter((other) => pattern.test(other)),
          [text],
          label,
        );
        assert.equal(/prod|staging/.exec(label)?.[0], /prod|staging/.exec(text)?.[0]);
        const needsHash = names.some((other) => other !== text && withoutHash(other) === withoutHash(text));
        assert.equal(withoutHash(label) !== label, needsHash, label);
      }
    }),
  );
});
