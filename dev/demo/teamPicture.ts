import { openWindow } from '../../test/e2e/window.ts';
import { startCluster } from '../cluster/cluster.ts';
import { addTeam, breakTeam } from './teamCluster.ts';

/** Takes the README's picture of a team's cluster: its problems, next to the page of a workload. */
export async function takeTeamPicture(path: string): Promise<void> {
  await using cluster = await startCluster({ nodes: 0 });
  await addTeam(cluster);
  const window = await openWindow({
    name: 'team-picture',
    env: { KUBECONFIG: cluster.kubeconfig },
    settings: { 'workbench.colorTheme': 'Default Dark Modern' },
  });
  try {
    await window.openView('Kube Sets');
    await breakTeam(cluster);
    await window.actionRow('Show 3 problems').click();
    await window.until('rabbitmq', /Insufficient cpu/);
    await window.expand('prometheus…prometheus');
    await window.row('rabbitmq').locator('.label-name').click();
    await window.webview.getByRole('button', { name: 'Roll Back' }).waitFor();
    await window.webview.getByText('FailedScheduling').first().waitFor();
    await window.page.mouse.move(0, 0);
    await window.idle();
    await window.page.screenshot({ path });
  } finally {
    await window.close();
  }
}
