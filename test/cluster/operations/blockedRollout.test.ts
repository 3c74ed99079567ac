import assert from 'node:assert/strict';
import { after, describe, test, type TestContext } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { clientOf } from '../support.ts';
import { runSteps } from './clientSupport.ts';
import { changedPlan, commandDeps, perform, planOf, stepLabels } from './commandSupport.ts';
import { editWorld, setNamedDb } from './editSupport.ts';
import { answering, crash, onDelete, Scenario, withImage } from './scenarioSupport.ts';
import { makePlan } from '../../../src/operations/planners.worker.ts';

const { restart } = await import('../../../src/operations/rollout/restart.ui.ts');

const cluster = await sharedCluster();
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
    test(`${type} replaces pods that keep crashing, but none that may be recovering`, async (t) => {
      const { namespace, worker, scenario, operations, replaced } = await blocked(t);
      const operation = operations[type];
      const first = await planOf(worker, operation);
      assert.equal(first.steps.length, 1);
      assert.ok(first.risks.some(({ code }) => code === 'may-recover'));
      await crash(cluster, namespace, 'db-1');
      assert.deepEqual(await replaced(operation), [], 'its successor would wait for db-0');
      await crash(cluster, namespace, 'db-0', runningFor(60_000));
      assert.deepEqual(await replaced(operation), []);
      await crash(cluster, namespace, 'db-0', runningFor(0));
      const { fingerprint } = await changedPlan(worker, operation, first);
      await crash(cluster, namespace, 'db-0');
      assert.deepEqual(await replaced(operation), ['db-0', 'db-1']);
      assert.equal((await perform(worker, operation)).fingerprint, fingerprint);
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
      'deletePod Pod db-0',
      'replacePod Pod db-1',
    ]);
    const [{ text, buttons }] = await answering([], () => restart(commandDeps(worker), set, [set]));
    assert.match(text, /^Restart .*, and replace db-0, db-1\?[^]*use Delete Pod/);
    assert.ok(buttons.includes('Restart and Replace db-0, db-1'));
  });
});
