import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '../../../src/base/timers.ts';
import { Client } from '../../../src/kube/client.ts';
import { loadKubeconfig } from '../../../src/kube/auth/kubeconfig.ts';
import { podConnector } from '../../../src/features/forward/tunnel/podConnector.worker.ts';
import { Forward } from '../../../src/features/forward/forward.worker.ts';
import type { PodConnector } from '../../../src/features/forward/types.ts';
import { FaultyNetwork } from '../../chaos/network.ts';
import {
  sharedCluster,
  testNamespace,
  type Cluster,
  type TestNamespace,
} from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { Caller, channelsThrough, WatchedPod } from './forwardSupport.ts';

const PORT = 27017;
const SIZE = 32 << 20;

const set = workload('StatefulSet', 'db', {
  spec: { serviceName: 'db' },
  podSpec: { containers: [{ name: 'db', image: 'slow:1', ports: [{ containerPort: PORT }] }] },
});

// The tests mostly wait, so they run concurrently.
describe('port forwards over a failing network', { concurrency: true }, () => {
  let cluster: Cluster;
  let space: TestNamespace;
  let server: Server;
  const served = new Set<Socket>();
  /** The number of bytes that the pod has read, keyed by the first character of the data. */
  const received = new Map<string | undefined, number>();

  before(async () => {
    cluster = await sharedCluster();
    space = await testNamespace(cluster, 'liveness');
    // The server in the pod. It sends a greeting, and reads nothing until it is resumed.
    server = createServer((socket) => {
      served.add(socket);
      socket.on('error', () => undefined).write('hello');
      socket.on('data', (data: Buffer) => {
        const what = data.toString('latin1', 0, 1);
        received.set(what, (received.get(what) ?? 0) + data.length);
      });
      socket.pause();
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const targetPort = (server.address() as AddressInfo).port;
    await cluster.mapPort({ namespace: space.name, port: PORT, targetPort });
    await cluster.create(space.name, set);
  });

  after(async () => {
    for (const socket of served) socket.destroy();
    server?.close();
    await space?.remove();
    await cluster?.stop();
  });

  async function connected(through: (client: Client) => PodConnector): Promise<{
    readonly caller: Caller;
    readonly network: FaultyNetwork;
    [Symbol.asyncDispose](): Promise<void>;
  }> {
    const network = new FaultyNetwork(Number(new URL(cluster.server).port));
    await network.listen();
    const config = await loadKubeconfig([cluster.kubeconfig], { readFile: (path) => readFile(path, 'utf8') });
    const target = config.target();
    const proxied = { ...target.cluster, server: `https://127.0.0.1:${network.port}` };
    const client = new Client({ ...target, cluster: proxied }, { env: {}, log: () => undefined });
    const member = new WatchedPod(client, space.name, 'db-0');
    await eventually('db-0 to be ready', () => member.targetPod.type === 'ready');
    const forward = new Forward({
      identity: {
        context: 'test',
        namespace: space.name,
        member: { type: 'ordinal', set: 'db', ordinal: 0 },
        remotePort: PORT,
      },
      localPort: 0,
      member,
      connector: through(client),
      clock: systemClock,
    });
    await forward.start();
    const caller = new Caller(forward.localPort);
    await eventually('the greeting', () => caller.text === 'hello', 30_000);
    return {
      caller,
      network,
      async [Symbol.asyncDispose]() {
        forward.dispose();
        client.dispose();
        await network[Symbol.asyncDispose]();
      },
    };
  }

  for (const [way, through] of [
    ['tunnels', podConnector],
    ['channels', channelsThrough],
  ] as const) {
    test(`with ${way}: resets a connection a minute after it is silently lost`, async () => {
      await using made = await connected(through);
      const { caller, network } = made;
      caller.socket.write('question');
      network.lose('existing'); // the server still accepts new connections
      const asked = performance.now();
      await eventually('the end', () => caller.over, 90_000);
      assert.equal(caller.error, 'ECONNRESET');
      assert.ok(performance.now() - asked > 60_000, `${performance.now() - asked} ms`);
    });

    test(`with ${way}: keeps an upload open while the pod doesn't read for 30 s`, async () => {
      await using made = await connected(through);
      const { caller } = made;
      caller.socket.write(Buffer.alloc(SIZE, way[0]));
      await sleep(30_000);
      assert.equal(caller.over, false);
      for (const socket of served) socket.resume();
      await eventually('the upload', () => received.get(way[0]) === SIZE);
      assert.equal(caller.over, false);
    });
  }
});
