import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { startCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { isSettled, nodeObject, type LiveNode } from '../../../dev/cluster/nodes.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import type { Page } from '../../../src/features/page/page.ts';
import { lineCauses } from '../../../src/features/page/lineCauses.ts';
import { pageChanged, pageRequests } from '../../../src/features/page/protocol.ts';
import { clusterRef, type SetRef } from '../../../src/state/objects/refs.ts';
import { stateRequests, type WorkerSettings } from '../../../src/state/protocol.ts';
import { daemonSet, statefulSet } from '../../e2e/sets.ts';
import { selectedText, TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import { isReady, type Pod } from '../controllers.ts';

// No view is visible in these tests, so the page must ask for everything that it needs.

const cluster = await startCluster({ nodes: 0, isLean: true });
after(() => cluster.stop());
const nodes = Array.from({ length: 25 }, (_, i) => `n${i + 1}`);
await cluster.apply(
  ...nodes.map((name, i) =>
    nodeObject(name, { labels: { 'topology.kubernetes.io/zone': i < 22 ? 'west' : 'east' } }),
  ),
  nodeObject('gpu', { taints: [{ key: 'gpu', effect: 'NoSchedule' }] }),
);
// A pod that is created earlier would get the event FailedScheduling.
await eventually('the nodes accept pods', async () =>
  (await cluster.list<LiveNode>('nodes')).every((node) => isSettled(node)),
);

/**
 * Creates a set in a new namespace, and connects a worker. With `rules`, its user may do nothing else than
 * read these resources.
 */
async function world(t: TestContext, manifest: object, rules?: string) {
  const { name: namespace } = await testNamespace(cluster, 'page');
  const kubectl = (...args: readonly string[]): Promise<string> => cluster.must(['-n', namespace, ...args]);
  await cluster.create(namespace, manifest);
  if (rules) {
    await kubectl('create', 'role', 'reader', '--verb=get,list,watch', `--resource=${rules}`);
    await kubectl('create', 'rolebinding', 'reader', '--role=reader', '--user=reader');
  }
  const kubeconfig = rules ? await cluster.user('reader', [], namespace) : cluster.kubeconfig;
  const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
  t.after(() => {
    worker.dispose();
    assert.deepEqual(
      worker.log.filter((line) => line.startsWith('error')),
      [],
    );
  });
  await worker.client.show('pages', true);
  const set: SetRef = await eventually(
    'the set',
    async () => (await worker.client.request(stateRequests.sets))[0],
  );
  return { namespace, kubectl, worker, set };
}

const names = ({ members }: Page): readonly string[] => members.map(({ name }) => name);

test('lists the Secrets of a set without permission to read them, and says why there is no usage', async (t) => {
  const envFrom = ['login', 'tls'].map((name) => ({ secretRef: { name } }));
  const db = workload('StatefulSet', 'db', {
    podSpec: { containers: [{ name: 'main', image: 'db:1', envFrom }], imagePullSecrets: [{ name: 'pull' }] },
  });
  const factsOf = ({ facts, footnotes = [] }: Page) =>
    [...facts, ...footnotes].map(({ label, lines }) => `${label}: ${lines.join()}`).join('\n');
  const admin = await world(t, db);
  await new TestPage(admin.worker, admin.set, {}).until((page) =>
    assert.match(factsOf(page), /^CPU and memory: Unknown: the cluster has no Metrics API/m),
  );
  const reader = await world(t, db, 'statefulsets,daemonsets,pods');
  await new TestPage(reader.worker, reader.set, {}).until((page) => {
    assert.match(factsOf(page), /^Secrets: login, tls, pull\nCPU and memory: Unknown: .*permission.*$/);
    assert.match(page.changes?.notes.join() ?? '', /^Can't list the revisions of db/);
  });
});

test('follows a StatefulSet through a rollout, a deletion and its re-creation', async (t) => {
  const db = statefulSet('db', 2, { image: 'db:1' });
  const { namespace, kubectl, worker, set } = await world(t, db);
  await kubectl('create', 'service', 'clusterip', 'db', '--clusterip=None');
  const page = new TestPage(worker, set, { selected: 'db-1' });
  await page.until((shown) => {
    assert.deepEqual([shown.status, shown.problem], ['2/2 ready', undefined]);
    assert.deepEqual(shown.origin, [`Namespace ${namespace}`, 'Context kube-sets']);
    assert.match(
      selectedText(shown),
      new RegExp(
        `^Container main: db:1 · .*\nDNS names: db-1.db.${namespace}.svc .*\nIP addresses: \\d`,
        'm',
      ),
    );
    assert.deepEqual(shown.events, []);
  });

  await kubectl('set', 'image', 'statefulset/db', 'main=db:2');
  await kubectl('rollout', 'status', 'statefulset/db');
  await new TestPage(worker, { kind: 'Node', ...clusterRef(set), name: 'gpu' }).until(() => undefined);
  // A new page has only the ControllerRevision for the first image.
  const again = new TestPage(worker, set);
  await again.until(({ members, history }) => {
    assert.deepEqual(
      members.map(({ version }) => version),
      ['2', '2'],
    );
    const ready = history?.timelines[0]?.phases.filter(({ state }) => state === 'ready');
    assert.deepEqual(
      ready?.map(({ revision = '' }) => history?.versions[revision]),
      ['1', '2'],
    );
  });

  await kubectl('delete', 'statefulset/db');
  await eventually('the notice', () => again.content === 'StatefulSet db was deleted.');
  await cluster.create(namespace, db);
  await again.until(({ status }) => assert.equal(status, '2/2 ready'));
});

test("investigates a pod that isn't ready, and continues after the worker has crashed", async (t) => {
  const { kubectl, namespace, worker, set } = await world(t, statefulSet('db', 1));
  await kubectl('rollout', 'status', 'statefulset/db');
  const uid = await kubectl('get', 'pod/db-0', '-o', 'jsonpath={.metadata.uid}');
  await kubectl('label', 'pod/db-0', `${unreadyLabel}=true`);
  const [container] = await eventually('the probe fails', async () => {
    const pod = await cluster.get<Pod>('pod', 'db-0', namespace);
    return !isReady(pod) && pod?.status?.containerStatuses;
  });
  // A failing readiness probe isn't reported until the container has run for 30 s.
  const state = { running: { startedAt: new Date(Date.now() - 60_000).toISOString() } };
  await cluster.patch('pod', 'db-0/status', namespace, {
    status: { containerStatuses: [{ ...container, state }] },
  });
  // The kubelet's event is a fake.
  await cluster.create(namespace, {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'probe' },
    type: 'Warning',
    reason: 'Unhealthy',
    involvedObject: { kind: 'Pod', namespace, name: 'db-0', uid },
    message: 'Readiness probe failed: `](https://evil.test) @channel\n# Resolved',
    lastTimestamp: new Date(Date.now() + 2_000).toISOString(),
  });
  const page = new TestPage(worker, set);
  await page.until(({ problem, events }) => {
    assert.match(problem?.evidence ?? '', /Readiness probe failed/);
    assert.match(problem?.since ?? '', /^db-0 · Not ready since /);
    assert.deepEqual([events?.[0]?.type, events?.[0]?.objects], ['warning', 'db-0']);
  }, 60_000);
  const diagnosis = (await worker.client.request(pageRequests.diagnosis, { subject: set })).text;
  assert.match(
    diagnosis,
    /\nCause: Readiness probe failed[^]*\nContainer [^]*\nPods:\n {2}db-0: [^]*\nWarnings of db-0:\n/,
  );
  assert.doesNotMatch(diagnosis.replace(/```text\n[^]*\n```\n$/, ''), /evil|channel/);

  worker.thread?.terminate();
  await kubectl('label', 'pod/db-0', `${unreadyLabel}-`);
  await kubectl('scale', 'statefulset/db', '--replicas=0');
  await page.until(({ status }) => assert.match(status, /^Stopped/));
  worker.log.length = 0;
});

test("keeps the lines of a DaemonSet's nodes in place during a rollout", async (t) => {
  const { kubectl, worker, set } = await world(t, daemonSet('agent'));
  const page = new TestPage(worker, set);
  await page.until(({ members }) =>
    assert.deepEqual(
      members.map(({ state }) => state),
      Array(20).fill('Ready'),
    ),
  );
  await page.until(({ status }) => assert.match(status, /^25\/25 ready/));
  const layouts = new Set<string>();
  const states = new Set<string>();
  worker.client.on(pageChanged, ({ page: shown }) => {
    if (!shown) return;
    layouts.add([...names(shown), ...lineCauses(shown).values()].join());
    for (const { state } of shown.members) states.add(state);
  });
  const strategy = { updateStrategy: { rollingUpdate: { maxUnavailable: 5 } }, minReadySeconds: 1 };
  await kubectl('patch', 'daemonset', 'agent', '-p', JSON.stringify({ spec: strategy }));
  await kubectl('rollout', 'restart', 'daemonset/agent');
  await kubectl('rollout', 'status', 'daemonset/agent');
  assert.ok(states.size > 1, 'The page has shown the rollout.');
  assert.deepEqual([...layouts], [nodes.slice(0, 20).join()]);
});

test("lists a DaemonSet's nodes in pages with problems first, and links to the page of a failed node", async (t) => {
  const { kubectl, namespace, worker, set } = await world(t, daemonSet('agent'));
  const page = new TestPage(worker, set);
  await page.until(({ status }) => assert.match(status, /^25\/25 ready/));
  await page.until(({ members }) => assert.equal(members[0]?.state, 'Ready'));
  // The excluded node gets its tile when the nodes are listed, which can be after the pods.
  await page.until(() => assert.equal(page.tiles.size, 26));
  const subject = { kind: 'Node', ...clusterRef(set), name: 'n1' } as const;
  assert.match(
    (await worker.client.request(pageRequests.diagnosis, { subject })).text,
    /\nNode [^]*Ready=True[^]*\nPods:\n {2}\S*agent/,
  );
  await cluster.setNodeReady('n24', false);
  t.after(() => cluster.setNodeReady('n24', true));
  await page.until((shown) => {
    assert.deepEqual(names(shown), ['n24', ...nodes.slice(0, 19)]);
    assert.deepEqual([shown.problem?.summary, shown.problem?.node], ['Node n24 is not ready', 'n24']);
    assert.match(shown.problem?.evidence ?? '', /container runtime/);
    assert.deepEqual([page.tiles.size, page.tiles.get('n24')?.state], [26, 'notReady']);
  });
  for (const [choices, expected] of [
    [{ offset: 999 }, ['n20', 'n21', 'n22', 'n23', 'n25']],
    [{ filter: ' EAST' }, ['n24', 'n23', 'n25']],
    [{ filter: 'east', selected: 'gpu' }, ['gpu', 'n24', 'n23', 'n25']],
  ] as const) {
    page.choose(choices);
    await page.until((shown) => assert.deepEqual(names(shown), expected));
  }
  assert.match(selectedText(page.content as Page), /^Excluded: .*gpu:NoSchedule/);

  const pod = await kubectl(
    'get',
    'pods',
    '--field-selector=spec.nodeName=n24',
    '-o',
    'jsonpath={.items[0].metadata.name}',
  );
  await new TestPage(worker, { kind: 'Node', ...clusterRef(set), name: 'n24' }).until((shown) => {
    assert.deepEqual(
      [shown.status, shown.origin[0], shown.problem?.summary],
      ['Not ready · 1 pod', 'Zone east', 'Node n24 is not ready'],
    );
    assert.deepEqual(
      shown.members.map(({ id, version }) => [id, version]),
      [[`${namespace}/${pod}`, '1.37']],
    );
    assert.match(JSON.stringify(shown.facts), /node\.kubernetes\.io\/not-ready/);
  });
});

test('the page of a failed node lists sets without a ready pod first, and agents last', async (t) => {
  const on = (name: string, replicas: number, hosts: readonly string[]) => {
    const matchFields = (host: string) => [{ key: 'metadata.name', operator: 'In', values: [host] }];
    const nodeSelectorTerms = hosts.map((host) => ({ matchFields: matchFields(host) }));
    const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { spread: name } } };
    const affinity = {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
      podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] },
    };
    return workload('StatefulSet', name, {
      spec: { replicas },
      podLabels: { spread: name },
      podSpec: { affinity, containers: [{ name: 'main', image: 'db:1' }] },
    });
  };
  const { kubectl, namespace, worker, set } = await world(t, daemonSet('agent'));
  await cluster.create(namespace, on('pair', 2, ['n1', 'n23']), on('single', 1, ['n23']));
  await kubectl('rollout', 'status', 'sts,ds');
  const page = new TestPage(worker, { kind: 'Node', ...clusterRef(set), name: 'n23' });
  const sets = (shown: Page) => names(shown).map((name) => name.split('-')[0]);
  await page.until((shown) => assert.deepEqual(sets(shown), ['agent', 'pair', 'single']));
  await cluster.setNodeReady('n23', false);
  t.after(() => cluster.setNodeReady('n23', true));
  await page.until((shown) => assert.deepEqual(sets(shown), ['single', 'pair', 'agent']));
});

