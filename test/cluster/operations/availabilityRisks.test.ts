import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { lint } from '../../../src/manifests/lint/lint.ts';
import type { ManifestFile } from '../../../src/manifests/workspace/file.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { minorVersionOf } from '../support.ts';
import { commandDeps, perform, planOf } from './commandSupport.ts';
import {
  answering,
  assertDangerous,
  claimSpec,
  codesOf,
  crash,
  file,
  isReady,
  noClaims,
  onDelete,
  ordered,
  Scenario,
  setRow,
  withImage,
  type Pod,
} from './scenarioSupport.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { deletePod, forceDeletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');
const { failoverDrill } = await import('../../../src/operations/pods/failoverDrill.ui.ts');
const { restartSet } = await import('../../../src/operations/rollout/restart.ui.ts');
const { rollBack } = await import('../../../src/operations/rollout/revisions.ui.ts');
const { growVolumes } = await import('../../../src/operations/volumes/growVolumes.ui.ts');

// Situations in which a command can cause an outage. Each test checks what the dialog says, and then what the
// controllers do.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'availability');
const { namespace } = here;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
const deps = commandDeps(worker);
afterEach(() => cluster.delete('sts', '', namespace));
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const etcd = {
  image: 'registry.k8s.io/etcd:3.5.21-0',
  container: {
    env: [{ name: 'ETCD_DATA_DIR', value: '/data' }],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  },
};

async function uidsOf(app: string): Promise<readonly string[]> {
  return (await here.pods(app)).map(({ metadata }) => metadata.uid);
}

/**
 * Follows the pods from the state `old` until all have ready successors. Returns the order of their deletion,
 * and the fewest ready pods.
 */
async function observeReplacement(app: string, old: readonly Pod[]) {
  const pods = new Map(old.map((pod) => [pod.metadata.uid, pod]));
  const isOld = ({ metadata }: Pod): boolean => old.some((pod) => pod.metadata.uid === metadata.uid);
  const ready = (): readonly Pod[] => [...pods.values()].filter(isReady);
  let fewest = ready().length;
  const order = new Set<string>();
  const see = (type: string, pod: Pod): void => {
    if (type === 'DELETED') pods.delete(pod.metadata.uid);
    else pods.set(pod.metadata.uid, pod);
    if (pod.metadata.deletionTimestamp) order.add(pod.metadata.name);
    fewest = Math.min(fewest, ready().length);
  };
  // Polling would miss states on a busy machine. A watch replays all of them.
  const since = Math.max(...old.map(({ metadata }) => Number(metadata.resourceVersion)));
  const path = `/api/v1/namespaces/${namespace}/pods?watch=1&labelSelector=app=${app}&resourceVersion=${since}`;
  const abort = new AbortController();
  await Promise.race([
    cluster.api.watch(path, see, abort.signal).then(() => assert.fail('The watch has ended')),
    eventually(
      `the pods of ${app} are replaced`,
      () => ready().filter((pod) => !isOld(pod)).length === old.length,
    ),
  ]).finally(() => abort.abort());
  return { fewest, order: [...order] };
}

test('Restart counts a pod of a Parallel set that is already not ready', async () => {
  const set = await here.create('parallel', { replicas: 3, spec: noClaims });
  await here.failProbe('parallel-0');
  const old = await here.pods('parallel');
  const [{ text }] = await answering(['Restart'], () => restartSet(deps, setRow(set)));
  // Kubernetes 1.37 replaces the pod that isn't ready first, so no other pod is missing at the same time.
  const fewest = (await minorVersionOf(cluster)) < 37 ? 1 : 2;
  assert.equal(text.includes('At least 1 pod stays ready'), fewest === 1);
  assert.ok((await observeReplacement('parallel', old)).fewest >= fewest);
});

test('Delete Pod and Failover Drill warn about a PodDisruptionBudget', async () => {
  const set = await here.create('guarded', { replicas: 2, spec: noClaims });
  const budget = (minAvailable: number) =>
    cluster.apply(
      here.object('policy/v1', 'PodDisruptionBudget', 'guard', {
        spec: { minAvailable, selector: { matchLabels: { app: 'guarded' } } },
      }),
    );
  await budget(1);
  assert.deepEqual(codesOf(await planOf(worker, { type: 'drill', set })), []);
  await budget(2);
  const [row, uid] = [await here.podRow('guarded-0'), await here.uid('pod', 'guarded-0')];
  const [drill] = await answering(['Each pod in turn'], () => failoverDrill(deps, setRow(set)));
  const [deletion] = await answering(['Delete'], () => deletePod(deps, row));
  for (const { text } of [drill, deletion])
    assert.match(text, /PodDisruptionBudget guard will be violated. Ready pods: 2 required, 1 left/);
  await here.gone('pod', 'guarded-0', uid);
});

