import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Operation } from '../../../src/operations/operation.ts';
import { makePlan } from '../../../src/operations/planners.worker.ts';
import { findHeadline } from '../../../src/plans/dialog/dialogText.ts';
import { merged } from '../../../src/plans/model/mergePatch.ts';
import { addClaim, apiError, apiWithSet, db, deleting, FakeApi, ref } from '../plans/fakeApi.ts';

const env = [{ name: 'POSTGRES_PASSWORD', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } }];
const podSpec = { containers: [{ name: 'main', image: 'postgres:18', env }] };
const spec = { template: { spec: podSpec } };
// The names of the annotation and the label are stored in clusters, so they must not change.
const annotations = { 'kubesets/generate-secret': 'login' };
const generated = { metadata: { labels: { 'kubesets/generated': 'true' } }, data: { password: 'YQ==' } };

function apiWithLogin(): FakeApi {
  const api = apiWithSet();
  api.put('StatefulSet', 'db', { metadata: { annotations }, spec });
  api.put('Secret', 'login', generated);
  return api;
}

const set = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db', annotations },
  spec: apiWithLogin().get('StatefulSet', 'db')?.spec,
};

function applying(...objects: readonly object[]): Operation {
  const written = (objects as (typeof set)[]).map((object) => ({
    apiVersion: object.apiVersion,
    kind: object.kind,
    namespace: undefined,
    name: object.metadata.name,
    text: JSON.stringify(object),
  }));
  return { type: 'apply', namespace: 'shop', objects: written };
}

