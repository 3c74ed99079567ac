import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diffScheme, editScheme, logScheme, yamlScheme } from '../../../src/host/contributions.ts';
import { fake, type Uri, window } from '../../support/fakeVscode.ts';
import { fakeWindow, type Files, showTab, uriOf } from './fakeWindow.ts';
import { gitOpsFields } from './gitOpsFields.ts';

const { findTarget } = await import('../../../src/targets/findTarget.ui.ts');

const object = (apiVersion: string, kind: string, name: string, spec = '{}'): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}}\nspec: ${spec}\n`;
const set = (name: string): string => object('apps/v1', 'StatefulSet', name);
const flux = (spec: string): string =>
  object('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', 'a', `{${spec}}`);
const argo = (path: string, namespace: string): string =>
  object(
    'argoproj.io/v1alpha1',
    'Application',
    'a',
    `{source: {path: ${path}}, destination: {namespace: ${namespace}}}`,
  );
const overlay = (name: string): Files => ({
  [`${name}/kustomization.yaml`]: `namespace: ${name}\nresources: [../base]\npatches: [{path: patch.yaml}]`,
  [`${name}/patch.yaml`]: set('web'),
});

const base = { 'base/kustomization.yaml': 'resources: [web.yaml]', 'base/web.yaml': set('web') };
const both = { ...base, ...overlay('dev'), ...overlay('prod') };
const chart = { 'chart/Chart.yaml': 'name: db', 'chart/values.yaml': 'replicas: 3' };
const remote = { 'a/kustomization.yaml': 'resources: [https://example.com/app]' };
const devChosen = { 'overlays.dev': ['file:///dev'] };

interface Row {
  /** `open.yaml` is always open in the background. */
  readonly files?: Files;
  /** A document, the sides of a diff, or the files of a commit. The first has the cursor. */
  readonly front?: string | readonly string[];
  readonly selected?: readonly string[];
  /** Defaults to `prod`. */
  readonly context?: string;
  readonly stored?: Readonly<Record<string, unknown>>;
  readonly ignored?: RegExp;
  /** False if no CodeLens shows the chosen overlay. */
  readonly hasLens?: false;
  readonly compares?: true;
  /** True for _Delete Manifest Objects_. */
  readonly deletes?: true;
  /** The result of a merge editor, which is the tab in front. */
  readonly merging?: string;
  /** The entries of the expected question. The first is chosen. */
  readonly asks?: readonly string[];
  /** The sources and their place, or the refusal. */
  readonly target: string | RegExp;
}

/** Two rows for each field: one for _Apply_ and _Diff_, and one for _Delete_. */
const fieldRows = gitOpsFields.flatMap(({ tool, field, text, result }) => {
  const files = { 'db/a.yaml': set('a'), 'sync.yaml': text };
  const sent = tool === 'Flux' || field.endsWith('kustomize.namespace') ? ' (moved to shop)' : '';
  const [applied, refused] = [`file db/a.yaml${sent} → prod/shop`, RegExp(`sets ${field}\\.$`)];
  const row = (isRefused: boolean): Row => ({
    files,
    front: 'db/a.yaml',
    target: isRefused ? refused : applied,
  });
  return [
    [`a folder with ${tool}'s ${field}`, row(result !== 'applied')],
    [`a folder with ${tool}'s ${field}, to delete`, { ...row(result === 'refused'), deletes: true }],
  ] satisfies [string, Row][];
});

