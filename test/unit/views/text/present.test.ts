import { nodeRows } from '../../../../src/views/rows/nodeRows.ts';
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { found } from '../../../../src/state/causes/cause.ts';
import type { DaemonSet, Pod, StatefulSet } from '../../../../src/state/objects/objects.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { rowSeverity } from '../../../../src/views/rows/rowCause.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { childRows, rootRows } from '../../../../src/views/rows/rowTree.ts';
import { memberText } from '../../../../src/views/text/podText.ts';
import { present } from '../../../../src/views/text/present.ts';

import type { Presentation } from '../../../../src/views/text/rowText.ts';
import {
  ago,
  claim,
  daemonSet,
  managedBy,
  node,
  pod,
  rowSources,
  statefulSet,
  warning,
} from '../../state/support.ts';

type Objects = Parameters<typeof rowSources>[0];

/** Returns the row of the only set, followed by the rows of its pods. */
function rowsOf(objects: Objects): readonly Presentation[] {
  const sources = rowSources(objects);
  const [set] = childRows('namespace/ctx/shop', sources) as readonly [Row];
  return [set, ...childRows(set.key, sources)].map(present);
}

const descriptions = (objects: Objects): string[] => rowsOf(objects).map(({ description }) => description);

const container = (state: object, more: object = {}): object => ({
  containerStatuses: [{ name: 'main', ready: false, started: true, restartCount: 0, state, ...more }],
});
const startedAgo = (seconds: number): object => container({ running: { startedAt: ago(seconds) } });

const mongodb = (status: object = {}): StatefulSet =>
  statefulSet({ name: 'mongodb', spec: { replicas: 3 }, status });
const ready = (set: StatefulSet | DaemonSet, ...names: string[]): Pod[] =>
  names.map((name) => pod(name, set));

describe('a set that is starting', () => {
  const set = mongodb();
  const others = ready(set, 'mongodb-0', 'mongodb-1');
  const steps: Readonly<Record<string, readonly Pod[]>> = {
    'before the pod is created': [],
    'before the pod is scheduled': [pod('mongodb-2', set, { node: '' })],
    'while its containers are created': [pod('mongodb-2', set, { phase: 'Pending' })],
    'while its program starts': [pod('mongodb-2', set, { ready: false, status: startedAgo(10) })],
  };
  for (const [step, pods] of Object.entries(steps)) {
    test(`has no problem ${step}`, () => {
      const [row] = rowsOf({ statefulsets: [set], pods: [...others, ...pods] });
      assert.equal(row?.description, '2/3 ready · starting mongodb-2');
      assert.equal(row.color, undefined);
      assert.equal(row.icon, 'database');
    });
  }

  test("doesn't show a startup probe that may still succeed", () => {
    const probed = (seconds: number): string | undefined =>
      descriptions({
        statefulsets: [set],
        pods: [
          ...others,
          pod('mongodb-2', set, {
            uid: 'm2',
            ready: false,
            status: container({ running: { startedAt: ago(seconds) } }, { started: false }),
            container: { startupProbe: { failureThreshold: 30 } },
          }),
        ],
        statefulsetWarnings: [warning('m2', 'Unhealthy', 'Startup probe failed: connection refused')],
      })[0];
    assert.equal(probed(200), '2/3 ready · starting mongodb-2');
  });

  test("doesn't show probes that fail while the program starts", () => {
    const probed = (seconds: number): string[] =>
      descriptions({
        statefulsets: [set],
        pods: [...others, pod('mongodb-2', set, { uid: 'm2', ready: false, status: startedAgo(seconds) })],
        statefulsetWarnings: [
          warning('m2', 'Unhealthy', 'Readiness probe failed: HTTP probe failed with statuscode: 503'),
        ],
      });
    assert.deepEqual([probed(10)[0], probed(10)[3]], ['2/3 ready · starting mongodb-2', 'Starting']);
    assert.equal(probed(60)[0], 'Readiness probe failed: HTTP 503 · mongodb-2 · 2/3 ready');
  });
});

