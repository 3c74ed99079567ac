import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { buildToApply } from '../../../src/render/kustomize/buildToApply.worker.ts';
import { assertFindings, type Files, messagesOf, temporaryFolder, useRealPrograms } from './support.ts';

// Each error of the real Kustomize becomes one sentence on the line that causes it.

await useRealPrograms();

const HERE = ' ← render-failed';

const account = (name: string, more = ''): string =>
  `apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: ${name}\n${more}`;

/** The Secret shares a part with the names of the overlay and of files. */
const secret = 'apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {a: production-alerts-7}\n';

const inOverlay = (fields: string, more: Files = {}): Files => ({
  'base/kustomization.yaml':
    'resources: [web.yaml]\nconfigMapGenerator: [{name: settings, literals: [a=b]}]\n',
  'base/web.yaml': `${account('web')}---\n${secret}`,
  'production/kustomization.yaml': `resources:\n  - ../base\n${fields}\n`,
  ...more,
});
const inBase = (fields: string, more: Files = {}): Files =>
  inOverlay('', { 'base/kustomization.yaml': `resources:\n  - web.yaml\n${fields}\n`, ...more });
const resource = (text: string): Files => inBase(`  - a.yaml${HERE}`, { 'base/a.yaml': text });
const operation = (op: string, path: string): Files =>
  inOverlay(`patches:
  - target: {name: web}
    patch: |
      - {op: add, path: /secrets, value: []}
      - {op: ${op}, path: ${path}, value: a}${HERE}`);
const replacement = (source: string, target = 'metadata.name'): string => `replacements:
  - source: {kind: ConfigMap, name: settings, fieldPath: data.a}
    targets: [{select: {kind: Secret}, fieldPaths: [stringData.a]}]
  - source: ${source}
    targets:
      - select: {name: web}
        fieldPaths:
          - ${target}`;
const replicas = `replicas:\n  - name: api${HERE}\n    count: 3\nimages: [{name: api, newTag: "1"}]`;
const noWorkload = 'replicas matches no StatefulSet or Deployment named "api".';
const fence = "a Markdown fence (```) isn't part of the manifest";
const spaces = 'no-break spaces (U+00A0) in place of spaces';

