import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { TestWorker } from '../../support/worker.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import type { RawObject } from '../../../src/kube/api/types.ts';
import { merged } from '../../../src/plans/model/mergePatch.ts';
import { recommended } from '../../../src/systems/images.ts';
import { applying } from './clientSupport.ts';
import { perform, planOf } from './commandSupport.ts';
import { written } from './deleteSupport.ts';
import { isReady, noClaims, ordered, Scenario, type Pod } from './scenarioSupport.ts';

after(async () => skip || (await realNodeCluster()).stop());

/** On a busy machine, starting a command can take longer than the default timeout of one second. */
const readinessProbe = { exec: { command: ['ls', '/dev/shm/ready'] }, periodSeconds: 2, timeoutSeconds: 20 };

test('a corrected manifest has one plan throughout a crash loop, and ends it', { skip }, async (t) => {
  const cluster = await realNodeCluster();
  await using here = await Scenario.start(cluster, 'crash-loop');
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
  t.after(() => worker.dispose());
  const running = (script: string) => {
    const manifest = here.manifest('db', {
      image: busybox.name,
      spec: { ...noClaims, ...ordered },
      pod: { nodeSelector: { 'kubernetes.io/hostname': 'real-1' }, terminationGracePeriodSeconds: 1 },
      container: { command: ['sh', '-c', script], readinessProbe },
    });
    return applying(here.namespace, written(manifest));
  };
  await perform(worker, running('sleep 3; exit 1'));
  const corrected = running('touch /dev/shm/ready; sleep 3600');
  const decisions = new Set<string>();
  const hasCrashedThreeTimes = async (): Promise<boolean> => {
    const pod = await here.get<Pod>('pod', 'db-0');
    const { restartCount = 0, state } = pod?.status?.containerStatuses?.[0] ?? {};
    const crashes = restartCount + (state?.running ? 0 : 1);
    if (crashes >= 2) decisions.add((await planOf(worker, corrected)).terms.join());
    return crashes >= 3;
  };
  await eventually('db-0 has crashed three times', hasCrashedThreeTimes, 120_000);
  const { extras, terms } = await perform(worker, corrected);
  assert.deepEqual([...decisions], [terms.join()]);
  assert.deepEqual(extras, [{ type: 'replacePods', names: ['db-0'] }]);
  await here.ready('db');
});

test('an idle container keeps its pod and its files beside a crashing database', { skip }, async (t) => {
  const cluster = await realNodeCluster();
  await using here = await Scenario.start(cluster, 'idle');
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
  t.after(() => worker.dispose());
  const applyWith = (flag: string) => {
    const containers = [
      { name: 'work', image: busybox.name, command: ['sleep', '9999'] },
      { name: 'mongodb', image: `mongo:${recommended('mongodb').tag}`, args: [flag], readinessProbe },
    ];
    const nodeSelector = { 'kubernetes.io/hostname': 'real-1' };
    const podSpec = { containers, nodeSelector, terminationGracePeriodSeconds: 1 };
    const set = workload('StatefulSet', 'db', { namespace: here.namespace, podSpec });
    return perform(worker, applying(here.namespace, written(set)));
  };
  const inWork = (...command: string[]) =>
    cluster.must(['-n', here.namespace, 'exec', 'db-0', '--container=work', '--', ...command]);
  await applyWith('--oops');
  await eventually(
    'MongoDB keeps crashing',
    async () => {
      const pod = await here.get<Pod>('pod', 'db-0');
      return pod?.status?.containerStatuses?.some(({ restartCount = 0 }) => restartCount >= 2);
    },
    120_000,
  );
  await inWork('touch', '/dev/shm/work');
  const { extras, risks } = await applyWith('--quiet');
  assert.deepEqual(extras, []);
  assert.match(risks.map(({ message }) => message).join(), /Unblock Rollout/);
  await inWork('ls', '/dev/shm/work');
});

