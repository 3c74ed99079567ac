import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps, planOf, riskCodes, stepLabels } from './commandSupport.ts';
import { deleting, type Manifest, simple, statefulSet } from './deleteSupport.ts';
import { answering, assertDangerous, file, Scenario } from './scenarioSupport.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { deleteManifest } = await import('../../../src/operations/delete/delete.ui.ts');

// Namespaces and bindings that the workloads of other files need.

const cluster = await sharedCluster();
after(() => cluster.stop());

function startWorker(t: TestContext, kubeconfig = cluster.kubeconfig): TestWorker {
  const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: ['default'] });
  t.after(() => worker.dispose());
  return worker;
}

const app = (kind: string, name: string, namespace: string, podSpec: object = {}): Manifest =>
  workload(kind, name, {
    namespace,
    podSpec: { containers: [{ name: 'main', image: 'app:1' }], ...podSpec },
  });

test('a namespace stays with the workloads of other files, and goes without them', async (t) => {
  await using here = await Scenario.start(cluster, 'shared');
  const { namespace } = here;
  const worker = startWorker(t);
  const own = [app('DaemonSet', 'first', namespace), app('Deployment', 'own', namespace)];
  const others = [app('DaemonSet', 'second', namespace), app('Deployment', 'web', namespace)];
  await cluster.create(namespace, ...own, ...others);
  await eventually(
    'the pods',
    async () => (await here.pods('web')).length + (await here.pods('own')).length === 2,
  );
  const objects = [simple('Namespace', namespace), ...own];
  const whole = await planOf(worker, deleting(namespace, [...objects, ...others]));
  assert.equal(stepLabels(whole).at(-1), `delete Namespace ${namespace}`);

  const [{ text }] = await answering(['Delete'], () => deleteManifest(commandDeps(worker), file(...objects)));
  t.diagnostic(text);
  assert.match(text, /stays, because it also has DaemonSet second, Deployment web\./);
  await here.gone('daemonset', 'first');
  await here.uid('daemonset', 'second');
  await here.uid('namespace', namespace);
});

test("a half-changed copy doesn't delete the original's namespace", async (t) => {
  await using original = await Scenario.start(cluster, 'original');
  await using copy = await Scenario.start(cluster, 'copy');
  for (const here of [original, copy]) {
    await cluster.create(here.namespace, statefulSet('db'));
    await here.ready('db');
  }
  const objects = [simple('Namespace', original.namespace), statefulSet('db', { namespace: copy.namespace })];
  const [{ text }] = await answering(['Delete with Data', 'Delete with Data'], () =>
    deleteManifest(commandDeps(startWorker(t)), file(...objects)),
  );
  t.diagnostic(text);
  assert.ok(text.includes(`/${copy.namespace}?`));
  assert.ok(text.includes(`Namespace ${original.namespace} stays, because it also has StatefulSet db.`));
  await copy.gone('pvc', 'data-db-0');
  await original.uid('pvc', 'data-db-0');
});

test('a user with the role edit deletes all but the namespace', async (t) => {
  await using here = await Scenario.start(cluster, 'edit');
  const { namespace } = here;
  const objects = [simple('Namespace', namespace), statefulSet('db', { namespace })];
  await cluster.create(namespace, statefulSet('db'));
  await here.ready('db');
  const user = `editor-${namespace}`;
  await cluster.must([
    '-n',
    namespace,
    'create',
    'rolebinding',
    'edit',
    '--clusterrole=edit',
    `--user=${user}`,
  ]);
  const worker = startWorker(t, await cluster.user(user, [], namespace));
  await untilPasses(() => planOf(worker, deleting(namespace, objects)));
  const [{ text }] = await answering(['Delete with Data', 'Delete with Data'], () =>
    deleteManifest(commandDeps(worker), file(...objects)),
  );
  t.diagnostic(text);
  assert.match(text, /stays, because you aren't allowed to delete it/);
  await here.gone('sts', 'db');
  await here.gone('pvc', 'data-db-0');
});

test('Apply and Delete of a copy warn that the original loses its binding', async (t) => {
  await using original = await Scenario.start(cluster, 'original');
  await using copy = await Scenario.start(cluster, 'copy');
  const worker = startWorker(t);
  const name = `agent-${original.namespace}`;
  const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name } };
  const objectsIn = (here: Scenario): readonly Manifest[] => [
    here.object('v1', 'ServiceAccount', 'agent'),
    { ...rbac, kind: 'ClusterRole', rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }] },
    {
      ...rbac,
      kind: 'ClusterRoleBinding',
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name },
      subjects: [{ kind: 'ServiceAccount', name: 'agent', namespace: here.namespace }],
    },
    app('DaemonSet', 'agent', here.namespace, { serviceAccountName: 'agent' }),
  ];
  await answering(['Apply'], () => applyManifest(commandDeps(worker), file(...objectsIn(original))));
  t.after(() => Promise.all(['clusterrole', 'clusterrolebinding'].map((kind) => cluster.delete(kind, name))));
  for (const command of [applyManifest, deleteManifest]) {
    const [dialog] = await answering([], () => command(commandDeps(worker), file(...objectsIn(copy))));
    t.diagnostic(dialog.text);
    assertDangerous(dialog, /^A running workload loses permissions\.$/);
    assert.ok(dialog.text.includes(`DaemonSet agent in namespace ${original.namespace}`));
  }
  const own = await planOf(worker, deleting(original.namespace, objectsIn(original)));
  assert.ok(!riskCodes(own).includes('binding-lost'));
});
