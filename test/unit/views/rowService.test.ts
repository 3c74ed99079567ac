import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, test } from 'node:test';
import { Emitter } from '../../../src/base/emitter.ts';
import type { Node, Pod, SetObject } from '../../../src/state/objects/objects.ts';
import type { RowChange } from '../../../src/views/protocol.ts';
import { isSetRow, type Row } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import type { ResourceName, WatchedObject } from '../../../src/state/store/resources.ts';
import { RowService } from '../../../src/views/rowService.worker.ts';
import type { Session } from '../../../src/state/session/session.ts';
import { Store } from '../../../src/state/store/store.ts';
import { FakeClock } from '../fakeClock.ts';
import { ago, NOW, claim, daemonSet, node, pod, statefulSet } from '../state/support.ts';

/** A store that records which pods are read. Computing the rows of a set reads its pods once. */
class CountingStore extends Store {
  reads: string[] = [];
  nodeReads: string[] = [];
  override podsOf(setUid: string): readonly Pod[] {
    this.reads.push(setUid);
    return super.podsOf(setUid);
  }
  override podsOn(node: string): readonly Pod[] {
    this.nodeReads.push(node);
    return super.podsOn(node);
  }
}

class Screen {
  readonly store = new CountingStore('ctx');
  readonly clock = new FakeClock();
  readonly changes: RowChange[] = [];
  readonly service: RowService;
  /** The response of metrics-server. */
  metrics: readonly object[] = [];
  metricsRead = 0;
  /** The UIDs of the pods whose events were read. */
  readonly eventsRead: string[] = [];
  events: readonly object[] = [];

  constructor(
    objects: Partial<Record<ResourceName, readonly WatchedObject[]>>,
    namespaces?: readonly string[],
  ) {
    this.clock.advance(NOW);
    for (const [resource, list] of Object.entries(objects)) {
      this.store.apply(resource, resource as ResourceName, { type: 'replace', objects: list });
    }
    const session = {
      isRunning: true,
      store: this.store,
      namespaces,
      onDidChange: new Emitter<void>().event,
      denied: () => undefined,
      listed: () => true,
      state: { watch: { type: 'live' } },
      unlisted: () => undefined,
      client: {
        clock: this.clock,
        json: ({ query }: { query?: { fieldSelector: string } }) => {
          if (query) this.eventsRead.push(query.fieldSelector.replace('involvedObject.uid=', ''));
          return Promise.resolve({ items: this.events });
        },
        stream: () => {
          this.metricsRead++;
          return Promise.resolve(Readable.from([Buffer.from(JSON.stringify({ items: this.metrics }))]));
        },
      },
    } as unknown as Session;
    this.service = new RowService(session, this.clock, () => undefined);
    // Selecting the nodes to ask about volumes reads pods too, which would count as computing rows.
    this.service.polls.volumes.follow = () => undefined;
    this.service.onDidChange(({ changes }) => this.changes.push(...changes));
  }

  put(resource: ResourceName, object: WatchedObject): void {
    this.store.apply(resource, resource, {
      type: 'put',
      object: { ...object, meta: { ...object.meta, resourceVersion: crypto.randomUUID() } },
    });
  }

  /** Runs pending updates, and returns the UIDs of the recomputed sets. */
  computed(): ReadonlySet<string> {
    this.store.reads = [];
    this.clock.advance(200);
    return new Set(this.store.reads);
  }

  rows(view: 'sets' | 'nodes', key: string): string[] {
    return this.service.children(view, key).map(text);
  }
}

function text(row: Row): string {
  if (row.type === 'nodePod')
    return `${row.pod.ref.namespace}/${row.pod.ref.name} ${row.state} ${row.set?.name ?? '-'}`;
  if (row.type === 'statefulset') return `${row.set.name} ${row.ready}/${row.replicas}`;
  if (row.type === 'claim') return `${row.name} ${row.phase}`;
  return row.key;
}

const N1 = 'node/ctx/n1';

