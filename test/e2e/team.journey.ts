import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { dump, load } from 'js-yaml';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { addTeam, alertmanager, breakTeam, statefulSet } from '../../dev/demo/teamCluster.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { type Journey, journey } from './journey.ts';
import type { JourneyWindow } from './window.ts';

// Judges the sidebar by the characters that fit into it at 1280 × 800, not by the texts of its rows.

const search = 'Type the name of a StatefulSet, DaemonSet or pod';

/** Waits until each pattern matches a row in sight, and asserts that no two siblings look alike. */
async function assertInSight(window: JourneyWindow, view: string, ...patterns: readonly RegExp[]) {
  await untilPasses(async () => {
    const rows = await window.rowsInSight(view);
    const texts = rows.map(({ label, description }) => `${label} ${description}`);
    for (const pattern of patterns) assert.match(texts.join('\n'), pattern);
    const parents: string[] = [];
    const paths = rows.map(({ level, label }) => {
      parents.splice(level - 1, Infinity, label);
      return parents.join(' › ');
    });
    assert.deepEqual(paths, [...new Set(paths)]);
  });
}

async function collapseAll(window: JourneyWindow, view: string): Promise<void> {
  await window.idle();
  await window.view(view).hover();
  await window.view(view).getByRole('button', { name: 'Collapse All' }).click();
}

async function findProblems({ window, cluster }: Journey): Promise<void> {
  await assertInSight(window, 'Sets', /^Show 1 problem /);
  const labelsBefore = await window.labels();
  await breakTeam(cluster);
  await assertInSight(window, 'Sets', /^Show 3 problems /);
  assert.deepEqual(await window.labels(), labelsBefore, 'no row has moved');
  assert.equal(await window.headline(), '3 problems · kube-sets');
  await window.milestoneInThemes('first-screen');

  await collapseAll(window, 'Sets');
  await assertInSight(window, 'Sets', /^monitoring 1 warning/m, /^search 1 error/m);
  await window.actionRow('Show 3 problems').click();
  await assertInSight(window, 'Sets', /^opensearch-cluster-data /m, /^prometheus…/m, /^rabbitmq Insuff/m);
  await window.milestoneInThemes('problems');
  await window.actionRow('Show all 27 workloads').click();
  await assertInSight(window, 'Sets', /^Show 3 problems /);
}

async function tellRowsApart({ window, cluster }: Journey): Promise<void> {
  await window.unfold('Nodes');
  await assertInSight(window, 'Nodes', /^aks-userpool…000000 \d+ /m, /^aks-system…000000 \d+ /m);
  await collapseAll(window, 'Sets');
  await window.expand('logging');
  await window.expand('fluent-bit');
  await assertInSight(window, 'Sets', /000001 Ready/);
  await window.milestoneInThemes('nodes');
  await window.fold('Sets');
  await assertInSight(
    window,
    'Nodes',
    /^ip-10-42-0-11… \d+ /m,
    /^gke…default…h2lx \d+ /m,
    /^gke…highmem…k7pz \d+ /m,
  );
  await window.expand('aks-userpool…000000');
  // After the longest label, the state fits only if the random suffix has no wide letters.
  await assertInSight(window, 'Nodes', /^kube-prometheus…\w{5} /m, /^kube-proxy-\w{5} Ready/m);
  await window.milestone('pods-of-a-node');
  await window.unfold('Sets');

  await collapseAll(window, 'Sets');
  await window.expand('monitoring');
  await window.expand('…stack-alertmanager');
  await assertInSight(window, 'Sets', ...[0, 1, 2].map((n) => new RegExp(`^alertmanager…${n} Ready`, 'm')));
  const name = await window.row('alertmanager…1').getAttribute('aria-label');
  assert.match(name ?? '', new RegExp(`^Pod ${alertmanager}-1, Ready`));

  await cluster.must(['-n', 'monitoring', 'scale', `statefulset/${alertmanager}`, '--replicas=2']);
  await window.expand('Retained volumes');
  await assertInSight(window, 'Sets', /^…alertmanager…2 Bound/m);
}

