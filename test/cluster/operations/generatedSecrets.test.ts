import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { loadAll } from 'js-yaml';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { catalogue } from '../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { applyRequests } from '../../../src/operations/apply/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { fake, Uri } from '../../support/fakeVscode.ts';
import { runSecretCommand, secretValues } from '../../support/scaffoldSecret.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilReady } from '../controllers.ts';
import { clientOf } from '../support.ts';
import { applying, planWith, runSteps } from './clientSupport.ts';
import { commandDeps, perform, planOf, riskCodes, shownPlan, stepLabels } from './commandSupport.ts';
import { deleting, type Manifest, written } from './deleteSupport.ts';
import { answering, assertDangerous, Scenario } from './scenarioSupport.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { deleteManifest } = await import('../../../src/operations/delete/delete.ui.ts');

const cluster = await sharedCluster();
after(() => cluster.stop());

function startWorker(t: TestContext, settings: object = {}): TestWorker {
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'], ...settings });
  t.after(() => worker.dispose());
  return worker;
}

function scaffolded(id: string, answers: Record<string, string>, existingNamespaces: string[] = []): string {
  const system = catalogue().find((one) => one.id === id) ?? assert.fail(id);
  return scaffold(system, { name: 'db', ...answers }, randomBytes, existingNamespaces).text;
}

const mongo = (namespace: string, replicas = '1'): string =>
  scaffolded('mongodb', { namespace, replicas }, [namespace]);
const applyingText = (namespace: string, text: string) =>
  applying(namespace, ...(loadAll(text) as Manifest[]).map(written));
const valuesIn = (namespace: string) => secretValues(cluster, namespace, 'db-root');

/** Returns the commands for a file with this text. */
function commandsFor(worker: TestWorker, text: string) {
  const run = (command: typeof applyManifest | typeof deleteManifest, answers: string[]) => {
    fake.files = { '/db.yaml': text };
    return answering(answers, () => command(commandDeps(worker), new Uri('/db.yaml')));
  };
  return {
    apply: async (...answers: string[]) => (await run(applyManifest, answers))[0],
    remove: async (...answers: string[]) => (await run(deleteManifest, answers))[0],
  };
}

for (const [id, name, keys] of [
  ['mongodb', 'db-root', ['password']],
  ['mysql', 'db-credentials', ['password', 'root-password']],
  ['postgresql', 'db-credentials', ['password']],
  ['redis', 'db-credentials', ['password']],
  ['elasticsearch', 'db-credentials', ['password']],
] as const) {
  test(`Apply generates the Secret of ${id} once, and shows its values nowhere`, async (t) => {
    const namespace = `generated-${randomBytes(3).toString('hex')}`;
    t.after(() => cluster.removeNamespace(namespace));
    const worker = startWorker(t);
    const text = scaffolded(id, { namespace });
    const { apply } = commandsFor(worker, text);
    await apply('Show Plan');
    const dialog = await apply('Apply');
    assert.match(dialog.text, new RegExp(`\\?\\nCreates [^]* generates .* in Secret ${name}\\.`));
    assert.equal(dialog.buttons[0], 'Apply');
    const values = await secretValues(cluster, namespace, name);
    assert.deepEqual(Object.keys(values), keys);
    assert.equal(new Set(Object.values(values)).size, keys.length);

    const second = await planOf(worker, applyingText(namespace, text));
    assert.deepEqual([second.steps, second.risks], [[], []]);
    const { metadata } = (await cluster.get('secret', name, namespace)) ?? assert.fail();
    const set = await cluster.get('sts', 'db', namespace);
    const shown = JSON.stringify([dialog, shownPlan(), worker.log, metadata, set]);
    for (const value of Object.values(values)) {
      assert.match(value, /^[\da-f]{32}$/);
      assert.ok(!shown.includes(value) && !shown.includes(btoa(value)));
    }
  });
}

