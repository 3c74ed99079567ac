import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { MongoClient } from 'mongodb';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { exclusiveCluster } from '../../../../dev/cluster/cluster.ts';
import { ensureMongo } from '../../../../dev/cluster/mongo.ts';
import { freePorts } from '../../../../dev/cluster/processes.ts';
import { untilPasses } from '../../../../dev/lib/waiting.ts';
import { TestWorker } from '../../../support/worker.ts';
import { perform, planOf, runPlan } from '../commandSupport.ts';
import { type Live, Observer } from '../prediction/observer.ts';
import { Pool } from './pool.ts';

// The control plane, kubectl and MongoDB are real. There is only one real node, so a fake kubelet runs the
// servers as local processes.

const mongod = await ensureMongo(console.error);
const cluster = await exclusiveCluster();
const observer = new Observer(cluster);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
after(async () => {
  worker.dispose();
  observer[Symbol.dispose]();
  await cluster.stop();
});

/** Runs a server for each scheduled pod of a member. The pod is ready when its server has joined. */
class FakeKubelet {
  readonly #pool: Pool;
  readonly #name: string;
  readonly port: number;
  #uid: string | undefined;
  #server: ChildProcess | undefined;
  #work = Promise.resolve();

  constructor(pool: Pool, name: string, port: number) {
    [this.#pool, this.#name, this.port] = [pool, name, port];
  }

  see({ metadata: { name, uid, deletionTimestamp }, spec }: Live): void {
    if (name !== this.#name || !spec?.nodeName) return;
    if (deletionTimestamp) {
      this.#uid = undefined;
      this.#server?.kill();
    } else if (uid !== this.#uid) {
      this.#uid = uid;
      this.#work = this.#work.then(() => this.#start(uid));
    }
  }

  /** Gives up if the pod is evicted meanwhile. */
  async #start(uid: string): Promise<void> {
    await this.#untilEnded();
    const folder = join(cluster.dir, this.#pool.namespace, this.#name);
    await mkdir(folder, { recursive: true });
    const args = [
      '--replSet=rs',
      `--port=${this.port}`,
      `--dbpath=${folder}`,
      '--bind_ip=127.0.0.1',
      '--nounixsocket',
    ];
    const quickShutdown = '--setParameter=shutdownTimeoutMillisForSignaledShutdown=500';
    if (uid !== this.#uid) return;
    this.#server = spawn(mongod, [...args, quickShutdown], { stdio: 'ignore' });
    await untilPasses(async () => {
      if (uid !== this.#uid) return;
      const { isWritablePrimary, secondary } = await this.command({ hello: 1 });
      assert.ok(isWritablePrimary || secondary);
    }, 120_000);
    if (uid === this.#uid) await this.#pool.setReady(this.#name, true);
  }

  async command(command: object) {
    await using client = new MongoClient(`mongodb://127.0.0.1:${this.port}/?directConnection=true`, {
      minHeartbeatFrequencyMS: 100,
      serverSelectionTimeoutMS: 2_000,
    });
    return await client.db('admin').command(command);
  }

  async #untilEnded(): Promise<void> {
    const server = this.#server;
    if (server?.exitCode === null && server.signalCode === null) await once(server, 'exit');
  }

  async stop(): Promise<void> {
    await Promise.allSettled([this.#work]);
    this.#server?.kill('SIGKILL');
    await this.#untilEnded();
  }
}

/**
 * Cancels the first drain after one eviction. Each node follows at once, while successors are still starting.
 */
async function drainAll(pool: Pool): Promise<void> {
  const first = { type: 'drain', node: pool.nodes[0] ?? '' } as const;
  const source = new CancellationTokenSource();
  const run = runPlan(worker, first, await planOf(worker, first), source.token);
  await pool.until('the first eviction', () => pool.readyPods('db') < 3);
  source.cancel();
  await assert.rejects(run, { code: 'cancelled' });
  for (const [at, node] of pool.nodes.entries()) {
    const { drain } = await perform(worker, { type: 'drain', node });
    assert.ok(drain?.sets.every(({ fewest }) => fewest === 2));
    await pool.until('an empty node', () => pool.podsOn(at).length === 0);
    if (at < 2) await pool.cordon(node, false);
  }
}

const drains = {
  'Drain of all nodes': { fewest: 2, run: drainAll },
  kubectl: {
    fewest: 1,
    run: (pool: Pool) => cluster.must(['drain', pool.nodes[0] ?? '', '--ignore-daemonsets']),
  },
};

for (const [tool, { fewest: expected, run }] of Object.entries(drains)) {
  test(`without a budget, ${tool} leaves ${expected} of 3 members of MongoDB ready`, async (t) => {
    await using pool = new Pool(cluster, observer);
    await using stack = new AsyncDisposableStack();
    const kubelets = (await freePorts(3)).map(
      (port, ordinal) => new FakeKubelet(pool, `db-${ordinal}`, port),
    );
    stack.defer(async () => {
      pool.view.onPod = () => undefined;
      await Promise.all(kubelets.map((kubelet) => kubelet.stop()));
    });
    pool.view.onPod = (pod) => kubelets.forEach((kubelet) => kubelet.see(pod));
    await pool.start();
    const container = { image: 'mongo:8.0', args: ['--replSet=rs'] };
    const members = [{ node: 0 }, { node: 0 }, { node: 1 }];
    await pool.addSet({ name: 'db', members, container, isParallel: true, isProbedByTest: true });
    const hosts = kubelets.map(({ port }) => `127.0.0.1:${port}`);
    for (const kubelet of kubelets) await untilPasses(() => kubelet.command({ ping: 1 }), 60_000);
    const settings = { electionTimeoutMillis: 2_000, heartbeatIntervalMillis: 500 };
    await kubelets[0]?.command({
      replSetInitiate: { _id: 'rs', members: hosts.map((host, _id) => ({ _id, host })), settings },
    });
    await pool.until('the replica set', () => pool.readyPods('db') === 3);
    await pool.open();

    const client = stack.use(
      new MongoClient(`mongodb://${hosts.join()}/?replicaSet=rs&w=majority&serverSelectionTimeoutMS=120000`),
    );
    const orders = client.db('shop').collection<{ _id: number }>('orders');
    await orders.insertOne({ _id: 0 });
    const acknowledged = [0];
    let [isDraining, failed] = [true, 0];
    const writing = (async () => {
      for (let _id = 1; isDraining; _id++) {
        const [{ status }] = await Promise.allSettled([orders.insertOne({ _id })]);
        if (status === 'fulfilled') acknowledged.push(_id);
        else failed++;
        await setTimeout(20);
      }
    })();
    const fewest = pool.countFewest(['db']);
    try {
      await run(pool);
      await pool.until('the successors', () => fewest.get('db') !== 3 && pool.readyPods('db') === 3);
    } finally {
      isDraining = false;
      await writing;
    }
    t.diagnostic(`${acknowledged.length} writes were acknowledged, and ${failed} failed`);
    assert.equal(fewest.get('db'), expected);
    assert.ok(acknowledged.length > 1);
    assert.equal(await orders.countDocuments({ _id: { $in: acknowledged } }), acknowledged.length);
  });
}
