import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deletesData } from '../../../../src/plans/planFacts.ts';
import { summarizePlan } from '../../../../src/plans/planText.ts';
import { node } from '../../state/support.ts';
import {
  codesOf,
  item,
  patch,
  pod,
  predicted,
  remove,
  restart,
  scale,
  statefulSet,
  templateWith,
} from '../support.ts';

/** Returns what a change of a set with this metadata says about its manager. */
function managed(metadata: object, change: typeof restart): string {
  const { risks } = predicted(statefulSet({ metadata }), change);
  return risks
    .flatMap(({ code, level, message }) => (code === 'managed' ? `${level}: ${message}` : []))
    .join('\n');
}

const ownedBy = (apiVersion: string, kind: string): object => ({
  ownerReferences: [{ apiVersion, kind, name: 'main', uid: 'owner', controller: true }],
});
const hold = patch({ updateStrategy: { rollingUpdate: { partition: 3 } } });
const rollBack = patch({ template: templateWith({ image: 'app:0' }) });

test('names no manager for a set that has none', () => {
  assert.equal(managed({}, scale(5)), '');
});

for (const [name, metadata] of Object.entries({
  'Helm release store': { annotations: { 'meta.helm.sh/release-name': 'store' } },
  'Argo CD application store': {
    annotations: { 'argocd.argoproj.io/tracking-id': 'store:apps/StatefulSet:shop/db' },
  },
  'Flux Kustomization store': { labels: { 'kustomize.toolkit.fluxcd.io/name': 'store' } },
  'kubectl apply --server-side': { managedFields: [{ manager: 'kubectl', operation: 'Apply' }] },
})) {
  test(`names ${name} in one line, unless only pods are replaced`, () => {
    const line = `other: Managed by ${name}. Redeploying it may undo this change or need --force-conflicts.`;
    for (const change of [scale(5), hold, rollBack]) assert.equal(managed(metadata, change), line);
    assert.deepEqual(codesOf(predicted(statefulSet({ metadata }), scale(2))), ['managed']);
    assert.doesNotMatch(managed(metadata, restart), /^other/);
  });
}

test('refuses changes that an operator would revert, but allows a restart', () => {
  const prometheus = ownedBy('monitoring.coreos.com/v1', 'Prometheus');
  assert.match(managed(prometheus, scale(5)), /^refusal: .*Set spec\.replicas of the Prometheus instead/);
  const unknown = ownedBy('example.com/v1', 'Database');
  for (const change of [scale(5), hold, rollBack, remove])
    assert.match(managed(unknown, change), /^refusal: Managed by Database main\..* the Database instead\.$/);
  assert.match(managed(unknown, restart), /^other: .* may replace pods/);
  const discard = patch({ persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } });
  assert.match(managed(unknown, discard), /^other: /);
});

test('says that an autoscaler or KEDA may revert scaling', () => {
  const messages = (metadata: object, name = 'db', change = scale(5)): string => {
    const autoscaler = item('Autoscaler', 'load', metadata, {
      spec: { scaleTargetRef: { kind: 'StatefulSet', name } },
    });
    return predicted([...statefulSet(), autoscaler], change)
      .risks.map(({ message }) => message)
      .join();
  };
  assert.match(messages({}), /^HorizontalPodAutoscaler load may revert/);
  assert.match(messages(ownedBy('keda.sh/v1alpha1', 'ScaledObject')), /^KEDA may revert.*ScaledObject/);
  assert.deepEqual([messages({}, 'other'), messages({}, 'db', restart)], ['', '']);
});

test('warns of a lost majority only for systems that need a quorum', () => {
  const warns = (container: object, replicas = 2): boolean =>
    codesOf(
      predicted(statefulSet({ pods: 5, spec: { template: templateWith(container) } }), scale(replicas)),
    ).includes('majority');
  for (const image of ['zookeeper:3.9', 'bitnami/zookeeper:3.9', 'registry.example.com/bitnami/etcd:3.5']) {
    assert.equal(warns({ image }), true, image);
    assert.equal(warns({ image }, 3), false, image);
  }
  for (const image of ['redis:7', 'bitnami/redis:7', 'bitnami/mongodb:8', 'nginx'])
    assert.equal(warns({ image }), false, image);
  assert.equal(
    warns({ image: 'bitnami/mongodb:8', env: [{ name: 'MONGODB_REPLICA_SET_NAME', value: 'rs0' }] }),
    true,
  );
});

test('warns of the loss of a released volume that gets the reclaim policy Delete', () => {
  const released = { spec: { persistentVolumeReclaimPolicy: 'Retain' }, status: { phase: 'Released' } };
  const plan = predicted(
    [item('Volume', 'pv', {}, released)],
    patch({ persistentVolumeReclaimPolicy: 'Delete' }),
  );
  assert.equal(summarizePlan(plan)[0], 'Data loss: PersistentVolume pv will be deleted.');
});

