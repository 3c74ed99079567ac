import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { after, describe, test } from 'node:test';
import { promisify } from 'node:util';
import type { V1PersistentVolume, V1PersistentVolumeClaim } from '@kubernetes/client-node';
import { exclusiveCluster } from '../../../dev/cluster/cluster.ts';
import { delays } from '../../../dev/cluster/kwok.ts';
import type { Listed } from '../../../dev/cluster/objects.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { shellRequests } from '../../../src/features/shell/protocol.ts';
import type { Json } from '../../../src/kube/api/types.ts';
import type { OperationOf } from '../../../src/operations/operation.ts';
import { deletesData, findRefusal } from '../../../src/plans/planFacts.ts';
import { summarizePlan } from '../../../src/plans/planText.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import {
  commandDeps,
  effectsOn,
  lostNames,
  perform,
  planOf,
  shownCommands,
  stepLabels,
} from './commandSupport.ts';
import * as support from './scenarioSupport.ts';
import {
  answering,
  codesOf,
  isReady,
  ordered,
  Scenario,
  type Pod,
  type SetOptions,
} from './scenarioSupport.ts';
import type { Plan } from '../../../src/plans/plan.ts';

const { replaceVolume } = await import('../../../src/operations/volumes/replaceVolume.ui.ts');

type Volume = Json<V1PersistentVolume> & Listed;
type Claim = Json<V1PersistentVolumeClaim> & Listed;

const NODE = 'doomed-1';
const cluster = await exclusiveCluster();
await cluster.addNode(NODE, { taints: [{ key: NODE, effect: 'NoSchedule' }] });
const here = await Scenario.start(cluster, 'replace');
const { namespace } = here;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
const volumes: string[] = [];
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.removeNode(NODE);
  for (const name of volumes) await cluster.delete('pv', name);
  await cluster.stop();
});

const claimSpec = { ...support.claimSpec, storageClassName: 'standard' };
const templates = (names: readonly string[], more: object = {}) => ({
  volumeClaimTemplates: names.map((name) => ({ metadata: { name }, spec: { ...claimSpec, ...more } })),
});
const inZone = { key: 'topology.kubernetes.io/zone', operator: 'In', values: ['gone'] };
const onNode = (name: string) => ({ key: 'kubernetes.io/hostname', operator: 'In', values: [name] });
const volumeFor = (claim: string): string => `${namespace}-${claim}`;

