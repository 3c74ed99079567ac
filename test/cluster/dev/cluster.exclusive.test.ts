import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { exclusiveCluster, testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { delays, held, released, unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { freePorts } from '../../../dev/cluster/processes.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';

interface Pod {
  readonly metadata: { readonly uid: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeName?: string };
  readonly status: { readonly phase: string };
}

function statefulSet(
  namespace: string,
  options: { annotations?: object; labels?: object; replicas?: number } = {},
): object {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  return workload('StatefulSet', 'web', {
    namespace,
    spec: {
      serviceName: 'web',
      replicas: options.replicas ?? 2,
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    },
    podLabels: options.labels,
    podAnnotations: options.annotations ?? {},
    podSpec: { containers: [{ name: 'web', image: 'web:1', ports: [{ containerPort: 8080 }] }] },
  });
}

describe('the test cluster', { concurrency: false }, () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await exclusiveCluster();
  });
  after(() => cluster.stop());

  const ready = (namespace: string, replicas = 2): Promise<string> =>
    cluster.must([
      '-n',
      namespace,
      'wait',
      `--for=jsonpath={.status.readyReplicas}=${replicas}`,
      'sts/web',
      '--timeout=60s',
    ]);

  /** Runs `kubectl port-forward` to a pod. Resolves with the local port once kubectl accepts connections. */
  async function forward(
    namespace: string,
    pod: string,
    port: number,
  ): Promise<{ local: number; output: () => string; end: () => void }> {
    const [local = 0] = await freePorts(1);
    const child = spawn(cluster.kubectlPath, [
      '--kubeconfig',
      cluster.kubeconfig,
      '-n',
      namespace,
      'port-forward',
      pod,
      `${local}:${port}`,
    ]);
    let output = '';
    child.stdout.on('data', (data: Buffer) => (output += data.toString()));
    child.stderr.on('data', (data: Buffer) => (output += data.toString()));
    await eventually('port-forward to listen', () => output.includes('Forwarding'), 30_000);
    return {
      local,
      output: () => output,
      end: () => void child.kill(),
    };
  }

  /** Sends a line, and returns everything that the other side sends before it closes the connection. */
  async function ask(port: number, text: string): Promise<string> {
    const socket = connect(port, '127.0.0.1');
    socket.write(text);
    let answer = '';
    socket.on('data', (data: Buffer) => (answer += data.toString()));
    socket.on('error', () => undefined);
    await Promise.race([once(socket, 'close'), eventually('an answer', () => answer.includes('\n'), 30_000)]);
    socket.destroy();
    return answer;
  }

  test('has a node of each kind, including a cordoned one with its taint', async () => {
    const list = JSON.parse(await cluster.must(['get', 'nodes', '-o', 'json'])) as {
      items: { metadata: { name: string }; spec: { taints?: { key: string }[] } }[];
    };
    const taints = Object.fromEntries(
      list.items.map((n) => [n.metadata.name, n.spec.taints?.map((t) => t.key) ?? []]),
    );
    assert.deepEqual(taints, {
      'control-plane-1': ['node-role.kubernetes.io/control-plane'],
      'cordoned-1': ['node.kubernetes.io/unschedulable'],
      'database-1': ['dedicated'],
      'worker-1': [],
    });
  });

  test('provisions the volumes of a StatefulSet, and re-creates a deleted pod', async () => {
    await using space = await testNamespace(cluster, 'sts');
    await cluster.apply(statefulSet(space.name, { annotations: { [delays.terminate]: '1h' } }));
    await ready(space.name);
    const claims = await cluster.must([
      '-n',
      space.name,
      'get',
      'pvc',
      '-o',
      'jsonpath={.items[*].status.phase}',
    ]);
    assert.equal(claims, 'Bound Bound');
    const before = await cluster.get<Pod>('pod', 'web-0', space.name);
    await cluster.must(['-n', space.name, 'delete', 'pod', 'web-0', '--wait=false']);
    const dying = await cluster.get<Pod>('pod', 'web-0', space.name);
    assert.ok(dying?.metadata.deletionTimestamp, 'the pod is terminating');
    await cluster.patch('pod', 'web-0', space.name, {
      metadata: { annotations: { [delays.terminate]: '0s' } },
    });
    await eventually(
      'web-0 to be re-created',
      async () => {
        const now = await cluster.get<Pod>('pod', 'web-0', space.name);
        return (
          now !== undefined && now.metadata.uid !== before?.metadata.uid && now.status.phase === 'Running'
        );
      },
      20_000,
    );
  });

  test("doesn't delete the unscheduled successor of a deleted pod", async () => {
    await using space = await testNamespace(cluster, 'successor');
    const create = (name: string, spec: object) =>
      cluster.create(space.name, {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, annotations: { [delays.terminate]: '2s' } },
        spec: { containers: [{ name: 'web', image: 'web:1' }], ...spec },
      });
    // It takes many pods for one of them to lose the race in KWOK.
    const names = Array.from({ length: 50 }, (_, index) => `web-${index}`);
    const scheduled = { nodeName: 'worker-1', terminationGracePeriodSeconds: 0 };
    await Promise.all(names.map((name) => create(name, scheduled)));
    // If a patch of the status meets the deletion, the API server itself can delete the successor.
    await eventually('KWOK has started all pods', async () => {
      const pods = await cluster.list<Pod>('pods', space.name);
      return pods.every(({ status }) => status.phase === 'Running');
    });
    // KWOK can miss a pod's removal if that arrives right after the pod's last update.
    await cluster.pause('kwok');
    try {
      for (const name of names) {
        await cluster.delete('pod', name, space.name);
        await create(name, { schedulerName: 'none' });
      }
    } finally {
      await cluster.resume('kwok');
    }
    await create('last', { nodeName: 'worker-1' });
    await cluster.delete('pod', 'last', space.name);
    await eventually(
      'earlier deletions are due',
      async () => !(await cluster.get('pod', 'last', space.name)),
    );
    assert.equal((await cluster.list('pods', space.name)).length, names.length);
  });

  test("doesn't change the permissions of a folder that a user's volume refers to", async (t) => {
    const path = await mkdtemp(join(tmpdir(), 'kube-sets-private-'));
    t.after(() => rm(path, { recursive: true }));
    const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path } };
    await cluster.apply({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'private' }, spec });
    await cluster.must(['delete', 'persistentvolume', 'private']);
    assert.equal((await stat(path)).mode & 0o777, 0o700);
  });

  test("simulates pods that start slowly or aren't ready", async () => {
    await using space = await testNamespace(cluster, 'slow');
    await cluster.apply(statefulSet(space.name, { annotations: held, replicas: 1 }));
    const reason = '{.status.containerStatuses[0].state.waiting.reason}';
    await cluster.must(['-n', space.name, 'wait', '--for=create', 'pod/web-0', '--timeout=20s']);
    await cluster.must([
      '-n',
      space.name,
      'wait',
      `--for=jsonpath=${reason}=ContainerCreating`,
      'pod/web-0',
      '--timeout=60s',
    ]);
    await cluster.patch('pod', 'web-0', space.name, released);
    await ready(space.name, 1);
    await cluster.must(['-n', space.name, 'label', 'pod', 'web-0', `${unreadyLabel}=true`]);
    await cluster.must([
      '-n',
      space.name,
      'wait',
      '--for=condition=Ready=false',
      'pod/web-0',
      '--timeout=20s',
    ]);
    await cluster.must(['-n', space.name, 'label', 'pod', 'web-0', `${unreadyLabel}-`]);
    await ready(space.name, 1);
  });

  test('forwards ports to a local server, and reports an error if nothing listens', async () => {
    await using space = await testNamespace(cluster, 'pf');
    await cluster.apply(statefulSet(space.name));
    await ready(space.name);
    const server = createServer((socket) =>
      socket.on('data', (data) => socket.end(`heard ${data.toString()}\n`)),
    );
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const targetPort = (server.address() as AddressInfo).port;
    await cluster.mapPort({ namespace: space.name, port: 8080, targetPort });
    const mapped = await forward(space.name, 'pod/web-0', 8080);
    assert.equal(await ask(mapped.local, 'hello'), 'heard hello\n');
    mapped.end();

    const nothing = await forward(space.name, 'pod/web-0', 9999);
    assert.equal(await ask(nothing.local, 'anybody?'), '');
    await eventually('the error', () => /forward.*port 9999/.test(nothing.output()), 20_000);
    nothing.end();
    server.close();
  });

  test("serves a local file as a pod's log, and runs `kubectl exec` on this machine", async () => {
    await using space = await testNamespace(cluster, 'logs');
    await cluster.apply(statefulSet(space.name, { replicas: 1 }));
    await ready(space.name, 1);
    assert.match(
      await cluster.must(['-n', space.name, 'logs', 'web-0', '--tail=1']),
      /^simulated container, line \d+\n$/,
    );
    const file = join(cluster.dir, 'own.log');
    await writeFile(file, `${new Date().toISOString()} stdout F one\n`);
    await cluster.mapLogs({ namespace: space.name, name: 'web-0', file });
    await eventually(
      'the mapped log',
      async () => (await cluster.must(['-n', space.name, 'logs', 'web-0'])) === 'one\n',
      30_000,
    );
    const following = spawn(cluster.kubectlPath, [
      '--kubeconfig',
      cluster.kubeconfig,
      '-n',
      space.name,
      'logs',
      '-f',
      'web-0',
    ]);
    let output = '';
    following.stdout.on('data', (data: Buffer) => (output += data.toString()));
    await eventually('the first line', () => output === 'one\n', 30_000);
    await appendFile(file, `${new Date().toISOString()} stdout F two\n`);
    await eventually('the second line', () => output === 'one\ntwo\n', 30_000);
    following.kill();
    assert.equal(
      await cluster.must(['-n', space.name, 'exec', 'web-0', '--', '/bin/sh', '-c', 'echo in the pod']),
      'in the pod\n',
    );
  });

  test('gives users only the permissions that are bound to them', async () => {
    await using space = await testNamespace(cluster, 'rbac');
    const kubeconfig = await cluster.user('ada', ['readers'], space.name);
    await cluster.must([
      '-n',
      space.name,
      'create',
      'rolebinding',
      'readers',
      '--clusterrole=view',
      '--group=readers',
    ]);
    await eventually(
      'the permission',
      async () => (await cluster.kubectl(['get', 'pods'], { kubeconfig })).code === 0,
      30_000,
    );
    const other = await cluster.kubectl(['get', 'pods', '-n', 'default'], { kubeconfig });
    assert.notEqual(other.code, 0);
    assert.match(other.stderr, /User "ada" cannot list resource "pods"/);
  });

  test('adds and removes nodes, and changes whether they are ready', async () => {
    await using space = await testNamespace(cluster, 'ds');
    await cluster.apply(
      workload('DaemonSet', 'agent', {
        namespace: space.name,
        podSpec: { containers: [{ name: 'agent', image: 'agent:1' }] },
      }),
    );
    const desired = (count: number): Promise<string> =>
      cluster.must([
        '-n',
        space.name,
        'wait',
        `--for=jsonpath={.status.numberReady}=${count}`,
        'ds/agent',
        '--timeout=30s',
      ]);
    // The DaemonSet runs on the worker and on the cordoned node. Pods of a DaemonSet tolerate the taint of a
    // cordoned node.
    await desired(2);
    await cluster.addNode('extra-1', { labels: { zone: 'b' } });
    await desired(3);
    await cluster.setNodeReady('extra-1', false);
    await cluster.setNodeReady('extra-1', true);
    await cluster.removeNode('extra-1');
    await desired(2);
  });
});