test('the Secret stays with the claims, and goes with them', async (t) => {
  await using here = await Scenario.start(cluster, 'lifetime');
  const { apply, remove } = commandsFor(startWorker(t), mongo(here.namespace));
  await apply('Apply');
  await here.ready('db');
  const values = await valuesIn(here.namespace);

  const keeping = await remove('Delete, Keep Claims', 'Delete, Keep Claims');
  assert.match(keeping.text, /Keeps Secret db-root and volume claim data-db-0\.$/);
  await here.gone('pod', 'db-0');
  assert.doesNotMatch((await apply('Apply')).text, /password|Secret/);
  await here.ready('db');
  assert.deepEqual(await valuesIn(here.namespace), values);

  await remove('Delete, Keep Claims', 'Delete, Keep Claims');
  await here.gone('pod', 'db-0');
  assert.match((await remove('Delete with Data')).text, /Secret db-root/);
  assert.deepEqual(await cluster.list('secrets', here.namespace), []);
});

test('the Secret and its namespace stay as long as a retained volume', async (t) => {
  const namespace = `retained-${randomBytes(3).toString('hex')}`;
  t.after(() => cluster.removeNamespace(namespace));
  const { apply, remove } = commandsFor(startWorker(t), scaffolded('mongodb', { namespace, replicas: '1' }));
  await apply('Apply');
  await untilReady(cluster, namespace, 'db');
  const values = await valuesIn(namespace);
  const [{ spec } = assert.fail()] = await cluster.list<{ spec: { volumeName: string } }>('pvc', namespace);
  const reclaim = (persistentVolumeReclaimPolicy: string) =>
    cluster.patch('pv', spec.volumeName, undefined, { spec: { persistentVolumeReclaimPolicy } });
  await reclaim('Retain');
  const { text } = await remove('Delete with Data', 'Delete with Claims');
  t.diagnostic(text);
  assert.match(text, /stays, because a retained volume needs the password in Secret db-root/);
  // Only the Released volume is left.
  await assert.rejects(remove(), /Nothing to delete\. Namespace .* stays/);
  assert.deepEqual(await valuesIn(namespace), values);
  await reclaim('Delete');
});

for (const readSecrets of [true, false]) {
  test(`Apply adds no key to a Secret with an owner (readSecrets: ${readSecrets})`, async (t) => {
    await using here = await Scenario.start(cluster, 'owned');
    const { namespace } = here;
    await cluster.create(namespace, here.object('v1', 'ConfigMap', 'owner'));
    const owner = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      name: 'owner',
      uid: await here.uid('configmap', 'owner'),
    };
    const metadata = { name: 'db-root', ownerReferences: [owner] };
    await cluster.create(namespace, {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata,
      stringData: { user: 'a' },
    });
    const plan = await perform(startWorker(t, { readSecrets }), applyingText(namespace, mongo(namespace)));
    assert.equal(riskCodes(plan).includes('secret-owned'), readSecrets);
    assert.deepEqual(Object.keys(await valuesIn(namespace)), ['user']);
  });
}

test('Apply warns of an empty password, also if nothing changes', async (t) => {
  await using here = await Scenario.start(cluster, 'empty');
  const { namespace } = here;
  await cluster.create(namespace, here.object('v1', 'Secret', 'db-root', { stringData: { password: '' } }));
  const worker = startWorker(t);
  assertDangerous(await commandsFor(worker, mongo(namespace)).apply('Apply'), /A password is empty/);
  fake.reset();
  await applyManifest(commandDeps(worker), new Uri('/db.yaml'));
  assert.match(fake.texts('warning').join(), /^Key "password" of Secret db-root is empty/);
});

test('a copy for another namespace gets and loses a Secret of its own', async (t) => {
  await using here = await Scenario.start(cluster, 'original');
  await using there = await Scenario.start(cluster, 'copy');
  const worker = startWorker(t);
  await commandsFor(worker, mongo(here.namespace)).apply('Apply');
  const values = await valuesIn(here.namespace);
  const copy = commandsFor(worker, mongo(here.namespace).replaceAll(here.namespace, there.namespace));
  await copy.apply('Apply');
  await there.ready('db');
  assert.notDeepEqual(await valuesIn(there.namespace), values);
  await copy.remove('Delete with Data', 'Delete with Data');
  assert.equal(await there.get('secret', 'db-root'), undefined);
  assert.deepEqual(await valuesIn(here.namespace), values);
});

