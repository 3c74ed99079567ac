import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MessageChannel } from 'node:worker_threads';
import {
  createMessageConnection,
  PortMessageReader,
  PortMessageWriter,
  ResponseError,
} from 'vscode-jsonrpc/node';
import { UserError, type ErrorData } from '../../../src/base/errors.ts';
import { WorkerClient } from '../../../src/host/workerClient.ts';
import { type StartForward, forwardRequests } from '../../../src/features/forward/protocol.ts';
import { ForwardClient, type Restored } from '../../../src/features/forward/forwardClient.ts';
import { workloadOf } from '../../../src/features/forward/workload.ts';
import { deletionEnded } from '../../../src/operations/protocol.ts';
import type { WorkerThread } from '../../../src/rpc/thread.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import { until } from '../waiting.ts';

/** A fake thread that responds over a real message port. */
class FakeThread implements WorkerThread {
  readonly connection;
  readonly far;
  readonly shown: unknown[] = [];
  readonly started: number[] = [];
  #exit: (code: number) => void = () => undefined;

  constructor(failureFor: (port: number, isExact: boolean) => ErrorData['code'] | undefined) {
    const { port1, port2 } = new MessageChannel();
    this.connection = createMessageConnection(new PortMessageReader(port1), new PortMessageWriter(port1));
    const far = createMessageConnection(new PortMessageReader(port2), new PortMessageWriter(port2));
    far.onRequest(stateRequests.configure.method, () => null);
    far.onRequest(viewRequests.show.method, (params) => {
      this.shown.push(params);
      return null;
    });
    far.onRequest(stateRequests.where.method, () => new Promise(() => undefined));
    far.onRequest(forwardRequests.startForward.method, ({ localPort, isExact = false }: StartForward) => {
      this.started.push(localPort);
      const code = failureFor(localPort, isExact);
      if (code) return new ResponseError(-32_000, 'no', { code, message: 'Refused' });
      return { id: `again-${localPort}`, localPort };
    });
    far.listen();
    this.far = far;
    this.terminate = () => {
      far.dispose();
      port1.close();
    };
  }

  readonly terminate: () => void;

  onExit(listener: (code: number) => void): void {
    this.#exit = listener;
  }

  die(): void {
    this.terminate();
    this.#exit(1);
  }
}

const forwardOn = (localPort: number): StartForward => ({
  identity: { context: 'c', namespace: 'n', member: { type: 'pod', name: 'p' }, remotePort: 1 },
  localPort,
});

function started(failureFor: ConstructorParameters<typeof FakeThread>[0] = () => undefined): {
  client: WorkerClient;
  forwards: ForwardClient;
  threads: FakeThread[];
} {
  const threads: FakeThread[] = [];
  const client = new WorkerClient({
    spawn: () => {
      const thread = new FakeThread(failureFor);
      threads.push(thread);
      return Promise.resolve(thread);
    },
    settings: () => ({ kubeconfig: [], context: undefined, namespaces: undefined, forwardAddress: '' }),
    log: () => undefined,
  });
  return { client, forwards: new ForwardClient(client, () => undefined), threads };
}

test("restarts the worker with its views and port forwards, and reports port forwards that can't be restored", async () => {
  const { client, forwards, threads } = started((port) =>
    port === 2 && threads.length > 1 ? 'forbidden' : undefined,
  );
  await client.show('sets', true);
  for (const port of [1, 2, 3]) await forwards.start(forwardOn(port));
  const restored = new Promise<Restored>((resolve) => forwards.onDidRestore(resolve));
  threads[0]?.die();
  const { forwards: count, lost } = await restored;
  assert.equal(count, 2);
  assert.deepEqual(
    lost.map((one) => [one.forward.localPort, (one.error as UserError).code]),
    [[2, 'forbidden']],
  );
  assert.deepEqual(threads[1]?.started, [1, 2, 3], 'starts the next one after a failure');
  assert.deepEqual(threads[1]?.shown, [{ view: 'sets', visible: true }]);
  client.dispose();
});

test('moves a forward to another port only if its own port is in use', async () => {
  const { client, forwards, threads } = started((port, isExact) =>
    port === 2 && isExact ? 'port-taken' : undefined,
  );
  const saved = new Map([1, 2, 3].map((port) => [`saved-${port}`, forwardOn(port)]));
  assert.deepEqual(await forwards.restore(saved), { forwards: 3, lost: [] });
  assert.deepEqual(threads[0]?.started, [1, 2, 3, 2], 'retries after the others have their ports');
  assert.deepEqual([...forwards.started.keys()], ['again-1', 'again-3', 'again-2']);
  client.dispose();
});

test('restores no forward that was stopped while the worker started', async (t) => {
  const { client, forwards, threads } = started();
  t.after(() => client.dispose());
  const restoring = forwards.restore(new Map([['saved', forwardOn(1)]]));
  forwards.forget();
  await restoring;
  assert.deepEqual([threads[0]?.started, forwards.wanted.size], [[], 0]);
});

test('stops all forwards of a deleted workload, even if stopping one fails', async (t) => {
  const { client, forwards, threads } = started();
  t.after(() => client.dispose());
  for (const port of [1, 2]) await forwards.start(forwardOn(port));
  // The fake thread rejects requests to stop.
  const deletion = { cluster: {}, objects: [workloadOf(forwardOn(1))], isComplete: true };
  await threads[0]?.far.sendNotification(deletionEnded.method, deletion);
  await until('no forward is left', () => forwards.wanted.size === 0);
});

test('names the ports that a deletion stops, but none of another cluster or workload', async (t) => {
  const { client, forwards } = started();
  t.after(() => client.dispose());
  await forwards.start(forwardOn(1));
  forwards.postpone(new Map([['paused', { ...forwardOn(2), memberPorts: { 0: 2, 1: 3 } }]]));
  const { identity: cluster } = forwardOn(1);
  const set = { ...workloadOf(forwardOn(1)), apiVersion: 'apps/v1' };
  assert.deepEqual(forwards.portsStoppedBy({ cluster, objects: [set] }), [1, 2, 3]);
  assert.deepEqual(forwards.portsStoppedBy({ cluster, objects: [{ ...set, name: 'other' }] }), []);
  assert.deepEqual(forwards.portsStoppedBy({ cluster: { ...cluster, clusterId: 'b' }, objects: [set] }), []);
});

test('reports a request that was interrupted because the worker stopped', async () => {
  const { client, threads } = started();
  await client.show('sets', true);
  const request = client.request(stateRequests.where);
  await new Promise((resolve) => setImmediate(resolve));
  threads[0]?.die();
  await assert.rejects(request, (error) => error instanceof UserError && error.code === 'server');
  client.dispose();
});

test('stops restarting a worker that keeps failing, until the next request', async () => {
  const { client, forwards, threads } = started();
  await forwards.start(forwardOn(7));
  await client.show('sets', true);
  const deaths: boolean[] = [];
  client.onDidDie(({ gaveUp }) => deaths.push(gaveUp));
  for (let n = 0; n < 4; n++) {
    const restored = n < 3 && new Promise((resolve) => forwards.onDidRestore(resolve));
    threads.at(-1)?.die();
    await restored;
  }
  assert.deepEqual(deaths, [false, false, false, true]);
  assert.equal(client.running, false);
  const restored = new Promise<Restored>((resolve) => forwards.onDidRestore(resolve));
  await client.show('sets', true);
  assert.equal((await restored).forwards, 1);
  assert.deepEqual(threads.at(-1)?.started, [7]);
  client.dispose();
});
