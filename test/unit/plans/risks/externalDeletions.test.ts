import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findHeadline } from '../../../../src/plans/dialog/dialogText.ts';
import { createItem, type SimulatedObject } from '../../../../src/plans/model/item.ts';
import { codesOf, item, patch, predicted, remove, scale, statefulSet } from '../support.ts';

const ALL = ['data-db-0', 'data-db-1', 'data-db-2'];
const finalizers = ['example.com/clean-up'];

function custom(
  group: string,
  kind: string,
  name: string,
  metadata: object = {},
  spec: object = {},
): SimulatedObject {
  const type = { apiVersion: `${group}/v1`, kind, resource: `${kind.toLowerCase()}s` };
  return createItem(type, {
    metadata: { namespace: 'shop', name, uid: `${kind} ${name}`, ...metadata },
    spec,
  });
}

/** Returns a function that lists the claims of a risk to data whose volumes aren't retained. */
function claimsOfRisk(code: string) {
  return (...args: Parameters<typeof predicted>): readonly string[] => {
    const risks = predicted(...args).risks.filter((risk) => risk.code === code);
    for (const risk of risks)
      assert.partialDeepStrictEqual(risk, { level: 'data', areVolumesRetained: false });
    return risks.flatMap(({ objects = [] }) => objects.map(({ name }) => name));
  };
}

const atRisk = claimsOfRisk('claims-at-risk');
const unknown = claimsOfRisk('unknown-controller');
const pruned = (...items: readonly [SimulatedObject, ...SimulatedObject[]]) => atRisk(items, remove);
const ownedBy = ({ kind, uid }: SimulatedObject) => ({ ownerReferences: [{ kind, uid }] });

test("a set's finalizer has an unknown controller", () => {
  assert.deepEqual(unknown(statefulSet({ metadata: { finalizers } }), remove), ALL);
  assert.deepEqual(codesOf(predicted(statefulSet(), remove)), []);
});

test('a deleted custom resource without claims has an unknown controller, whatever its name', () => {
  const unchecked = [{ resource: 'persistentvolumeclaims', namespace: 'shop', isForbidden: true }];
  for (const name of ['db', 'other']) {
    const dashboard = custom('grafana.integreatly.org', 'GrafanaDashboard', name);
    assert.deepEqual(unknown([dashboard, ...statefulSet()], remove), ALL);
    assert.ok(!codesOf(predicted([dashboard], remove, { unchecked })).includes('claims-at-risk'));
    for (const plan of [predicted([dashboard, ...statefulSet()], remove), predicted([dashboard], remove)]) {
      assert.ok(!codesOf(plan).includes('claims-at-risk'));
      assert.equal(
        findHeadline(plan),
        `Kube Sets can't predict what the controller of GrafanaDashboard ${name} does.`,
      );
    }
  }
});

test('a custom resource that only describes a deleted set is no risk', () => {
  const set = statefulSet();
  assert.deepEqual(
    codesOf(predicted([...set, custom('example.com', 'Report', 'db', ownedBy(set[0]))], remove)),
    [],
  );
});

test('a changed custom resource is dangerous if claims belong to it, or may do so', () => {
  const resource = custom('example.com', 'Search', 'db', {}, { count: 3 });
  const change = patch({ count: 2 });
  const owning = [resource, ...statefulSet({ metadata: ownedBy(resource) }), item('Claim', 'other')] as const;
  assert.deepEqual([atRisk(owning, change), unknown(owning, change)], [ALL, []]);
  assert.deepEqual(codesOf(predicted(owning, patch({ count: 3 }))), []);
  assert.deepEqual(unknown([resource, ...statefulSet()], change), ALL);
  assert.equal(findHeadline(predicted([resource], change)), undefined);
  const unchecked = [{ resource: 'persistentvolumeclaims', namespace: 'shop', isForbidden: true }];
  assert.notEqual(findHeadline(predicted([resource], change, { unchecked })), undefined);
});

test('Argo CD may replace a changed set that has whenDeleted: Delete', () => {
  const metadata = { annotations: { 'argocd.argoproj.io/tracking-id': 'store:apps/StatefulSet:shop/db' } };
  const spec = { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } };
  assert.deepEqual(atRisk(statefulSet({ metadata, spec }), scale(4)), ALL);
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

test('follows the tracking ID of an Application', () => {
  const annotations = { 'argocd.argoproj.io/tracking-id': 'shop_store:/PersistentVolumeClaim:shop/files' };
  const claims = [item('Claim', 'files', { annotations }), item('Claim', 'other')];
  assert.deepEqual(pruned(custom('argoproj.io', 'Application', 'store'), ...claims), ['files']);
});

test("a finalizer can reach claims that don't belong to its resource", () => {
  const resource = custom('example.com', 'Database', 'other', { finalizers });
  for (const owned of [[], statefulSet({ metadata: ownedBy(resource) })])
    assert.deepEqual(unknown([resource, ...owned, item('Claim', 'archive')], remove), ['archive']);
});

test('a changed autoscaler puts the claims above its minimum at risk', () => {
  const scaleTargetRef = { kind: 'StatefulSet', name: 'db' };
  const autoscaler = item(
    'Autoscaler',
    'scaler',
    {},
    { spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 3 } },
  );
  const set = statefulSet({ spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } } });
  assert.deepEqual(atRisk([autoscaler, ...set], patch({ metrics: [{ type: 'Resource' }] })), ['data-db-2']);
});