/** Like RabbitMQ, a member that has run before gets ready only once its last peer runs. */
const MEMBER = `
trap exit TERM
while [ ! -e /net/outage ]; do
  [ $HOSTNAME = db-2 ] && date +%s > /net/now && mv /net/now /net/heartbeat
  if [ ! -e /net/$HOSTNAME ] || [ $(( $(date +%s) - $(cat /net/heartbeat || echo 0) )) -lt 4 ]; then
    touch /net/$HOSTNAME /dev/shm/ready
  fi
  sleep 1
done
rm -f /dev/shm/ready
exit 1`;

/** Returns three such members. The claim `net` stands in for the network. */
function members(here: Scenario, version: string) {
  const pod = {
    nodeSelector: { 'kubernetes.io/hostname': 'real-1' },
    terminationGracePeriodSeconds: 1,
    volumes: [{ name: 'net', persistentVolumeClaim: { claimName: 'net' } }],
  };
  const container = {
    image: busybox.name,
    env: [{ name: 'VERSION', value: version }],
    volumeMounts: [{ name: 'net', mountPath: '/net' }],
  };
  return {
    set: here.manifest('db', {
      replicas: 3,
      spec: { ...noClaims, ...ordered },
      pod,
      container: { ...container, command: ['sh', '-c', MEMBER], readinessProbe },
    }),
    network: here.object('v1', 'Pod', 'network', {
      spec: { ...pod, containers: [{ ...container, name: 'main', command: ['sleep', '3600'] }] },
    }),
  };
}

suite('a set that crashes during an outage recovers with it', { skip, concurrency: 4 }, () => {
  for (const type of ['restart', 'edit', 'apply', 'rollBack'] as const) {
    test(`after ${type}`, async (t) => {
      const cluster = await realNodeCluster();
      await using here = await Scenario.start(cluster, 'outage');
      const { namespace } = here;
      const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
      t.after(() => worker.dispose());
      const applyVersion = (version: string) => applying(namespace, written(members(here, version).set));
      const onNetwork = (...command: string[]) =>
        cluster.must(['-n', namespace, 'exec', 'network', '--', ...command]);

      const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
      const claim = here.object('v1', 'PersistentVolumeClaim', 'net', { spec });
      await cluster.create(namespace, claim, members(here, '1').network);
      // The first version has no pods, and only leaves a revision.
      await cluster.create(namespace, merged(members(here, '1').set, { spec: { replicas: 0 } }) as object);
      await perform(worker, applyVersion('2'));
      const set = await here.ready('db');
      await eventually('the network pod is ready', async () => isReady(await here.get('pod', 'network')));
      await onNetwork('touch', '/net/outage');
      const hasCrashedTwice = ({ status }: Pod): boolean => {
        const { restartCount = 0, state } = status?.containerStatuses?.[0] ?? {};
        return restartCount >= 2 || (restartCount === 1 && !state?.running);
      };
      await eventually(
        'all pods keep crashing',
        async () => (await here.pods('db')).every(hasCrashedTwice),
        120_000,
      );

      const base = (await here.set('db')) as RawObject;
      const edited = merged(base, { spec: { template: { metadata: { labels: { edited: 'true' } } } } });
      const operations = {
        restart: { type: 'restart', sets: [set] },
        edit: { type: 'edit', set, base, edited: edited as RawObject },
        apply: applyVersion('3'),
        rollBack: { type: 'rollBack', set },
      } as const;
      const { extras } = await perform(worker, operations[type]);
      await onNetwork('rm', '/net/outage');
      const hasRecovered = async (): Promise<boolean> => {
        const { status } = await here.set('db');
        return status?.updatedReplicas === 3 && status.readyReplicas === 3;
      };
      await eventually('all pods are updated and ready', hasRecovered, 180_000);
      assert.deepEqual(extras, [{ type: 'replacePods', names: ['db-0'] }]);
    });
  }
});
