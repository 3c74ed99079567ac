import assert from 'node:assert/strict';
import { after, suite, test, type TestContext } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { dialogText, findHeadline } from '../../../src/plans/dialog/dialogText.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { RecordingProxy } from '../../support/recordingProxy.ts';
import { clientOf, targetOf } from '../support.ts';
import { applying, performWith, planWith } from './clientSupport.ts';
import { deleting, service, simple, written } from './deleteSupport.ts';
import { noClaims, ordered, Scenario, type SetOptions } from './scenarioSupport.ts';

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
after(() => cluster.stop());

/** Creates a StatefulSet with two pods, and a client that reaches it through a proxy. */
async function start(t: TestContext, options: SetOptions = {}) {
  const here = await Scenario.start(cluster, 'failed-checks');
  const { namespace } = here;
  const set = await here.create('db', { replicas: 2, ...options });
  const proxy = new RecordingProxy(await targetOf(cluster.kubeconfig));
  const client = await clientOf(await proxy.start(namespace));
  t.after(async () => {
    client.dispose();
    await proxy[Symbol.asyncDispose]();
    await here[Symbol.asyncDispose]();
  });
  const operations = {
    deletePod: { type: 'deletePods', pods: [{ namespace, name: 'db-1' }] },
    scale: { type: 'scale', set, replicas: 1 },
    restart: { type: 'restart', sets: [set] },
    rollBack: { type: 'rollBack', set },
    apply: applying(namespace, written(here.manifest('db', { replicas: 2, ...options, image: 'db:2' }))),
    deleteSet: deleting(namespace, [here.manifest('db')], 'data'),
    deleteData: deleting(namespace, [here.manifest('db')], 'nothing'),
  } satisfies Record<string, Operation>;
  const fail = (pattern: RegExp, status = 503): void => {
    proxy.fails = (request) => (pattern.test(request) ? status : undefined);
  };
  const perform = (operation: Operation) => performWith(client, operation);
  return { here, proxy, client, operations, fail, perform };
}

