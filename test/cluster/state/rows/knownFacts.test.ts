import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { sharedCluster, testNamespace } from '../../../../dev/cluster/cluster.ts';
import { held, unreadyLabel } from '../../../../dev/cluster/kwok.ts';
import { workload } from '../../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../../dev/lib/waiting.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { isMember, isSetRow } from '../../../../src/views/rows/rows.ts';
import { present } from '../../../../src/views/text/present.ts';
import { TestPage } from '../../../support/page.ts';
import { TestWorker } from '../../../support/worker.ts';
import { isReady, type Pod } from '../../controllers.ts';

// What rows and pages infer about a StatefulSet must be known, with the real controller.

const cluster = await sharedCluster();
after(() => cluster.stop());

async function setUp(t: TestContext, spec: object) {
  const space = await testNamespace(cluster, 'facts');
  const namespace = space.name;
  const kubectl = (...args: string[]) => cluster.must(['-n', namespace, ...args]);
  const apply = (image: string, podAnnotations?: object) => {
    const podSpec = { containers: [{ name: 'main', image }] };
    return cluster.apply(workload('StatefulSet', 'db', { namespace, spec, podSpec, podAnnotations }));
  };
  const getPod = (name: string) => cluster.get<Pod>('pod', name, namespace);
  await apply('db:1');
  await eventually('a ready pod', async () => isReady(await getPod('db-0')));
  t.after(() => space.remove());
  async function connect(kubeconfig = cluster.kubeconfig, ...others: string[]) {
    const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [...others, namespace] });
    t.after(() => worker.dispose());
    await worker.client.show('sets', true);
    await worker.client.show('pages', true);
    const rows = () => worker.all('sets');
    const set = await eventually('the set', async () => (await rows()).find(isSetRow));
    const untilSet = (description: RegExp, ms?: number) =>
      untilPasses(async () => {
        assert.match(present((await rows()).find(isSetRow) ?? assert.fail()).description, description);
      }, ms);
    return { worker, rows, untilSet, page: new TestPage(worker, set.set, { selected: 'db-0' }) };
  }
  return { namespace, kubectl, apply, getPod, connect };
}

test('says when minReadySeconds end, and counts the pods as ready meanwhile', async (t) => {
  const { connect } = await setUp(t, { replicas: 3, minReadySeconds: 100, podManagementPolicy: 'Parallel' });
  const { page } = await connect();
  await page.until(({ status, problem }) => {
    assert.equal(status, '3/3 ready · 3 not available yet');
    const [, seconds] =
      /minReadySeconds is 100, which ends in about (\d+)s/.exec(problem?.evidence ?? '') ?? [];
    assert.ok(Number(seconds) > 60 && Number(seconds) <= 101, problem?.evidence);
  });
});

test('a corrected update is blocked at once by the pod that it left', async (t) => {
  const { apply, getPod, connect } = await setUp(t, { replicas: 2 });
  const { untilSet, page } = await connect();
  await untilSet(/^2\/2 ready/);
  await apply('db:2', held);
  await eventually(
    'the new pod',
    async () => (await getPod('db-1'))?.spec?.containers?.[0]?.image === 'db:2',
  );
  await apply('db:3');
  await untilSet(/^Rollout blocked by db-1/);
  await page.until(({ problem }) => assert.match(problem?.remedy ?? '', /use Unblock Rollout/));
});

test("a pod that returns after a scale-down wasn't re-created", async (t) => {
  const { kubectl, connect } = await setUp(t, { replicas: 2 });
  const { rows, untilSet } = await connect();
  const durations = async () => (await rows()).filter(isMember).map((row) => 'recreatedIn' in row);
  await untilSet(/^2\/2 ready · created [^·]+$/);
  await kubectl('scale', 'statefulset/db', '--replicas=1');
  await eventually('one pod', async () => (await durations()).length === 1);
  await kubectl('scale', 'statefulset/db', '--replicas=2');
  await untilSet(/^2\/2 ready · created [^·]+$/);
  await kubectl('delete', 'pod/db-0');
  await eventually('the re-creation', async () => (await durations())[0]);
  assert.deepEqual(await durations(), [true, false]);
});

test("a timeline doesn't guess what a pod was before it last became ready", async (t) => {
  const { kubectl, getPod, connect } = await setUp(t, { replicas: 1 });
  const created = Date.parse(String((await getPod('db-0'))?.metadata.creationTimestamp));
  await kubectl('label', 'pod/db-0', `${unreadyLabel}=true`);
  await eventually(
    'a failed probe',
    async () => Date.now() > created + 3000 && !isReady(await getPod('db-0')),
  );
  await kubectl('label', 'pod/db-0', `${unreadyLabel}-`);
  await eventually('the recovery', async () => isReady(await getPod('db-0')));
  const { page } = await connect();
  await page.until(({ history }) =>
    assert.deepEqual(
      history?.timelines[0]?.phases.map(({ state }) => state),
      ['unknown', 'ready'],
    ),
  );
});

test('a denial affects only its namespace', async (t) => {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claim }];
  const { namespace, kubectl, connect } = await setUp(t, { replicas: 1, volumeClaimTemplates });
  await kubectl('create', 'rolebinding', 'view', '--clusterrole=view', `--user=${namespace}`);
  const { worker, rows, page } = await connect(await cluster.user(namespace), 'kube-system');
  await untilPasses(async () =>
    assert.deepEqual(
      (await rows()).map((row) => present(row).label),
      ["Can't show kube-system", namespace, 'db', 'db-0', 'data-db-0'],
    ),
  );
  await page.until((shown) => {
    assert.match(JSON.stringify(shown.selected), /data-db-0/);
    assert.doesNotMatch(JSON.stringify(shown), /kube-system/);
  });
  await kubectl('delete', 'statefulset/db');
  await untilPasses(async () => assert.deepEqual(await worker.client.request(stateRequests.sets), []));
});
