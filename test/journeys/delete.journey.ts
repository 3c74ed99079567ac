import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { dump } from 'js-yaml';
import { claim, service, statefulSet } from '../agreement/operations/deleteSupport.ts';
import { sharedCluster, testNamespace } from '../../dev/cluster/cluster.ts';
import { eventually } from './driver.ts';
import { journey } from './window.ts';

const cluster = await sharedCluster();
const folder = await mkdtemp(join(tmpdir(), 'kube-sets-delete-'));
after(() => rm(folder, { recursive: true, force: true }));
const namespace = await testNamespace(cluster, 'delete');
after(() => namespace.remove());
const { name } = namespace;

const objects = [
  statefulSet('web', { namespace: name, templates: [] }),
  statefulSet('db', { namespace: name }),
  service('db', name),
  claim('backup', name),
];
await writeFile(join(folder, 'shop.yaml'), objects.map((object) => dump(object)).join('---\n'));

const left = async (): Promise<readonly string[]> => {
  const text = await cluster.must(['-n', name, 'get', 'statefulset,service,pvc', '-o', 'name']);
  return text.split('\n').filter(Boolean).sort();
};

journey(
  'deletes one StatefulSet of a file, then the rest without its data, and then the data',
  import.meta.filename,
  { env: { KUBECONFIG: cluster.kubeconfig }, folder },
  async (window) => {
    await cluster.apply(...objects);
    await window.openView('Kube Sets');
    await window.expand(name);
    await window.until('db', /1\/1 ready/);
    await window.until('web', /1\/1 ready/);

    await window.openFile('shop.yaml');
    await window.goTo(1);
    await window.quickFix('Delete StatefulSet web');
    assert.match((await window.dialog('Delete')).message, new RegExp(`^Delete StatefulSet ${name}/web from`));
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
    await window.screenshot('keep-claims');
    const { detail } = await window.dialog('Delete, Keep Claims');
    for (const kept of ['/backup', 'data-db-0']) {
      assert.ok(detail.indexOf(kept) > detail.indexOf('also deletes:'), detail);
    }
    const data = ['persistentvolumeclaim/backup', 'persistentvolumeclaim/data-db-0'];
    await eventually(async () => assert.deepEqual(await left(), data));
    await window.until(name, '2 retained volumes');
    await window.expand('Retained volumes');
    await window.row('backup').waitFor();
    await window.screenshot('retained');

    await window.palette('Delete Manifest Objects in Order');
    await window.page.locator('.monaco-dialog-box').waitFor();
    assert.equal(await window.page.locator('.monaco-dialog-box', { hasText: 'Keep' }).count(), 0);
    await window.dialog('Delete with Claims and Data');
    await eventually(async () => assert.deepEqual(await left(), []));
    await window.row(name).waitFor({ state: 'detached' });

    await window.palette('Delete Manifest Objects in Order');
    assert.match(await window.toast(), /Nothing to delete/);
  },
);