async function useKeyboard({ window }: Journey): Promise<void> {
  const { page } = window;
  const expectDialog = async (title: string): Promise<void> => {
    await page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('dialog');
    assert.match((await window.dialog('Cancel')).message, new RegExp(`(?:^|\\. )${title} in `));
  };
  await window.palette('Port Forward');
  await page.getByPlaceholder(search).fill(`${alertmanager}-1`);
  await window.choices
    .first()
    .filter({ hasText: `${alertmanager}-1` })
    .waitFor();
  await window.milestone('search');
  await window.accept();
  await assertInSight(window, 'Forwards', /^\d+ → alertmanager…1 /m);
  await window.milestoneInThemes('forward');
  await window.palette('Copy Connection String');
  await window.choose(`${alertmanager}-1`);
  await window.toast(/No connection string is available .* Use Copy Address instead/);
  await window.command('notifications.clearAll');

  await window.palette('Delete Pod');
  await page.getByPlaceholder(search).waitFor();
  await window.type('checkout-postgresql-read-1');
  await expectDialog('Delete pod checkout-postgresql-read-1');

  // The arrow keys move the focus, but not the selection.
  await window.row('alertmanager…0').locator('.label-name').click();
  await window.webview.getByRole('heading', { name: alertmanager }).first().waitFor();
  await window.milestoneInThemes('page');
  const tree = window.view('Sets').getByRole('tree');
  await tree.press('ArrowDown');
  await window.idle();
  await window.palette('Delete Pod');
  await page.getByPlaceholder(search).waitFor();
  await window.accept();
  await expectDialog(`Delete pod ${alertmanager}-1`);
  await tree.press('Shift+R');
  await expectDialog(`Restart ${alertmanager}`);
}

async function setShortening(window: JourneyWindow, isOn: boolean): Promise<void> {
  await window.bridge.run(
    ({ workspace }, value) => workspace.getConfiguration().update('kubesets.shortenNames', value, true),
    isOn,
  );
}

async function forwardTo(window: JourneyWindow, pod: string): Promise<void> {
  await window.palette('Port Forward');
  await window.page.getByPlaceholder(search).fill(pod);
  await window.choices.first().filter({ hasText: pod }).waitFor();
  await window.accept();
  await window.view('Forwards').locator(`.monaco-list-row.selected[aria-label*="${pod}"]`).waitFor();
  await window.idle();
}

async function tellProdFromStaging({ window }: Journey): Promise<void> {
  const [prod, staging] = [/^\d+ → orders-prod…0 /m, /^\d+ → orders-staging…0 /m];
  await forwardTo(window, 'orders-prod-postgresql-primary-0');
  await assertInSight(window, 'Forwards', prod);
  await forwardTo(window, 'orders-staging-postgresql-primary-0');
  await assertInSight(window, 'Forwards', prod, staging);
  await window.milestone('prod-and-staging-forwards');

  await window.fold('Sets');
  await window.fold('Forwards');
  await collapseAll(window, 'Nodes');
  await window.view('Nodes').getByRole('tree').press('End');
  // Both nodes together may have more pods than fit.
  const showPodsIn = async (site: string, label: RegExp): Promise<void> => {
    await window.expand(`k8s-worker-01.${site}…`);
    await window.idle();
    await window.view('Nodes').getByRole('tree').press('End');
    await assertInSight(window, 'Nodes', label);
  };
  await showPodsIn('ams3', /^orders-staging…primary-0 /m);
  await showPodsIn('fra1', /^orders-prod…primary-0 Ready/m);
  await window.milestone('prod-and-staging-nodes');
  await setShortening(window, false);
  await window.row('orders-prod-postgresql-primary-0', 'Nodes').waitFor();
  await setShortening(window, true);
  await window.unfold('Sets');
}

async function selectContext(window: JourneyWindow, name: string): Promise<void> {
  await window.palette('Select Context');
  await window.choose(name);
  await untilPasses(async () => assert.match(await window.headline(), new RegExp(`problems · ${name}$`)));
}

