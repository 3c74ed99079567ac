import assert from 'node:assert/strict';
import { after, describe, test, type TestContext } from 'node:test';
import type { V1PodDisruptionBudget } from '@kubernetes/client-node';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { pageRequests } from '../../../src/features/page/protocol.ts';
import { toolRequests } from '../../../src/features/tools/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { cliStatus, statuses } from '../../support/causeCases.ts';
import { TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilReady } from '../controllers.ts';

// Faults of Services and budgets beside ready pods.

const cluster = await sharedCluster();
after(() => cluster.stop());

const labels = { app: 'journal' };
const containers = [{ name: 'main', image: 'journal:1', ports: [{ name: 'http', containerPort: 8080 }] }];
const set = workload('StatefulSet', 'journal', {
  spec: { replicas: 2, serviceName: 'journal' },
  podSpec: { containers },
});

function service(name: string, spec: object = {}): object {
  const defaults = { clusterIP: 'None', selector: labels, ports: [{ port: 80, targetPort: 'http' }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { ...defaults, ...spec } };
}

function budget(spec: object): object {
  const metadata = { name: 'journal' };
  const selector = { matchLabels: labels };
  return { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata, spec: { selector, ...spec } };
}

async function createSet(t: TestContext, ...others: readonly object[]): Promise<string> {
  const { name } = await testNamespace(cluster, 'findings');
  t.after(() => cluster.removeNamespace(name));
  await cluster.create(name, set, ...others);
  await untilReady(cluster, name, 'journal');
  return name;
}

/** Waits until the status of each budget has the set's pods. */
async function untilBudgetsCount(namespace: string, count = 2): Promise<void> {
  const list = () => cluster.list<V1PodDisruptionBudget>('poddisruptionbudgets', namespace);
  await eventually('the status of the budgets', async () =>
    (await list()).every(({ status }) => status?.expectedPods === count),
  );
}

async function openPage(t: TestContext, namespace: string) {
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());
  await worker.client.show('pages', true);
  const subject = await eventually(
    'the set',
    async () => (await worker.client.request(stateRequests.sets))[0],
  );
  return { worker, subject, page: new TestPage(worker, subject) };
}

const faults: Record<string, { broken: readonly object[]; fixed: object; message: RegExp }> = {
  'reference-missing': {
    broken: [],
    fixed: service('journal'),
    message: /^Service journal doesn't exist, so the pods have no DNS names\./,
  },
  'service-selector-mismatch': {
    broken: [service('journal', { selector: { name: 'journal' } })],
    fixed: service('journal'),
    message: /^Service journal doesn't reach the pods: it selects the label name=journal,/,
  },
  'service-selects-nothing': {
    broken: [service('journal'), service('client', { selector: { app: 'jounral' } })],
    fixed: service('client'),
    message: /^Service client doesn't reach the pods: it selects the label app=jounral,/,
  },
  'target-port-unknown': {
    broken: [service('journal', { ports: [{ port: 80, targetPort: 'web' }] })],
    fixed: service('journal'),
    message: /^Service journal can't reach the pods on targetPort "web"/,
  },
  'budget-blocks-evictions': {
    broken: [service('journal'), budget({ minAvailable: 2 })],
    fixed: budget({ minAvailable: 1 }),
    message: /^PodDisruptionBudget journal allows no eviction/,
  },
};

