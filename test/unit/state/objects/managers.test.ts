import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { detectRole } from '../../../../src/domain/podLabels.ts';
import { detectManager, managerText } from '../../../../src/state/objects/managers.ts';

type Metadata = NonNullable<Parameters<typeof detectManager>[1]>;

const manager = (metadata: Metadata) =>
  detectManager('StatefulSet', { namespace: 'shop', name: 'db', ...metadata });

function text(metadata: Metadata): string | undefined {
  const found = manager(metadata);
  return found && `${found.type}: ${managerText(found)}`;
}

const prometheus = { apiVersion: 'monitoring.coreos.com/v1', kind: 'Prometheus', name: 'main' };
const gadget = { apiVersion: 'example.com/v1', kind: 'Gadget', name: 'one' };
const helm = { 'meta.helm.sh/release-name': 'shop' };
const tracked = (id: string) => ({ 'argocd.argoproj.io/tracking-id': id });
const argo = tracked('store:apps/StatefulSet:shop/db');
const flux = { 'kustomize.toolkit.fluxcd.io/name': 'apps' };

describe('managerOf', () => {
  test('recognizes deployment tools', () => {
    assert.equal(text({ annotations: helm }), 'helm: Helm release shop');
    assert.equal(text({ annotations: argo }), 'argocd: Argo CD application store');
    assert.equal(text({ labels: flux }), 'flux: Flux Kustomization apps');
    assert.equal(text({ labels: { 'helm.toolkit.fluxcd.io/name': 'db' } }), 'flux: Flux HelmRelease db');
    assert.equal(detectManager('StatefulSet'), undefined);
  });

  test('ignores the labels that `helm template` writes', () => {
    const labels = { 'app.kubernetes.io/managed-by': 'Helm', 'app.kubernetes.io/instance': 'shop' };
    assert.equal(text({ labels }), undefined);
  });

  test('ignores an Argo CD tracking ID that was copied from another object', () => {
    for (const id of ['apps/StatefulSet:shop/web', 'apps/StatefulSet:test/db', 'apps/DaemonSet:shop/db', ''])
      assert.equal(text({ annotations: tracked(`store:${id}`) }), undefined, id);
  });

  test('recognizes Argo CD with label tracking by its field manager', () => {
    const managedFields = [{ manager: 'argocd-controller' }];
    const labels = { 'app.kubernetes.io/instance': 'store' };
    assert.equal(text({ managedFields, labels }), 'argocd: Argo CD application store');
    assert.equal(text({ managedFields }), 'argocd: Argo CD');
  });

  test('counts any controller as an operator', () => {
    const ownerReferences = [prometheus, { ...gadget, controller: true }];
    assert.deepEqual(manager({ ownerReferences }), { type: 'operator', ...gadget });
  });

  test("counts an owner that isn't the controller only if its kind and group are known", () => {
    assert.deepEqual(manager({ ownerReferences: [gadget, prometheus] }), {
      type: 'operator',
      ...prometheus,
      replicasField: 'spec.replicas',
    });
    const redis = { apiVersion: 'redis.redis.opstreelabs.in/v1beta2', kind: 'Redis', name: 'cache' };
    assert.deepEqual(manager({ ownerReferences: [redis] }), { type: 'operator', ...redis });
    assert.equal(text({ ownerReferences: [gadget, { ...gadget, kind: 'Prometheus' }] }), undefined);
  });

  test('recognizes operators without an owner by their labels', () => {
    assert.deepEqual(manager({ labels: { application: 'spilo', 'cluster-name': 'pg' } }), {
      type: 'operator',
      apiVersion: 'acid.zalan.do/v1',
      kind: 'postgresql',
      name: 'pg',
      replicasField: 'spec.numberOfInstances',
    });
    const labels = {
      'app.kubernetes.io/managed-by': 'percona-server-mongodb-operator',
      'app.kubernetes.io/instance': 'rs',
    };
    assert.equal(text({ labels }), 'operator: PerconaServerMongoDB rs');
    assert.equal(
      text({ labels: { 'clickhouse.altinity.com/chi': 'ch' } }),
      'operator: ClickHouseInstallation ch',
    );
    assert.equal(text({ labels: { application: 'spilo' } }), undefined);
    assert.equal(text({ labels: { 'cluster-name': 'pg' } }), undefined);
  });

  test('prefers operators, then Flux, then Argo CD, then Helm', () => {
    const annotations = { ...helm, ...argo };
    assert.equal(manager({ annotations, labels: flux, ownerReferences: [prometheus] })?.type, 'operator');
    assert.equal(manager({ annotations, labels: flux })?.type, 'flux');
    assert.equal(manager({ annotations })?.type, 'argocd');
  });
});

describe('roleOf', () => {
  test('ignores a role that the template gives all pods', () => {
    assert.equal(detectRole({ role: 'master' }, { role: 'master' }), undefined);
    assert.equal(detectRole({ role: 'master' }, { role: 'replica' }), 'primary');
  });

  test('reads the role labels of operators and charts', () => {
    for (const [label, primary, replica] of [
      ['spilo-role', 'master', 'replica'],
      ['postgres-operator.crunchydata.com/role', 'master', 'replica'],
      ['cnpg.io/instanceRole', 'primary', 'replica'],
      ['k8s.mariadb.com/role', 'primary', 'replica'],
      ['kubeblocks.io/role', 'leader', 'follower'],
      ['redis-role', 'master', 'slave'],
      ['vault-active', 'true', 'false'],
      ['isMaster', 'true', 'false'],
      ['role', 'primary', 'replica'],
    ] as const) {
      assert.equal(detectRole({ [label]: primary }), 'primary', label);
      assert.equal(detectRole({ [label]: replica }), 'replica', label);
    }
  });

  test("ignores unknown values, and prefers an operator's label to `role`", () => {
    assert.equal(detectRole({ role: 'mongo' }), undefined);
    assert.equal(detectRole({ role: 'master', 'redis-role': 'slave' }), 'replica');
  });
});
