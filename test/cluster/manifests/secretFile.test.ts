import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { mongodb } from '../../../src/manifests/scaffold/mongodb.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { secretFileOf } from '../../../src/manifests/scaffold/secretFile.ts';
import { fake, Uri } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps } from '../operations/commandSupport.ts';
import { answering } from '../operations/scenarioSupport.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { deleteManifest } = await import('../../../src/operations/delete/delete.ui.ts');

const cluster = await sharedCluster();
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
const deps = commandDeps(worker);
const namespaces: string[] = [];
after(async () => {
  worker.dispose();
  await Promise.all(namespaces.map((name) => cluster.removeNamespace(name)));
  await cluster.stop();
});

const secretFile = secretFileOf('db.yaml');

/** Returns the two files of a scaffold with a new namespace. */
function scaffolded() {
  const namespace = `apart-${randomBytes(3).toString('hex')}`;
  namespaces.push(namespace);
  const { apart } = scaffold(mongodb(), { name: 'db', namespace }, randomBytes);
  assert.ok(apart);
  const keys = async () =>
    Object.keys((await cluster.get<{ data: object }>('secret', 'db-root', namespace))?.data ?? {});
  return { manifest: apart.manifest(secretFile).text, secret: apart.secret, keys };
}

test('kubectl applies the folder of a scaffold at the first try', async () => {
  const { manifest, secret, keys } = scaffolded();
  const folder = await mkdtemp(join(cluster.dir, 'scaffold-'));
  await writeFile(join(folder, 'db.yaml'), manifest);
  await writeFile(join(folder, secretFile), secret);
  await cluster.must(['apply', '-f', folder]);
  assert.deepEqual(await keys(), ['password', 'username']);
});

test("Apply and Delete include the Secret's file, and name it", async () => {
  const { manifest, secret, keys } = scaffolded();
  fake.files = { '/app/db.yaml': manifest, [`/app/${secretFile}`]: secret };
  const [applied] = await answering(['Apply'], () => applyManifest(deps, new Uri('/app/db.yaml')));
  assert.match(applied.text, /^Apply \S*db\.yaml, \S*db_secret\.yaml to [^?]+\?\n/);
  assert.deepEqual(await keys(), ['password', 'username']);
  const deleted = await answering(['Delete, Keep Claims', 'Delete, Keep Claims'], () =>
    deleteManifest(deps, new Uri('/app/db.yaml')),
  );
  assert.match(deleted[0].text, /^Delete .* of \S*db\.yaml, \S*db_secret\.yaml in /);
  assert.deepEqual(await keys(), []);
});

test("in a clone, Apply warns until the manifest's command has created the Secret", async () => {
  const { manifest, keys } = scaffolded();
  fake.files = { '/app/db.yaml': manifest };
  const apply = () => answering(['Apply'], () => applyManifest(deps, new Uri('/app/db.yaml')));
  const [first] = await apply();
  assert.match(first.text, /^Apply db\.yaml to .*\ndb-0 won't start: Secret "db-root" not found/);

  const command = /^# {3}kubectl.*(?:\n# {5}.*)*/m.exec(manifest)?.[0].replace(/^#/gm, '') ?? assert.fail();
  const env = {
    KUBECONFIG: cluster.kubeconfig,
    PATH: `${dirname(cluster.kubectlPath)}:${process.env['PATH']}`,
  };
  await promisify(execFile)('sh', ['-c', command], { env });
  assert.deepEqual(await keys(), ['password', 'username']);
  fake.files = { '/app/db.yaml': manifest.replace('replicas: 1', 'replicas: 2') };
  assert.doesNotMatch((await apply())[0].text, /db-root/);
});
