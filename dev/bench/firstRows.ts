import { startCluster } from '../cluster/cluster.ts';
import { statefulSet } from '../../test/e2e/sets.ts';
import { openWindow } from '../../test/e2e/window.ts';
import { median, round } from './statistics.ts';
import type { BenchResult } from './types.ts';

const ROUNDS = 11;
const SETS = 10;
/**
 * How long (ms) VS Code gets to finish its own startup. Built-in extensions still search for tasks after 6 s.
 */
const STARTUP = 10_000;

/** Runs in the window, and resolves to the time from the next click until the first set appears. */
const CLICK_TO_SET = `new Promise((resolve, reject) => {
  setTimeout(() => reject(new Error('No set appeared: ' + document.querySelector('.sidebar').innerText)), 20000);
  addEventListener('mousedown', ({ timeStamp }) => {
    new MutationObserver(() => {
      if (document.querySelector('.sidebar [role=treeitem][aria-label*="set-0"]')) resolve(performance.now() - timeStamp);
    }).observe(document.body, { subtree: true, childList: true });
  }, { capture: true, once: true });
})`;

/** Measures the first click on the Kube Sets icon in new windows. It starts the worker and connects. */
export async function run(): Promise<BenchResult[]> {
  const cluster = await startCluster({ nodes: 4 });
  const [clicks, activations, peers]: [number[], number[], number[]] = [[], [], []];
  try {
    await cluster.apply(...Array.from({ length: SETS }, (_, n) => statefulSet(`set-${n}`, 1)));
    for (let n = 0; n < ROUNDS; n++) {
      const { click, activation } = await openView(cluster.kubeconfig);
      clicks.push(click);
      activations.push(activation);
      const start = performance.now();
      await cluster.must(['get', 'statefulsets,daemonsets', '-A']);
      peers.push(performance.now() - start);
    }
  } finally {
    await cluster.stop();
  }
  const note = (times: number[]): string => `median of ${ROUNDS} windows (${times.map(round).join(', ')})`;
  return [
    {
      name: 'click on the icon to sets',
      unit: 'ms',
      ours: round(median(clicks)),
      peer: round(median(peers)),
      peerName: 'kubectl get',
      ratio: round(median(clicks) / median(peers)),
      note: `${SETS} StatefulSets; ${note(clicks)}`,
    },
    {
      name: 'activation as reported by VS Code',
      unit: 'ms',
      ours: median(activations),
      note: note(activations),
    },
  ];
}

async function openView(kubeconfig: string): Promise<{ click: number; activation: number }> {
  const window = await openWindow({ name: 'firstRows', env: { KUBECONFIG: kubeconfig } });
  const { page } = window;
  try {
    const icon = page.locator('.activitybar').getByRole('tab', { name: 'Kube Sets' });
    await icon.waitFor();
    await page.waitForTimeout(STARTUP);
    const [click] = await Promise.all([page.evaluate<number>(CLICK_TO_SET), icon.click()]);
    // The list renders only visible rows, and fast extensions come last.
    await page.setViewportSize({ width: 1280, height: 3000 });
    await window.palette('Developer: Show Running Extensions');
    const row = page.locator('.runtime-extensions-editor .monaco-list-row', { hasText: 'Kube Sets' });
    return { click, activation: Number(/\d+/.exec(await row.locator('.activation-time').innerText())?.[0]) };
  } finally {
    await window.close();
  }
}
