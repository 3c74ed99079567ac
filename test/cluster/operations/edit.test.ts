import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { editRequests } from '../../../src/operations/edit/protocol.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { types } from '../../../src/plans/model/item.ts';
import { sendEdit } from '../../../src/plans/steps/editSet.worker.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilReady, type Pod } from '../controllers.ts';
import { clientOf } from '../support.ts';
import {
  changedPlan,
  effectsOn,
  lostNames,
  perform,
  planOf,
  riskCodes,
  stepLabels,
} from './commandSupport.ts';
import { claimTemplate, editWorld, setNamedDb, type Parts } from './editSupport.ts';
import { crash } from './scenarioSupport.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

const probe = { httpGet: { port: 80 } };
const fieldRef = { fieldPath: 'metadata.name' };
const withAllDefaults: Parts = {
  container: {
    ports: [{ containerPort: 80 }],
    env: [
      { name: 'POD', valueFrom: { fieldRef } },
      { name: 'ON', value: 'yes' },
      { name: 'MODE', value: '0644' },
    ],
    args: ['{{- with secret "a" }}\n  text \n{{ end }}\n'],
    livenessProbe: probe,
    readinessProbe: probe,
    startupProbe: probe,
  },
  podSpec: {
    serviceAccountName: 'default',
    initContainers: [{ name: 'init', image: 'db:1' }],
    volumes: [
      { name: 'a', configMap: { name: 'db-1', optional: true } },
      { name: 'b', secret: { secretName: 'b', optional: true } },
      { name: 'c', projected: { sources: [] } },
      { name: 'd', downwardAPI: { items: [{ path: 'name', fieldRef }] } },
      { name: 'e', hostPath: { path: '/e' } },
    ],
  },
};

