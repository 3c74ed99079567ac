import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyEdits } from '../../../../src/base/text.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { setExample } from '../../../support/examples.ts';
import { find, fixesOf } from './support.ts';

const set = `${setExample('StatefulSet', { spec: 'serviceName: web\nreplicas: 2' })}  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
`;

/** Returns the immutable fields that differ between two texts. */
function changes(before: string, after: string): string[] {
  return find(after, [], { before: parse(before) })
    .filter(({ code }) => code === 'immutable-field')
    .map(({ path }) => path);
}

function changed(text: string, from: string, to: string): string[] {
  assert.ok(text.includes(from), from);
  return changes(text, text.replace(from, to));
}

test('StatefulSet: most fields are immutable', () => {
  assert.deepEqual(changed(set, 'serviceName: web', 'serviceName: other'), ['spec.serviceName']);
  assert.deepEqual(changed(set, '  serviceName: web\n', ''), ['spec.serviceName']);
  assert.deepEqual(changed(set, 'replicas: 2', 'replicas: 2\n  podManagementPolicy: Parallel'), [
    'spec.podManagementPolicy',
  ]);
  assert.deepEqual(changed(set, 'storage: 1Gi', 'storage: 2Gi'), [
    'spec.volumeClaimTemplates[0].spec.resources.requests.storage',
  ]);
  assert.deepEqual(changed(set, '[ReadWriteOnce]', '[ReadWriteMany]'), [
    'spec.volumeClaimTemplates[0].spec.accessModes[0]',
  ]);
  assert.deepEqual(changed(set, '      name: data', '      name: data\n      labels: {a: b}'), [
    'spec.volumeClaimTemplates[0].metadata.labels',
  ]);
  assert.deepEqual(changes(set, set.slice(0, set.indexOf('  volumeClaimTemplates'))), [
    'spec.volumeClaimTemplates',
  ]);
  const relabelled = set.replaceAll('app: web', 'app: other');
  assert.deepEqual(changes(set, relabelled), ['spec.selector.matchLabels.app']);
});

test('StatefulSet: accepts changes to mutable fields, and other notations of the same value', () => {
  assert.deepEqual(changed(set, 'replicas: 2', 'replicas: 5'), []);
  assert.deepEqual(changed(set, 'image: registry.example/web:1.4.2', 'image: registry.example/web:2'), []);
  assert.deepEqual(changed(set, 'replicas: 2', 'minReadySeconds: 3\n  updateStrategy: {type: OnDelete}'), []);
  assert.deepEqual(changed(set, 'replicas: 2', 'podManagementPolicy: OrderedReady'), []);
  assert.deepEqual(changed(set, 'storage: 1Gi', 'storage: "1024Mi"'), []);
  assert.deepEqual(changed(set, '[ReadWriteOnce]', '[ReadWriteOnce]\n      volumeMode: Filesystem'), []);
  assert.deepEqual(
    changed(set, '  - metadata:', '  - apiVersion: v1\n    kind: PersistentVolumeClaim\n    metadata:'),
    [],
  );
  assert.deepEqual(changed(set, 'name: web\nspec', 'name: web2\nspec'), [], 'another object');
  assert.deepEqual(changes('', set), [], 'a new object');
});

test('restores the previous value', () => {
  for (const [from, to] of [
    ['serviceName: web', 'serviceName: other'],
    ['  serviceName: web\n', ''],
    ['replicas: 2', 'replicas: 2\n  podManagementPolicy: Parallel'],
    ['storage: 1Gi', "storage: '5Gi'"],
  ] as const) {
    const after = set.replace(from, to);
    const [finding] = find(after, [], { before: parse(set) }).filter((f) => f.code === 'immutable-field');
    const [fix] = finding ? fixesOf(finding) : [];
    assert.ok(fix, to);
    assert.deepEqual(changes(set, applyEdits(after, fix.edits)), []);
  }
});

test('DaemonSet and Deployment: the selector is immutable', () => {
  const agent = setExample('DaemonSet');
  assert.deepEqual(changes(agent, agent.replaceAll('app: web', 'app: x')), ['spec.selector.matchLabels.app']);
  assert.deepEqual(changed(agent, '    spec:', '    spec:\n      nodeSelector: {a: b}'), []);
  const deployment = agent.replace('DaemonSet', 'Deployment');
  assert.deepEqual(changes(deployment, deployment.replaceAll('app: web', 'app: x')), [
    'spec.selector.matchLabels.app',
  ]);
});