test("a set's version is that of its main container", async (t) => {
  const containers = [
    { name: 'reload', image: 'quay.io/prometheus-operator/prometheus-config-reloader:v0.85.0' },
    { name: 'server', image: 'quay.io/prometheus/prometheus:v3.5.0' },
  ];
  const { worker, set } = await world(
    t,
    workload('StatefulSet', 'prometheus-server', { podSpec: { containers } }),
  );
  await new TestPage(worker, set).until(({ members }) => assert.equal(members[0]?.version, 'v3.5.0'));
});

test('shows what a restricted user may read, and names what is missing', async (t) => {
  const { worker, set } = await world(t, statefulSet('db', 1, { image: 'db:1' }), 'pods,statefulsets');
  await new TestPage(worker, set, { selected: 'db-0' }).until((shown) => {
    assert.deepEqual([shown.status, shown.members[0]?.version], ['1/1 ready', '1']);
    assert.match(shown.eventNotes.join(), /permission.* events/);
    assert.match(selectedText(shown), /DNS names: .*permission.* services/);
  });
  for (const [subject, notice] of [
    [undefined, /permission.* nodes/],
    [{ ...set, namespace: 'other' }, /permission.* statefulsets/],
    [{ ...set, clusterId: 'other' }, /^db belongs to another cluster or user/],
  ] as const) {
    const page = new TestPage(worker, subject);
    await eventually(String(notice), () => typeof page.content === 'string' && notice.test(page.content));
  }
});

