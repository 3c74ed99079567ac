import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRuleDocs } from '../../../../scripts/lib/ruleDocs.ts';
import { applyEdits } from '../../../../src/base/text.ts';
import type { LintOptions } from '../../../../src/manifests/lint/lint.ts';
import { ruleInputs } from '../../../../src/manifests/lint/ruleInputs.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import { unknownValues } from '../../../../src/manifests/schema/unknownValues.ts';
import { pathOf, scalarsIn } from '../../../../src/manifests/yaml/nodes.ts';
import { lint } from '../../../../src/manifests/lint/lint.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { hasPlaceholder } from '../../../../src/manifests/yaml/placeholders.ts';
import { assertNoPlaceholders } from '../../../../src/operations/apply/placeholders.ts';
import { allAnswers } from '../../../support/answers.ts';
import { emptyCluster, find } from './support.ts';

const set = `apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
spec:
  minReadySeconds: 5
  selector:
    matchLabels: {tier: node, app: web}
  template:
    metadata:
      labels: {app: web, tier: node}
    spec:
      volumes:
        - name: cache
      containers:
        - name: main
          image: app:1
          volumeMounts: [{name: cache, mountPath: /tmp}]
          resources:
            requests: {memory: 1Gi}
            limits:
              memory: 2Gi
`;
const secret = 'apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n';
const encrypted = 'ENC[AES256_GCM,data:AAAA,iv:AAAA,tag:AAAA,type:str]';

const codes = (text: string, options: LintOptions = {}): string[] =>
  find(text, [], options).flatMap(({ severity, code }) => (severity === 'hint' ? [] : code));
const objectsIn = (text: string) => parse(text).documents.flatMap(({ objects }) => objects);
const unknownIn = (text: string): string[] =>
  objectsIn(text)
    .flatMap(unknownValues)
    .map(({ start, end }) => text.slice(start, end));

const forms = [
  encrypted,
  '${A}',
  '${A:=2Gi}',
  '${A:-${B}}',
  'a-$NAME',
  '$name',
  '$(A)',
  '"{{ a }}"',
  '"{% a %}"',
  '#@ data.values.a',
  '<path:a/b#c>',
  '<NAME>',
  '__NAME__',
  '"%NAME%"',
  '"@NAME@"',
  '#{name}#',
  '((name))',
  '<%= a %>',
  'ko://a/B',
  'ref+vault://a#/b',
];

for (const form of forms) {
  test(`${form} is unknown, and the rest of the object is checked`, () => {
    const text = set.replace(/(?:agent|5|cache|app:1|2Gi)$/gm, () => form);
    assert.equal(unknownIn(text).length, 5);
    assert.deepEqual(codes(text), []);
    assert.deepEqual(codes(text.replace('1Gi', '1GB'), { isRendered: true }), ['quantity-invalid']);
  });
}

test('ordinary text has no placeholders', () => {
  for (const text of [
    '<no value>',
    '<nil>',
    '%!s(<nil>)',
    'pa$$word',
    '$patch',
    'A__B__C',
    '50%',
    'a@sha256:1',
    '/__heartbeat__',
    '/caf%C3%A9',
  ])
    assert.equal(hasPlaceholder(text), false, text);
});

test("an action in a chart's output is a mistake", () => {
  const options = { isRendered: true, isChartOutput: true };
  assert.deepEqual(codes(set.replace('2Gi', '"{{ .a }}"'), options), ['quantity-invalid']);
  assert.deepEqual(codes(set.replace('app:1', 'app:{{ .a }}'), options), ['image-unreadable']);
  assert.deepEqual(codes(set.replace('2Gi', '${A}'), options), []);
});

test('accepts what SOPS has encrypted', () => {
  const text = `${secret}data:\n  a: ${encrypted}\nsops: {version: 3.9.0}\n`;
  assert.deepEqual(codes(text), []);
  assert.deepEqual(codes(text.replace(/v1|Secret/g, encrypted)), []);
  assert.deepEqual(codes(`${text}typ: Opaque\n`), ['unknown-field']);
  assert.deepEqual(codes(`${set}          env: [{name: PASSWORD, value: "${encrypted}"}]\n`), []);
});

test('compares the known labels of a selector', () => {
  const text = set.replace('tier: node', 'tier: "${TIER}"');
  assert.deepEqual(codes(text), []);
  assert.deepEqual(codes(set.replace('tier:', '"${KEY}":')), []);
  assert.deepEqual(codes(text.replace('app: web', 'app: wbe')), ['selector-mismatch']);
});

