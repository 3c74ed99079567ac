import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, beforeEach, describe, test } from 'node:test';
import { viewRequests } from '../../../src/views/protocol.ts';
import type { ForwardRow, OrdinalRow } from '../../../src/views/rows/rows.ts';
import {
  sharedCluster,
  testNamespace,
  type Cluster,
  type TestNamespace,
} from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { echoServer } from '../../support/echo.ts';
import { openLog } from '../../support/logs.ts';
import { TestWorker } from '../../support/worker.ts';
import { type StartForward, forwardRequests } from '../../../src/features/forward/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { logRequests } from '../../../src/features/logs/protocol.ts';
import { shellRequests } from '../../../src/features/shell/protocol.ts';
import { planRequests } from '../../../src/operations/protocol.ts';

const set = workload('StatefulSet', 'db', {
  spec: { serviceName: 'db' },
  podSpec: { containers: [{ name: 'db', image: 'echo:1', ports: [{ containerPort: 8080 }] }] },
});

/** Makes the API server available at another address, which Kube Sets treats as a different server. */
async function relay(to: string): Promise<{ readonly url: string; readonly server: Server }> {
  const { port } = new URL(to);
  const server = createServer((near) => {
    const far = connect(Number(port), '127.0.0.1');
    near.pipe(far).pipe(near);
    near.on('error', () => far.destroy());
    far.on('error', () => near.destroy());
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, server };
}

describe('a context that now points to another server or user', { concurrency: false }, () => {
  let cluster: Cluster;
  let space: TestNamespace;
  let pod: Awaited<ReturnType<typeof echoServer>>;
  let other: Awaited<ReturnType<typeof relay>>;
  let folder: string;
  let kubeconfig: string;
  let original: string;

  before(async () => {
    cluster = await sharedCluster();
    space = await testNamespace(cluster, 'targets');
    pod = await echoServer();
    await cluster.mapPort({ namespace: space.name, port: 8080, targetPort: pod.port });
    await cluster.create(space.name, set);
    other = await relay(cluster.server);
    folder = await mkdtemp(join(tmpdir(), 'kube-sets-targets-'));
    kubeconfig = join(folder, 'config');
    original = await readFile(cluster.kubeconfig, 'utf8');
  });

  after(async () => {
    other?.server.close();
    await pod?.close();
    if (folder) await rm(folder, { recursive: true });
    await space?.remove();
    await cluster?.stop();
  });

  beforeEach(() => writeFile(kubeconfig, original));

  const toOtherServer = (): Promise<void> =>
    writeFile(kubeconfig, original.replace(cluster.server, other.url));
  const toOtherUser = async (): Promise<void> => {
    const text = await readFile(await cluster.user('somebody', ['system:masters']), 'utf8');
    await writeFile(kubeconfig, text.replaceAll('kube-sets-somebody', 'kube-sets'));
  };

  async function started(): Promise<{ worker: TestWorker; row: OrdinalRow; start: StartForward }> {
    const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [space.name] });
    await worker.client.show('sets', true);
    const row = await eventually('db-0', async () =>
      (await worker.all('sets')).find(
        (row): row is OrdinalRow => row.type === 'ordinal' && row.state === 'ready',
      ),
    );
    const start: StartForward = {
      identity: {
        context: row.set.context,
        namespace: space.name,
        member: { type: 'ordinal', set: 'db', ordinal: 0 },
        remotePort: 8080,
      },
      localPort: 0,
    };
    return { worker, row, start };
  }

  async function forward(worker: TestWorker, start: StartForward): Promise<ForwardRow> {
    const row = await worker.forwards.start(start);
    assert.ok(row.type === 'forward');
    assert.equal(await ask(row.localPort, 'hello'), 'hello');
    return row;
  }

  for (const [what, redefine] of [
    ['another server', toOtherServer],
    ['another user', toOtherUser],
  ] as const) {
    test(`stops port forwards on Refresh if their context now points to ${what}`, async () => {
      const { worker, start } = await started();
      try {
        const { id, localPort, server } = await forward(worker, start);
        assert.equal(server, cluster.server);
        await redefine();
        await worker.client.request(stateRequests.refresh);
        await assert.rejects(ask(localPort, 'hello'), 'nothing listens on the old port');
        const row = (await worker.client.request(forwardRequests.forwards)).find((r) => r.id === id);
        assert.deepEqual(row?.type === 'forward' && row.state, {
          type: 'closed',
          why: 'Context kube-sets now points to another server or user. Start the forward again.',
        });
        await forward(worker, { ...start, localPort });
      } finally {
        worker.dispose();
      }
    });
  }

  test("doesn't restore port forwards if their context now points to another server", async () => {
    const { worker, start } = await started();
    try {
      const { id, localPort } = await forward(worker, start);
      await toOtherServer();
      const restored = new Promise<{ forwards: number; lost: readonly { error: unknown }[] }>((resolve) =>
        worker.forwards.onDidRestore(resolve),
      );
      worker.thread?.terminate();
      const { forwards, lost } = await restored;
      assert.deepEqual([forwards, lost.length], [0, 1]);
      assert.match(String(lost[0]?.error), /now points to another server or user/);
      await assert.rejects(ask(localPort, 'hello'));
      const saved = await worker.forwards.restore(new Map([[id, start]]));
      assert.match(String(saved.lost[0]?.error), /now points to another server or user/);
    } finally {
      worker.dispose();
    }
  });

  test('rejects commands from rows and dialogs that were opened before the context changed', async () => {
    const { worker, row, start } = await started();
    try {
      const ref = row.pod?.ref;
      assert.ok(ref?.clusterId !== undefined);
      const { client } = worker;
      const operation = { type: 'deletePods', pods: [ref] } as const;
      const where = await client.request(stateRequests.where);
      const { plan, cluster: target } = await client.request(planRequests.plan, { target: where, operation });
      await toOtherUser();
      await client.request(stateRequests.refresh);
      const { clusterId } = ref;
      for (const [what, run] of Object.entries({
        forward: () =>
          client.request(forwardRequests.startForward, {
            ...start,
            identity: { ...start.identity, clusterId },
          }),
        log: () => client.request(logRequests.openLog, openLog(ref)),
        shell: () =>
          client.request(shellRequests.openShell, {
            id: 's',
            pod: ref,
            container: undefined,
            columns: 80,
            rows: 25,
          }),
        members: () => client.request(viewRequests.members, row.set),
        'plan for a row': () => client.request(planRequests.plan, { target: ref, operation }),
        'plan for a manifest': () => client.request(planRequests.plan, { target: where, operation }),
        run: () => client.request(planRequests.run, { target, operation, confirmed: plan, id: 'r' }),
      })) {
        await assert.rejects(
          run(),
          { code: 'conflict', message: /now points to another server or user/ },
          what,
        );
      }
    } finally {
      worker.dispose();
    }
  });
});

function ask(port: number, text: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(text));
    socket.once('data', (data: Buffer) => {
      resolve(data.toString());
      socket.destroy();
    });
    socket.once('error', reject);
    socket.once('close', () => reject(new Error('closed without a response')));
  });
}