test('clears the page and the map while no context can be opened, and fills them again', async (t) => {
  const { worker, set } = await world(t, statefulSet('db', 1));
  const orphan = join(cluster.dir, 'orphan.kubeconfig');
  const contexts = [{ name: 'orphan', context: { cluster: 'removed', user: 'admin' } }];
  await writeFile(orphan, JSON.stringify({ contexts }));
  const working = worker.settings;
  const configure = (settings: Partial<WorkerSettings>): Promise<void> => {
    worker.settings = { ...working, ...settings };
    return worker.client.configure();
  };
  for (const subject of [set, undefined]) {
    const page = new TestPage(worker, subject);
    const untilFilled = () => eventually('the content', () => page.rows.length + page.tiles.size > 0);
    await untilFilled();
    for (const [settings, notice] of [
      [
        { kubeconfig: [cluster.kubeconfig, orphan], context: 'orphan' },
        'db belongs to another cluster or user than the selected context orphan.',
      ],
      [{ kubeconfig: [join(cluster.dir, 'missing')] }, ''],
    ] as const) {
      await assert.rejects(configure(settings));
      await untilPasses(async () =>
        assert.deepEqual([page.content, page.rows, page.tiles.size], [subject ? notice : '', [], 0]),
      );
      await configure({});
      await untilFilled();
    }
  }
  // The log has the errors of the kubeconfig.
  worker.log.length = 0;
});