describe('Apply', () => {
  const secretSteps = async (api: FakeApi, operation: Operation) =>
    (await api.plan(operation)).steps.filter(({ type }) => type === 'generateSecret');

  it('creates the Secret before the set, with its label and with values that the plan lacks', async () => {
    const api = new FakeApi();
    const plan = await api.plan(applying(set));
    assert.equal(await api.run(plan), '');
    assert.deepEqual(api.writes, ['POST login', 'POST db']);
    const { metadata, data } = api.get('Secret', 'login') as typeof generated;
    assert.deepEqual(metadata.labels, generated.metadata.labels);
    assert.ok(!JSON.stringify(plan).includes(data.password));
  });

  it("doesn't apply the set if the Secret can't be created", async () => {
    const api = new FakeApi();
    const plan = await api.plan(applying(set));
    api.beforeFirst('POST', () => {
      throw apiError(403);
    });
    assert.notEqual(await api.run(plan), '');
    assert.deepEqual(api.writes, []);
  });

  it('lets the server test that a key is missing, if the Secret has appeared since the plan', async () => {
    const api = new FakeApi();
    const plan = await api.plan(applying(set));
    api.put('Secret', 'login', generated);
    const patches: { op: string; value: unknown }[][] = [];
    api.onRequest = ({ method, path, body }) => {
      if (method !== 'PATCH' || !path.endsWith('/login')) return;
      patches.push(body as never);
      throw apiError(422);
    };
    assert.equal(await api.run(plan), '');
    assert.deepEqual(api.writes, ['POST db']);
    assert.deepEqual(
      patches.map(([first]) => first),
      ['/data', '/data/password'].map((path) => ({ op: 'test', path, value: null })),
    );
    const hasNoOwner = { op: 'test', path: '/metadata/ownerReferences', value: null };
    for (const patch of patches) assert.deepEqual(patch[1], hasNoOwner);
  });

  it('reads no Secret if that is turned off', async () => {
    const api = new FakeApi();
    api.onRequest = (request) => assert.ok(!request.path.includes('/secrets') || request.method === 'POST');
    const plan = await api.during(makePlan(api.client, applying(set), undefined, false));
    assert.equal(await api.run(plan), '');
    assert.deepEqual(api.writes, ['POST login', 'POST db']);
  });

  it('sends no write for a complete Secret, not even a dry run', async () => {
    const api = apiWithLogin();
    api.onRequest = (request) => assert.ok(!request.path.includes('/secrets') || !request.method);
    assert.deepEqual(await secretSteps(api, applying(set)), []);
  });

  it('warns of an empty key that it would generate, and leaves it alone', async () => {
    const api = new FakeApi();
    api.put('Secret', 'login', { data: { password: '', unused: '' } });
    const plan = await api.plan(applying(set));
    assert.equal(findHeadline(plan), 'A password is empty.');
    assert.equal(plan.risks.filter(({ code }) => code === 'password-empty').length, 1);
    assert.ok(plan.steps.every(({ type }) => type === 'apply'));
  });

  it('generates no optional key', async () => {
    const optional = {
      name: 'URL',
      valueFrom: { secretKeyRef: { name: 'login', key: 'url', optional: true } },
    };
    const keys = async (...variables: readonly object[]) => {
      const containers = [{ ...podSpec.containers[0], env: variables }];
      const changed = merged(set, { spec: { template: { spec: { containers } } } }) as object;
      const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
      const steps = await secretSteps(new FakeApi(), applying(namespace, changed));
      return steps.map(({ generatedKeys }) => generatedKeys);
    };
    assert.deepEqual([await keys(...env, optional), await keys(optional)], [[['password']], []]);
  });

  for (const [owner, metadata] of Object.entries({
    'Vault a': { ownerReferences: [{ apiVersion: 'example.com/v1', kind: 'Vault', name: 'a', uid: 'a' }] },
    'Helm release a': {
      labels: { 'app.kubernetes.io/managed-by': 'Helm' },
      annotations: { 'meta.helm.sh/release-name': 'a' },
    },
  })) {
    it(`adds no key to the Secret of ${owner}, and says so`, async () => {
      const api = new FakeApi();
      api.put('Secret', 'login', { metadata, data: { user: 'YQ==' } });
      const { steps, risks } = await api.plan(applying(set));
      assert.ok(steps.every(({ type }) => type === 'apply'));
      assert.match(risks.find(({ code }) => code === 'secret-owned')?.message ?? '', new RegExp(owner));
    });
  }

  it('generates nothing if the files define the Secret', async () => {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, data: {} };
    assert.deepEqual(await secretSteps(new FakeApi(), applying(set, secret)), []);
  });

  it('generates nothing if the files ask an operator for the Secret', async () => {
    const api = new FakeApi();
    const sealed = { apiVersion: 'bitnami.com/v1alpha1', kind: 'SealedSecret', metadata: { name: 'login' } };
    const definition = {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'sealedsecrets.bitnami.com' },
      spec: {
        group: 'bitnami.com',
        scope: 'Namespaced',
        names: { kind: 'SealedSecret', plural: 'sealedsecrets' },
        versions: [{ name: 'v1alpha1', served: true }],
      },
    };
    const { steps } = await api.plan(applying(definition, set, sealed));
    assert.deepEqual(
      steps.map(({ type }) => type),
      ['apply', 'apply', 'apply'],
    );
  });

  it('generates nothing that the pods do not read', async () => {
    const renamed = merged(set, { metadata: { annotations: { 'kubesets/generate-secret': 'other' } } });
    assert.deepEqual(await secretSteps(new FakeApi(), applying(renamed as object)), []);
  });

  it("doesn't promise a Secret in a new namespace without the permission for it", async () => {
    const api = new FakeApi();
    api.isAllowed = ({ resource }) => resource !== 'secrets';
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
    const { steps, risks } = await api.plan(applying(namespace, set));
    assert.deepEqual(
      steps.map(({ object }) => object.name),
      ['shop', 'db'],
    );
    assert.ok(risks.some(({ message }) => message.startsWith("Couldn't check or generate")));
  });

  it('warns of a generated password for a running server with its data in a hostPath', async () => {
    const api = apiWithSet();
    const volumeMounts = [{ name: 'files', mountPath: '/var/lib/postgresql' }];
    const onHost = (variables: object) => ({
      volumeClaimTemplates: null,
      template: {
        spec: {
          containers: [{ ...podSpec.containers[0], env: variables, volumeMounts }],
          volumes: [{ name: 'files', hostPath: { path: '/srv' } }],
        },
      },
    });
    api.put('StatefulSet', 'db', { spec: onHost([{ name: 'POSTGRES_PASSWORD', value: 'old' }]) });
    const { risks } = await api.plan(applying(merged(set, { spec: onHost(env) }) as object));
    assert.ok(risks.some(({ code }) => code === 'first-password'));
  });

  for (const [what, claim, isDangerous] of [
    ['its claims', 'data-db-0', true],
    ['the claims of another set', 'data-web-0', false],
  ] as const) {
    it(`${isDangerous ? 'warns' : "doesn't warn"} of a new password beside ${what}`, async () => {
      const api = new FakeApi();
      addClaim(api, claim);
      assert.equal(/new password/.test(findHeadline(await api.plan(applying(set))) ?? ''), isDangerous);
    });
  }

  for (const hasSet of [false, true]) {
    it(`warns of a new password for terminating claims only if their set exists (${hasSet})`, async () => {
      const api = hasSet ? apiWithLogin() : new FakeApi();
      api.remove('Secret', 'login');
      const metadata = { deletionTimestamp: '2026-01-01T00:00:00Z' };
      for (const claim of ['data-db-0', 'data-db-1']) addClaim(api, claim, { metadata });
      const { risks } = await api.plan(applying(set));
      assert.equal(
        risks.some(({ code }) => code === 'password-regenerated'),
        hasSet,
      );
    });
  }
});

