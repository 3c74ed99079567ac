import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, afterEach, test } from 'node:test';
import { promisify } from 'node:util';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { delays } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { diffAll } from '../../../src/operations/apply/diff.worker.ts';
import type { SavedSet } from '../../../src/plans/model/savedSet.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { claimsIn, expandableClass, type Claim } from '../../support/fakeResizer.ts';
import { fake } from '../../support/fakeVscode.ts';
import { startWebhook } from '../../support/admission.ts';
import { TestWorker } from '../../support/worker.ts';
import { clientOf } from '../support.ts';
import { planWith } from './clientSupport.ts';
import { commandDeps, planOf, shownCommands, shownPlan } from './commandSupport.ts';
import { definition, gadget, simple, written } from './deleteSupport.ts';
import {
  answering,
  assertWarnsOfLoss,
  claimSpec,
  file,
  isReady,
  noClaims,
  ordered,
  Scenario,
  setRow,
  withImage,
  type Pod,
} from './scenarioSupport.ts';
import { makePlan } from '../../../src/operations/planners.worker.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { deleteManifest, deleteRows } = await import('../../../src/operations/delete/delete.ui.ts');
const { deletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');
const { restartSet } = await import('../../../src/operations/rollout/restart.ui.ts');
const { offerResume } = await import('../../../src/operations/volumes/resume.ui.ts');

// Situations in which a command can lose data. Each test checks what the dialog says, and then what the
// controllers do.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'data-risks');
const { namespace, context } = here;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
afterEach(() => cluster.delete('sts', '', namespace));
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const deps = commandDeps(worker);

async function volumeOf(claim: string): Promise<string> {
  return (await here.get<Claim>('pvc', claim))?.spec.volumeName ?? assert.fail(`${claim} isn't bound`);
}

test('Restart warns that terminating claims disappear with their pods', async () => {
  const set = await here.create('doomed', { replicas: 2 });
  const claims = ['data-doomed-0', 'data-doomed-1'];
  const volumes = await Promise.all(claims.map(volumeOf));
  for (const claim of claims) await cluster.delete('pvc', claim, namespace);
  const [dialog] = await answering(["Don't Retain Volumes", 'Delete Data'], () =>
    restartSet(deps, setRow(set)),
  );
  assertWarnsOfLoss(dialog, /2 volume claims are being deleted.*data-doomed-0, data-doomed-1/);
  for (const volume of volumes) await here.gone('pv', volume);
});

test('Delete Pod offers to retain a volume that only the pod keeps', async (t) => {
  await here.create('last');
  const [volume, claim] = [await volumeOf('data-last-0'), await here.uid('pvc', 'data-last-0')];
  t.after(() => cluster.delete('pv', volume));
  await cluster.delete('pvc', 'data-last-0', namespace);
  const row = await here.podRow('last-0');
  const [first] = await answering(["Don't Retain Volumes"], () => deletePod(deps, row));
  const [second] = await answering(['Retain Volumes First', 'Delete'], () => deletePod(deps, row));
  assertWarnsOfLoss(first, /data-last-0 \(1Mi\) is being deleted, and goes with its pod/);
  assert.match(second.text, /reclaim policy of \S+ to Retain[^]*Deletes volume claim data-last-0/);
  await here.gone('pvc', 'data-last-0', claim);
  const released = await eventually('the volume is released', async () => {
    const live = await here.get<{
      spec: { persistentVolumeReclaimPolicy: string };
      status: { phase: string };
    }>('pv', volume);
    return live?.status.phase === 'Released' && live;
  });
  assert.equal(released.spec.persistentVolumeReclaimPolicy, 'Retain');
});

test('Restart and Delete Pod warn about ephemeral volumes, and keep the other claims', async () => {
  const volumes = [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }];
  const set = await here.create('cache', { pod: { volumes } });
  const [scratch, data] = [await here.uid('pvc', 'cache-0-scratch'), await here.uid('pvc', 'data-cache-0')];
  const row = await here.podRow('cache-0');
  const [restart] = await answering(["Don't Retain Volumes"], () => restartSet(deps, setRow(set)));
  const [deletion] = await answering(["Don't Retain Volumes", 'Delete Data'], () => deletePod(deps, row));
  for (const dialog of [restart, deletion]) {
    assertWarnsOfLoss(dialog, /Ephemeral volume cache-0-scratch \(1Mi\) is deleted with its pod/);
    assert.match(dialog.text, /Keeps volume claim data-cache-0\.$/m);
  }
  await here.gone('pvc', 'cache-0-scratch', scratch);
  assert.equal(await here.uid('pvc', 'data-cache-0'), data);
});