const cases: Readonly<Record<string, readonly [Files, string]>> = {
  replicas: [inOverlay(replicas), noWorkload],
  'replicas of a base': [inBase(replicas), noWorkload],
  'replicas of a component': [
    inOverlay('components: [../part]', { 'part/kustomization.yaml': `kind: Component\n${replicas}` }),
    noWorkload,
  ],
  'a patch': [
    inOverlay('patches: [{path: a.yaml}, {path: b.yaml}]', {
      'production/a.yaml': account(`a${HERE}`),
      'production/b.yaml': secret,
    }),
    'The patch for ServiceAccount "a" matches no resource.',
  ],
  'a patch without a kind': [
    inOverlay(`patches:\n  - patch: |${HERE}\n      stringData: {a: "planted"}\n      type: b`),
    'The patch is neither an object with kind and metadata.name, nor a list of JSON operations.',
  ],
  'a patch with a fence': [
    inOverlay(`patches:\n  - path: a.yaml${HERE}`, { 'production/a.yaml': '```yaml\na: b\n```\n' }),
    `Invalid YAML in "a.yaml", line 1: ${fence}.`,
  ],
  'a JSON patch without a target': [
    inOverlay(`patches:\n  - patch: "- {op: remove, path: /a}"${HERE}`),
    'A JSON patch requires a target.',
  ],
  'a replaced field': [operation('replace', '/a/b'), "The patch's target has no /a/b."],
  'an added field': [operation('add', '/a/b'), "The patch's target has no /a."],
  'a removed field': [operation('remove', '/a'), "The patch's target has no /a."],
  'a removed item': [operation('remove', '/secrets/1'), "The patch's target has no /secrets/1."],
  'a failed test': [operation('test', '/kind'), "The patch's target has another value at /kind."],
  'the source of a replacement': [
    inOverlay(replacement(`{kind: ConfigMap, name: web, fieldPath: data.a}${HERE}`)),
    "The replacement's source matches no resource.",
  ],
  'several sources': [
    inOverlay(replacement(`{fieldPath: kind}${HERE}`)),
    "The replacement's source matches several resources.",
  ],
  'the field of a source': [
    inOverlay(replacement(`{kind: ConfigMap, name: settings, fieldPath: data.b}${HERE}`)),
    "The replacement's source has no data.b.",
  ],
  'the field of a target': [
    inOverlay(replacement('{name: settings}', `spec.a${HERE}`)),
    "The replacement's target has no spec.a.",
  ],
  'a file of replacements': [
    inOverlay('replacements: [{path: a.yaml}]', {
      'production/a.yaml': `- targets: [{select: {name: web}}]\n  source: {name: api}${HERE}\n`,
    }),
    "The replacement's source matches no resource.",
  ],
  'a variable': [
    inOverlay(`vars:\n  - name: HOST${HERE}\n    objref: {apiVersion: v1, kind: Service, name: web}`),
    'Variable "HOST" matches no resource.',
  ],
  'a generator that merges': [
    inOverlay(`configMapGenerator:\n  - {name: web, behavior: merge}${HERE}\nsecretGenerator: [{name: web}]`),
    'No ConfigMap "web" to merge or replace.',
  ],
  'a generator that repeats a name': [
    inOverlay(`configMapGenerator:\n  - name: settings${HERE}`),
    'ConfigMap "settings" already exists. Set behavior to merge or replace.',
  ],
  'a literal': [
    inOverlay(`secretGenerator:\n  - name: b\n    literals:\n      - planted${HERE}\n      - a=planted`),
    'Invalid literal. Use key=value.',
  ],
  'a repeated key': [
    inOverlay(`secretGenerator:\n  - name: b${HERE}\n    literals: [a=planted, a=planted]`),
    'Duplicate key "a".',
  ],
  'a namespace that joins two resources': [
    inOverlay(`  - a.yaml\nnamespace: shop${HERE}`, {
      'production/a.yaml': secret.replace('{name: a}', '{name: a, namespace: b}'),
    }),
    'Several resources become Secret "a" in this namespace.',
  ],
  'an unknown field': [inBase(`patchs: []${HERE}`), 'Unknown field "patchs".'],
  'a number as a tag': [
    inBase(`images:\n  - {name: a, newTag: "1"}\n  - {name: b, newTag: 1.28}${HERE}`),
    'images[1].newTag must be a string.',
  ],
  'a path as a patch': [inOverlay(`patches:\n  - a.yaml${HERE}`), 'patches[0] must be a map.'],
  'a wrong kind': [inBase(`kind: Other${HERE}`), 'kind should be Kustomization or Component.'],
  'a missing file': [inBase(`  - production-db.yaml${HERE}`), '"production-db.yaml" doesn\'t exist.'],
  'a text as a resource': [resource('Download the manifest'), '"a.yaml" has no Kubernetes object.'],
  'a resource without a name': [
    resource('apiVersion: example.com/v1\nkind: Other\n'),
    '"a.yaml" has an object without metadata.name.',
  ],
  'a resource with invalid YAML': [
    resource('a: b\n c: d: e'),
    '"a.yaml": yaml: line 2: mapping values are not allowed in this context.',
  ],
  'a resource with a fence': [resource('```\na: b\n```\n'), `Invalid YAML in "a.yaml", line 1: ${fence}.`],
  'a repeated field': [
    inOverlay('  - a.yaml', {
      'production/a.yaml': `apiVersion: example.com/v1\nkind: Other\nmetadata: {name: a}\nspec: 1\nspec: 2${HERE}\n`,
    }),
    'Duplicate key "spec".',
  ],
  'a repeated resource': [resource(account('web')), '"a.yaml" adds ServiceAccount "web" a second time.'],
  'a repeated base': [
    inOverlay(`  - ../more${HERE}`, {
      'more/kustomization.yaml': 'resources: [../base/../copy]',
      'copy/kustomization.yaml': 'configMapGenerator: [{name: settings}]',
    }),
    '"../more" adds ConfigMap "settings" a second time.',
  ],
  'a folder without a kustomization': [
    inBase(`  - more${HERE}`, { 'base/more/a.yaml': account('a') }),
    '"more" has no kustomization.yaml.',
  ],
  'a cycle': [inBase(`  - ../production${HERE}`), '"../production" contains or includes this kustomization.'],
  'a component as a resource': [
    inOverlay(`  - ../part${HERE}`, { 'part/kustomization.yaml': 'kind: Component\nnamePrefix: a' }),
    '"../part" is a Component. List it under components.',
  ],
  'a base as a component': [
    inOverlay(`components:\n  - ../part${HERE}`, { 'part/kustomization.yaml': 'namePrefix: a' }),
    '"../part" isn\'t a Component. List it under resources.',
  ],
  'a kustomization with a fence': [inBase(`\`\`\`${HERE}`), `Invalid YAML: ${fence}.`],
  'a kustomization with no-break spaces': [
    inBase(`images:\n  - name: a\n${'\u00a0'.repeat(4)}newTag: b${HERE}`),
    `Invalid YAML: ${spaces}.`,
  ],
};