describe('a fault beside ready pods', { concurrency: true }, () => {
  for (const [code, { broken, fixed, message }] of Object.entries(faults)) {
    test(`${code} is shown everywhere, is no problem, and ends with its fix`, async (t) => {
      const namespace = await createSet(t, ...broken);
      await untilBudgetsCount(namespace);
      const [{ findings: listed = [] } = assert.fail()] = await statuses(cluster.kubeconfig, '-n', namespace);
      assert.deepEqual(
        listed.map((finding) => finding.code),
        [code],
      );
      const { code: exitCode, stdout } = await cliStatus(cluster.kubeconfig, '-n', namespace);
      assert.equal(exitCode, 0);
      assert.match(/^ok .*\n +Note: (.*)\n$/.exec(stdout)?.[1] ?? stdout, message);

      const { worker, subject, page } = await openPage(t, namespace);
      const shown = await page.until(({ findings }) => assert.match(findings?.[0]?.message ?? '', message));
      const [{ message: text, remedy } = assert.fail(), ...others] = shown.findings ?? [];
      assert.deepEqual([others, shown.problem, shown.status], [[], undefined, '2/2 ready']);
      const diagnosis = await worker.client.request(pageRequests.diagnosis, { subject });
      const explanation = await worker.client.request(toolRequests.explain, { namespace, name: 'journal' });
      for (const answer of [diagnosis.text, explanation]) assert.ok(answer.includes(text), answer);
      const { overview, items } = await worker.client.request(toolRequests.problems, { namespace });
      assert.partialDeepStrictEqual(overview, { problems: 0 });
      assert.deepEqual(items, [{ workload: `${namespace}/journal`, finding: `${text} ${remedy}` }]);

      const { metadata } = fixed as { metadata: object };
      const manifest = JSON.stringify({ ...fixed, metadata: { ...metadata, namespace } });
      await cluster.must(['replace', '--force', '-f', '-'], { input: manifest });
      const [status] = await statuses(cluster.kubeconfig, '-n', namespace);
      assert.deepEqual([status?.severity, status?.findings], ['ok', undefined]);
      await page.until(({ findings }) => assert.deepEqual(findings, []));
    });
  }
});

test('Services and budgets that work have no finding', async (t) => {
  const namespace = await createSet(
    t,
    service('journal', { selector: { ...labels, 'spilo-role': 'master' } }),
    service('first', { selector: { 'statefulset.kubernetes.io/pod-name': 'journal-0' } }),
    service('journal-ui', { selector: { app: 'journal-ui' } }),
    // The budget also counts the pods of a Deployment.
    workload('Deployment', 'journal', { spec: { replicas: 2 }, podSpec: { containers } }),
    budget({ minAvailable: 3 }),
  );
  await untilPasses(async () => {
    const [status] = await statuses(cluster.kubeconfig, '-n', namespace);
    assert.deepEqual([status?.name, status?.findings], ['journal', undefined]);
  });
});

for (const [spec, isBlocking] of [
  [{ minAvailable: 2 }, false],
  [{ minAvailable: 3 }, true],
  [{ minAvailable: '100%' }, true],
  [{ maxUnavailable: 0 }, true],
] as const) {
  test(`judges the budget ${JSON.stringify(spec)} by all three pods while only one exists`, async (t) => {
    const { name: namespace } = await testNamespace(cluster, 'findings');
    t.after(() => cluster.removeNamespace(namespace));
    const pending = workload('StatefulSet', 'journal', {
      spec: { replicas: 3, serviceName: 'journal', podManagementPolicy: 'OrderedReady' },
      podSpec: { containers, nodeSelector: { pool: 'missing' } },
    });
    await cluster.create(namespace, pending, service('journal'), budget(spec));
    await untilBudgetsCount(namespace, typeof spec.minAvailable === 'number' ? 1 : 3);
    const [status] = await statuses(cluster.kubeconfig, '-n', namespace);
    assert.deepEqual(
      status?.findings?.map(({ code }) => code),
      isBlocking ? ['budget-blocks-evictions'] : undefined,
    );
  });
}

test("claims nothing about a list that can't be read", async (t) => {
  const namespace = await createSet(t, budget({ maxUnavailable: 0 }));
  await untilBudgetsCount(namespace);
  const resources = '--resource=statefulsets,daemonsets,pods,poddisruptionbudgets';
  await cluster.must(['-n', namespace, 'create', 'role', 'reader', '--verb=get,list,watch', resources]);
  await cluster.must([
    '-n',
    namespace,
    'create',
    'rolebinding',
    'reader',
    '--role=reader',
    `--user=${namespace}`,
  ]);
  const [status] = await statuses(await cluster.user(namespace, [], namespace));
  assert.deepEqual(
    status?.findings?.map(({ code }) => code),
    ['budget-blocks-evictions'],
  );
});

