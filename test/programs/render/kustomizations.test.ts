import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { ensureKubectl } from '../../../dev/cluster/binaries.ts';
import { Outputs } from '../../../src/features/editor/render/outputs.worker.ts';
import {
  assertFindings,
  changed,
  convertToUtf16,
  temporaryFolder,
  writeFiles,
  type Files,
} from './support.ts';

// Lints the output of the real kubectl.

process.env['PATH'] = dirname(await ensureKubectl(console.error));

const base: Files = {
  'base/kustomization.yaml': 'resources:\n  - agent.yaml\n',
  'base/agent.yaml': `apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
spec:
  selector:
    matchLabels: {app: agent}
  template:
    metadata:
      labels: {app: agent}
    spec:
      containers:
        - name: main
          image: busybox:1.37
          volumeMounts:
            - name: cache
              mountPath: /cache
      volumes:
        - name: cache
          emptyDir: {}
`,
};

const overlay = (fields: string, more: Files = {}): Files => ({
  ...base,
  'prod/kustomization.yaml': `namePrefix: prod-\nresources:\n  - ../base\n${fields}\n`,
  ...more,
});
const patch = (template: string): Files =>
  overlay('patches:\n  - path: patch.yaml', {
    'prod/patch.yaml': `apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: agent\nspec:\n  template:\n${template.replace(/^/gm, '    ')}\n`,
  });
const operations = (text: string): Files =>
  overlay(`patches:\n  - target: {kind: DaemonSet}\n    patch: |-\n${text.replace(/^/gm, '      ')}`);

const cases: Readonly<Record<string, Files>> = {
  'no mistake': patch('spec:\n  containers:\n    - name: main\n      args: [a]'),
  'a label that no longer matches the selector': patch(
    'metadata:\n  labels:\n    app: other ← selector-mismatch',
  ),
  'a misspelled container': patch('spec:\n  containers:\n    - name: mian ← field-required\n      args: [a]'),
  'a mount without a volume': patch(
    'spec:\n  containers:\n    - name: main\n      volumeMounts:\n        - mountPath: /data\n          name: data ← mount-without-volume',
  ),
  'a mistake that the patch shows by itself': patch('spec:\n  hostnetwork: true ← unknown-field'),
  'an added value': operations(
    '- op: add\n  path: /spec/minReadySeconds\n  value: 1\n- op: add\n  path: /spec/template/spec/containers/-\n  value:\n    name: Second ← invalid-format\n    image: busybox:1.37',
  ),
  'a removed volume': operations(
    '- op: add\n  path: /spec/minReadySeconds\n  value: 1\n- op: remove\n  path: /spec/template/spec/volumes/0 ← mount-without-volume',
  ),
  'an image': overlay(
    'images:\n  - name: busybox\n    newName: bitnami/os-shell ← image-moved\n    newTag: "12"',
  ),
  'a namespace': overlay('namespace: Prod ← name-invalid'),
  'a mistake of the base': changed(
    overlay(''),
    'base/agent.yaml',
    'emptyDir: {}',
    'emptydir: {} ← unknown-field',
  ),
  'a patch with an image': patch(
    'spec:\n  containers:\n    - name: side\n      image: busybox:1.37\n      volumeMounts: [{name: cache, mountPath: /a}]',
  ),
  'a patch whose name is ignored': overlay('patches:\n  - {path: p.yaml, target: {kind: DaemonSet}}', {
    'prod/p.yaml': 'apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: NOT_USED}',
  }),
  'a transformer': overlay('transformers: [t.yaml]', {
    'prod/t.yaml': `apiVersion: builtin\nkind: PatchTransformer\nmetadata: {name: a}\ntarget: {kind: Pod}\npatch: '- {op: remove, path: /spec}'`,
  }),
  'a deleted volume': patch(
    'spec:\n  containers:\n    - name: main\n  volumes:\n    - name: cache ← mount-without-volume\n      $patch: delete',
  ),
  'a selector, in a file with a number sign': overlay('patches:\n  - path: "#1.yaml"', {
    'prod/#1.yaml':
      'kind: DaemonSet\nmetadata: {name: agent}\nspec:\n  selector:\n    matchLabels:\n      role: a ← selector-mismatch\napiVersion: apps/v1',
  }),
  'a replacement': overlay(`replacements:
  - source: {kind: DaemonSet, fieldPath: kind}
    targets:
      - select: {kind: DaemonSet}
        fieldPaths:
          - spec.template.spec.containers.[name=main].name ← invalid-format`),
  'a generator': overlay(
    'configMapGenerator:\n  - name: A ← name-invalid\n  - name: settings\n    literals:\n      - a b=c ← invalid-format',
  ),
  'a path that the base lacks': operations('- op: remove\n  path: /spec/nothing ← render-failed'),
  'a patch without a resource': changed(
    patch('spec: {}'),
    'prod/patch.yaml',
    'agent',
    'other ← render-failed',
  ),
  'an unknown field of the kustomization': overlay('patchs: [] ← render-failed'),
  'a missing file in a folder that is named like a value': overlay(
    '  - missing.yaml ← render-failed\nnamespace: prod',
  ),
  'a missing file': overlay('patches:\n  - path: missing.yaml ← render-failed'),
};