test("an error below one row is shown there, and doesn't stop the updates of others", (t) => {
  const [bad, web] = [statefulSet({ name: 'bad' }), statefulSet()];
  const screen = new Screen({ statefulsets: [bad, web] });
  const key = `set/ctx/${bad.meta.uid}`;
  screen.rows('sets', key);
  screen.rows('sets', 'namespace/ctx/shop');
  t.mock.method(screen.store, 'vacancyOf', (uid: string) => assert.notEqual(uid, bad.meta.uid));
  screen.put('statefulsets', bad);
  screen.put('pods', pod('web-0', web));
  screen.computed();
  assert.ok(screen.changes.some(({ row }) => row && text(row) === 'web 1/1'));
  assert.equal(screen.service.children('sets', key)[0]?.type, 'problem');
});

describe('rows are updated with their dependencies', () => {
  test('a pod becomes available in the Nodes view after minReadySeconds', () => {
    const web = statefulSet({ spec: { replicas: 1, minReadySeconds: 40 } });
    const screen = new Screen({
      statefulsets: [web],
      nodes: [node('n1')],
      pods: [pod('web-0', web, { readyFor: 30 })],
    });
    assert.deepEqual(screen.rows('nodes', N1), ['shop/web-0 ready web']);
    screen.clock.advance(11_000);
    assert.deepEqual(
      screen.changes.map(({ row }) => row && present(row).description),
      ['Ready'],
    );
  });

  test("a pod's label changes when a similar set appears elsewhere, or shortening is turned off", () => {
    const [blue, green] = ['yellow', 'green'].map((color) =>
      statefulSet({ name: `orders-${color}-postgresql-primary` }),
    );
    assert.ok(blue && green);
    const screen = new Screen({
      statefulsets: [blue],
      nodes: [node('n1')],
      pods: [pod(`${blue.meta.name}-0`, blue)],
    });
    const labels = screen.service.children('nodes', N1).map((row) => present(row).shortLabel);
    screen.put('statefulsets', green);
    screen.clock.advance(200);
    screen.service.setShortening(false);
    screen.clock.advance(200);
    assert.deepEqual(
      [...labels, ...screen.changes.map(({ row }) => row && present(row).shortLabel)],
      ['…postgresql-primary-0', '…yellow…primary-0', 'orders-yellow-postgresql-primary-0'],
    );
  });

  test("a pod's row changes if only its role label changes", () => {
    const web = statefulSet({ spec: { replicas: 1 } });
    const withRole = (role: string): Pod => pod('web-0', web, { uid: 'p', labels: { 'spilo-role': role } });
    const screen = new Screen({ statefulsets: [web], nodes: [node('n1')], pods: [withRole('replica')] });
    screen.rows('sets', `set/ctx/${web.meta.uid}`);
    screen.rows('nodes', N1);
    screen.put('pods', withRole('master'));
    screen.clock.advance(200);
    assert.deepEqual(
      screen.changes.map(({ row }) => row && present(row).description),
      ['Ready · primary', 'Ready · primary'],
    );
  });

  test('a collapsed set counts a pod as ready at once, and as available after minReadySeconds', () => {
    const web = statefulSet({ spec: { replicas: 3, minReadySeconds: 40 } });
    const pods = [
      pod('web-0', web, { ready: false }),
      pod('web-1', web, { readyFor: 30 }),
      pod('web-2', web),
    ];
    const screen = new Screen({ statefulsets: [web], pods });
    assert.deepEqual(screen.rows('sets', 'namespace/ctx/shop'), ['web 2/3']);
    screen.clock.advance(11_000);
    assert.deepEqual(
      screen.changes.map(({ row }) => row && isSetRow(row) && [row.ready, row.settling]),
      [[2, undefined]],
    );
  });

  test('a pod belongs to its set even if the pod arrives first', () => {
    const web = statefulSet({ spec: { replicas: 1 } });
    const screen = new Screen({ nodes: [node('n1')], pods: [pod('web-0', web)] });
    assert.deepEqual(screen.rows('nodes', N1), ['shop/web-0 ready -']);
    screen.put('statefulsets', web);
    screen.clock.advance(200);
    assert.deepEqual(
      screen.changes.map(({ row }) => row && text(row)),
      ['shop/web-0 ready web'],
    );
  });

  test('the events of a visible pod are reread until it is ready', async () => {
    const web = statefulSet({ spec: { replicas: 2 } });
    const pods = [pod('web-0', web, { node: '', uid: 'waits' }), pod('web-1', web, { uid: 'runs' })];
    const screen = new Screen({ statefulsets: [web], pods });
    screen.rows('sets', `set/ctx/${web.meta.uid}`);
    screen.clock.advance(200);
    for (let i = 0; i < 2; i++) {
      screen.clock.advance(20_000);
      await new Promise(setImmediate);
    }
    assert.deepEqual(screen.eventsRead, ['waits', 'waits']);
  });

  test('checks early for a failed probe if a rolling update waits for the pod', async () => {
    const web = statefulSet({ spec: { replicas: 1 }, status: { updateRevision: 'r2' } });
    const startedAt = new Date(NOW).toISOString();
    const status = { ready: false, started: true, restartCount: 0, state: { running: { startedAt } } };
    const waits = pod('web-0', web, {
      uid: 'waits',
      ready: false,
      labels: { 'controller-revision-hash': 'r2' },
      container: { readinessProbe: {} },
      status: { containerStatuses: [{ name: 'main', ...status }] },
    });
    const screen = new Screen({ statefulsets: [web], pods: [waits] });
    screen.rows('sets', 'namespace/ctx/shop');
    const reads: number[] = [];
    for (let i = 0; i < 40; i++) {
      screen.clock.advance(100);
      await new Promise(setImmediate);
      reads.push(screen.eventsRead.length);
    }
    assert.equal(reads[8], 0, 'before the first probe');
    assert.equal(reads[12], 1);
    assert.equal(reads[39], 2, 'again while there is no event');
    const metadata = { name: 'e1', uid: 'e1', namespace: 'shop' };
    const message = 'Readiness probe failed: HTTP probe failed with statuscode: 503';
    screen.events = [
      { metadata, involvedObject: { uid: 'waits' }, type: 'Warning', reason: 'Unhealthy', message },
    ];
    for (let i = 0; i < 100; i++) {
      screen.clock.advance(100);
      await new Promise(setImmediate);
    }
    assert.ok(screen.eventsRead.length <= 4, 'only rarely once it is known');
  });

  test('pods with the same name are sorted by namespace', () => {
    const web = statefulSet({ spec: { replicas: 1 } });
    const other = (p: Pod, namespace: string): Pod => ({ ...p, meta: { ...p.meta, namespace } });
    const [a, b] = [other(pod('web-0', web), 'a'), other(pod('web-0', web), 'b')];
    for (const pods of [
      [a, b],
      [b, a],
    ]) {
      const rows = new Screen({ nodes: [node('n1')], pods }).rows('nodes', N1);
      assert.deepEqual(rows, ['a/web-0 ready -', 'b/web-0 ready -']);
    }
  });

  for (const [how, name] of [
    ['without a template', 'shared'],
    ['of a removed template', 'data-web-0'],
  ] as const) {
    test(`a mounted claim ${how} is shown as missing when it is deleted`, () => {
      const web = statefulSet({ spec: { replicas: 1 } });
      const mounted = claim(name);
      const screen = new Screen({
        statefulsets: [web],
        pods: [pod('web-0', web, { claims: [name] })],
        persistentvolumeclaims: [mounted],
      });
      assert.deepEqual(screen.rows('sets', `ordinal/ctx/${web.meta.uid}/0`), [`${name} Bound`]);
      screen.store.apply('persistentvolumeclaims', 'persistentvolumeclaims', {
        type: 'remove',
        uid: mounted.meta.uid,
      });
      screen.clock.advance(200);
      assert.deepEqual(
        screen.changes.map(({ row }) => row && text(row)),
        [`${name} Missing`],
      );
    });
  }
});