const table: Readonly<Record<string, Row>> = {
  'a file': { files: { 'a.yaml': set('a') }, front: 'a.yaml', target: 'file a.yaml → prod/sidebar' },
  'a broken file': { files: { 'a.yaml': 'a: [' }, front: 'a.yaml', target: 'file a.yaml → prod/sidebar' },
  'a note': { files: { 'a.md': set('a') }, front: 'a.md', target: 'file open.yaml → prod/sidebar' },
  'a log': { front: `${logScheme}:db-0.log`, target: 'file open.yaml → prod/sidebar' },
  'a live object': { front: `${yamlScheme}:db.yaml`, target: /doesn't show one of your files/ },
  'a live edit': { front: `${editScheme}:db.yaml`, target: /shows a live object/ },
  'the diff of a manifest, after a switch of contexts': {
    front: [`${diffScheme}:live/a.yaml`, `${diffScheme}:compared/a.yaml`],
    target: 'file a.yaml → dev/shop',
  },
  'the diff of a manifest that Flux has come to deploy': {
    files: { 'db/a.yaml': set('a'), 'sync.yaml': flux('path: db, postBuild: {substitute: {A: b}}') },
    front: [`${diffScheme}:live/a.yaml`, `${diffScheme}:compared/a.yaml`],
    target: /db\/a\.yaml is deployed in another way/,
  },
  'the diff of staged changes, or of a commit': {
    files: { 'a.yaml': set('a') },
    front: ['git:a.yaml', 'git:a.yaml'],
    target: 'file a.yaml → prod/sidebar',
  },
  'a commit with a manifest': {
    files: { 'a.md': '', 'b.md': '', 'a.yaml': set('a') },
    front: ['git:a.md', 'git:b.md', 'git:a.yaml'],
    target: 'file a.yaml → prod/sidebar',
  },
  'a commit without one': {
    front: ['git:a.md', 'git:b.md', 'git:c.md'],
    target: /doesn't show one of your files/,
  },
  "Git's version of a patch": {
    files: both,
    front: 'git:dev/patch.yaml',
    target: 'overlay dev → prod/sidebar',
  },
  "Git's version of a deleted file": { front: 'git:gone.yaml', target: /doesn't show one of your files/ },
  "a chart's values": { files: chart, front: 'chart/values.yaml', target: /part of a Helm chart/ },
  "a chart's values, to compare": {
    files: chart,
    front: 'chart/values.yaml',
    compares: true,
    target: /check the upgrade/,
  },

  'a patch': { files: both, front: 'dev/patch.yaml', target: 'overlay dev → prod/sidebar' },
  'a patch below a kustomization that collects all overlays': {
    files: { ...both, 'kustomization.yaml': 'resources: [dev, prod]' },
    front: 'dev/patch.yaml',
    target: 'overlay dev → prod/sidebar',
  },
  'a patch that its kustomization no longer lists': {
    files: { ...both, 'dev/kustomization.yaml': 'resources: [../base]' },
    front: 'dev/patch.yaml',
    target: /seems to be a patch/,
  },
  'a patch that its component no longer lists': {
    files: {
      ...base,
      'part/kustomization.yaml': 'kind: Component',
      'part/patch.yaml': set('web'),
      'dev/kustomization.yaml': 'resources: [../base]\ncomponents: [../part]',
    },
    front: 'part/patch.yaml',
    target: /seems to be a patch/,
  },
  'a namesake in another namespace below a kustomization': {
    files: { ...base, 'base/examples/web.yaml': set('web, namespace: test') },
    front: 'base/examples/web.yaml',
    target: 'file base/examples/web.yaml → prod/sidebar',
  },
  'a ConfigMap beside a kustomization with a remote base': {
    files: { ...remote, 'a/a.yaml': object('v1', 'ConfigMap', 'a') },
    front: 'a/a.yaml',
    target: /seems to be a patch/,
  },
  'a Namespace beside it': {
    files: { ...remote, 'a/a.yaml': object('v1', 'Namespace', 'a') },
    front: 'a/a.yaml',
    target: 'file a/a.yaml → prod/sidebar',
  },
  'a Job beside a kustomization': {
    files: { ...both, 'dev/job.yaml': object('batch/v1', 'Job', 'once') },
    front: 'dev/job.yaml',
    target: 'file dev/job.yaml → prod/sidebar',
  },
  "a generator's file": {
    files: { 'a/kustomization.yaml': 'configMapGenerator: [{name: a, envs: [.env]}]', 'a/.env': 'A=1' },
    front: 'a/.env',
    target: 'overlay a → prod/sidebar',
  },

  'a base with one overlay': {
    files: { ...base, ...overlay('dev') },
    front: 'base/web.yaml',
    target: 'overlay dev → prod/sidebar',
  },
  'a base with two': {
    files: both,
    front: 'base/web.yaml',
    asks: ['dev', 'prod'],
    target: 'overlay dev → prod/sidebar',
  },
  'a base whose overlay was chosen in this context': {
    files: both,
    front: 'base/web.yaml',
    context: 'dev',
    stored: devChosen,
    target: 'overlay dev → dev/sidebar',
  },
  'a base whose overlay was chosen in another context': {
    files: both,
    front: 'base/web.yaml',
    stored: { ...devChosen, context: 'dev' },
    asks: ['dev', 'prod'],
    target: 'overlay dev → prod/sidebar',
  },
  'a base whose overlay was chosen without a context': {
    files: both,
    front: 'base/web.yaml',
    stored: { 'overlays.': ['file:///prod'] },
    asks: ['prod', 'dev'],
    target: 'overlay prod → prod/sidebar',
  },
  'a base whose choice no CodeLens shows': {
    files: both,
    front: 'base/web.yaml',
    stored: { 'overlays.prod': ['file:///prod'] },
    hasLens: false,
    asks: ['prod', 'dev'],
    target: 'overlay prod → prod/sidebar',
  },
  'a base whose chosen overlay has a merge conflict': {
    files: { ...both, 'dev/kustomization.yaml': '<<<<<<< HEAD\nresources: [../base]\n=======\n>>>>>>> b\n' },
    front: 'base/web.yaml',
    context: 'dev',
    stored: devChosen,
    target: 'overlay dev → dev/sidebar',
  },
  'a base with an unreadable overlay, and no choice': {
    files: { ...both, 'dev/kustomization.yaml': 'resources: [' },
    front: 'base/web.yaml',
    asks: ['dev', 'prod'],
    target: 'overlay dev → prod/sidebar',
  },
  'a base whose chosen overlay Git ignores': {
    files: both,
    front: 'base/web.yaml',
    context: 'dev',
    stored: devChosen,
    ignored: /dev/,
    target: 'overlay dev → dev/sidebar',
  },
  'a base whose chosen overlay is gone': {
    files: { ...base, ...overlay('prod') },
    front: 'base/web.yaml',
    context: 'dev',
    stored: devChosen,
    asks: ['prod'],
    target: 'overlay prod → dev/sidebar',
  },
  'a base that its chosen overlay no longer lists': {
    files: { ...both, 'dev/kustomization.yaml': 'resources: [../bsae]' },
    front: 'base/web.yaml',
    context: 'dev',
    stored: devChosen,
    asks: ['prod'],
    target: 'overlay prod → dev/sidebar',
  },
  "a base, after another app's chosen overlay is gone": {
    files: both,
    front: 'base/web.yaml',
    stored: { 'overlays.prod': ['file:///other/prod', 'file:///prod'] },
    target: 'overlay prod → prod/sidebar',
  },
  'a base that is selected with a patch': {
    files: both,
    selected: ['base/web.yaml', 'prod/patch.yaml'],
    target: 'overlay prod → prod/sidebar',
  },

  "a file in an Application's folder": {
    files: { 'audit/a.yaml': set('a'), 'app.yaml': argo('audit', 'audit') },
    front: 'audit/a.yaml',
    target: 'file audit/a.yaml → prod/audit',
  },
  'such a file, if the Application has a merge conflict': {
    files: {
      'audit/a.yaml': set('a'),
      'app.yaml': argo('audit', 'audit').replace('spec', '<<<<<<< HEAD\nspec'),
    },
    front: 'audit/a.yaml',
    target: /app\.yaml is invalid YAML/,
  },
  'such a file that the index lacks': {
    files: { 'audit/a.yaml': set('a'), 'app.yaml': argo('audit', 'audit') },
    front: 'audit/a.yaml',
    ignored: /audit/,
    target: 'file audit/a.yaml → prod/audit',
  },
  'a kustomization that Flux moves': {
    files: { ...base, 'sync.yaml': flux('path: ./base, targetNamespace: books') },
    front: 'base/web.yaml',
    target: 'overlay base (moved to books) → prod/books',
  },
  'a folder that two Applications deploy': {
    files: { 'db/a.yaml': set('a'), 'apps.yaml': `${argo('db', 'one')}---\n${argo('db', 'two')}` },
    front: 'db/a.yaml',
    asks: ['db (namespace one)', 'db (namespace two)'],
    target: 'file db/a.yaml → prod/one',
  },
  'a base that Flux deploys through a mere list of bases': {
    files: {
      ...base,
      ...overlay('prod'),
      'cache/kustomization.yaml': 'resources: []',
      'staging/kustomization.yaml': 'resources: [../base, ../cache]',
      'clusters/staging/apps.yaml': flux('path: ./staging'),
    },
    front: 'base/web.yaml',
    asks: ['prod', 'staging'],
    target: 'overlay prod → prod/sidebar',
  },
  "a namespace from one of Flux's variables": {
    files: { ...base, 'sync.yaml': flux("path: ./base, targetNamespace: '${NS}'") },
    front: 'base/web.yaml',
    target: /from a variable/,
  },
  'the files of two Applications': {
    files: {
      'a/a.yaml': set('a'),
      'b/b.yaml': set('b'),
      'apps.yaml': `${argo('a', 'one')}---\n${argo('b', 'two')}`,
    },
    selected: ['a/a.yaml', 'b/b.yaml'],
    target: 'file a/a.yaml,file b/b.yaml (else two) → prod/one',
  },
  "a plain file that is selected with an Application's": {
    files: { 'a.yaml': set('a'), 'b/b.yaml': set('b'), 'apps.yaml': argo('b', 'two') },
    selected: ['a.yaml', 'b/b.yaml'],
    target: 'file a.yaml (else sidebar),file b/b.yaml → prod/two',
  },
  'a folder that one of two clusters changes': {
    files: { ...base, 'a.yaml': flux('path: base'), 'b.yaml': flux('path: base, images: [{name: a}]') },
    front: 'base/web.yaml',
    target: /b\.yaml sets spec\.images/,
  },
  'an overlay that Flux changes as part of a list': {
    files: {
      ...both,
      'all/kustomization.yaml': 'resources: [../dev, ../prod]',
      'sync.yaml': flux('path: all, images: [{name: a}]'),
    },
    front: 'dev/kustomization.yaml',
    target: /sync\.yaml sets spec\.images/,
  },
  'an overlay that Flux moves as part of a list': {
    files: {
      ...both,
      'all/kustomization.yaml': 'resources: [../dev, ../prod]',
      'sync.yaml': flux('path: all, targetNamespace: books'),
    },
    front: 'dev/kustomization.yaml',
    target: 'overlay dev (moved to books) → prod/books',
  },
  'an overlay that Flux moves as part of a list with labels': {
    files: {
      ...both,
      'all/kustomization.yaml': 'resources: [../dev, ../prod]\nlabels: [{pairs: {a: b}}]',
      'sync.yaml': flux('path: all, targetNamespace: books'),
    },
    front: 'dev/kustomization.yaml',
    target: /^all\/kustomization\.yaml may change how Flux deploys dev/,
  },
  'an overlay below the one that Flux deploys': {
    files: {
      ...both,
      'all/kustomization.yaml': 'resources: [../dev]\nimages: [{name: a}]',
      'sync.yaml': flux('path: all'),
    },
    front: 'dev/kustomization.yaml',
    target: /^all\/kustomization\.yaml may change how Flux deploys dev/,
  },
  'a folder that Flux also deploys with the one around it': {
    files: {
      'apps/db/a.yaml': set('a'),
      'inner.yaml': flux('path: apps/db, targetNamespace: staging'),
      'outer.yaml': flux('path: apps, targetNamespace: prod'),
    },
    front: 'apps/db/a.yaml',
    asks: ['apps/db (namespace prod)', 'apps/db (namespace staging)'],
    target: 'file apps/db/a.yaml (moved to prod) → prod/prod',
  },
  'a folder whose Application is in a merge editor': {
    files: { 'db/a.yaml': set('a'), 'app.yaml': argo('db', 'one') },
    selected: ['db/a.yaml'],
    merging: 'app.yaml',
    target: /app\.yaml is open in the merge editor/,
  },
  'a kustomization that Argo CD reads as plain files': {
    files: { ...base, 'app.yaml': argo('base, directory: {recurse: true}', 'one') },
    front: 'base/web.yaml',
    deletes: true,
    target: /sets spec\.source\.directory/,
  },
  'a folder whose Application is patched, whichever namespace the user has chosen': {
    files: {
      'db/a.yaml': set('a'),
      'apps/app.yaml': argo('db', 'staging'),
      'apps/kustomization.yaml': 'resources: [app.yaml]\npatches: [{path: prod.yaml}]',
      'apps/prod.yaml': argo('db', 'prod'),
    },
    front: 'db/a.yaml',
    stored: { 'overlays.prod': ['file:///db#?prod'] },
    deletes: true,
    target: /A patch in apps\/prod\.yaml may change how Argo CD deploys db/,
  },
  'a folder in which a patch of Flux renames an object, to delete': {
    files: {
      ...base,
      'sync.yaml': flux(
        "path: base, patches: [{target: {name: web}, patch: '[{op: replace, path: /metadata/name}]'}]",
      ),
    },
    front: 'base/web.yaml',
    deletes: true,
    target: /sets spec\.patches/,
  },
  'a folder in which Argo CD keeps ignored fields': {
    files: {
      ...base,
      'app.yaml': object(
        'argoproj.io/v1alpha1',
        'Application',
        'a',
        '{source: {path: base}, ignoreDifferences: [{}], syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}}',
      ),
    },
    front: 'base/web.yaml',
    target: /sets spec\.ignoreDifferences/,
  },
  'a broken JSON manifest': {
    files: { 'a.json': '{\n "apiVersion": "v1",\n "kind": "ConfigMap"\n "metadata": {}\n}' },
    front: 'a.json',
    target: 'file a.json → prod/sidebar',
  },
  "a chart's helpers": {
    files: { ...chart, 'chart/templates/_helpers.tpl': '{{- define "a" -}}a{{- end }}' },
    front: 'chart/templates/_helpers.tpl',
    target: /part of a Helm chart/,
  },
  'the ancestor in a merge editor': {
    files: { 'a.yaml': set('a'), 'a_BASE_1.yaml': set('a') },
    front: 'a_BASE_1.yaml',
    merging: 'a.yaml',
    target: /^a\.yaml is open in the merge editor/,
  },
  'an overlay whose base is in a merge editor': {
    files: both,
    selected: ['dev/patch.yaml'],
    merging: 'base/web.yaml',
    target: /base\/web\.yaml is open in the merge editor/,
  },
  ...Object.fromEntries(fieldRows),
};

const compared = {
  origins: [{ file: uriOf('db/a.yaml') }],
  sources: [{ type: 'file', uri: uriOf('a.yaml') }],
  where: { context: 'dev', server: 'https://dev', namespace: 'shop' },
};
const differences = { targetOf: ({ path }: Uri) => (path.startsWith('/compared/') ? compared : undefined) };

async function targetOf(row: Row): Promise<string> {
  const deps = fakeWindow({ 'open.yaml': set('open'), ...row.files }, row);
  const front = [row.front ?? []].flat();
  showTab(front, ['open.yaml']);
  if (row.merging) {
    const activeTab = { input: { result: uriOf(row.merging) } };
    Object.assign(window.tabGroups, { activeTabGroup: { activeTab }, all: [{ tabs: [activeTab] }] });
  }
  const document = { uri: uriOf(front[0] ?? '') } as never;
  const use = await deps.overlays.useOf(uriOf(front[0] ?? '') as never);
  if (row.hasLens !== false && use.type === 'deployed' && use.chosen)
    deps.overlays.shownIn.set(document, use.chosen.id);
  window.visibleTextEditors = [{ document }];
  const selected = row.selected?.map(uriOf);
  const command = {
    title: 'Apply Manifest',
    changes: !row.compares,
    needs: row.deletes && ('names' as const),
  };
  const { sources, where } = await findTarget(
    { ...deps, differences } as never,
    [selected?.[0], selected],
    command,
  );
  const names = sources.map(
    ({ type, uri, forcedNamespace: forced, defaultNamespace: own }) =>
      `${type} ${uri.path.slice(1)}${forced ? ` (moved to ${forced})` : ''}${own ? ` (else ${own})` : ''}`,
  );
  return `${names.join()} → ${where.context}/${where.namespace}`;
}

for (const [name, row] of Object.entries(table)) {
  test(`the target of ${name}`, async () => {
    fake.reset(...(row.asks?.slice(0, 1) ?? []));
    const { target } = row;
    if (typeof target === 'string') assert.equal(await targetOf(row), target);
    else
      await assert.rejects(targetOf(row), ({ message }: Error) => {
        assert.match([message, ...fake.texts('information')].join(), target);
        return true;
      });
    assert.deepEqual(
      fake.texts('pick').flatMap((text) => text.split('\n').slice(1)),
      row.asks ?? [],
    );
  });
}
