import assert from 'node:assert/strict';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test, type TestContext } from 'node:test';
import { type Cluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { redis } from '../../../dev/cluster/realNode/images/redis/image.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { dialogText } from '../../../src/plans/dialog/dialogText.ts';
import { isDangerous } from '../../../src/plans/dialog/outcomes.ts';
import { untilStarted } from '../../support/testVolume.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { applying } from './clientSupport.ts';
import { perform, planOf } from './commandSupport.ts';
import { written } from './deleteSupport.ts';
import { colleague } from './databaseSupport.ts';

describe('following a warning about data, on a real node', { skip, concurrency: true }, () => {
  let cluster: Cluster;
  before(async () => void (cluster = await realNodeCluster()));
  after(() => cluster.stop());

  async function start(t: TestContext, claimSpec: (namespace: string) => object = () => ({})) {
    const space = await testNamespace(cluster, 'met');
    const { name: namespace } = space;
    t.after(() => space.remove());
    const { worker } = colleague(t, cluster, namespace);
    const spec = {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '1Mi' } },
      ...claimSpec(namespace),
    };
    const operation = (replicas: number, container: object) => {
      const containers = [
        { name: 'main', volumeMounts: [{ name: 'data', mountPath: '/data' }], ...container },
      ];
      const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec }];
      const set = workload('StatefulSet', 'db', {
        namespace,
        spec: { replicas, volumeClaimTemplates },
        podSpec: { containers },
      });
      return applying(namespace, written(set));
    };
    const exec = (pod: string, ...command: string[]) =>
      cluster.must(['exec', '-n', namespace, pod, '--', ...command]);
    return { namespace, worker, operation, exec };
  }

  test('Redis keeps its keys when appendonly is turned on', async (t) => {
    const { namespace, worker, operation, exec } = await start(t);
    const ask = (command: string) => exec('db-0', 'redis-cli', ...command.split(' '));
    await perform(worker, operation(1, { image: redis.name }));
    await untilStarted(cluster, namespace, 'db-0');
    await eventually('Redis', async () =>
      (await cluster.must(['logs', '-n', namespace, 'db-0'])).includes('Ready to accept'),
    );
    await ask('SET cart 1');

    const change = operation(1, { image: redis.name, args: ['--appendonly', 'yes'] });
    const plan = await planOf(worker, change);
    assert.ok(isDangerous(plan));
    const advice = /run "(.*?)" in each pod, and wait until "(.*?)" shows 0 for (\w+) and (\w+)/.exec(
      dialogText(plan).join(' '),
    );
    const [, command = '', query = '', ...fields] = advice ?? assert.fail(dialogText(plan).join('\n'));
    await ask(command);
    await eventually('the rewrite', async () => {
      const answer = await ask(query);
      return fields.every((field) => answer.includes(`${field}:0`));
    });
    await perform(worker, change);
    await untilPasses(async () => {
      assert.match(
        await cluster.must(['logs', '-n', namespace, 'db-0']),
        /DB loaded from append only file[^]*Ready to accept/,
      );
    }, 90_000);
    assert.equal(await ask('GET cart'), '1\n');
  });

  test('three members get their own Released volumes back', async (t) => {
    const { namespace, worker, operation, exec } = await start(t, (storageClassName) => ({
      storageClassName,
    }));
    const ordinals = [0, 1, 2];
    for (const disk of ['a', 'b', 'c']) {
      const hostPath = { path: await mkdtemp(join(cluster.dir, 'member-')) };
      const spec = {
        accessModes: ['ReadWriteOnce'],
        storageClassName: namespace,
        capacity: { storage: '1Mi' },
        hostPath,
      };
      await cluster.create('', {
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata: { name: `${namespace}-${disk}` },
        spec,
      });
    }
    const command = ['sh', '-c', 'echo $HOSTNAME >> /data/starts; trap exit TERM; sleep 86400 & wait'];
    const install = operation(3, { image: busybox.name, command });
    const assertStarts = async (count: number) => {
      for (const pod of ordinals.map((ordinal) => `db-${ordinal}`)) {
        await untilStarted(cluster, namespace, pod);
        await untilPasses(async () =>
          assert.equal(await exec(pod, 'cat', '/data/starts'), `${pod}\n`.repeat(count)),
        );
      }
    };
    await perform(worker, install);
    await assertStarts(1);
    await cluster.must([
      'delete',
      '-n',
      namespace,
      'sts/db',
      ...ordinals.map((ordinal) => `pvc/data-db-${ordinal}`),
    ]);

    const text = await eventually('three Released volumes', async () => {
      const { risks } = await planOf(worker, install);
      return risks.find((risk) => risk.code === 'earlier-volume' && risk.volumes.length === 3)?.message;
    });
    assert.match(text, /remove only the uid from the claimRef/);
    assert.doesNotMatch(dialogText(await planOf(worker, install)).join(' '), /remove its claimRef/);
    for (const volume of text.match(new RegExp(`${namespace}-[abc]`, 'g')) ?? [])
      await cluster.patch('persistentvolume', volume, undefined, { spec: { claimRef: { uid: null } } });
    assert.match(
      dialogText(await planOf(worker, install)).join(' '),
      /The existing data in data-db-0 to data-db-2 is used/,
    );
    await perform(worker, install);
    await assertStarts(2);
  });
});
