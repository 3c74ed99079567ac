import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { RawObject } from '../../../src/kube/api/types.ts';
import { diffAll, diffText } from '../../../src/operations/apply/diff.worker.ts';
import type { SavedSet } from '../../../src/plans/model/savedSet.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { clientOf } from '../support.ts';
import { applying, performWith, planWith, verdicts } from './clientSupport.ts';
import { effectsOn } from './commandSupport.ts';
import { written, type Manifest } from './deleteSupport.ts';
import { claimSpec, codesOf, noClaims, Scenario, type SetOptions } from './scenarioSupport.ts';
import type { Plan } from '../../../src/plans/plan.ts';

// Manifests whose result depends on more than their text. Each test checks the plan, and then what the server
// and the controllers do.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'apply-risks');
const { namespace } = here;
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const operation = (objects: readonly Manifest[]) => applying(namespace, ...objects.map(written));
const plan = (...objects: readonly Manifest[]) => planWith(client, operation(objects));
const apply = (...objects: readonly Manifest[]) => performWith(client, operation(objects));
const kubectl = (...args: readonly string[]) => cluster.must(['-n', namespace, ...args]);
const kubectlApply = (object: Manifest) =>
  cluster.must(['apply', '-f', '-'], { input: JSON.stringify(object) });

function containers(...names: readonly string[]): SetOptions {
  return { pod: { containers: names.map((name) => ({ name, image: 'db:1' })) } };
}

async function containersOf(name: string): Promise<unknown> {
  return (await here.set(name)).spec?.template?.spec?.containers?.map((one) => one.name).sort();
}

/** Applies a manifest, and asserts that the diff has shown the result without changing anything. */
async function applyAsShown(manifest: Manifest): Promise<Plan> {
  const read = async (): Promise<RawObject> =>
    (await here.get<RawObject>(manifest.kind.toLowerCase(), manifest.metadata.name)) ?? {};
  const before = await read();
  const {
    comparisons: [diff],
  } = await diffAll(client, [written(manifest)], { defaultNamespace: namespace });
  await plan(manifest);
  assert.deepEqual(await read(), before);
  const done = await apply(manifest);
  assert.equal(diff?.outcome.type, 'configured');
  const shown = diff.after?.replace(/\d+ bytes, hash \w+/g, 'masked');
  assert.equal(
    shown,
    diffText(await read(), () => 'masked'),
  );
  assert.deepEqual(verdicts(await plan(manifest)), ['unchanged']);
  return done;
}

/** Returns the options of a set that has these claim templates, and mounts them. */
function mounting(names: readonly string[], spec: object = {}): SetOptions {
  const volumeClaimTemplates = names.map((name) => ({ metadata: { name }, spec: claimSpec }));
  const volumeMounts = names.map((name) => ({ name, mountPath: `/${name}` }));
  return { replicas: 2, container: { volumeMounts }, spec: { volumeClaimTemplates, ...spec } };
}

const withEmptyDir = (spec: object = noClaims): SetOptions => ({
  ...mounting(['data']),
  spec,
  pod: { volumes: [{ name: 'data', emptyDir: {} }] },
});

const podUids = async (name: string) => (await here.pods(name)).map(({ metadata }) => metadata.uid);

/** `kubectl delete` can wait forever for a pod whose successor has the same name. */
async function replacePods(name: string): Promise<void> {
  const pods = await here.pods(name);
  for (const { metadata } of pods) await cluster.delete('pod', metadata.name, namespace);
  for (const { metadata } of pods) await here.gone('pod', metadata.name, metadata.uid);
}

function ownedClaim(name: string, ...owners: readonly object[]): Manifest {
  const claim = here.object('v1', 'PersistentVolumeClaim', name, { spec: claimSpec });
  const ownerReferences = owners.map((owner) => ({ apiVersion: 'apps/v1', ...owner }));
  return { ...claim, metadata: { ...claim.metadata, ownerReferences } } as Manifest;
}

