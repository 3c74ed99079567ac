import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { eventually } from './driver.ts';
import { statefulSet } from './sets.ts';
import { journey } from './journey.ts';
import type { JourneyWindow } from './window.ts';

const namespace = 'selection';

// This context name is also a Markdown link that closes the window.
const context = '[Click here](command:workbench.action.closeWindow)';

const group = `${namespace}.example.com`;
const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: backups.${group}}
spec:
  group: ${group}
  scope: Namespaced
  names: {kind: Backup, plural: backups}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
---
apiVersion: ${group}/v1
kind: Backup
metadata: {name: nightly, namespace: ${namespace}}
`;
const files = {
  'backup.yaml': definition,
  'settings.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: ${namespace}}\n`,
  'base/kustomization.yaml': `resources: [more.yaml]\nnamespace: ${namespace}\nnamePrefix: built-\n`,
  'base/more.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: more}\n',
};

async function select(...rows: readonly Locator[]): Promise<void> {
  for (const [i, row] of rows.entries()) await row.click(i === 0 ? {} : { modifiers: ['Control'] });
}

const file = (window: JourneyWindow, label: string): Locator =>
  window.page.locator('.explorer-folders-view .monaco-list-row', { hasText: label }).first();

const checkbox = (window: JourneyWindow, label: string): Locator =>
  window.choices.filter({ hasText: label }).locator('.monaco-checkbox, input').first();

/** Selects files in the Explorer, opens the context menu of the last one, and clicks an item. */
async function fileMenu(window: JourneyWindow, labels: readonly string[], item: string): Promise<void> {
  await select(...labels.map((label) => file(window, label)));
  await file(window, labels.at(-1) ?? '').click({ button: 'right' });
  await window.clickMenuItem(item);
}

journey(
  namespace,
  'runs commands on all selected items, and shows text from a cluster without links',
  { files, settings: { 'kubesets.protectedContexts': ['*closeWindow*'] } },
  async ({ window, cluster, kubeconfig }) => {
    await cluster.must(['config', '--kubeconfig', kubeconfig, 'rename-context', 'kube-sets', context]);
    await window.command('kubesets.refresh');
    await cluster.must(['create', 'namespace', 'other']);
    const uids = async (): Promise<readonly string[]> => {
      const { items } = JSON.parse(
        await cluster.must(['get', 'pods', '-n', namespace, '-l', 'app=web', '-o', 'json']),
      ) as { items: readonly { metadata: { name: string; uid: string } }[] };
      return items.map(({ metadata }) => metadata.uid);
    };
    for (const name of [namespace, 'other']) {
      const set = statefulSet('web', 3, { ports: [8080] });
      await cluster.must(['-n', name, 'create', '-f', '-'], { input: JSON.stringify(set) });
    }

    // Applies two files from the Explorer after one confirmation. They contain a CustomResourceDefinition and an object of the new kind.
    await file(window, 'backup.yaml').waitFor();
    await fileMenu(window, ['backup.yaml', 'settings.yaml'], 'Apply Manifest');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('apply-two-files');
    const apply = await window.dialog('Apply');
    assert.match(apply.message, /Apply 3 objects to/);
    for (const object of ['CustomResourceDefinition backups', 'Backup', 'ConfigMap']) {
      assert.ok(apply.detail.includes(object), apply.detail);
    }
    // The prompt contains the context's name, but not as a link.
    await window.input.fill('x');
    await window.validation(/Click here/);
    await window.milestone('protected');
    assert.equal(await window.page.locator('.quick-input-message a').count(), 0, 'no link');
    await window.type(context);
    await eventually(async () => {
      assert.ok(await cluster.get('configmap', 'settings', namespace));
      assert.ok(await cluster.get(`backups.${group}`, 'nightly', namespace));
    });

    await window.openView('Explorer');
    await file(window, 'base').click();
    await file(window, 'kustomization.yaml').waitFor();
    await fileMenu(window, ['kustomization.yaml'], 'Apply Manifest');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('kustomization');
    assert.match((await window.dialog('Cancel')).detail, /ConfigMap built-more/);

    // Selects one namespace, which unchecks *All namespaces*.
    await window.openView('Kube Sets');
    await window.row('web').waitFor();
    await window.palette('Select Namespaces');
    // Earlier journeys leave more namespaces than the list shows at once, so filter it.
    const checked = window.choices.locator('.monaco-checkbox.checked, input:checked');
    const expectChecked = async (label: string, count: number): Promise<void> => {
      await window.input.fill(label);
      await checkbox(window, label).waitFor();
      await eventually(async () => assert.equal(await checked.count(), count));
    };
    await window.choices.first().waitFor();
    await expectChecked(namespace, 0);
    await checkbox(window, namespace).click();
    await expectChecked(namespace, 1);
    await expectChecked('All namespaces', 0);
    await window.milestone('one-namespace');
    await window.accept();
    await eventually(async () => {
      assert.equal((await window.labels()).filter((label) => label === 'web').length, 1);
    });
    await window.until('web', /3\/3 ready/);
    await window.expand('web');

    const before = await uids();
    await select(window.row('web-0'), window.row('web-2'));
    await window.menu('web-2', 'Delete Pod');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('delete-two-pods');
    const question = await window.dialog('Delete');
    assert.match(question.message, /Delete 2 pods\?/);
    assert.match(question.detail, /Will be re-created: Pod web-0, web-2/);
    await window.type(context);
    await eventually(async () => {
      const now = await uids();
      assert.equal(now.length, 3);
      assert.equal(now.filter((uid) => before.includes(uid)).length, 1, 'web-1 is the same pod');
    });

    // A command on a row outside the selection affects only that row.
    await window.until('web', /3\/3 ready/);
    await select(window.row('web-0'), window.row('web-1'));
    await window.menu('web-2', 'Delete Pod');
    assert.match((await window.dialog('Cancel')).message, /Delete pod web-2\?/);

    // If two pods and their StatefulSet are selected, the command affects only the pods. Their port forwards are started and
    // stopped together.
    await select(window.row('web-0'), window.row('web-1'), window.row('web'));
    await window.menu('web-1', 'Port Forward');
    const forwards = 'Port Forwards';
    await eventually(async () => assert.equal((await window.labels(forwards)).length, 2));
    await window.milestone('two-forwards');
    const [first = '', second = ''] = await window.labels(forwards);
    await select(window.row(first, forwards), window.row(second, forwards));
    await window.menu(second, 'Stop Port Forward', forwards);
    await eventually(async () => assert.deepEqual(await window.labels(forwards), []));

    // If several selected rows disappear, VS Code keeps hiding the menu items for a single row.
    await select(window.row('web-0'));
    await window.palette('Select Namespaces');
    await checkbox(window, 'All namespaces').click();
    await eventually(async () => assert.equal(await checked.count(), 1));
    await window.accept();
    await window.row('other').waitFor();
    await window.noToasts();
  },
);