/** Creates a set with two pods. Each of `claims` gets a volume in `place`, with the reclaim policy Delete. */
async function create(
  name: string,
  claims: readonly string[],
  place: object,
  options: SetOptions = {},
): Promise<SetRef> {
  for (const claim of claims) {
    const spec = {
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'standard',
      capacity: { storage: '1Mi' },
      persistentVolumeReclaimPolicy: 'Delete',
      claimRef: { namespace, name: claim },
      hostPath: { path: `/tmp/${volumeFor(claim)}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [place] }] } },
    };
    volumes.push(volumeFor(claim));
    await cluster.create('', {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: volumeFor(claim) },
      spec,
    });
    // Until the controller has seen the volume, it would provision another one for the claim.
    await until<Volume>('pv', volumeFor(claim), ({ status }) => status?.phase === 'Available');
  }
  const spec = { ...templates(['data']), ...options.spec };
  await cluster.create(namespace, here.manifest(name, { replicas: 2, ...options, spec }));
  for (const claim of claims) await until<Claim>('pvc', claim, ({ status }) => status?.phase === 'Bound');
  return { kind: 'StatefulSet', context: here.context, namespace, name, uid: await here.uid('sts', name) };
}

function until<T>(kind: string, name: string, holds: (object: T) => boolean): Promise<T> {
  const probe = async () => {
    const object = await cluster.get<T>(kind, name, kind === 'pv' ? undefined : namespace);
    return object !== undefined && holds(object) && object;
  };
  return eventually(`${kind} ${name}: ${String(holds)}`, probe, 60_000);
}

const ready = (pod: string) => until<Pod>('pod', pod, isReady);
const pending = (pod: string) =>
  until<Pod>('pod', pod, (one) => JSON.stringify(one).includes('Unschedulable'));

/** Creates a set whose pod 1 can't be scheduled, because its volume is in a zone without nodes. */
async function withLostZone(name: string, options?: SetOptions): Promise<SetRef> {
  const set = await create(name, [`data-${name}-1`], inZone, options);
  await Promise.all([ready(`${name}-0`), pending(`${name}-1`)]);
  return set;
}

function replacing(
  set: SetRef,
  ordinal = 1,
  name = `data-${set.name}-${ordinal}`,
): OperationOf<'replaceVolume'> {
  return { type: 'replaceVolume', set, ordinal, claims: [{ namespace, name }] };
}

/** Runs the command on the row of the claim `data` of pod 1. */
function command(set: SetRef, as = worker): () => Promise<void> {
  const row = { type: 'claim', name: `data-${set.name}-1`, member: { set, ordinal: 1 } };
  return () => replaceVolume(commandDeps(as), { row });
}

/** Returns the UIDs of a set's pods and claims by name. */
async function uidsOf({ name }: SetRef): Promise<ReadonlyMap<string, string>> {
  const all = [...(await cluster.list('pvc', namespace)), ...(await here.pods(name))];
  const own = all.filter(({ metadata }) => metadata.labels?.['app'] === name);
  return new Map(own.map(({ metadata }) => [metadata.name, metadata.uid]));
}

/**
 * Asserts that the set becomes ready, that exactly these pods and claims are new, and that the claims have
 * left their volumes behind.
 */
async function assertReplaced(
  set: SetRef,
  before: ReadonlyMap<string, string>,
  pods: readonly string[],
  claims: readonly string[],
): Promise<void> {
  for (const pod of pods) await here.gone('pod', pod, before.get(pod));
  await Promise.all([ready(`${set.name}-0`), ready(`${set.name}-1`)]);
  const now = await uidsOf(set);
  assert.deepEqual(
    [...before.keys()].filter((name) => now.get(name) !== before.get(name)),
    [...claims, ...pods],
  );
  for (const claim of claims) {
    assert.match((await here.get<Claim>('pvc', claim))?.spec?.volumeName ?? '', /^pvc-/);
    const { metadata, spec } = await until<Volume>(
      'pv',
      volumeFor(claim),
      ({ status }) => status?.phase === 'Released',
    );
    assert.deepEqual(
      [metadata.deletionTimestamp, spec?.persistentVolumeReclaimPolicy, spec?.claimRef?.uid],
      [undefined, 'Retain', before.get(claim)],
    );
  }
}

const refusal = (plan: Plan) => findRefusal(plan)?.code;
const textOf = (plan: Plan) => summarizePlan(plan).join('\n');

function withDialogs(): void {
  test('replaces a volume whose zone is gone, after a plan that changes nothing', async () => {
    const set = await withLostZone('zone', { spec: ordered, whenDeleted: 'Delete', whenScaled: 'Delete' });
    const before = await uidsOf(set);
    const plan = await planOf(worker, replacing(set));
    assert.deepEqual(codesOf(plan), ['volume-released', 'empty-volume']);
    assert.deepEqual(effectsOn('PersistentVolumeClaim', plan), ['create data-zone-1', 'delete data-zone-1']);
    assert.deepEqual(effectsOn('Pod', plan), ['recreate zone-1']);
    assert.deepEqual(effectsOn('PersistentVolume', plan), [`update ${volumeFor('data-zone-1')}`]);
    const isUnchanged = async () => assert.deepEqual(await planOf(worker, replacing(set)), plan);
    const [{ text, buttons }] = await answering([isUnchanged, 'Replace'], command(set));
    assert.match(text, /data-zone-1 starts empty\.[^]*zone-1 must get its data back from its peers/);
    assert.deepEqual(buttons, ['Show Plan', 'Replace']);
    await assertReplaced(set, before, ['zone-1'], ['data-zone-1']);
  });

  test('shows commands that do the same', async () => {
    const set = await withLostZone('copy');
    const before = await uidsOf(set);
    await answering(['Show Plan'], command(set));
    const env = { PATH: dirname(cluster.kubectlPath), HOME: cluster.dir };
    await promisify(execFile)('/bin/sh', ['-c', shownCommands()], { env, timeout: 60_000 });
    await assertReplaced(set, before, ['copy-1'], ['data-copy-1']);
  });

  test('offers to include the other volumes on a lost node, and keeps those elsewhere', async () => {
    const lost = ['data-many-1', 'wal-many-1'];
    const set = await create('many', lost, onNode('gone-1'), { spec: templates(['data', 'wal', 'logs']) });
    await Promise.all([ready('many-0'), pending('many-1')]);
    await until<Claim>('pvc', 'logs-many-1', ({ status }) => status?.phase === 'Bound');
    const before = await uidsOf(set);
    const [first] = await answering(['Replace Only data-many-1'], command(set));
    const [second] = await answering(['Include These Volumes', 'Replace'], command(set));
    assert.match(first.text, /many-1 still can't start .* more volumes there: wal-many-1\./);
    assert.match(second.text, /Keeps volume claim logs-many-1/);
    await assertReplaced(set, before, ['many-1'], lost);
  });

  test("doesn't replace the new claim if someone else was faster", async () => {
    const set = await withLostZone('twice');
    const before = await uidsOf(set);
    const colleague = async (): Promise<void> => {
      await perform(worker, replacing(set));
      await assertReplaced(set, before, ['twice-1'], ['data-twice-1']);
    };
    await assert.rejects(
      answering([colleague, 'Replace'], command(set)),
      /data-twice-1 was replaced in the meantime/,
    );
  });

  test("says that the data is lost if the user can't retain the volume", async (t) => {
    const set = await withLostZone('lose');
    const user = `user-${namespace}`;
    await cluster.must([
      '-n',
      namespace,
      'create',
      'rolebinding',
      user,
      '--clusterrole=edit',
      `--user=${user}`,
    ]);
    await cluster.must(['create', 'clusterrole', user, '--verb=get', '--resource=pv']);
    await cluster.must(['create', 'clusterrolebinding', user, `--clusterrole=${user}`, `--user=${user}`]);
    t.after(() => cluster.must(['delete', 'clusterrole,clusterrolebinding', user]));
    const editor = new TestWorker({
      kubeconfig: [await cluster.user(user, [], namespace)],
      namespaces: [namespace],
    });
    t.after(() => editor.dispose());
    const { context } = await editor.client.request(stateRequests.where);
    const [dialog] = await answering(['Delete Data'], command({ ...set, context }, editor));
    support.assertWarnsOfLoss(dialog, /data-lose-1.*no permission to set its reclaim policy/s);
    assert.match(dialog.text, /Couldn't check whether the new claim data-lose-1 gets an empty volume/);
    assert.deepEqual(fake.texts('pick'), []);
    await ready('lose-1');
    await eventually('the volume is gone', async () => !(await cluster.get('pv', volumeFor('data-lose-1'))));
  });
}

describe('Replace Volume', { concurrency: true }, () => {
  // These tests share the fake editor.
  describe('with dialogs', { concurrency: false }, withDialogs);

  test('force deletes a pod on a failed node, and continues after an interruption', async () => {
    const set = await create('dead', ['data-dead-1'], onNode(NODE), {
      spec: ordered,
      pod: {
        tolerations: [{ key: NODE }],
        affinity: {
          nodeAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [
              { weight: 100, preference: { matchExpressions: [onNode('worker-1')] } },
            ],
          },
        },
      },
    });
    await here.ready('dead');
    await cluster.patch('pod', 'dead-1', namespace, {
      metadata: { annotations: { [delays.terminate]: '1h' } },
    });
    await cluster.setNodeReady(NODE, false);
    const before = await uidsOf(set);
    const plan = await planOf(worker, replacing(set));
    assert.deepEqual(codesOf(plan), ['volume-released', 'forced', 'node-not-ready', 'empty-volume']);
    for (const args of plan.kubectl.slice(0, 2)) await cluster.must(args as string[]);
    const rest = await perform(worker, replacing(set));
    assert.deepEqual(stepLabels(rest), stepLabels(plan).slice(1));
    assert.deepEqual(lostNames(rest), []);
    await assertReplaced(set, before, ['dead-1'], ['data-dead-1']);
  });

  test('the controller repairs a pending pod if the change is interrupted after the claim is gone', async () => {
    const set = await withLostZone('half');
    const before = await uidsOf(set);
    for (const args of (await planOf(worker, replacing(set))).kubectl.slice(0, 2))
      await cluster.must(args as string[]);
    await assertReplaced(set, before, [], ['data-half-1']);
  });

  test('keeps the new claim from binding a volume that is reserved for its name', async () => {
    const set = await withLostZone('again');
    await cluster.patch('pv', volumeFor('data-again-1'), undefined, { spec: { claimRef: { uid: null } } });
    const before = await uidsOf(set);
    await perform(worker, replacing(set));
    await assertReplaced(set, before, ['again-1'], ['data-again-1']);
  });

  test('warns if no other pod is ready, and that the new pod waits for its predecessor', async () => {
    const set = await withLostZone('alone', { spec: ordered });
    await here.failProbe('alone-0');
    const plan = await planOf(worker, replacing(set));
    assert.deepEqual(codesOf(plan), [
      'volume-released',
      'empty-volume',
      'no-peer',
      'obstacle',
      'waits-for-pod',
    ]);
  });

  for (const [name, more] of [
    ['static', { storageClassName: '' }],
    ['selector', { selector: { matchLabels: { disk: 'fast' } } }],
  ] as const) {
    test(`warns early that nothing provisions the new volume, which may hold old data: ${name}`, async () => {
      const spec = templates(['data'], more);
      const set = await create(name, [`data-${name}-0`], inZone, { replicas: 1, spec });
      const plan = await planOf(worker, replacing(set, 0));
      const obstacle = name === 'static' ? ['obstacle'] : [];
      assert.deepEqual(codesOf(plan), ['volume-released', 'no-provisioner', 'empty-volume', ...obstacle]);
      assert.match(textOf(plan), /-0 stays Pending until .* may hold old data/);
      assert.doesNotMatch(textOf(plan), /empty/);
    });
  }

  test('names the data source, and no peers for the only pod', async () => {
    const dataSource = { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: 'seed' };
    const spec = templates(['data'], { dataSource });
    const set = await create('seeded', ['data-seeded-0'], inZone, { replicas: 1, spec });
    const text = textOf(await planOf(worker, replacing(set, 0)));
    assert.match(text, /data of VolumeSnapshot seed\. seeded-0 is the only pod .* Restore a backup\./);
    assert.doesNotMatch(text, /empty|peers|other pod/);
  });

  test("says that no disk is deleted only if a Lost claim's volume is known to be gone", async (t) => {
    const set = await withLostZone('lost');
    const volume = volumeFor('data-lost-1');
    const isLost = () => until<Claim>('pvc', 'data-lost-1', ({ status }) => status?.phase === 'Lost');
    await cluster.patch('pv', volume, undefined, {
      spec: { persistentVolumeReclaimPolicy: 'Retain', claimRef: { name: 'other', uid: null } },
    });
    await cluster.patch('pvc', 'data-lost-1', namespace, { metadata: { annotations: { sync: 'now' } } });
    await isLost();
    assert.ok(!codesOf(await planOf(worker, replacing(set))).includes('volume-gone'));

    await cluster.delete('pv', volume);
    await eventually('the volume is gone', async () => !(await cluster.get('pv', volume)));
    const plan = await planOf(worker, replacing(set));
    assert.deepEqual(codesOf(plan), ['volume-gone', 'empty-volume']);
    assert.match(
      textOf(plan),
      /data-lost-1\. Their PersistentVolumes are already gone, so no disk is deleted/,
    );

    await cluster.must([
      '-n',
      namespace,
      'create',
      'rolebinding',
      'blind',
      '--clusterrole=edit',
      '--user=blind',
    ]);
    const blind = new TestWorker({
      kubeconfig: [await cluster.user('blind', [], namespace)],
      namespaces: [namespace],
    });
    t.after(() => blind.dispose());
    const { context } = await blind.client.request(stateRequests.where);
    assert.ok(deletesData(await planOf(blind, replacing({ ...set, context }))));
  });

  test("Measure Volume Usage names a next step for a pod that doesn't run", async () => {
    const { context } = await withLostZone('df');
    const pod = { context, namespace, name: 'df-1', uid: await here.uid('pod', 'df-1') };
    await assert.rejects(worker.client.request(shellRequests.measureVolume, { pod, claim: 'data-df-1' }), {
      message: /No running container mounts it/,
      remedy: /Show Log of Previous Container/,
    });
  });

  test('refuses what would lose the only copy, or never finish', async () => {
    await cluster.create(
      namespace,
      here.object('v1', 'PersistentVolumeClaim', 'shared', { spec: claimSpec }),
    );
    const mounts = (claimName: string) => [{ name: 'more', persistentVolumeClaim: { claimName } }];
    const set = await here.create('one', { spec: templates(['data']), pod: { volumes: mounts('shared') } });
    assert.equal(refusal(await planOf(worker, replacing(set, 0))), 'no-peer');
    assert.equal(refusal(await planOf(worker, replacing(set, 0, 'shared'))), 'no-template');
    await here.change('one', { replicas: 2 });
    await here.ready('one');
    assert.ok(codesOf(await planOf(worker, replacing(set, 0))).includes('volume-works'));
    const spec = { containers: [{ name: 'main', image: 'backup:1' }], volumes: mounts('data-one-0') };
    await cluster.create(namespace, here.object('v1', 'Pod', 'backup', { spec }));
    assert.equal(refusal(await planOf(worker, replacing(set, 0))), 'claim-in-use');
    await here.change('one', { replicas: 1 });
    assert.equal(refusal(await planOf(worker, replacing(set, 1))), 'no-member');
  });
});