describe('a set that is updated', () => {
  test('counts the updated pods of a StatefulSet', () => {
    const set = mongodb({ updateRevision: 'r2', updatedReplicas: 1 });
    const pods = [...ready(set, 'mongodb-0', 'mongodb-2'), pod('mongodb-1', set, { deleting: true })];
    const [row] = rowsOf({ statefulsets: [set], pods });
    assert.deepEqual([row?.description, row?.color], ['3/3 ready · 1/3 updated', undefined]);
  });

  test("a terminating pod counts as ready, but doesn't turn an outage into a warning", () => {
    const set = statefulSet({ spec: { replicas: 2 } });
    const state = { waiting: { reason: 'CrashLoopBackOff' } };
    const status = { containerStatuses: [{ name: 'main', restartCount: 7, state }] };
    const pods = [pod('web-0', set, { ready: false, status }), pod('web-1', set, { deleting: true })];
    const [row] = rowsOf({ statefulsets: [set], pods });
    assert.deepEqual([row?.description.endsWith('1/2 ready'), row?.icon], [true, 'error']);
  });

  test("a pod that won't become available counts as ready, and has a warning", () => {
    const set = statefulSet({ spec: { replicas: 1, minReadySeconds: 45 } });
    const rows = rowsOf({ statefulsets: [set], pods: [pod('web-0', set, { readyFor: -600 })] });
    assert.deepEqual(
      rows.map(({ description, icon }) => [description, icon]),
      [
        ['Not available: clock is ahead on n1 · web-0 · 1/1 ready', 'warning'],
        ['Not available: clock is ahead on n1', 'warning'],
      ],
    );
  });

  test('counts pods as ready before minReadySeconds have passed', () => {
    const set = statefulSet({ spec: { replicas: 2, minReadySeconds: 45 } });
    const pods = [pod('web-0', set, { readyFor: 50 }), pod('web-1', set, { readyFor: 31 })];
    const rows = rowsOf({ statefulsets: [set], pods });
    assert.deepEqual(
      rows.map(({ description, icon }) => [description, icon]),
      [
        ['2/2 ready · 1 not available yet', 'database'],
        ['Ready', 'pass'],
        ['Ready, but not available yet because of minReadySeconds', 'pass'],
      ],
    );
  });

  test('counts the updated pods of a DaemonSet instead of listing pods as missing', () => {
    const set = daemonSet({
      name: 'fluentd',
      status: { desiredNumberScheduled: 4, currentNumberScheduled: 3, updatedNumberScheduled: 1 },
    });
    const nodes = ['n1', 'n2', 'n3', 'n4'].map((name) => node(name));
    const pods = ['n1', 'n2', 'n3'].map((name) => pod(`fluentd-${name}`, set, { node: name }));
    const [row, ...members] = rowsOf({ daemonsets: [set], nodes, pods });
    assert.deepEqual([row?.description, row?.color], ['3/4 ready · 1/4 updated', undefined]);
    assert.deepEqual([members[3]?.description, members[3]?.color], ['Not created yet', undefined]);
  });

  test('starts with the problem that blocks the update', () => {
    const set = mongodb({ updateRevision: 'r2', updatedReplicas: 1 });
    const waiting = { waiting: { reason: 'ErrImagePull', message: 'pull "web:2": not found' } };
    const pods = [
      ...ready(set, 'mongodb-0', 'mongodb-1'),
      pod('mongodb-2', set, {
        ready: false,
        labels: { 'controller-revision-hash': 'r2' },
        status: container(waiting),
      }),
    ];
    const [row] = rowsOf({ statefulsets: [set], pods });
    assert.equal(
      row?.description,
      'Image not found: web:2 · mongodb-2 · Rollout blocked · 1/3 updated · 2/3 ready',
    );
  });
});

