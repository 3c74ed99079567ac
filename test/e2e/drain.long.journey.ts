import assert from 'node:assert/strict';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { Pool } from '../cluster/operations/drain/pool.ts';
import { Observer } from '../cluster/operations/prediction/observer.ts';
import { journey } from './journey.ts';

journey(
  'drain',
  'drains and uncordons three nodes in turn, with a reload during the first drain',
  { closesWindow: true },
  async ({ window, cluster, t }) => {
    using observer = new Observer(cluster);
    await using pool = new Pool(cluster, observer, 'rack');
    await pool.start();
    await pool.addSet({
      name: 'ledger',
      members: [0, 1, 2].map((node) => ({ node, isTied: true })),
      isOnePerNode: true,
      isParallel: true,
    });
    await pool.addBudget('ledger', ['ledger'], { maxUnavailable: 1 });
    await pool.addSet({
      name: 'queue',
      members: [{ node: 0 }, { node: 0 }, { node: 1 }],
      isParallel: true,
      isProbedByTest: true,
    });
    for (const ordinal of [0, 1, 2]) await pool.setReady(`queue-${ordinal}`, true);
    const untilHealthy = async () => {
      await pool.until('all pods', () => pool.readyPods('ledger') + pool.readyPods('queue') === 6);
      await pool.untilBudgetsAreCurrent();
    };
    await untilHealthy();
    await pool.open();
    const fewest = pool.countFewest(['ledger', 'queue']);
    const confirm = async (button: string): Promise<string> => {
      await window.page.locator('.monaco-dialog-box').waitFor();
      await window.milestone(button.toLowerCase());
      const { message, detail } = await window.dialog(button);
      t.diagnostic(`${message} | ${detail.replace(/\n+/g, ' | ')}`);
      return `${message} ${detail}`;
    };
    await window.openView('Sets');
    await window.fold('Sets');
    await window.unfold('Nodes');

    await window.menu('rack-1', 'Drain', 'Nodes');
    assert.match(await confirm('Drain'), /^ledger-0 will wait for the node\..* will finish/);
    await pool.until(
      'a successor',
      () => pool.podsOn(0).join() === 'queue-0' && pool.view.named('Pod', 'queue-1')?.spec?.nodeName,
    );
    t.diagnostic(await window.toast(/Draining rack-1 in \S+: Waiting for queue-1: /));
    await window.milestone('progress');
    await window.reload();
    await window.until('rack-1', /cordoned/i, 60_000, 'Nodes');
    assert.deepEqual(pool.podsOn(0), ['queue-0']);
    const probed = new Set<string>();
    pool.view.onPod = ({ metadata: { name, uid }, spec }) => {
      if (
        !name.startsWith('queue-') ||
        !spec?.nodeName ||
        probed.has(uid) ||
        pool.view.named('Pod', name)?.metadata.deletionTimestamp
      )
        return;
      probed.add(uid);
      void pool.setReady(name, true);
    };
    await pool.setReady('queue-1', true);
    await pool.until('queue-1', () => pool.readyPods('queue') === 3);

    for (const [at, node] of pool.nodes.entries()) {
      await window.palette('Drain');
      await window.choose(node);
      assert.match(
        await confirm('Drain'),
        new RegExp(`^ledger-${at} will wait for the node\\..* will finish`),
      );
      t.diagnostic(
        await window.toast(new RegExp(`Node ${node} is drained\\. Waiting for Uncordon: ledger-${at}\\.`)),
      );
      await window.command('notifications.clearAll');
      assert.deepEqual(pool.podsOn(at), []);
      if (at === 0) {
        await window.menu(node, 'Show Details', 'Nodes');
        const page = window.page.frameLocator('iframe.webview').frameLocator('#active-frame').locator('body');
        await untilPasses(async () =>
          assert.match(await page.innerText(), /Drained\s+Yes\.[^]*Kubelet\s+\S/),
        );
        await window.milestone('page');
      }
      await window.menu(node, 'Uncordon', 'Nodes');
      await confirm('Uncordon');
      await untilHealthy();
    }
    assert.deepEqual([...fewest.values()], [2, 2]);
  },
);