describe('a live edit', { concurrency: 3 }, () => {
  for (const kind of ['StatefulSet', 'DaemonSet'] as const) {
    test(`of a ${kind} hides the noise, and changes only what the user has changed`, async (t) => {
      const spec = kind === 'StatefulSet' ? { ...claimTemplate(), replicas: 0 } : {};
      const podSpec = { ...withAllDefaults.podSpec, nodeSelector: { no: 'node' } };
      const world = await editWorld(t, cluster, { ...withAllDefaults, kind, spec, podSpec });
      const edit = await world.open();
      assert.doesNotMatch(
        edit.text,
        /status|uid|managedFields|generation|Timestamp|terminationMessage|defaultMode|serviceAccount:|\{\}/,
      );
      assert.deepEqual((await planOf(world.worker, edit.saving(edit.text))).steps, []);
      const before = JSON.stringify((await world.live()).spec);
      await perform(world.worker, edit.replacing([/db([:-])1/g, 'db$12']));
      assert.equal(JSON.stringify((await world.live()).spec), before.replace(/db([:-])1/g, 'db$12'));

      await perform(
        world.worker,
        (await world.open()).replacing([/ *serviceAccountName.*\n/, ''], [/ *- name: MODE\n.*\n/, '']),
      );
      assert.doesNotMatch(JSON.stringify((await world.live()).spec), /serviceAccount|MODE/);
    });
  }

  test("keeps a colleague's changes, even in the same container", async (t) => {
    const world = await editWorld(t, cluster, { spec: { replicas: 0 } });
    const edit = await world.open();
    await world.kubectl('set', 'env', 'sts/db', 'THEIRS=1');
    await world.kubectl('label', 'sts/db', 'team=a');
    await perform(world.worker, edit.replacing(['db:1', 'db:2']));
    assert.match((await world.open()).text, /team: a.*image: db:2.*THEIRS/s);
  });

  test('is refused if a colleague changes the same field, even while the dialog is open', async (t) => {
    const world = await editWorld(t, cluster, { spec: { replicas: 0 } });
    const operation = (await world.open()).replacing(['db:1', 'db:2']);
    const plan = await planOf(world.worker, operation);
    await world.kubectl('set', 'image', 'sts/db', 'main=db:3');
    const refusal = findRefusal(await changedPlan(world.worker, operation, plan));
    assert.match(refusal?.message ?? '', /Someone else .*containers\[main\]\.image/);
    assert.match((await world.open()).text, /db:3/);
  });

  test('names what is invalid without quoting the set', async (t) => {
    const world = await editWorld(t, cluster, {
      spec: { replicas: 0, ...claimTemplate() },
      container: { env: [{ name: 'KEY', value: 'hunter2' }] },
    });
    const edit = await world.open();
    for (const [from, to, expected] of [
      ['replicas: 0', 'replica: 0', /unknown field "spec.replica"/],
      ['replicas: 0', 'replicas: many', /replicas of type int32/],
      ['replicas: 0', 'replicas: -1', /spec.replicas.*greater than or equal to 0/],
      ['accessModes', 'accessMode', /unknown field .*accessMode/],
      [/volumeClaimTemplates:\n/, '$&    - 5\n', /cannot unmarshal number/],
      ['OrderedReady', 'parallel', /must be 'OrderedReady' or 'Parallel'/],
      [
        'metadata:\n',
        '$&  ownerReferences: [{apiVersion: v1, kind: Service, name: a, uid: b}]\n',
        /garbage collector would delete/,
      ],
      ['name: db', 'name: other', /^metadata.name can't be changed/],
      [/app: db/g, 'app: other', /^spec.selector can't be changed/],
    ] as const) {
      const plan = await planOf(world.worker, edit.replacing([from, to]));
      assert.match(findRefusal(plan)?.message ?? '', expected);
      assert.doesNotMatch(JSON.stringify([plan.risks, plan.outcomes]), /hunter2/);
    }
  });

  test('replaces the pod that would block the rollout', async (t) => {
    const world = await editWorld(t, cluster, { podLabels: { [unreadyLabel]: 'true' } });
    await eventually(
      'db-0 runs',
      async () => (await cluster.get<Pod>('pod', 'db-0', world.namespace))?.status?.phase === 'Running',
    );
    await crash(cluster, world.namespace, 'db-0');
    const edit = await world.open();
    assert.deepEqual(stepLabels(await planOf(world.worker, edit.replacing(['replicas: 2', 'replicas: 3']))), [
      'editSet StatefulSet db',
    ]);
    const plan = await perform(world.worker, edit.replacing([/ *kubesets\.test.*\n/, '']));
    assert.deepEqual(effectsOn('Pod', plan), ['create db-1', 'recreate db-0']);
    await untilReady(cluster, world.namespace, 'db');
  });

  const deleting = {
    ...claimTemplate(),
    persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' },
  };

  test('re-creates the set for an immutable field, and keeps its pods and claims', async (t) => {
    const world = await editWorld(t, cluster, { spec: deleting });
    await untilReady(cluster, world.namespace, 'db');
    const [pods, claims] = [await world.uids('pods'), await world.uids('persistentvolumeclaims')];
    const edit = await world.open();
    assert.deepEqual((await planOf(world.worker, edit.replacing(['1Mi', '1024Ki']))).steps, []);
    assert.deepEqual(lostNames(await planOf(world.worker, edit.replacing(['replicas: 2', 'replicas: 1']))), [
      'data-db-1',
    ]);
    const plan = await perform(
      world.worker,
      edit.replacing(['OrderedReady', 'Parallel'], ['replicas: 2', 'replicas: 3']),
    );
    assert.deepEqual(stepLabels(plan), ['recreateSet StatefulSet db', 'editSet StatefulSet db']);
    assert.deepEqual(effectsOn('Pod', plan), ['create db-2']);
    const { spec } = await untilReady(cluster, world.namespace, 'db');
    assert.deepEqual([spec?.podManagementPolicy, spec?.replicas], ['Parallel', 3]);
    assert.deepEqual((await world.uids('pods')).slice(0, 2), pods);
    assert.deepEqual((await world.uids('persistentvolumeclaims')).slice(0, 2), claims);
  });

  test("doesn't overwrite a change that follows the re-creation", async (t) => {
    const { namespace, open, kubectl } = await editWorld(t, cluster);
    const { live: before } = await open();
    await kubectl('scale', 'sts/db', '--replicas=3');
    const client = await clientOf(cluster.kubeconfig);
    t.after(() => client.dispose());
    const step = {
      object: { ...types.StatefulSet, namespace, name: 'db' },
      before,
      patch: { spec: { replicas: 1 } },
    };
    await assert.rejects(sendEdit(client, step, undefined), { code: 'conflict' });
  });

  test("doesn't let Parallel finish a scale-down that the same change takes back, and neither does Apply", async (t) => {
    const world = await editWorld(t, cluster, { spec: { ...deleting, replicas: 3 } });
    await untilReady(cluster, world.namespace, 'db');
    const hold = (finalizers: readonly string[]) =>
      cluster.patch('pod', 'db-2', world.namespace, { metadata: { finalizers } });
    await hold(['example.com/hold']);
    await world.kubectl('scale', 'sts/db', '--replicas=1');
    const edit = (await world.open()).replacing(['OrderedReady', 'Parallel'], ['replicas: 1', 'replicas: 3']);
    await assert.rejects(planOf(world.worker, edit), /db is scaling down/);
    const manifest = setNamedDb(world.namespace, {
      spec: { ...deleting, replicas: 3, podManagementPolicy: 'Parallel' },
    });
    const objects = [{ ...manifest, name: 'db', namespace: world.namespace, text: JSON.stringify(manifest) }];
    await assert.rejects(
      planOf(world.worker, { type: 'apply', objects, namespace: world.namespace }),
      /db is scaling down/,
    );
    await hold([]);
  });

  test('keeps bound claims when the storage class changes', async (t) => {
    const world = await editWorld(t, cluster, { spec: claimTemplate() });
    await untilReady(cluster, world.namespace, 'db');
    const operation = (await world.open()).replacing([/( *)accessModes/, '$1storageClassName: other\n$&']);
    assert.deepEqual(stepLabels(await planOf(world.worker, operation)), ['recreateSet StatefulSet db']);
  });

  test("adds a claim template with its mount, but doesn't remove or rename one, and neither does Apply", async (t) => {
    const world = await editWorld(t, cluster, { spec: { replicas: 0 } });
    const { namespace, worker } = world;
    const container = { volumeMounts: [{ name: 'data', mountPath: '/d' }] };
    const mounted = JSON.stringify(
      setNamedDb(namespace, { spec: { ...claimTemplate(), replicas: 0 }, container }),
    );
    await perform(worker, (await world.open()).saving(mounted));
    const edit = await world.open();
    assert.equal(edit.text.match(/name: data/g)?.length, 2);
    const podSpec = { volumes: [{ name: 'data', emptyDir: {} }] };
    const removed = setNamedDb(namespace, { spec: { volumeClaimTemplates: [] }, container, podSpec });
    for (const text of [JSON.stringify(removed), mounted.replaceAll('"data"', '"files"')]) {
      const objects = [{ ...removed, name: 'db', namespace, text }];
      for (const operation of [edit.saving(text), { type: 'apply', objects, namespace } as const])
        await assert.rejects(
          planOf(worker, operation),
          /"data" can't be removed or renamed.*without their data/,
        );
    }
  });

  test("warns about the set's manager, whose next apply has a conflict", async (t) => {
    const parts = { spec: { replicas: 0 } };
    const world = await editWorld(t, cluster, parts);
    const input = JSON.stringify(setNamedDb(world.namespace, parts));
    const deploy = () =>
      cluster.must(['apply', '--server-side', '--field-manager=helm', '-f', '-'], { input });
    await deploy();
    await world.kubectl('annotate', 'sts/db', 'meta.helm.sh/release-name=shop');
    const plan = await perform(
      world.worker,
      (await world.open()).replacing([/( *)image: db:1/, '$1image: db:2\n$1workingDir: /a']),
    );
    assert.ok(riskCodes(plan).includes('managed'));
    await assert.rejects(deploy(), /conflict with "kube-sets"/);
  });

  test('is denied in a read-only context', async (t) => {
    const world = await editWorld(t, cluster, { spec: { replicas: 0 } });
    const edit = await world.open();
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], readOnlyContexts: ['*'] });
    t.after(() => worker.dispose());
    const { denial } = await worker.client.request(editRequests.read, { set: edit.set });
    assert.match(denial ?? '', /is read-only/);
    await assert.rejects(planOf(worker, edit.replacing(['db:1', 'db:2'])), /is read-only/);
  });
});