test('a pod without a controller keeps the Secret that it reads', async (t) => {
  await using here = await Scenario.start(cluster, 'client');
  const [worker, { namespace }] = [startWorker(t), here];
  await perform(worker, applyingText(namespace, mongo(namespace)));
  await here.ready('db');
  const containers = [{ name: 'main', image: 'app:1', envFrom: [{ secretRef: { name: 'db-root' } }] }];
  await cluster.create(namespace, here.object('v1', 'Pod', 'client', { spec: { containers } }));
  await perform(worker, deleting(namespace, loadAll(mongo(namespace)) as Manifest[]));
  await here.uid('secret', 'db-root');
});

test('Enter confirms no new password for existing volumes', async (t) => {
  await using here = await Scenario.start(cluster, 'lost');
  const { apply } = commandsFor(startWorker(t), mongo(here.namespace));
  await apply('Apply');
  await here.ready('db');
  await cluster.patch('secret', 'db-root', here.namespace, { data: null });
  assertDangerous(await apply('Apply'), /^The new password may not open the existing data\.$/);
  assert.deepEqual(Object.keys(await valuesIn(here.namespace)), ['password']);
  await cluster.delete('secret', 'db-root', here.namespace);
  assertDangerous(await apply(), /^The new password may not open the existing data\.$/);
});

for (const readSecrets of [true, false]) {
  test(`a replica set gets a key file, and keeps the password (readSecrets: ${readSecrets})`, async (t) => {
    await using here = await Scenario.start(cluster, 'keyfile');
    const [worker, { namespace }] = [startWorker(t, { readSecrets }), here];
    await perform(worker, applyingText(namespace, mongo(namespace)));
    await here.ready('db');
    const { password } = await valuesIn(namespace);
    const operation = applyingText(namespace, mongo(namespace, 'replicaSet'));
    const plan = await perform(worker, operation);
    assert.deepEqual(
      plan.steps.flatMap(({ generatedKeys = [] }) => generatedKeys),
      ['keyfile'],
    );
    assert.doesNotMatch(riskCodes(plan).join(), /password|obstacle/);
    assert.equal(
      plan.risks.some(({ message }) => message === "Couldn't check all secrets."),
      !readSecrets,
    );
    const values = await valuesIn(namespace);
    assert.deepEqual([Object.keys(values), values['password']], [['keyfile', 'password'], password]);
    assert.deepEqual((await planOf(worker, operation)).steps, []);
  });
}

test('of two people who apply at once, the second changes no value', async (t) => {
  await using here = await Scenario.start(cluster, 'race');
  const { namespace } = here;
  const client = await clientOf(cluster.kubeconfig);
  t.after(() => client.dispose());
  const planSecret = async (replicas: string) => {
    const plan = await planWith(client, applyingText(namespace, mongo(namespace, replicas)));
    return { ...plan, steps: plan.steps.filter(({ type }) => type === 'generateSecret') };
  };
  const [single, replicaSet] = [await planSecret('1'), await planSecret('replicaSet')];
  await runSteps(client, single);
  const { password } = await valuesIn(namespace);
  const addition = await planSecret('replicaSet');
  await runSteps(client, replicaSet);
  const values = await valuesIn(namespace);
  assert.deepEqual([Object.keys(values), values['password']], [['keyfile', 'password'], password]);
  await Promise.all([single, replicaSet, addition].map((plan) => runSteps(client, plan)));
  assert.deepEqual(await valuesIn(namespace), values);
});

