import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRuleDocs } from '../../../../scripts/lib/ruleDocs.ts';
import { applyEdits } from '../../../../src/base/text.ts';
import type { LintOptions } from '../../../../src/manifests/lint/lint.ts';
import type { Finding } from '../../../../src/manifests/lint/rule.ts';
import { serviceExample, setExample } from '../../../support/examples.ts';
import { find as findAll, fixesOf } from './support.ts';
import { fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';

const ruleDocs = readRuleDocs();

// These tests cover the linter itself, so a few rules are enough.
const selected = new Set([
  'yaml-syntax',
  'reference-missing',
  'service-name-missing',
  'service-not-headless',
  'selector-mismatch',
  'mount-without-volume',
  'claim-unused',
  'hostpath-writable',
  'mongo-username-missing',
  'mongo-password-missing',
]);

const find = (text: string, others: readonly string[] = [], options: LintOptions = {}): readonly Finding[] =>
  findAll(text, others, options).filter(({ code }) => selected.has(code));

const marks = (text: string, others: readonly string[] = []): readonly string[] =>
  find(text, others).map(({ code, range }) => `${code}@${text.slice(range.start, range.end)}`);

function fixed(text: string, title = /./, others: readonly string[] = []): string {
  const fixes = find(text, others).flatMap(fixesOf);
  const fix = fixes.find((one) => title.test(one.title));
  assert.ok(fix, String(title));
  return applyEdits(text, fix.edits);
}

const alone = setExample('StatefulSet', {
  name: 'mongodb',
  image: 'mongo:8.0',
  spec: 'serviceName: mongodb\nreplicas: 3',
  container: 'ports:\n- name: mongodb\n  containerPort: 27017',
});
const service = serviceExample('mongodb', 'ports:\n- name: mongodb\n  port: 27017');

test('resolves references in other files', () => {
  assert.deepEqual(marks(alone), ['reference-missing@mongodb']);
  assert.deepEqual(marks(alone, [service]), []);
  assert.deepEqual(marks(alone, [`${service}---\na: [\n`]), []);
});

test('accepts a Service without a namespace, but not one in another namespace', () => {
  const inData = alone.replace('  name: mongodb', '  name: mongodb\n  namespace: data');
  const inOther = service.replace('  name: mongodb', '  name: mongodb\n  namespace: other');
  assert.deepEqual(marks(inData, [service]), []);
  const [finding] = find(inData, [inOther]);
  assert.equal(finding?.code, 'reference-missing');
  assert.match(finding.related?.[0]?.message ?? '', /namespace other/);
  assert.match(fixed(inData), /kind: Service\nmetadata:\n {2}name: mongodb\n {2}namespace: data\n/);
});

test('resolves references in the connected cluster', () => {
  const facts = (exists: boolean) => ({
    namespace: 'default',
    names: () => ({ items: exists ? ['mongodb'] : [], complete: true }),
  });
  assert.deepEqual(find(alone, [], { facts: facts(true) }), []);
  assert.equal(find(alone, [], { facts: facts(false) })[0]?.severity, 'warning');
});

test("reports in the Service's file that the Service should be headless", () => {
  const exposed = service
    .replace('  clusterIP: None', '  type: NodePort')
    .replace('port: 27017', 'port: 27017\n    nodePort: 30017');
  assert.deepEqual(marks(exposed, [alone]), ['service-not-headless@NodePort']);
  assert.deepEqual(marks(exposed), []);
});

test('ignores templates and other YAML files', () => {
  assert.deepEqual(marks('a: [\n'), []);
  assert.deepEqual(marks('services:\n  a:\n b: 1\n'), []);
  assert.deepEqual(marks(alone.replace('name: mongodb\nspec', 'name: {{ .Values.name }}\nspec')), []);
  assert.deepEqual(marks(`{{- if .x }}\n${alone}{{- end }}\n`), []);
});

test('reports only the syntax error of an invalid document', () => {
  const found = marks(`${alone}---\napiVersion: v1\nkind: Secret\nmetadata: {name: x\n`);
  assert.equal(found.length, 2);
  assert.equal(found[0], 'reference-missing@mongodb');
  assert.match(found[1] ?? '', /^yaml-syntax@/);
});

test("doesn't expect patches to be complete", () => {
  assert.deepEqual(
    marks(
      'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: a}\nspec:\n  template:\n    spec:\n      containers:\n      - name: a\n        volumeMounts: [{name: x, mountPath: /x}]\n',
    ),
    [],
  );
});

test('kubesets-ignore applies to its line, the next line or the document', () => {
  const at = '  serviceName: mongodb';
  assert.deepEqual(marks(alone.replace(at, `${at} # kubesets-ignore: reference-missing`)), []);
  assert.deepEqual(marks(alone.replace(at, `  # kubesets-ignore: reference-missing\n${at}`)), []);
  assert.deepEqual(marks(`# kubesets-ignore: a, reference-missing\n${alone}`), []);
  assert.deepEqual(marks(`# a\n# kubesets-ignore: reference-missing\n---\n${alone}`), []);
  assert.deepEqual(marks(`# kubesets-ignore: service-name-missing\n${alone}`).length, 1);
  assert.deepEqual(marks(`a: 1\n---\n# kubesets-ignore: reference-missing\n${alone}`), []);
  assert.deepEqual(marks(`# kubesets-ignore: reference-missing\na: 1\n---\n${alone}`).length, 1);
});

const daemonSet = (path: string, mount = ''): string => `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: a}
spec:
  selector: {matchLabels: {app: a}}
  template:
    metadata: {labels: {app: a}}
    spec:
      containers:
      - name: a
        image: a:1
        volumeMounts:
        - {name: v, mountPath: /v${mount}}
      volumes:
      - {name: v, hostPath: {path: ${path}}}
`;

for (const [path, severity] of [
  ['/', 'hint'],
  ['/etc', 'hint'],
  ['/etc/', 'hint'],
  ['/var/lib/kubelet', 'hint'],
  ['/var/lib/docker/containers', 'hint'],
  ['/var/log', undefined],
  ['/etcd', undefined],
  ['/sys/kernel/debug', undefined],
  ['/var/lib/fluentd', undefined],
  ['/etc/cni/net.d', undefined],
  ['/opt/cni/bin', undefined],
  ['/run/containerd/containerd.sock', undefined],
] as const) {
  test(`hostpath-writable: ${path} is ${severity ?? 'accepted'}`, () => {
    assert.equal(find(daemonSet(path))[0]?.severity, severity);
    assert.deepEqual(find(daemonSet(path, ', readOnly: true')), []);
  });
}

const withLabels = (selector: string, labels: string): string =>
  daemonSet('/var/lib/a')
    .replace('selector: {matchLabels: {app: a}}', `selector: ${selector}`)
    .replace('labels: {app: a}', `labels: ${labels}`);

for (const [selector, labels, ok] of [
  ['{matchLabels: {a: b}}', '{a: b, c: d}', true],
  ['{matchLabels: {a: b}}', '{c: d}', false],
  ['{matchLabels: {a: b, c: e}}', '{a: b, c: d}', false],
  ['{matchLabels: {a: }}', '{a: ""}', true],
  ['{matchLabels: {a: "1"}}', '{a: 1}', true], // the label is reported by another rule
  ['{matchExpressions: [{key: a, operator: In, values: [b, c]}]}', '{a: c}', true],
  ['{matchExpressions: [{key: a, operator: In, values: [b, c]}]}', '{a: d}', false],
  ['{matchExpressions: [{key: a, operator: NotIn, values: [b]}]}', '{c: d}', true],
  ['{matchExpressions: [{key: a, operator: NotIn, values: [b]}]}', '{a: b}', false],
  ['{matchExpressions: [{key: a, operator: Exists}]}', '{c: d}', false],
  ['{matchExpressions: [{key: a, operator: DoesNotExist}]}', '{a: b}', false],
  ['{matchLabels: {a: b}, matchExpressions: [{key: c, operator: Exists}]}', '{d: e}', false],
] as const) {
  test(`selector ${selector} ${ok ? 'matches' : "doesn't match"} ${labels}`, () => {
    const text = withLabels(selector, labels);
    const [finding] = find(text);
    assert.equal(finding?.code, ok ? undefined : 'selector-mismatch');
    if (!finding) return;
    const fixes = fixesOf(finding);
    assert.ok(fixes.length > 0);
    for (const fix of fixes) assert.deepEqual(marks(applyEdits(text, fix.edits)), [], fix.title);
  });
}

test('claim-unused: accepts claims that a pod mounts or that match a claim template', () => {
  const bad = ruleDocs.get('claim-unused')?.incorrect ?? '';
  const pod =
    'apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]}\n';
  assert.deepEqual(marks(bad), ['claim-unused@data']);
  assert.deepEqual(marks(bad, [pod]), []);
  const claim = bad.slice(bad.lastIndexOf('---\n'));
  assert.deepEqual(marks(bad.replace(claim, claim.replace('name: data', 'name: data-mongodb-2'))), []);
  assert.deepEqual(marks(bad.replace(claim, claim.replace('name: data', 'name: data-mongodb'))).length, 1);
  assert.deepEqual(marks(claim.slice(4), [bad.replace(claim, '')]), ['claim-unused@data']);
  const shared = claim.slice(4).replace('name: data', 'name: shared');
  const set = bad.replace(claim, '');
  assert.deepEqual(marks(shared, [set]), [], 'unrelated name');
  const other = set.replaceAll('mongodb', 'other');
  assert.deepEqual(marks(shared, [set, other]), [], 'claim for either set');
  assert.deepEqual(marks(shared.replace('shared', 'mongodb-pvc'), [other, set]), [
    'claim-unused@mongodb-pvc',
  ]);
});

test('mongo-username-missing: only checks the official image with its start script', () => {
  const bad = ruleDocs.get('mongo-username-missing')?.incorrect ?? '';
  const image = (name: string): string => bad.replace('image: mongo:8.0', `image: ${name}`);
  for (const name of ['mongo', 'docker.io/mongo:8', 'docker.io/library/mongo@sha256:0', 'library/mongo:7']) {
    assert.equal(marks(image(name)).length, 1, name);
  }
  for (const name of ['bitnami/mongo:8', 'mongo-express', 'registry.example:5000/mongo'])
    assert.deepEqual(marks(image(name)), [], name);
  assert.deepEqual(marks(bad.replace(/^( *)env:/m, '$1command: [mongod]\n$1env:')), []);
  assert.deepEqual(
    marks(bad.replace(/^( *)env:/m, '$1envFrom: [{secretRef: {name: x}}]\n$1env:'), [
      'apiVersion: v1\nkind: Secret\nmetadata: {name: x}\n',
    ]),
    [],
  );
});

test("doesn't throw for incomplete manifests, or offer fixes that cause syntax errors", async () => {
  const texts = [...ruleDocs.values()].flatMap(({ incorrect, correct }) => [incorrect, correct]);
  const cut = fc.record({
    text: fc.constantFrom(...texts),
    from: fc.nat(1500),
    length: fc.nat(60),
    insert: fc.constantFrom('', '\n', ' ', ':', '- ', '{}', '[]', '~', '"', '&a ', '*a'),
  });
  await fc.assert(
    fc.property(cut, ({ text, from, length, insert }) => {
      const typed = text.slice(0, from) + insert + text.slice(from + length);
      for (const finding of findAll(typed)) {
        assert.ok(finding.range.start <= finding.range.end && finding.range.end <= typed.length);
        for (const fix of fixesOf(finding)) {
          const after = applyEdits(typed, fix.edits);
          assert.ok(
            !findAll(after).some(({ code }) => code === 'yaml-syntax') ||
              findAll(typed).some(({ code }) => code === 'yaml-syntax'),
            after,
          );
        }
      }
    }),
    { numRuns: rounds(60, 3000) },
  );
});
