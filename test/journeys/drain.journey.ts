import assert from 'node:assert/strict';
import { statefulSet } from '../agreement/operations/deleteSupport.ts';
import { sharedCluster, testNamespace } from '../../dev/cluster/cluster.ts';
import { eventually } from './driver.ts';
import { journey } from './window.ts';

const cluster = await sharedCluster();

journey(
  'previews a drain, cordons a node, force deletes a pod from a lost node, and deletes a StatefulSet',
  import.meta.filename,
  { env: { KUBECONFIG: cluster.kubeconfig } },
  async (window) => {
    await using namespace = await testNamespace(cluster, 'drain');
    const get = (what: string, path: string): Promise<string> =>
      cluster.must(['-n', namespace.name, 'get', what, '-o', `jsonpath=${path}`]);
    const button = (name: string) =>
      window.page.locator('.monaco-dialog-box').getByRole('button', { name, exact: true });
    const dryRun = async (choice?: string): Promise<void> => {
      await button('Dry Run').click();
      if (choice !== undefined) await window.choose(choice);
      const accepted = `the API server accepts ${choice === undefined ? 'this change' : `"${choice}"`}`;
      await window.page.locator('.dialog-message-detail', { hasText: accepted }).waitFor();
    };
    await cluster.apply(statefulSet('db', { namespace: namespace.name, replicas: 2 }), {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name: 'db', namespace: namespace.name },
      spec: { minAvailable: 2, selector: { matchLabels: { app: 'db' } } },
    });
    await window.openView('Kube Sets');
    await window.expand(namespace.name);
    await window.until('db', /2\/2 ready/);
    await window.expand('db');
    await window.until('db-0', 'Ready');
    const node = await get('pod/db-0', '{.spec.nodeName}');

    await window.unfold('Nodes');
    await window.scrollTo(node, 'Nodes');
    await window.menu(node, 'Preview Drain', 'Nodes');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.screenshot('preview-drain');
    const drain = await window.dialog('Cancel');
    assert.equal(drain.message, `Drain preview for node ${node}`);
    assert.match(drain.detail, new RegExp(`${namespace.name}/db-0: .*disruption budget db`));

    await window.menu(node, 'Cordon', 'Nodes');
    await dryRun();
    await window.screenshot('cordon');
    assert.match((await window.dialog('Cordon')).message, /^Cordon node /);
    await window.until(node, /cordoned/, 30_000, 'Nodes');
    await window.menu(node, 'Uncordon', 'Nodes');
    await window.dialog('Uncordon');
    await eventually(async () => assert.equal(await get(`node/${node}`, '{.spec.unschedulable}'), ''));

    const lost = await get('pod/db-0', '{.metadata.uid}');
    await cluster.setNodeReady(node, false);
    await window.until(node, /not ready/i, 30_000, 'Nodes');
    await window.menu('db-0', 'Force Delete Pod');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.screenshot('force');
    const force = await window.dialog('Force Delete');
    assert.match(force.detail, new RegExp(`Node ${node} is not ready\\. Make sure that it is shut down`));
    assert.match(force.detail, /Kubernetes never runs two pods named db-0/);
    await eventually(async () => assert.notEqual(await get('pod/db-0', '{.metadata.uid}'), lost));
    await cluster.setNodeReady(node, true);
    // The scheduler may wait before it tries again.
    await window.until('db', /2\/2 ready/, 90_000);

    await window.menu('db', 'Delete');
    await dryRun('Delete, Keep Claims');
    await window.screenshot('delete');
    await button('Copy as kubectl').click();
    await window.choose('Delete, Keep Claims');
    await eventually(async () =>
      assert.match(
        await window.page.evaluate<string>('navigator.clipboard.readText()'),
        /delete statefulsets\.apps\/db --cascade=foreground/,
      ),
    );
    await window.menu('db', 'Delete');
    await window.dialog('Delete, Keep Claims');
    await window.until(namespace.name, '2 retained volumes');
    await window.expand('Retained volumes');
    await window.menu('data-db-1', 'Delete');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.screenshot('delete-claim');
    assert.match((await window.dialog('Delete with Claims and Data')).message, /data-db-1/);
    await window.row('data-db-1').waitFor({ state: 'detached' });
    assert.equal(await get('pvc', '{.items[*].metadata.name}'), 'data-db-0');
    await eventually(async () => assert.deepEqual(await window.toasts(), []));
  },
);
