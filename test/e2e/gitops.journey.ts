import assert from 'node:assert/strict';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { toYaml } from '../../src/manifests/yaml/scalars.ts';
import { chartFiles, helm, inFolder } from '../support/helm.ts';
import { errors, replaceText } from './findings.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespace = 'gitops';

const overlay = (count: number): string =>
  toYaml({ namespace, resources: ['../../base'], replicas: [{ name: 'web', count }] });

const files = {
  'apps/audit/audit.yaml': toYaml(statefulSet('audit', 1, { image: 'app:2' })),
  'apps/ledger/kustomization.yaml': 'resources: [ledger.yaml]\n',
  'apps/ledger/ledger.yaml': toYaml(statefulSet('ledger', 1, { image: 'app:2' })),
  'clusters/audit.yaml': toYaml({
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: { name: 'audit' },
    spec: { source: { path: 'apps/audit' }, destination: { namespace } },
  }),
  'clusters/ledger.yaml': toYaml({
    apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
    kind: 'Kustomization',
    metadata: { name: 'ledger' },
    spec: { path: './apps/ledger', targetNamespace: namespace },
  }),
  'base/kustomization.yaml': 'resources: [web.yaml]\n',
  'base/web.yaml': toYaml(statefulSet('web', 1)),
  'overlays/dev/kustomization.yaml': overlay(1),
  'overlays/prod/kustomization.yaml': overlay(3),
  ...inFolder('store', chartFiles),
};

journey(
  namespace,
  'uses the namespace of Flux and Argo CD, the overlay of the current context, and the unsaved values of a chart',
  // After an earlier journey has selected a context, the window would ignore the kubeconfig's current one.
  { files, newWindow: 'trusted', closesWindow: true },
  async ({ window, cluster, kubeconfig, t }) => {
    const lens = (hasText: string) =>
      window.page.locator('.codelens-decoration a').filter({ hasText, visible: true }).first();
    const config = JSON.parse(await readFile(kubeconfig, 'utf8')) as { contexts: object[] };
    const contexts = ['dev', 'prod'].map((name) => ({ ...config.contexts[0], name }));
    const useContext = async (name: string): Promise<void> => {
      await writeFile(kubeconfig, JSON.stringify({ ...config, contexts, 'current-context': name }));
      await window.command('kubesets.refresh');
      await untilPasses(async () => assert.match(await window.headline(), new RegExp(`^${name}`)));
    };
    const images = async (where: string): Promise<readonly (string | undefined)[]> => {
      type Set = { spec: { template: { spec: { containers: { image: string }[] } } } };
      const sets = await cluster.list<Set>('statefulsets', where);
      return sets.map(({ spec }) => spec.template.spec.containers[0]?.image);
    };
    for (const where of [namespace, 'default'])
      for (const name of ['audit', 'ledger'])
        await cluster.create(where, statefulSet(name, 1, { image: 'app:1' }));
    await window.openView('Kube Sets');
    await useContext('dev');

    // The files name no namespace, and the context's namespace has sets with the same names.
    for (const [tool, name] of Object.entries({ 'Argo CD': 'audit', Flux: 'ledger' })) {
      await window.openFile(`apps/${name}/${name}.yaml`);
      await lens(`${tool}: apps/${name} (namespace ${namespace})`).waitFor();
      await lens(`${name} in ${namespace}: 1/1 ready`).waitFor();
      await window.milestone(name);
      await window.palette('Apply Manifest');
      assert.match((await window.dialog('Apply')).message, /to dev\/gitops\?/);
    }
    await untilPasses(async () => assert.deepEqual(await images(namespace), ['app:2', 'app:2']));
    assert.deepEqual(await images('default'), ['app:1', 'app:1']);

    // Each context has its own overlay, also if it is selected with `kubectl config use-context`.
    await window.openFile('base/web.yaml');
    for (const context of ['dev', 'prod']) {
      await useContext(context);
      await lens('Select Overlay…').waitFor();
      await window.palette('Apply Manifest');
      await window.page.getByPlaceholder(`Select the overlay for base/web.yaml in ${context}`).waitFor();
      await window.choose(`overlays/${context}`);
      assert.equal(
        (await window.dialog('Cancel')).message,
        `Apply kustomization overlays/${context} to ${context}/${namespace}?`,
      );
      await lens(`Overlay: overlays/${context}`).waitFor();
    }
    await useContext('dev');
    await lens('Overlay: overlays/dev').waitFor();

    // The watcher can miss the files of a copied tree.
    for (const folder of ['base', 'overlays/prod'])
      await cp(join(window.folder, folder), join(window.folder, 'copy', folder), { recursive: true });
    await window.openFile('copy/base/web.yaml');
    await lens('Overlay: copy/overlays/prod').waitFor();

    // Helm reads the values from disk, so the check saves them first.
    const home = await mkdtemp(join(tmpdir(), 'kubesets-helm-'));
    t.after(() => rm(home, { recursive: true }));
    await helm(cluster.kubeconfig, home, ['install', '-n', namespace, 'shop', join(window.folder, 'store')]);
    await window.openFile('store/values.yaml');
    await lens(`Release: shop in ${namespace}`).waitFor();
    await replaceText(window, '1Mi', '2Mi');
    await lens('Check Upgrade with Cluster').click();
    assert.match((await window.dialog('Save')).detail, /store\/values\.yaml/);
    await window.toast(/The upgrade will fail/);
    await window.idle();
    await errors(window, /store\/values\.yaml: 2Mi: The upgrade will fail/, { andWarnings: true });
  },
);
