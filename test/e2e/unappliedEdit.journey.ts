import assert from 'node:assert/strict';
import { copyFile } from 'node:fs/promises';
import { untilPasses } from '../../dev/lib/waiting.ts';
import type { LiveSet } from '../cluster/controllers.ts';
import { proxied } from '../support/proxiedCluster.ts';
import { replaceText } from './findings.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespace = 'unapplied';

journey(
  namespace,
  'asks before it closes a live edit that was canceled, refused or cut off, but not an applied one',
  { settings: { 'files.autoSave': 'afterDelay', 'files.autoSaveDelay': 50 } },
  async ({ window, cluster, kubeconfig }) => {
    await using proxy = await proxied(cluster);
    const save = async (): Promise<void> => {
      await window.focusEditor();
      await window.page.keyboard.press('Control+s');
    };
    const close = async (answer: string): Promise<void> => {
      await window.idle();
      await window.page.locator('.tab.active.dirty .tab-actions a').click({ timeout: 10_000 });
      await window.page.locator('.monaco-dialog-box', { hasText: 'Do you want to save' }).waitFor();
      await window.dialog(answer);
    };
    const assertAsks = async (): Promise<void> => {
      await close('Cancel');
      assert.match(await window.editorText(), /busybox:mine/);
      await window.command('notifications.clearAll');
    };
    await copyFile(proxy.kubeconfig, kubeconfig);
    await window.command('kubesets.refresh');
    await cluster.create(namespace, statefulSet('draft', 0));
    await window.openView('Kube Sets');
    await window.menu('draft', 'Edit Workload');
    await untilPasses(async () => assert.match(await window.editorText(), /^# The live StatefulSet/));
    await replaceText(window, 'busybox:1.37', 'busybox:mine');

    // Canceled, after Ctrl+S and after a save on closing.
    await save();
    assert.match((await window.dialog('Cancel')).detail, /busybox:mine/);
    await assertAsks();
    await close('Save');
    assert.match((await window.dialog('Cancel')).detail, /busybox:mine/);
    assert.match(await window.toast(/haven't been applied/), /^Your changes/);
    await assertAsks();

    // Refused by the server.
    await replaceText(window, 'replicas: 0', 'replicas: -1');
    await save();
    await window.toast(/replicas/);
    await assertAsks();
    await replaceText(window, 'replicas: -1', 'replicas: 0');

    // Cut off between the plan and its confirmation.
    await save();
    await window.page.locator('.monaco-dialog-box').waitFor();
    proxy.disconnect();
    await window.dialog('Apply');
    await window.toast(/refused|Lost connection/);
    await assertAsks();
    await proxy.network.listen();

    // Refused because of a conflict. After the reload, only the old side has the change.
    await cluster.must(['-n', namespace, 'set', 'image', 'sts/draft', 'main=busybox:theirs']);
    await save();
    await window.toast(/Someone else has changed/);
    await assertAsks();
    await save();
    await window.toast(/Someone else has changed/, 'Reload from Cluster');
    await untilPasses(async () => assert.match((await window.tabs()).join(), /^[^,]*Reloaded$/));
    await close('Cancel');
    await save();
    await window.page.locator('.statusbar', { hasText: 'No changes to apply' }).waitFor();
    await close('Cancel');

    // Applied: the editor closes without a question.
    await replaceText(window, 'busybox:theirs', 'busybox:mine');
    await save();
    await window.dialog('Apply');
    await untilPasses(async () => assert.deepEqual(await window.tabs(), []));
    const live = await cluster.get<LiveSet>('statefulset', 'draft', namespace);
    assert.equal(live?.spec?.template?.spec?.containers?.[0]?.image, 'busybox:mine');
    assert.equal(await window.page.locator('.monaco-dialog-box').count(), 0);
  },
);

journey(
  'reloaded-edit',
  "applies an unsaved live edit after the window was reloaded, and keeps someone else's change",
  { settings: { 'files.autoSave': 'afterDelay', 'files.autoSaveDelay': 50 } },
  async ({ window, cluster }) => {
    const namespace = 'reloaded-edit';
    await cluster.create(namespace, statefulSet('draft', 0));
    await window.openView('Kube Sets');
    await window.row(namespace).waitFor();
    await window.menu('draft', 'Edit Workload');
    await untilPasses(async () => assert.match(await window.editorText(), /^# The live StatefulSet/));
    await replaceText(window, 'busybox:1.37', 'busybox:mine');
    await window.untilBackedUp('busybox:mine');
    await window.idle();
    await window.reload();
    await cluster.patch('sts', 'draft', namespace, { spec: { minReadySeconds: 7 } });
    await window.page.locator('.codelens-decoration', { hasText: 'Apply Changes' }).waitFor();
    await window.noToasts();

    await window.palette('File: Save');
    assert.match((await window.dialog('Apply')).detail, /busybox:mine/);
    await untilPasses(async () => assert.deepEqual(await window.tabs(), []));
    const { spec } = (await cluster.get<LiveSet>('statefulset', 'draft', namespace)) ?? assert.fail();
    assert.partialDeepStrictEqual(spec, {
      minReadySeconds: 7,
      template: { spec: { containers: [{ image: 'busybox:mine' }] } },
    });
    await window.noToasts();
  },
);

journey(
  'reverted-edit',
  'Revert File shows the workload after the window was reloaded',
  {},
  async ({ window, cluster }) => {
    const namespace = 'reverted-edit';
    const untilText = (pattern: RegExp): Promise<void> =>
      untilPasses(async () => assert.match(await window.editorText(), pattern));
    await cluster.create(namespace, statefulSet('draft', 0));
    await window.openView('Kube Sets');
    await window.row(namespace).waitFor();
    await window.menu('draft', 'Edit Workload');
    await untilText(/^# The live StatefulSet/);
    await replaceText(window, 'busybox:1.37', 'busybox:mine');
    await window.untilBackedUp('busybox:mine');
    await window.idle();
    await window.reload();
    await cluster.patch('sts', 'draft', namespace, { spec: { minReadySeconds: 7 } });
    const applyLens = window.page.locator('.codelens-decoration', { hasText: 'Apply Changes' });
    await applyLens.waitFor();

    await window.command('workbench.action.files.revert');
    await untilText(/^# The live StatefulSet[^]*busybox:1.37[^]*minReadySeconds: 7/);
    await applyLens.waitFor({ state: 'detached' });
    await window.focusEditor();
    await window.page.keyboard.press('Control+Z');
    await untilText(/busybox:mine/);
    await window.palette('File: Save');
    assert.doesNotMatch((await window.dialog('Cancel')).detail, /minReadySeconds/);

    await window.idle();
    await window.command('workbench.action.files.revert');
    await untilText(/busybox:1.37/);
    await replaceText(window, 'minReadySeconds: 7', 'minReadySeconds: 8');
    await window.palette('File: Save');
    await window.dialog('Apply');
    await untilPasses(async () => assert.deepEqual(await window.tabs(), []));
    const { spec } = (await cluster.get<LiveSet>('statefulset', 'draft', namespace)) ?? assert.fail();
    assert.partialDeepStrictEqual(spec, { minReadySeconds: 8 });
  },
);
