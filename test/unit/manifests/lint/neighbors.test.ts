import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lint } from '../../../../src/manifests/lint/lint.ts';
import { setExample } from '../../../support/examples.ts';
import { fileOf, find, fixesOf } from './support.ts';

/** Lints all files, and returns the severity and the fixes of each finding of a rule. */
function of(code: string, texts: Record<string, string>): string[] {
  const files = Object.entries(texts).map(([path, text]) => fileOf(text, `file:///${path}.yaml`));
  return files
    .flatMap((file) => lint(file, files))
    .filter((finding) => finding.code === code)
    .map((finding) => [finding.severity, ...fixesOf(finding).map(({ title }) => title)].join(', '));
}

const object = (kind: string, name: string, rest = ''): string =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: {name: ${name}}\n${rest}\n`;
const service = (name: string, more = 'clusterIP: None', app = 'web'): string =>
  object('Service', name, `spec: {selector: {app: ${app}}, ports: [{port: 80, targetPort: http}], ${more}}`);
const set = (container = '', spec = ''): string =>
  setExample('StatefulSet', { spec: `serviceName: web\n${spec}`, container });
const reading = (name: string, key: string): string =>
  set(`env: [{name: A, valueFrom: {secretKeyRef: {name: ${name}, key: ${key}}}}]`);
const secret = (name: string): string => object('Secret', name, 'stringData: {password: a}');

test('suggests the headless Service of the pods, but not that of another example', () => {
  const code = 'reference-missing';
  const meant = ['warning, Change to "peers"'];
  assert.deepEqual(of(code, { a: set(), b: service('peers') }), meant);
  assert.deepEqual(of(code, { 'sets/a': set(), 'services/a': service('peers') }), meant);
  assert.deepEqual(of(code, { a: set(), b: service('peers'), 'x/a': set(), 'x/b': service('web') }), meant);
  const other = { 'x/a': setExample('DaemonSet'), 'x/b': service('peers') };
  assert.deepEqual(of(code, { a: set(), ...other }), ['hint, Create Service "web"']);
  assert.deepEqual(of('peer-host-unknown', { a: set('args: [web-0.peers]'), b: service('peers') }), []);
  const unnamed = set().replace('  serviceName: web\n', '');
  assert.deepEqual(of('service-name-missing', { a: unnamed, b: service('peers') }), [
    'hint, Use Service "peers"',
  ]);
});

test('warns about a missing Service whose host names are used', () => {
  const b = object('ConfigMap', 'client', 'data: {seeds: web-0.web}');
  assert.deepEqual(of('reference-missing', { a: set(), b }), ['warning, Create Service "web"']);
});

test('suggests a Secret with a similar name and the right keys', () => {
  const check = (name: string, key = 'password', path = 'b') =>
    of('reference-missing', {
      a: reading(name, key),
      [path]: secret('mysql-secret'),
      c: service('web'),
    }).join();
  assert.equal(check('mysql-secrets'), 'warning, Change to "mysql-secret"');
  assert.equal(check('mongo-secret'), '');
  assert.equal(check('mysql-secrets', 'token'), '');
  assert.equal(check('mysql-secrets', 'password', 'x/b'), '');
});

test('compares keys, ports and selectors within one example', () => {
  assert.equal(of('key-missing', { a: reading('db', 'token'), b: secret('db') }).length, 1);
  assert.equal(of('key-missing', { a: reading('db', 'token'), 'x/b': secret('db') }).length, 0);
  assert.equal(of('key-missing', { a: reading('db', 'pasword'), 'x/b': secret('db') }).length, 1);
  const http = set('ports: [{name: http, containerPort: 80}]');
  assert.equal(of('target-port-unknown', { a: set(), b: service('web'), 'x/a': http }).length, 1);
  const b = service('admin', '', 'web-app');
  assert.equal(of('service-selects-nothing', { a: set(), b }).length, 1);
  assert.equal(of('service-selects-nothing', { 'x/a': set(), b }).length, 0);
  assert.equal(of('service-selects-nothing', { a: set(), b, c: service('web') }).length, 0);
});

test('corrects the host name of a Service', () => {
  const code = 'peer-host-unknown';
  const b = service('search-svc', '', 'search');
  const meant = ['warning, Change to "search-svc"'];
  for (const host of ['search:80', 'http://serch-svc/', 'search.shop.svc'])
    assert.deepEqual(of(code, { a: set(`args: ["${host}"]`), b }), meant, host);
  for (const host of ['search:7', 'search-svc:80', 'search-read:80', 'search.example.com', 'search'])
    assert.deepEqual(of(code, { a: set(`args: ["${host}"]`), b }), [], host);
  const a = object('ConfigMap', 'client', 'data: {SEARCH_HOST: search}');
  assert.deepEqual(of(code, { a, b }), meant);
  assert.deepEqual(of(code, { a, 'x/b': b }), []);
});

test('rates a Service that is not headless by its use, and keeps its type', () => {
  const check = (a: string) => of('service-not-headless', { a, b: service('web', 'type: NodePort') });
  assert.deepEqual(check(set()), []);
  assert.deepEqual(check(set('', 'replicas: 3')), ['hint']);
  assert.deepEqual(check(set('args: [web-0.web]', 'replicas: 3')), ['warning']);
});

test('warns once about different programs behind one Service', () => {
  const [a, b, c] = [set(), setExample('DaemonSet', { image: 'example.com/other:1' }), service('web')];
  assert.deepEqual(of('selectors-overlap', { a, b, c }), ['warning']);
  assert.deepEqual(of('selectors-overlap', { a, b: `${b}---\n${c}` }), ['warning']);
  assert.deepEqual(of('selectors-overlap', { a: `${a}---\n${c}`, b: `${b}---\n${c}` }), ['hint']);
  assert.deepEqual(of('selectors-overlap', { a, 'x/b': b, c }), []);
});

test('relates a claim to a StatefulSet by its name, not by its file', () => {
  const web = set('', 'volumeClaimTemplates: [{metadata: {name: data}}]');
  const count = (name: string) =>
    of('claim-unused', { a: `${web}---\n${object('PersistentVolumeClaim', name)}` }).length;
  assert.deepEqual(['web-pvc', 'reports', 'web-backup'].map(count), [1, 0, 0]);
});

test('proposes no other account or role, because that would grant permissions', () => {
  const rbac = (kind: string, name: string, rest = ''): string =>
    object(kind, name, rest).replace('v1', 'rbac.authorization.k8s.io/v1');
  const binding = (account: string, role: string): string =>
    rbac(
      'RoleBinding',
      'a',
      `subjects: [{kind: ServiceAccount, name: ${account}}]\nroleRef: {kind: Role, name: ${role}}`,
    );
  const reported = (user: string, options = {}): readonly string[] => {
    const objects = [user, object('ServiceAccount', 'billing-secrets'), rbac('Role', 'reader-admin')];
    return find(objects.join('\n---\n'), [], options)
      .filter(({ code }) => code === 'reference-missing')
      .flatMap((finding) => [finding.message, ...fixesOf(finding).map(({ title }) => title)]);
  };
  // A chart can create these.
  assert.deepEqual(reported(binding('billing', 'reader')), []);
  assert.deepEqual(reported(binding('biling-secrets', 'reeder-admin')).toSorted(), [
    'No Role "reeder-admin" in these files.',
    'No ServiceAccount "biling-secrets" in these files.',
  ]);
  assert.deepEqual(reported(setExample('StatefulSet', { pod: 'serviceAccountName: billing\n' })), [
    'No ServiceAccount "billing" in these files. Pods can\'t start without it.',
  ]);
  const facts = { namespace: 'default', names: () => ({ items: ['admin', 'admins'], complete: true }) };
  assert.doesNotMatch(reported(binding('admit', 'admit'), { facts }).join(), /admin/);
});
