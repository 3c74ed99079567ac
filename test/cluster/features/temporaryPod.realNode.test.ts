import assert from 'node:assert/strict';
import { truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test, type TestContext } from 'node:test';
import { testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { fileProgress, fileRequests } from '../../../src/features/files/protocol.ts';
import { startWebhook } from '../../support/admission.ts';
import { CancellationTokenSource } from '../../support/fakeVscode.ts';
import { proxied } from '../../support/proxiedCluster.ts';
import { RESTRICTED, restrictedSet } from '../../support/repairSets.ts';
import { IDLE, testVolume, untilStarted } from '../../support/testVolume.ts';
import { TestWorker } from '../../support/worker.ts';
import { lostNames, perform } from '../operations/commandSupport.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';

const job = 'kubesets-files-test';

describe('the temporary pod of Browse Files on a real node', { skip, concurrency: true }, () => {
  let cluster: Cluster;
  before(async () => void (cluster = await realNodeCluster()));
  after(() => cluster.stop());

  /** Creates the retained claim of db-0, with a private folder of user 999. */
  async function retainedVolume(t: TestContext) {
    const space = await testNamespace(cluster, 'temporary', RESTRICTED);
    const namespace = space.name;
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    t.after(() => {
      worker.dispose();
      return space.remove();
    });
    const { client } = worker;
    const scale = (replicas: number) => cluster.patch('statefulset', 'db', namespace, { spec: { replicas } });
    const untilNone = (kind: string) =>
      eventually(`no ${kind}`, async () => (await cluster.list(kind, namespace)).length === 0, 120_000);
    await cluster.create(namespace, restrictedSet('db', IDLE));
    await untilStarted(cluster, namespace, 'db-0');
    await cluster.must(['exec', '-n', namespace, 'db-0', '--', 'mkdir', '-m', '700', '/data/private']);
    await scale(0);
    await untilNone('pods');
    const volume = await testVolume(worker, namespace, 'data-db-0');
    const cancellation = new CancellationTokenSource();
    const browse = async (options: { image?: string; user?: number } = {}) => {
      const plan = await perform(worker, {
        type: 'browse',
        claim: volume,
        job,
        image: busybox.name,
        ...options,
      });
      await client.request(fileRequests.holdHelper, { id: '', volume, job }, cancellation.token);
      return plan;
    };
    const list = (path: string) => client.request(fileRequests.list, { volume, path });
    return { worker, namespace, volume, cancellation, scale, untilNone, browse, list };
  }

  test("names the owner of a folder that it can't read, and lets its claim be deleted", async (t) => {
    const { worker, namespace, volume, untilNone, browse, list } = await retainedVolume(t);
    await browse({ user: 1001 });
    await assert.rejects(list('/private'), /belongs to user 999/);
    const claim = { text: '', apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name: volume.name };
    const plan = await perform(worker, { type: 'delete', objects: [claim], namespace, keep: 'nothing' });
    assert.ok(lostNames(plan).includes(volume.name));
    await untilNone('persistentvolumeclaims');
  });

  test('gives its quota to the pod of the claim', async (t) => {
    const { namespace, scale, browse } = await retainedVolume(t);
    await browse();
    await cluster.must(['create', 'quota', 'one', '-n', namespace, '--hard=pods=1']);
    const extra = {
      metadata: { name: 'extra' },
      spec: restrictedSet('', { volumeMounts: [] }).spec.template.spec,
    };
    await eventually('the quota is enforced', () =>
      cluster.api.create(`/api/v1/namespaces/${namespace}/pods?dryRun=All`, extra).then(
        () => false,
        (error: Error) => error.message.includes('exceeded quota'),
      ),
    );
    await scale(1);
    await untilStarted(cluster, namespace, 'db-0');
  });

  test('is read-only if the cluster adds an fsGroup', async (t) => {
    const { worker, namespace, volume, browse, list } = await retainedVolume(t);
    await using _webhook = await startWebhook(cluster, namespace, ({ path, operation }) =>
      path === 'pods' && operation === 'CREATE'
        ? [{ op: 'add', path: '/spec/securityContext/fsGroup', value: 4711 }]
        : undefined,
    );
    assert.match(JSON.stringify((await browse()).risks), /read-only, because the cluster adds an fsGroup/);
    assert.deepEqual(
      (await list('')).map(({ owner, mode }) => [owner, mode]),
      [['999:999', '700']],
    );
    await assert.rejects(
      worker.client.request(fileRequests.remove, { volume, path: '/private', allowsInUse: false }),
      /No running container can write/,
    );
  });

  test("shows why it doesn't start, and is deleted by Cancel", async (t) => {
    const { worker, cancellation, untilNone, browse } = await retainedVolume(t);
    worker.client.on(fileProgress, ({ message }) => {
      if (/image/i.test(message)) cancellation.cancel();
    });
    await assert.rejects(browse({ image: 'Invalid' }), { code: 'cancelled' });
    await untilNone('jobs');
    await untilNone('pods');
  });

  test('leaves nothing of an upload that it interrupts', async (t) => {
    const { worker, namespace, volume, scale, untilNone, browse, list } = await retainedVolume(t);
    await browse();
    const localPath = join(cluster.dir, `${namespace}.upload`);
    await writeFile(localPath, '');
    await truncate(localPath, 256 << 20);
    await using proxy = await proxied(cluster);
    const sender = new TestWorker({ kubeconfig: [proxy.kubeconfig] });
    t.after(() => sender.dispose());
    sender.client.on(fileProgress, () => proxy.network.hold('all', ['up']));
    const source = { type: 'entries', localPaths: [localPath] } as const;
    const upload = { id: '', path: '/private', source, allowsInUse: false, replaced: [] };
    const uploading = sender.client.request(fileRequests.upload, {
      ...upload,
      volume: await testVolume(sender, namespace, volume.name),
    });
    const interrupt = async (): Promise<void> => {
      await eventually('the temporary file', async () => (await list('/private')).length === 1);
      await worker.client.request(fileRequests.close, volume);
      await untilNone('pods');
      proxy.disconnect();
    };
    await Promise.all([assert.rejects(uploading, /Lost connection|Timed out/), interrupt()]);
    await scale(1);
    await untilStarted(cluster, namespace, 'db-0');
    assert.deepEqual(await list('/private'), []);
  });
});
