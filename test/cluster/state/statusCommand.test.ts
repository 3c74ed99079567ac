import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startCluster } from '../../../dev/cluster/cluster.ts';
import { delays } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { present } from '../../../src/views/text/present.ts';
import { rowCause } from '../../../src/views/rows/rowCause.ts';
import { cliStatus, statuses, testCauses } from '../../support/causeCases.ts';
import { TestWorker } from '../../support/worker.ts';

// Runs `cli status` as a process. The cases add nodes, so they have their own cluster.

const cluster = await startCluster({ isLean: true });
after(() => cluster.stop());
const { kubeconfig } = cluster;

function set(kind: string, name: string, pod: object, spec: object = {}): object {
  const annotations = { [delays.ready]: '4s' };
  const template = { metadata: { labels: { name }, annotations }, spec: pod };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, namespace: 'default' },
    spec: { selector: { matchLabels: { name } }, template, ...spec },
  };
}

const healthy = (image: string): readonly object[] => {
  const pod = { containers: [{ name: 'main', image }] };
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  };
  return [
    set('StatefulSet', 'db', pod, { replicas: 2, volumeClaimTemplates: [claim] }),
    set('DaemonSet', 'agent', pod),
  ];
};

test('sets never show a problem while they start, are updated, or a node joins', async (t) => {
  const worker = new TestWorker({ kubeconfig: [kubeconfig] });
  t.after(() => worker.dispose());
  await worker.client.show('sets', true);
  const problems = new Set<string>();
  const settle = (nodes: number): Promise<unknown> =>
    eventually(
      `all is ready on ${nodes} nodes`,
      async () => {
        const top = await worker.children('sets');
        const sets = top[0]?.type === 'namespace' ? await worker.children('sets', top[0].key) : top;
        const members = await Promise.all(sets.map(({ key }) => worker.children('sets', key)));
        for (const row of [...sets, ...members.flat()])
          if (rowCause(row)) problems.add(present(row).description);
        const remark = '(created|changed) [^·,]+';
        const settled = new RegExp(
          `^${nodes}/${nodes} ready · ${remark} · 2 excluded,2/2 ready · ${remark}$`,
        );
        return settled.test(sets.map((row) => present(row).description).join());
      },
      60_000,
    );
  await cluster.apply(...healthy('app:1'));
  await settle(2);
  await cluster.apply(...healthy('app:2'));
  const [during] = await Promise.all([
    statuses(kubeconfig, '-n', 'default'),
    cluster.addNode('joining').then(() => settle(3)),
  ]);
  assert.deepEqual([...problems], []);
  assert.deepEqual(
    during.filter(({ severity }) => severity === 'warning' || severity === 'error'),
    [],
  );
  await cluster.removeNode('joining');
  await settle(2);
});

test('prints each healthy set and its excluded nodes, and exits with 0', async () => {
  const result = await cliStatus(kubeconfig);
  assert.deepEqual(
    { ...result, stdout: result.stdout.replaceAll(/\dm ago/g, 'just now') },
    {
      code: 0,
      stdout: [
        'ok          DaemonSet default/agent  2/2 ready  changed just now  Taint dedicated excludes 1 node',
        '            Taint dedicated=database:NoSchedule not tolerated: database-1. Taint node-role.kubernetes.io/control-plane:NoSchedule not tolerated: control-plane-1.',
        '            Next step: If the DaemonSet should run there, add a toleration to the pod template.',
        'ok          StatefulSet default/db  2/2 ready  changed just now\n',
      ].join('\n'),
      stderr: '',
    },
  );
});

test('a user who may read only pods and sets gets the cause, and learns what couldn’t be read', async () => {
  const resources = '--resource=pods,statefulsets,daemonsets';
  await cluster.must(['create', 'role', 'reader', '--verb=get,list,watch', resources]);
  await cluster.must(['create', 'rolebinding', 'reader', '--role=reader', '--user=reader']);
  await cluster.apply(
    set('StatefulSet', 'big', {
      containers: [{ name: 'main', image: 'app:1', resources: { requests: { cpu: '100' } } }],
    }),
  );
  await cluster.must(['wait', '--for=create', '--for=condition=PodScheduled=false', 'pod/big-0']);
  const { code, stdout, stderr } = await cliStatus(await cluster.user('reader', [], 'default'));
  assert.deepEqual({ code, stderr }, { code: 1, stderr: '' });
  assert.match(
    stdout,
    /^error +StatefulSet default\/big {2}0\/1 ready {2}Insufficient cpu on 1 of 4 nodes\n +big-0: 0\/4 nodes .*\n +Nodes couldn't be read.*\n +Couldn't read:\n +events: No permission.*\n +Next step: Lower/m,
  );
  assert.match(stdout, /^ok +StatefulSet default\/db/m);
});

test("exits with 2 if the sets can't be read", async () => {
  const { code, stdout, stderr } = await cliStatus(await cluster.user('nobody'));
  assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
  assert.match(stderr, /statefulsets|daemonsets/i);
});

test("exits with 2 if the namespace doesn't exist, or if pods can't be read", async () => {
  assert.deepEqual(await cliStatus(kubeconfig, '-n', 'typo'), {
    code: 2,
    stdout: '',
    stderr: "Namespace typo doesn't exist.\n",
  });
  await cluster.must(['create', 'role', 'sets', '--verb=list,watch', '--resource=statefulsets,daemonsets']);
  await cluster.must(['create', 'rolebinding', 'sets', '--role=sets', '--user=sets']);
  const { code, stderr } = await cliStatus(await cluster.user('sets', [], 'default'));
  assert.equal(code, 2);
  assert.match(stderr, /pods/i);
});

testCauses(cluster, 'simulated', 120_000);
