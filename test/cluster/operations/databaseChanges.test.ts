import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, describe, test, type TestContext } from 'node:test';
import { loadAll } from 'js-yaml';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import type { RawObject } from '../../../src/kube/api/types.ts';
import { catalogue } from '../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import type { Plan } from '../../../src/plans/plan.ts';
import { progressText } from '../../../src/views/text/present.ts';
import { isSetRow } from '../../../src/views/rows/rows.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { applying } from './clientSupport.ts';
import { commandDeps, perform, planOf, riskCodes } from './commandSupport.ts';
import { type Manifest, written } from './deleteSupport.ts';
import {
  answering,
  assertDangerous,
  file,
  Scenario,
  type SetOptions,
  setRow,
  withImage,
} from './scenarioSupport.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { growVolumes } = await import('../../../src/operations/volumes/growVolumes.ui.ts');

// Upgrades, renames, stops and starts databases, with the real controllers and simulated pods.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
after(() => cluster.stop());

async function start(t: TestContext) {
  const here = await Scenario.start(cluster, 'database');
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [here.namespace] });
  t.after(() => {
    worker.dispose();
    return here[Symbol.asyncDispose]();
  });
  const operation = (objects: readonly Manifest[]) => applying(here.namespace, ...objects.map(written));
  const dialogOf = async (...objects: readonly Manifest[]) =>
    (await answering([], () => applyManifest(commandDeps(worker), file(...objects))))[0];
  return {
    here,
    worker,
    dialogOf,
    plan: (...objects: readonly Manifest[]) => planOf(worker, operation(objects)),
    apply: (...objects: readonly Manifest[]) => perform(worker, operation(objects)),
  };
}

const mounting = (mountPath: string) => ({ volumeMounts: [{ name: 'data', mountPath }] });
const mongo = (tag: string, more: SetOptions = {}): SetOptions => ({
  image: `mongo:${tag}`,
  container: mounting('/data/db'),
  ...more,
});
const messageOf = ({ risks }: Plan, code: string) => risks.find((risk) => risk.code === code)?.message ?? '';
const dataRisks = (plan: Plan) =>
  riskCodes(plan).filter((code) =>
    /^(?:database-version|new-name|data-setting|earlier-volume|.*password.*|unchecked-version)$/.test(code),
  );

describe('a change of version', () => {
  test("an upgrade and its rollback name both series, and Enter doesn't confirm", async (t) => {
    const { here, worker, dialogOf, apply, plan } = await start(t);
    const version = (tag: string) => {
      const containers = ['main', 'b', 'c'].map((name) => ({
        name,
        image: `mongo:${tag}`,
        ...mounting('/data/db'),
      }));
      return here.manifest('db', { replicas: 2, pod: { containers } });
    };
    await apply(version('8.0.4'));
    const set = await here.ready('db');
    assert.deepEqual(dataRisks(await plan(version('8.0.5'))), []);
    const dialog = await dialogOf(version('9.0.1'));
    assertDangerous(dialog, /^The upgrade of db may be irreversible\.$/);
    assert.match(dialog.text, /Back up the data first.*Hold Rollout/);
    assert.equal(dialog.text.split('mongo:9.0.1').length, 2, dialog.text);
    assert.doesNotMatch(dialog.text, /more field/);
    await apply(version('9.0.1'));
    await here.runs('db', ['mongo:9.0.1', 'mongo:9.0.1']);
    assert.deepEqual(dataRisks(await plan(version('9.0.1'))), []);
    const back = await planOf(worker, { type: 'rollBack', set });
    assert.match(messageOf(back, 'database-version'), /^MongoDB 8.0 may not read the data .* downgrades db /);
  });

  test('rolling back an upgrade that has started warns, even if it was never ready', async (t) => {
    const { here, worker } = await start(t);
    const set = await here.create('db', mongo('8'));
    const containers = [{ name: 'main', image: 'mongo:9', ...mounting('/data/db') }];
    await here.change('db', {
      template: { metadata: { labels: { [unreadyLabel]: 'true' } }, spec: { containers } },
    });
    await eventually(
      'the new pod',
      async () => (await here.pods('db'))[0]?.spec?.containers?.[0]?.image === 'mongo:9',
    );
    assert.deepEqual(dataRisks(await planOf(worker, { type: 'rollBack', set })), ['database-version']);
  });

  test('compares with the image that the pods run, and warns for a stopped set, too', async (t) => {
    const { here, plan } = await start(t);
    const onDelete = { spec: { updateStrategy: { type: 'OnDelete' } } };
    await here.create('db', mongo('8', onDelete));
    await here.change('db', {
      template: { spec: { containers: [{ name: 'main', image: 'mongo:9', ...mounting('/data/db') }] } },
    });
    assert.deepEqual(dataRisks(await plan(here.manifest('db', mongo('8', onDelete)))), []);
    await here.create('stopped', mongo('8'));
    await here.change('stopped', { replicas: 0 });
    await here.gone('pod', 'stopped-0');
    assert.deepEqual(dataRisks(await plan(here.manifest('stopped', mongo('9')))), ['database-version']);
  });

  test('Edit Workload warns, too', async (t) => {
    const { here, worker } = await start(t);
    const set = await here.create('db', mongo('8'));
    const base = (await here.get<RawObject>('sts', 'db')) ?? assert.fail('no set');
    const edited = JSON.parse(JSON.stringify(base).replaceAll('mongo:8', 'mongo:9')) as RawObject;
    assert.deepEqual(dataRisks(await planOf(worker, { type: 'edit', set, base, edited })), [
      'database-version',
    ]);
  });

  test('PostgreSQL needs a dump or pg_upgrade', async (t) => {
    const { here, dialogOf } = await start(t);
    const postgres = (tag: string) => ({
      image: `postgres:${tag}`,
      container: mounting('/var/lib/postgresql'),
    });
    await here.create('db', postgres('18'));
    const dialog = await dialogOf(here.manifest('db', postgres('19')));
    assertDangerous(dialog, /^PostgreSQL 19 can't use the existing data of db\.$/);
    assert.match(dialog.text, /PostgreSQL 18 to 19/);
    assert.match(dialog.text, /needs a dump or pg_upgrade/);
    assert.doesNotMatch(dialog.text, /mount|canary/);
  });

  test('the row counts the updated pods of a hold, and a rollback says that the hold stays', async (t) => {
    const { here, worker } = await start(t);
    const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { partition: 2 } };
    const set = await here.create('db', { replicas: 4, spec: { updateStrategy } });
    await worker.client.show('sets', true);
    const shows = (text: string) =>
      untilPasses(async () =>
        assert.deepEqual((await worker.all('sets')).filter(isSetRow).map(progressText), [text]),
      );
    await shows('on hold');
    await here.change('db', withImage('db:2'));
    await shows('2/4 updated · rollout on hold');
    assert.match(
      messageOf(await planOf(worker, { type: 'rollBack', set }), 'hold-stays'),
      /db stays on hold/,
    );
  });
});

