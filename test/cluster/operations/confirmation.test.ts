import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { dialogText } from '../../../src/plans/dialog/dialogText.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { TestWorker } from '../../support/worker.ts';
import { applying } from './clientSupport.ts';
import { planOf, runPlan } from './commandSupport.ts';
import { written, type Manifest } from './deleteSupport.ts';
import { crash, isReady, noClaims, onDelete, ordered, Scenario, withImage } from './scenarioSupport.ts';

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
after(async () => {
  worker.dispose();
  await cluster.stop();
});

/** Confirms a plan after `meanwhile`. Returns the first line of the second dialog, or `done`. */
async function confirmAfter(operation: Operation, meanwhile: () => Promise<unknown>): Promise<string> {
  const plan = await planOf(worker, operation);
  await meanwhile();
  const result = await runPlan(worker, operation, plan);
  if ('changed' in result) return dialogText(result.changed, result)[0] ?? '';
  assert.deepEqual(result.failures, []);
  return 'done';
}

function deletePod({ namespace }: Scenario, name: string): Operation {
  return { type: 'deletePods', pods: [{ namespace, name }] };
}

const zookeeper = {
  image: 'zookeeper:3.9',
  container: {
    volumeMounts: [
      { name: 'data', mountPath: '/data' },
      { name: 'data', mountPath: '/datalog', subPath: 'log' },
    ],
  },
};