describe('a rolling update that waits for a pod', () => {
  const set = mongodb({ updateRevision: 'r2', updatedReplicas: 1 });
  const probes = { readinessProbe: { periodSeconds: 10 } };
  const row = (seconds: number, warnings: Objects['statefulsetWarnings'] = []): Presentation | undefined =>
    rowsOf({
      statefulsets: [set],
      pods: [
        ...ready(set, 'mongodb-0', 'mongodb-1'),
        pod('mongodb-2', set, {
          uid: 'm2',
          ready: false,
          labels: { 'controller-revision-hash': 'r2' },
          readyFor: seconds,
          status: startedAgo(seconds),
          container: probes,
        }),
      ],
      statefulsetWarnings: warnings,
    })[0];
  const probe = warning('m2', 'Unhealthy', 'Readiness probe failed: HTTP probe failed with statuscode: 503');

  test("names the pod and its failed probe, but doesn't show a problem while the pod may be starting", () => {
    const starting = row(2);
    assert.equal(starting?.description, 'Rollout waiting for mongodb-2 · 1/3 updated · 2/3 ready');
    assert.deepEqual([starting.icon, starting.color], ['database', undefined]);
    assert.equal(
      row(2, [probe])?.description,
      'Readiness probe failed: HTTP 503 · Rollout waiting for mongodb-2 · 1/3 updated · 2/3 ready',
    );
  });

  test('shows a blocked rollout once the probe has failed for five minutes', () => {
    assert.equal(
      row(299, [probe])?.description,
      'Starting: Readiness probe failed: HTTP 503 · Rollout waiting for mongodb-2 · 1/3 updated · 2/3 ready',
    );
    assert.equal(
      row(300, [probe])?.description,
      'Readiness probe failed: HTTP 503 · mongodb-2 · Rollout blocked · 1/3 updated · 2/3 ready',
    );
  });
});

describe('tooltips', () => {
  const message =
    '0/6 nodes are available: 2 node(s) had untolerated taint {dedicated: db}, 4 Insufficient cpu. preemption: none.';
  const set = mongodb();
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
  const pods = [pod('mongodb-0', set, { node: '', status: { conditions } })];

  test('shows the full text of a cause that is shortened in the description', () => {
    const [row, first] = rowsOf({ statefulsets: [set], pods });
    assert.equal(first?.description, 'Insufficient cpu on 4 of 6 nodes · Pending');
    const remedy =
      'Next step: Lower the requests, or add capacity: the scheduler counts requests, not usage.';
    assert.deepEqual(first.tooltip, ['Pod shop/mongodb-0', 'Pending', message, remedy]);
    assert.deepEqual(row?.tooltip, [
      'StatefulSet shop/mongodb',
      '0/3 ready',
      `mongodb-0: ${message}`,
      remedy,
    ]);
  });

  test("doesn't repeat a line", () => {
    const crashed = container(
      { waiting: { reason: 'CrashLoopBackOff', message: 'back-off 5m0s' } },
      { restartCount: 4, lastState: { terminated: { exitCode: 1, reason: 'Error' } } },
    );
    const rows = rowsOf({
      statefulsets: [set],
      pods: [...ready(set, 'mongodb-0'), pod('mongodb-1', set, { ready: false, status: crashed })],
      persistentvolumeclaims: [claim('data-mongodb-0')],
    });
    for (const { tooltip } of rows) {
      for (const [i, line] of tooltip.entries()) {
        assert.ok(!tooltip.some((other, j) => i !== j && other.includes(line)), tooltip.join('\n'));
      }
    }
  });
});

test("a full volume doesn't turn a restart into an error", () => {
  const set = statefulSet({ spec: { replicas: 1 } });
  const row = setRow(set, rowSources({ statefulsets: [set], pods: [pod('web-0', set, { deleting: true })] }));
  const fullVolume = { claim: 'data-web-0', bytes: { total: 100, used: 95, available: 5 } };
  assert.deepEqual([rowSeverity(row), rowSeverity({ ...row, fullVolume })], ['progressing', 'warning']);
});