describe('a new name', () => {
  test('names the claims with the data, and the Service that reaches both', async (t) => {
    const { here, dialogOf, apply, plan } = await start(t);
    const service = here.object('v1', 'Service', 'orders', {
      spec: { selector: { app: 'orders' }, ports: [{ port: 1 }] },
    });
    const old = here.manifest('orders');
    const renamed = { ...old, metadata: { ...old.metadata, name: 'orders-db' } };
    await apply(service, old);
    await here.ready('orders');
    const dialog = await dialogOf(renamed);
    assertDangerous(dialog, /^orders-db starts without the existing data\.$/);
    assert.match(dialog.text, /stays in data-orders-0.*Service orders will reach both/);
    assert.deepEqual(dataRisks(await plan(here.manifest('shard'))), []);
    await cluster.delete('sts', 'orders', here.namespace);
    await here.gone('pod', 'orders-0');
    assert.match(messageOf(await plan(service, renamed), 'new-name'), /stays in data-orders-0[^.]*\.$/);
    assert.deepEqual(dataRisks(await plan(old)), []);
  });
});

test('shards with one selector get no warning if they are applied together', async (t) => {
  const { here, apply, plan } = await start(t);
  const first = here.manifest('shard0');
  const second = { ...first, metadata: { ...first.metadata, name: 'shard1' } };
  await apply(first);
  await here.ready('shard0');
  assert.deepEqual(dataRisks(await plan(first, second)), []);
});

describe('scaffolds', { concurrency: 3 }, () => {
  for (const system of catalogue('StatefulSet')) {
    test(`${system.title}: no warning for a restart, a second apply, a patch, a mirror or a second scaffold`, async (t) => {
      const { here, worker, apply, plan } = await start(t);
      const { namespace } = here;
      const textOf = (name: string) => scaffold(system, { name, namespace }, randomBytes, [namespace]).text;
      const objects = (text: string) => loadAll(text) as Manifest[];
      const text = textOf('first');
      await apply(...objects(text));
      await eventually('a ready pod', async () => (await here.set('first')).status?.readyReplicas, 90_000);
      const next = text.replace(
        /(image: \S+:)(\d+(?:\.\d+)?)(\.\d+)?/g,
        (_, start: string, series: string) => `${start}${series}${series.includes('.') ? '' : '.0'}.99`,
      );
      assert.notEqual(next, text);
      const mirrored = next.replaceAll(/(?<=image: )(?:[\w-]+\.[\w.-]+\/)?/g, 'mirror.example/');
      const set = { kind: 'StatefulSet', namespace, name: 'first' } as const;
      assert.deepEqual(dataRisks(await planOf(worker, { type: 'restart', sets: [set] })), []);
      for (const changed of [text, next, mirrored, textOf('second')])
        assert.deepEqual(dataRisks(await plan(...objects(changed))), []);
    });
  }
});

test('Grow Volumes asks for a unit, and names the largest size that the quota allows for all claims', async (t) => {
  const { here, worker } = await start(t);
  const set = await here.create('db', { replicas: 2 });
  fake.reset('2');
  await assert.rejects(growVolumes(commandDeps(worker), setRow(set)), { code: 'cancelled' });
  assert.match(JSON.stringify(fake.shown), /Add a unit, such as 2Gi/);
  await here.quota({ 'requests.storage': '5Gi' });
  const grow = (size: string) => perform(worker, { type: 'grow', set, template: 'data', size });
  await assert.rejects(grow('3Gi'), /Quota exceeded: requests.storage\. Enter at most 2Gi/);
});
