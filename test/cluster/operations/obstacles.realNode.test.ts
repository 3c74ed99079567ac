import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { distroless } from '../../../dev/cluster/realNode/images/distroless/image.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { TestWorker } from '../../support/worker.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { perform } from './commandSupport.ts';
import { noClaims, Scenario, withImage, type Pod } from './scenarioSupport.ts';

// Only a real kubelet notices a missing Secret or image.

const options = {
  image: distroless.name,
  spec: noClaims,
  pod: { nodeSelector: { 'kubernetes.io/hostname': 'real-1' }, terminationGracePeriodSeconds: 1 },
};

async function untilWaiting(here: Scenario, name: string, message: RegExp): Promise<void> {
  const isWaiting = async (): Promise<boolean> => {
    const [container] = (await here.get<Pod>('pod', name))?.status?.containerStatuses ?? [];
    return message.test(container?.state?.waiting?.message ?? '');
  };
  await eventually(`${name} waits with ${message}`, isWaiting, 120_000);
}

describe("the successor doesn't start on a real node", { skip, concurrency: 2 }, () => {
  let cluster: Cluster;
  let worker: TestWorker;

  before(async () => {
    cluster = await realNodeCluster();
    worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
  });
  after(async () => {
    worker.dispose();
    await cluster.stop();
  });

  /** Deletes db-0, and returns the code of the obstacle in its plan. */
  async function deleteFirstPod({ namespace }: Scenario): Promise<string | undefined> {
    const { effects } = await perform(worker, { type: 'deletePods', pods: [{ namespace, name: 'db-0' }] });
    return effects.find(({ name }) => name === 'db-0')?.obstacle?.code;
  }

  test('its Secret is gone', async () => {
    await using here = await Scenario.start(cluster, 'secret');
    await cluster.apply(here.object('v1', 'Secret', 'login'));
    await here.create('db', { ...options, container: { envFrom: [{ secretRef: { name: 'login' } }] } });
    await cluster.delete('secret', 'login', here.namespace);
    assert.equal(await deleteFirstPod(here), 'object-missing');
    await untilWaiting(here, 'db-0', /secret "login" not found/);
  });

  // The node reaches no registry, so only an invalid name is sure to fail everywhere.
  test("a peer can't pull the image", async () => {
    await using here = await Scenario.start(cluster, 'image');
    await here.create('db', { ...options, replicas: 2 });
    await here.change('db', withImage('db::2'));
    await untilWaiting(here, 'db-1', /invalid reference/);
    assert.equal(await deleteFirstPod(here), 'image-name-invalid');
    await untilWaiting(here, 'db-0', /invalid reference/);
  });
});
