import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setExample } from '../../../support/examples.ts';
import { find, fixed } from './support.ts';

function errors(text: string): string[] {
  return find(text)
    .filter(({ severity }) => severity === 'error')
    .map(({ code, range, path }) => `${code}@${text.slice(range.start, range.end)} ${path}`);
}

const selector = '  selector:\n    matchLabels:\n      app: web\n';
const withSelector = (kind: 'StatefulSet' | 'DaemonSet', text: string): string =>
  setExample(kind).replace(selector, text);
const daemons = (rolling: string, type = ''): string =>
  setExample('DaemonSet', { spec: `updateStrategy:\n${type}  rollingUpdate:\n${rolling}` });

test('reports a missing selector at the path that the API server reports', () => {
  assert.deepEqual(errors(withSelector('StatefulSet', '')), ['selector-missing@spec spec.selector']);
  assert.deepEqual(errors(withSelector('DaemonSet', '')), [
    'selector-missing@spec spec.template.metadata.labels',
  ]);
  assert.deepEqual(errors(withSelector('DaemonSet', '  selector: null\n')).length, 1);
  assert.equal(fixed(withSelector('DaemonSet', ''), /template's labels/).includes(selector), true);
});

test("reports an empty selector, but doesn't treat a selector with an unknown field as empty", () => {
  for (const empty of ['{}', '{matchLabels: {}}', '{matchLabels: null, matchExpressions: []}'])
    assert.deepEqual(errors(withSelector('DaemonSet', `  selector: ${empty}\n`)), [
      'selector-missing@selector spec.selector',
    ]);
  assert.deepEqual(errors(withSelector('DaemonSet', '  selector: {app: web}\n')), [
    'unknown-field@app spec.selector.app',
  ]);
});

test('adds no version label to the selector', () => {
  const text = withSelector('StatefulSet', '').replace(
    '        app: web\n',
    '        app: web\n        app.kubernetes.io/version: "1"\n',
  );
  assert.doesNotMatch(fixed(text, /template's labels/).split('template:')[0] ?? '', /version/);
});

test('checks selectors of Deployments', () => {
  const text = setExample('DaemonSet').replace('DaemonSet', 'Deployment');
  assert.deepEqual(errors(text), []);
  assert.deepEqual(errors(text.replace('      app: web\n  template', '      app: other\n  template')), [
    'selector-mismatch@web spec.template.metadata.labels',
  ]);
});

test('requires exactly one of maxSurge and maxUnavailable in a DaemonSet', () => {
  const silent = [
    '    maxUnavailable: 100%\n',
    '    maxSurge: 1\n    maxUnavailable: 0\n',
    '    maxSurge: 25%\n    maxUnavailable: 0%\n',
    '    maxSurge: 0\n',
  ];
  for (const rolling of silent) assert.deepEqual(errors(daemons(rolling)), [], rolling);
  assert.deepEqual(errors(daemons('    maxSurge: 1\n')), [
    'required-with-field@1 spec.updateStrategy.rollingUpdate.maxSurge',
  ]);
  assert.deepEqual(errors(daemons('    maxUnavailable: "2"\n    maxSurge: 1\n')), [
    'invalid-format@"2" spec.updateStrategy.rollingUpdate.maxUnavailable',
    'required-with-field@1 spec.updateStrategy.rollingUpdate.maxSurge',
  ]);
  assert.deepEqual(errors(daemons('    maxUnavailable: 0%\n')), [
    'conflicting-fields@0% spec.updateStrategy.rollingUpdate.maxUnavailable',
  ]);
  assert.deepEqual(errors(daemons('    maxSurge: 1\n', '  type: OnDelete\n')), []);
});

test('rejects rollingUpdate with OnDelete only in a StatefulSet', () => {
  const strategy = 'updateStrategy:\n  type: OnDelete\n  rollingUpdate: {}\n';
  assert.deepEqual(errors(setExample('DaemonSet', { spec: strategy })), []);
  assert.deepEqual(errors(setExample('StatefulSet', { spec: strategy })), [
    'conflicting-fields@rollingUpdate spec.updateStrategy.rollingUpdate',
  ]);
  assert.deepEqual(errors(setExample('StatefulSet', { spec: strategy.replace('{}', 'null') })), []);
});

test('requires a name and a spec for claim templates', () => {
  const claims = (lines: string): string =>
    setExample('StatefulSet', { spec: `volumeClaimTemplates:\n${lines}` });
  assert.deepEqual(errors(claims('- metadata:\n    name: data\n')), [
    'required-with-field@metadata spec.volumeClaimTemplates[0].spec',
  ]);
  assert.deepEqual(
    errors(
      claims(
        '- metadata:\n    labels:\n      a: b\n  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n',
      ),
    ),
    ['required-with-field@metadata spec.volumeClaimTemplates[0].metadata.name'],
  );
});

test('accepts unusual values that the API server accepts', () => {
  for (const spec of [
    'serviceName: ""\n',
    'updateStrategy:\n  rollingUpdate:\n    maxUnavailable: 1\n    partition: 99\n',
    'ordinals:\n  start: 5\n',
    'persistentVolumeClaimRetentionPolicy: {}\n',
  ])
    assert.deepEqual(errors(setExample('StatefulSet', { spec })), [], spec);
});
