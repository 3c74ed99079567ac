import assert from 'node:assert/strict';
import { dump } from 'js-yaml';
import { claim, service, statefulSet } from '../agreement/operations/deleteSupport.ts';
import { eventually } from './driver.ts';
import { journey } from './journey.ts';

const namespace = 'delete';

const objects = [
  statefulSet('web', { namespace, templates: [] }),
  statefulSet('db', { namespace }),
  service('db', namespace),
  claim('backup', namespace),
];

journey(
  namespace,
  'deletes one StatefulSet of a file, then the rest without its data, and then the data',
  { files: { 'shop.yaml': objects.map((object) => dump(object)).join('---\n') } },
  async ({ window, cluster }) => {
    const left = async (): Promise<readonly string[]> => {
      const text = await cluster.must(['-n', namespace, 'get', 'statefulset,service,pvc', '-o', 'name']);
      return text.split('\n').filter(Boolean).sort();
    };
    await cluster.apply(...objects);
    await window.openView('Kube Sets');
    await window.expand(namespace);
    await window.until('db', /1\/1 ready/);
    await window.until('web', /1\/1 ready/);

    await window.openFile('shop.yaml');
    await window.goTo(1);
    await window.quickFix('Delete StatefulSet web');
    assert.equal((await window.dialog('Delete')).message, `Delete StatefulSet ${namespace}/web?`);
    await eventually(async () =>
      assert.deepEqual(await left(), [
        'persistentvolumeclaim/backup',
        'persistentvolumeclaim/data-db-0',
        'service/db',
        'statefulset.apps/db',
      ]),
    );

    await window.palette('Delete Manifest Objects in Order');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('keep-claims');
    const { detail } = await window.dialog('Delete, Keep Claims');
    assert.match(detail, /^Will be kept: PersistentVolumeClaim backup, data-db-0$/m);
    const data = ['persistentvolumeclaim/backup', 'persistentvolumeclaim/data-db-0'];
    await eventually(async () => assert.deepEqual(await left(), data));
    await window.until(namespace, '2 retained volumes');
    await window.expand('Retained volumes');
    await window.row('backup').waitFor();
    await window.milestone('retained');

    await window.palette('Delete Manifest Objects in Order');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('lose-data');
    // Enter doesn't delete data.
    await window.page.keyboard.press('Enter');
    await eventually(async () =>
      assert.match(
        await window.editorText(),
        /Delete PersistentVolumeClaim delete\/data-db-0 \(loses data\)/,
      ),
    );
    await window.milestone('plan');
    assert.deepEqual(await left(), data);
    await window.command('workbench.action.closeActiveEditor');
    assert.match((await window.dialog('Delete and Lose Data')).detail, /^Data loss: 2 volume claims/);
    await eventually(async () => assert.deepEqual(await left(), []));
    await window.row(namespace).waitFor({ state: 'detached' });

    await window.palette('Delete Manifest Objects in Order');
    await window.toast(/Nothing to delete/);
  },
);
