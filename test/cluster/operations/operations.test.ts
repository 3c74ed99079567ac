import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { diffAll } from '../../../src/operations/apply/diff.worker.ts';
import { getObject } from '../../../src/kube/api/typedClients.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { ApplyOutcome } from '../../../src/plans/model/applyOutcome.ts';
import { claimTemplate, clientOf, statefulSet } from '../support.ts';
import type { ManifestObject } from '../../../src/kube/api/types.ts';
import { applyOnce, type ApplyOptions } from '../../../src/plans/steps/helpers/clientSideApply.worker.ts';
import { untilGone } from '../../../src/plans/steps/delete.worker.ts';
import { applying, performWith, planWith, runSteps, verdicts } from './clientSupport.ts';
import { keptNames, lostNames, riskCodes, stepLabels } from './commandSupport.ts';
import { untilReady } from '../controllers.ts';

const cluster = await sharedCluster();
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await cluster.stop();
});

const document = (
  kind: string,
  name: string,
  text: string,
  namespace?: string,
  apiVersion = 'v1',
): ManifestObject => ({
  text,
  apiVersion,
  kind,
  name,
  namespace,
});
const set = (text: string, name = 'db'): ManifestObject =>
  document('StatefulSet', name, text, undefined, 'apps/v1');

const apply = async (object: ManifestObject, options: ApplyOptions): Promise<ApplyOutcome> =>
  (await applyOnce(client, object, options)).outcome;

function causes(outcome: ApplyOutcome): readonly string[] {
  assert.ok('causes' in outcome, JSON.stringify(outcome));
  return outcome.causes.map((c) => `${c.field}: ${c.message}`);
}

async function deploy(namespace: string, more: string) {
  const service =
    'apiVersion: v1\nkind: Service\nmetadata: {name: db}\nspec: {clusterIP: None, ports: [{port: 1}]}\n';
  const objects = [
    document('Namespace', namespace, `apiVersion: v1\nkind: Namespace\nmetadata: {name: ${namespace}}\n`),
    document('Service', 'db', service, namespace),
    { ...set(statefulSet('db', 2, more)), namespace },
  ];
  await performWith(client, applying('default', ...objects));
  await untilReady(cluster, namespace, 'db');
  return objects;
}

const deleting = (objects: readonly ManifestObject[], keep: 'data' | 'nothing') =>
  ({ type: 'delete', objects, namespace: 'default', keep }) as const;

