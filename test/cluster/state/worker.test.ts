import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, before, describe, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { forwardRequests } from '../../../src/features/forward/protocol.ts';
import type { Row, OrdinalRow, StatefulSetRow } from '../../../src/views/rows/rows.ts';
import { sharedCluster, testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { echoServer } from '../../support/echo.ts';
import { TestWorker } from '../../support/worker.ts';
import { proxied } from '../../support/proxiedCluster.ts';
import { rounds } from '../../support/seed.ts';
import { perform } from '../operations/commandSupport.ts';

// Tests the real worker thread.

const statefulSet = (name: string, replicas: number): object =>
  workload('StatefulSet', name, {
    spec: {
      replicas,
      serviceName: name,
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
        },
      ],
    },
    podSpec: { containers: [{ name: 'main', image: 'web:1', ports: [{ containerPort: 8080 }] }] },
  });

const daemonSet = (name: string): object =>
  workload('DaemonSet', name, {
    podSpec: { containers: [{ name: 'main', image: 'agent:1' }] },
  });

interface Listed {
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly uid: string };
  readonly status?: { readonly phase?: string };
}

describe('the worker on a real control plane', { concurrency: 5 }, () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await sharedCluster();
  });
  after(() => cluster.stop());

  async function live(worker: TestWorker): Promise<void> {
    await worker.client.show('sets', true);
    await worker.client.show('nodes', true);
    await eventually('live', () => worker.state?.watch.type === 'live');
  }

  /** Returns the pods, claims and nodes that the server lists. All of them must have rows. */
  async function listed(namespace: string): Promise<{ pods: string[]; claims: string[]; nodes: string[] }> {
    const [pods, claims, nodes] = await Promise.all([
      cluster.list<Listed>('pods', namespace),
      cluster.list<Listed>('pvc', namespace),
      cluster.list<Listed>('nodes'),
    ]);
    return {
      pods: pods.map(({ metadata: m }) => `${m.namespace}/${m.name}/${m.uid}`).sort(),
      claims: claims.map(({ metadata: m, status }) => `${m.namespace}/${m.name}/${status?.phase}`).sort(),
      nodes: nodes.map(({ metadata: m }) => m.name).sort(),
    };
  }

  async function shown(worker: TestWorker): Promise<{ pods: string[]; claims: string[]; nodes: string[] }> {
    const sets = await worker.all('sets');
    const nodes = await worker.children('nodes');
    const pods = sets.flatMap((row) =>
      (row.type === 'ordinal' || row.type === 'nodeMember') && row.pod ? [row.pod.ref] : [],
    );
    return {
      pods: pods.map((ref) => `${ref.namespace}/${ref.name}/${ref.uid}`).sort(),
      claims: sets
        .flatMap((row) =>
          row.type === 'claim' && row.phase !== 'Missing'
            ? [`${row.namespace}/${row.name}/${row.phase}`]
            : [],
        )
        .sort(),
      nodes: nodes.flatMap((row) => (row.type === 'node' ? [row.name] : [])).sort(),
    };
  }

  test('sends only changed rows', async () => {
    await using namespace = await testNamespace(cluster, 'push');
    await cluster.create(namespace.name, statefulSet('quiet', 2), statefulSet('web', 2));
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
    try {
      await live(worker);
      await eventually('both sets are ready', async () => {
        const rows = await worker.all('sets');
        const count = (is: (row: Row) => boolean): number => rows.filter(is).length;
        return (
          count((row) => row.type === 'statefulset' && row.ready === 2) === 2 &&
          count((row) => row.type === 'ordinal' && row.state === 'ready') === 4 &&
          count((row) => row.type === 'claim' && row.phase === 'Bound') === 4
        );
      });
      const rows = await worker.all('sets');
      const web = rows.find(
        (row): row is StatefulSetRow => row.type === 'statefulset' && row.set.name === 'web',
      );
      const quiet = rows.filter((row) => row.type !== 'namespace' && JSON.stringify(row).includes('quiet'));
      const scale = async (replicas: number): Promise<void> => {
        const earlier = worker.changes.length;
        await cluster.patch('statefulset', 'web', namespace.name, { spec: { replicas } });
        await eventually('the change', () =>
          worker.changes.slice(earlier).some((c) => c.changes.some((x) => x.key === web?.key)),
        );
        await eventually('settled', async () => {
          const row = (await worker.all('sets')).find((r) => r.key === web?.key) as StatefulSetRow;
          return row.ready === replicas && row.replicas === replicas;
        });
      };
      // Changes arrive in order, so those from the creation of the sets have arrived after this.
      await scale(3);
      worker.changes.length = 0;
      for (const replicas of [2, 4]) await scale(replicas);
      const keys = new Set(worker.changes.flatMap((c) => c.changes.map((x) => x.key)));
      for (const row of quiet) assert.ok(!keys.has(row.key), `${row.key} didn't change`);
    } finally {
      worker.dispose();
    }
  });

  test('works with permissions for one namespace, and shows a row for each missing permission', async () => {
    await using namespace = await testNamespace(cluster, 'own');
    await using other = await testNamespace(cluster, 'foreign');
    await cluster.create(namespace.name, statefulSet('web', 2), daemonSet('agent'));
    await cluster.create(other.name, statefulSet('hidden', 1));
    const rules = [
      { apiGroups: ['apps'], resources: ['statefulsets', 'daemonsets'], verbs: ['get', 'list', 'watch'] },
      { apiGroups: [''], resources: ['pods'], verbs: ['get', 'list', 'watch', 'delete'] },
    ];
    await cluster.create(
      namespace.name,
      { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'Role', metadata: { name: 'limited' }, rules },
      {
        apiVersion: 'rbac.authorization.k8s.io/v1',
        kind: 'RoleBinding',
        metadata: { name: 'limited' },
        roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'limited' },
        subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'limited' }],
      },
    );
    const kubeconfig = await cluster.user('limited', [], namespace.name);
    const worker = new TestWorker({ kubeconfig: [kubeconfig] });
    try {
      await live(worker);
      assert.deepEqual(worker.state?.namespaces, [namespace.name]);
      await eventually(
        'the pods are ready, and nodes with a pod have a row',
        async () => {
          const rows = await worker.all('sets');
          const ready = rows.filter((row) => row.type === 'ordinal' && row.state === 'ready');
          return ready.length === 2 && rows.some((row) => row.type === 'nodeMember');
        },
        60_000,
      );
      // The session is live before the server has answered the requests for nodes and claims.
      const problem = await eventually("a row explains that nodes can't be listed", async () =>
        (await worker.children('nodes')).find((row) => row.type === 'problem'),
      );
      assert.equal(problem.error.code, 'forbidden');
      await eventually("a row explains that claims can't be listed", async () =>
        (await worker.all('sets')).some(
          (row) => row.type === 'problem' && row.what === 'persistentvolumeclaims',
        ),
      );
      const rows = await worker.all('sets');
      assert.ok(!JSON.stringify(rows).includes('hidden'));
      const row = rows.find((row): row is OrdinalRow => row.type === 'ordinal');
      await assert.rejects(
        worker.client.request(forwardRequests.startForward, {
          identity: {
            context: row?.set.context ?? '',
            namespace: namespace.name,
            member: { type: 'ordinal', set: 'web', ordinal: 0 },
            remotePort: 8080,
          },
          localPort: 0,
        }),
        { code: 'forbidden', message: /pods\/portforward/ },
      );
    } finally {
      worker.dispose();
    }
  });

  test("doesn't delete a pod that was re-created while its menu was open", async () => {
    await using namespace = await testNamespace(cluster, 'menu');
    await cluster.create(namespace.name, statefulSet('web', 1));
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
    try {
      await live(worker);
      const ready = async (): Promise<OrdinalRow | undefined> =>
        (await worker.all('sets')).find(
          (row): row is OrdinalRow => row.type === 'ordinal' && row.state === 'ready',
        );
      const before = await eventually('ready', ready);
      await cluster.must(['-n', namespace.name, 'delete', 'pod', 'web-0']);
      const after = await eventually('the pod is re-created', async () => {
        const row = await ready();
        return row?.pod?.ref.uid === before.pod?.ref.uid ? undefined : row;
      });
      assert.ok(before.pod && after.pod);
      await assert.rejects(perform(worker, { type: 'deletePods', pods: [before.pod.ref] }), {
        code: 'conflict',
      });
      const kept = (await cluster.list('pods', namespace.name)).map(({ metadata }) => [
        metadata.uid,
        metadata.deletionTimestamp,
      ]);
      assert.deepEqual(kept, [[after.pod.ref.uid, undefined]]);
      assert.ok(after.recreatedIn !== undefined && after.recreatedIn > 0);
    } finally {
      worker.dispose();
    }
  });

  test('restarts a crashed worker, and restores its views and port forwards', async () => {
    await using namespace = await testNamespace(cluster, 'death');
    await cluster.create(namespace.name, statefulSet('web', 1));
    const echo = await echoServer();
    await cluster.mapPort({ namespace: namespace.name, port: 8080, targetPort: echo.port });
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
    try {
      await live(worker);
      const row = await eventually('ready', async () =>
        (await worker.all('sets')).find(
          (row): row is OrdinalRow => row.type === 'ordinal' && row.state === 'ready',
        ),
      );
      const start = {
        identity: {
          context: row.set.context,
          namespace: namespace.name,
          member: { type: 'ordinal', set: 'web', ordinal: 0 },
          remotePort: 8080,
        },
        localPort: 0,
      } as const;
      const { localPort } = await worker.forwards.start(start);
      const restarted = new Promise<{ forwards: number }>((resolve) => worker.forwards.onDidRestore(resolve));
      worker.thread?.terminate();
      assert.equal((await restarted).forwards, 1);
      assert.equal(
        await eventually('the forward', () => ask(localPort, 'again').catch(() => undefined)),
        'again',
      );
      await eventually('rows', async () => (await worker.all('sets')).some((row) => row.type === 'ordinal'));
    } finally {
      worker.dispose();
      await echo.close();
    }
  });

  test('shows stale rows while the API server is down, and misses no changes afterwards', async () => {
    await using namespace = await testNamespace(cluster, 'outage');
    await cluster.create(namespace.name, statefulSet('web', 3), daemonSet('agent'));
    const echo = await echoServer();
    await cluster.mapPort({ namespace: namespace.name, port: 8080, targetPort: echo.port });
    await using proxy = await proxied(cluster);
    const worker = new TestWorker({ kubeconfig: [proxy.kubeconfig], namespaces: [namespace.name] });
    try {
      await live(worker);
      const row = await eventually('web-0', async () =>
        (await worker.all('sets')).find(
          (row): row is OrdinalRow => row.type === 'ordinal' && row.name === 'web-0' && row.state === 'ready',
        ),
      );
      const { context, namespace: ns, name } = row.set;
      const { id, localPort: port } = await worker.forwards.start({
        identity: {
          context,
          namespace: ns,
          member: { type: 'ordinal', set: name, ordinal: 0 },
          remotePort: 8080,
        },
        localPort: 0,
      });
      assert.equal(await ask(port, 'before'), 'before');
      await assert.rejects(
        worker.client.request(forwardRequests.connectionString, { id, address: `localhost:${port}` }),
        { message: /No connection string is available for this kind of port/, remedy: /Copy Address/ },
      );

      proxy.disconnect();
      const outage = await eventually('the view shows the outage', () => {
        const state = worker.state?.watch;
        return state?.type === 'retrying' && state.why.code === 'unreachable' ? state : undefined;
      });
      assert.match(outage.why.message, /127\.0\.0\.1/);
      const stale = await worker.children('sets');
      assert.ok(stale.length > 0, 'stale rows remain');
      await cluster.patch('statefulset', 'web', namespace.name, { spec: { replicas: 5 } });
      await cluster.delete('pod', 'web-1', namespace.name);
      await delay(rounds(0, 20_000));
      await proxy.network.listen();
      await eventually('live again', () => worker.state?.watch.type === 'live', 60_000);
      await eventually(
        'the rows match the server',
        async () => {
          const [ours, theirs] = [await shown(worker), await listed(namespace.name)];
          return JSON.stringify(ours) === JSON.stringify(theirs) && ours.pods.length > 0;
        },
        60_000,
      ).catch(async () => assert.deepEqual(await shown(worker), await listed(namespace.name)));
      assert.equal(await ask(port, 'after'), 'after', 'the same port forward works again');
    } finally {
      worker.dispose();
      await echo.close();
    }
  });
});

function ask(port: number, text: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(text));
    const fail = (why: string) => (): void => void socket.destroy(new Error(why));
    socket.setTimeout(30_000, fail('No answer'));
    let got = '';
    socket.on('data', (chunk) => {
      got += chunk.toString();
      if (got.length < text.length) return;
      resolve(got);
      socket.destroy();
    });
    socket.on('error', reject);
    socket.on('end', fail(`Ended after ${JSON.stringify(got)}`));
  });
}
