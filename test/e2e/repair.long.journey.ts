import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { postgres } from '../../dev/cluster/realNode/images/postgres/image.ts';
import { redis } from '../../dev/cluster/realNode/images/redis/image.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { untilReady, type Pod } from '../cluster/controllers.ts';
import { skip } from '../cluster/realNodeSupport.ts';
import { RESTRICTED, restrictedSet } from '../support/repairSets.ts';
import { journey, type Journey } from './journey.ts';

const namespace = 'repair';
const title = 'repairs the real Redis, and the real PostgreSQL below a subPath, from the page';
const ownCluster = () => startCluster({ nodes: 0, realNode: true, images: [redis, postgres] });
const probe = (...command: string[]) => ({ exec: { command }, periodSeconds: 1, timeoutSeconds: 5 });

const cache = restrictedSet(
  'cache',
  {
    image: redis.name,
    args: ['--appendonly', 'yes', '--appendfsync', 'always'],
    readinessProbe: probe('redis-cli', 'ping'),
  },
  {},
  { replicas: 2 },
);
const database = restrictedSet('pg', {
  image: postgres.name,
  env: [
    { name: 'POSTGRES_PASSWORD', value: 'test' },
    { name: 'POSTGRES_DB', value: 'shop' },
  ],
  volumeMounts: [{ name: 'data', mountPath: '/var/lib/postgresql', subPath: 'pg' }],
  readinessProbe: probe('pg_isready', '-h', '127.0.0.1'),
});

async function walk({ window, cluster }: Journey): Promise<void> {
  const exec = (pod: string, script: string) =>
    cluster.must(['exec', '-n', namespace, pod, '--', 'sh', '-ec', script]);
  const uidOf = async (pod: string) => (await cluster.get<Pod>('pod', pod, namespace))?.metadata.uid;
  const button = (name: string) => window.webview.getByRole('button', { name, exact: true }).first();
  const prints = (text: RegExp) => untilPasses(async () => assert.match(await window.terminalText(), text));
  const showPage = async (name: string, state: RegExp): Promise<void> => {
    await window.until(name, state, 120_000);
    await window.palette('Go to Workload');
    await window.choose(name);
    await window.webview.getByRole('heading', { name, level: 1 }).waitFor();
  };
  const stop = async (name: string, cause: RegExp): Promise<void> => {
    await showPage(name, cause);
    await button('Repair Pod').click();
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone(`${name}-plan`);
    await window.dialog('Stop Pod');
    await button('Finish Repair').waitFor();
    await prints(/\$\s*$/m);
    await window.milestone(`${name}-terminal`);
  };
  const finish = async (name: string): Promise<void> => {
    await button('Finish Repair').click();
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone(`${name}-finish`);
    await window.dialog('Finish Repair');
    await untilReady(cluster, namespace, name);
  };

  await cluster.patch('namespace', namespace, undefined, { metadata: { labels: RESTRICTED } });
  await cluster.create(namespace, cache, database);
  await window.openView('Kube Sets');
  await window.until('cache', '2/2 ready', 180_000);
  await window.until('pg', '1/1 ready', 180_000);
  const peer = await uidOf('cache-1');
  await exec(
    'cache-0',
    'redis-cli set answer 42; echo garbage >> /data/appendonlydir/appendonly.aof.1.incr.aof',
  );
  await exec('pg-0', 'rm "$PGDATA"/pg_wal/0*');
  // The containers end during these commands. SIGQUIT keeps PostgreSQL from writing a new checkpoint.
  await cluster.kubectl(['exec', '-n', namespace, 'cache-0', '--', 'kill', '1']);
  await cluster.kubectl(['exec', '-n', namespace, 'pg-0', '--', 'kill', '-QUIT', '1']);

  await stop('cache', /Damaged append-only file/);
  await prints(/redis-check-aof --fix \/data\/appendonlydir/);
  await window.terminal('echo y | redis-check-aof --fix /data/appendonlydir/appendonly.aof.manifest');
  await prints(/Successfully truncated/);
  await finish('cache');
  assert.equal((await exec('cache-0', 'redis-cli get answer')).trim(), '42');
  assert.equal(await uidOf('cache-1'), peer);
  await window.command('workbench.action.terminal.killAll');

  await stop('pg', /valid checkpoint/);
  await prints(/\/kubesets\/data\/pg.*pg_resetwal/s);
  await window.terminal('cd /kubesets/data/pg/18/docker; pg_resetwal -f .');
  await prints(/Write-ahead log reset/);
  await window.terminal('echo "select current_database()" | postgres --single -D . shop 2>&1 | grep =');
  await prints(/current_database = "shop"/);
  await window.reload();
  await window.openView('Kube Sets');
  await showPage('pg', /Stopped for repair/);
  await finish('pg');
}

if (skip) test(title, { skip });
else journey(namespace, title, { ownCluster }, walk);
