import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test, type TestContext } from 'node:test';
import { type Cluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { addDisk } from '../../../dev/cluster/realNode/disks.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { fileRequests } from '../../../src/features/files/protocol.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { statuses } from '../../support/causeCases.ts';
import { testVolume, untilStarted } from '../../support/testVolume.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { applying } from './clientSupport.ts';
import { perform, planOf, riskCodes } from './commandSupport.ts';
import { type Manifest, written } from './deleteSupport.ts';
import { colleague, databases } from './databaseSupport.ts';

describe('getting data back on a real node', { skip, concurrency: true }, () => {
  let cluster: Cluster;
  before(async () => void (cluster = await realNodeCluster()));
  after(() => cluster.stop());

  const untilNoPods = (namespace: string) =>
    eventually('no pods', async () => (await cluster.list('pods', namespace)).length === 0, 120_000);

  for (const [system, port, addRow] of databases) {
    test(`${system.title} has the rows of a downloaded volume after its upload`, async (t) => {
      const namespace = `restore-${system.id}`;
      t.after(() => cluster.removeNamespace(namespace));
      await addDisk(cluster, namespace, 'data-db-0');
      const user = colleague(t, cluster, namespace);
      const { client } = user.worker;
      const { text } = scaffold(system, { name: 'db', namespace, topology: '1' }, randomBytes);
      await user.apply(text);
      const uri = await user.copyConnectionString(port);
      const volume = await testVolume(user.worker, namespace, 'data-db-0');
      const whileStopped = async <T>(job: string, work: () => Promise<T>): Promise<T> => {
        await cluster.patch('sts', 'db', namespace, { spec: { replicas: 0 } });
        await untilNoPods(namespace);
        await perform(user.worker, { type: 'browse', claim: volume, job, image: busybox.name });
        await client.request(fileRequests.holdHelper, { id: '', volume, job });
        const result = await work();
        await client.request(fileRequests.close, volume);
        await untilNoPods(namespace);
        await user.apply(text);
        return result;
      };
      assert.equal(await addRow(uri), 1);
      const top = { id: '', volume, path: '', allowsInUse: false };
      const localFolder = await mkdtemp(join(cluster.dir, 'backup-'));
      const backup = await whileStopped('kubesets-files-backup', () =>
        client.request(fileRequests.download, { ...top, localFolder }),
      );
      assert.deepEqual([await addRow(uri), await addRow(uri)], [2, 3]);

      await whileStopped('kubesets-files-restore', async () => {
        for (const { name } of await client.request(fileRequests.list, top))
          if (name !== 'lost+found') await client.request(fileRequests.remove, { ...top, path: `/${name}` });
        const source = { type: 'contents', localPaths: [backup.localPath] } as const;
        const { replaced, kept } = await client.request(fileRequests.previewUpload, { ...top, source });
        assert.deepEqual([replaced, kept], [[], ['lost+found']]);
        await client.request(fileRequests.upload, { ...top, source, replaced });
      });
      assert.equal(await addRow(uri), 2);
    });
  }

  /** Creates a volume whose class is only a name. Returns a set that adds a line to a file at each start. */
  async function ledger(t: TestContext, capacity: string) {
    const space = await testNamespace(cluster, 'ledger');
    const { name } = space;
    t.after(() => space.remove());
    const common = { accessModes: ['ReadWriteOnce'], storageClassName: name };
    const hostPath = { path: await mkdtemp(join(cluster.dir, 'ledger-')) };
    const spec = { ...common, capacity: { storage: capacity }, hostPath };
    await cluster.create('', { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec });
    const command = ['sh', '-c', 'echo start >> /data/starts; trap exit TERM; sleep 86400 & wait'];
    const containers = [
      { name: 'main', image: busybox.name, command, volumeMounts: [{ name: 'data', mountPath: '/data' }] },
    ];
    const claim = {
      metadata: { name: 'data' },
      spec: { ...common, resources: { requests: { storage: '1Gi' } } },
    };
    const set = workload('StatefulSet', 'db', {
      namespace: name,
      spec: { replicas: 1, volumeClaimTemplates: [claim] },
      podSpec: { containers },
    });
    const untilCause = (code: string) =>
      eventually(
        code,
        async () => {
          const [{ cause } = {}] = await statuses(cluster.kubeconfig, '--namespace', name);
          return cause?.code === code && cause;
        },
        90_000,
        1_000,
      );
    const starts = () => cluster.must(['exec', '-n', name, 'db-0', '--', 'cat', '/data/starts']);
    return { name, set, untilCause, starts };
  }

  test('after the remedy for a Released volume, the pod has its old file', async (t) => {
    const { name, set, untilCause, starts } = await ledger(t, '1Gi');
    await cluster.create(name, set);
    await untilStarted(cluster, name, 'db-0');
    await untilPasses(async () => assert.equal(await starts(), 'start\n'));
    await cluster.must(['delete', '-n', name, 'sts/db', 'pvc/data-db-0']);
    await untilNoPods(name);
    await cluster.create(name, set);
    const { evidence, remedy } = await untilCause('own-volume-released');
    assert.match(evidence, new RegExp(`${name} is Released. Its claimRef .* ${name}/data-db-0`));
    assert.match(remedy, /remove only the uid from its claimRef.*\n.*kubectl edit persistentvolume/);
    const otherClass = JSON.parse(
      JSON.stringify(set).replace(`"storageClassName":"${name}"`, '"storageClassName":"standard"'),
    ) as Manifest;
    const plan = await planOf(colleague(t, cluster, name).worker, applying(name, written(otherClass)));
    assert.ok(riskCodes(plan).includes('earlier-volume'), riskCodes(plan).join());
    await cluster.patch('persistentvolume', name, undefined, { spec: { claimRef: { uid: null } } });
    await untilStarted(cluster, name, 'db-0');
    await untilPasses(async () => assert.equal(await starts(), 'start\nstart\n'));
  });

  test('names a volume that is too small, and then one that another claim has', async (t) => {
    const { name, set, untilCause } = await ledger(t, '1Mi');
    await cluster.create(name, set);
    assert.match(
      (await untilCause('volume-mismatch')).evidence,
      /capacity "1Mi", but claim data-db-0 asks for "1Gi"/,
    );
    const spec = {
      accessModes: ['ReadWriteOnce'],
      storageClassName: name,
      resources: { requests: { storage: '1Mi' } },
    };
    await cluster.create(name, {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'other' },
      spec,
    });
    await eventually(
      'the other claim',
      async () =>
        (await cluster.get<{ spec: { volumeName?: string } }>('pvc', 'other', name))?.spec.volumeName,
    );
    await cluster.patch('pvc', 'data-db-0', name, { spec: { volumeName: name } });
    assert.match((await untilCause('volume-taken')).evidence, new RegExp(`claimRef is ${name}/other`));
  });
});
