import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { loadAll } from 'js-yaml';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { addDisk } from '../../../dev/cluster/realNode/disks.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { postgresql } from '../../../src/manifests/scaffold/postgresql.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { lookUpCause } from '../../../src/state/causes/cause.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { perform } from './commandSupport.ts';
import { addToPostgres, colleague, databases } from './databaseSupport.ts';
import { deleting, type Manifest } from './deleteSupport.ts';

describe('generated passwords with real databases', { skip, concurrency: true }, () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await realNodeCluster();
  });
  after(() => cluster.stop());

  for (const [system, port, addRow] of databases) {
    test(`a colleague reads the data of ${system.title} that Keep Claims has left`, async (t) => {
      const namespace = `kept-${system.id}`;
      t.after(() => cluster.removeNamespace(namespace));
      await addDisk(cluster, namespace, 'data-db-0');
      const { text } = scaffold(system, { name: 'db', namespace }, randomBytes);
      const [first, second] = [colleague(t, cluster, namespace), colleague(t, cluster, namespace)];
      await first.apply(text);
      assert.equal(await addRow(await first.copyConnectionString(port)), 1);
      await perform(first.worker, deleting(namespace, loadAll(text) as Manifest[], 'data'));
      const isGone = async () => (await cluster.list('pods', namespace)).length === 0;
      await eventually('the pod to end', isGone, 120_000);

      await second.apply(text);
      assert.equal(await addRow(await second.copyConnectionString(port)), 2);
    });
  }

  test('a scaffold replaces a manifest whose Secret is in a second file, and keeps its password', async (t) => {
    const namespace = 'pair';
    t.after(() => cluster.removeNamespace(namespace));
    await addDisk(cluster, namespace, 'data-db-0');
    const read = (name: string) => readFile(join(import.meta.dirname, '../../fixtures/scaffoldPair', name));
    const user = colleague(t, cluster, namespace);
    await user.apply([await read('db.yaml'), await read('db_secret.yaml')].join('---\n'));
    assert.equal(await addToPostgres(await user.copyConnectionString(5432)), 1);

    await user.apply(scaffold(postgresql(), { name: 'db', namespace }, randomBytes).text);
    const uri = await colleague(t, cluster, namespace).copyConnectionString(5432);
    assert.match(uri, /^postgresql:\/\/app:madeUpPassword1@/);
    assert.equal(await addToPostgres(uri), 2);
  });

  test('the cause of a missing Secret names both ways to generate it', async (t) => {
    const namespace = 'no-secret';
    t.after(() => cluster.removeNamespace(namespace));
    await addDisk(cluster, namespace, 'data-db-0');
    const { text } = scaffold(postgresql(), { name: 'db', namespace }, randomBytes);
    await cluster.must(['apply', '-f', '-'], { input: text });
    const { worker } = colleague(t, cluster, namespace);
    await worker.client.show('sets', true);
    await untilPasses(async () => {
      const rows = (await worker.all('sets')).filter((row) => row.type === 'ordinal');
      const { summary, remedy } = lookUpCause(rows[0]?.reasons[0] ?? assert.fail('No cause'));
      assert.equal(summary, 'Secret "db-credentials" not found');
      assert.match(remedy, /Apply Manifest, or with "kubectl create secret"/);
    }, 120_000);
  });
});