describe('with 5,000 nodes and 50 DaemonSets', () => {
  const sets = Array.from({ length: 50 }, (_, n) =>
    daemonSet({
      name: `agent-${n}`,
      ...(n === 7 ? {} : { template: { tolerations: [{ operator: 'Exists' }] } }),
    }),
  );
  const nodes: Node[] = Array.from({ length: 5000 }, (_, n) => node(`n${n}`));
  const uid = (n: number): string => (sets[n] as SetObject).meta.uid;
  const onN1 = pod('agent-3-x', sets[3] as SetObject, { node: 'n1', ready: false });
  const screen = new Screen({ daemonsets: sets, nodes, pods: [onN1] });
  screen.rows('sets', 'namespace/ctx/shop');
  screen.computed();

  test("an irrelevant change to a node doesn't recompute any set", () => {
    screen.computed(); // The events of the unready pod have arrived.
    screen.put('nodes', node('n1', { labels: { 'example.com/kernel': '6.12' } }));
    assert.equal(screen.computed().size, 0);
  });

  test("a taint recomputes only the set that doesn't tolerate it", () => {
    screen.put('nodes', node('n1', { taints: [{ key: 'maintenance', effect: 'NoSchedule' }] }));
    assert.deepEqual([...screen.computed()], [uid(7)]);
  });

  test('a node that becomes unready recomputes only the sets with a pod on it', () => {
    screen.put('nodes', node('n1', { ready: false, taints: [{ key: 'maintenance', effect: 'NoSchedule' }] }));
    assert.deepEqual([...screen.computed()], [uid(3)]);
    screen.put('nodes', node('n1'));
    screen.computed();
  });

  test('the members of a set are computed once for all of its rows', () => {
    const keys = [`set/ctx/${uid(3)}`, `nodeMember/ctx/${uid(3)}/n1`];
    for (const key of keys) screen.rows('sets', key);
    screen.put('pods', pod('agent-3-x', sets[3] as SetObject, { uid: onN1.meta.uid, node: 'n1' }));
    screen.computed();
    assert.deepEqual(screen.store.reads, [uid(3)]);
    for (const key of keys) screen.service.forget('sets', key);
  });

  test('a change to a node recomputes only its row', () => {
    screen.service.children('nodes', '');
    screen.store.nodeReads = [];
    screen.put('nodes', node('n1', { taints: [{ key: 'maintenance', effect: 'NoSchedule' }] }));
    screen.computed();
    assert.deepEqual(screen.store.nodeReads, ['n1']);
    screen.service.forget('nodes', '');
  });

  test('nothing is computed for collapsed namespaces and hidden views', () => {
    screen.rows('sets', `set/ctx/${uid(3)}`);
    screen.service.forget('sets', 'namespace/ctx/shop');
    screen.put('pods', pod('agent-3-x', sets[3] as SetObject, { uid: onN1.meta.uid, node: 'n1' }));
    assert.equal(screen.computed().size, 0);
    screen.rows('sets', 'namespace/ctx/shop');
    screen.changes.length = 0;
    screen.service.show('sets', false);
    screen.put(
      'pods',
      pod('agent-3-x', sets[3] as SetObject, { uid: onN1.meta.uid, node: 'n1', ready: false }),
    );
    assert.equal(screen.computed().size, 0);
    screen.service.show('sets', true);
    assert.deepEqual([...screen.computed()], [uid(3)]);
    assert.deepEqual(
      screen.changes.map(({ key }) => key),
      [`set/ctx/${uid(3)}`],
    );
  });
});