describe('operations on manifests', { concurrency: 4 }, () => {
  test('reports whether an object was created, changed or unchanged, even in a dry run', async () => {
    await using ns = await testNamespace(cluster, 'apply');
    const run = (text: string, dryRun = false) => apply(set(text), { dryRun, defaultNamespace: ns.name });
    const path = `/apis/apps/v1/namespaces/${ns.name}/statefulsets/db`;
    const yaml = `# a comment\n---\n${statefulSet('db', 1)}`;
    assert.equal((await run(yaml, true)).type, 'created');
    assert.equal(await getObject(client, path), undefined);
    assert.equal((await run(yaml)).type, 'created');
    assert.equal((await run(yaml, true)).type, 'unchanged');
    assert.equal((await run(yaml)).type, 'unchanged');
    assert.equal((await run(yaml.replace('replicas: 1', 'replicas: 2'), true)).type, 'configured');
    assert.equal(((await getObject(client, path))?.spec as { replicas: number }).replicas, 1);
    assert.equal((await run(yaml.replace('replicas: 1', 'replicas: 2'))).type, 'configured');
    assert.equal(((await getObject(client, path))?.spec as { replicas: number }).replicas, 2);
  });

  test('reports which field each server error refers to', async () => {
    await using ns = await testNamespace(cluster, 'refuse');
    const good = statefulSet('db', 1);
    const run = async (text: string, object = set(text)) => {
      const outcome = await apply(object, { dryRun: true, defaultNamespace: ns.name });
      assert.equal(outcome.type, 'failed', JSON.stringify(outcome));
      assert.ok('error' in outcome && outcome.error.code !== 'server', JSON.stringify(outcome));
      return causes(outcome);
    };
    assert.deepEqual(await run(good.replace('serviceName', 'serviceNam')), [
      'spec.serviceNam: field not declared in schema',
    ]);
    assert.deepEqual(await run(good.replace('image: main', 'imagee: main')), [
      'spec.template.spec.containers[name="main"].imagee: field not declared in schema',
    ]);
    assert.deepEqual(await run(good.replace('serviceName: db', 'serviceName: on')), [
      'spec.serviceName: expected string',
    ]);
    assert.deepEqual(await run(good.replace('replicas: 1', 'replicas: -1')), [
      'spec.replicas: Invalid value: -1: must be greater than or equal to 0',
    ]);
    assert.match(
      (await run(good.replace('{labels: {app: db}}', '{labels: {app: x}}')))[0] ?? '',
      /^spec.template.metadata.labels: .*selector/,
    );
    assert.match(
      (await run(good.replace('serviceName: db', 'serviceName: [db')))[0] ?? '',
      /^: Invalid YAML: /,
    );
    const secret = 'apiVersion: v1\nkind: Secret\nmetadata: {name: s}\ndata: {a: "%%"}\n';
    assert.match((await run(secret, document('Secret', 's', secret)))[0] ?? '', /^: illegal base64/);
    assert.match((await run(good, { ...set(good), kind: 'StatefulSett' }))[0] ?? '', /^kind: .*StatefulSett/);
    assert.match(
      (await run(good, { ...set(good), apiVersion: 'apps/v2' }))[0] ?? '',
      /^apiVersion: .*apps\/v2/,
    );
    assert.match((await run(good, set(good, '')))[0] ?? '', /^metadata.name: /);
  });

  test("creates a manifest's namespace before its objects, and returns warnings", async () => {
    const name = `own-${crypto.randomUUID().slice(0, 6)}`;
    const namespace = document(
      'Namespace',
      name,
      `apiVersion: v1\nkind: Namespace\nmetadata: {name: ${name}}\n`,
    );
    const inIt = { ...set(statefulSet('db', 0)), namespace: name };
    const text = statefulSet('db', 0).replace('name: db', `name: db\n  namespace: ${name}`);
    // The namespace is last in the manifest but must be applied first.
    const objects = [{ ...inIt, text }, namespace];
    try {
      assert.deepEqual(verdicts(await performWith(client, applying('default', ...objects))), [
        'deferred',
        'created',
      ]);
      assert.ok(await cluster.get('statefulset', 'db', name));
      const pod = `apiVersion: v1
kind: Pod
metadata: {name: w, namespace: ${name}}
spec: {nodeSelector: {beta.kubernetes.io/os: linux}, containers: [{name: c, image: i}]}
`;
      const { risks } = await planWith(client, applying(name, document('Pod', 'w', pod, name)));
      assert.match(
        risks.find(({ code }) => code === 'warning')?.message ?? '',
        /beta.kubernetes.io\/os.*deprecated/,
      );
      const orphan = { ...inIt, namespace: 'not-there-at-all', text: statefulSet('db', 0) };
      const refused = await planWith(client, applying('default', orphan));
      assert.deepEqual(riskCodes(refused), ['rejected']);
      assert.match(refused.risks[0]?.message ?? '', /not-there-at-all/);
    } finally {
      await cluster.must(['delete', 'namespace', name, '--wait=false', '--ignore-not-found']);
    }
  });

  test('deletes workloads first and namespaces last, with or without claims', async () => {
    const namespace = `order-${crypto.randomUUID().slice(0, 6)}`;
    const objects = await deploy(namespace, claimTemplate);
    const claims = ['data-db-0', 'data-db-1'];
    const progress: number[] = [];
    const some = await performWith(client, deleting(objects.slice(1), 'data'), {
      report: ({ done }) => void progress.push(done),
    });
    assert.deepEqual(stepLabels(some), ['delete StatefulSet db', 'delete Service db']);
    assert.deepEqual(keptNames(some), claims);
    assert.equal((await cluster.list('pvc', namespace)).length, 2, 'kept');
    assert.equal(await cluster.must(['get', 'sts,svc', '-n', namespace, '-o', 'name']), '');
    await eventually('the pods are gone', async () => (await cluster.list('pods', namespace)).length === 0);
    assert.deepEqual([...new Set(progress)], [0, 1, 2]);

    // The StatefulSet was deleted without its claims. The plan to delete the namespace must still list them.
    assert.deepEqual(lostNames(await planWith(client, deleting(objects, 'nothing'))), claims);

    await deploy(namespace, claimTemplate);
    const all = await performWith(client, deleting(objects, 'nothing'));
    assert.deepEqual(stepLabels(all), [...stepLabels(some), `delete Namespace ${namespace}`]);
    assert.deepEqual(lostNames(all), claims);
    assert.equal(await getObject(client, `/api/v1/namespaces/${namespace}`), undefined);
    assert.deepEqual((await planWith(client, deleting(objects, 'nothing'))).steps, []);
  });

  test("a deletion reports what blocks it, can be canceled, and doesn't delete a re-created StatefulSet", async () => {
    await using ns = await testNamespace(cluster, 'blocked');
    const operation = deleting((await deploy(ns.name, claimTemplate)).slice(1), 'nothing');
    const plan = await planWith(client, operation);
    const patch = (value: string) =>
      cluster.must([
        'patch',
        'pod',
        'db-1',
        '-n',
        ns.name,
        '--type=merge',
        '-p',
        `{"metadata":{"finalizers":${value}}}`,
      ]);
    await patch('["test.example/hold"]');
    assert.ok(riskCodes(await planWith(client, operation)).includes('finalizer'));
    const messages = new Set<string>();
    const controller = new AbortController();
    const run = runSteps(client, plan, {
      report: ({ message }) => void messages.add(message),
      signal: controller.signal,
    });
    const waiting = `Waiting until PersistentVolumeClaim ${ns.name}/data-db-1 is gone. The deletion can't be undone.`;
    await eventually('the deletion waits', () => messages.has(waiting));
    controller.abort();
    await assert.rejects(run);
    const held = plan.steps.find(({ object }) => object.name === 'data-db-1') ?? assert.fail();
    await assert.rejects(untilGone(client, held.object, { timeout: 500 }), {
      code: 'timeout',
      message: /PersistentVolumeClaim data-db-1 .* Blocked by: a pod that still uses it\.$/,
    });
    await patch('null');
    await eventually('the set is deleted', async () => !(await cluster.get('statefulset', 'db', ns.name)));
    await deploy(ns.name, '');
    await assert.rejects(runSteps(client, plan), { code: 'conflict' });
    assert.ok(await cluster.get('statefulset', 'db', ns.name));
  });

  test('compares objects with the result of applying them, and changes nothing', async () => {
    await using ns = await testNamespace(cluster, 'diff');
    const diff = async (...objects: ManifestObject[]) =>
      (await diffAll(client, objects, { defaultNamespace: ns.name })).comparisons;
    const yaml = statefulSet('db', 1);
    const [fresh] = await diff(set(yaml));
    assert.equal(fresh?.outcome.type, 'created');
    assert.equal(fresh.live, undefined);
    assert.match(
      fresh.after ?? '',
      /^apiVersion: apps\/v1\nkind: StatefulSet\n[^]*revisionHistoryLimit: 10\n/,
    );
    const path = `/apis/apps/v1/namespaces/${ns.name}/statefulsets/db`;
    assert.equal(await getObject(client, path), undefined);

    await apply(set(yaml), { dryRun: false, defaultNamespace: ns.name });
    const [same] = await diff(set(yaml));
    assert.ok(same?.live);
    assert.equal(same.after, same.live);
    const [changed] = await diff(set(yaml.replace('replicas: 1', 'replicas: 2')));
    assert.equal(changed?.outcome.type, 'configured');
    assert.equal(changed.after, changed.live?.replace('replicas: 1', 'replicas: 2'));
    assert.notEqual(changed.after, changed.live);
    assert.doesNotMatch(
      changed.live ?? '',
      /managedFields|resourceVersion|\bstatus:|\buid:|creationTimestamp/,
    );
    assert.equal(((await getObject(client, path))?.spec as { replicas: number }).replicas, 1);

    const [refused, other] = await diff(set(yaml.replace('replicas: 1', 'replicas: -1')), set(yaml));
    assert.equal(refused?.outcome.type, 'failed');
    assert.equal(refused.after, undefined);
    assert.equal(other?.outcome.type, 'unchanged');
  });

  test('compares what an apply would do, and refuses only what it would refuse', async () => {
    await using ns = await testNamespace(cluster, 'diff-plan');
    const diff = (...texts: string[]) =>
      diffAll(
        client,
        texts.map((text) => set(text)),
        { defaultNamespace: ns.name },
      );
    const yaml = statefulSet('db', 1);
    await apply(set(yaml), { dryRun: false, defaultNamespace: ns.name });
    await untilReady(cluster, ns.name, 'db');

    const recreation = await diff(
      yaml.replace('replicas: 1', 'replicas: 2\n  podManagementPolicy: Parallel'),
    );
    assert.equal(recreation.refusal, undefined);
    assert.match(recreation.comparisons[0]?.live ?? '', /podManagementPolicy: OrderedReady/);
    assert.match(recreation.comparisons[0]?.after ?? '', /replicas: 2[^]*podManagementPolicy: Parallel/);
    assert.match(recreation.remarks.join(), /re-created/);

    const twice = await diff(yaml.replace('replicas: 1', 'replicas: 2'), yaml);
    assert.match(twice.refusal?.message ?? '', /is defined twice/);

    const recorded = await diff(yaml.replace('replicas: 1', 'replicas: 1\n  revisionHistoryLimit: 10'));
    assert.equal(recorded.comparisons[0]?.after, recorded.comparisons[0]?.live);
    assert.match(recorded.remarks.join(), /nothing but kubectl's record/);
  });

  test('hides the values of a Secret in a comparison, but shows which ones differ', async () => {
    await using ns = await testNamespace(cluster, 'diff-secret');
    const secret = (value: string): ManifestObject => {
      const text = `apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {password: ${value}, user: root}\n`;
      return document('Secret', 's', text);
    };
    await cluster.must(['apply', '-n', ns.name, '-f', '-'], { input: secret('first-one').text });
    const {
      comparisons: [taken],
    } = await diffAll(client, [secret('other-one')], { defaultNamespace: ns.name });
    assert.equal(taken?.outcome.type, 'configured');
    const lines = (text: string | undefined, key: string) =>
      new RegExp(`^ {2}${key}: .*$`, 'm').exec(text ?? '')?.[0];
    assert.match(lines(taken.live, 'password') ?? '', /^ {2}password: 9 bytes, hash [0-9a-f]{8}$/);
    assert.match(lines(taken.after, 'password') ?? '', /^ {2}password: 9 bytes, hash [0-9a-f]{8}$/);
    assert.notEqual(lines(taken.live, 'password'), lines(taken.after, 'password'));
    assert.equal(lines(taken.live, 'user'), lines(taken.after, 'user'));
    for (const value of ['first-one', 'other-one', 'root']) {
      const text = JSON.stringify(taken);
      assert.ok(!text.includes(value) && !text.includes(btoa(value)), value);
    }
  });

  test("compares objects whose namespace doesn't exist yet", async () => {
    const name = `own-${crypto.randomUUID().slice(0, 6)}`;
    const namespace = document(
      'Namespace',
      name,
      `apiVersion: v1\nkind: Namespace\nmetadata: {name: ${name}}\n`,
    );
    const text = `apiVersion: v1\nkind: Secret\nmetadata: {name: s, namespace: ${name}}\nstringData: {p: hidden}\n`;
    const { comparisons: both } = await diffAll(client, [document('Secret', 's', text, name), namespace], {
      defaultNamespace: 'default',
    });
    assert.deepEqual(
      both.map(({ outcome, live }) => [outcome.type, live]),
      [
        ['deferred', undefined],
        ['created', undefined],
      ],
    );
    assert.match(both[0]?.after ?? '', /^stringData:\n {2}p: 6 bytes, /m);
  });
});
