import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { exclusiveCluster } from '../../../../dev/cluster/cluster.ts';
import { workload } from '../../../../dev/cluster/workload.ts';
import { eventually } from '../../../../dev/lib/waiting.ts';
import { expandableClass } from '../../../support/fakeResizer.ts';
import { TestWorker } from '../../../support/worker.ts';
import { applying } from '../clientSupport.ts';
import { perform } from '../commandSupport.ts';
import { deleting, service, written, type Manifest } from '../deleteSupport.ts';
import { isReady, Scenario } from '../scenarioSupport.ts';
import { addNodePool, killNode } from './conditions.ts';

const cluster = await exclusiveCluster();
await cluster.apply(expandableClass);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
after(async () => {
  worker.dispose();
  await cluster.stop();
});

const containers = [{ name: 'main', image: 'db:1' }];

const apply = ({ namespace }: Scenario, objects: readonly Manifest[]) =>
  perform(worker, applying(namespace, ...objects.map(written)));

const untilServing = (here: Scenario, count: number) =>
  eventually(`${count} pods are ready`, async () => (await here.pods('db')).filter(isReady).length === count);

/** Keeps an object Terminating until the result is disposed. */
async function hold({ namespace }: Scenario, kind: string, name: string): Promise<AsyncDisposable> {
  await cluster.patch(kind, name, namespace, { metadata: { finalizers: ['test.example/hold'] } });
  const release = () => cluster.patch(kind, name, namespace, { metadata: { finalizers: null } });
  return { [Symbol.asyncDispose]: release };
}

describe('applying a manifest again after its deletion', { concurrency: 6 }, () => {
  for (const kind of ['DaemonSet', 'StatefulSet']) {
    test(`gives a ${kind} a new pod on the healthy node while another node is down`, async () => {
      await using cleanup = new AsyncDisposableStack();
      const here = cleanup.use(await Scenario.start(cluster, 'dead-node'));
      const pod = await addNodePool(here, cleanup);
      const set =
        kind === 'DaemonSet'
          ? workload(kind, 'db', { podSpec: { ...pod, containers } })
          : here.manifest('db', { replicas: 2, whenDeleted: 'Delete', pod });
      const objects = [service('db'), set];
      await apply(here, objects);
      await untilServing(here, 2);
      await killNode(here);

      const { effects } = await perform(worker, deleting(here.namespace, objects, 'data'));
      const delayedKinds = effects.filter(({ isDelayed }) => isDelayed).map((effect) => effect.kind);
      assert.deepEqual(delayedKinds, ['Pod']);
      await eventually('one pod is left', async () => (await here.pods('db')).length === 1);
      await untilServing(here, 0);
      await apply(here, objects);
      await untilServing(here, 1);
    });
  }

  test('creates the workload while a finalizer still holds its Service', async () => {
    await using here = await Scenario.start(cluster, 'held-service');
    await apply(here, [service('db')]);
    await using _finalizer = await hold(here, 'service', 'db');
    await cluster.delete('service', 'db', here.namespace);
    const { risks } = await apply(here, [service('db'), here.manifest('db', { replicas: 1 })]);
    const warning = risks.find(({ code }) => code === 'not-applied');
    assert.match(warning?.message ?? '', /^Service db is being deleted/);
    await untilServing(here, 1);
  });

  test("doesn't blame the labels of a pod that is still terminating", async () => {
    await using here = await Scenario.start(cluster, 'terminating');
    const objects = [here.manifest('db', { whenDeleted: 'Delete' })];
    await apply(here, objects);
    await here.ready('db');
    {
      await using _ = await hold(here, 'pod', 'db-0');
      await cluster.delete('sts', 'db', here.namespace);
      await eventually('the claim is deleted', async () => {
        return (await here.get('pvc', 'data-db-0'))?.metadata.deletionTimestamp;
      });
      await untilServing(here, 0);
      const { risks } = await apply(here, objects);
      assert.doesNotMatch(risks.map(({ message }) => message).join(), /labels/);
    }
    await here.ready('db');
  });
});
