import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { pause } from '../../../dev/cluster/realNode/images/pause/image.ts';
import { postgres } from '../../../dev/cluster/realNode/images/postgres/image.ts';
import { layout } from '../../../dev/cluster/realNode/layout.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { commands } from '../../../src/commands.ts';
import { fileRequests } from '../../../src/features/files/protocol.ts';
import { builtFile } from '../../support/built.ts';
import { selectedText, TestPage } from '../../support/page.ts';
import { computeContextValue } from '../../../src/host/command.ts';
import { usedPercent, type Fullness } from '../../../src/state/objects/usage.ts';
import type { WorkerSettings } from '../../../src/state/protocol.ts';
import { present } from '../../../src/views/text/present.ts';
import { rowCause } from '../../../src/views/rows/rowCause.ts';
import type { Row } from '../../../src/views/rows/rows.ts';
import type { WorkloadStatus } from '../../../src/views/status.worker.ts';
import { fake } from '../../support/fakeVscode.ts';
import { testVolume } from '../../support/testVolume.ts';
import { TestWorker } from '../../support/worker.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';

const { measureVolumes } = await import('../../../src/features/shell/measureVolumes.ui.ts');

// Fills small file systems on the real node. The set `bytes` has the df of BusyBox, and `inodes` has that of
// GNU.

const namespace = 'volume-usage';
const MOUNT = '/my data; $(true)';
const run = promisify(execFile);

const mount = { name: 'data', mountPath: MOUNT };
const withoutDf = {
  name: 'pause',
  image: pause.name,
  env: [{ name: 'PATH', value: '/empty' }],
  volumeMounts: [mount],
};
const busyBox = { name: 'main', image: postgres.name, command: ['sleep', '3600'], volumeMounts: [mount] };
const gnu = { ...busyBox, volumeMounts: [mount, { name: 'df', mountPath: '/usr/local/bin/df' }] };

function statefulSet(name: string, storageClassName: string, ...containers: readonly object[]): object {
  return workload('StatefulSet', name, {
    namespace,
    spec: {
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: {
            storageClassName,
            accessModes: ['ReadWriteOnce'],
            resources: { requests: { storage: '16Mi' } },
          },
        },
      ],
    },
    podSpec: {
      nodeSelector: { 'kubernetes.io/hostname': 'real-1' },
      terminationGracePeriodSeconds: 0,
      containers,
      volumes: [{ name: 'df', hostPath: { path: '/usr/bin/df' } }],
    },
  });
}

function localVolume(set: string, path: string, storage: string): object {
  const onNode = { key: 'kubernetes.io/hostname', operator: 'In', values: ['real-1'] };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `${namespace}-${set}` },
    spec: {
      storageClassName: '',
      accessModes: ['ReadWriteOnce'],
      capacity: { storage },
      claimRef: { namespace, name: `data-${set}-0` },
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onNode] }] } },
    },
  };
}