describe('resource usage', () => {
  const web = statefulSet({ spec: { replicas: 1 } });
  const metrics = (memory: string): readonly object[] => [
    {
      metadata: { namespace: 'shop', name: 'web-0' },
      timestamp: new Date(NOW).toISOString(),
      containers: [{ name: 'main', usage: { cpu: '120m', memory } }],
    },
  ];
  const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

  test('requests metrics only while rows that show them are visible', async () => {
    const limited = pod('web-0', web, { resources: { limits: { memory: '256Mi' } } });
    const screen = new Screen({ statefulsets: [web], pods: [limited] });
    /** Advances the clock by 30 s. Returns whether metrics were requested. */
    const poll = async (): Promise<boolean> => {
      const before = screen.metricsRead;
      for (let i = 0; i < 60; i++) {
        screen.clock.advance(500);
        await settle();
      }
      return screen.metricsRead > before;
    };
    screen.metrics = metrics('80Mi');
    screen.rows('sets', '');
    assert.equal(await poll(), false, 'namespaces show no usage');
    screen.rows('sets', 'namespace/ctx/shop');
    assert.equal(await poll(), true);
    const [row] = screen.service.children('sets', 'namespace/ctx/shop');
    assert.ok(row);
    assert.deepEqual(present(row).tooltip.slice(-2), ['CPU 120m', 'Memory 80Mi (limit 256Mi)']);

    screen.metrics = metrics('250Mi');
    screen.changes.length = 0;
    await poll();
    assert.deepEqual(
      screen.changes.map((change) => change.row && present(change.row).description),
      ['1/1 ready · web-0: memory 98% of limit · created 1h ago'],
    );
    screen.service.show('sets', false);
    assert.equal(await poll(), false);
    screen.service.show('sets', true);
    assert.equal(await poll(), true);
  });

  test('a node shows how much its DaemonSets use, unless only some namespaces are visible', async () => {
    const agent = daemonSet();
    const n1 = node('n1', { allocatable: { cpu: '1', memory: '1Gi' } });
    for (const namespaces of [undefined, ['shop']]) {
      const screen = new Screen(
        { daemonsets: [agent], nodes: [n1], pods: [pod('web-0', agent)] },
        namespaces,
      );
      screen.metrics = metrics('256Mi');
      screen.service.children('nodes', '');
      screen.clock.advance(0);
      await settle();
      const [row] = screen.service.children('nodes', '');
      const share = namespaces ? '' : ' · DaemonSets 25% memory';
      assert.equal(row && present(row).description, `1 pod${share}`);
    }
  });
});