test('Delete Pod warns that a leftover pod takes its claim with it under whenScaled: Delete', async (t) => {
  await here.create('left', { replicas: 3, whenScaled: 'Delete', spec: ordered });
  // The controller removes left-1 only after left-2 is gone.
  const delay = (value: string) =>
    cluster.patch('pod', 'left-2', namespace, { metadata: { annotations: { [delays.terminate]: value } } });
  await delay('1h');
  t.after(() => delay('0s'));
  await here.change('left', { replicas: 1 });
  const row = await here.podRow('left-1');
  const [dialog] = await answering(["Don't Retain Volumes", 'Delete Data'], () => deletePod(deps, row));
  assertWarnsOfLoss(dialog, /data-left-1/);
  assert.doesNotMatch(dialog.text, /re-created/);
  await here.gone('pvc', 'data-left-1');
  await here.uid('pvc', 'data-left-0');
});

test('Delete, Keep Claims skips a custom resource that owns the namespace of the claims', async (t) => {
  await using owned = await Scenario.start(cluster, 'owned');
  const group = `${owned.namespace}.example.com`;
  const namespaced = definition(group);
  await cluster.create('', { ...namespaced, spec: { ...(namespaced['spec'] as object), scope: 'Cluster' } });
  t.after(() => cluster.delete('crd', `gadgets.${group}`));
  const tenant = gadget(group, 'tenant');
  await cluster.create('', tenant);
  const uid = await owned.uid(`gadgets.${group}`, 'tenant');
  const ownerReferences = [{ apiVersion: tenant.apiVersion, kind: 'Gadget', name: 'tenant', uid }];
  await cluster.patch('namespace', owned.namespace, undefined, { metadata: { ownerReferences } });
  await owned.create('db');
  const manifest = file(tenant, owned.manifest('db'));

  const [withData] = await answering(['Delete with Data'], () => deleteManifest(deps, manifest));
  assertWarnsOfLoss(withData, /data-db-0/);
  assert.match(withData.text, new RegExp(`Deletes namespace ${owned.namespace} with all contents`));

  const [dialog] = await answering(['Delete, Keep Claims', 'Delete, Keep Claims'], () =>
    deleteManifest(deps, manifest),
  );
  assert.match(dialog.text, /Keeps .*Gadget tenant/);
  await owned.gone('sts', 'db');
  await owned.uid(`gadgets.${group}`, 'tenant');
  await owned.uid('namespace', owned.namespace);
  await owned.uid('pvc', 'data-db-0');
});

test('Delete lists a Secret that the set owns', async () => {
  const set = await here.create('owner');
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'owner', uid: set.uid }];
  await cluster.create(namespace, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'password', ownerReferences },
  });
  const [dialog] = await answering(['Delete, Keep Claims', 'Delete, Keep Claims'], () =>
    deleteRows(deps, setRow(set)),
  );
  assert.match(dialog.text, /Deletes .*Secret password/);
  await here.gone('secret', 'password');
  await here.uid('pvc', 'data-owner-0');
});

test("doesn't delete a retained claim that comes back into use while the dialog is open", async () => {
  await here.create('back', { replicas: 2 });
  const scale = (replicas: number) => here.change('back', { replicas }).then(() => here.ready('back'));
  await scale(1);
  const retained = await here.uid('pvc', 'data-back-1');
  const row = { type: 'claim', context, namespace, name: 'data-back-1', retained };
  await assert.rejects(
    answering([() => scale(2), 'Delete with Data'], () => deleteRows(deps, { row })),
    { reason: 'claim-in-use' },
  );
  assert.equal(await here.uid('pvc', 'data-back-1'), retained);
});

/** Stores a set as Grow Volumes does before it deletes the set. */
async function interruptedGrowth(set: SetRef): Promise<SavedSet> {
  const client = await clientOf(cluster.kubeconfig);
  const { steps } = await planWith(client, { type: 'grow', set, template: 'data', size: '2Mi' });
  client.dispose();
  const { saved } = steps.find((step) => step.type === 'recreateSet') ?? assert.fail();
  await deps.savedSets.update({ saved, isDone: false });
  return saved;
}

