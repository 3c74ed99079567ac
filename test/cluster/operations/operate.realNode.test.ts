import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { after, before, describe, test } from 'node:test';
import pg from 'pg';
import type { CommandFunction } from '../../../src/host/command.ts';
import { postgresql } from '../../../src/manifests/scaffold/postgresql.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { type Cluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { PodFacts } from '../../../src/state/members/podState.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import { fake } from '../../support/fakeVscode.ts';
import { claimsIn, fakeResizer } from '../../support/fakeResizer.ts';
import { deployWithKubectl } from '../../support/scaffoldSecret.ts';
import { TestWorker } from '../../support/worker.ts';
import { forwardRequests } from '../../../src/features/forward/protocol.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { proxied, type ProxiedCluster } from '../../support/proxiedCluster.ts';
import { planProgress } from '../../../src/operations/protocol.ts';
import { commandDeps, savedSetsOf } from './commandSupport.ts';

const { failoverDrill } = await import('../../../src/operations/pods/failoverDrill.ui.ts');
const { offerResume } = await import('../../../src/operations/volumes/resume.ui.ts');
const { growVolumes } = await import('../../../src/operations/volumes/growVolumes.ui.ts');
const { restartSet } = await import('../../../src/operations/rollout/restart.ui.ts');
const { rollBack } = await import('../../../src/operations/rollout/revisions.ui.ts');

// Runs commands that replace pods or change volumes, while a client writes to PostgreSQL through a port
// forward. The pods run on a real kubelet, and only the volume resizer is a fake.

const namespace = 'operations';

/** Inserts numbers through a port forward, and remembers those that the database has acknowledged. */
class Writer {
  readonly acknowledged: number[] = [];
  /** Errors other than those expected while a pod is being replaced. */
  readonly unexpected: unknown[] = [];
  connections = 0;
  /**
   * The last number sent. Numbers are never reused, because an unacknowledged insert may still have been
   * committed.
   */
  #last = 0;
  #isRunning = true;
  readonly #connectionString: string;
  readonly #done: Promise<void>;

