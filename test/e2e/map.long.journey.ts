import assert from 'node:assert/strict';
import type { FrameLocator } from 'playwright-core';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { nodeObject } from '../../dev/cluster/nodes.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { daemonSet, statefulSet } from './sets.ts';
import { journey } from './journey.ts';

const namespace = 'map';

const ZONES = ['west-a', 'west-b', 'west-c'];
const nodes = ZONES.flatMap((zone, i) => [1, 2, 3, 4].map((n) => ({ zone, name: `worker-${i * 4 + n}` })));

async function table(map: FrameLocator): Promise<string[]> {
  const rows = await map.locator('tbody tr').all();
  return Promise.all(rows.map(async (row) => (await row.locator('td').allTextContents()).join(' | ')));
}

journey(
  namespace,
  'maps and timelines show the outage of a zone',
  { ownCluster: () => startCluster({ nodes: 0 }) },
  async ({ window, cluster }) => {
    await cluster.apply(
      ...nodes.map(({ zone, name }) => nodeObject(name, { labels: { 'topology.kubernetes.io/zone': zone } })),
    );
    const create = async (...objects: readonly object[]): Promise<void> => {
      const input = objects.map((object) => JSON.stringify(object)).join('\n---\n');
      await cluster.must(['-n', namespace, 'create', '-f', '-'], { input });
    };
    await create(daemonSet('agent'), statefulSet('web', 4));
    await window.openView('Kube Sets');
    await window.until('agent', /12\/12 ready/);
    await window.until('web', /4\/4 ready/);

    const map = window.webview;
    await window.command('kubesets.showMap');
    await map.getByRole('button', { name: 'Show as Table' }).waitFor();
    await map.getByRole('button', { name: 'Ready 12' }).waitFor();
    for (const { zone, name } of nodes) if (zone === 'west-b') await cluster.setNodeReady(name, false);
    await map.getByRole('button', { name: 'Node not ready 4' }).waitFor();
    await window.until('agent', /^(?=.*8\/12 ready).*Node is not ready/);
    // The scheduler spreads the pods over all zones.
    await window.until('web', /^(?=.*[23]\/4 ready).*Node worker-[5-8] is not ready/);
    await window.page
      .locator('.activitybar')
      .getByRole('tab', { name: 'Kube Sets' })
      .locator('.badge-content', { hasText: /^2$/ })
      .waitFor();
    await window.milestoneInThemes('zone');
    await map.getByRole('button', { name: 'Show as Table' }).click();
    await map.getByRole('button', { name: 'Node not ready 4' }).click();
    await untilPasses(async () => {
      const rows = await table(map);
      assert.equal(rows.length, 4);
      assert.match(
        rows[0] ?? '',
        /^worker-5 \| west-b \| Node not ready \| \d.+ \| container runtime network not ready/,
      );
    });
    await window.milestone('table');

    await map.getByRole('button', { name: 'worker-5' }).click();
    await map.getByRole('heading', { name: 'worker-5' }).waitFor();
    await window.milestone('node');

    await window.menu('web', 'Show Details');
    await map
      .getByRole('listitem', { name: /^Not ready for .* worker-[5-8]$/ })
      .first()
      .waitFor();
    await window.milestoneInThemes('timeline');
    await window.noToasts();
  },
);
