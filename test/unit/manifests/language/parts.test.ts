import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accepting, offered } from './support.ts';

const set = (spec: string, pod: string, kind = 'StatefulSet') => `apiVersion: apps/v1
kind: ${kind}
metadata:
  name: web
spec:
${spec}  selector:
    matchLabels: { app: web, tier: "1" }
  template:
    spec:
      containers:
        - name: web
          ports: [{ containerPort: 80 }]
${pod}`;

const parts = async (text: string) =>
  (await offered(text)).filter(({ kind }) => kind === 'part').map(({ label }) => label.slice('k8s-'.length));

test('offers only the parts that fit the place', async () => {
  assert.deepEqual(await parts(set('  ordinals: { start: 1 }\n  k8s-¦\n', '')), [
    'claim-template',
    'retention-policy',
    'update-strategy-statefulset',
  ]);
  assert.deepEqual(await parts(set('  k8s-¦\n', '', 'DaemonSet')), ['update-strategy-daemonset']);
  assert.deepEqual(await parts(set('', '          k8s-¦\n')), ['probes']);
  assert.deepEqual(await parts(set('', '        - k8s-¦\n')), []);
  assert.deepEqual(await parts(set('  k8s-¦\n', '', 'Rollout')), []);
});

test('writes one dash and a free name', async () => {
  for (const typed of ['- k8s-host¦', 'k8s-host¦']) {
    const text = await accepting(
      set('', `      volumes:\n        - name: logs\n        ${typed}\n`),
      'k8s-host-path',
    );
    assert.match(text, /\n {8}- name: logs\n {8}- name: logs-2\n {10}hostPath:\n {12}path: /);
  }
});

test("leaves out a key that is there, and probes the container's port", async () => {
  const text = await accepting(set('', '          k8s-¦\n          startupProbe: {}\n'), 'k8s-probes');
  assert.deepEqual(text.match(/\w+Probe|port: .*/g), [
    'readinessProbe',
    'port: 80',
    'livenessProbe',
    'port: 80',
    'startupProbe',
  ]);
});

test("adds to an existing affinity, and selects the pods' own labels", async () => {
  const first = await accepting(set('', '      k8s-¦\n'), 'k8s-anti-affinity');
  assert.match(first, /matchLabels:\n {20}app: web\n {20}tier: '1'\n$/);
  assert.ok(!(await parts(`${first}      k8s-¦\n`)).includes('node-affinity'));
  assert.deepEqual(await parts(`${first}        k8s-¦\n`), ['node-affinity']);
});

test('offers parts in a template', async () => {
  const template = set('{{- if .Values.a }}\n  replicas: {{ .Values.a }}\n{{- end }}\n', '          k8s-¦\n');
  assert.deepEqual(
    (await offered(template)).map(({ label }) => label),
    ['k8s-probes'],
  );
});

test('k8s-headless finds the headless Service', async () => {
  const found = (await offered('k8s-headless¦')).filter(({ filter }) => filter?.startsWith('k8s-headless'));
  assert.deepEqual(
    found.map(({ label }) => label),
    ['Headless Service'],
  );
});