  constructor(connectionString: string) {
    this.#connectionString = connectionString;
    this.#done = this.#run();
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      const client = new pg.Client({ connectionString: this.#connectionString });
      // Queries report the same error, so ignore it here.
      client.on('error', () => undefined);
      try {
        await client.connect();
        this.connections++;
        while (this.#isRunning) {
          const number = ++this.#last;
          await client.query('INSERT INTO orders VALUES ($1)', [number]);
          this.acknowledged.push(number);
          await sleep(20);
        }
        await client.end();
      } catch (error) {
        if (!isDisconnection(error)) this.unexpected.push(error);
        await sleep(100);
      }
    }
  }

  /** Waits until the database acknowledges a number that is sent after this call. */
  async progress(): Promise<void> {
    const sent = this.#last;
    await eventually('an acknowledged write', () => (this.acknowledged.at(-1) ?? 0) > sent, 60_000);
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#done;
  }
}

function isDisconnection(error: unknown): boolean {
  const { code = '', message = '' } = error as { readonly code?: string; readonly message?: string };
  // 57P01: the server shuts down. 57P03: it is starting or shutting down.
  const codes = ['57P01', '57P03', 'ECONNRESET', 'ECONNREFUSED', 'EPIPE'];
  return codes.includes(code) || /^Connection terminated|connection error/.test(message);
}

interface Pod {
  readonly metadata: { readonly uid: string };
  readonly status: {
    readonly containerStatuses?: readonly {
      readonly restartCount: number;
      readonly state: { readonly waiting?: { readonly reason: string } };
    }[];
  };
}

interface LiveSet {
  readonly metadata: {
    readonly uid: string;
    readonly deletionTimestamp?: string;
    readonly finalizers?: readonly string[];
  };
  readonly spec: {
    readonly volumeClaimTemplates: readonly {
      readonly spec: { readonly resources: { readonly requests: { readonly storage: string } } };
    }[];
  };
}

describe('commands while a client writes to PostgreSQL through a port forward', { skip }, () => {
  let cluster: Cluster;
  let proxy: ProxiedCluster;
  let worker: TestWorker;
  let writer: Writer;
  let connectionString = '';

  const live = (): Promise<LiveSet | undefined> => cluster.get<LiveSet>('statefulset', 'pg', namespace);
  const pod = (): Promise<Pod | undefined> => cluster.get<Pod>('pod', 'pg-0', namespace);

  const members = () =>
    worker.client.request(viewRequests.members, { kind: 'StatefulSet', namespace, name: 'pg' });

  /** Waits for a ready pod whose UID differs from `before`. */
  async function successor(before: string): Promise<PodFacts> {
    return eventually(
      'pg-0 is ready',
      async () => {
        // This fails if the set doesn't exist yet, or during an outage.
        const found = await members().catch(() => undefined);
        const [member] = found?.members ?? [];
        return member?.state === 'ready' && member.pod?.ref.uid !== before && member.pod;
      },
      120_000,
    );
  }

  /** Kills the worker. It restarts automatically, as in the editor. */
  async function crash(): Promise<void> {
    const died = new Promise<void>((resolve) => worker.client.onDidDie(() => resolve()));
    worker.thread?.terminate();
    await died;
  }

  /** Resets all connections to the API server, and refuses new ones for a second. */
  async function outage(): Promise<void> {
    proxy.disconnect();
    await sleep(1_000);
    await proxy.network.listen();
  }

  async function run(command: CommandFunction, ...answers: readonly string[]): Promise<void> {
    fake.reset(...answers);
    await command(commandDeps(worker) as never, { row: { type: 'statefulset', set: (await members()).set } });
  }

  before(async () => {
    cluster = await realNodeCluster();
    await cluster.must(['patch', 'storageclass', 'standard', '-p', '{"allowVolumeExpansion": true}']);
    const answers = { name: 'pg', namespace };
    const { text } = scaffold(postgresql(), answers, (count) => randomBytes(count));
    await deployWithKubectl(cluster, text.replace('storage: 10Gi', 'storage: 1Gi'));
    proxy = await proxied(cluster);
    worker = new TestWorker({ kubeconfig: [proxy.kubeconfig], namespaces: [namespace] });
    await worker.client.show('sets', true);
    const first = await successor('');
    assert.equal(first.node, 'real-1');

    const { context } = (await members()).set;
    const member = { type: 'ordinal', set: 'pg', ordinal: 0 } as const;
    const identity = { context, namespace, member, remotePort: 5432 };
    const { id, localPort } = await worker.forwards.start({ identity, localPort: 0 });
    const copied = { id, address: `127.0.0.1:${localPort}` };
    connectionString = (await worker.client.request(forwardRequests.connectionString, copied)).text;
    const client = new pg.Client({ connectionString });
    await client.connect();
    await client.query('CREATE TABLE orders (number int PRIMARY KEY)');
    await client.end();
    writer = new Writer(connectionString);
    await writer.progress();
  });

  after(async () => {
    await writer?.stop();
    worker?.dispose();
    await proxy?.[Symbol.asyncDispose]();
    await cluster.removeNamespace(namespace);
    await cluster.stop();
  });

  test('Restart', async () => {
    const { ref } = await successor('');
    await run(restartSet, 'Restart');
    await successor(ref.uid);
    await writer.progress();
    assert.ok(writer.connections >= 2);
  });

  test("Roll Back from an image that doesn't exist", async () => {
    await cluster.must(['-n', namespace, 'set', 'image', 'statefulset/pg', 'postgresql=postgres:missing']);
    const broken = await eventually(
      "the image can't be pulled",
      async () => {
        const now = await pod();
        const reason = now?.status.containerStatuses?.[0]?.state.waiting?.reason;
        return /^(ErrImagePull|ImagePullBackOff)$/.test(reason ?? '') && now;
      },
      60_000,
    );
    await run(rollBack, 'Revision 2', 'Roll Back');
    await successor(broken.metadata.uid);
    await writer.progress();
  });

  test('Grow Volumes, interrupted after each step', async () => {
    const before = await pod();
    // The finalizer delays the deletion of the set, so that the worker crashes before it creates the new set.
    const hold = (finalizers: readonly string[]): Promise<string> =>
      cluster.must([
        '-n',
        namespace,
        'patch',
        'statefulset/pg',
        '--type=merge',
        '-p',
        JSON.stringify({ metadata: { finalizers } }),
      ]);
    await hold(['example.com/hold']);
    const old = (await live())?.metadata.uid;

    // The worker crashes while it waits for the volume.
    const waiting = new Promise<void>((resolve) => worker.client.on(planProgress, () => resolve()));
    const first = run(growVolumes, '2Gi', "Don't Retain Volumes", 'Grow and Re-create');
    await Promise.race([first, waiting]);
    await Promise.all([crash(), assert.rejects(first, { reason: 'WorkerStopped' })]);
    await outage();
    await successor('');

    await using _resizer = fakeResizer(cluster, namespace);
    const growing = run(growVolumes, '2Gi', "Don't Retain Volumes", 'Grow and Re-create');
    await Promise.race([
      growing,
      eventually(
        'the set is being deleted',

        async () => (await live())?.metadata.deletionTimestamp,
        120_000,
      ),
    ]);
    await Promise.all([crash(), assert.rejects(growing, { reason: 'WorkerStopped' })]);
    await outage();
    await eventually(
      'the garbage collector has released the pods',
      async () => (await live())?.metadata.finalizers?.join() === 'example.com/hold',
      120_000,
    );
    await hold([]);
    await eventually('the set is deleted', async () => (await live()) === undefined);
    await writer.progress();

    // Another window resumes the re-creation when it opens.
    assert.equal(savedSetsOf(worker).unfinished.length, 1);
    fake.reset('Resume…', 'Resume');
    offerResume(commandDeps(worker));
    await eventually('the set is re-created', () => savedSetsOf(worker).unfinished.length === 0);
    const set = await live();
    assert.notEqual(set?.metadata.uid, old);
    assert.equal(set?.spec.volumeClaimTemplates[0]?.spec.resources.requests.storage, '2Gi');
    const claims = await claimsIn(cluster, namespace);
    assert.deepEqual(
      claims.map(({ metadata, status }) => [metadata.name, status.capacity?.storage]),
      [['data-pg-0', '2Gi']],
    );
    const now = await pod();
    assert.equal(now?.metadata.uid, before?.metadata.uid, 'the pod was kept');
    assert.equal(now?.status.containerStatuses?.[0]?.restartCount, 0);
    await writer.progress();
  });

  test('Run Failover Drill', async () => {
    const { ref } = await successor('');
    await run(failoverDrill, 'pg-0', 'Run Drill');
    assert.notEqual((await successor('')).ref.uid, ref.uid);
    const [report = ''] = fake.texts('preview');
    const measured =
      /\| `pg-0` \| same as before \| \d[\d. ms]+ \| `pg`: \d[\d. ms]+ \| unavailable for \d[\d. ms]+, 1 connection closed \| `real-1` \|/;
    assert.match(report, measured);
    await writer.progress();
  });

  test('no acknowledged write is lost', async () => {
    await eventually('enough writes', () => writer.acknowledged.length > 100);
    await writer.stop();
    assert.deepEqual(writer.unexpected, []);
    const client = new pg.Client({ connectionString });
    await client.connect();
    const { rows } = await client.query<{ number: number }>('SELECT number FROM orders');
    await client.end();
    const stored = new Set(rows.map(({ number }) => number));

    assert.deepEqual(
      writer.acknowledged.filter((number) => !stored.has(number)),
      [],
    );
  });
});
