import assert from 'node:assert/strict';
import { after, describe, test, type TestContext } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { dialogText, findHeadline } from '../../../src/plans/dialog/dialogText.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { untilReady } from '../controllers.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { clientOf } from '../support.ts';
import { runSteps } from './clientSupport.ts';
import { commandDeps, perform, planOf, riskCodes, stepLabels } from './commandSupport.ts';
import { claimTemplate, editWorld, setNamedDb } from './editSupport.ts';
import { answering, crash, isReady, onDelete, Scenario, withImage, type Pod } from './scenarioSupport.ts';
import { makePlan } from '../../../src/operations/planners.worker.ts';

const { restart } = await import('../../../src/operations/rollout/restart.ui.ts');

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const client = await clientOf(cluster.kubeconfig);
after(() => {
  client.dispose();
  return cluster.stop();
});

const runningFor = (ms: number) => ({ running: { startedAt: new Date(Date.now() - ms).toISOString() } });

/** Creates an OrderedReady set with two revisions, whose two pods run but aren't ready. */
async function blocked(t: TestContext) {
  const world = await editWorld(t, cluster);
  const { namespace, worker } = world;
  const scenario = new Scenario(cluster, namespace, '');
  await scenario.change('db', withImage('db:2'));
  await scenario.runs('db', ['db:2', 'db:2']);
  // The new revision becomes the current one only if the controller sees both pods ready.
  await scenario.ready('db');
  for (const pod of ['db-0', 'db-1']) await scenario.failProbe(pod);
  const edit = await world.open();
  const { set } = edit;
  const manifest = setNamedDb(namespace, { container: { image: 'db:3' } });
  const objects = [{ ...manifest, name: 'db', namespace, text: JSON.stringify(manifest) }];
  const operations = {
    apply: { type: 'apply', namespace, objects },
    edit: edit.replacing(['db:2', 'db:3']),
    restart: { type: 'restart', sets: [set] },
    rollBack: { type: 'rollBack', set },
  } as const;
  const replaced = async (operation: Operation) =>
    (await planOf(worker, operation)).extras.flatMap(({ type, names }) =>
      type === 'replacePods' ? names : [],
    );
  return { namespace, worker, scenario, set, edit, operations, replaced };
}