describe('Delete', () => {
  const retain = (api: FakeApi) =>
    api.put('Volume', 'pv-data-db-0', { spec: { persistentVolumeReclaimPolicy: 'Retain' } });
  const release = (api: FakeApi, name: string, namespace = 'shop') =>
    api.put('Volume', 'released', {
      spec: { claimRef: { namespace, name }, persistentVolumeReclaimPolicy: 'Retain' },
    });
  const denyVolumes = (api: FakeApi) => {
    api.onRequest = ({ path }) => {
      if (path.includes('/persistentvolumes')) throw apiError(403);
    };
  };
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Vault', name: 'a', uid: 'a' }];

  const cases: Record<string, (api: FakeApi) => void> = {
    "it wasn't generated": (api) => api.put('Secret', 'login', { metadata: { labels: null } }),
    'an operator has adopted it': (api) => api.put('Secret', 'login', { metadata: { ownerReferences } }),
    'a DaemonSet reads it': (api) => api.put('DaemonSet', 'agent', { spec }),
    'a Deployment reads it': (api) => api.put('Deployment', 'app', { spec }),
    'a CronJob reads it': (api) => api.put('CronJob', 'backup', { spec: { jobTemplate: { spec } } }),
    'a pod reads it': (api) => api.put('Pod', 'client', { spec: podSpec }),
    "Deployments can't be listed": (api) => api.failLists('Deployment', 403),
    'a volume is retained': retain,
    'the volume of an earlier claim is retained': (api) => release(api, 'data-db-5'),
    "the volumes can't be read": denyVolumes,
    "it can't be deleted": (api) => (api.isAllowed = ({ resource }) => resource !== 'secrets'),
    'claims of another overlay stay': (api) => {
      api.put('StatefulSet', 'db', { spec: { selector: { matchLabels: { app: 'db', env: 'dev' } } } });
      addClaim(api, 'data-prod-db-0', { metadata: { labels: { app: 'db', env: 'prod' } } });
    },
    'claims of an earlier name stay': (api) =>
      addClaim(api, 'data-old-0', { metadata: { labels: { app: 'db' } } }),
    'the claims of another overlay stay': (api) => {
      api.put('StatefulSet', 'db', { spec: { selector: { matchLabels: { env: 'test' } } } });
      addClaim(api, 'data-prod-db-0', { metadata: { labels: { app: 'db', env: 'prod' } } });
    },
  };
  for (const [reason, prepare] of Object.entries(cases)) {
    it(`with data keeps the Secret if ${reason}`, async () => {
      const api = apiWithLogin();
      prepare(api);
      const { steps, risks } = await api.plan(deleting('nothing', db));
      assert.ok(!risks.some(({ code }) => code === 'password-deleted'));
      assert.deepEqual(steps.map(({ object }) => object.name).sort(), ['data-db-0', 'data-db-1', 'db']);
    });
  }

  for (const [whose, app, hasSet, isDeleted] of [
    ['the deleted set that it is named after', 'shop', false, false],
    ['an unrelated deleted set', 'web', false, true],
    ["a set that doesn't read it", 'shop', true, true],
  ] as const) {
    it(`with data ${isDeleted ? 'deletes' : 'keeps'} a Secret beside the claims of ${whose}`, async () => {
      const api = apiWithSet();
      const { metadata, spec } = JSON.parse(
        JSON.stringify(set).replaceAll('login', 'shop-root'),
      ) as typeof set;
      if (hasSet) api.put('StatefulSet', app, { spec: api.get('StatefulSet', 'db')?.spec });
      api.put('StatefulSet', 'db', { metadata, spec });
      api.put('Secret', 'shop-root', generated);
      addClaim(api, `data-${app}-0`, { metadata: { labels: { app } } });
      const { steps } = await api.plan(deleting('nothing', db));
      assert.equal(steps.at(-1)?.object.name === 'shop-root', isDeleted);
    });
  }

  it('with data deletes the Secret last', async () => {
    const api = apiWithLogin();
    release(api, 'data-db-0', 'other');
    const { steps, risks } = await api.plan(deleting('nothing', db));
    assert.equal(steps.at(-1)?.object.name, 'login');
    assert.ok(!risks.some(({ code }) => code === 'password-deleted'));
  });

  it('keeps the Secret with the claims', async () => {
    const { steps, kept } = await apiWithLogin().plan(deleting('data', db));
    assert.deepEqual(
      steps.map(({ object }) => object.name),
      ['db'],
    );
    assert.ok(kept.some(({ name }) => name === 'login'));
  });

  const ofManifest = { ...applying(set), type: 'delete', keep: 'nothing' } as Operation;
  const withNamespace = {
    ...applying(set, { ...ref('Namespace', 'shop'), metadata: { name: 'shop' } }),
    type: 'delete',
    keep: 'nothing',
  } as Operation;
  const removeSet = (api: FakeApi) => {
    api.remove('StatefulSet', 'db');
    for (const pod of ['db-0', 'db-1']) api.remove('Pod', pod);
  };
  const retentions: Record<string, readonly [Operation, (api: FakeApi) => void]> = {
    'a volume is retained': [ofManifest, retain],
    "the volumes can't be read": [ofManifest, denyVolumes],
    'the files have its namespace, and a volume is retained': [withNamespace, retain],
    'the set is already gone, and a volume is retained': [
      withNamespace,
      (api) => (removeSet(api), retain(api)),
    ],
    'the plan retains the volumes': [{ ...withNamespace, retainVolumes: true }, () => undefined],
    'the set is already gone, and the plan retains the volumes': [
      { ...ofManifest, retainVolumes: true },
      removeSet,
    ],
  };
  for (const [when, [operation, prepare]] of Object.entries(retentions)) {
    it(`says that the password stays if ${when}`, async () => {
      const api = apiWithLogin();
      api.put('Namespace', 'shop');
      prepare(api);
      const { steps, risks, kept } = await api.plan(operation);
      assert.ok(!steps.some(({ object }) => ['login', 'shop'].includes(object.name)));
      assert.ok(kept.some(({ name }) => name === 'login'));
      assert.ok(!risks.some(({ code }) => code === 'password-deleted'));
    });
  }

  const warnings: Record<string, readonly [Operation, (api: FakeApi) => void]> = {
    'only the Secret is deleted': [deleting('nothing', ref('Secret', 'login')), () => undefined],
    'the files have it, and a volume is retained': [deleting('nothing', db, ref('Secret', 'login')), retain],
    'the claims are kept': [deleting('data', db, ref('Secret', 'login')), () => undefined],
    "the namespace goes, and the volumes can't be read": [
      withNamespace,
      (api) => (api.put('Namespace', 'shop'), denyVolumes(api)),
    ],
    "the set is already gone, the namespace goes, and the volumes can't be read": [
      withNamespace,
      (api) => (api.put('Namespace', 'shop'), removeSet(api), denyVolumes(api)),
    ],
  };
  for (const [when, [operation, prepare]] of Object.entries(warnings)) {
    it(`warns that the password is lost if ${when}`, async () => {
      const api = apiWithLogin();
      prepare(api);
      const { risks } = await api.plan(operation);
      assert.equal(risks.find(({ code }) => code === 'password-deleted')?.level, 'data');
    });
  }
});
