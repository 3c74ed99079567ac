import assert from 'node:assert/strict';
import { statefulSet } from '../agreement/operations/deleteSupport.ts';
import { eventually } from './driver.ts';
import { journey } from './journey.ts';

const namespace = 'operate';

journey(
  namespace,
  'scales, restarts and rolls back a StatefulSet from its row',
  {},
  async ({ window, cluster }) => {
    const pods = async (): Promise<readonly string[]> => {
      const path = 'jsonpath={range .items[*]}{.metadata.name}/{.metadata.uid} {end}';
      return (await cluster.must(['-n', namespace, 'get', 'pods', '-o', path])).trim().split(' ');
    };
    await cluster.apply(statefulSet('db', { namespace }));
    await window.openView('Kube Sets');
    await window.expand(namespace);
    await window.until('db', /1\/1 ready/);

    await window.menu('db', 'Scale');
    await window.milestone('scale');
    await window.type('3');
    assert.match((await window.dialog('Scale')).detail, /Will be created: .*Pod db-1, db-2/);
    await window.until('db', /3\/3 ready/, 60_000);

    await window.menu('db', 'Scale');
    await window.type('1');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('scale-down');
    const { message, detail } = await window.dialog('Scale');
    assert.equal(message, 'Scale StatefulSet db to 1?');
    assert.match(detail, /Will be deleted: Pod db-1, db-2/);
    assert.match(detail, /Will be kept: PersistentVolumeClaim data-db-1, data-db-2/);
    await window.until('db', /1\/1 ready/);

    const before = await pods();
    await window.menu('db', 'Restart');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('restart');
    assert.match((await window.dialog('Restart')).message, /^Restart the pods of StatefulSet db\?$/);
    await eventually(async () => {
      const now = await pods();
      assert.equal(now.length, 1);
      assert.notDeepEqual(now, before);
    });

    await window.until('db', /1\/1 ready/);
    await cluster.must(['-n', namespace, 'rollout', 'status', 'statefulset/db']);
    await window.menu('db', 'Show Revisions');
    await window.choose('Revision 2');
    await window.choose('Revision 1');
    await window.page
      .locator('.tabs-container .tab.active', { hasText: 'revision 1 ↔ revision 2' })
      .waitFor();
    // The diff takes the focus when it has loaded, which would close a menu.
    await window.page.locator('.monaco-diff-editor .line-insert').first().waitFor();
    await window.milestone('compare');

    await window.openView('Kube Sets');
    await window.menu('db', 'Roll Back');
    await window.choices.first().waitFor();
    await window.milestone('revisions');
    await window.accept();
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('roll-back');
    await window.dialog('Show Diff');
    await window.milestone('roll-back-diff');
    await window.toast('Roll back StatefulSet db', 'Continue');
    assert.match((await window.dialog('Roll Back')).message, /^Roll back StatefulSet db to revision 1\?$/);
    await eventually(async () => {
      const path = 'jsonpath={.spec.template.metadata.annotations}';
      assert.equal(await cluster.must(['-n', namespace, 'get', 'statefulset/db', '-o', path]), '');
    });
    await window.noToasts();
  },
);
