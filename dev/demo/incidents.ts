import { join } from 'node:path';
import { openWindow } from '../../test/e2e/window.ts';
import { endChildren, runNode } from '../lib/child.ts';
import { atEnd, end, endOnSignals } from '../lib/endings.ts';
import { root } from '../lib/paths.ts';
import { startCluster } from '../cluster/cluster.ts';
import { startMetricsServer } from '../cluster/metricsServer.ts';
import { createIncidents } from './incidentCluster.ts';

// Takes pictures of five incidents in three themes: `node dev/demo/incidents.ts`. Saves them in test/artifacts/incidents, and
// those for the README in docs/images.

const INCIDENTS = [
  ['failed-node', 'node-exporter', /worker-7 is not ready/],
  ['bad-image', 'kafka', /Image not found/],
  ['crash-loop', 'ledger', /recovery aborted/],
  ['storage-class', 'elastic', /fast-ssd/],
  ['full-volume', 'prometheus', /96%/],
] as const;

if ((await runNode([join(root, 'scripts/build.ts')], { cwd: root })) !== 0)
  throw new Error('The build failed.');
endOnSignals(endChildren);
const cluster = await startCluster({ nodes: 0 });
atEnd(() => cluster.stop());
const { kubeconfig } = await createIncidents(cluster);
const metrics = await startMetricsServer(cluster, console.error);
atEnd(async () => await metrics[Symbol.asyncDispose]());
const window = await openWindow({ name: 'incidents', env: { KUBECONFIG: kubeconfig } });
atEnd(window.close);
await window.openView('Kube Sets');
await window.fold('Nodes');
await window.row('kafka').click();
await window.webview.getByRole('columnheader', { name: 'CPU' }).waitFor({ timeout: 180_000 });
for (const theme of ['Dark Modern', 'Light Modern', 'Dark High Contrast'] as const) {
  await window.theme(theme);
  for (const [name, set, cause] of INCIDENTS) {
    await show(set, cause, name === 'crash-loop' ? 'ledger-1' : undefined);
    console.error(await window.screenshot(`${name}-${theme.toLowerCase().replaceAll(' ', '-')}`));
  }
}

const image = (name: string) => ({ path: join(root, 'docs/images', `${name}.png`) });
await window.theme('Dark Modern');
await show('kafka', /Image not found/);
await window.page.screenshot(image('page'));
await window.page.setViewportSize({ width: 1000, height: 800 });
await show('elastic', /fast-ssd/);
await window.webview.locator('.problem').screenshot(image('causes'));
await window.palette('Show Map');
await window.webview.locator('section:has(.tiles)').screenshot(image('nodes'));
await end(0);

async function show(set: string, cause: RegExp, pod?: string): Promise<void> {
  await window.row(set).locator('.label-name').click();
  await window.webview.locator('.problem strong', { hasText: cause }).waitFor();
  if (pod) await window.webview.getByRole('button', { name: pod, exact: true }).click();
  await window.page.mouse.move(1000, 20);
  await window.page.waitForTimeout(1_500);
}
