import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import type { Page } from '../../../src/features/page/page.ts';
import { editRequests } from '../../../src/operations/edit/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import { pageCause } from '../../../src/views/rows/rowCause.ts';
import { isSetRow } from '../../../src/views/rows/rows.ts';
import { statuses } from '../../support/causeCases.ts';
import { TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import type { Pod } from '../controllers.ts';

// Each worker starts after the events, like a window that is opened in the morning.

const cluster = await sharedCluster();

/** Kubernetes records times in whole seconds. */
const nextSecond = (): Promise<void> => sleep(1_100);

async function world(t: TestContext) {
  const { name: namespace } = await testNamespace(cluster, 'last-day');
  const kubectl = (...args: readonly string[]) => cluster.must(['-n', namespace, ...args]);
  const write = async (manifest: object, ...args: readonly string[]): Promise<void> => {
    await cluster.must(['-n', namespace, ...args, '-f', '-'], { input: JSON.stringify(manifest) });
  };
  const openWindow = () => {
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    t.after(() => worker.dispose());
    return worker;
  };
  const openPage = async (name: string) => {
    const worker = openWindow();
    await worker.client.show('pages', true);
    const set = await eventually('the set', async () =>
      (await worker.client.request(stateRequests.sets)).find((one) => one.name === name),
    );
    return { worker, set, page: new TestPage(worker, set) };
  };
  const recent = async () => {
    const all = await statuses(cluster.kubeconfig, '-n', namespace);
    return Object.fromEntries(all.map((status) => [status.name, status.recent]));
  };
  return { namespace, kubectl, write, openWindow, openPage, recent };
}

const linesOf = ({ changes }: Page) =>
  changes?.lines.map(({ title, lines }) => [title, ...lines].join(' | '));

function database(name: string, image = 'db:1', annotations: object = {}) {
  const container = { name: 'main', image, env: [], resources: { limits: { memory: '64Mi' }, requests: {} } };
  const claim = {
    metadata: { name: 'data', labels: {} },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  };
  const set = workload('StatefulSet', name, {
    spec: { volumeClaimTemplates: [claim] },
    podSpec: { containers: [container], nodeSelector: {}, tolerations: [] },
  });
  return { ...set, metadata: { name, annotations } };
}

test('writing the same objects again, renewing an annotation and scaling are no changes', async (t) => {
  const { kubectl, write, recent } = await world(t);
  const tools: Record<string, (round: number) => Promise<void>> = {
    argo: () => write(database('argo'), 'apply', '--server-side', '--field-manager=argocd-controller'),
    client: () => write(database('client'), 'apply'),
    operator: (round) =>
      write(
        database('operator', 'db:1', { seen: String(round) }),
        'apply',
        '--server-side',
        '--field-manager=operator',
      ),
  };
  const runAll = (round: number) => Promise.all(Object.values(tools).map((run) => run(round)));
  await runAll(0);
  // An old set has a generation above 1.
  await kubectl('patch', 'sts', ...Object.keys(tools), '-p', '{"spec":{"minReadySeconds":1}}');
  await kubectl('rollout', 'status', 'sts');
  const before = await recent();
  assert.deepEqual(new Set(Object.values(before).map((event) => event?.type)), new Set(['creation']));
  for (const round of [1, 2]) {
    await nextSecond();
    await runAll(round);
  }
  assert.deepEqual(await recent(), before);
  await kubectl('scale', 'sts/argo', '--replicas=2');
  await kubectl('rollout', 'status', 'sts/argo');
  assert.deepEqual(await recent(), before);

  await write(database('client', 'db:2'), 'apply');
  await kubectl('rollout', 'status', 'sts/client');
  assert.equal((await recent())['client']?.type, 'change');
});

for (const kind of ['StatefulSet', 'DaemonSet'] as const) {
  test(`the page of a ${kind} has each revision, its tool, and the date of a rollback`, async (t) => {
    const { kubectl, write, openPage } = await world(t);
    const env = [
      { name: 'MODE', value: 'slow' },
      { name: 'DB_PASSWORD', value: 'First-pass7' },
    ];
    await write(
      workload(kind, 'db', { podSpec: { containers: [{ name: 'main', image: 'db:1', env }] } }),
      'create',
    );
    const set = `${kind}/db`;
    const change = async (...args: readonly string[]) => {
      await kubectl('rollout', 'status', set);
      await nextSecond();
      await kubectl(...args);
      await kubectl('rollout', 'status', set);
    };
    await kubectl('rollout', 'status', set);
    await kubectl('annotate', set, 'kubernetes.io/change-cause=Use DB_PASSWORD=Second-pass9');
    await change('set', 'env', set, 'MODE=fast', 'DB_PASSWORD=Second-pass9');
    await change('set', 'image', set, 'main=db:2');
    const { page } = await openPage('db');
    const second = [
      'Revision 2',
      'main: env[MODE].value slow → fast',
      'main: env[DB_PASSWORD].value changed',
      'Change cause: Use DB_PASSWORD=***',
    ].join(' | ');
    await page.until((shown) => {
      assert.deepEqual(shown.events, []);
      assert.deepEqual(linesOf(shown), [
        'Revision 3 | main: image db:1 → db:2',
        second,
        'Revision 1 | main: image db:1',
      ]);
      assert.match(shown.changes?.writer ?? '', /^Last changed by kubectl-set (just now|\dm ago)$/);
    });

    await change('rollout', 'undo', set);
    await page.until((shown) => {
      assert.equal(linesOf(shown)?.[0], 'Revision 4 | main: image db:2 → db:1');
      assert.match(linesOf(shown)?.[1] ?? '', /^Revision 3 \| Compared with revision 1:/);
      // The date of its creation would be before that of revision 3, and so be left out.
      assert.ok(shown.changes?.lines[0]?.time);
    });
  });
}

test('a kill for memory is first in Go to Workload, and its line proposes a higher limit', async (t) => {
  const { namespace, kubectl, write, openWindow, openPage, recent } = await world(t);
  for (const name of ['a', 'z']) await write(database(name), 'create');
  await kubectl('rollout', 'status', 'sts');
  const finishedAt = new Date(Date.now() - 7.5 * 3_600_000).toISOString().replace(/\.\d+/, '');
  const [container] = (await cluster.get<Pod>('pod', 'z-0', namespace))?.status?.containerStatuses ?? [];
  const lastState = { terminated: { reason: 'OOMKilled', exitCode: 137, finishedAt } };
  await cluster.patch('pod', 'z-0/status', namespace, {
    status: { containerStatuses: [{ ...container, restartCount: 2, lastState }] },
  });
  assert.deepEqual((await recent())['z'], { type: 'restart', at: finishedAt, reason: 'OOMKilled' });
  const { client } = openWindow();
  const matches = await client.request(viewRequests.findByName, { text: '', withRemarks: true });
  assert.deepEqual(
    matches.map(({ set, remark }) => `${set.name} ${remark?.type}`),
    ['z restart', 'a creation'],
  );

  const { worker, set, page } = await openPage('z');
  await page.until((shown) => {
    assert.deepEqual([shown.problem, shown.members[0]?.restarts], [undefined, '2 (7h ago)']);
    assert.equal(linesOf(shown)?.[0], 'z-0 restarted | OOMKilled (limit 64Mi)');
  });
  await untilPasses(async () => {
    const row = page.rows.filter(isSetRow).find(({ listedRestart }) => listedRestart) ?? assert.fail();
    const problem = { cause: pageCause(row) ?? assert.fail(), podUid: row.listedRestart?.podUid };
    const { fix } = await worker.client.request(editRequests.read, { set, problem });
    assert.deepEqual([fix?.path.at(-1), fix?.value], ['memory', '128Mi']);
  });
});
