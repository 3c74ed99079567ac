import assert from 'node:assert/strict';
import { mkdtemp, readdir, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { testNamespace, type Cluster, type TestNamespace } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { fileProgress, fileRequests, type Volume } from '../../../src/features/files/protocol.ts';
import { clusterRef } from '../../../src/state/objects/refs.ts';
import { stateRequests, type WorkerSettings } from '../../../src/state/protocol.ts';
import { distrolessSet } from '../../support/distrolessSet.ts';
import { CancellationTokenSource, fake } from '../../support/fakeVscode.ts';
import { proxied } from '../../support/proxiedCluster.ts';
import { RESTRICTED, restrictedSet } from '../../support/repairSets.ts';
import { IDLE, testVolume, untilStarted } from '../../support/testVolume.ts';
import { TestWorker } from '../../support/worker.ts';
import { isReady, type Pod } from '../controllers.ts';
import { commandDeps, perform } from '../operations/commandSupport.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';

const { makeReachable } = await import('../../../src/features/files/browseFiles.ui.ts');
const { deleteFile } = await import('../../../src/features/files/fileCommands.ui.ts');

describe('the files of volumes on a real node', { skip }, () => {
  let cluster: Cluster;
  let space: TestNamespace;
  let worker: TestWorker;
  const workers: TestWorker[] = [];

  function newWorker(settings: Partial<WorkerSettings> = {}): TestWorker {
    const one = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [space.name], ...settings });
    workers.push(one);
    return one;
  }

  const exec = (pod: string, script: string) =>
    cluster.must(['exec', '-n', space.name, pod, '--', 'sh', '-ec', script]);
  const scale = (name: string, replicas: number) =>
    cluster.patch('statefulset', name, space.name, { spec: { replicas } });
  const untilGone = (kind: string, name: string) =>
    eventually(`${name} is gone`, async () => !(await cluster.get(kind, name, space.name)), 120_000);
  const helperPod = async () =>
    (await cluster.list<Pod>('pods', space.name)).find(({ metadata }) =>
      metadata.name.startsWith('kubesets-files-'),
    );

  async function open(claim: string, ...answers: readonly string[]): Promise<Volume> {
    fake.reset(...answers);
    return makeReachable(commandDeps(worker), await testVolume(worker, space.name, claim));
  }

  async function read(volume: Volume, path: string, { client } = worker): Promise<string> {
    return Buffer.from((await client.request(fileRequests.read, { volume, path })).content).toString();
  }

  function create(volume: Volume, path: string, allowsInUse = false): Promise<string> {
    const content = Buffer.from('new');
    return worker.client.request(fileRequests.write, {
      volume,
      path,
      content,
      allowsInUse,
      replaces: 'none',
    });
  }

  before(async () => {
    cluster = await realNodeCluster();
    space = await testNamespace(cluster, 'files', RESTRICTED);
    const data = { name: 'data', mountPath: '/data' };
    const scratch = { name: 'scratch', mountPath: '/data/nested/my scratch' };
    const volumes = [{ name: 'scratch', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } }];
    const neverReady = { readinessGates: [{ conditionType: 'example.com/never' }] };
    const securityContext = {
      runAsNonRoot: true,
      runAsUser: 70,
      fsGroup: 71,
      seccompProfile: { type: 'RuntimeDefault' },
    };
    await cluster.create(
      space.name,
      restrictedSet('db', { ...IDLE, volumeMounts: [data, scratch] }, { volumes }),
      restrictedSet('part', { ...IDLE, volumeMounts: [{ ...data, subPath: 'pg' }] }, neverReady),
      restrictedSet('old', IDLE, { securityContext }),
      restrictedSet('gone', IDLE),
      distrolessSet('app'),
    );
    for (const pod of ['db-0', 'part-0', 'old-0', 'gone-0']) {
      await untilStarted(cluster, space.name, pod);
      await exec(pod, `umask 077; printf ${pod} > /data/name`);
    }
    await scale('old', 0);
    await cluster.delete('statefulset', 'gone', space.name);
    worker = newWorker();
  });
  after(async () => {
    for (const one of workers) one.dispose();
    await space.remove();
    await cluster.stop();
  });

  test('reads files only in the same cluster, and not in a read-only context', async () => {
    const volume = await open('data-db-0');
    assert.equal(await read(volume, '/name'), 'db-0');
    await assert.rejects(read({ ...volume, clusterId: 'other' }, '/name'), /server or user/);
    await assert.rejects(read(volume, '/name', newWorker({ readOnlyContexts: ['*'] })), /is read-only/);
  });

  test('asks before deleting a file, keeps it on Enter, and needs a name in a protected context', async () => {
    const volume = await open('data-db-0');
    await create(volume, '/lock', true);
    const files = () => Promise.resolve({ refresh: () => undefined } as never);
    const deps = { ...commandDeps(newWorker({ protectedContexts: ['*'] })), files };
    const node = { open: { volume, consent: 'always' }, path: '/lock', entry: { type: 'file', size: 3 } };
    for (const answers of [[], ['Download Instead'], ['Delete', 'wrong']]) {
      fake.reset(...answers);
      await assert.rejects(deleteFile(deps, node), { code: 'cancelled' });
      assert.deepEqual(fake.buttons, [['Download Instead', 'Delete']]);
    }
    assert.equal(await read(volume, '/lock'), 'new');
    fake.reset('Delete', 'data-db-0');
    await deleteFile(deps, node);
    await assert.rejects(read(volume, '/lock'), /doesn't exist/);
  });

  test('deletes on a full disk, but not across volumes', async () => {
    const { client } = worker;
    const claim = await open('data-db-0');
    const { usedBy } = await client.request(fileRequests.use, claim);
    assert.ok(usedBy);
    const [, volume] = await client.request(fileRequests.volumesOfPod, usedBy.pod);
    assert.ok(volume);
    await create(volume, '/conf', true);
    await exec('db-0', '! head -c 2000000 /dev/zero > "/data/nested/my scratch/big"');
    const change = { volume, allowsInUse: true };
    const content = Buffer.alloc(8 << 20);
    await assert.rejects(
      client.request(fileRequests.write, { ...change, path: '/conf', content, replaces: 'any' }),
      /No space left/,
    );
    await assert.rejects(
      client.request(fileRequests.remove, { ...change, volume: claim, path: '/nested' }),
      /another volume/,
    );
    await assert.rejects(create(claim, '/nested/my scratch/new', true), /another volume/);
    const localFolder = await mkdtemp(join(cluster.dir, 'download-'));
    const { localPath, skipped } = await client.request(fileRequests.download, {
      id: '',
      volume: claim,
      path: '/nested',
      localFolder,
    });
    assert.deepEqual([await readdir(localPath), skipped], [[], ['my scratch']]);
    await client.request(fileRequests.remove, { ...change, path: '/big' });
    assert.equal(await exec('db-0', 'cd /data/nested/my*; ls -A; cat conf'), 'conf\nnew');
  });

  test('a cut or cancelled transfer leaves no file and no process', async () => {
    await using proxy = await proxied(cluster);
    const behind = newWorker({ kubeconfig: [proxy.kubeconfig] });
    const volume = await testVolume(behind, space.name, 'data-db-0');
    await exec('db-0', 'mkdir /data/big; truncate -s 4G /data/big/file');
    const localFolder = await mkdtemp(join(cluster.dir, 'download-'));
    const localPath = `${localFolder}.upload`;
    await writeFile(localPath, '');
    await truncate(localPath, 256 << 20);
    const source = { type: 'entries', localPaths: [localPath] } as const;
    const base = { id: '', volume, localFolder, source, allowsInUse: true, replaced: [] };
    const transfers = [
      [fileRequests.download, '/big'],
      [fileRequests.download, '/big/file'],
      [fileRequests.upload, '/big'],
    ] as const;
    for (const [request, path] of transfers) {
      for (const code of ['unreachable', 'cancelled']) {
        const cancellation = new CancellationTokenSource();
        const subscription = behind.client.on(fileProgress, () => {
          subscription.dispose();
          if (code === 'cancelled') cancellation.cancel();
          else proxy.network.reset();
        });
        const params = { ...base, path };
        await assert.rejects(
          behind.client.request<typeof params, unknown>(request, params, cancellation.token),
          {
            code,
          },
        );
      }
    }
    const becomesReadOnly = newWorker();
    const subscription = becomesReadOnly.client.on(fileProgress, () => {
      subscription.dispose();
      becomesReadOnly.settings = { ...becomesReadOnly.settings, readOnlyContexts: ['*'] };
      void becomesReadOnly.client.configure();
    });
    const upload = { ...base, volume: await open('data-db-0'), path: '/big' };
    await assert.rejects(becomesReadOnly.client.request(fileRequests.upload, upload), /is read-only/);
    assert.deepEqual(await readdir(localFolder), []);
    await untilPasses(async () => assert.equal(await exec('db-0', 'ls -A /data/big'), 'file\n'));
    await untilPasses(async () =>
      assert.doesNotMatch(await exec('db-0', 'ps -o stat,comm'), /md5sum|dd|tar|^Z/m),
    );
  });

  test('uses a debug container if the image has no shell, and keeps a read-only mount read-only', async () => {
    await untilStarted(cluster, space.name, 'app-0');
    const volume = await open('data-app-0', 'Add');
    assert.equal(await read(volume, '/answer'), 'forty-two\n');
    await assert.rejects(create(volume, '/other', true), /No running container can write/);
  });

  test("reads and writes the host path of a DaemonSet's pod", async (t) => {
    // The level `restricted` forbids host paths.
    const agents = await testNamespace(cluster, 'agents');
    t.after(() => agents.remove());
    const hostPath = { path: `/var/log/${agents.name}`, type: 'DirectoryOrCreate' };
    const { spec } = restrictedSet('', IDLE, { securityContext: {}, volumes: [{ name: 'data', hostPath }] })
      .spec.template;
    await cluster.create(agents.name, workload('DaemonSet', 'agent', { podSpec: spec }));
    const readyPod = async () => (await cluster.list<Pod>('pods', agents.name)).find(isReady);
    const { name, uid } = (await eventually('the agent is ready', readyPod, 180_000)).metadata;
    const pod = {
      ...clusterRef(await worker.client.request(stateRequests.where)),
      namespace: agents.name,
      name,
      uid,
    };
    const [volume] = await worker.client.request(fileRequests.volumesOfPod, pod);
    assert.ok(volume);
    await create(await makeReachable(commandDeps(worker), volume), '/positions', true);
    assert.equal(
      await cluster.must(['exec', '-n', agents.name, name, '--', 'cat', '/data/positions']),
      'new',
    );
    assert.equal(await read(volume, '/positions'), 'new');
  });

  test('shows the same folder below a subPath during a repair, and only then counts it as unused', async () => {
    const volume = await open('data-part-0');
    assert.equal(await read(volume, '/name'), 'part-0');
    await assert.rejects(create(volume, '/fixed'), /Pod part-0 now uses/);
    await perform(worker, {
      type: 'repair',
      pod: { namespace: space.name, name: 'part-0' },
      container: 'main',
    });
    await create(volume, '/fixed');
    assert.equal(await read(await open('data-part-0'), '/pg/fixed'), 'new');
  });

  test("a temporary pod has no token, fsGroup or labels of its set, and yields to the set's pod", async () => {
    await untilGone('pod', 'old-0');
    const volume = await open('data-old-0', 'Start');
    assert.match(fake.texts('dialog').join(), /as user 70, and mounts data-old-0/);
    assert.equal(await read(volume, '/name'), 'old-0');
    await create(volume, '/note');
    const { metadata, spec } = (await helperPod()) ?? assert.fail('no pod');
    assert.equal(metadata.labels?.['app'], undefined);
    assert.equal(spec?.volumes?.length, 1);
    assert.deepEqual(
      [spec.securityContext?.fsGroup, spec.securityContext?.supplementalGroups],
      [undefined, [71]],
    );
    await scale('old', 1);
    await untilGone('pod', metadata.name);
    await untilStarted(cluster, space.name, 'old-0');
    assert.equal(await read(volume, '/note'), 'new');
  });

  test("asks for the user of a deleted set's claim, and doesn't continue on a re-created claim", async () => {
    await untilGone('pod', 'gone-0');
    await assert.rejects(open('data-gone-0', '0', 'Start'), /Temporary pod rejected: .*PodSecurity/);
    const volume = await open('data-gone-0', '999', 'Start');
    assert.equal(await read(volume, '/name'), 'gone-0');
    await worker.client.request(fileRequests.close, volume);
    assert.deepEqual(await cluster.list('jobs', space.name), []);
    await cluster.delete('persistentvolumeclaims', 'data-gone-0', space.name);
    await untilGone('persistentvolumeclaims', 'data-gone-0');
    await cluster.create(space.name, restrictedSet('gone', IDLE));
    await eventually('the new claim', () => cluster.get('persistentvolumeclaims', 'data-gone-0', space.name));
    await assert.rejects(create(volume, '/name', true), /Claim data-gone-0 no longer exists/);
  });
});
