import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { sharedCluster } from '../../../../dev/cluster/cluster.ts';
import type { RawObject } from '../../../../src/kube/api/types.ts';
import { findRefusal } from '../../../../src/plans/planFacts.ts';
import { withoutContents } from '../../../../src/plans/plan.worker.ts';
import { fake } from '../../../support/fakeVscode.ts';
import { TestWorker } from '../../../support/worker.ts';
import { clientOf } from '../../support.ts';
import { applying, performWith, planWith } from '../clientSupport.ts';
import { commandDeps } from '../commandSupport.ts';
import { written, type Manifest } from '../deleteSupport.ts';
import { answering, file, noClaims, Scenario } from '../scenarioSupport.ts';

// The situations in which people notice whether Apply Manifest is `kubectl apply`.

const { applyManifest } = await import('../../../../src/operations/apply/applyManifest.ui.ts');

const cluster = await sharedCluster();
const here = await Scenario.start(cluster, 'apply-cases');
const { namespace } = here;
const client = await clientOf(cluster.kubeconfig);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
after(async () => {
  worker.dispose();
  client.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const plan = (...objects: readonly Manifest[]) =>
  planWith(client, applying(namespace, ...objects.map(written)));
const apply = (object: Manifest) => performWith(client, applying(namespace, written(object)));
const refusal = async (...objects: readonly Manifest[]) => findRefusal(await plan(...objects))?.message ?? '';
const command = (object: Manifest) => () => applyManifest(commandDeps(worker), file(object));
const kubectl = (line: string, object?: Manifest) =>
  cluster.must(['-n', namespace, ...line.split(' '), ...(object ? ['-f', '-'] : [])], {
    input: JSON.stringify(object),
  });

function withVariables(name: string, ...variables: readonly string[]): Manifest {
  const env = variables.map((variable) => ({ name: variable, value: '1' }));
  return here.manifest(name, { spec: noClaims, container: { env } });
}

async function variablesOf(name: string): Promise<unknown> {
  return (await here.set(name)).spec?.template?.spec?.containers?.[0]?.env?.map((variable) => variable.name);
}

function withMetadata(object: Manifest, metadata: object): Manifest {
  return { ...object, metadata: { ...object.metadata, ...metadata } };
}

suite('Apply Manifest', () => {
  for (const [name, pipeline] of [
    ['client-side', 'apply'],
    ['server-side', 'apply --server-side'],
  ] as const) {
    test(`the next ${name} deployment removes a hot fix`, async () => {
      await kubectl('apply', withVariables(name, 'A'));
      await apply(withVariables(name, 'A', 'SKIP_AUTH'));
      await kubectl(pipeline, withVariables(name, 'A'));
      assert.deepEqual(await variablesOf(name), ['A']);
    });
  }

  test('an unchanged file keeps the other keys of a Secret', async () => {
    const secret = (stringData: object) => here.object('v1', 'Secret', 'kept', { stringData });
    await kubectl('apply', secret({ user: 'app', password: 'only-copy' }));
    await kubectl('apply', secret({ user: 'app' }));
    assert.deepEqual((await apply(secret({ user: 'app' }))).steps, []);
    assert.equal(await kubectl('get secret/kept -o jsonpath={.data.password}'), btoa('only-copy'));
  });

  test('removes a variable that has come from an edit, once a manifest has had it', async () => {
    await apply(withVariables('edited', 'A'));
    await kubectl('set env sts/edited B=1');
    fake.reset();
    await command(withVariables('edited', 'A'))();
    assert.match(fake.texts('information').join(), /^Applying would change nothing in /);
    await apply(withVariables('edited', 'A', 'B'));
    await apply(withVariables('edited', 'A'));
    assert.deepEqual(await variablesOf('edited'), ['A']);
  });

  test('says so if it only records the manifest', async () => {
    await kubectl('create', withVariables('created', 'A', 'B'));
    await here.ready('created');
    const [{ text }] = await answering(['Apply'], command(withVariables('created', 'A')));
    assert.match(
      text,
      /\?\nApplying would change nothing but kubectl's record of the last applied manifest\.$/,
    );
    assert.deepEqual(await variablesOf('created'), ['A', 'B']);
    assert.deepEqual((await plan(withVariables('created', 'A'))).steps, []);
  });

  test('refuses an object that is being deleted', async () => {
    const held = withMetadata(withVariables('leaving', 'A'), { finalizers: ['test.example/hold'] });
    await apply(held);
    await cluster.delete('sts', 'leaving', namespace);
    assert.match(await refusal(held), /^StatefulSet \S*leaving is being deleted\./);
    await cluster.patch('sts', 'leaving', namespace, { metadata: { finalizers: null } });
  });

  test('restores a backup, and explains why the same file fails afterward', async () => {
    const old = { uid: '11111111-2222-3333-4444-555555555555', resourceVersion: '1' };
    const backup = withMetadata(withVariables('restored', 'A'), old);
    await apply(backup);
    await here.ready('restored');
    await assert.rejects(kubectl('apply', backup));
    assert.match(await refusal(backup), /Remove metadata\.resourceVersion and metadata\.uid/);
    await apply(withVariables('restored', 'B'));
    assert.deepEqual(await variablesOf('restored'), ['B']);
  });

  test("Enter doesn't re-create a set for a misspelled serviceName", async () => {
    await apply(here.manifest('named', { spec: noClaims }));
    await here.ready('named');
    const misspelled = here.manifest('named', { spec: { ...noClaims, serviceName: 'nmaed' } });
    const [{ text, buttons }] = await answering([], command(misspelled));
    assert.deepEqual(buttons, ['Show Plan', 'Apply and Re-create']);
    assert.match(
      text,
      /DNS names change when they are next re-created: named-0\.named becomes named-0\.nmaed/,
    );
  });

  test('re-creates a set from an exported manifest, with its other changes', async () => {
    await apply(withVariables('exported', 'A'));
    const { metadata } = await here.ready('exported').then(() => here.set('exported'));
    const changed = here.manifest('exported', { spec: { ...noClaims, serviceName: 'other' }, image: 'db:2' });
    await apply(withMetadata(changed, { uid: metadata.uid }));
    await here.runs('exported', ['db:2']);
  });

  test('leaves empty values out of a new object', async () => {
    const spec = { clusterIP: 'None', selector: { app: 'db', version: null } };
    await apply(here.object('v1', 'Service', 'empty', { spec }));
    assert.equal(await kubectl('get service/empty -o jsonpath={.spec.selector}'), '{"app":"db"}');
    assert.deepEqual((await plan(here.object('v1', 'Service', 'empty', { spec }))).steps, []);
  });

  test("explains a list that can't be merged, without its values", async () => {
    const withEnv = (...env: readonly object[]) =>
      here.manifest('lists', { spec: noClaims, container: { env } });
    await apply(withEnv({ name: 'A', value: '1' }));
    const refused = withoutContents(await plan(withEnv({ value: 'hidden' })));
    assert.match(findRefusal(refused)?.message ?? '', /A list item has no "name"/);
    assert.doesNotMatch(JSON.stringify(refused), /hidden/);
  });

  test('applies nothing if one object is invalid, and says so', async () => {
    const invalid = here.manifest('negative', { replicas: -1 });
    assert.match(await refusal(withVariables('valid'), invalid), /spec\.replicas.* Nothing was applied\./);
  });

  test('says what to do about a missing namespace', async () => {
    const lost = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'lost', namespace: 'nowhere' } };
    assert.match(await refusal(lost), /not found\. Create the namespace first/);
  });

  test('lets the administrator of a namespace apply a role together with its binding', async (t) => {
    await kubectl('create rolebinding ada --clusterrole=admin --user=apply-ada');
    const own = await clientOf(await cluster.user('apply-ada'));
    t.after(() => own.dispose());
    const apiGroup = 'rbac.authorization.k8s.io';
    const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }];
    const binding = here.object(`${apiGroup}/v1`, 'RoleBinding', 'peers', {
      roleRef: { apiGroup, kind: 'Role', name: 'peers' },
    });
    const role = here.object(`${apiGroup}/v1`, 'Role', 'peers', { rules });
    await performWith(own, applying(namespace, written(binding), written(role)));
    assert.ok(await here.get('rolebinding', 'peers'));
  });

  test('names a field of the wrong type without its value, in a new or an existing object', async () => {
    const secret = (password: unknown) => here.object('v1', 'Secret', 'typed', { stringData: { password } });
    for (const exists of [false, true]) {
      if (exists) await apply(secret('first-value'));
      for (const password of [738_291, ['738291'], { inner: '738291' }]) {
        const refused = withoutContents(await plan(secret(password)));
        assert.match(findRefusal(refused)?.message ?? '', /stringData\.password: expected string/);
        assert.doesNotMatch(JSON.stringify(refused), /738291|first-value/);
      }
    }
    const changed = JSON.stringify(withoutContents(await plan(secret('second-value'))));
    for (const value of ['first-value', 'second-value'].flatMap((text) => [text, btoa(text)]))
      assert.ok(!changed.includes(value), value);
  });

  test('no error quotes an old or new value of a Secret, whatever the message', async () => {
    const secret = (fields: object) => here.object('v1', 'Secret', 'quoted', fields);
    await apply(secret({ stringData: { old: 'MadeUp"Old' } }));
    const stringData = { a: 'MadeUp<New' };
    const mistakes = [
      secret({ stringData, $patch: 'merge' }),
      secret({ stringData, $retainKeys: ['type'] }),
      secret({ stringData, type: 'MadeUp"Old' }),
      secret({ data: { a: btoa('MadeUp<New') }, type: 'MadeUp<New' }),
    ];
    for (const mistake of mistakes) {
      const refused = withoutContents(await plan(mistake));
      assert.ok(findRefusal(refused), JSON.stringify(mistake));
      assert.doesNotMatch(JSON.stringify(refused), /MadeUp|TWFkZVVw/);
    }
  });

  test('names the way out if the annotation would be too large', async () => {
    const large = here.object('v1', 'ConfigMap', 'large', { data: { text: 'x'.repeat(300_000) } });
    await assert.rejects(kubectl('apply', large), /Too long/);
    assert.match(await refusal(large), /kubectl apply --server-side/);
  });

  test('reads scalars like kubectl, and keeps large integers exact', async () => {
    const text = (name: string) => `apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: ${name}}
revision: 9223372036854775807
data: {date: 2026-01-31, time: 12:30, float: 1e3, octal: 0o17, short: y}
`;
    const object = { apiVersion: 'apps/v1', kind: 'ControllerRevision', name: 'ours', namespace };
    await performWith(client, applying(namespace, { ...object, text: text('ours') }));
    await cluster.must(['-n', namespace, 'apply', '-f', '-'], { input: text('theirs') });
    const read = (name: string) =>
      kubectl(`get controllerrevision/${name} -o jsonpath={.revision}{.data}{.metadata.annotations}`);
    assert.equal(await read('ours'), (await read('theirs')).replace('theirs', 'ours'));
  });

  test('keeps the blank lines after an escaped line break, like kubectl', async () => {
    const text = (name: string) => `apiVersion: v1
kind: ConfigMap
metadata: {name: ${name}}
data:
  run.sh: "set -e\\

    echo one\\

    echo two"
`;
    const object = { apiVersion: 'v1', kind: 'ConfigMap', name: 'ours', namespace };
    await performWith(client, applying(namespace, { ...object, text: text('ours') }));
    await cluster.must(['-n', namespace, 'apply', '-f', '-'], { input: text('theirs') });
    const read = (name: string) => kubectl(`get configmap/${name} -o jsonpath={.data}`);
    assert.equal(await read('ours'), await read('theirs'));
  });

  test('merges finalizers, and lists whose shared ports stay the same, like kubectl', async () => {
    const dns = (protocol: string, name = protocol.toLowerCase()) => ({ name, port: 53, protocol });
    const metrics = { name: 'metrics', port: 9153 };
    const versions = [
      [['a'], [dns('UDP'), dns('TCP')]],
      [
        ['b', 'a'],
        [dns('UDP'), dns('TCP'), metrics],
      ],
      [['b'], [metrics, dns('UDP'), dns('TCP')]],
      [['c'], [dns('UDP'), dns('TCP')]],
      [[], [metrics, dns('UDP'), dns('TCP')]],
    ] as const;
    for (const [finalizers, ports] of versions) {
      const service = (name: string) =>
        withMetadata(here.object('v1', 'Service', name, { spec: { clusterIP: 'None', ports } }), {
          finalizers: finalizers.map((finalizer) => `test.example/${finalizer}`),
        });
      const read = async (name: string) => {
        const { metadata, spec } = (await here.get<RawObject>('service', name)) ?? {};
        return [metadata?.finalizers, spec];
      };
      await apply(service('ours'));
      await kubectl('apply', service('theirs'));
      assert.deepEqual(await read('ours'), await read('theirs'));
    }
  });
});