test('Delete Pod and Failover Drill warn about a lost quorum, but not for Redis replicas', async () => {
  const [pair, trio, redis] = await Promise.all([
    here.create('pair', { replicas: 2, ...etcd }),
    here.create('trio', { replicas: 3, ...etcd }),
    here.create('redis', {
      replicas: 2,
      image: 'redis:8',
      spec: noClaims,
      container: { args: ['--replicaof', 'primary', '6379', '--save', ''] },
    }),
  ]);
  const [drill] = await answering(['Each pod in turn'], () => failoverDrill(deps, setRow(pair)));
  assert.match(drill.text, /pair will lose its quorum\..*\nOnly 1 of 2 will be ready/);
  for (const set of [trio, redis]) {
    assert.deepEqual(codesOf(await planOf(worker, { type: 'drill', set })), []);
    const pods = [{ namespace, name: `${set.name}-0` }];
    assert.ok(!codesOf(await planOf(worker, { type: 'deletePods', pods })).includes('majority'));
  }
  await here.failProbe('trio-2');
  const row = await here.podRow('trio-0');
  const [deletion] = await answering([], () => deletePod(deps, row));
  assert.match(deletion.text, /trio will lose its quorum\..*\nOnly 1 of 3/);
  assertDangerous(deletion, /^trio will lose its quorum\.$/);
});

test('Failover Drill says that it updates the pod of an OnDelete set', async () => {
  const set = await here.create('pending', { replicas: 2, spec: { ...noClaims, ...onDelete } });
  await here.change('pending', withImage('db:2'));
  const [{ text }] = await answering(['pending-1', 'Run Drill'], () => failoverDrill(deps, setRow(set)));
  assert.match(text, /An unfinished rollout also changes pending-1: .*db:1 → db:2/);
  await here.runs('pending', ['db:1', 'db:2']);
});

test('a held rollout still holds after Grow Volumes', async () => {
  const set = await here.create('held', { replicas: 2, spec: ordered });
  await perform(worker, { type: 'hold', set });
  await here.change('held', withImage('db:2'));
  await perform(worker, { type: 'continue', set, pods: 'next' });
  await here.runs('held', ['db:1', 'db:2']);
  await here.ready('held');
  const old = await uidsOf('held');
  await using _resizer = fakeResizer(cluster, namespace);
  const [{ text }] = await answering(['2Mi', 'Grow and Re-create'], () => growVolumes(deps, setRow(set)));
  assert.match(text, /Also re-creates StatefulSet held/);
  assert.match(fake.texts('information').join(), /^Grew the volumes of held to 2Mi\./);
  const grown = await here.ready('held');
  assert.notEqual(grown.uid, set.uid);
  assert.deepEqual(await uidsOf('held'), old);

  const plan = await perform(worker, { type: 'deletePods', pods: [{ namespace, name: 'held-0' }] });
  assert.ok(!codesOf(plan).includes('revision'));
  await here.gone('pod', 'held-0', old[0]);
  await here.runs('held', ['db:1', 'db:2']);
  await perform(worker, { type: 'continue', set: grown, pods: 'all' });
  await here.runs('held', ['db:2', 'db:2']);
});

test('Roll Back names only the pod that it re-creates', async () => {
  const set = await here.create('stuck', { replicas: 5, spec: { ...noClaims, ...ordered } });
  const old = await uidsOf('stuck');
  await here.change('stuck', withImage('db:broken', { [unreadyLabel]: 'true' }));
  await eventually('the rollout is stuck', async () => {
    const pod = (await here.pods('stuck'))[4];
    return pod?.metadata.uid !== old[4] && pod?.status?.phase === 'Running';
  });
  await crash(cluster, namespace, 'stuck-4');
  const [{ text }] = await answering(['Revision 1', 'Roll Back'], () => rollBack(deps, setRow(set)));
  assert.match(text, /^Also re-creates the unready stuck-4, .*\nChanges: [^,]*$/m);
  await here.runs('stuck', Array<string>(5).fill('db:1'));
  assert.deepEqual((await uidsOf('stuck')).slice(0, 4), old.slice(0, 4));
});

