import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { statuses } from '../../support/causeCases.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { clientOf } from '../support.ts';
import { applying, performWith, planWith } from './clientSupport.ts';
import { untilBound, written, type Manifest } from './deleteSupport.ts';
import { crash, noClaims, Scenario, withImage, type SetOptions } from './scenarioSupport.ts';

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'passwords');
const { namespace } = here;
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const KEY = 'MYSQL_ROOT_PASSWORD';
const dataMount = { name: 'data', mountPath: '/var/lib/mysql' };

const secret = (name: string, password: string, TZ = 'UTC') =>
  here.object('v1', 'Secret', name, { stringData: { [KEY]: password, TZ } });
const fromKey = (name: string, variable = KEY) => ({
  env: [{ name: variable, valueFrom: { secretKeyRef: { name, key: KEY } } }],
});
const database = (name: string, container: object, options: SetOptions = {}) =>
  here.manifest(name, {
    image: 'mysql:8.4',
    container: { volumeMounts: [dataMount], ...container },
    ...options,
  });

async function start(set: Manifest): Promise<void> {
  await performWith(
    client,
    applying(namespace, written(secret(set.metadata.name, 'öld-word')), written(set)),
  );
  await here.ready(set.metadata.name);
  await untilBound(cluster, namespace);
}

/** Returns what the plan of an apply says about passwords and restarts. */
async function advice(...objects: readonly Manifest[]): Promise<string> {
  const { risks } = await planWith(client, applying(namespace, ...objects.map(written)));
  assert.doesNotMatch(JSON.stringify(risks), /-word|refusal/);
  const kinds = risks.flatMap(({ code, headline }) => {
    if (code === 'first-password') return headline ? 'warning' : 'reminder';
    return code === 'stale-environment' ? 'restart' : [];
  });
  return kinds.join();
}

test('warns only if a changed password meets data', async () => {
  const set = database('key', fromKey('key'));
  assert.equal(await advice(secret('key', 'öld-word'), set), '');
  await start(set);
  assert.equal(await advice(secret('key', 'new-word')), 'warning');
  const scaled = database('key', fromKey('key'), { replicas: 2 });
  assert.equal(await advice(secret('key', 'new-word'), scaled), 'warning');
  assert.equal(await advice(secret('key', 'öld-word'), scaled), '');
  assert.equal(await advice(scaled), '');
});

test('tells the password from the other keys of envFrom', async () => {
  await start(database('all', { envFrom: [{ secretRef: { name: 'all' } }] }));
  assert.equal(await advice(secret('all', 'new-word')), 'warning');
  assert.equal(await advice(secret('all', 'öld-word', 'CET')), 'restart');
});

test('finds a password in a mounted file', async () => {
  const env = [{ name: `${KEY}_FILE`, value: `/run/login/${KEY}` }];
  const volumeMounts = [dataMount, { name: 'login', mountPath: '/run/login' }];
  const volumes = [{ name: 'login', secret: { secretName: 'file' } }];
  await start(database('file', { env, volumeMounts }, { pod: { volumes } }));
  assert.equal(await advice(secret('file', 'new-word')), 'warning');
  assert.equal(await advice(secret('file', 'öld-word', 'CET')), '');
});

test('finds a password in a renamed file', async () => {
  const env = [{ name: `${KEY}_FILE`, value: '/run/login/db/password' }];
  const volumeMounts = [dataMount, { name: 'login', mountPath: '/run/login' }];
  const items = [{ key: KEY, path: 'db/password' }];
  const volumes = [{ name: 'login', secret: { secretName: 'renamed', items } }];
  const set = database('renamed', { env, volumeMounts }, { pod: { volumes } });
  await start(set);
  assert.equal(await advice(secret('renamed', 'new-word')), 'warning');
  assert.equal(await advice(secret('renamed', 'öld-word', 'CET'), set), '');
});