const object = (kind: string, rest: string, apiVersion = 'v1'): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: x\n${rest}\n`;

test('Service: the cluster IP is immutable', () => {
  const service = (spec: string): string => object('Service', `spec:\n  ports: [{port: 80}]\n  ${spec}`);
  const of = (before: string, after: string): string[] => changes(service(before), service(after));
  assert.deepEqual(of('clusterIP: None', 'clusterIP: 10.0.77.77'), ['spec.clusterIP']);
  assert.deepEqual(of('selector: {a: b}', 'clusterIP: None'), ['spec.clusterIP']);
  assert.deepEqual(of('clusterIP: 10.0.0.7', 'clusterIP: 10.0.0.8'), ['spec.clusterIP']);
  assert.deepEqual(of('clusterIP: None', 'selector: {a: b}'), [], 'the server keeps it');
  assert.deepEqual(of('clusterIP: None', 'type: ExternalName\n  externalName: a.example'), []);
  assert.deepEqual(of('selector: {a: b}', 'selector: {a: c}'), []);
  assert.deepEqual(of('selector: {a: b}', 'type: NodePort'), []);
  assert.deepEqual(of('ipFamilies: [IPv4]', 'ipFamilies: [IPv6]'), ['spec.ipFamilies[0]']);
});

test('PersistentVolumeClaim: only the size can change, and it can only grow', () => {
  const claim = (size: string, rest = 'accessModes: [ReadWriteOnce]'): string =>
    object('PersistentVolumeClaim', `spec:\n  resources: {requests: {storage: ${size}}}\n  ${rest}`);
  assert.deepEqual(changes(claim('1Gi'), claim('2Gi')), []);
  assert.deepEqual(changes(claim('1Gi'), claim('500Mi')), ['spec.resources.requests.storage']);
  assert.deepEqual(changes(claim('1Gi'), claim('1Gi', 'accessModes: [ReadWriteMany]')), [
    'spec.accessModes[0]',
  ]);
  const withClass = (name: string): string => claim('1Gi', `storageClassName: ${name}`);
  assert.deepEqual(changes(withClass('a'), withClass('b')), ['spec.storageClassName']);
  assert.deepEqual(changed(claim('1Gi'), 'spec:', 'spec:\n  storageClassName: a'), []);
  assert.deepEqual(changed(claim('1Gi'), 'spec:', 'spec:\n  volumeName: a'), []);
  assert.deepEqual(changed(claim('1Gi'), 'spec:', 'spec:\n  volumeMode: Block'), ['spec.volumeMode']);
});

test("ConfigMap and Secret: immutable data can't change, and neither can a Secret's type", () => {
  assert.deepEqual(changes(object('ConfigMap', 'data: {a: b}'), object('ConfigMap', 'data: {a: c}')), []);
  const fixed = (kind: string, data: string): string => object(kind, `immutable: true\n${data}`);
  assert.deepEqual(changes(fixed('ConfigMap', 'data: {a: b}'), fixed('ConfigMap', 'data: {a: c}')), [
    'data.a',
  ]);
  assert.deepEqual(changes(fixed('ConfigMap', 'data: {a: b}'), object('ConfigMap', 'data: {a: b}')), [
    'immutable',
  ]);
  assert.deepEqual(changes(fixed('Secret', 'data: {a: Yg==}'), fixed('Secret', 'stringData: {a: b}')), []);
  assert.deepEqual(
    changes(fixed('Secret', 'stringData: {a: b}'), fixed('Secret', 'data: {zz: eHg=}\nstringData: {a: b}')),
    ['data'],
  );
  assert.deepEqual(changes(object('Secret', 'data: {}'), object('Secret', 'type: example.org/other')), [
    'type',
  ]);
  assert.deepEqual(changes(object('Secret', 'data: {}'), object('Secret', 'type: Opaque')), []);
});

test('reports immutable fields of RoleBindings, StorageClasses, volumes and Jobs', () => {
  const rbac = 'rbac.authorization.k8s.io/v1';
  const binding = (role: string): string =>
    object('RoleBinding', `roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ${role}}`, rbac);
  assert.deepEqual(changes(binding('a'), binding('b')), ['roleRef.name']);
  const storage = (rest: string): string =>
    object('StorageClass', `provisioner: example.org/x\n${rest}`, 'storage.k8s.io/v1');
  assert.deepEqual(changes(storage('parameters: {a: b}'), storage('parameters: {a: c}')), ['parameters.a']);
  assert.deepEqual(changes(storage(''), storage('allowVolumeExpansion: true')), []);
  assert.deepEqual(changes(storage(''), storage('reclaimPolicy: Delete')), []);
  assert.deepEqual(changes(storage(''), storage('reclaimPolicy: Retain')), ['reclaimPolicy']);
  const volume = (spec: string): string => object('PersistentVolume', `spec:\n  ${spec}`);
  assert.deepEqual(changes(volume('hostPath: {path: /a}'), volume('hostPath: {path: /b}')), [
    'spec.hostPath.path',
  ]);
  assert.deepEqual(changes(volume('capacity: {storage: 1Gi}'), volume('capacity: {storage: 2Gi}')), []);
  const job = (image: string, rest = ''): string =>
    object('Job', `spec:\n  ${rest}template: {spec: {containers: [{name: a, image: ${image}}]}}`, 'batch/v1');
  assert.deepEqual(changes(job('a'), job('b')), ['spec.template.spec.containers[0].image']);
  assert.deepEqual(changes(job('a'), job('a', 'parallelism: 3\n  ')), []);
  const priority = (value: number): string =>
    object('PriorityClass', `value: ${value}`, 'scheduling.k8s.io/v1');
  assert.deepEqual(changes(priority(1), priority(2)), ['value']);
});

test('correcting a committed mistake is no change, because the server has rejected that version', () => {
  for (const [right, wrong] of [
    ['replicas:', 'replica:'],
    ['serviceName:', 'servicename:'],
    ['storage: 1Gi', 'storage: 1GB'],
  ] as const) {
    assert.deepEqual(changes(set.replace(right, wrong), set), [], wrong);
  }
  assert.deepEqual(changed(set, 'replicas:', 'replica:'), []);
});

test("an error that stays, or whose rule is off, doesn't hide a change", () => {
  const before = set.replace('replicas:', 'replica:');
  const after = before.replace('serviceName: web', 'serviceName: other');
  for (const severities of [undefined, { 'unknown-field': 'off' } as const]) {
    const codes = find(after, [], { before: parse(before), severities }).map(({ code }) => code);
    assert.ok(codes.includes('immutable-field'));
  }
});