test("warns if a cluster-scoped object may own data that can't be listed", () => {
  const definition = item('Definition', 'backups.example.com', { namespace: undefined });
  assert.deepEqual(codesOf(predicted([definition], remove)), []);
  for (const resource of ['backups', 'example.com/v1', 'namespaces', 'persistentvolumeclaims']) {
    const unchecked = [{ resource, namespace: undefined }];
    assert.ok(deletesData(predicted([definition], remove, { unchecked })), resource);
  }
});

test("warns if the nodes that a DaemonSet's new selector excludes can't be listed", () => {
  const set = item('DaemonSet', 'agent', {}, { spec: { template: templateWith({ image: 'agent:1' }) } });
  const unchecked = [{ resource: 'nodes', namespace: undefined, isForbidden: true }];
  const change = patch({ template: { spec: { nodeSelector: { gpu: 'yes' } } } });
  assert.partialDeepStrictEqual(predicted([set], change, { unchecked }).risks, [
    { code: 'unchecked', level: 'availability' },
  ]);
});

test("doesn't mistake other fields of a DaemonSet for its placement", () => {
  const template = { metadata: {}, ...templateWith({ image: 'agent:1' }) };
  const set = item('DaemonSet', 'agent', {}, { spec: { template } });
  const unchecked = [{ resource: 'nodes', namespace: undefined, isForbidden: true }];
  const change = patch({ template: { metadata: { annotations: { 'cpu-affinity': 'on' } } } });
  assert.partialDeepStrictEqual(predicted([set], change, { unchecked }).risks, [
    { code: 'unchecked', level: 'detail' },
  ]);
});

test('a volume is local if no other node can reach it, whatever its label is called', () => {
  const labelsOf = (disk: string) => ({ 'example.com/disk': disk, 'example.com/rackname': 'a' });
  const nodes = new Map([
    ['n1', { ...node('n1', { labels: labelsOf('one') }), unschedulable: true }],
    ['n2', node('n2', { labels: labelsOf('two') })],
  ]);
  const warnsWith = (key: string, value: string, hasAllNodes = true): boolean => {
    const matchExpressions = [{ key, operator: 'In', values: [value] }];
    const spec = { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } };
    const volume = item('Volume', 'pv-db-0', {}, { spec });
    const plan = predicted([...statefulSet({ pods: 1 }), volume], restart, { nodes, hasAllNodes });
    const warning = plan.risks.find(({ code }) => code === 'obstacle');
    if (warning) assert.match(warning.message, /^db-0 won't come back on the current nodes: .*n1/);
    return warning !== undefined;
  };
  assert.equal(warnsWith('example.com/disk', 'one'), true);
  assert.equal(warnsWith('example.com/rackname', 'a'), false);
  // A node that wasn't read may reach it.
  assert.equal(warnsWith('example.com/disk', 'one', false), false);
});

test('warns about emptyDir volumes only if a StatefulSet has no other storage', () => {
  const containers = [{ name: 'main', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  const template = { spec: { containers, volumes: [{ name: 'data', emptyDir: {} }] } };
  const [set] = statefulSet({ pods: 2, spec: { template, volumeClaimTemplates: [] } });
  const pods = ['db-0', 'db-1'].map((name) => pod(set, name, { nodeName: 'n1' }));
  assert.deepEqual(codesOf(predicted([set, ...pods], restart)), ['empty-dir']);
  assert.deepEqual(codesOf(predicted(statefulSet({ spec: { template } }), restart)), []);
});

test('warns that a manager deletes the new claims when it reverts scaling up', () => {
  const metadata = { annotations: { 'meta.helm.sh/release-name': 'store' } };
  const spec = { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } };
  assert.deepEqual(codesOf(predicted(statefulSet({ metadata, spec }), scale(4))), ['retention', 'managed']);
});

test("doesn't take the finalizers of other projects for those of Kubernetes", () => {
  const finalizers = ['kueue.x-k8s.io/managed', 'kubernetes.io/pvc-protection', 'service.k8s.io/cleanup'];
  assert.deepEqual(item('Pod', 'db-0', { finalizers }).finalizers, ['kueue.x-k8s.io/managed']);
});

test('swapped variables start a rollout, with its risks', () => {
  const templateOf = (...names: string[]) =>
    templateWith({ image: 'mongo:8', env: names.map((name) => ({ name })) });
  const plan = predicted(
    statefulSet({ spec: { template: templateOf('A', 'B') } }),
    patch({ template: templateOf('B', 'A') }),
  );
  assert.equal(plan.effects.filter(({ action }) => action === 'recreate').length, 3);
  assert.deepEqual(codesOf(plan), ['container-files']);
});
