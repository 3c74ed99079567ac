import assert from 'node:assert/strict';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { statefulSet } from '../cluster/operations/deleteSupport.ts';
import { journey } from './journey.ts';

const namespace = 'dialogs';

// The names of two contexts. The first is Markdown with HTML, and the second is a link that closes the
// window.
const markup = '`|<b>bold</b> ![image](https://example.com/a.png) https://example.com';
const link = '[Click here](command:workbench.action.closeWindow)';

journey(
  namespace,
  "Enter deletes no data, and a context's name adds no links to a prompt or a report",
  { settings: { 'kubesets.protectedContexts': ['*closeWindow*'] } },
  async ({ window, cluster, kubeconfig }) => {
    const { page } = window;
    const renameContext = async (from: string, to: string): Promise<void> => {
      await cluster.must(['config', '--kubeconfig', kubeconfig, 'rename-context', from, to]);
      await window.command('kubesets.refresh');
    };
    const claim = () => cluster.get<{ metadata: object }>('pvc', 'data-db-0', namespace);
    await cluster.apply(statefulSet('db', { namespace }));
    await renameContext('kube-sets', markup);
    await window.openView('Kube Sets');
    await window.row(namespace).waitFor();
    await window.until('db', /1\/1 ready/);

    await window.menu('db', 'Run Failover Drill');
    await window.choose('db-0');
    await page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('drill-dialog');
    await window.dialog('Run Drill');
    const report = window.webview.locator('body');
    await report.getByRole('heading', { name: 'Failover drill: StatefulSet db' }).waitFor();
    await report.getByRole('cell', { name: 'same as before' }).waitFor();
    await window.milestone('drill');
    assert.match(await report.innerText(), /Context: .*<b>bold<\/b> !\[image\]/);
    assert.equal(await report.locator('a[href], img, b').count(), 0);
    await window.closeEditors();

    await renameContext(markup, link);
    const item = page.locator('.statusbar-item[id$="kubesets.context"]');
    await item.filter({ hasText: /Click here.*\(protected\)/ }).waitFor();
    assert.match((await item.getAttribute('class')) ?? '', /warning-kind/);

    await window.palette('Delete Workload');
    await window.page.getByPlaceholder('Select a StatefulSet or DaemonSet').waitFor();
    await window.choose('db');
    await window.choose('Delete with Data');
    await page.locator('.dialog-message-detail', { hasText: /will be deleted/ }).waitFor();
    await window.milestone('lose-data');
    await page.keyboard.press('Enter');
    await untilPasses(async () =>
      assert.match(await window.editorText(), /data-db-0 \(delete, loses data\)/),
    );
    await window.milestone('plan');

    // The tab asks for the name, too.
    await window.palette('Confirm Plan');
    await window.validation(/Click here.* is a protected context/);
    await window.milestone('protected');
    assert.equal(await page.locator('.quick-input-message a').count(), 0, 'no link');
    await window.type(link);
    await window.validation('Type db exactly');
    assert.ok(!('deletionTimestamp' in ((await claim()) ?? assert.fail('The claim is gone.')).metadata));
    await window.type('db');
    await untilPasses(async () => assert.equal(await claim(), undefined));
    await window.row(namespace).waitFor({ state: 'detached' });
  },
);