test('remarks age without an event, and vanish after a day', () => {
  const old = { creationTimestamp: ago(9 * 86_400) };
  const helm = { manager: 'helm', time: ago(3_540), fieldsV1: { 'f:spec': { 'f:template': {} } } };
  const status = { readyReplicas: 1 };
  const db = statefulSet({ name: 'db', status, metadata: old });
  const web = statefulSet({ generation: 2, status, metadata: { ...old, managedFields: [helm] } });
  const lastState = { terminated: { reason: 'OOMKilled', exitCode: 137, finishedAt: ago(7 * 3_600) } };
  const containerStatuses = [
    { name: 'main', ready: true, restartCount: 1, state: { running: {} }, lastState },
  ];
  const pods = [pod('db-0', db, { status: { containerStatuses } }), pod('web-0', web)];
  const screen = new Screen({ statefulsets: [db, web], pods });
  const shown = ['', 'namespace/ctx/shop', `set/ctx/${db.meta.uid}`].flatMap((key) =>
    screen.service.children('sets', key),
  );
  assert.deepEqual(
    shown.map((row) => present(row).description),
    [
      '1 had a restart · 2 workloads',
      '1/1 ready · OOMKilled 7h ago',
      '1/1 ready · changed 59m ago',
      'Ready · OOMKilled 7h ago · 1 restart',
    ],
  );
  const pushedAfter = (minutes: number) => {
    screen.clock.advance(minutes * 60_000);
    screen.computed();
    const latest = new Map(screen.changes.splice(0).map(({ key, row }) => [key, row]));
    return [...latest.values()].map((row) => row && present(row).description).sort();
  };
  assert.deepEqual(pushedAfter(1), ['1/1 ready · changed 1h ago']);
  assert.deepEqual(pushedAfter(17 * 60), [
    '1/1 ready',
    '1/1 ready · changed 18h ago',
    '2 workloads',
    'Ready · 1 restart',
  ]);
  assert.deepEqual(pushedAfter(6 * 60), ['1/1 ready']);
});

test('the rows of nodes show only the versions that differ between nodes', () => {
  const running = (name: string, kernelVersion: string, kubeletVersion = 'v1.37.0') =>
    node(name, { nodeInfo: { kernelVersion, kubeletVersion } });
  // A node that hasn't reported its versions makes no difference.
  const screen = new Screen({ nodes: [running('n1', '6.8'), running('n2', '6.8'), node('n3')] });
  screen.rows('nodes', '');
  const pushedAfter = (changed: Node) => {
    screen.put('nodes', changed);
    screen.computed();
    return screen.changes.splice(0).map(({ row }) => row && present(row).accessibilityLabel);
  };
  assert.deepEqual(pushedAfter(running('n1', '6.12')), [
    'Node n1, no pods to show · kernel 6.12',
    'Node n2, no pods to show · kernel 6.8',
  ]);
  assert.deepEqual(pushedAfter(running('n2', '6.12', 'v1.37.1')), [
    'Node n1, no pods to show · kubelet v1.37.0',
    'Node n2, no pods to show · kubelet v1.37.1',
  ]);
  assert.deepEqual(pushedAfter(running('n1', '6.12', 'v1.37.1')), [
    'Node n1, no pods to show',
    'Node n2, no pods to show',
  ]);
});
