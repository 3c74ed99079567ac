import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps, shownCommands } from './commandSupport.ts';
import { claim, service, untilBound } from './deleteSupport.ts';
import {
  answering,
  assertDangerous,
  assertWarnsOfLoss,
  file,
  noClaims,
  Scenario,
  setRow,
} from './scenarioSupport.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { deleteManifest, deleteRows } = await import('../../../src/operations/delete/delete.ui.ts');
const { deletePod, forceDeletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');
const { restartSet } = await import('../../../src/operations/rollout/restart.ui.ts');
const { rollBack } = await import('../../../src/operations/rollout/revisions.ui.ts');
const { scaleSet } = await import('../../../src/operations/scale/scale.ui.ts');

// The usual course of each command, from its dialog to the cluster.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'commands');
const { namespace } = here;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
const deps = commandDeps(worker);
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

test('Scale names the pods that it creates or deletes, and the claims that it keeps', async () => {
  const row = setRow(await here.create('scaled'));
  const [up] = await answering(['3', 'Scale'], () => scaleSet(deps, row));
  assert.match(up.text, /Creates pods scaled-1, scaled-2/);
  await here.runs('scaled', ['db:1', 'db:1', 'db:1']);
  const [down] = await answering(['1', 'Scale'], () => scaleSet(deps, row));
  assert.match(down.text, /^Scale scaled to 1 in \S+\/\S+\?\n/);
  assert.deepEqual(down.buttons, ['Scale', 'Show Plan']);
  assert.match(
    down.text,
    /\nDeletes pods scaled-1, scaled-2\.\nChanges: replicas 3 → 1\nKeeps 2 volume claims\.$/,
  );
  await here.runs('scaled', ['db:1']);
});

test('Restart replaces the pods, and Roll Back shows its diff before it reverts a template', async (t) => {
  const row = setRow(await here.create('rolled', { spec: noClaims }));
  const uid = await here.uid('pod', 'rolled-0');
  const [restart] = await answering(['Restart'], () => restartSet(deps, row));
  assert.match(restart.text, / Restart rolled in /);
  assertDangerous(restart, /^rolled is down until a new pod is ready\.$/);
  await here.gone('pod', 'rolled-0', uid);
  await here.ready('rolled');

  const diff = t.mock.method(deps.differences, 'show');
  const answers = ['Revision 1', 'Show Plan', 'Roll Back'];
  const [dialog] = await answering(answers, () => rollBack(deps, row));
  assert.match(dialog.text, /Roll back rolled to revision 1 in /);
  assert.equal(diff.mock.calls[0]?.arguments[0], 'rolled: revision 2 ↔ revision 1');
  assert.equal((await here.set('rolled')).spec?.template?.metadata?.annotations, undefined);
});

test('no command offers a deletion that is already under way', async () => {
  await here.create('stuck', { replicas: 2, spec: noClaims });
  const row = await here.podRow('stuck-0');
  const both = [row, await here.podRow('stuck-1')];
  const settings = here.object('v1', 'ConfigMap', 'stuck');
  await cluster.apply(settings);
  for (const [kind, name] of [
    ['pod', 'stuck-0'],
    ['configmap', 'stuck'],
  ] as const) {
    await cluster.patch(kind, name, namespace, { metadata: { finalizers: ['example.com/wait'] } });
    await cluster.must(['delete', kind, name, '-n', namespace, '--wait=false']);
  }
  try {
    fake.reset();
    await assert.rejects(deletePod(deps, row), { message: /stuck-0 is already being deleted\.$/ });
    await assert.rejects(deleteManifest(deps, file(settings)), { message: /stuck is already being deleted/ });
    const [other] = await answering([], () => deletePod(deps, row, both));
    assert.match(other.text, /Delete pod stuck-1 /);
    // The dialog comes first, without the choice to delete normally.
    const [{ text }] = await answering([], () => forceDeletePod(deps, row));
    assert.match(text, /\. Force delete pod stuck-0 /);
  } finally {
    await cluster.patch('pod', 'stuck-0', namespace, { metadata: { finalizers: null } });
    await cluster.patch('configmap', 'stuck', namespace, { metadata: { finalizers: null } });
  }
});

test('Apply Manifest reports what the server rejects instead of asking, and applies nothing', async () => {
  for (const [options, message] of [
    [{ spec: { replicaz: 2 } }, /rejected: spec\.replicaz: field not declared in schema/],
    [{ container: { ports: [{ containerPort: 99_999 }] } }, /containerPort.*99999.*between 1 and 65535/s],
  ] as const) {
    fake.reset('Apply');
    await assert.rejects(applyManifest(deps, file(here.manifest('rejected', options))), { message });
    assert.deepEqual(fake.texts('dialog'), []);
  }
  assert.equal(await here.get('sts', 'rejected'), undefined);
});

test('Apply Manifest names a changed field, and changes it only after confirmation', async () => {
  const settings = (mode: string) => here.object('v1', 'ConfigMap', 'settings', { data: { mode } });
  const mode = async () => (await here.get<{ data: { mode: string } }>('configmap', 'settings'))?.data.mode;
  await cluster.apply(settings('slow'));
  const apply = () => applyManifest(deps, file(settings('fast')));
  const [{ text }] = await answering([], apply);
  assert.match(text, /key mode slow → fast/);
  assert.equal(await mode(), 'slow');
  await answering(['Apply'], apply);
  assert.equal(await mode(), 'fast');
});

test('deletes one StatefulSet of a file, then the rest without its data, and then the data', async () => {
  const sets = [here.manifest('web', { spec: noClaims }), here.manifest('db')];
  const objects = [...sets, service('db', namespace), claim('backup', namespace)];
  await cluster.create(namespace, ...objects);
  await Promise.all([here.ready('web'), here.ready('db')]);
  await untilBound(cluster, namespace);

  const lightbulb = { manifest: { kind: 'StatefulSet', namespace, name: 'web' } };
  const [one] = await answering(['Delete', 'Delete'], () => deleteRows(deps, lightbulb));
  assert.ok(one.text.includes(`. Delete StatefulSet web in ${here.context}/${namespace}?`), one.text);
  assertDangerous(one, /^The pods of web won't come back\.$/);
  await here.gone('sts', 'web');

  const deleteAll = () => deleteManifest(deps, file(...objects));
  const [keeping] = await answering(['Delete, Keep Claims', 'Delete, Keep Claims'], deleteAll);
  assert.match(keeping.text, /Keeps 2 volume claims\.$/m);
  await Promise.all([here.gone('sts', 'db'), here.gone('service', 'db'), here.gone('pod', 'db-0')]);

  const [losing] = await answering(['Delete with Data'], deleteAll);
  assertWarnsOfLoss(losing, /^2 volume claims will be deleted/);
  await Promise.all([here.gone('pvc', 'backup'), here.gone('pvc', 'data-db-0')]);
  await assert.rejects(deleteAll(), { message: /^Nothing to delete/ });
});

test('Delete shows kubectl commands for a set, and deletes one of its retained claims', async () => {
  const row = setRow(await here.create('cache', { replicas: 2 }));
  await answering(['Delete, Keep Claims', 'Show Plan'], () => deleteRows(deps, row));
  assert.match(shownCommands(), /delete statefulset\S*\/cache --wait=false --ignore-not-found/);
  await answering(['Delete, Keep Claims', 'Delete, Keep Claims'], () => deleteRows(deps, row));

  await worker.client.show('sets', true);
  const retained = await eventually('the retained claim', async () =>
    (await worker.all('sets')).find(
      (one) => one.type === 'claim' && one.retained && one.name === 'data-cache-1',
    ),
  );
  const [{ text }] = await answering(['Delete with Data'], () => deleteRows(deps, { row: retained }));
  assert.match(text, /Delete .*data-cache-1/);
  await here.gone('pvc', 'data-cache-1');
  assert.ok(await here.uid('pvc', 'data-cache-0'));
});