describe('Apply', { concurrency: 4 }, () => {
  test('Apply removes the fields of a client-side apply that the manifest no longer has', async () => {
    const first = here.manifest('side', { ...containers('main', 'proxy'), whenScaled: 'Delete' });
    await kubectlApply(first);
    await kubectl('set', 'image', 'sts/side', 'proxy=proxy:2');
    await kubectl('rollout', 'restart', 'sts/side');
    await here.ready('side');
    const done = await applyAsShown(
      here.manifest('side', { spec: { persistentVolumeClaimRetentionPolicy: undefined } }),
    );
    assert.deepEqual(effectsOn('Pod', done), ['recreate side-0']);
    const { spec } = await here.set('side');
    assert.equal(spec?.persistentVolumeClaimRetentionPolicy?.whenScaled, 'Retain');
    assert.ok(spec.template?.metadata?.annotations?.['kubectl.kubernetes.io/restartedAt']);
    assert.deepEqual(await containersOf('side'), ['main']);

    await kubectlApply(first);
    assert.deepEqual(await containersOf('side'), ['main', 'proxy']);
    await kubectlApply(here.manifest('side'));
    assert.deepEqual(await containersOf('side'), ['main']);
  });

  test('Apply warns of data loss if the manifest drops the replicas of a client-side apply', async () => {
    await kubectlApply(here.manifest('few', { replicas: 2, whenScaled: 'Delete' }));
    await here.ready('few');
    const done = await applyAsShown(
      here.manifest('few', { whenScaled: 'Delete', spec: { replicas: undefined } }),
    );
    assert.ok(codesOf(done).includes('data-loss'));
    assert.deepEqual(effectsOn('PersistentVolumeClaim', done), ['delete data-few-1']);
    await here.gone('pvc', 'data-few-1');
  });

  test('Apply after a client-side apply keeps generated values', async () => {
    const service = (...ports: readonly number[]) =>
      here.object('v1', 'Service', 'ports', {
        spec: { type: 'NodePort', ports: ports.map((port) => ({ name: `p${port}`, port })) },
      });
    await kubectlApply(service(80, 81));
    await applyAsShown(service(80));
  });

  for (const [name, first, claims] of [
    ['add', mounting(['data']), ['data', 'wal']],
    ['persist', withEmptyDir(), ['data']],
  ] as const) {
    test(`Apply gives a StatefulSet a new claim template with its mount: ${name}`, async () => {
      await apply(here.manifest(name, first));
      await here.ready(name);
      const uids = await podUids(name);
      const next = here.manifest(name, mounting(claims));
      const done = await apply(next);
      const claim = `${claims.at(-1)}-${name}-0`;
      assert.ok(codesOf(done).includes('claim-template'));
      assert.deepEqual(
        [effectsOn('Pod', done), effectsOn('PersistentVolumeClaim', done)],
        [[], [`create ${claim}`]],
      );
      await eventually('the claim exists', () => here.get('pvc', claim));
      await here.ready(name);
      assert.deepEqual(await podUids(name), uids);
      assert.deepEqual(verdicts(await plan(next)), ['unchanged']);

      await replacePods(name);
      await here.runs(name, ['db:1', 'db:1']);
      for (const { spec } of await here.pods(name))
        assert.deepEqual(
          spec?.volumes?.flatMap((one) => (one.persistentVolumeClaim ? one.name : [])).sort(),
          claims,
        );
    });
  }

  for (const [name, create] of [
    ['scratch', apply],
    ['scratch-client', kubectlApply],
  ] as const) {
    test(`Apply refuses to replace a claim template with an emptyDir: ${name}`, async () => {
      await create(here.manifest(name, { ...mounting(['data']), whenDeleted: 'Delete' }));
      await here.ready(name);
      const next = here.manifest(name, withEmptyDir({ volumeClaimTemplates: undefined }));
      await assert.rejects(plan(next), /"data" can't be removed or renamed/);
    });
  }

  test('Resume restores the retention policy, however often it is interrupted', async () => {
    const policy = (whenDeleted: string) => ({ persistentVolumeClaimRetentionPolicy: { whenDeleted } });
    await apply(here.manifest('twice', mounting(['data'], policy('Delete'))));
    await here.ready('twice');
    const stored: SavedSet[] = [];
    const save = (saved: SavedSet) => Promise.reject(new Error(`Stopped after ${stored.push(saved)} sets`));
    const stopping = { savedSets: { save, forget: save } };
    const resume = () => ({ type: 'resume', saved: stored.at(-1) ?? assert.fail() }) as const;
    const next = here.manifest('twice', mounting(['data'], { ...policy('Delete'), serviceName: 'other' }));
    await assert.rejects(performWith(client, operation([next]), stopping), /Stopped/);
    // A re-creation begins with this change.
    const patch = JSON.stringify({ spec: policy('Retain') });
    await cluster.must(['-n', namespace, 'patch', 'statefulset/twice', '-p', patch]);
    await assert.rejects(performWith(client, resume(), stopping), /Stopped/);
    await performWith(client, resume());
    const live = await cluster.get<{ spec: ReturnType<typeof policy> }>('statefulset', 'twice', namespace);
    assert.equal(live?.spec.persistentVolumeClaimRetentionPolicy.whenDeleted, 'Delete');
  });

  test('Apply keeps a rollout on hold when it adds a claim template', async () => {
    const held = { updateStrategy: { rollingUpdate: { partition: 1 } } };
    await apply(here.manifest('held', mounting(['data'], held)));
    await here.ready('held');
    await apply(here.manifest('held', { ...mounting(['data'], held), image: 'db:2' }));
    await here.runs('held', ['db:1', 'db:2']);
    await apply(here.manifest('held', { ...mounting(['data', 'wal'], held), image: 'db:3' }));
    await here.ready('held');
    await replacePods('held');
    await here.runs('held', ['db:1', 'db:3']);
  });

  test('Apply is refused if the garbage collector would delete the object', async () => {
    const { kind, name, uid } = await here.create('owner');
    const former = { kind, name, uid: '00000000-0000-0000-0000-000000000000' };
    for (const owner of [former, { ...former, name: 'missing' }]) {
      const [risk] = (await plan(ownedClaim('exported', owner))).risks;
      assert.deepEqual([risk?.code, risk?.level], ['owner-missing', 'refusal']);
      assert.match(risk?.message ?? '', /Remove metadata\.ownerReferences/);
    }
    const recreated = here.manifest(name, { spec: { serviceName: 'other' } });
    assert.ok(
      codesOf(await plan(recreated, ownedClaim('exported', { kind, name, uid }))).includes('owner-missing'),
    );

    assert.deepEqual(codesOf(await apply(ownedClaim('shared', former, { kind, name, uid }))), []);
    await kubectlApply(ownedClaim('exported', former));
    await here.gone('pvc', 'exported');
    await here.uid('pvc', 'shared');
  });

  test("Apply warns if it can't read the owner of an object", async (t) => {
    const user = `${namespace}-claims`;
    await kubectl('create', 'role', user, '--verb=*', '--resource=persistentvolumeclaims');
    await kubectl('create', 'rolebinding', user, `--role=${user}`, `--user=${user}`);
    const limited = await clientOf(await cluster.user(user, [], namespace));
    t.after(() => limited.dispose());
    const claim = ownedClaim('unknown', { kind: 'StatefulSet', name: 'db', uid: '1' });
    const { risks } = await planWith(limited, operation([claim]));
    const risk = risks.find(({ message }) => message.includes('StatefulSet db'));
    assert.deepEqual([risk?.code, risk?.level], ['unchecked', 'data']);
  });

  test('Apply warns of data loss if it undoes a scale-up', async () => {
    const manifest = here.manifest('own', { whenScaled: 'Delete' });
    await apply(manifest);
    await performWith(client, { type: 'scale', set: await here.ready('own'), replicas: 2 });
    await here.ready('own');
    assert.ok(codesOf(await apply(manifest)).includes('data-loss'));
    await here.gone('pvc', 'data-own-1');
  });

  test('a re-created set keeps the owner of its replicas, so that a deployment cannot delete new claims', async () => {
    const deploy = (spec: object) =>
      cluster.must(['apply', '--server-side', '-f', '-'], {
        input: JSON.stringify(here.manifest('owned', { whenScaled: 'Delete', spec })),
      });
    await deploy({});
    await performWith(client, { type: 'scale', set: await here.ready('owned'), replicas: 2 });
    await here.ready('owned');
    await apply(
      here.manifest('owned', { whenScaled: 'Delete', spec: { serviceName: 'other', replicas: undefined } }),
    );
    await assert.rejects(deploy({ serviceName: 'other' }), /subresource "scale".*\.spec\.replicas/s);
  });
});
