import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { testNamespace, type Cluster, type TestNamespace } from '../../../dev/cluster/cluster.ts';
import { pkiFolder } from '../../../dev/cluster/components.ts';
import { condaForge } from '../../../dev/cluster/condaForge.ts';
import { certificateFiles } from '../../../dev/cluster/pki.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { postgres } from '../../../dev/cluster/realNode/images/postgres/image.ts';
import { redis } from '../../../dev/cluster/realNode/images/redis/image.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { untilStarted } from '../../support/testVolume.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilReady } from '../controllers.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { Caller } from './forwardSupport.ts';

const run = promisify(execFile);

describe('real clients of a port forward', { skip, concurrency: true }, () => {
  let cluster: Cluster;
  let space: TestNamespace;
  let worker: TestWorker;

  before(async () => {
    cluster = await realNodeCluster();
    space = await testNamespace(cluster, 'clients');
    worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [space.name] });
  });

  after(async () => {
    worker.dispose();
    await space.remove();
    await cluster.stop();
  });

  /** Starts a StatefulSet with this container, and a forward to its pod. */
  async function startServer(set: string, remotePort: number, container: object) {
    const readinessProbe = { tcpSocket: { port: remotePort }, periodSeconds: 1 };
    const containers = [{ name: 'main', readinessProbe, ...container }];
    const podSpec = { terminationGracePeriodSeconds: 1, containers };
    await cluster.create(space.name, workload('StatefulSet', set, { podSpec }));
    await untilStarted(cluster, space.name, `${set}-0`);
    const member = { type: 'ordinal', set, ordinal: 0 } as const;
    const identity = { context: 'kube-sets', namespace: space.name, member, remotePort };
    const started = await worker.forwards.start({ identity, localPort: 0 });
    assert.ok(started.type === 'forward');
    const readRow = async () => {
      const row = (await worker.all('forwards')).find(({ key }) => key === started.key);
      assert.ok(row?.type === 'forward');
      return row;
    };
    return { port: started.localPort, readRow };
  }

  test('a job stays in the queue of Redis after its consumer has quit', async (t) => {
    const { port } = await startServer('queue', 6379, { image: redis.name });
    await untilReady(cluster, space.name, 'queue');
    const program = join(await condaForge('redis-server', '8', console.error), 'bin/redis-cli');
    const ask = async (...args: string[]) => (await run(program, ['-p', String(port), ...args])).stdout;
    const hasConsumer = async () => (await ask('info', 'clients')).includes('\nblocked_clients:1');
    const consumer = spawn(program, ['-p', String(port), 'blpop', 'jobs', '0']);
    t.after(() => consumer.kill());
    await eventually('the consumer waits', hasConsumer);
    consumer.kill('SIGINT');
    await eventually('Redis has seen the end', async () => !(await hasConsumer()), 15_000, 500);
    await ask('rpush', 'jobs', 'job');
    assert.equal(await ask('llen', 'jobs'), '1\n');
  });

  test('a query to PostgreSQL over TLS leaves no warning', async () => {
    const { cert, key } = certificateFiles(pkiFolder(cluster.dir), 'server');
    const env = [
      { name: 'POSTGRES_PASSWORD', value: 'example' },
      { name: 'PEM', value: `${await readFile(cert, 'utf8')}\n${await readFile(key, 'utf8')}` },
    ];
    const script = `echo "$PEM" > /tmp/pem; chmod 600 /tmp/pem; chown 999 /tmp/pem
      exec docker-entrypoint.sh postgres -c ssl=on -c ssl_cert_file=/tmp/pem -c ssl_key_file=/tmp/pem`;
    const { port, readRow } = await startServer('tls', 5432, {
      image: postgres.name,
      env,
      command: ['sh', '-ec', script],
    });
    await untilReady(cluster, space.name, 'tls');
    const psql = join(await condaForge('postgresql', '18', console.error), 'bin/psql');
    // Chance decides whether the server resets a connection.
    for (let round = 0; round < 8; round++) {
      const url = `postgresql://postgres:example@127.0.0.1:${port}?sslmode=require`;
      assert.equal((await run(psql, [url, '-Atc', 'select 1'])).stdout, '1\n');
      // containerd reports a reset within a second, and the next connection would clear the warning.
      await sleep(1_500);
      assert.equal((await readRow()).lastError, undefined);
    }
  });

  test('reaches a successor that becomes ready only after a connection', async () => {
    const { port, readRow } = await startServer('locked', 8200, {
      image: busybox.name,
      command: ['nc', '-ll', '-p', '8200', '-e', 'sh', '-c', 'touch /tmp/open; echo unlocked'],
      readinessProbe: { exec: { command: ['cat', '/tmp/open'] }, periodSeconds: 2 },
    });
    await eventually('the first pod', async () => (await readRow()).state.type === 'listening');
    await cluster.delete('pod', 'locked-0', space.name);
    await eventually(
      'the successor',
      async () => {
        const { state } = await readRow();
        return state.type === 'waiting' && state.why.includes("isn't ready");
      },
      120_000,
    );
    const caller = new Caller(port);
    await eventually('the answer', () => caller.over, 30_000);
    assert.equal(caller.text, 'unlocked\n');
  });
});