describe('a confirmation', { concurrency: 3 }, () => {
  test('holds while pods fail, until the change costs the quorum', async () => {
    await using here = await Scenario.start(cluster, 'quorum');
    await here.create('zk', { replicas: 5, ...zookeeper });
    const uid = await here.uid('pod', 'zk-0');
    assert.equal(await confirmAfter(deletePod(here, 'zk-0'), () => here.failProbe('zk-4')), 'done');
    await here.gone('pod', 'zk-0', uid);
    await eventually('zk-0 is ready', async () => isReady(await here.get('pod', 'zk-0')));
    const news = await confirmAfter(deletePod(here, 'zk-1'), () => here.failProbe('zk-3'));
    assert.match(news, /^New: zk will lose its quorum/);
  });

  test('of a lost quorum holds for other numbers, but not for the last ready pod', async () => {
    await using here = await Scenario.start(cluster, 'last');
    const set = await here.create('zk', { replicas: 5, ...zookeeper });
    const scale = (replicas: number): Operation => ({ type: 'scale', set, replicas });
    assert.equal(await confirmAfter(scale(2), () => here.failProbe('zk-1')), 'done');
    await here.create('db', { replicas: 2 });
    const news = await confirmAfter(deletePod(here, 'db-0'), () => here.failProbe('db-1'));
    assert.match(news, /^New: db (?:is|goes) down/);
  });

  test("of one workload's danger doesn't cover its namesake", async () => {
    await using staging = await Scenario.start(cluster, 'staging');
    await using prod = await Scenario.start(cluster, 'prod');
    await Promise.all([staging.create('zk', zookeeper), prod.create('zk', { replicas: 3, ...zookeeper })]);
    const pods = [staging, prod].map(({ namespace }) => ({ namespace, name: 'zk-0' }));
    const news = await confirmAfter({ type: 'deletePods', pods }, () => prod.failProbe('zk-2'));
    assert.match(news, /^New: zk will lose its quorum/);
  });

  test("isn't held up by a pod that begins to crash, and doesn't delete it", async () => {
    await using here = await Scenario.start(cluster, 'crash');
    const set = await here.create('db', { replicas: 3, spec: ordered });
    const uid = await here.uid('pod', 'db-0');
    const beginCrashLoop = async () => {
      await here.failProbe('db-0');
      await crash(cluster, here.namespace, 'db-0');
    };
    assert.equal(await confirmAfter({ type: 'restart', sets: [set] }, beginCrashLoop), 'done');
    assert.equal(await here.uid('pod', 'db-0'), uid);
  });

  test("doesn't cover a pod that won't come back", async () => {
    await using here = await Scenario.start(cluster, 'ordered');
    await here.create('db', { replicas: 3, spec: ordered });
    const news = await confirmAfter(deletePod(here, 'db-2'), () => here.failProbe('db-0'));
    assert.equal(news, "New: db-2 won't come back until db-0 is ready.");
  });

  test('holds if a risk has gone, but not if more data would be lost', async () => {
    await using here = await Scenario.start(cluster, 'policy');
    const set = await here.create('db', { replicas: 3, whenScaled: 'Delete' });
    const policy = (whenScaled: string) => () =>
      here.change('db', { persistentVolumeClaimRetentionPolicy: { whenScaled } });
    assert.equal(await confirmAfter({ type: 'scale', set, replicas: 2 }, policy('Retain')), 'done');
    await here.gone('pod', 'db-2');
    const news = await confirmAfter({ type: 'scale', set, replicas: 1 }, policy('Delete'));
    assert.match(news, /^New: PersistentVolumeClaim \S+data-db-1 will be deleted with its data\./);
  });

  const deletions: Record<string, (here: Scenario, set: SetRef) => Operation> = {
    Restart: (_here, set) => ({ type: 'restart', sets: [set] }),
    'Delete Pod': (here) => deletePod(here, 'db-1'),
  };
  for (const [command, operationOn] of Object.entries(deletions)) {
    test(`of ${command} doesn't cover a template that was staged for OnDelete`, async () => {
      await using here = await Scenario.start(cluster, 'staged');
      const set = await here.create('db', { replicas: 2, spec: { ...noClaims, ...onDelete } });
      const confirmAfterStaging = (image: string) =>
        confirmAfter(operationOn(here, set), () => here.change('db', withImage(image)));
      assert.match(await confirmAfterStaging('db:2'), /^New: The template of db has changed.* db:1 → db:2\./);
      assert.match(await confirmAfterStaging('db:3'), /^New: .* db:1 → db:3\./);
      assert.equal(await confirmAfterStaging('db:3'), 'done');
    });
  }

  test("of Continue Rollout doesn't cover another template behind the partition", async () => {
    await using here = await Scenario.start(cluster, 'held');
    const updateStrategy = { rollingUpdate: { partition: 2 } };
    const set = await here.create('db', { replicas: 2, spec: { ...noClaims, updateStrategy } });
    await here.change('db', withImage('db:2'));
    const stage = () => here.change('db', withImage('db:3'));
    assert.match(await confirmAfter({ type: 'continue', set, pods: 'all' }, stage), /db:1 → db:3\./);
  });

  test("doesn't cover the emptyDir of a pod that the plan spared", async () => {
    await using here = await Scenario.start(cluster, 'spared');
    const partition = (partition: number) => ({ updateStrategy: { rollingUpdate: { partition } } });
    const set = await here.create('db', {
      replicas: 2,
      spec: { ...noClaims, ...partition(1) },
      pod: { volumes: [{ name: 'data', emptyDir: {} }] },
      container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
    });
    const news = await confirmAfter({ type: 'restart', sets: [set] }, () => here.change('db', partition(0)));
    assert.equal(news, 'New: The data of db-0 is at risk, too.');
  });

  test("doesn't cover overwriting a colleague's value, even one that no plan shows", async () => {
    await using here = await Scenario.start(cluster, 'overwrite');
    const secret = (password: string) => here.object('v1', 'Secret', 'login', { stringData: { password } });
    await cluster.create(here.namespace, secret('first'));
    const operation = applying(here.namespace, written(secret('mine')));
    const change = (stringData: object) => () =>
      cluster.patch('secret', 'login', here.namespace, { stringData });
    const news = await confirmAfter(operation, change({ password: 'theirs' }));
    assert.match(
      news,
      /^New: This may overwrite someone else's change to Secret \S+login: data\.password\.$/,
    );
    assert.equal(await confirmAfter(operation, change({ user: 'theirs' })), 'done');
  });
});

test('pods wait for a Secret that a Job of the same manifest may create', async () => {
  await using here = await Scenario.start(cluster, 'later');
  const set = here.manifest('db', { container: { envFrom: [{ secretRef: { name: 'keys' } }] } });
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'keygen:1' }] } };
  const job = here.object('batch/v1', 'Job', 'keygen', { spec: { template } });
  const textOf = async (...objects: readonly Manifest[]) =>
    dialogText(await planOf(worker, applying(here.namespace, ...objects.map(written)))).join('\n');
  assert.match(await textOf(set), /Secret "keys" not found\.[^]*\nCreate it/);
  assert.match(
    await textOf(set, job),
    /^Warning: db-0 will wait until Secret "keys" exists\.[^]*^Another workload .* it\.$/m,
  );
});