test('severity follows impact, and never shows only in color', () => {
  const crashing = { ready: false, status: container({ waiting: { reason: 'CrashLoopBackOff' } }) };
  const shown = (kind: 'StatefulSet' | 'DaemonSet', up: number, all: number, image = 'app:1'): string => {
    const template = { containers: [{ name: 'main', image }] };
    const status = { readyReplicas: up, numberReady: up, desiredNumberScheduled: all };
    const set =
      kind === 'DaemonSet'
        ? daemonSet({ status })
        : statefulSet({ spec: { replicas: all }, template, status });
    const nodes = Array.from({ length: all }, (_, i) => node(`n${i}`));
    const pods = nodes.map(({ meta }, i) =>
      pod(`web-${i}`, set, { node: meta.name, ...(i >= up && crashing) }),
    );
    const sources = rowSources({
      [kind === 'DaemonSet' ? 'daemonsets' : 'statefulsets']: [set],
      nodes,
      pods,
    });
    const row = setRow(set, sources);
    const severity = rowSeverity(row);
    for (const one of [row, ...rootRows('sets', sources, undefined)]) {
      const { icon, color = '', description, accessibilityLabel } = present(one);
      assert.equal(/error|warning/.exec(color)?.[0] ?? 'ok', severity);
      assert.equal(/error|warning/.exec(one === row ? icon : description)?.[0] ?? 'ok', severity);
      assert.equal(/error|warning/.exec(accessibilityLabel)?.[0] ?? 'ok', severity);
    }
    const [forBadge] = rootRows('sets', { ...sources, isBadgeOnly: true }, undefined);
    assert.equal(forBadge && 'errors' in forBadge, severity === 'error');
    return severity;
  };
  assert.deepEqual(
    [5, 4, 3, 2, 0].map((up) => shown('StatefulSet', up, 5, 'zookeeper:3.9')),
    ['ok', 'warning', 'warning', 'error', 'error'],
  );
  assert.deepEqual(
    [1, 0].map((up) => shown('StatefulSet', up, 2)),
    ['warning', 'error'],
  );
  assert.deepEqual(
    [11, 1, 0].map((up) => shown('DaemonSet', up, 12)),
    ['warning', 'warning', 'error'],
  );
});

describe('port forwards of a set', () => {
  const forward = (localPort: number, more: object = {}): object => ({
    type: 'forward',
    address: '127.0.0.1',
    exposed: false,
    connections: 1,
    localPort,
    state: { type: 'listening' },
    ...more,
  });
  const waiting = (localPort: number): object =>
    forward(localPort, { state: { type: 'waiting', why: "pod web-1 isn't ready" }, connections: 0 });
  const text = (...forwards: object[]): string => {
    const row = { type: 'forwardSet', member: 'web', remotePort: 80, localPort: 8080, forwards };
    const { shortLabel, description } = present(row as never);
    return `${shortLabel} ${description}`;
  };

  for (const [expected, ...forwards] of [
    ['8080–8081 → web Listening · 2 connections', forward(8080), forward(8081)],
    ['8080, 8090 → web Listening · 2 connections', forward(8080), forward(8090)],
    ["8080–8081 → web 1 of 2 waiting: pod web-1 isn't ready", forward(8080), waiting(8081)],
    [
      '8081 → web 8080 in use by another program · Listening · 1 connection',
      forward(8081, { wantedPort: 8080, conflict: { with: 'program' } }),
    ],
    [
      '8080 → web No permission to listen on port 80 · Listening · 1 connection',
      forward(8080, { wantedPort: 80, conflict: { with: 'permission' } }),
    ],
    [
      '8080 → web Nothing listens on port 80 · Listening · 1 connection',
      forward(8080, { lastError: 'Nothing listens on port 80' }),
    ],
    ['8080 → web Workload is gone', forward(8080, { state: { type: 'waiting', why: '', isGone: true } })],
    ['8080 → web Waiting: no pods'],
  ] as const)
    test(expected, () => assert.equal(text(...forwards), expected));

  test('leaves the namespace and context to the group, except for pickers and screen readers', () => {
    const place = { namespace: 'shop', context: 'prod', hasOtherContext: true };
    assert.partialDeepStrictEqual(present({ ...forward(8080), ...place, member: 'web-0' } as never), {
      label: '8080 (prod) → shop/web-0',
      shortLabel: '8080 → web-0',
    });
    const group = { type: 'forwardGroup', key: '', expandable: true, ...place } as const;
    assert.equal(present(group).accessibilityLabel, 'Namespace shop, prod');
    assert.equal(present({ ...group, hasOtherContext: false }).accessibilityLabel, 'Namespace shop');
  });

  test('has the short name of the context in the label, and the full name in the tooltip', () => {
    const context = {
      context: 'gke_acme_us_prod',
      contextLabel: 'prod',
      hasOtherContext: true,
      namespace: 'shop',
    };
    const row = { ...forward(8080), ...context, member: 'web-0', remotePort: 80, namespaces: ['shop'] };
    const texts = [row, { ...row, type: 'names' }].map((one) => present(one as never));
    assert.deepEqual(
      texts.map(({ label }) => label),
      ['8080 (prod) → shop/web-0', '8080 (prod) → names in shop'],
    );
    assert.match(texts[0]?.tooltip[0] ?? '', /8080 → web-0:80$/);
    for (const { tooltip } of texts) assert.match(tooltip.join(), /Context gke_acme_us_prod/);
  });
});

