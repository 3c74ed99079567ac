import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isClaim, itemOf, stepObject, type Item } from '../../../../src/plans/model/item.ts';
import { threatsOf } from '../../../../src/plans/risks/threats/claimThreats.ts';
import { canPrune } from '../../../../src/plans/risks/threats/gitOps.ts';
import { simulate } from '../../../../src/plans/simulation/simulate.worker.ts';
import { item, patch, predicted, remove, scale, statefulSet } from '../support.ts';

const ALL = ['data-db-0', 'data-db-1', 'data-db-2'];
const finalizers = ['example.com/clean-up'];

function custom(group: string, kind: string, name: string, metadata: object = {}, spec: object = {}): Item {
  const type = { apiVersion: `${group}/v1`, kind, resource: `${kind.toLowerCase()}s` };
  return itemOf(type, { metadata: { namespace: 'shop', name, uid: `${kind} ${name}`, ...metadata }, spec });
}

function atRisk(...args: Parameters<typeof predicted>): readonly string[] {
  return predicted(...args)
    .risks.flatMap(({ code, objects = [] }) => (code === 'claims-at-risk' ? objects : []))
    .map(({ name }) => name);
}

/** Returns the claims that the deletion of a resource of Flux or Argo CD puts at risk. */
function pruned(resource: Item, ...others: readonly Item[]): readonly string[] {
  const items = new Map([resource, ...others].map((one) => [one.uid, one]));
  const state = {
    items,
    nodes: new Map(),
    hasAllNodes: false,
    unchecked: [],
    verdicts: new Map(),
    minorVersion: 36,
    date: 0,
  };
  const { operation } = remove(resource);
  const steps = [{ type: 'delete', object: stepObject(resource) } as const];
  const { model, rollouts } = simulate(state, steps);
  const pruners = [resource].filter(canPrune);
  return threatsOf({ model, rollouts, operation, steps }, { managers: new Map(), pruners })
    .flatMap(({ objects }) => objects.filter(isClaim))
    .map(({ name }) => name);
}

test("a set's finalizer puts its claims at risk", () => {
  assert.deepEqual(atRisk(statefulSet({ metadata: { finalizers } }), remove), ALL);
  assert.deepEqual(atRisk(statefulSet(), remove), []);
});

test('a custom resource puts the claims at risk that may belong to it', () => {
  const deleting = (resource: Item) => atRisk([resource, ...statefulSet()], remove);
  assert.deepEqual(deleting(custom('example.com', 'Database', 'db')), ALL);
  assert.deepEqual(deleting(custom('example.com', 'Database', 'other', { finalizers })), []);
  assert.deepEqual(deleting(custom('monitoring.coreos.com', 'ServiceMonitor', 'db')), []);
  assert.deepEqual(deleting(custom('external-secrets.io', 'ExternalSecret', 'db', { finalizers })), []);
});

test('a custom resource that loses a group of members puts its claims at risk', () => {
  const [hot, cold] = ['hot', 'cold'].map((name) => ({ name, count: 3 }));
  const resource = custom('example.com', 'Search', 'db', {}, { nodeSets: [hot, cold] });
  const applying = (nodeSets: unknown) => atRisk([resource, ...statefulSet()], patch('apply', { nodeSets }));
  assert.deepEqual(applying([hot]), ALL);
  assert.deepEqual(applying([hot, cold, { name: 'warm', count: 1 }]), []);
});

test('a manager that reverts scaling up takes only the retained claims that new pods use', () => {
  const metadata = { annotations: { 'meta.helm.sh/release-name': 'store' } };
  const retained = ['data-db-3', 'data-db-4'].map((name) => item('Claim', name));
  const growing = (whenScaled: string) => {
    const spec = { persistentVolumeClaimRetentionPolicy: { whenScaled } };
    return atRisk([...statefulSet({ metadata, spec }), ...retained], scale(4));
  };
  assert.deepEqual([growing('Delete'), growing('Retain')], [['data-db-3'], []]);
});

test('follows a Kustomization through a HelmRelease to the claims', () => {
  const labelsOf = (tool: string, name: string) => ({ labels: { [`${tool}.toolkit.fluxcd.io/name`]: name } });
  const root = custom('kustomize.toolkit.fluxcd.io', 'Kustomization', 'apps');
  const release = custom('helm.toolkit.fluxcd.io', 'HelmRelease', 'store', labelsOf('kustomize', 'apps'));
  const spec = { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } };
  const set = statefulSet({ metadata: labelsOf('helm', 'store'), spec });
  assert.deepEqual(pruned(root, release, ...set), ALL);
  assert.deepEqual(pruned(root, ...set), []);
});

test('an Application prunes only with its finalizer, and spares exempt claims', () => {
  const claim = (name: string, options: string) =>
    item('Claim', name, {
      annotations: {
        'argocd.argoproj.io/tracking-id': `store:/PersistentVolumeClaim:shop/${name}`,
        'argocd.argoproj.io/sync-options': options,
      },
    });
  const claims = [claim('files', ''), claim('backup', 'Delete=false')];
  const cascading = { finalizers: ['resources-finalizer.argocd.argoproj.io'] };
  assert.deepEqual(pruned(custom('argoproj.io', 'Application', 'store', cascading), ...claims), ['files']);
  assert.deepEqual(pruned(custom('argoproj.io', 'Application', 'store'), ...claims), []);
});

test('a finalizer puts the claims at risk that the same deletion names', () => {
  const resource = custom('example.com', 'Database', 'other', { finalizers });
  const objects = [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: undefined, name: 'archive', text: '' },
  ];
  const operation = { type: 'delete', objects, namespace: 'shop', keep: 'data' } as const;
  assert.deepEqual(
    atRisk([resource, item('Claim', 'archive')], (one) => ({ ...remove(one), operation })),
    ['archive'],
  );
});

test('only fields that count members put claims at risk, even if claims are unknown', () => {
  const lowering = (field: string) =>
    predicted(
      [custom('example.com', 'Search', 'db', {}, { [field]: 3 }), ...statefulSet()],
      patch('apply', { [field]: 2 }),
    );
  const isWarned = (field: string) => lowering(field).risks.some(({ code }) => code === 'claims-at-risk');
  const fields = [
    'size',
    'count',
    'clusterSize',
    'replicaCount',
    'numberOfInstances',
    'cacheSize',
    'retryCount',
  ];
  assert.deepEqual(fields.filter(isWarned), fields.slice(0, -2));
  const resource = custom('example.com', 'Search', 'db', {}, { count: 3 });
  const unchecked = [{ resource: 'persistentvolumeclaims', namespace: 'shop', isForbidden: true }];
  assert.equal(
    predicted([resource], patch('apply', { count: 2 }), { unchecked }).risks[0]?.code,
    'claims-at-risk',
  );
});

test("an autoscaler's new metric puts claims at risk, but a higher maximum doesn't", () => {
  const scaleTargetRef = { kind: 'StatefulSet', name: 'db' };
  const autoscaler = item(
    'Autoscaler',
    'scaler',
    {},
    { spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 3 } },
  );
  const set = statefulSet({ spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } } });
  assert.deepEqual(atRisk([autoscaler, ...set], patch('apply', { metrics: [{ type: 'Resource' }] })), [
    'data-db-2',
  ]);
  assert.deepEqual(atRisk([autoscaler, ...set], patch('apply', { maxReplicas: 5 })), []);
});
