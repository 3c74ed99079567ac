import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { expandableClass, fakeResizer } from '../support/fakeResizer.ts';
import { chartFiles, helm, inFolder } from '../support/helm.ts';
import { change, errors } from './findings.ts';
import { journey } from './journey.ts';

const namespace = 'chart';

const files = {
  ...inFolder('db', {
    ...chartFiles,
    'values.yaml': chartFiles['values.yaml'].replace('""', expandableClass.metadata.name),
    'values-prod.yaml': 'port: 6543\n',
  }),
  'base/kustomization.yaml': 'resources: [service.yaml]\n',
  'base/service.yaml':
    'apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports:\n    - port: 80\n',
  'prod/kustomization.yaml': 'resources: [../base]\nnamespace: prod\n',
};

journey(
  namespace,
  'shows the mistakes of a chart on their values, and what its next upgrade would be refused for',
  { files },
  async ({ window, cluster, t }) => {
    const lens = (text: string) => window.page.locator('.codelens-decoration a', { hasText: text }).first();
    const output = (expected: RegExp): Promise<void> =>
      untilPasses(async () => {
        const text = await window.bridge.run(({ window: { visibleTextEditors } }) =>
          visibleTextEditors
            .find(({ document }) => document.uri.scheme === 'kubesets-rendered')
            ?.document.getText(),
        );
        assert.match(text ?? '', expected);
      });

    await window.openFile('db/values.yaml');
    await lens('Show Rendered Chart').waitFor();
    await change(window, '1Mi', '1GB');
    await errors(window, /^db\/values\.yaml: 1GB: Invalid quantity "1GB"[^\n]*$/);
    await lens('Show Rendered Chart').click();
    await output(/storage: 1GB/);
    await untilPasses(async () => assert.match((await window.problems()).join('\n'), /1GB/));
    await window.milestone('finding');
    await window.hidePanel();
    await window.openFile('db/values.yaml');
    await window.cursorAt('1GB');
    await window.quickFix(/"1G"/);
    await untilPasses(async () => assert.match(await window.editorText(), /size: 1G\n/));
    await change(window, '1G', '1Mi');
    await errors(window, /^$/);
    await output(/storage: 1Mi/);

    await window.palette('Select Values Files');
    await window.page.locator('.quick-input-list .monaco-list-row', { hasText: 'values-prod.yaml' }).click();
    await window.milestone('values');
    await window.accept();
    await output(/port: 6543/);
    await lens('Values: values-prod.yaml').waitFor();

    // The release is found by its StatefulSet.
    const home = await mkdtemp(join(tmpdir(), 'kubesets-helm-'));
    const resizer = fakeResizer(cluster, namespace);
    t.after(() => Promise.all([rm(home, { recursive: true }), resizer[Symbol.asyncDispose]()]));
    await cluster.apply(expandableClass);
    const chart = join(window.folder, 'db');
    const upgrade = () =>
      helm(cluster.kubeconfig, home, [
        'upgrade',
        '-i',
        '-n',
        namespace,
        'shop',
        chart,
        '-f',
        `${chart}/values-prod.yaml`,
      ]);
    await upgrade();
    await window.openView('Kube Sets');
    await window.until('shop-db', /1\/1 ready/);
    await lens(`Release: shop in ${namespace}`).waitFor();
    await output(/name: shop-db/);
    await window.openFile('db/templates/statefulset.yaml');
    await lens('1/1 ready').waitFor();
    await window.milestone('template');

    await window.openFile('db/values.yaml');
    await change(window, '1Mi', '2Mi');
    await errors(
      window,
      /^db\/values\.yaml: 2Mi: The upgrade will fail: StatefulSet shop-db has storage "1Mi"/,
    );
    await window.cursorAt('2Mi');
    await window.quickFix(/Grow Volumes of shop-db to 2Mi/);
    await window.page.locator('.quick-input-title', { hasText: 'Grow Volumes of shop-db' }).waitFor();
    await window.accept();
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('grow');
    assert.match((await window.dialog('Grow and Re-create')).message, /to 2Mi/);
    await window.toast(/Grew the volumes/);
    await errors(window, /^$/);
    await lens('Check Upgrade with Cluster').click();
    await window.toast(/accepted the upgrade of shop/);
    await upgrade();

    // The set of the next upgrade adopts the pod.
    const pod = () => cluster.get<{ metadata: { uid: string } }>('pod', 'shop-db-0', namespace);
    const before = (await pod())?.metadata.uid;
    await window.openFile('db/templates/statefulset.yaml');
    await change(window, '  replicas:', '  podManagementPolicy: Parallel\n  replicas:');
    await errors(window, /Parallel: The upgrade will fail: .* run Delete Without Pods first/);
    await window.cursorAt('Parallel');
    await window.quickFix(/Delete shop-db Without Pods/);
    assert.match((await window.dialog('Delete Without Pods')).message, /Delete StatefulSet shop-db /);
    await errors(window, /^$/);
    await untilPasses(async () =>
      assert.equal(await cluster.get('statefulset', 'shop-db', namespace), undefined),
    );
    await upgrade();
    await window.until('shop-db', /1\/1 ready/);
    assert.equal((await pod())?.metadata.uid, before);

    // A kustomization is checked when its base or its own file is saved.
    await window.openFile('prod/kustomization.yaml');
    await change(window, 'namespace: prod', 'namespace: Prod');
    await errors(window, /^prod\/kustomization\.yaml: Prod: [^\n]*$/);
    await change(window, 'Prod', 'prod');
    await errors(window, /^$/);
  },
);
