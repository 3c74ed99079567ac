import assert from 'node:assert/strict';
import { test } from 'node:test';
import { contextLabels } from '../../../../src/state/objects/contextLabels.ts';
import { fc } from '../../../support/fastCheck.ts';

const eks = (cluster: string, region = 'eu-west-1', account = '111111111111'): string =>
  `arn:aws:eks:${region}:${account}:cluster/${cluster}`;

const cases: Record<string, Record<string, string>> = {
  'keeps short names': {
    'kube-sets': 'kube-sets',
    'kind-dev': 'kind-dev',
    minikube: 'minikube',
    'admin@prod': 'admin@prod',
  },
  'keeps long names that start differently': {
    'production-frankfurt': 'production-frankfurt',
    'staging-frankfurt': 'staging-frankfurt',
  },
  'uses the cluster of a generated name': {
    [eks('shop-prod')]: 'shop-prod',
    'arn:aws-cn:eks:cn-north-1:111111111111:cluster/shop-china': 'shop-china',
    'ada@example.com@shop-staging.eu-west-1.eksctl.io': 'shop-staging',
    'gke_acme_europe-west1-b_search': 'search',
    connectgateway_acme_global_edge: 'edge',
    connectgateway_acme_factory: 'factory',
    'shop/api-crc-testing:6443/kube:admin': 'crc-testing',
    'kubernetes-admin@lab': 'lab',
  },
  'adds the account': {
    [eks('shop')]: 'shop/111111111111',
    [eks('shop', 'eu-west-1', '222222222222')]: 'shop/222222222222',
  },
  'adds the region': {
    [eks('shop-prod')]: 'shop-prod/eu-west-1',
    [eks('shop-prod', 'us-east-1')]: 'shop-prod/us-east-1',
  },
  'starts with the region if it would be cut off': {
    [eks('shop-prod')]: 'eu-west-1/shop-prod',
    [eks('shop-prod', 'eu-west-2')]: 'eu-west-2/shop-prod',
  },
  'starts with the project if it would be cut off': {
    'gke_acme-prod_europe-west1_cluster-1': 'acme-prod/cluster-1',
    'gke_acme-staging_europe-west1_cluster-1': 'acme-staging/cluster-1',
  },
  'adds the namespace and user of OpenShift': {
    'shop/api-lab:6443/ada': 'lab/shop/ada',
    'shop/api-lab:6443/bob': 'lab/shop/bob',
    'data/api-lab:6443/ada': 'lab/data',
  },
  'moves a long common prefix to the end': {
    'acme-platform-prod': 'prod/acme-platform',
    [eks('acme-platform-staging')]: 'staging/acme-platform',
  },
  'keeps a number with its word': {
    'acme-platform-prod-1': 'prod-1/acme-platform',
    'acme-platform-prod-2': 'prod-2/acme-platform',
  },
  'omits the middle if two parts must be visible': {
    [eks('payments-service')]: '11111…payments-service',
    [eks('checkout-service')]: '11111…checkout-service',
    [eks('payments-service', 'eu-west-1', '222222222222')]: '22222…payments-service',
    [eks('checkout-service', 'eu-west-1', '222222222222')]: '22222…checkout-service',
  },
  'omits the middle of a long word': {
    [eks('shop-prod')]: '11111…1/shop-prod',
    [eks('shop-prod', 'eu-west-1', '111111111112')]: '11111…2/shop-prod',
  },
  "doesn't take the name of another context": {
    prod: 'prod',
    [eks('prod')]: 'prod/eu-west-1',
  },
};

for (const [title, expected] of Object.entries(cases)) {
  test(title, () => assert.deepEqual(Object.fromEntries(contextLabels(Object.keys(expected))), expected));
}

const word = fc.constantFrom('prod', 'staging', 'shop-prod', 'acme-platform-prod', 'acme-platform-prod-2');
const region = fc.constantFrom('eu-west-1', 'eu-west-2', 'us-east-1');
const name = fc.oneof(
  word,
  fc.string({ minLength: 1, maxLength: 20 }),
  fc.tuple(word, region).map((parts) => parts.join('/')),
  fc.tuple(word, region, fc.constantFrom('111111111111', '111111111112')).map((parts) => eks(...parts)),
  fc.tuple(word, region, word).map((parts) => `gke_${parts.join('_')}`),
  fc.tuple(word, word).map(([namespace, host]) => `${namespace}/api-${host}:6443/ada`),
  fc.tuple(word, word).map((parts) => parts.join('@')),
);

test('a label never stands for two contexts, in any order', async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(name, { maxLength: 12 }), (names) => {
      const labels = contextLabels(names);
      assert.equal(new Set(labels.values()).size, names.length);
      for (const [own, label] of labels) assert.ok(label === own || !names.includes(label), label);
      assert.deepEqual(contextLabels(names.toReversed()), labels);
    }),
  );
});

test('12 characters tell a fleet of clusters apart', () => {
  const names = ['shop-prod', 'shop-staging', 'acme-platform-prod', 'acme-platform-staging'].flatMap(
    (cluster) =>
      ['eu-west-1', 'eu-west-2', 'us-east-1'].flatMap((region) =>
        ['111111111111', '222222222222'].map((account) => eks(cluster, region, account)),
      ),
  );
  const starts = [...contextLabels(names).values()].map((label) => label.slice(0, 12));
  assert.equal(new Set(starts).size, names.length, starts.join(' '));
});