async function finish(saved: SavedSet): Promise<void> {
  offerResume(deps, [saved]);
  await eventually('the saved set is forgotten', () => {
    assert.deepEqual(fake.texts('error'), []);
    return deps.savedSets.unfinished.every(({ set }) => set.uid !== saved.set.uid);
  });
}

const retainAll = { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Retain', whenDeleted: 'Retain' } };

/** Interrupts a re-creation. Then a colleague upgrades the set, scales it up and protects its claims. */
async function outdatedDefinition(name: string): Promise<SavedSet> {
  const saved = await interruptedGrowth(await here.create(name, { whenScaled: 'Delete' }));
  await here.change(name, { replicas: 3, ...retainAll, ...withImage('db:2') });
  await here.runs(name, ['db:2', 'db:2', 'db:2']);
  await here.ready(name);
  return saved;
}

async function orphan(name: string): Promise<void> {
  await cluster.must(['-n', namespace, 'delete', `sts/${name}`, '--cascade=orphan']);
}

test('Resume keeps what others have changed since the interruption', async () => {
  const saved = await outdatedDefinition('newer');
  const pods = (await here.pods('newer')).map(({ metadata }) => metadata.uid);
  await answering(['Resume…', 'Resume'], () => finish(saved));
  await here.ready('newer');
  const { spec } = await here.set('newer');
  assert.equal(spec?.volumeClaimTemplates?.[0]?.spec?.resources?.requests?.['storage'], '2Mi');
  assert.deepEqual(
    spec?.persistentVolumeClaimRetentionPolicy,
    retainAll.persistentVolumeClaimRetentionPolicy,
  );
  await here.runs('newer', ['db:2', 'db:2', 'db:2']);
  assert.deepEqual(
    (await here.pods('newer')).map(({ metadata }) => metadata.uid),
    pods,
  );
});

test('Resume shows an old definition, and what it does to the pods and claims of a missing set', async () => {
  const saved = await outdatedDefinition('stale');
  await orphan('stale');
  const answers = ['Resume…', "Don't Retain Volumes", 'Show Plan', 'Delete Data'];
  const [dialog] = await answering(answers, () => finish(saved));
  assertWarnsOfLoss(dialog, /2 volume claims will be deleted: data-stale-1, data-stale-2/);
  assert.match(dialog.text, /gets whenScaled: Delete/);
  assert.match(dialog.text, /definition saved on \d{4}-/);
  assert.match(dialog.text, /stale-0 applies another revision.*db:2 → db:1/);
  assert.match(shownPlan(), /Saved definition\n.*image: "?db:1/s);
  await here.runs('stale', ['db:1']);
  for (const claim of ['data-stale-1', 'data-stale-2']) await here.gone('pvc', claim);
  await here.uid('pvc', 'data-stale-0');
});

test('Discard warns about the only copy of a missing set, and opens it', async () => {
  const saved = await interruptedGrowth(await here.create('only'));
  await orphan('only');
  const [dialog] = await answering(['Discard…', 'Open and Discard'], () => finish(saved));
  assert.match(dialog.text, /only complete copy of StatefulSet only/);
  await cluster.must(['create', '-f', '-'], { input: fake.texts('document').join() });
  await here.ready('only');
});

test('Discard restores the retention policy that the re-creation has changed', async () => {
  const saved = await interruptedGrowth(await here.create('undone', { whenDeleted: 'Delete' }));
  await here.change('undone', retainAll);
  const [dialog] = await answering(['Discard…', 'Discard'], () => finish(saved));
  assert.match(dialog.text, /gets whenDeleted: Delete/);
  assert.equal((await here.set('undone')).spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted, 'Delete');
});

test('Try Again asks again if a colleague has scaled up in the meantime', async () => {
  await using other = await Scenario.start(cluster, 'retry');
  // The second Secret passes its dry run, but not the real request.
  let isDenied = true;
  await using _webhook = await startWebhook(cluster, other.namespace, ({ name, dryRun }) =>
    isDenied && name === 'b' && !dryRun ? 'not now' : undefined,
  );
  const secrets = ['a', 'b'].map((name) => other.object('v1', 'Secret', name));
  const manifest = file(other.manifest('db', { whenScaled: 'Delete' }), ...secrets);
  const scaleUp = async (): Promise<void> => {
    isDenied = false;
    await other.change('db', { replicas: 3 });
    await other.ready('db');
  };
  const [, failure, again] = await answering(['Apply', scaleUp, 'Try Again', "Don't Retain Volumes"], () =>
    applyManifest(deps, manifest),
  );
  assert.match(failure?.text ?? '', /not now/);
  assertWarnsOfLoss(again, /data-db-1, data-db-2/);
  assert.equal((await other.set('db')).spec?.replicas, 3);
  for (const claim of ['data-db-1', 'data-db-2']) await other.uid('pvc', claim);
});

test('counts all claims in the dialog, and lists them in the plan', async () => {
  const name = 'a-set-with-a-name-that-is-long-enough';
  const set = await here.create(name, { replicas: 0 });
  // Gaps keep the names from being shortened to a range.
  const claims = Array.from({ length: 31 }, (_, i) => `data-${name}-${i * 2}`);
  const left = async () =>
    (await claimsIn(cluster, namespace)).filter(({ metadata }) => claims.includes(metadata.name));
  await cluster.create(
    namespace,
    ...claims.map((claim) => here.object('v1', 'PersistentVolumeClaim', claim, { spec: claimSpec })),
  );
  await eventually('the claims are bound', async () =>
    (await left()).every(({ status }) => status.phase === 'Bound'),
  );
  const answers = ['Delete with Data', 'Show Plan', 'Delete with Data'];
  const [dialog] = await answering(answers, () => deleteRows(deps, setRow(set)));
  assertWarnsOfLoss(dialog, /31 volume claims will be deleted: .* and 28 more/);
  for (const claim of claims) assert.ok(shownPlan().includes(`${claim} (delete, loses data)`), claim);
  assert.deepEqual(await left(), []);
});

test('Apply never hides a retention policy that changes to Delete among other fields', async () => {
  await answering(['Apply'], () => applyManifest(deps, file(here.manifest('many'))));
  await here.ready('many');
  const manifest = here.manifest('many', {
    replicas: 2,
    image: 'db:2',
    whenScaled: 'Delete',
    whenDeleted: 'Delete',
    spec: {
      minReadySeconds: 1,
      revisionHistoryLimit: 3,
      updateStrategy: { rollingUpdate: { partition: 1 } },
    },
    container: { args: ['--fast'], workingDir: '/data' },
  });
  const [{ text, buttons }] = await answering(['Apply'], () => applyManifest(deps, file(manifest)));
  assert.match(text, /more fields/);
  assert.match(text, /gets whenScaled: Delete/);
  assert.match(text, /gets whenDeleted: Delete/);
  assert.equal(buttons[0], 'Show Plan');
  assert.equal((await here.set('many')).spec?.persistentVolumeClaimRetentionPolicy?.whenScaled, 'Delete');
});

test('says which of two namespaces is deleted and which is kept', async () => {
  await using full = await Scenario.start(cluster, 'full');
  await using empty = await Scenario.start(cluster, 'empty');
  await Promise.all([full.create('db'), empty.create('web', { spec: noClaims })]);
  const namespaces = [full, empty].map((one) => simple('Namespace', one.namespace));
  const manifest = file(...namespaces, full.manifest('db'), empty.manifest('web', { spec: noClaims }));
  const [{ text, buttons }] = await answering(['Delete, Keep Claims', 'Delete, Keep Claims'], () =>
    deleteManifest(deps, manifest),
  );
  assert.match(text, new RegExp(`Deletes namespace ${empty.namespace} with all contents`));
  assert.match(text, new RegExp(`Keeps namespace ${full.namespace} `));
  assert.doesNotMatch(buttons.join(), /Namespace/);
  await empty.gone('namespace', empty.namespace);
  await full.uid('namespace', full.namespace);
  await full.uid('pvc', 'data-db-0');
});

test('pasting the commands of a re-creation again keeps the saved definition', async (t) => {
  await using other = await Scenario.start(cluster, 'pasted');
  const cwd = await mkdtemp(join(tmpdir(), 'kubesets-paste-'));
  t.after(() => rm(cwd, { recursive: true }));
  const env = { PATH: dirname(cluster.kubectlPath), HOME: cluster.dir };
  const paste = () => promisify(execFile)('/bin/sh', ['-c', shownCommands()], { cwd, env, timeout: 60_000 });
  await answering(['Apply'], () =>
    applyManifest(deps, file(other.manifest('db', { whenDeleted: 'Delete' }))),
  );
  await other.ready('db');
  const claim = await other.uid('pvc', 'data-db-0');
  const changed = file(other.manifest('db', { whenDeleted: 'Delete', spec: { serviceName: 'other' } }));
  await answering(['Show Plan'], () => applyManifest(deps, changed));

  // The set is deleted, but can't be created again, so the file is its only copy.
  const removeQuota = await other.quota({ 'count/statefulsets.apps': '0' });
  await assert.rejects(paste(), /exceeded quota/);
  assert.equal(await other.get('sts', 'db'), undefined);
  const path = join(cwd, (await readdir(cwd)).join());
  const saved = await readFile(path, 'utf8');
  await assert.rejects(paste(), /not found/);
  assert.equal(await readFile(path, 'utf8'), saved);

  await removeQuota();
  const dryRun = `/apis/apps/v1/namespaces/${other.namespace}/statefulsets?dryRun=All`;
  await eventually('admission has forgotten the quota', () =>
    cluster.api.create(dryRun, other.manifest('db')).then(
      () => true,
      (error: Error) => (error.message.includes('exceeded quota') ? false : Promise.reject(error)),
    ),
  );
  await cluster.must(['create', '-f', path]);
  const { uid } = await other.ready('db');
  await assert.rejects(paste());
  assert.equal(await readFile(path, 'utf8'), saved);
  const { metadata, spec } = await other.set('db');
  assert.deepEqual([metadata.uid, spec?.serviceName], [uid, 'other']);
  assert.equal(await other.uid('pvc', 'data-db-0'), claim);
});

test('rejects a selection from two contexts', async () => {
  const set = await here.create('mixed', { spec: noClaims });
  const rows = [setRow({ ...set, context: 'unprotected' }), setRow(set)];
  for (const command of [restartSet, deleteRows])
    await assert.rejects(
      answering([], () => command(deps, rows[0], rows)),
      /different contexts/,
    );
  assert.equal((await here.set('mixed')).metadata.generation, 1);
});

test("neither a diff nor a plan shows the values that a tool has copied into a Secret's annotations", async (t) => {
  const secret = (password: string) => ({
    ...here.object('v1', 'Secret', 'copied', { stringData: { password } }),
    metadata: {
      name: 'copied',
      namespace,
      annotations: { 'kapp.k14s.io/original': `{"password":"${password}"}` },
    },
  });
  await cluster.create(namespace, secret('hunter2'));
  const client = await clientOf(cluster.kubeconfig);
  t.after(() => client.dispose());
  const objects = [written(secret('hunter3'))];
  const { comparisons } = await diffAll(client, objects, { defaultNamespace: namespace });
  assert.match(comparisons[0]?.live ?? '', /kapp.k14s.io\/original/);
  await answering(['Show Plan'], () => applyManifest(deps, file(secret('hunter3'))));
  assert.doesNotMatch(JSON.stringify([comparisons, fake.shown, shownPlan()]), /hunter|aHVudGVy/);
});

test("lists the other claims of a set even if someone else's pod holds a terminating one", async (t) => {
  await here.create('held', { replicas: 3 });
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-held-0' } }];
  const spec = { containers: [{ name: 'main', image: 'backup:1' }], volumes };
  await cluster.create(namespace, here.object('v1', 'Pod', 'holder', { spec }));
  t.after(() => cluster.delete('pod', 'holder', namespace));
  await eventually('the pod runs', async () => isReady(await here.get<Pod>('pod', 'holder')));
  await cluster.delete('pvc', 'data-held-0', namespace);
  const objects = [written(here.manifest('held'))];
  const keeping = await planOf(worker, { type: 'delete', objects, namespace, keep: 'data' });
  assert.deepEqual(
    keeping.steps.map(({ object }) => object.name),
    ['held'],
  );
  const { effects } = await planOf(worker, { type: 'delete', objects, namespace, keep: 'nothing' });
  const lost = effects.flatMap(({ name, losesData }) => (losesData && name.startsWith('data-') ? name : []));
  assert.deepEqual(lost.sort(), ['data-held-0', 'data-held-1', 'data-held-2']);
});

test("doesn't list Secrets if kubesets.readSecrets is off", async () => {
  await here.create('discreet');
  const operation = { type: 'deletePods', pods: [{ namespace, name: 'discreet-0' }] } as const;
  const { risks } = await makePlan(await clientOf(cluster.kubeconfig), operation, undefined, false);
  assert.ok(risks.some(({ message }) => message === "Couldn't check all secrets."));
});
