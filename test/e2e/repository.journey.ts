import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { renderedScheme } from '../../src/host/contributions.ts';
import { toYaml } from '../../src/manifests/yaml/scalars.ts';
import { errors } from './findings.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespace = 'repository';

const sync = (name: string, spec: object): string =>
  toYaml({ apiVersion: 'kustomize.toolkit.fluxcd.io/v1', kind: 'Kustomization', metadata: { name }, spec });
const shop = (TAG: string): string =>
  sync('shop', { path: 'shop/staging', postBuild: { substitute: { TAG } } });
const web = (name: string): string => toYaml(statefulSet(name, 1, { image: 'app:${TAG}' }));

const files = {
  'shop/base/kustomization.yaml':
    'resources: [web.yaml]\nconfigMapGenerator: [{name: settings, envs: [settings.env]}]\n',
  'shop/base/settings.env': 'LEVEL=info\n',
  'shop/base/web.yaml': web('web'),
  'shop/staging/kustomization.yaml': toYaml({
    resources: ['../base'],
    replicas: [{ name: 'web', count: 2 }],
  }),
  'clusters/shop.yaml': shop('one'),
  'jobs/jobs.yaml': toYaml(statefulSet('jobs', 1)),
  'clusters/base/kustomization.yaml': 'resources: [jobs.yaml]\n',
  'clusters/base/jobs.yaml': sync('jobs', { path: 'jobs', targetNamespace: 'default' }),
  'clusters/prod/kustomization.yaml': toYaml({
    resources: ['../base'],
    patches: [
      { target: { name: 'jobs' }, patch: `[{op: add, path: /spec/targetNamespace, value: ${namespace}}]` },
    ],
  }),
};

journey(
  namespace,
  'follows a base that Git changes, and asks for the namespace of a patched Flux Kustomization',
  { files, newWindow: 'trusted', closesWindow: true },
  async ({ window, cluster, t }) => {
    const git = (...args: string[]): unknown =>
      execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
        cwd: window.folder,
        stdio: 'pipe',
      });
    const branch = async (name: string, path: string, text: string): Promise<void> => {
      git('switch', '--create', name, 'main');
      await writeFile(join(window.folder, path), text);
      git('commit', '--all', '--message', name);
    };
    git('init', '--initial-branch', 'main');
    git('add', '.');
    git('commit', '--message', 'Start');
    await branch('renamed', 'shop/base/web.yaml', web('api'));
    await branch('settings', 'shop/base/settings.env', 'LEVEL=debug\n');
    await branch('variable', 'clusters/shop.yaml', shop('two'));
    for (const path of ['shop/base', 'clusters/shop.yaml']) {
      git('switch', '--create', `without/${path}`, 'main');
      git('rm', '-r', path);
      git('commit', '--message', 'Remove');
    }
    git('switch', 'main');
    const output = (expected: RegExp): Promise<void> =>
      untilPasses(async () => {
        const text = await window.bridge.run(
          ({ workspace }, scheme) =>
            workspace.textDocuments.findLast(({ uri }) => uri.scheme === scheme)?.getText(),
          renderedScheme,
        );
        assert.match(text ?? '', expected);
      });

    // No file of the base is open in an editor.
    await window.openFile('shop/staging/kustomization.yaml');
    await window.command('kubesets.showRenderedChart');
    await output(/LEVEL: info[^]*app:one/);
    await errors(window, /^$/);
    git('switch', 'renamed');
    await output(/^# kustomization\.yaml:\d+: replicas matches no .* "web"\.$/);
    await errors(window, /^shop\/staging\/kustomization\.yaml: .*web/);
    git('switch', 'settings');
    await output(/LEVEL: debug/);
    await errors(window, /^$/);
    git('switch', 'variable');
    await output(/LEVEL: info[^]*app:two/);
    for (const [path, expected] of Object.entries({
      'shop/base': /^#.*base/,
      'clusters/shop.yaml': /app:\$\{TAG\}/,
    })) {
      git('switch', `without/${path}`);
      await output(expected);
      git('switch', 'main');
      await output(/app:one/);
    }

    // With only an overlay's folder open, its base is outside the workspace.
    const outside = await mkdtemp(join(window.folder, '../outside-'));
    t.after(() => rm(outside, { recursive: true, force: true }));
    const restore = () => cp(join(window.folder, 'shop/base'), join(outside, 'base'), { recursive: true });
    await restore();
    const overlay = toYaml({ resources: [`../../${basename(outside)}/base`], namePrefix: 'alone-' });
    await mkdir(join(window.folder, 'alone'));
    await writeFile(join(window.folder, 'alone/kustomization.yaml'), overlay);
    await window.command('workbench.action.closeAllEditors');
    await window.openFile('alone/kustomization.yaml');
    await window.command('kubesets.showRenderedChart');
    await output(/alone-web/);
    for (const deleted of ['base', '.', 'base']) {
      await rm(join(outside, deleted), { recursive: true });
      await output(/^# .*exist/);
      await restore();
      await output(/alone-web/);
    }
    await writeFile(join(outside, 'base/web.yaml'), web('api'));
    await output(/alone-api/);

    await window.command('workbench.action.closeAllEditors');
    await window.openView('Kube Sets');
    await window.openFile('shop/staging/kustomization.yaml');
    await window.palette('Apply Manifest');
    await window.toast(/Flux replaces \$\{TAG\} in StatefulSet "web"/);

    const lens = (hasText: string) =>
      window.page.locator('.codelens-decoration a').filter({ hasText, visible: true }).first();
    await cluster.create(namespace, statefulSet('jobs', 1));
    await window.openFile('jobs/jobs.yaml');
    await lens('Flux: jobs (namespace unknown)').click();
    await window.page.getByPlaceholder(/A patch in clusters\/prod\/kustomization\.yaml/).waitFor();
    await window.milestone('namespace');
    await window.choose(namespace);
    await lens(`Flux: jobs (namespace ${namespace}, your choice)`).waitFor();
    await lens(`jobs in ${namespace}: 1/1 ready`).waitFor();
    await window.palette('Apply Manifest');
    await window.toast(/A patch in clusters\/prod\/kustomization\.yaml may change how Flux deploys jobs/);
    await window.milestone('refusal');
  },
);
