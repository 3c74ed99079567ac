import assert from 'node:assert/strict';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { after } from 'node:test';
import type { Locator } from 'playwright-core';
import { ensureBinaries } from '../../dev/cluster/binaries.ts';
import { sharedCluster, testNamespace } from '../../dev/cluster/cluster.ts';
import { eventually } from './driver.ts';
import { statefulSet } from './sets.ts';
import { journey, type JourneyWindow } from './window.ts';

const cluster = await sharedCluster();
const { kubectl } = await ensureBinaries(() => undefined);
const folder = await mkdtemp(join(tmpdir(), 'kube-sets-selection-'));
after(() => rm(folder, { recursive: true, force: true }));
const shop = await testNamespace(cluster, 'shop');
const other = await testNamespace(cluster, 'other');
after(() => Promise.all([shop.remove(), other.remove()]));

// This context name is also a Markdown link that closes the window.
const context = '[Click here](command:workbench.action.closeWindow)';
const kubeconfig = join(folder, '.kubeconfig');
await copyFile(cluster.kubeconfig, kubeconfig);
const config = async (...args: readonly string[]): Promise<string> =>
  (await cluster.must(['config', ...args, '--kubeconfig', kubeconfig])).trim();
await config('rename-context', await config('current-context'), context);

const group = `${shop.name}.example.com`;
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
metadata: {name: nightly, namespace: ${shop.name}}
`;
after(() => cluster.must(['delete', 'crd', '--ignore-not-found', `backups.${group}`]));
const files = {
  'backup.yaml': definition,
  'settings.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: ${shop.name}}\n`,
  'base/kustomization.yaml': `resources: [more.yaml]\nnamespace: ${shop.name}\nnamePrefix: built-\n`,
  'base/more.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: more}\n',
};
await mkdir(join(folder, 'base'));
for (const [file, text] of Object.entries(files)) await writeFile(join(folder, file), text);

async function select(...rows: readonly Locator[]): Promise<void> {
  for (const [i, row] of rows.entries()) await row.click(i === 0 ? {} : { modifiers: ['Control'] });
}

const file = (window: JourneyWindow, label: string): Locator =>
  window.page.locator('.explorer-folders-view .monaco-list-row', { hasText: label }).first();

/** Selects files in the Explorer, opens the context menu of the last one, and clicks an item. */
async function fileMenu(window: JourneyWindow, labels: readonly string[], item: string): Promise<void> {
  const entry = window.menuItem(item);
  const last = labels.at(-1) ?? '';
  // The menu depends on the files' language, which VS Code detects a little later.
  await eventually(async () => {
    await select(...labels.map((label) => file(window, label)));
    await file(window, last).click({ button: 'right' });
    await entry.waitFor({ timeout: 3_000 }).catch(async (error: unknown) => {
      await window.page.keyboard.press('Escape');
      throw error;
    });
  });
  await window.page.waitForTimeout(250);
  await window.screenshot(`menu-${last.replace('.yaml', '')}`);
  await entry.click();
}

journey(
  'runs commands on all selected items, and shows text from a cluster without links',
  import.meta.filename,
  {
    // A kustomization is built with the user's kubectl.
    env: { KUBECONFIG: kubeconfig, PATH: `${dirname(kubectl)}${delimiter}${process.env['PATH']}` },
    folder,
    // Prevents the Explorer from changing the selection when an editor opens.
    settings: { 'kubesets.protectedContexts': ['*closeWindow*'], 'explorer.autoReveal': false },
  },
  async (window) => {
    const uids = async (): Promise<readonly string[]> => {
      const { items } = JSON.parse(
        await cluster.must(['get', 'pods', '-n', shop.name, '-l', 'app=web', '-o', 'json']),
      ) as { items: readonly { metadata: { name: string; uid: string } }[] };
      return items.map(({ metadata }) => metadata.uid);
    };
    for (const { name: namespace } of [shop, other]) {
      const set = statefulSet('web', 3, { ports: [8080] });
      await cluster.must(['-n', namespace, 'create', '-f', '-'], { input: JSON.stringify(set) });
    }

    // Applies two files from the Explorer after one confirmation. They contain a CustomResourceDefinition and an object of the new kind.
    await file(window, 'backup.yaml').waitFor();
    await fileMenu(window, ['backup.yaml', 'settings.yaml'], 'Apply Manifest');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.screenshot('apply-two-files');
    const apply = await window.dialog('Apply');
    assert.match(apply.message, /Apply 3 objects to/);
    for (const object of ['CustomResourceDefinition backups', 'Backup', 'ConfigMap']) {
      assert.ok(apply.detail.includes(object), apply.detail);
    }
    // The prompt contains the context's name, but not as a link.
    await window.input.fill('x');
    await window.validation(/Click here/);
    await window.screenshot('protected');
    assert.equal(await window.page.locator('.quick-input-message a').count(), 0, 'no link');
    await window.type(context);
    await eventually(async () => {
      assert.ok(await cluster.get('configmap', 'settings', shop.name));
      assert.ok(await cluster.get(`backups.${group}`, 'nightly', shop.name));
    });

    await window.openView('Explorer');
    await file(window, 'base').click();
    await file(window, 'kustomization.yaml').waitFor();
    await fileMenu(window, ['kustomization.yaml'], 'Apply Manifest');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.screenshot('kustomization');
    assert.match((await window.dialog('Cancel')).detail, /ConfigMap \S+\/built-more/);

    // Selects one namespace, which unchecks *All namespaces*.
    await window.openView('Kube Sets');
    await window.row('web').waitFor();
    // The quick pick closes if the new view takes the focus late.
    await eventually(async () => {
      await window.palette('Select Namespaces');
      await window.choices
        .filter({ hasText: shop.name })
        .locator('.monaco-checkbox, input')
        .first()
        .click({ timeout: 10_000 });
    });
    const checked = window.choices.locator('.monaco-checkbox.checked, input:checked');
    await eventually(async () => assert.equal(await checked.count(), 1));
    await window.screenshot('one-namespace');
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
    await window.screenshot('delete-two-pods');
    const question = await window.dialog('Delete');
    assert.match(question.message, /Delete 2 pods\?/);
    assert.match(question.detail, new RegExp(`^${shop.name}/web-0\\n${shop.name}/web-2\\n`));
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
    await window.screenshot('two-forwards');
    const [first = '', second = ''] = await window.labels(forwards);
    await select(window.row(first, forwards), window.row(second, forwards));
    await window.menu(second, 'Stop Port Forward', forwards);
    await eventually(async () => assert.deepEqual(await window.labels(forwards), []));
    assert.deepEqual(await window.toasts(), []);
  },
);