test('an object with an unknown name can satisfy only references to its kind', () => {
  const text = `${set}          envFrom: [{secretRef: {name: a}}]\n---\n${secret.replace('db', '"${A}"')}`;
  const isMissing = (yaml: string): boolean =>
    find(yaml, [], emptyCluster).some(
      ({ code, message }) => code === 'reference-missing' && message.includes('Secret'),
    );
  assert.ok(!isMissing(text));
  assert.ok(isMissing(text.replace('Secret', 'ConfigMap')));
});

test('a file that is invalid only because of placeholders is a template', () => {
  for (const line of [
    '${MORE}',
    '{% if a %}',
    '<% end %>',
    '#@ if a:',
    'a: [${A}]',
    'a: {b: {{ c }}}',
    'a: {{b\n  c}}',
    'a: @NAME@',
    'a: %NAME%',
  ])
    assert.equal(parse(set.replace('spec:', `${line}\nspec:`)).templated, true, line);
  assert.deepEqual(codes(set.replace('2Gi', '${A}').replace('1Gi}', '1Gi')), ['yaml-syntax']);
  assert.equal(parse(`${secret}stringData:\n  a: |\n    {% if a %}\n    #@ if a:\n`).templated, false);
  assert.equal(
    parse(`${secret}stringData:\n  a: &a |\n    {% if a %}\n  b: "c\n  {% d %}"\n`).templated,
    false,
  );
});

test('variables in scripts and configuration are text', () => {
  const text = `${set}          args: ["\${A}", "$(MISSING)"]\n          env: [{name: B, value: "{{ b }}"}]\n`;
  assert.deepEqual(unknownIn(text), []);
  assert.deepEqual(codes(text), ['env-reference-undefined']);
  assert.deepEqual(codes(`${set}          args: echo \${A}\n`), ['wrong-type']);
  assert.deepEqual(codes(`${set}          args: \${A}\n`), []);
});

test('Apply Manifest finds no placeholder in any scaffold', () => {
  for (const system of catalogue()) {
    for (const answers of allAnswers(system))
      assertNoPlaceholders(parse(scaffold(system, answers, (count) => new Uint8Array(count)).text), 'values');
  }
});

test("an unknown value adds no finding to a rule's correct example", () => {
  const documented = readRuleDocs();
  assert.deepEqual(
    Object.keys(ruleInputs).filter((code) => !documented.has(code)),
    [],
  );
  const tried = new Set<string>();
  for (const { correct } of documented.values()) {
    const before = find(correct).map(({ code }) => code);
    for (const node of objectsIn(correct).flatMap((object) => scalarsIn(object.node))) {
      const place = `${pathOf(node)}: ${node.text}`;
      if (tried.has(place) || /^(?:kind|apiVersion):/.test(place)) continue;
      tried.add(place);
      const text = applyEdits(correct, [{ range: node.range, text: ` "${encrypted}"` }]);
      assert.deepEqual(
        codes(text).filter((code) => !before.includes(code)),
        [],
        place,
      );
    }
  }
});

test("replacing a placeholder doesn't count as a change", () => {
  assert.deepEqual(codes(set, { before: parse(set.replaceAll('web', '"${APP}"')) }), []);
});

test("files of other tools aren't judged as objects", () => {
  assert.deepEqual(codes(`kind: Secret\napiVersion: v1\ndata:\n  a: ${encrypted}\nsops: {}\n`), []);
  assert.deepEqual(codes('apiVersion: v1alpha1\nkind: EthernetConfig\nname: eth0\n'), []);
  assert.deepEqual(codes('apiVersion: v1beta1\nkind: AgentConfig\nmetadata: {name: a}\n'), []);
  assert.deepEqual(
    codes('apiVersion: v1\nmetadata: {name: a}\nbaseDomain: a\ncompute: []\nplatform: {}\n'),
    [],
  );
  assert.deepEqual(codes('apiVersion: v1\nkind: Config\nclusters: []\n'), []);
  assert.deepEqual(codes(secret.replace('v1', 'v1alpha1')), ['kind-unknown']);
});

test('only warns of a word that a script may replace', () => {
  const severities = (text: string) =>
    lint({ uri: 'file:///a.yaml', manifest: parse(text) }, [])
      .filter(({ basis }) => basis === 'api')
      .map(({ severity }) => severity);
  assert.deepEqual(severities(set.replace('5', 'READY_SECONDS')), ['warning']);
  assert.deepEqual(
    severities('apiVersion: v1\nkind: Secret\nmetadata: {name: MY_CA}\ndata: {a: CA_BUNDLE}'),
    ['error', 'warning'],
  );
  assert.deepEqual(severities(set.replace('5', 'five')), ['error']);
});
