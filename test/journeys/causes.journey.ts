import assert from 'node:assert/strict';
import type { Cluster } from '../../dev/cluster/cluster.ts';
import { eventually } from './driver.ts';
import { statefulSet } from './sets.ts';
import { journey } from './journey.ts';
import type { JourneyWindow } from './window.ts';

const namespace = 'causes';

journey(
  namespace,
  'shows causes, problems and details, and notices that the kubeconfig has changed',
  { settings: { 'kubesets.protectedContexts': ['production'] } },
  async ({ window, cluster, kubeconfig }) => {
    const create = (...objects: readonly object[]): Promise<string> =>
      cluster.must(['-n', namespace, 'create', '-f', '-'], {
        input: objects.map((object) => JSON.stringify(object)).join('\n---\n'),
      });
    await create(statefulSet('web', 2), broken('cart', { priorityClassName: 'high' }), greedy('search'));

    await window.openView('Kube Sets');
    await window.until('cart', /^0\/1 · PriorityClass "high" not found/);
    await window.until('search', /^0\/1 · Insufficient cpu on worker-1/);
    await window.until('web', '2/2 ready');
    for (const set of ['web', 'cart', 'search']) await window.expand(set);
    await window.until('cart-0', /^PriorityClass "high" not found/);
    await window.row('web-1').waitFor();
    await window.milestone('causes');

    const twistie = window.row(namespace).locator('.monaco-tl-twistie');
    await twistie.click();
    await window.row('web').waitFor({ state: 'detached' });
    await cluster.must(['-n', namespace, 'scale', 'statefulset/web', '--replicas=3']);
    await cluster.must(['-n', namespace, 'rollout', 'status', 'statefulset/web', '--timeout=60s']);
    await twistie.click();
    await window.until('web', '3/3 ready');
    // If a collapsed row has changed, VS Code also collapses the rows below it.
    await window.expand('web');
    await window.until('web-2', 'Ready');
    await cluster.must(['-n', namespace, 'scale', 'statefulset/web', '--replicas=4']);
    await window.until('web-3', 'Ready');
    await window.milestone('opened-again');

    await showProblems(window, cluster);
    await showDetails(window, cluster);
    await switchContext(window, cluster, kubeconfig);
    await window.until('web', '5/5 ready');
  },
);

async function showProblems(window: JourneyWindow, cluster: Cluster): Promise<void> {
  const badge = window.page
    .locator('.activitybar')
    .getByRole('tab', { name: 'Kube Sets' })
    .locator('.badge-content');
  await window.palette('Show Only Problems');
  await window.row('web').waitFor({ state: 'detached' });
  await window.row('cart').waitFor();
  await badge.filter({ hasText: /^2$/ }).waitFor();
  await eventually(async () => assert.equal(await window.message(), 'Showing only problems.'));
  await window.milestone('only-problems');
  await window.palette('Show All');
  await window.openView('Explorer');
  await cluster.must(['-n', namespace, 'delete', 'statefulset/cart']);
  await badge.filter({ hasText: /^1$/ }).waitFor();
  await window.openView('Kube Sets');
  await window.row('search').waitFor();
  await window.row('cart').waitFor({ state: 'detached' });
}

async function showDetails(window: JourneyWindow, cluster: Cluster): Promise<void> {
  const shown = (hasText: RegExp): Promise<void> =>
    window.page.locator('.editor-group-container .view-line', { hasText }).first().waitFor();
  await window.menu('search', 'Show Details');
  await window.webview.locator('.evidence', { hasText: /Insufficient cpu.*(scheduling|pod)\.$/ }).waitFor();
  await cluster.must(['-n', namespace, 'scale', 'statefulset/web', '--replicas=5']);
  await window.until('web', /^5\/5/);
  await window.menu('web', 'Show YAML');
  await shown(/kind:\sStatefulSet/);
  const yaml = await eventually(async () => {
    const text = await window.editorText();
    assert.match(text, /replicas: 5/);
    return text;
  });
  assert.doesNotMatch(yaml, /managedFields/);
}

async function switchContext(window: JourneyWindow, cluster: Cluster, kubeconfig: string): Promise<void> {
  const item = window.page.locator('.statusbar-item[id$="kubesets.context"]');
  await cluster.must(['config', '--kubeconfig', kubeconfig, 'rename-context', 'kube-sets', 'production']);
  await item.filter({ hasText: /kube-sets.*\(kubeconfig changed\)/ }).click();
  await item.filter({ hasText: /production.*\(protected\)/ }).waitFor();
  assert.match((await item.getAttribute('class')) ?? '', /warning-kind/);
}

function broken(name: string, pod: object, container: object = {}): object {
  const set = statefulSet(name, 1) as {
    spec: { template: { spec: { containers: object[] } } };
  };
  const { template } = set.spec;
  const [main] = template.spec.containers;
  template.spec = { ...template.spec, ...pod, containers: [{ ...main, ...container }] };
  return set;
}

function greedy(name: string): object {
  return broken(name, {}, { resources: { requests: { cpu: '100' } } });
}