test('Force Delete names the finalizer that keeps a pod', async (t) => {
  await here.create('final', { spec: noClaims });
  const setFinalizers = (finalizers: readonly string[]) =>
    cluster.patch('pod', 'final-0', namespace, { metadata: { finalizers } });
  await setFinalizers(['example.com/backup']);
  t.after(() => setFinalizers([]));
  const [row, old] = [await here.podRow('final-0'), await uidsOf('final')];
  await cluster.delete('pod', 'final-0', namespace);
  const [{ text }] = await answering(['Force Delete'], () => forceDeletePod(deps, row));
  assert.match(text, /Finalizer example.com\/backup keeps final-0 Terminating, even after a forced deletion/);
  assert.deepEqual(await uidsOf('final'), old);
});

/** Runs Grow Volumes. The volume grows only after `meanwhile`, which runs while the command waits. */
async function growSlowly(name: string, meanwhile: () => Promise<unknown>): Promise<void> {
  const set = await here.create(name);
  const growing = answering(['2Mi', 'Grow and Re-create'], () => growVolumes(deps, setRow(set)));
  growing.catch(() => undefined);
  await eventually('the set is re-created with the new size', async () => {
    const hasNewSize = JSON.stringify((await here.get('sts', name)) ?? {}).includes('"2Mi"');
    return hasNewSize && deps.savedSets.unfinished.length === 0;
  });
  await meanwhile();
  await using _resizer = fakeResizer(cluster, namespace);
  await growing;
}

test("Grow Volumes doesn't revive a set that someone deletes while the volumes grow", async () => {
  await growSlowly('deleted', () => cluster.delete('sts', 'deleted', namespace));
  assert.equal(await here.get('sts', 'deleted'), undefined);
  assert.deepEqual(deps.savedSets.unfinished, []);
});

test('Grow Volumes shows the event that explains why it waits', async () => {
  await growSlowly('slow', async () => {
    const involvedObject = {
      kind: 'PersistentVolumeClaim',
      namespace,
      name: 'data-slow-0',
      uid: await here.uid('pvc', 'data-slow-0'),
    };
    const event = {
      involvedObject,
      type: 'Warning',
      reason: 'VolumeResizeFailed',
      message: 'The pool is full',
      lastTimestamp: new Date(Date.now() + 1000).toISOString(),
    };
    await cluster.create(namespace, here.object('v1', 'Event', 'slow', event));
    await eventually('the event is shown', () =>
      fake.texts('progress').includes('data-slow-0: The pool is full'),
    );
  });
});

test("Apply mentions the linter's errors that keep pods from starting", async () => {
  const runtimeErrors = (one: ManifestFile) =>
    Promise.resolve(
      lint(one, [one], {}).flatMap(({ severity, basis, message }) =>
        severity === 'error' && basis === 'runtime' ? message : [],
      ),
    );
  const manifest = file(here.manifest('linted', { image: 'postgres:17' }));
  const [{ text }] = await answering([], () => applyManifest({ ...deps, runtimeErrors }, manifest));
  assert.match(text, /Pods may not start: .*POSTGRES_PASSWORD/);
  assert.equal(await here.get('sts', 'linted'), undefined);
});

for (const [kind, field, source] of [
  ['ConfigMap', 'data', 'configMapRef'],
  ['Secret', 'stringData', 'secretRef'],
] as const) {
  test(`Apply says that pods keep the old values of a ${kind}, and offers Restart`, async () => {
    const name = kind.toLowerCase();
    const set = here.manifest(name, { spec: noClaims, container: { envFrom: [{ [source]: { name } }] } });
    const apply = (MODE: string) =>
      applyManifest(deps, file(here.object('v1', kind, name, { [field]: { MODE } }), set));
    await answering(['Apply'], () => apply('slow'));
    await here.ready(name);
    const old = await here.pods(name);
    const [{ text }] = await answering(['Apply', 'Restart…', 'Restart'], () => apply('fast'));
    assert.match(text, new RegExp(`The pods of ${name} keep the old values of ${kind} ${name}`));
    await observeReplacement(name, old);
  });
}

test('Apply names a missing namespace', async () => {
  await using missing = new Scenario(cluster, `${namespace}-new`, here.context);
  const manifest = file(missing.manifest('db', { spec: noClaims }));
  await assert.rejects(
    answering([], () => applyManifest(deps, manifest)),
    new RegExp(missing.namespace),
  );
});