for (const [name, [files, message]] of Object.entries(cases))
  test(`explains an error of Kustomize on its line: ${name}`, async (t) => {
    const root = await temporaryFolder(t, files);
    const isInOverlay = Object.entries(files).some(
      ([path, text]) => path.startsWith('production/') && text.includes(HERE),
    );
    assert.deepEqual(messagesOf(await assertFindings(root, files, [join(root, 'production')])), [
      isInOverlay ? message : `${message} Found in overlay production.`,
    ]);
  });

test('gives Apply the same sentence, with its file and line', async (t) => {
  const errorOf = async (files: Files): Promise<string | undefined> => {
    const root = await temporaryFolder(t, files);
    const request = { folder: join(root, 'production'), workspace: [root], approved: [] };
    return (await buildToApply(request, process.env)).error;
  };
  assert.equal(await errorOf(inOverlay('')), undefined);
  assert.equal(await errorOf(inBase(replicas)), `base/kustomization.yaml:4: ${noWorkload}`);
  // Kustomize's own error has both Secrets.
  const twin = secret.replace('name: a', 'name: a, namespace: other');
  assert.equal(
    await errorOf(inOverlay('  - twin.yaml\nnamespace: shop', { 'production/twin.yaml': twin })),
    'kustomization.yaml:4: Several resources become Secret "a" in this namespace.',
  );
  const moved = inOverlay('  - twin.yaml\ntransformers: [move.yaml]', {
    'production/twin.yaml': twin,
    'production/move.yaml':
      'apiVersion: builtin\nkind: NamespaceTransformer\nmetadata: {name: a, namespace: b}\nfieldSpecs: [{path: metadata/namespace, create: true}]',
  });
  assert.equal(
    await errorOf(moved),
    'kustomization.yaml: Several resources become Secret "a" in this namespace.',
  );
  assert.match(
    (await errorOf(inBase('helmCharts: [{name: a}]'))) ?? '',
    /^base\/.*must specify --enable-helm\.$/,
  );
});

test('names CR line endings as the reason why a kustomization is skipped', async (t) => {
  const root = await temporaryFolder(
    t,
    inOverlay('', { 'base/kustomization.yaml': 'resources:\r- web.yaml\r' }),
  );
  const { skipped } = await assertFindings(root, {});
  assert.match([...skipped.keys()].join('\n'), /base.kustomization\.yaml has CR line endings instead of LF/);
});