for (const [name, files] of Object.entries(cases)) {
  test(`reports the line that causes a finding: ${name}`, async (t) => {
    const root = await temporaryFolder(t, files);
    await assertFindings(root, files);
    await assertFindings(root, files, [join(root, 'prod')]);
  });
}

test('a later save has the findings of a first one, and reuses unchanged sources', async (t) => {
  const root = await temporaryFolder(t);
  const request = { type: 'kustomization', path: join(root, 'prod'), values: [], workspace: [root] } as const;
  let id = 0;
  async function save(outputs: Outputs) {
    await outputs.render({ ...request, id: ++id, version: '1.34' }, t.signal);
    const open = outputs.open.get(id) ?? assert.fail();
    const agent = [...(open.build?.files.values() ?? [])].find(({ uri }) => uri.endsWith('/agent.yaml'));
    return { agent, report: open.lint({ id, hasRelease: false }) };
  }
  const outputs = new Outputs(process.env);
  for (const [name, files] of Object.entries(cases)) {
    await writeFiles(root, files);
    assert.deepEqual((await save(outputs)).report, (await save(new Outputs(process.env))).report, name);
  }
  await writeFiles(root, overlay(''));
  const [first, second] = [await save(outputs), await save(outputs)];
  assert.ok(first.agent && first.agent === second.agent);
});

test('reports the line that causes a finding in a UTF-16 resource', async (t) => {
  const files = changed(overlay(''), 'base/agent.yaml', 'emptyDir: {}', 'emptydir: {} ← unknown-field');
  const root = await temporaryFolder(t, files);
  await convertToUtf16(join(root, 'base/agent.yaml'));
  await assertFindings(root, files);
  await assertFindings(root, files, [join(root, 'prod')]);
});

test('skips kustomizations that need a download or could run a command', async (t) => {
  const files = {
    'a/kustomization.yaml': 'resources: [https://example.com/a.yaml]',
    'b/kustomization.yaml': 'resources: ["file:///base?ref=--upload-pack=id"]',
    'c/kustomization.yaml': 'helmCharts: [{name: a, repo: "https://example.com"}]',
    'd/kustomization.yaml': 'generators: [secrets.yaml]',
    'd/secrets.yaml': 'apiVersion: viaduct.ai/v1\nkind: ksops\nmetadata: {name: a}',
    'e/kustomization.yaml': 'resources: [../d/secrets.yaml]',
  };
  const { checked, skipped } = await assertFindings(await temporaryFolder(t, files), files);
  assert.equal(checked, 0);
  assert.match(
    [...skipped.keys()].join('\n'),
    /needs a download.*can run a command.*helmCharts.*run a plugin.*outside its folder/s,
  );
});

test("reports a generator's script with Windows line endings where it is listed", async (t) => {
  const files = {
    'kustomization.yaml': `configMapGenerator:
  - name: scripts
    files:
      - stop.sh
      - bin/start.sh ← script-line-endings
`,
    'stop.sh': '#!/bin/sh\nset -e\n',
    'bin/start.sh': '#!/bin/sh\r\nset -e\r\n',
  };
  await assertFindings(await temporaryFolder(t, files), files);
});
