import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Cluster, startCluster } from '../../dev/cluster/cluster.ts';
import { workload } from '../../dev/cluster/workload.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { toYaml } from '../../src/manifests/yaml/scalars.ts';
import { replaceText } from './findings.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespaces = ['staging', 'prod'];
const configMap = (data: object) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'settings' },
  data,
});
const secret = (password: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'login' },
  stringData: { password },
});
/** It has no replicas, so scaling it is no change of the manifest. */
const app = (image: string) =>
  workload('StatefulSet', 'app', { podSpec: { containers: [{ name: 'main', image }] } });
const documents = (...objects: readonly object[]): string =>
  objects.map((object) => toYaml(object)).join('---\n');

function overlay(namespace: string): Record<string, string> {
  const patch = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'web' },
    spec: { replicas: 2 },
  };
  return {
    [`overlays/${namespace}/kustomization.yaml`]: toYaml({
      namespace,
      resources: ['../../base'],
      patches: [{ path: 'patch.yaml' }],
    }),
    [`overlays/${namespace}/patch.yaml`]: documents(patch, configMap({ level: namespace })),
  };
}

const files = {
  'app.yaml': documents(secret('real password'), app('app:2')),
  'base/kustomization.yaml': 'resources: [web.yaml]\n',
  'base/web.yaml': documents(statefulSet('web', 1), configMap({ host: 'db', level: 'info' })),
  ...overlay('staging'),
  ...overlay('prod'),
};

type Clusters = Readonly<Record<string, Cluster>>;

interface Stored {
  readonly metadata: { name: string; uid: string; generation?: number; resourceVersion: string };
}

/** Returns a version of each object that changes with its spec or data, but not with its status. */
async function versions(clusters: Clusters): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const [context, cluster] of Object.entries(clusters))
    for (const namespace of [...namespaces, 'default'])
      for (const kind of ['statefulsets', 'configmaps', 'secrets'])
        for (const { metadata } of await cluster.list<Stored>(kind, namespace)) {
          const { name, uid, generation, resourceVersion } = metadata;
          if (name !== 'kube-root-ca.crt')
            found.set(`${context}/${namespace}/${name}`, `${uid} ${generation ?? resourceVersion}`);
        }
  return found;
}

async function mergedKubeconfig(clusters: Clusters): Promise<string> {
  type Config = { clusters: object[]; users: object[] };
  const merged = { clusters: [] as object[], users: [] as object[], contexts: [] as object[] };
  for (const [name, { kubeconfig }] of Object.entries(clusters)) {
    const config = JSON.parse(await readFile(kubeconfig, 'utf8')) as Config;
    merged.clusters.push({ ...config.clusters[0], name });
    merged.users.push({ ...config.users[0], name });
    merged.contexts.push({ name, context: { cluster: name, user: name } });
  }
  return JSON.stringify({ apiVersion: 'v1', kind: 'Config', 'current-context': 'east', ...merged });
}