for (const type of ['restart', 'drill'] as const) {
  test(`a ${type} that replaces pods one at a time replaces the primary last`, async () => {
    const set = await here.create(type, { replicas: 3, spec: { ...noClaims, ...onDelete } });
    for (const [i, role] of ['replica', 'master', 'replica'].entries())
      await cluster.patch('pod', `${type}-${i}`, namespace, { metadata: { labels: { 'spilo-role': role } } });
    const old = await here.pods(type);
    const plan = await perform(worker, type === 'drill' ? { type, set } : { type, sets: [set] });
    const observed = await observeReplacement(type, old);
    assert.match(plan.risks.find(({ code }) => code === 'primary')?.message ?? '', new RegExp(`${type}-1`));
    assert.deepEqual(
      observed.order,
      [2, 0, 1].map((i) => `${type}-${i}`),
    );
    assert.ok(observed.fewest >= 2);
  });
}

/** Creates a DaemonSet, and waits until its pods are ready. */
async function createAgent(name: string, spec: object, container: object = {}, volumes: object[] = []) {
  const podSpec = { volumes, containers: [{ name: 'main', image: 'agent:1', ...container }] };
  await cluster.create(namespace, workload('DaemonSet', name, { namespace, spec, podSpec }));
  const pods = await eventually(`the pods of ${name} are ready`, async () => {
    const live = await here.get<{ status: { desiredNumberScheduled: number } }>('ds', name);
    const all = await here.pods(name);
    return all.length > 0 && all.length === live?.status.desiredNumberScheduled && all.every(isReady) && all;
  });
  return { set: { kind: 'DaemonSet', namespace, name } as const, pods };
}

test('Restart warns that a DaemonSet replaces all pods at once within minReadySeconds', async (t) => {
  t.after(() => cluster.delete('ds', 'young', namespace));
  const { set, pods } = await createAgent('young', { minReadySeconds: 300 });
  assert.ok(pods.length > 1);
  assert.deepEqual(codesOf(await perform(worker, { type: 'restart', sets: [set] })), ['no-ready-pod']);
  // One at a time would take five minutes for each pod.
  for (const { metadata } of pods) await here.gone('pod', metadata.name);
});

test('Restart predicts an ephemeral claim for each new pod of a DaemonSet', async (t) => {
  t.after(() => cluster.delete('ds', 'spool', namespace));
  const volumes = [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }];
  const { set, pods } = await createAgent('spool', {}, {}, volumes);
  assert.ok(pods.length > 1);
  const { effects } = await planOf(worker, { type: 'restart', sets: [set] });
  assert.deepEqual(
    effects.filter(({ action }) => action === 'create').map(({ name }) => name),
    pods.map(() => 'spool-*-scratch'),
  );
});

test("Restart warns that a surge can't start next to a pod with a host port", async (t) => {
  t.after(() => cluster.delete('ds', 'surging', namespace));
  const updateStrategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  const { set } = await createAgent(
    'surging',
    { updateStrategy },
    { ports: [{ containerPort: 80, hostPort: 54_323 }] },
  );
  const plan = await perform(worker, { type: 'restart', sets: [set] });
  assert.deepEqual([codesOf(plan), plan.effects.map(({ kind }) => kind)], [['host-port'], ['DaemonSet']]);
  await eventually('a new pod is stuck', async () =>
    JSON.stringify(await here.pods('surging')).includes("didn't have free ports"),
  );
});

test('Restart of several sets warns about a PodDisruptionBudget that they share', async (t) => {
  const names = ['zone-a', 'zone-b'];
  const sets = await Promise.all(names.map((name) => here.create(name, { replicas: 2, spec: noClaims })));
  const selector = { matchExpressions: [{ key: 'app', operator: 'In', values: names }] };
  await cluster.create(
    namespace,
    here.object('policy/v1', 'PodDisruptionBudget', 'zones', { spec: { selector, maxUnavailable: 1 } }),
  );
  t.after(() => cluster.delete('pdb', 'zones', namespace));
  assert.deepEqual(codesOf(await planOf(worker, { type: 'restart', sets: sets.slice(1) })), []);
  assert.deepEqual(codesOf(await planOf(worker, { type: 'restart', sets })), ['budget']);
});

test('says that a set is stuck while a relabeled pod has one of its names', async (t) => {
  const set = await here.create('relabeled', { replicas: 2, spec: { ...noClaims, ...ordered } });
  await cluster.patch('pod', 'relabeled-1', namespace, { metadata: { labels: { app: 'debug' } } });
  t.after(() => cluster.delete('pod', 'relabeled-1', namespace));
  await eventually(
    'the pod is released',
    async () => !(await here.get<Pod>('pod', 'relabeled-1'))?.metadata.ownerReferences,
  );
  assert.deepEqual(codesOf(await planOf(worker, { type: 'scale', set, replicas: 3 })), ['name-taken']);
});