async function tellForwardsApart({ window, cluster, kubeconfig }: Journey): Promise<void> {
  const view = 'Forwards';
  const mongodb = {
    containers: [{ name: 'main', image: 'example.test/db:1', ports: [{ containerPort: 27_017 }] }],
  };
  await cluster.must(['create', 'namespace', 'orders-production']);
  await cluster.apply(statefulSet('orders-production', 'mongodb', 1, 'standard', mongodb));
  const config = load(await readFile(kubeconfig, 'utf8')) as { contexts: object[] };
  config.contexts.push({ ...config.contexts[0], name: 'shop-eu' });
  await writeFile(kubeconfig, dump(config));
  await window.command('kubesets.refresh');
  await window.fold('Nodes');
  await collapseAll(window, 'Sets');
  await window.expand('orders-production');
  await window.until('mongodb', /1\/1 ready/);
  await selectContext(window, 'shop-eu');
  await forwardTo(window, 'mongodb-0');
  await selectContext(window, 'kube-sets');

  // A new forward opens its group.
  await window.idle();
  await window.row('checkout', view).locator('.monaco-tl-twistie').click();
  await assertInSight(window, view, /^checkout \nmonitoring/);
  await collapseAll(window, 'Sets');
  await window.expand('checkout');
  await window.menu('checkout-postgresql-read', 'Port Forward All');
  const selected = window.view(view).locator('.monaco-list-row.selected');
  const all = await selected.filter({ hasText: 'read' }).locator('.label-name').innerText();
  await window.idle();
  await window.expand(all);
  await window.fold('Sets');
  await forwardTo(window, 'mongodb-0');
  const assertRows = (expected: readonly string[]) =>
    untilPasses(async () => {
      const texts = (await window.rowsInSight(view)).map(({ level, label, description }) =>
        level === 1
          ? `${label} ${description}`.trim()
          : label.replace(/^\d+[–,].*/, 'ports').replace(/^\d+/, 'port'),
      );
      assert.deepEqual(texts, expected);
    });
  const checkout = [
    'checkout',
    'ports',
    'port → checkout…read-0',
    'port → checkout…read-1',
    'port → orders-prod…0',
    'port → orders-staging…0',
  ];
  const orders = ['orders-production', 'port → mongodb-0', 'orders-production shop-eu', 'port → mongodb-0'];
  await assertRows([...checkout, 'monitoring', 'port → alertmanager…1', ...orders]);
  await window.milestoneInThemes('forwards');

  // A range of forwards includes the rows of their groups.
  const rows = window.view(view).locator('.label-name');
  await rows.filter({ hasText: 'orders-staging' }).click();
  await rows.filter({ hasText: 'alertmanager' }).click({ modifiers: ['Shift'] });
  await window.menu('monitoring', 'Stop Port Forward', view);
  await assertRows([...checkout.slice(0, -1), ...orders]);
  await window.menu('checkout', 'Stop Port Forward', view);
  await assertRows(orders);
  await window.unfold('Sets');
  await window.fold(view);
}

async function findProblemAmongMany({ window, cluster }: Journey): Promise<void> {
  const names = Array.from({ length: 55 }, (_, i) => `tenant-${i}`);
  const namespaces = names.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  const idleSets = names.flatMap((name) => ['a', 'b', 'c', 'd', 'e'].map((set) => statefulSet(name, set, 0)));
  await cluster.apply(...namespaces, ...idleSets, statefulSet('tenant-54', 'last', 1, 'missing'));
  // Beside the other views, this one may have scrolled away from its first row.
  await window.fold('Nodes');
  await window.view('Sets').getByRole('tree').press('Home');
  await window.actionRow('Show 4 problems').click();
  await assertInSight(window, 'Sets', /^Show all 304 workloads/, /^last Storage class/m);
  await window.actionRow('Show all 304 workloads').click();
}

journey(
  'team',
  "shows the problems of a team's cluster first, tells its rows apart, and finds its pods by name",
  { ownCluster: () => startCluster({ nodes: 0 }), closesWindow: true },
  async (context) => {
    await addTeam(context.cluster);
    await context.window.openView('Kube Sets');
    await findProblems(context);
    await tellRowsApart(context);
    await useKeyboard(context);
    await tellProdFromStaging(context);
    await tellForwardsApart(context);
    await findProblemAmongMany(context);
  },
);
