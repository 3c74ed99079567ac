import assert from 'node:assert/strict';
import { statefulSet } from '../agreement/operations/deleteSupport.ts';
import { eventually } from './driver.ts';
import { journey } from './journey.ts';

const namespace = 'drain';

journey(
  namespace,
  'previews a drain, cordons a node, force deletes a pod from a lost node, and deletes a StatefulSet',
  {},
  async ({ window, cluster }) => {
    const get = (what: string, path: string): Promise<string> =>
      cluster.must(['-n', namespace, 'get', what, '-o', `jsonpath=${path}`]);
    const button = (name: string) =>
      window.page.locator('.monaco-dialog-box').getByRole('button', { name, exact: true });
    const dryRun = async (): Promise<void> => {
      await button('Dry Run').click();
      await window.page.locator('.dialog-message-detail', { hasText: 'the API server accepts' }).waitFor();
    };
    await cluster.apply(statefulSet('db', { namespace, replicas: 2 }), {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name: 'db', namespace },
      spec: { minAvailable: 2, selector: { matchLabels: { app: 'db' } } },
    });
    await window.openView('Kube Sets');
    await window.expand(namespace);
    await window.until('db', /2\/2 ready/);
    await window.expand('db');
    await window.until('db-0', 'Ready');
    await cluster.must(['-n', namespace, 'wait', 'pdb/db', '--for=jsonpath={.status.currentHealthy}=2']);
    const node = await get('pod/db-0', '{.spec.nodeName}');

    await window.unfold('Nodes');
    await window.menu(node, 'Preview Drain', 'Nodes');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('preview-drain');
    const drain = await window.dialog('Cancel');
    assert.equal(drain.message, `Drain preview for node ${node}`);
    assert.match(drain.detail, /PodDisruptionBudget db delays or blocks the drain/);

    await window.menu(node, 'Cordon', 'Nodes');
    await dryRun();
    await window.milestone('cordon');
    assert.match((await window.dialog('Cordon')).message, /^Cordon node /);
    await window.until(node, /cordoned/, 60_000, 'Nodes');
    await window.menu(node, 'Uncordon', 'Nodes');
    await window.dialog('Uncordon');
    await eventually(async () => assert.equal(await get(`node/${node}`, '{.spec.unschedulable}'), ''));

    const lost = await get('pod/db-0', '{.metadata.uid}');
    await cluster.setNodeReady(node, false);
    await window.until(node, /not ready/i, 60_000, 'Nodes');
    await window.until('db-0', /not ready/i);
    await window.menu('db-0', 'Force Delete Pod');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('force');
    const force = await window.dialog('Force Delete');
    assert.match(force.detail, new RegExp(`Node ${node} is not ready\\. Make sure that it is shut down`));
    assert.match(force.detail, /two pods with the same name may write to one volume/);
    await eventually(async () => assert.notEqual(await get('pod/db-0', '{.metadata.uid}'), lost));
    await cluster.setNodeReady(node, true);
    // The scheduler may wait before it tries again.
    await window.until('db', /2\/2 ready/, 90_000);

    await window.menu('db', 'Delete');
    await dryRun();
    await window.milestone('delete');
    await button('Copy as kubectl').click();
    await eventually(async () =>
      assert.match(
        await window.page.evaluate<string>('navigator.clipboard.readText()'),
        /delete statefulsets\.apps\/db --cascade=foreground/,
      ),
    );
    await window.menu('db', 'Delete');
    await window.dialog('Delete, Keep Claims');
    await window.until(namespace, '2 retained volumes');
    await window.expand('Retained volumes');
    await window.menu('data-db-1', 'Delete');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('delete-claim');
    assert.match((await window.dialog('Delete and Lose Data')).message, /data-db-1/);
    await window.row('data-db-1').waitFor({ state: 'detached' });
    await eventually(async () => assert.equal(await get('pvc', '{.items[*].metadata.name}'), 'data-db-0'));
    await window.noToasts();
  },
);
