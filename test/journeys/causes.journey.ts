import assert from 'node:assert/strict';
import { copyFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { sharedCluster, testNamespace } from '../../dev/cluster/cluster.ts';
import { eventually } from './driver.ts';
import { statefulSet } from './sets.ts';
import { journey, type JourneyWindow } from './window.ts';

const cluster = await sharedCluster();
const folder = await mkdtemp(join(tmpdir(), 'kube-sets-causes-'));
const kubeconfig = join(folder, 'config');
await copyFile(cluster.kubeconfig, kubeconfig);
after(async () => {
  await rm(folder, { recursive: true });
  await cluster.stop();
});

/** A number of pods that is too large for the first page of a list response. */
const MANY = 510;

journey(
  'shows causes, problems and details, and loads a long list after the kubeconfig has changed',
  import.meta.filename,
  { env: { KUBECONFIG: kubeconfig }, settings: { 'kubesets.protectedContexts': ['production'] } },
  async (window, t) => {
    const namespace = await testNamespace(cluster, 'causes');
    t.after(() => namespace.remove());
    const create = (...objects: readonly object[]): Promise<string> =>
      cluster.must(['-n', namespace.name, 'create', '-f', '-'], {
        input: objects.map((object) => JSON.stringify(object)).join('\n---\n'),
      });
    await create(statefulSet('web', 2), broken('cart', { priorityClassName: 'high' }), greedy('search'));

    await window.openView('Kube Sets');
    await window.until('cart', 'PriorityClass "high" not found · 0/1 ready');
    await window.until('search', /^Insufficient cpu on \d+ of \d+ nodes · 0\/1 ready/);
    await window.until('web', '2/2 ready');
    for (const set of ['web', 'cart', 'search']) await window.expand(set);
    await window.until('cart-0', /^PriorityClass "high" not found/);
    await window.row('web-1').waitFor();
    await window.screenshot('causes');

    const twistie = window.row(namespace.name).locator('.monaco-tl-twistie');
    await twistie.click();
    await window.row('web').waitFor({ state: 'detached' });
    await cluster.must(['-n', namespace.name, 'scale', 'statefulset/web', '--replicas=3']);
    await cluster.must(['-n', namespace.name, 'rollout', 'status', 'statefulset/web', '--timeout=60s']);
    await twistie.click();
    await window.until('web', '3/3 ready');
    // If a collapsed row has changed, VS Code also collapses the rows below it.
    await expandUntilReady(window, 'web-2');
    await cluster.must(['-n', namespace.name, 'scale', 'statefulset/web', '--replicas=4']);
    await window.until('web-3', 'Ready');
    await window.screenshot('opened-again');

    await showProblems(window, namespace.name);
    await showDetails(window, namespace.name);

    // No scheduler handles these pods, so they are cheap. They are listed before the pods of web.
    const bulk = broken('bulk', { schedulerName: 'none' }) as { spec: object };
    await create({ ...bulk, spec: { ...bulk.spec, replicas: MANY, podManagementPolicy: 'Parallel' } });
    await eventually(async () => {
      const created = await cluster.must([
        '-n',
        namespace.name,
        'get',
        'sts/bulk',
        '-o=jsonpath={.status.replicas}',
      ]);
      assert.equal(Number(created), MANY);
    }, 120_000);
    await switchContext(window);
    await window.until('bulk', `0/${MANY} ready`);
    await expandUntilReady(window, 'web-0');
    await window.expand('bulk');
    await window.until('Pending', `${MANY} pods`);
    await window.screenshot('long-list');
    await cluster.must(['-n', namespace.name, 'delete', 'sts/bulk']);
  },
);

/** Retries, because VS Code shows no children if a row is expanded while its parent is being updated. */
async function expandUntilReady(window: JourneyWindow, pod: string): Promise<void> {
  await eventually(async () => {
    await window.expand('web');
    await window.until(pod, 'Ready', 15_000).catch(async (error: unknown) => {
      await window.row('web').locator('.monaco-tl-twistie').click();
      throw error;
    });
  });
}

async function showProblems(window: JourneyWindow, namespace: string): Promise<void> {
  const badge = window.page
    .locator('.activitybar')
    .getByRole('tab', { name: 'Kube Sets' })
    .locator('.badge-content');
  await window.palette('Show Only Problems');
  await window.row('web').waitFor({ state: 'detached' });
  await window.row('cart').waitFor();
  await badge.filter({ hasText: /^2$/ }).waitFor();
  await eventually(async () => assert.equal(await window.message(), 'Showing only problems.'));
  await window.screenshot('only-problems');
  await window.palette('Show All');
  await window.openView('Explorer');
  await cluster.must(['-n', namespace, 'delete', 'statefulset/cart']);
  await badge.filter({ hasText: /^1$/ }).waitFor();
  await window.openView('Kube Sets');
  await window.row('search').waitFor();
  await window.row('cart').waitFor({ state: 'detached' });
}

async function showDetails(window: JourneyWindow, namespace: string): Promise<void> {
  const shown = (hasText: RegExp): Promise<void> =>
    window.page.locator('.editor-group-container .view-line', { hasText }).first().waitFor();
  // Long causes wrap, so their end is on a line of its own.
  await window.menu('search', 'Show Details');
  await shown(/^(?!.*Insufficient).*(scheduling|pod)\.$/);
  assert.doesNotMatch(await window.editorText(), /^ +0\/1 ready$/m);
  await window.menu('web', 'Show Details');
  await shown(/4\/4\sready/);
  await shown(/Context\skube-sets/);
  await cluster.must(['-n', namespace, 'scale', 'statefulset/web', '--replicas=5']);
  await shown(/5\/5\sready/);
  await window.screenshot('details');
  await window.menu('web', 'Show YAML');
  await shown(/kind:\sStatefulSet/);
  const yaml = await eventually(async () => {
    const text = await window.editorText();
    assert.match(text, /replicas: 5/);
    return text;
  });
  assert.doesNotMatch(yaml, /managedFields/);
}

async function switchContext(window: JourneyWindow): Promise<void> {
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
