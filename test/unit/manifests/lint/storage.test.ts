import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LintOptions } from '../../../../src/manifests/lint/lint.ts';
import { claimExample } from '../../../support/claimExample.ts';
import { databaseExample } from '../../../support/databaseExample.ts';
import { setExample } from '../../../support/examples.ts';
import { find, fixed } from './support.ts';

function of(code: string, text: string, others: readonly string[] = [], options: LintOptions = {}): string[] {
  return find(text, others, options)
    .filter((finding) => finding.code === code)
    .map(({ severity, range }) => `${severity}@${text.slice(range.start, range.end)}`);
}

const claim = (line: string): string =>
  `${line}accessModes: [ReadWriteOnce]\nresources: {requests: {storage: 1Gi}}`;

test('reference-missing: finds storage classes in files, volumes and the cluster', () => {
  const text = claimExample({ claim: claim('storageClassName: fast\n') });
  const kind = 'apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata:\n  name: fast\nprovisioner: x\n';
  const volume =
    'apiVersion: v1\nkind: PersistentVolume\nmetadata:\n  name: a\nspec:\n  storageClassName: fast\n';
  const known = (...storageClasses: string[]): LintOptions => ({
    facts: { namespace: undefined, names: () => ({ items: storageClasses, complete: true }) },
  });
  assert.deepEqual(of('reference-missing', text), []);
  assert.deepEqual(of('reference-missing', text, [kind], known()), []);
  assert.deepEqual(of('reference-missing', text, [volume], known()), []);
  assert.deepEqual(of('reference-missing', text, [], known('fast')), []);
  assert.deepEqual(of('reference-missing', text, [], known('standard')), ['warning@fast']);
  assert.deepEqual(of('reference-missing', claimExample({ claim: claim("storageClassName: ''\n") })), []);
});

test('data-not-kept: accepts any persistent volume', () => {
  const mongo = (parts: Partial<Parameters<typeof databaseExample>[0]> = {}): string =>
    databaseExample({ name: 'mongodb', image: 'mongo:8.0.29', ...parts });
  const one = (text: string): string[] => of('data-not-kept', text);
  assert.deepEqual(one(mongo()), ['warning@mongo:8.0.29']);
  assert.deepEqual(one(mongo({ mountPath: '/data/db' })), []);
  assert.deepEqual(one(mongo({ mountPath: '/elsewhere' })), ['warning@mongo:8.0.29']);
  assert.deepEqual(one(mongo({ mountPath: '/elsewhere', container: 'args: [--dbpath=/elsewhere]' })), []);
  assert.deepEqual(one(mongo({ mountPath: '/data' })), ['warning@mongo:8.0.29']);
  assert.deepEqual(one(mongo({ container: 'args: [--dbpath=/tmp]' })), ['warning@mongo:8.0.29']);
  const volume = (source: string): string =>
    mongo({
      pod: `volumes:\n- name: v\n  ${source}`,
      container: 'volumeMounts:\n- name: v\n  mountPath: /data/db',
    });
  assert.deepEqual(one(volume('emptyDir: {}')), ['warning@mongo:8.0.29']);
  assert.deepEqual(one(volume('persistentVolumeClaim: {claimName: a}')), []);
  assert.deepEqual(one(volume('nfs: {server: a, path: /b}')), []);
  assert.deepEqual(one(mongo({ image: 'redis:8.10.1' })), ['info@redis:8.10.1']);
  assert.deepEqual(one(mongo({ image: 'example.org/mongo' })), []);
});

test('data-not-kept: adds a claim template and a mount to the existing ones', () => {
  const text = databaseExample({
    name: 'mongodb',
    image: 'mongo:8.0.29',
    container: 'volumeMounts:\n- name: tmp # scratch\n  mountPath: /tmp',
    pod: 'volumes:\n- name: tmp\n  emptyDir: {}',
  });
  const after = fixed(text, /Add claim template "data"/);
  assert.match(
    after,
    /- name: tmp # scratch\n {10}mountPath: \/tmp\n {8}- name: data\n {10}mountPath: \/data\/db\n/,
  );
  assert.match(after, /\n {2}volumeClaimTemplates:\n {2}- metadata:\n {6}name: data\n/);
  assert.deepEqual(of('data-not-kept', after), []);
});

test("claim-shared-by-replicas: considers the claim's access mode", () => {
  const set = (replicas: number, mount = 'mountPath: /data'): string =>
    setExample('StatefulSet', {
      spec: `replicas: ${replicas}`,
      pod: 'volumes:\n- name: data\n  persistentVolumeClaim:\n    claimName: shared',
      container: `volumeMounts:\n- name: data\n  ${mount}`,
    });
  const claimed = (mode: string): string =>
    `apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata:\n  name: shared\nspec:\n  accessModes: [${mode}]\n`;
  const one = (text: string, ...others: string[]): string[] => of('claim-shared-by-replicas', text, others);
  assert.deepEqual(one(set(3), claimed('ReadWriteOnce')), ['warning@shared']);
  assert.deepEqual(one(set(3), claimed('ReadWriteMany')), []);
  assert.deepEqual(one(set(3)), ['info@shared']);
  assert.deepEqual(one(set(1), claimed('ReadWriteOnce')), []);
  assert.deepEqual(one(set(3, 'mountPath: /data\n  readOnly: true'), claimed('ReadWriteOnce')), []);
});

test('quantity-implausible: reports missing and wrong units', () => {
  const memory = (value: string): string[] =>
    of(
      'quantity-implausible',
      setExample('DaemonSet', { container: `resources: {limits: {memory: ${value}}}` }),
    );
  for (const value of ['512', '512m', '100k', 'Gi', '"64"']) assert.equal(memory(value).length, 1, value);
  for (const value of ['0', '1Mi', '128Mi', '1e9', '2G', '10000000'])
    assert.deepEqual(memory(value), [], value);
  const cpu = (value: string): string[] =>
    of(
      'quantity-implausible',
      setExample('DaemonSet', { container: `resources: {requests: {cpu: ${value}}}` }),
    );
  assert.equal(cpu('500').length, 1);
  for (const value of ['500m', '2', '96', '0.5']) assert.deepEqual(cpu(value), [], value);
  const storage = claimExample({ claim: claim('').replace('1Gi', '10') });
  assert.deepEqual(of('quantity-implausible', storage), ['warning@10']);
  assert.match(fixed(storage, /Change to/), /storage: 10Gi/);
});

test('mount-path-relative: accepts Windows paths', () => {
  const one = (path: string): string[] =>
    of(
      'mount-path-relative',
      setExample('DaemonSet', { container: `volumeMounts:\n- name: a\n  mountPath: ${path}` }),
    );
  assert.deepEqual(one('data'), ['info@data']);
  for (const path of ['/data', "'C:\\data'", "'data\\x'", '$(DIR)']) assert.deepEqual(one(path), [], path);
});
