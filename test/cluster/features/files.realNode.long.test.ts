import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import {
  startCluster,
  testNamespace,
  type Cluster,
  type TestNamespace,
} from '../../../dev/cluster/cluster.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { fileProgress, fileRequests } from '../../../src/features/files/protocol.ts';
import { fake } from '../../support/fakeVscode.ts';
import { RESTRICTED, restrictedSet } from '../../support/repairSets.ts';
import { IDLE, testVolume, untilStarted } from '../../support/testVolume.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps } from '../operations/commandSupport.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';

const { makeReachable } = await import('../../../src/features/files/browseFiles.ui.ts');

const FILL = String.raw`
cd /data
dd if=/dev/urandom of=large bs=1M count=2048
mkdir many
cd many
for i in $(seq 10000); do echo $i > $i; done
for name in "$(printf 'a\nb')" "it's" '"; $(reboot)' '..\..\x' "$(seq -s x 70)"; do echo hostile > "$name"; done
mkdir 'a..'; echo hostile > 'a../b'
truncate -s 512M 2
ln 1 hard
ln -s / root
ln -s ../.. up`;

const CHECKSUM = 'find large many -type f -print0 | LC_ALL=C sort -z | xargs -0 cat | sha1sum';

describe('large downloads and temporary pods on a real node', { skip }, () => {
  let cluster: Cluster;
  let space: TestNamespace;

  before(async () => {
    cluster = await realNodeCluster();
    space = await testNamespace(cluster, 'large-files', RESTRICTED);
    await cluster.create(space.name, restrictedSet('db', IDLE), restrictedSet('old', IDLE));
    for (const pod of ['db-0', 'old-0']) await untilStarted(cluster, space.name, pod);
  });
  after(async () => {
    await space.remove();
    await cluster.stop();
  });

  test('downloads 2 GB and 10,000 files with equal checksums, in constant memory', async (t) => {
    const exec = (script: string) =>
      cluster.must(['exec', '-n', space.name, 'db-0', '--', 'sh', '-ec', script]);
    await exec(FILL);
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
    t.after(() => worker.dispose());
    const localFolder = await mkdtemp(join(cluster.dir, 'download-'));
    t.after(() => rm(localFolder, { recursive: true }));
    const download = { id: '', volume: await testVolume(worker, space.name, 'data-db-0'), localFolder };
    const start = process.memoryUsage.rss();
    let growth = 0;
    worker.client.on(fileProgress, () => (growth = Math.max(growth, process.memoryUsage.rss() - start)));
    await worker.client.request(fileRequests.download, { ...download, path: '/large' });
    const { skipped } = await worker.client.request(fileRequests.download, { ...download, path: '/many' });
    t.diagnostic(`Memory grew by ${growth >> 20} MiB`);
    assert.ok(growth > 0 && growth < 300 << 20);
    assert.deepEqual(skipped.toSorted(), ['root', 'up']);
    assert.deepEqual(await readdir(localFolder), ['large', 'many']);
    assert.equal((await readdir(join(localFolder, 'many'))).length, 10_007);
    const local = execFileSync('sh', ['-c', CHECKSUM], { cwd: localFolder, encoding: 'utf8' });
    assert.equal(local, await exec(`cd /data; ${CHECKSUM}`));
  });

  test('a temporary pod disappears by itself after its window has closed, and only then', async (t) => {
    const count = async (kind: string) => (await cluster.list(kind, space.name)).length;
    await cluster.patch('statefulset', 'old', space.name, { spec: { replicas: 0 } });
    await cluster.create(space.name, restrictedSet('kept', IDLE));
    await untilStarted(cluster, space.name, 'kept-0');
    await cluster.patch('statefulset', 'kept', space.name, { spec: { replicas: 0 } });
    await eventually('only db-0 is left', async () => (await count('pods')) === 1, 120_000);
    const browse = async (claim: string) => {
      const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
      t.after(() => worker.dispose());
      fake.reset('Start');
      return {
        worker,
        volume: await makeReachable(commandDeps(worker), await testVolume(worker, space.name, claim)),
      };
    };
    // Without renewals, the older pod would end first.
    const older = await browse('data-kept-0');
    (await browse('data-old-0')).worker.dispose();
    await eventually(
      'a Job and its pod are gone',
      async () => (await count('jobs')) < 2 && (await count('pods')) < 3,
      180_000,
    );
    assert.deepEqual(
      await older.worker.client.request(fileRequests.list, { volume: older.volume, path: '' }),
      [],
    );
  });
});

test('a temporary pod reaches the local volume of a deleted set on a tainted node', { skip }, async (t) => {
  await using cluster = await startCluster({ nodes: 0, realNode: true, images: [busybox] });
  await cluster.create('default', restrictedSet('db', IDLE));
  await untilStarted(cluster, 'default', 'db-0');
  await cluster.must(['delete', 'statefulset', 'db', '--cascade=foreground']);
  // Our provisioner doesn't tie its volumes to a node.
  const onNode = { key: 'kubernetes.io/hostname', operator: 'In', values: ['real-1'] };
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [onNode] }] } };
  const name = await cluster.must(['get', 'pvc', 'data-db-0', '-o', 'jsonpath={.spec.volumeName}']);
  await cluster.patch('persistentvolumes', name, undefined, { spec: { nodeAffinity } });
  await cluster.must(['taint', 'node', 'real-1', 'dedicated=db:NoSchedule']);
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
  t.after(() => worker.dispose());
  fake.reset('999', 'Start');
  const volume = await makeReachable(commandDeps(worker), await testVolume(worker, 'default', 'data-db-0'));
  assert.deepEqual(await worker.client.request(fileRequests.list, { volume, path: '' }), []);
});