suite('a check that fails', { concurrency: 3 }, () => {
  test('is repeated', async (t) => {
    const { proxy, operations, perform } = await start(t);
    const seen = new Set<string>();
    proxy.fails = (request) =>
      /^GET|dryRun/.test(request) && seen.size < seen.add(request).size ? 503 : undefined;
    const { risks } = await perform(operations.deletePod);
    assert.ok(risks.every(({ code }) => code !== 'unchecked'));
  });

  test('stops no command, and is named', async (t) => {
    const { here, operations, fail, perform } = await start(t);
    fail(/dryRun|reviews|budgets|quotas|autoscalers|\/nodes|\/version|GET \/apis(\/apps\/v1)?$/);
    for (const [name, operation] of Object.entries(operations)) {
      const plan = await perform(operation);
      assert.match(dialogText(plan).join(), /Couldn't check/, name);
      const messages = plan.risks.map(({ message }) => message).join();
      assert.match(messages, /Couldn't check whether admission/, name);
      assert.doesNotMatch(messages, /permission/, name);
      // The pods keep their claims in use until the garbage collector has deleted them.
      if (name === 'deleteSet') await Promise.all([here.gone('pod', 'db-0'), here.gone('pod', 'db-1')]);
    }
  });

  test('leaves Apply with an estimate of its changes', async (t) => {
    const container = { resources: { requests: { cpu: 0.1 } } };
    const { client, operations, fail } = await start(t, { container });
    const { effects } = await planWith(client, operations.apply);
    fail(/dryRun/);
    assert.deepEqual((await planWith(client, operations.apply)).effects, effects);
  });

  test('is given up if the admission of new pods hangs', async (t) => {
    const { proxy, operations, perform } = await start(t);
    proxy.throttles = (url) => url.includes('/pods?dryRun') && new Promise(() => undefined);
    const plan = await perform(operations.deletePod);
    assert.match(dialogText(plan).join(), /Couldn't check whether new pods can start\./);
  });

  test('leaves permissions to the server', async (t) => {
    const { proxy, operations, fail, perform } = await start(t);
    proxy.fakes.set('/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', { status: { allowed: false } });
    fail(/^GET .*pods\/db-1/, 403);
    await perform(operations.deletePod);
    assert.equal(proxy.changes.length, 1);
  });

  test("puts data at risk if it hides the scale-down that a pod's deletion lets go on", async (t) => {
    const { here, client, fail } = await start(t, { whenScaled: 'Delete', spec: ordered });
    await here.failProbe('db-0');
    await here.change('db', { replicas: 1 });
    const operation: Operation = { type: 'deletePods', pods: [{ namespace: here.namespace, name: 'db-0' }] };
    assert.equal(findHeadline(await planWith(client, operation)), 'The data of db is at risk.');
    fail(/^GET .*statefulsets\?/);
    assert.equal(findHeadline(await planWith(client, operation)), 'Data is at risk.');
  });

  test('asks again if it begins to hide the StatefulSet of a pod after the confirmation', async (t) => {
    const { here, client, operations, fail } = await start(t);
    const confirmed = await planWith(client, operations.deletePod);
    await here.failProbe('db-0');
    fail(/^GET .*statefulsets\?/);
    const plan = await planWith(client, operations.deletePod);
    assert.match(plan.findNews(confirmed).join(), /Couldn't check statefulsets/);
  });

  test('stops Retain Volumes First if it hides a volume that others may delete', async (t) => {
    const { here, client, operations, fail } = await start(t);
    const setFinalizers = (finalizers: readonly string[] | null) =>
      cluster.patch('sts', 'db', here.namespace, { metadata: { finalizers } });
    await setFinalizers(['test.example/cleanup']);
    await using _ = { [Symbol.asyncDispose]: () => setFinalizers(null) };
    const operation = { ...operations.deleteSet, retainVolumes: true };
    assert.equal((await planWith(client, operation)).steps[0]?.object.kind, 'PersistentVolume');
    fail(/^GET .*persistentvolumes\//);
    await assert.rejects(planWith(client, operation), { code: 'server' });
  });

  test('puts data at risk if it may hide the volume snapshots of a deleted namespace', async (t) => {
    const { client, fail } = await start(t, { spec: noClaims });
    await using empty = await Scenario.start(cluster, 'empty');
    fail(/^GET \/apis$/);
    const plan = await planWith(
      client,
      deleting(empty.namespace, [simple('Namespace', empty.namespace)], 'data'),
    );
    assert.match(findHeadline(plan) ?? '', /\bdata\b/i);
  });

  test("doesn't stop the deletion of a StatefulSet without claims if it lists pods", async (t) => {
    const { here, operations, fail, perform } = await start(t, { spec: noClaims });
    fail(/^GET .*\/pods\?/);
    await perform(operations.deleteSet);
    await here.gone('sts', 'db');
  });

  for (const status of [403, 503]) {
    test(`doesn't stop a deletion halfway if getting its objects ends with ${status}`, async (t) => {
      const { here, fail, perform } = await start(t);
      await cluster.create(here.namespace, service('db'));
      fail(/^GET .*\/db$/, status);
      await perform(deleting(here.namespace, [service('db'), here.manifest('db')], 'data'));
      await here.gone('service', 'db');
    });
  }

  for (const resource of ['pods', 'persistentvolumeclaims']) {
    test(`stops only the plans about data if it lists ${resource}`, async (t) => {
      const { client, operations, fail } = await start(t, { whenScaled: 'Delete' });
      fail(new RegExp(`^GET .*/${resource}\\?`));
      for (const operation of [operations.scale, operations.deleteSet, operations.deleteData])
        await assert.rejects(planWith(client, operation), { code: 'server' });
      const plan = await planWith(client, operations.deletePod);
      assert.equal(findHeadline(plan), 'Data is at risk.');
      assert.deepEqual(plan.kept, []);
    });
  }
});