describe('a blocked rollout', { concurrency: 4 }, () => {
  for (const type of ['apply', 'edit', 'restart', 'rollBack'] as const) {
    test(`${type} replaces the lowest pod that keeps crashing, but none that may be recovering`, async (t) => {
      const { namespace, worker, scenario, set, operations, replaced } = await blocked(t);
      const operation = operations[type];
      const first = await planOf(worker, operation);
      assert.equal(first.steps.length, 1);
      assert.ok(first.risks.some(({ code }) => code === 'may-recover'));
      await crash(cluster, namespace, 'db-1');
      assert.deepEqual(await replaced(operation), [], 'its successor would wait for db-0');
      await crash(cluster, namespace, 'db-0', runningFor(60_000));
      assert.deepEqual(await replaced(operation), []);
      await crash(cluster, namespace, 'db-0', runningFor(0));
      const { terms } = await planOf(worker, operation);
      await crash(cluster, namespace, 'db-0');
      assert.deepEqual(await replaced(operation), ['db-0']);
      const [lowest, next] = [await scenario.uid('pod', 'db-0'), await scenario.uid('pod', 'db-1')];
      const done = await perform(worker, operation);
      assert.deepEqual(done.terms, terms);
      assert.match(dialogText(done).join('\n'), /then waits for db-1\.[^]*use Unblock Rollout/);
      await scenario.gone('pod', 'db-0', lowest);
      assert.equal(await scenario.uid('pod', 'db-1'), next);
      await eventually('db-0 is ready', async () => isReady(await scenario.get('pod', 'db-0')));
      await perform(worker, { type: 'unblock', set });
      await scenario.ready('db');
    });
  }

  test("keeps a pod whose successor can't start, or that recovers just before its deletion", async (t) => {
    const { namespace, scenario, edit, operations, replaced } = await blocked(t);
    const uid = await scenario.uid('pod', 'db-0');
    await crash(cluster, namespace, 'db-0');
    const withoutSecret = edit.replacing([
      /( *)image: db:2/,
      '$&\n$1envFrom: [{secretRef: {name: missing}}]',
    ]);
    assert.deepEqual(await replaced(withoutSecret), []);
    const plan = await makePlan(client, operations.edit);
    assert.ok(stepLabels(plan).includes('deletePod Pod db-0'));
    await crash(cluster, namespace, 'db-0', runningFor(60_000));
    await assert.rejects(runSteps(client, plan), /db-0 may be recovering/);
    assert.equal(await scenario.uid('pod', 'db-0'), uid);
  });

  test('with OnDelete, Restart names its pods, and waits for one that may be recovering', async (t) => {
    const { namespace, worker, scenario, set, operations } = await blocked(t);
    await scenario.change('db', { updateStrategy: { ...onDelete.updateStrategy, rollingUpdate: null } });
    await crash(cluster, namespace, 'db-0');
    assert.deepEqual(stepLabels(await planOf(worker, operations.restart)), [
      'replacePod Pod db-0',
      'replacePod Pod db-1',
    ]);
    const [{ text, buttons }] = await answering([], () => restart(commandDeps(worker), set, [set]));
    assert.match(text, /^Restart .*\n.*Also deletes db-0, db-1 in turn \(OnDelete\)[^]*use Delete Pod/);
    assert.deepEqual(buttons, ['Show Plan', 'Restart']);
  });

  test('with OnDelete, Restart replaces a failing pod only after the previous one is ready', async (t) => {
    const { namespace, worker, scenario, operations } = await blocked(t);
    await scenario.change('db', { updateStrategy: { ...onDelete.updateStrategy, rollingUpdate: null } });
    await scenario.change('db', withImage('db:3', { [unreadyLabel]: 'true' }));
    for (const pod of ['db-0', 'db-1']) await crash(cluster, namespace, pod);
    const next = await scenario.uid('pod', 'db-1');
    const isRunning = (name: string) => async () => {
      const pod = await scenario.get<Pod>('pod', name);
      return pod?.spec?.containers?.[0]?.image === 'db:3' && pod.status?.phase === 'Running';
    };
    const restarting = perform(worker, operations.restart);
    for (const pod of ['db-0', 'db-1']) {
      await eventually(`the new ${pod} runs`, isRunning(pod));
      if (pod === 'db-0') assert.equal(await scenario.uid('pod', 'db-1'), next);
      await cluster.patch('pod', pod, namespace, { metadata: { labels: { [unreadyLabel]: null } } });
    }
    await restarting;
  });

  test("with OnDelete, a pod that has recovered doesn't keep Restart from the next failing one", async (t) => {
    const spec = { replicas: 3, ...onDelete };
    const { namespace, worker, open } = await editWorld(t, cluster, { spec });
    const scenario = new Scenario(cluster, namespace, '');
    await scenario.ready('db');
    for (const pod of ['db-0', 'db-1', 'db-2']) {
      await scenario.failProbe(pod);
      await crash(cluster, namespace, pod);
    }
    const operation = { type: 'restart', sets: [(await open()).set] } as const;
    const plan = await planOf(worker, operation);
    assert.ok(riskCodes(plan).includes('one-by-one'));
    // The successor of db-0 gets ready only after db-1 has recovered.
    const heal = (pod: string) =>
      cluster.patch('pod', pod, namespace, { metadata: { labels: { [unreadyLabel]: null } } });
    await scenario.change('db', withImage('db:2', { [unreadyLabel]: 'true' }));
    const old = await scenario.uid('pod', 'db-2');
    const hasNew = (pod: string) => async () =>
      (await scenario.get<Pod>('pod', pod))?.spec?.containers?.[0]?.image === 'db:2';
    const restarting = perform(worker, operation);
    await eventually('db-0 is new', hasNew('db-0'));
    await heal('db-1');
    await eventually('db-1 is ready', async () => isReady(await scenario.get('pod', 'db-1')));
    await heal('db-0');
    await scenario.gone('pod', 'db-2', old);
    for (const pod of ['db-2', 'db-1']) {
      await eventually(`${pod} is new`, hasNew(pod));
      await heal(pod);
    }
    await restarting;
  });

  test('Unblock Rollout says which pods return only after another one is ready', async (t) => {
    const { worker, scenario, set } = await blocked(t);
    await scenario.change('db', withImage('db:3'));
    const plan = await planOf(worker, { type: 'unblock', set });
    assert.equal(findHeadline(plan), "db-1 won't come back until db-0 is ready.");
    assert.ok(dialogText(plan).join().includes('db-0'));
  });

  test('without rollingUpdate, Unblock Rollout adds it, so that the pod returns updated', async (t) => {
    const { namespace, worker, scenario, set, operations } = await blocked(t);
    await scenario.change('db', { updateStrategy: { type: 'RollingUpdate', rollingUpdate: null } });
    await cluster.patch('pod', 'db-1', namespace, { metadata: { labels: { [unreadyLabel]: null } } });
    await eventually('db-1 is ready', async () => isReady(await scenario.get('pod', 'db-1')));
    await crash(cluster, namespace, 'db-0');
    const plan = await perform(worker, operations.restart);
    assert.deepEqual(plan.extras, []);
    assert.partialDeepStrictEqual(riskCodes(plan), ['returns-outdated']);
    await scenario.change('db', withImage('db:3'));
    const unblocking = await perform(worker, { type: 'unblock', set });
    assert.deepEqual(unblocking.extras, [{ type: 'addPartition', names: ['db'] }]);
    assert.match(
      dialogText(unblocking)[0] ?? '',
      /^Also gives db rollingUpdate\.partition: 0.*change the strategy/,
    );
    await eventually('db-0 is updated', async () => {
      const pod = await scenario.get<Pod>('pod', 'db-0');
      return pod?.spec?.containers?.[0]?.image === 'db:3';
    });
    assert.partialDeepStrictEqual((await scenario.set('db')).spec?.updateStrategy, {
      rollingUpdate: { partition: 0 },
    });
  });

  test('a new storage class replaces one pending pod, and the claims of all', async (t) => {
    const spec = {
      podManagementPolicy: 'Parallel',
      replicas: 3,
      ...claimTemplate({ storageClassName: 'typo' }),
    };
    const { namespace, worker, open, uids } = await editWorld(t, cluster, { spec });
    await eventually('all pods exist', async () => (await uids('pods')).length === 3);
    const [, ...others] = await uids('pods');
    const operation = (await open()).replacing(['typo', expandableClass.metadata.name]);
    assert.deepEqual((await perform(worker, operation)).extras, [
      { type: 'recreateSets', names: ['db'] },
      { type: 'deleteClaims', names: ['data-db-0', 'data-db-1', 'data-db-2'] },
      { type: 'replacePods', names: ['db-0'] },
    ]);
    await untilReady(cluster, namespace, 'db');
    assert.deepEqual((await uids('pods')).slice(1), others);
  });
});