test("an operator's budget for the primary is a finding, without advice to weaken it", async (t) => {
  const selector = { matchLabels: { ...labels, duty: 'primary' } };
  // A drain doesn't evict the pods of a DaemonSet.
  const agent = workload('DaemonSet', 'journal', {
    podLabels: selector.matchLabels,
    podSpec: { containers },
  });
  const other = workload('StatefulSet', 'other', { podSpec: { containers } });
  const namespace = await createSet(
    t,
    service('journal'),
    agent,
    other,
    budget({ minAvailable: 100, selector }),
  );
  await cluster.must(['-n', namespace, 'label', 'pod', 'journal-0', 'duty=primary']);
  await untilPasses(async () => {
    const affected = (await statuses(cluster.kubeconfig, '-n', namespace)).filter(({ findings }) => findings);
    assert.deepEqual(
      affected.map(({ kind, name }) => `${kind} ${name}`),
      ['StatefulSet journal'],
    );
  });
  const { stdout } = await cliStatus(cluster.kubeconfig, '-n', namespace);
  assert.match(stdout, /allows no eviction.*An operator or chart may intend this/);
  assert.doesNotMatch(stdout, /maxUnavailable/);
});

test("quotes a budget that can't count its pods, and names the Job that it selects", async (t) => {
  const job = (name: string, labels: object) => ({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name },
    spec: { template: { metadata: { labels }, spec: { restartPolicy: 'Never', containers } } },
  });
  const jobs = [job('audit', { app: 'audit' }), job('backup', labels)];
  const namespace = await createSet(t, service('journal'), ...jobs, budget({ maxUnavailable: 1 }));
  const message =
    /PodDisruptionBudget journal can't count its pods, so it allows no eviction \(SyncFailed: jobs\.batch does not implement the scale subresource\)\. It also selects a pod of Job backup\./;
  await untilPasses(async () => {
    const { code, stdout } = await cliStatus(cluster.kubeconfig, '-n', namespace);
    assert.match(stdout, message);
    assert.equal(code, 0);
  });
  const { page } = await openPage(t, namespace);
  await page.until(({ findings }) => assert.match(findings?.[0]?.message ?? '', message));

  await cluster.must(['-n', namespace, 'delete', 'job', 'backup']);
  await untilPasses(async () => {
    const [status] = await statuses(cluster.kubeconfig, '-n', namespace);
    assert.deepEqual([status?.name, status?.findings], ['journal', undefined]);
  });
});

test('the page and status name the node that has the majority of a quorum', async (t) => {
  const { name: namespace } = await testNamespace(cluster, 'findings');
  t.after(() => cluster.removeNamespace(namespace));
  const etcd = [{ ...containers[0], image: 'quay.io/coreos/etcd:v3.6.0' }];
  const crowded = workload('StatefulSet', 'journal', {
    spec: { replicas: 3, serviceName: 'journal' },
    podSpec: { containers: etcd, nodeName: 'worker-1' },
  });
  await cluster.create(namespace, crowded, service('journal'));
  await untilReady(cluster, namespace, 'journal');
  const message = /^Node worker-1 has 3 of the 3 pods/;
  const [status] = await statuses(cluster.kubeconfig, '-n', namespace);
  assert.equal(status?.severity, 'ok');
  assert.match(status.findings?.[0]?.message ?? '', message);
  const { page } = await openPage(t, namespace);
  await page.until(({ findings }) => assert.match(findings?.[0]?.message ?? '', message));
});

test("a DaemonSet's page has the kernel and the kubelet of each node", async (t) => {
  const { name: namespace } = await testNamespace(cluster, 'findings');
  t.after(() => cluster.removeNamespace(namespace));
  await cluster.create(namespace, workload('DaemonSet', 'agent', { podSpec: { containers } }));
  const { page } = await openPage(t, namespace);
  await page.until(({ members }) => {
    const line = members.find(({ id }) => id === 'worker-1');
    assert.match(`${line?.kernel} ${line?.kubelet}`, /^simulated kwok-/);
  });
});