test('nothing is applied if a key is missing from an immutable Secret', async (t) => {
  await using here = await Scenario.start(cluster, 'immutable');
  const secret = here.object('v1', 'Secret', 'db-root', {
    immutable: true,
    stringData: { password: 'mine' },
  });
  await cluster.create(here.namespace, secret);
  const operation = applyingText(here.namespace, mongo(here.namespace, 'replicaSet'));
  await assert.rejects(perform(startWorker(t), operation), /Can't generate .* Secret db-root: .*immutable/);
  assert.equal(await here.get('sts', 'db'), undefined);
});

for (const [verbs, isGenerated] of [
  [['get', 'list', 'create', 'patch', 'delete'], true],
  [['create'], true],
  [['watch'], false],
] as const) {
  test(`Apply works in one namespace, with the right to ${verbs.join(', ')} Secrets`, async (t) => {
    await using here = await Scenario.start(cluster, 'rights');
    const { namespace } = here;
    const resources = ['statefulsets', 'services', 'pods', 'persistentvolumeclaims'];
    const rules = [
      { apiGroups: ['', 'apps'], resources, verbs: ['*'] },
      { apiGroups: [''], resources: ['secrets'], verbs },
    ];
    const binding = { roleRef: { kind: 'Role', name: 'dev' }, subjects: [{ kind: 'User', name: namespace }] };
    await cluster.create(
      namespace,
      here.object('rbac.authorization.k8s.io/v1', 'Role', 'dev', { rules }),
      here.object('rbac.authorization.k8s.io/v1', 'RoleBinding', 'dev', binding),
    );
    const kubeconfig = [await cluster.user(namespace, [], namespace)];
    const worker = startWorker(t, { kubeconfig, namespaces: [namespace] });
    const { text } = await commandsFor(worker, mongo(namespace)).apply('Apply');
    assert.match(text, isGenerated ? /generates a random password/ : /Couldn't check or generate Secret /);
    assert.equal((await here.get('secret', 'db-root')) !== undefined, isGenerated);
    await untilReady(cluster, namespace, 'db');
  });
}

test('a kustomization builds the scaffold, and its overlay gets a Secret', async (t) => {
  await using here = await Scenario.start(cluster, 'overlay');
  const folder = await mkdtemp(join(cluster.dir, 'overlay-'));
  await writeFile(join(folder, 'db.yaml'), mongo('default'));
  const kustomization = { resources: ['db.yaml'], namespace: here.namespace, namePrefix: 'dev-' };
  await writeFile(join(folder, 'kustomization.yaml'), JSON.stringify(kustomization));
  const built = await cluster.must(['kustomize', folder]);
  const plan = await perform(startWorker(t), applyingText('default', built));
  assert.doesNotMatch(riskCodes(plan).join(), /obstacle/);
  assert.deepEqual(Object.keys(await valuesIn(here.namespace)), ['password']);
});

test("Apply and Delete leave alone the Secret of the scaffold's command", async (t) => {
  await using here = await Scenario.start(cluster, 'by-hand');
  const [worker, { namespace }] = [startWorker(t), here];
  const text = mongo(namespace, 'replicaSet');
  await runSecretCommand(cluster, text);
  const values = await valuesIn(namespace);
  const plan = await perform(worker, applyingText(namespace, text));
  assert.doesNotMatch(stepLabels(plan).join(), /Secret/);
  await here.ready('db');
  await perform(worker, deleting(namespace, loadAll(text) as Manifest[]));
  assert.deepEqual(await valuesIn(namespace), values);
});

test('a diff says that applying generates the Secret, and creates nothing', async (t) => {
  await using here = await Scenario.start(cluster, 'diff');
  const { client } = startWorker(t);
  const objects = (loadAll(mongo(here.namespace)) as Manifest[]).map(written);
  const where = await client.request(stateRequests.where);
  const { remarks } = await client.request(applyRequests.diff, { objects, where });
  assert.deepEqual(remarks, ['Applying generates a random password in Secret db-root.']);
  assert.equal(await here.get('secret', 'db-root'), undefined);
});
