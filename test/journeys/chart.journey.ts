import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { expandableClass, fakeResizer } from '../support/fakeResizer.ts';
import { chartFiles, helm, inFolder } from '../support/helm.ts';
import { journey } from './journey.ts';
import type { JourneyWindow } from './window.ts';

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

/** Replaces a text in the active editor, and saves the file. */
async function change(window: JourneyWindow, from: string, to: string): Promise<void> {
  await window.bridge.run(
    async ({ window: { activeTextEditor }, Range }, [old, text]) => {
      const { document } = activeTextEditor!;
      const start = document.getText().indexOf(old);
      const range = new Range(document.positionAt(start), document.positionAt(start + old.length));
      if (start < 0 || !(await activeTextEditor!.edit((edit) => edit.replace(range, text))))
        throw new Error(`Can't replace ${old}.`);
      await document.save();
    },
    [from, to] as const,
  );
}

/** Waits until the errors, each as `file: marked text: message`, match. */
function errors(window: JourneyWindow, expected: RegExp): Promise<void> {
  return untilPasses(async () => {
    const found = await window.bridge.run(async ({ languages, workspace }) => {
      const lines: string[] = [];
      for (const [uri, diagnostics] of languages.getDiagnostics()) {
        for (const { severity, range, message } of diagnostics) {
          if (Number(severity) !== 0) continue;
          const text = (await workspace.openTextDocument(uri)).getText(range);
          lines.push(`${workspace.asRelativePath(uri)}: ${text}: ${message}`);
        }
      }
      return lines;
    });
    assert.match(found.join('\n'), expected);
  });
}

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
    assert.match((await window.dialog('Grow')).message, /to 2Mi/);
    await window.toast(/Grew the volumes/);
    await errors(window, /^$/);
    await lens('Check Upgrade with Cluster').click();
    await window.toast(/accepted the upgrade of shop/);
    await upgrade();

    // A kustomization is checked when its base or its own file is saved.
    await window.openFile('prod/kustomization.yaml');
    await change(window, 'namespace: prod', 'namespace: Prod');
    await errors(window, /^prod\/kustomization\.yaml: Prod: [^\n]*$/);
    await change(window, 'Prod', 'prod');
    await errors(window, /^$/);
  },
);