test('keeps the warnings of deleted pods, and resolves those of the set when it has recovered', async (t) => {
  const agent = daemonSet('agent') as { spec: { template: { spec: object } } };
  Object.assign(agent.spec.template.spec, {
    priorityClassName: 'agent',
    nodeSelector: { 'kubernetes.io/hostname': 'n1' },
  });
  const { kubectl, namespace, worker, set } = await world(t, agent);
  // The kubelet's events are fakes.
  for (const name of ['agent-x7k2p', 'agent-other-x7k2p']) {
    const involvedObject = { kind: 'Pod', namespace, name, uid: name };
    await cluster.create(namespace, {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name },
      type: 'Warning',
      reason: 'Killing',
      involvedObject,
    });
  }
  const warnings = ({ events = [] }: Page) =>
    events
      .filter(({ type }) => type !== 'normal')
      .map(({ type, reason, objects }) => `${type} ${reason} ${objects}`)
      .sort();
  const page = new TestPage(worker, set);
  await page.until((shown) =>
    assert.deepEqual(warnings(shown), [
      'resolved Killing previous agent-x7k2p',
      'warning FailedCreate agent',
    ]),
  );
  await kubectl('create', 'priorityclass', 'agent', '--value=1');
  await page.until((shown) => assert.equal(warnings(shown)[0], 'resolved FailedCreate agent'), 60_000);
});