test("a set's tooltip names its manager", () => {
  const last = (objects: Objects): string | undefined => rowsOf(objects)[0]?.tooltip.at(-1);
  assert.equal(
    last({ statefulsets: [statefulSet({ metadata: managedBy.helm })] }),
    'Managed by Helm release shop',
  );
  assert.equal(
    last({ daemonsets: [daemonSet({ metadata: managedBy.operator })] }),
    'Managed by Prometheus main',
  );
  assert.doesNotMatch(last({ statefulsets: [statefulSet()] }) ?? '', /Managed/);
});

test("a pod's role follows its state and cause, and precedes everything else", () => {
  const set = mongodb();
  const [primary, replica] = [{ 'spilo-role': 'master' }, { 'spilo-role': 'replica' }];
  const waiting = { reason: 'CrashLoopBackOff' };
  const pods = [
    pod('mongodb-0', set, {
      labels: primary,
      status: container({ running: {} }, { ready: true, restartCount: 2 }),
    }),
    pod('mongodb-1', set, { labels: replica, ready: false, status: container({ waiting }) }),
    pod('mongodb-2', set),
  ];
  const [, first, second, third] = rowsOf({ statefulsets: [set], pods });
  assert.equal(first?.description, 'Ready · primary · 2 restarts');
  assert.ok(first.tooltip.includes('Running · primary · 2 restarts'));
  assert.match(second?.description ?? '', /^Crash.* · replica$/);
  assert.equal(third?.description, 'Ready');
});

test("a pod's row names its state once", () => {
  const terminating = (cause: 'stopping' | 'termination-slow' | 'prestop-slow'): string =>
    memberText({ state: 'terminating', reasons: [found(cause, { time: '60s' })] });
  assert.equal(terminating('stopping'), 'Terminating for 60s');
  assert.equal(terminating('termination-slow'), 'Terminating for 60s');
  assert.equal(terminating('prestop-slow'), 'preStop hook may still run: terminating for 60s');
  assert.equal(
    memberText({ state: 'starting', reasons: [found('not-listening-yet', {})] }),
    'Starting: no connections accepted yet',
  );
  assert.equal(
    memberText({ state: 'terminating', reasons: [found('finalizer', { name: 'a' })] }),
    'Blocked by finalizer a · Terminating',
  );
});

test("a node doesn't claim to have no sets if only some namespaces are selected", () => {
  const texts = [undefined, ['other']].map((namespaces) => {
    const sources = { ...rowSources({ nodes: [node('n1')] }), ...(namespaces && { namespaces }) };
    return nodeRows(sources)
      .map((row) => present(row).description)
      .join();
  });
  assert.deepEqual(texts, ['no pods to show', 'no pods to show in the selected namespaces']);
});