test('follows a reference to another variable', async () => {
  const env = [...fromKey('indirect', 'PW').env, { name: KEY, value: '$(PW)' }];
  await start(database('indirect', { env }));
  assert.equal(await advice(secret('indirect', 'new-word')), 'warning');
  assert.equal(await advice(database('indirect', { env }, { replicas: 2 })), '');
  assert.equal(await advice(secret('indirect', 'öld-word'), database('indirect', fromKey('indirect'))), '');
});

test('compares a password in the template, also if it moves to a Secret', async () => {
  const withValue = (value: string) => database('plain', { env: [{ name: KEY, value }] });
  await start(withValue('öld-word'));
  assert.equal(await advice(withValue('new-word')), 'warning');
  const moved = database('plain', fromKey('moved'));
  assert.equal(await advice(secret('moved', 'öld-word'), moved), '');
  assert.equal(await advice(secret('moved', 'new-word'), moved), 'warning');
});

test('with kept claims, compares with the old Secret, or reminds if that is gone', async () => {
  const set = database('kept', fromKey('kept'));
  await start(set);
  await cluster.must(['-n', namespace, 'delete', 'sts/kept', '--cascade=foreground']);
  assert.equal(await advice(secret('kept', 'öld-word'), set), '');
  assert.equal(await advice(secret('kept', 'new-word'), set), 'warning');
  await cluster.must(['-n', namespace, 'delete', 'secret/kept']);
  assert.equal(await advice(secret('kept', 'new-word'), set), 'reminder');
});

test('advises a restart if the next start reads the password', async () => {
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  await start(
    database('redis', { ...fromKey('redis', 'REDIS_PASSWORD'), volumeMounts }, { image: 'redis:8' }),
  );
  assert.equal(await advice(secret('redis', 'new-word')), 'restart');
  const pod = { volumes: [{ name: 'data', emptyDir: {} }] };
  await start(database('scratch', fromKey('scratch'), { pod, spec: noClaims }));
  assert.equal(await advice(secret('scratch', 'new-word')), 'restart');
});

test('advises Roll Back only if more than a restart has changed the template that worked', async () => {
  const remedyAfterRestart = async (name: string, image: string) => {
    await here.create(name, { replicas: 2, spec: { updateStrategy: { rollingUpdate: { partition: 1 } } } });
    await here.change(name, withImage(image));
    await here.runs(name, ['db:1', image]);
    const oldUid = await here.uid('pod', `${name}-1`);
    await cluster.must(['-n', namespace, 'rollout', 'restart', `sts/${name}`]);
    await here.gone('pod', `${name}-1`, oldUid);
    await here.runs(name, ['db:1', image]);
    await here.failProbe(`${name}-1`);
    await crash(cluster, namespace, `${name}-1`);
    const sets = await statuses(cluster.kubeconfig, '-n', namespace);
    return sets.find((set) => set.name === name)?.cause?.remedy ?? assert.fail('No cause');
  };
  assert.doesNotMatch(await remedyAfterRestart('restarted', 'db:1'), /Roll Back|Revisions/);
  assert.match(await remedyAfterRestart('upgraded', 'db:2'), /Roll Back/);
});

test('warns if an operator is about to overwrite the password', async () => {
  const group = 'secrets.example';
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const spec = {
    group,
    scope: 'Namespaced',
    names: { kind: 'ExternalSecret', plural: 'externalsecrets' },
    versions: [{ name: 'v1', served: true, storage: true, schema }],
  };
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `externalsecrets.${group}` },
    spec,
  };
  const external = (name: string) => here.object(`${group}/v1`, 'ExternalSecret', name, { spec: {} });
  await start(database('taken', fromKey('taken')));
  await performWith(client, applying(namespace, written(definition), written(external('other'))));
  assert.equal(await advice(external('unused')), '');
  assert.equal(await advice(external('taken')), 'warning');
  await performWith(client, applying(namespace, written(external('taken'))));
  assert.equal(await advice({ ...external('taken'), spec: { refreshInterval: '1h' } }), '');
});
