import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { viewRequests } from '../../../src/views/protocol.ts';
import type { ForwardSetRow } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import {
  sharedCluster,
  testNamespace,
  type Cluster,
  type TestNamespace,
} from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { ask } from '../../e2e/ask.ts';
import { daemonSet, statefulSet } from '../../e2e/sets.ts';
import { echoServer } from '../../support/echo.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { type StartForward, forwardRequests } from '../../../src/features/forward/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { untilObserved, untilReady } from '../controllers.ts';
import { perform } from '../operations/commandSupport.ts';

const { portForward } = await import('../../../src/features/forward/portForward.ui.ts');

const ports = [8080];

describe('Port Forward All', { concurrency: false }, () => {
  let cluster: Cluster;
  let space: TestNamespace;
  let echo: Awaited<ReturnType<typeof echoServer>>;
  let worker: TestWorker;

  before(async () => {
    cluster = await sharedCluster();
    space = await testNamespace(cluster, 'forward-all');
    echo = await echoServer();
    await cluster.mapPort({ namespace: space.name, port: 8080, targetPort: echo.port });
    for (const set of [statefulSet('web', 2, { ports }), daemonSet('agent', { ports })])
      await cluster.create(space.name, set);
    // The forwards of a set are those of the pods that exist when they start.
    await untilReady(cluster, space.name, 'web');
    await untilObserved(cluster, space.name);
    worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [space.name] });
  });

  after(async () => {
    worker?.dispose();
    await echo?.close();
    await space?.remove();
    await cluster?.stop();
  });

  async function start(
    kind: 'StatefulSet' | 'DaemonSet',
    name: string,
    localPort = 0,
    remotePort = 8080,
  ): Promise<ForwardSetRow> {
    const named = { kind, namespace: space.name, name };
    const { set } = await worker.client.request(viewRequests.members, named);
    const { context, clusterId = '', namespace } = set;
    const member = { type: 'set', setKind: kind, set: name } as const;
    const forward: StartForward = {
      identity: { context, clusterId, namespace, member, remotePort },
      localPort,
    };
    const row = await worker.forwards.start(forward);
    assert.ok(row.type === 'forwardSet');
    return row;
  }

  const current = async (): Promise<ForwardSetRow | undefined> =>
    (await worker.client.request(forwardRequests.forwards)).find((row) => row.type === 'forwardSet');

  const answering = (row: ForwardSetRow | undefined): Promise<readonly (string | undefined)[]> =>
    Promise.all((row?.forwards ?? []).map(({ localPort }) => ask(localPort, 'ping')));

  test('adds and removes ports when the StatefulSet is scaled, and stops all forwards together', async () => {
    const occupied = createServer().listen(0, '127.0.0.1');
    await once(occupied, 'listening');
    const { port } = occupied.address() as AddressInfo;
    const { forwards } = await start('StatefulSet', 'web', port);
    assert.deepEqual(
      forwards.map(({ member }) => member),
      ['web-0', 'web-1'],
    );
    assert.equal(forwards[0]?.wantedPort, port);
    const first = forwards[0].localPort;
    assert.ok(first > port);
    await eventually('both pods', async () => (await answering(await current())).join() === 'ping,ping');
    const { label, description } = present((await current()) as ForwardSetRow);
    assert.match(label, new RegExp(`^${first}.* → ${space.name}/web$`));
    assert.match(description, new RegExp(`^${port} in use by another program · Listening`));

    await cluster.must(['-n', space.name, 'scale', 'sts/web', '--replicas=3']);
    const added = await eventually('web-2', async () => (await current())?.forwards[2]);
    assert.equal(added.member, 'web-2');
    await eventually('web-2 answers', async () => (await ask(added.localPort, 'ping')) === 'ping');
    await cluster.must(['-n', space.name, 'scale', 'sts/web', '--replicas=1']);
    await eventually('only web-0', async () => (await current())?.forwards.length === 1);
    assert.equal((await current())?.forwards[0]?.localPort, first, 'which keeps its port');

    const restored = new Promise((resolve) => worker.forwards.onDidRestore(resolve));
    worker.thread?.terminate();
    await restored;
    await eventually('after a crash', async () => (await answering(await current())).join() === 'ping');
    const last = (await current()) ?? assert.fail();
    await worker.forwards.stop(last.id);
    assert.deepEqual(await worker.client.request(forwardRequests.forwards), []);
    for (const { localPort } of last.forwards)
      await assert.rejects(once(connect(localPort, '127.0.0.1'), 'connect'), { code: 'ECONNREFUSED' });
    occupied.close();
  });

  test('forwards consecutive ports, and restores each port to the same pod', async (t) => {
    // Below the ephemeral ports, which other tests could take.
    const base = 21_017;
    for (const pod of ['staging-0', 'staging-1', 'staging-2', 'prod-0', 'prod-1']) {
      const server = createServer((socket) =>
        socket.on('error', () => undefined).on('data', () => socket.end(pod)),
      );
      await once(server.listen(0, '127.0.0.1'), 'listening');
      t.after(() => server.close());
      const { port: targetPort } = server.address() as AddressInfo;
      await cluster.mapPort({ namespace: space.name, pod, port: 9090, targetPort });
    }
    const stopAll = async (): Promise<void> => {
      for (const id of [...worker.forwards.started.keys()]) await worker.forwards.stop(id);
    };
    t.after(stopAll);
    const reaches = (...pods: readonly string[]): Promise<boolean> =>
      eventually(pods.join(), async () => {
        const answers = await Promise.all(pods.map((_, i) => ask(base + i, 'who')));
        return answers.join() === pods.join();
      });
    for (const name of ['staging', 'prod']) {
      await cluster.create(space.name, statefulSet(name, 2));
      await eventually(name, async () =>
        (await worker.client.request(stateRequests.sets)).some((set) => set.name === name),
      );
      await start('StatefulSet', name, base, 9090);
    }
    await reaches('staging-0', 'staging-1', 'prod-0', 'prod-1');
    const saved = [...worker.forwards.started];
    await cluster.must(['-n', space.name, 'scale', 'sts/staging', '--replicas=3']);
    await reaches('staging-0', 'staging-1', 'prod-0', 'prod-1', 'staging-2');
    await eventually('the new port is remembered', () =>
      [...worker.forwards.started.values()].some(({ memberPorts }) => memberPorts?.['2'] === base + 4),
    );

    const restored = new Promise((resolve) => worker.forwards.onDidRestore(resolve));
    worker.thread?.terminate();
    await restored;
    await reaches('staging-0', 'staging-1', 'prod-0', 'prod-1', 'staging-2');

    // Neither a pod whose port is in use nor a new pod may take the port of another pod.
    await stopAll();
    const other = createServer((socket) => socket.on('data', () => socket.end('other')));
    await once(other.listen(base, '127.0.0.1'), 'listening');
    t.after(() => other.close());
    await worker.forwards.restore(new Map(saved.reverse()));
    await reaches('other', 'staging-1', 'prod-0', 'prod-1', 'staging-0', 'staging-2');
  });

  test('stops the forwards of a deleted workload, but not after Delete Pod or a re-creation', async () => {
    await using other = await testNamespace(cluster, 'forward-delete');
    const namespace = other.name;
    const own = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    using _ = { [Symbol.dispose]: () => own.dispose() };
    const where = await own.client.request(stateRequests.where);
    for (const set of ['db', 'web']) {
      await cluster.create(namespace, statefulSet(set, 1, { ports }));
      await untilReady(cluster, namespace, set);
      for (const member of [
        { type: 'set', setKind: 'StatefulSet', set },
        { type: 'ordinal', set, ordinal: 0 },
        { type: 'pod', name: `${set}-0` },
      ] as const)
        await own.forwards.start({
          identity: { ...where, namespace, member, remotePort: 8080 },
          localPort: 0,
        });
    }
    const remain = (expected: string) =>
      eventually(`the forwards are [${expected}]`, async () => {
        const rows = await own.client.request(forwardRequests.forwards);
        return rows.map((row) => row.type !== 'names' && row.member).join() === expected;
      });
    const db = { apiVersion: 'apps/v1', kind: 'StatefulSet', namespace, name: 'db', text: '' };

    await perform(own, { type: 'deletePods', pods: [{ namespace, name: 'db-0' }] });
    await untilReady(cluster, namespace, 'db');
    const text = JSON.stringify(statefulSet('db', 1, { ports })).replace(
      '"serviceName":"db"',
      '"serviceName":"new"',
    );
    const { steps } = await perform(own, { type: 'apply', objects: [{ ...db, text }], namespace });
    assert.ok(steps.some(({ type }) => type === 'recreateSet'));
    assert.equal(own.forwards.wanted.size, 6);

    await untilReady(cluster, namespace, 'db');
    await perform(own, { type: 'delete', objects: [db], namespace, keep: 'data' });
    await remain('web,web-0,web-0');
    const objects = [
      { apiVersion: 'v1', kind: 'Namespace', namespace: undefined, name: namespace, text: '' },
      { ...db, name: 'web' },
    ];
    await perform(own, { type: 'delete', objects, namespace, keep: 'nothing' });
    await remain('');
    assert.equal(own.forwards.wanted.size, 0);
  });

  test('tells forwards of two namespaces apart, and offers the port of one whose workload is gone', async () => {
    // Below the ephemeral ports, which other tests could take.
    const port = 21_700;
    await using other = await testNamespace(cluster, 'forward-other');
    const own = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [space.name, other.name] });
    using _ = { [Symbol.dispose]: () => own.dispose() };
    for (const { name } of [space, other])
      await cluster.create(name, statefulSet('old', 1, { ports: [port] }));
    await eventually(
      'both sets',
      async () =>
        (await own.client.request(stateRequests.sets)).filter(({ name }) => name === 'old').length === 2,
    );
    const deps = { worker: own.client, forwards: own.forwards, views: { reveal: () => undefined } } as never;
    const forward = (namespace: string, ...answers: readonly string[]) => {
      fake.reset(...answers);
      return portForward(deps, { manifest: { kind: 'StatefulSet', namespace, name: 'old' } });
    };
    const rows = async () => (await own.client.request(forwardRequests.forwards)).map((row) => present(row));

    await forward(space.name);
    await cluster.delete('sts', 'old', space.name);
    await eventually(
      'the workload is gone',
      async () => (await rows())[0]?.description === 'Workload is gone',
    );
    const moved = await forward(other.name);
    assert.deepEqual(
      (await rows()).map(({ label }) => label.replace(/^\d+/, '')).sort(),
      [space, other].map(({ name }) => ` → ${name}/old-0`).sort(),
    );
    const warning = await eventually('the warning', () => fake.texts('warning')[0]);
    assert.ok(
      warning.startsWith(
        `Port ${port} is taken by your forward to ${space.name}/old-0, whose workload is gone.`,
      ),
    );

    await own.forwards.stop(moved?.id ?? assert.fail());
    await forward(other.name, `Stop It and Use ${port}`);
    await eventually(
      'the new forward has the port',
      async () => (await rows()).map(({ label }) => label).join() === `${port} → ${other.name}/old-0`,
    );
  });

  test('tells forwards of two EKS contexts apart by their short names', async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'kube-sets-contexts-'));
    t.after(() => rm(folder, { recursive: true }));
    const file = join(folder, 'config');
    const names = ['prod', 'staging'].map(
      (stage) => `arn:aws:eks:eu-west-1:111111111111:cluster/shop-${stage}`,
    );
    const view = ['config', 'view', '--minify', '-o', 'jsonpath={.contexts[0].context}'];
    const entry: unknown = JSON.parse(await cluster.must(view));
    await writeFile(file, JSON.stringify({ contexts: names.map((name) => ({ name, context: entry })) }));
    const own = new TestWorker({ kubeconfig: [file, cluster.kubeconfig], context: names[0] });
    t.after(() => own.dispose());

    const member = { type: 'set', setKind: 'DaemonSet', set: 'agent' } as const;
    for (const context of names) {
      const identity = { context, namespace: space.name, member, remotePort: 8080 };
      await own.forwards.start({ identity, localPort: 0 });
    }
    const rows = await own.client.request(forwardRequests.forwards);
    assert.deepEqual(
      rows.map((row) => present(row).label.replace(/^[^(→]+/, '')),
      [`→ ${space.name}/agent`, `(shop-staging) → ${space.name}/agent`],
    );
    assert.equal((await own.client.request(stateRequests.where)).contextLabel, 'shop-prod');
  });

  test('forwards ports to the pod on each node of a DaemonSet', async () => {
    const { id, forwards } = await start('DaemonSet', 'agent');
    const named = { kind: 'DaemonSet', namespace: space.name, name: 'agent' } as const;
    const { members } = await worker.client.request(viewRequests.members, named);
    const nodes = members.map((member) => `agent on ${member.type === 'nodeMember' && member.node}`);
    assert.ok(nodes.length > 1);
    assert.deepEqual(forwards.map(({ member }) => member).sort(), nodes.sort());
    await eventually('all nodes', async () =>
      (await answering(await current())).every((answer) => answer === 'ping'),
    );
    await worker.forwards.stop(id);
  });
});