describe('how full volumes are', { skip }, () => {
  let cluster: Cluster;
  const workers: TestWorker[] = [];

  const exec = (set: string, ...command: readonly string[]): Promise<string> =>
    cluster.must(['exec', '-n', namespace, `${set}-0`, '-c', 'main', '--', ...command]);

  /** Runs a command in the node's mount namespace, whose mounts end with the node. */
  async function onNode(...command: readonly string[]): Promise<string> {
    const { stdout: pid } = await run('pgrep', [
      '-of',
      `^${join(layout(cluster.dir).folder, 'kubelet-binary')}`,
    ]);
    return (await run('nsenter', ['--mount', '--target', pid.trim(), ...command])).stdout;
  }

  /** Returns a kubeconfig for a user who may read sets and pods, and who has these further permissions. */
  async function user(name: string, ...rules: readonly object[]): Promise<string> {
    const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name, namespace } };
    const read = {
      apiGroups: ['', 'apps'],
      resources: ['pods', 'statefulsets', 'daemonsets'],
      verbs: ['get', 'list', 'watch'],
    };
    await cluster.apply(
      { ...rbac, kind: 'Role', rules: [read, ...rules] },
      { ...rbac, kind: 'RoleBinding', roleRef: { kind: 'Role', name }, subjects: [{ kind: 'User', name }] },
    );
    return cluster.user(name, [], namespace);
  }

  async function open(kubeconfig: string, settings: Partial<WorkerSettings> = {}): Promise<TestWorker> {
    const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace], ...settings });
    workers.push(worker);
    await worker.client.show('sets', true);
    return worker;
  }

  const rowOf = (worker: TestWorker, label: string, test: (row: Row) => boolean = () => true): Promise<Row> =>
    eventually(`the row ${label}`, async () =>
      (await worker.all('sets')).find((row) => present(row).label === label && test(row)),
    );

  async function fullnessOf(worker: TestWorker, set: string): Promise<Fullness> {
    const row = await rowOf(worker, `data-${set}-0`, (one) => 'fullness' in one);
    assert.ok(row.type === 'claim' && row.fullness);
    return row.fullness;
  }

  async function measure(worker: TestWorker, label: string): Promise<void> {
    const row = await rowOf(worker, label, (one) =>
      computeContextValue(commands, one, {}).includes('measureVolumes'),
    );
    fake.reset();
    await measureVolumes({ worker: worker.client }, { row });
  }

  async function assertAgreesWithDf(worker: TestWorker): Promise<void> {
    for (const set of ['bytes', 'inodes']) {
      const { bytes, inodes } = await fullnessOf(worker, set);
      const columns = '--output=size,used,avail,pcent,itotal,iused,iavail,ipcent';
      const [, line = ''] = (await onNode('df', '-B1', columns, `/run/${namespace}/${set}`)).split('\n');
      assert.deepEqual(
        [bytes, inodes].flatMap((one) => [one?.total, one?.used, one?.available, usedPercent(one)]),
        line.match(/\d+/g)?.map(Number),
      );
    }
  }

  async function assertWarns(worker: TestWorker): Promise<void> {
    const expected = {
      bytes: 'Volume 94% full: data-bytes-0',
      inodes: 'Volume uses 92% of its inodes: data-inodes-0',
    };
    for (const [set, summary] of Object.entries(expected)) {
      for (const label of [set, `${set}-0`]) {
        const row = await rowOf(worker, label, (one) => rowCause(one) !== undefined);
        const { code, command, object } = rowCause(row) ?? {};
        assert.deepEqual(
          [code, command, object?.name, present(row).icon, present(row).description.split(' · ')[0]],
          ['volume-full', 'growVolumes', `data-${set}-0`, 'warning', summary],
        );
      }
    }
  }

  function status(kubeconfig: string): { code: number | null; stderr: string; found: readonly string[] } {
    const script = builtFile('cli.js');
    const env = { ...process.env, KUBECONFIG: kubeconfig };
    const result = spawnSync(process.execPath, [script, 'status', '-n', namespace, '--format', 'json'], {
      env,
      encoding: 'utf8',
    });
    const found = result.stdout
      .split('\n')
      .filter(Boolean)
      .map((line) => {
        const { name, severity, cause } = JSON.parse(line) as WorkloadStatus;
        return [name, severity, cause?.code].join(' ').trim();
      });
    return { code: result.status, stderr: result.stderr, found };
  }

  const kubeletReports = (what: string, ...patterns: readonly RegExp[]): Promise<unknown> =>
    eventually(
      what,
      async () => {
        const summary = await cluster.must(['get', '--raw', '/api/v1/nodes/real-1/proxy/stats/summary']);
        return patterns.every((pattern) => pattern.test(summary)) || sleep(1_000, false as const);
      },
      60_000,
    );

  before(async () => {
    cluster = await realNodeCluster();
    for (const set of ['bytes', 'inodes']) {
      await onNode('mkdir', '-p', `/run/${namespace}/${set}`);
      await onNode(
        'mount',
        '-t',
        'tmpfs',
        '-o',
        'size=16m,nr_inodes=100',
        'tmpfs',
        `/run/${namespace}/${set}`,
      );
    }
    const folder = join(layout(cluster.dir).folder, namespace);
    await onNode('mkdir', '-p', folder);
    await cluster.apply(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
      localVolume('bytes', `/run/${namespace}/bytes`, '16Mi'),
      localVolume('inodes', `/run/${namespace}/inodes`, '16Mi'),
      localVolume('folder', folder, '1Pi'),
      statefulSet('bytes', '', withoutDf, busyBox),
      statefulSet('inodes', '', gnu),
      statefulSet('folder', '', busyBox),
      statefulSet('host-path', 'standard', withoutDf),
    );
    await eventually(
      'all pods are ready',
      async () => {
        const sets = await cluster.list<{ status: { readyReplicas?: number } }>('statefulsets', namespace);
        return sets.every((set) => set.status.readyReplicas === 1);
      },
      120_000,
    );
    assert.match(await exec('inodes', 'df', '--version'), /GNU coreutils/);
    assert.match(await exec('bytes', 'sh', '-c', 'df --help 2>&1 || true'), /BusyBox/);
    await kubeletReports('statistics of the volumes', /data-bytes-0/, /data-inodes-0/, /data-folder-0/);
  });

  after(async () => {
    for (const worker of workers) worker.dispose();
    await cluster.removeNamespace(namespace);
    for (const set of ['bytes', 'inodes', 'folder'])
      await cluster.delete('persistentvolumes', `${namespace}-${set}`);
    await cluster.stop();
  });

  test("shows empty volumes without a warning, and doesn't mistake the node's disk for a volume", async () => {
    const worker = await open(cluster.kubeconfig);
    await assertAgreesWithDf(worker);
    assert.equal((await fullnessOf(worker, 'folder')).isShared, true);
    assert.ok(!('fullness' in (await rowOf(worker, 'data-host-path-0'))));
    assert.deepEqual(
      (await worker.all('sets')).flatMap((row) => rowCause(row) ?? []),
      [],
    );
  });

  describe('after the volumes have filled up', () => {
    before(async () => {
      await exec('bytes', 'dd', 'if=/dev/zero', `of=${MOUNT}/big`, 'bs=1M', 'count=15');
      await exec('inodes', 'touch', ...Array.from({ length: 91 }, (_, i) => `${MOUNT}/${i}`));
      await kubeletReports('the new numbers', /"usedBytes": ?15728640\b/, /"inodesUsed": ?92\b/);
    });

    test("warns with the kubelet's statistics, which agree with df", async () => {
      const worker = await open(cluster.kubeconfig);
      await assertWarns(worker);
      await assertAgreesWithDf(worker);
      const pod = await rowOf(worker, 'bytes-0');
      assert.ok(pod.type === 'ordinal');
      await new TestPage(worker, pod.set, { selected: pod.name }).until((page) => {
        assert.match(
          selectedText(page),
          /Bound · 94% full · 16Mi.* \| 15Mi of 16Mi used \(94%\) · 2 of 100 inodes/,
        );
        assert.deepEqual(
          [page.members[0]?.volume?.percent, page.problem?.summary.slice(0, 15)],
          [94, 'Volume 94% full'],
        );
      });
    });

    test('reports full volumes in cli status', () => {
      const found = ['bytes warning volume-full', 'folder ok', 'host-path ok', 'inodes warning volume-full'];
      assert.deepEqual(status(cluster.kubeconfig), { code: 1, stderr: '', found });
    });

    test('runs the df of BusyBox and GNU on request, for a user without statistics', async () => {
      const worker = await open(
        await user(
          'developer',
          { apiGroups: [''], resources: ['persistentvolumeclaims'], verbs: ['list', 'watch'] },
          { apiGroups: [''], resources: ['pods/exec'], verbs: ['create'] },
        ),
      );
      await measure(worker, 'data-bytes-0');
      assert.deepEqual(fake.texts('warning'), [
        'Claim data-bytes-0: 15Mi of 16Mi used (94%) · 2 of 100 inodes used (2%)',
      ]);
      await measure(worker, 'inodes-0');
      await assertWarns(worker);
      await assertAgreesWithDf(worker);
      await measure(worker, 'folder-0');
      assert.equal((await fullnessOf(worker, 'folder')).isShared, true);
      await assert.rejects(measure(worker, 'host-path-0'), {
        message: "Can't measure data-host-path-0: Container pause has no df.",
      });
    });

    test("doesn't run df in a read-only context", async () => {
      const worker = await open(cluster.kubeconfig, { readOnlyContexts: ['*'] });
      await assert.rejects(measure(worker, 'bytes-0'), /is read-only/);
      assert.doesNotMatch(
        computeContextValue(commands, await rowOf(worker, 'bytes-0'), { readOnly: true }),
        /measureVolumes/,
      );
    });

    test('shows no usage and no error to a user who may read only pods and sets', async () => {
      const kubeconfig = await user('reader');
      const worker = await open(kubeconfig);
      await eventually('the denial', async () => {
        await worker.all('sets');
        return worker.log.includes('debug Volume statistics of real-1: not available');
      });
      assert.match(present(await rowOf(worker, 'bytes')).description, /^1\/1 ready · created [^·]+$/);
      const rows = await worker.all('sets');
      assert.doesNotMatch(
        JSON.stringify([rows, worker.state, worker.log]),
        /nodes\/proxy|fullness|fullVolume/,
      );
      assert.deepEqual(
        worker.log.filter((line) => line.startsWith('error')),
        [],
      );
      const found = ['bytes ok', 'folder ok', 'host-path ok', 'inodes ok'];
      assert.deepEqual(status(kubeconfig), { code: 0, stderr: '', found });
    });

    test('shows the freed space as soon as Delete Permanently has finished', async () => {
      const worker = await open(cluster.kubeconfig);
      assert.equal(usedPercent((await fullnessOf(worker, 'bytes')).bytes), 94);
      const volume = await testVolume(worker, namespace, 'data-bytes-0');
      await worker.client.request(fileRequests.remove, { volume, path: '/big', allowsInUse: true });
      assert.equal(usedPercent((await fullnessOf(worker, 'bytes')).bytes), 0);
    });
  });
});