journey(
  'targets',
  'changes only the intended object among its namesakes in two clusters and namespaces',
  { files, closesWindow: true },
  async ({ window, cluster: east, kubeconfig, t }) => {
    const { page } = window;
    const west = await startCluster({ nodes: 1, isLean: true });
    t.after(() => west.stop());
    const clusters = { east, west };
    for (const cluster of [east, west])
      for (const namespace of namespaces) {
        await cluster.must(['create', 'namespace', namespace]);
        const input = `${files['base/web.yaml']}---\n${documents(secret('old'), app('app:1'))}`;
        await cluster.must(['apply', '-n', namespace, '-f', '-'], { input });
      }
    await east.must(['scale', '-n', 'staging', 'statefulset/app', '--replicas=3']);
    await writeFile(kubeconfig, await mergedKubeconfig(clusters));
    await window.command('kubesets.refresh');

    let before = await versions(clusters);
    /** Asserts which objects have changed since the last call. */
    const changed = async (...expected: readonly string[]): Promise<void> => {
      await window.idle();
      before = await untilPasses(async () => {
        const now = await versions(clusters);
        const names = [...new Set([...before.keys(), ...now.keys()])];
        assert.deepEqual(
          names.filter((name) => before.get(name) !== now.get(name)).sort(),
          expected.toSorted(),
        );
        return now;
      });
    };
    const lens = (hasText: string | RegExp) =>
      page.locator('.codelens-decoration a').filter({ hasText, visible: true }).first();
    const applyButton = page.locator(
      '.editor-group-container.active .editor-actions [aria-label^="Apply Manifest"]',
    );
    const openDiff = async (title: string): Promise<void> => {
      await window.palette('Diff Manifest with Cluster');
      await page.locator('.tabs-container .tab.active', { hasText: title }).waitFor();
    };
    const unchanged = async (sources: string): Promise<void> => {
      await window.toast(`Applying ${sources}would change nothing in east.`);
      await window.command('notifications.clearAll');
      await changed();
    };

    await window.openView('Kube Sets');
    await window.palette('Select Namespaces');
    await window.choose('staging');
    await window.accept();
    await untilPasses(async () =>
      assert.deepEqual(
        (await window.labels()).filter((label) => namespaces.includes(label)),
        ['staging'],
      ),
    );

    // The lenses of prod's patch are about prod, although only staging is selected.
    await window.openFile('overlays/prod/patch.yaml');
    await lens('web in prod: 1/1 ready').waitFor();
    await window.milestone('patch');
    await lens('Restart').click();
    assert.match((await window.dialog('Restart')).message, /web in east\/prod/);
    await changed('east/prod/web');

    await lens(/web in prod/).click();
    await window.webview.getByText('web-0').first().waitFor();
    await window.openFile('overlays/prod/patch.yaml');

    // Diff, Apply, and Apply again.
    await openDiff('east (live) ↔ kustomization overlays/prod (after apply)');
    await changed();
    await window.milestone('diff');
    await applyButton.click();
    await page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('apply');
    assert.equal((await window.dialog('Apply')).message, 'Apply kustomization overlays/prod to east/prod?');
    await changed('east/prod/settings', 'east/prod/web');
    await east.must(['diff', '-k', join(window.folder, 'overlays/prod')]);
    await applyButton.click();
    await unchanged('kustomization overlays/prod ');

    // In a base, the user chooses the overlay once. Unsaved edits count.
    await window.openFile('base/web.yaml');
    await lens('Select Overlay…').waitFor();
    assert.deepEqual(await window.lenses(), ['Diff Manifest with Cluster', 'Select Overlay…']);
    await window.palette('Apply Manifest');
    await window.choices.first().waitFor();
    await window.milestone('choice');
    await window.choose('overlays/staging');
    await window.dialog('Cancel');
    await lens('Overlay: overlays/staging').waitFor();
    await lens('web in staging: 1/1 ready').waitFor();
    await replaceText(window, 'host: db', 'host: new');
    await window.palette('Apply Manifest');
    assert.match((await window.dialog('Save')).detail, /base\/web\.yaml/);
    await window.dialog('Apply');
    await changed('east/staging/settings', 'east/staging/web');
    const settings = await east.get<{ data: object }>('configmap', 'settings', 'staging');
    assert.deepEqual(settings?.data, { host: 'new', level: 'staging' });

    await lens('Overlay: overlays/staging').click();
    await window.choose('overlays/prod');
    await lens('web in prod: 2/2 ready').waitFor();
    await window.cursorAt('kind: StatefulSet');
    await window.quickFix(/Delete Pod…/);
    await window.choose('web-1');
    assert.match((await window.dialog('Cancel')).message, /web-1 in east\/prod/);

    // A diff keeps its cluster and namespace. It applies the file, without the mask and the live replicas.
    await window.closeEditors();
    await window.openFile('app.yaml');
    await openDiff('east (live) ↔ 2 objects (after apply)');
    await window.palette('Select Context');
    await window.choose('west');
    await untilPasses(async () => assert.match(await window.headline(), /west/));
    await applyButton.click();
    assert.match((await window.dialog('Apply')).message, /Apply app\.yaml to east\/staging\?/);
    await changed('east/staging/app', 'east/staging/login');
    await east.must(['diff', '-n', 'staging', '-f', join(window.folder, 'app.yaml')]);
    await window.palette('Apply Manifest');
    await unchanged('app.yaml ');

    // The choice of the overlay belongs to the other context.
    await window.closeEditors();
    await window.openFile('base/web.yaml');
    await lens('Select Overlay…').waitFor();
    await window.closeEditors();

    // A live object isn't a manifest, and the command doesn't turn to the one that is open.
    await window.openFile('overlays/staging/patch.yaml');
    await window.menu('app', 'Show YAML');
    await untilPasses(async () => assert.match(await window.editorText(), /creationTimestamp/));
    await window.palette('Delete Manifest Objects');
    await window.toast("This tab doesn't show one of your files.");
    await window.command('notifications.clearAll');
    await window.openFile('overlays/staging/patch.yaml');
    await window.palette('Delete Manifest Objects');
    await page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('delete');
    const { message } = await window.dialog('Delete');
    assert.match(message, /Delete 2 objects of kustomization overlays\/staging in west\/staging\?/);
    await changed('west/staging/settings', 'west/staging/web');
    await window.noToasts();
  },
);
