import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describePlace, dialogText } from '../../../../src/plans/dialog/dialogText.ts';
import { findRefusal } from '../../../../src/plans/planFacts.ts';
import {
  addClaim,
  apiError,
  apiWithSet,
  db,
  deleting,
  type FakeApi,
  ownedBy,
  podUsing,
  ref,
  terminating,
} from '../../plans/fakeApi.ts';

const shop = ref('Namespace', 'shop');

function apiWithNamespace(): FakeApi {
  const api = apiWithSet();
  api.put('Namespace', 'shop');
  return api;
}

const deny = (method: string) => (api: FakeApi) => {
  api.onRequest = (request) => {
    if ((request.method ?? 'GET') === method && /\/namespaces(?:\/shop)?$/.test(request.path))
      throw apiError(403);
  };
};

const writtenBy = (...managers: readonly string[]) => ({
  metadata: { managedFields: managers.map((manager) => ({ manager })) },
});

const kept: Record<string, readonly [RegExp, (api: FakeApi) => void]> = {
  'a DaemonSet': [/has DaemonSet agent\b/, (api) => api.put('DaemonSet', 'agent', { spec: {} })],
  'a stopped StatefulSet': [
    /has StatefulSet old\b/,
    (api) => api.put('StatefulSet', 'old', { spec: { replicas: 0 } }),
  ],
  'a Deployment with its pod': [
    /has Deployment web\./,
    (api) => (api.put('Deployment', 'web'), api.put('Pod', 'web-a', ownedBy('Deployment', 'web'))),
  ],
  'a CronJob': [/has CronJob backup\b/, (api) => api.put('CronJob', 'backup')],
  'a Job': [/has Job import\b/, (api) => api.put('Job', 'import')],
  'a bare pod': [/has Pod client\b/, (api) => api.put('Pod', 'client')],
  'a claim': [/has PersistentVolumeClaim uploads\b/, (api) => addClaim(api, 'uploads')],
  'a Secret': [/Secret es-login\b/, (api) => api.put('Secret', 'es-login', writtenBy('kubectl-create'))],
  'a Secret that an operator has annotated': [
    /Secret es-login\b/,
    (api) => api.put('Secret', 'es-login', writtenBy('kubectl-create', 'elastic-operator')),
  ],
  'a ConfigMap': [/ConfigMap other\b/, (api) => api.put('ConfigMap', 'other')],
  'a Service from Git': [
    /Service web\b/,
    (api) => api.put('Service', 'web', writtenBy('kustomize-controller')),
  ],
  "Deployments that can't be listed": [
    /its deployments couldn't be checked/,
    (api) => api.failLists('Deployment', 403),
  ],
  'no permission to delete it': [/aren't allowed to delete it/, deny('DELETE')],
  'no permission to read it': [/permission to read it/, deny('GET')],
};
for (const [what, [reason, prepare]] of Object.entries(kept)) {
  for (const keep of ['nothing', 'data'] as const) {
    test(`a deletion that keeps ${keep} keeps a namespace with ${what}, and deletes the rest`, async () => {
      const api = apiWithNamespace();
      prepare(api);
      const plan = await api.plan(deleting(keep, shop, db));
      assert.match(dialogText(plan).find((line) => line.startsWith('Namespace shop stays')) ?? '', reason);
      assert.ok(!plan.skipped?.some(({ kind }) => kind === 'Namespace'));
      assert.equal(await api.run(plan), '');
      const claims = keep === 'nothing' ? ['DELETE data-db-0', 'DELETE data-db-1'] : [];
      assert.deepEqual(api.writes.toSorted(), [...claims, 'DELETE db']);
    });
  }
}

const deleted: Record<string, (api: FakeApi) => void> = {
  'only the objects of the files': () => undefined,
  "a claim beyond the set's replicas": (api) => addClaim(api, 'data-db-7'),
  'what Kubernetes adds'(api) {
    api.put('ConfigMap', 'kube-root-ca.crt');
    api.put('Endpoints', 'db');
  },
  'what controllers add'(api) {
    api.put('ConfigMap', 'istio-ca-root-cert', writtenBy('pilot-discovery'));
    api.put('Secret', 'tls', writtenBy('cert-manager-certificates-issuing'));
    api.put('ConfigMap', 'node-config', ownedBy('Node', 'n1'));
  },
  'the generated Secret of its set'(api) {
    api.put('StatefulSet', 'db', { metadata: { annotations: { 'kubesets/generate-secret': 'login' } } });
    const containers = [
      { name: 'main', env: [{ valueFrom: { secretKeyRef: { name: 'login', key: 'a' } } }] },
    ];
    api.put('StatefulSet', 'db', { spec: { template: { spec: { containers } } } });
    api.put('Secret', 'login', { metadata: { labels: { 'kubesets/generated': 'true' } } });
  },
  'a terminating pod': (api) => api.put('Pod', 'old', terminating),
  'a Job that a deleted object owns': (api) => api.put('Job', 'init', ownedBy('StatefulSet', 'db')),
  'the temporary pod of Browse Files'(api) {
    api.put('Job', 'kubesets-files-abcde');
    api.put('Pod', 'kubesets-files-abcde-x', ownedBy('Job', 'kubesets-files-abcde'), podUsing('data-db-0'));
  },
};
for (const [what, prepare] of Object.entries(deleted)) {
  test(`deletes a namespace with ${what}`, async () => {
    const api = apiWithNamespace();
    prepare(api);
    const { steps } = await api.plan(deleting('nothing', shop, db));
    assert.equal(steps.at(-1)?.object.name, 'shop');
  });
}

test('says why nothing is deleted if only the namespace is left', async () => {
  const plan = await apiWithNamespace().plan(deleting('nothing', shop));
  assert.match(
    findRefusal(plan)?.message ?? '',
    /^Nothing to delete\. Namespace shop stays, because it also has StatefulSet db\.$/,
  );
});

test('asks again if the namespace has got another workload since the confirmation', async () => {
  const api = apiWithNamespace();
  const confirmed = await api.plan(deleting('nothing', shop, db));
  api.put('CronJob', 'backup');
  const { findNews } = await api.plan(deleting('nothing', shop, db));
  assert.match(findNews(confirmed).join(), /Namespace shop stays/);
});

test('the title names no namespace if another one is deleted, too', async () => {
  const plan = await apiWithSet().plan(deleting('nothing', db));
  const [step = assert.fail()] = plan.steps;
  const steps = [...plan.steps, { ...step, object: ref('Namespace', 'other') }];
  assert.deepEqual(
    [describePlace(plan, 'prod'), describePlace({ ...plan, steps }, 'prod')],
    ['prod/shop', 'prod'],
  );
});
