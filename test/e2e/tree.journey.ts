import assert from 'node:assert/strict';
import type { Worker } from 'node:worker_threads';
import { dump } from 'js-yaml';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { journey, type Journey } from './journey.ts';
import { statefulSet } from './sets.ts';
import type { JourneyWindow } from './window.ts';

const namespace = 'tree';

const manifest = (name: string, inNamespace: string): string =>
  dump({ ...statefulSet(name, 1), metadata: { name, namespace: inNamespace } });

journey(
  namespace,
  'the tree follows the cluster, and keeps what the user does while it reloads',
  { files: { 'sets.yaml': `${manifest('blog', namespace)}---\n${manifest('db', 'default')}` } },
  async (context) => {
    const { window, cluster } = context;
    const names = ['cache', 'cart', 'queue', 'web'];
    await cluster.create(namespace, ...names.map((name) => statefulSet(name, 1)));
    await cluster.create('default', statefulSet('other', 1));
    await window.openView('Kube Sets');
    await window.until(namespace, /^4 workloads$/);
    for (const name of [...names, 'other']) await window.until(name, '1/1 ready');
    await window.expand('cache');
    await window.until('cache-0', 'Ready');

    // The same pod is one click away in the Nodes view.
    await window.unfold('Nodes');
    const pod = await cluster.get<{ spec: { nodeName: string } }>('pod', 'cache-0', namespace);
    const node = pod?.spec.nodeName ?? '';
    await window.until(node, /^\d pods?\b/, 60_000, 'Nodes');
    await window.expand(node);
    await window.until('cache-0', 'Ready', 60_000, 'Nodes');
    await window.milestone('nodes');
    await window.collapse(node);
    // The following steps need room for many sets.
    await window.fold('Nodes');

    await toggleDuringReloads(context);
    await runCommandsDuringReloads(context);
    await actDuringConstantChanges(context);
    await revealWhileExpanding(context);
    await changeWhileCollapsed(context);
    await showProblems(context);
  },
);

async function uidOf({ cluster }: Journey, set: string): Promise<string> {
  const live = await cluster.get<{ metadata: { uid: string } }>('sts', set, namespace);
  return live?.metadata.uid ?? assert.fail(set);
}

async function collapseNamespace(window: JourneyWindow): Promise<void> {
  await window.idle();
  await window.row(namespace).locator('.monaco-tl-twistie').click();
  await window.row('web').waitFor({ state: 'detached' });
}

async function isExpanded(window: JourneyWindow, label: string): Promise<boolean> {
  return (await window.row(label).getAttribute('aria-expanded')) === 'true';
}

/** Cancels the dialog, and returns its question. */
async function question(window: JourneyWindow): Promise<string> {
  return (await window.dialog('Cancel')).message;
}

interface Gate {
  readonly held: (() => void)[];
  readonly open: () => void;
}

/**
 * Holds back requests for the children of rows whose key contains `key`, like a worker that is busy with a
 * large cluster. Runs `act` once `cause` has led to such a request. Then waits until the rows are loaded.
 */
async function whileLoading(
  window: JourneyWindow,
  key: string,
  cause: () => Promise<unknown>,
  act: () => Promise<void>,
): Promise<void> {
  await window.idle();
  await window.bridge.run((_, part) => {
    const { prototype } = process.getBuiltinModule('node:worker_threads').Worker;
    const post = Reflect.get(prototype, 'postMessage');
    const held: Gate['held'] = [];
    prototype.postMessage = function (this: Worker, message: { method?: string; params?: unknown }) {
      const send = (): void => post.call(this, message);
      if (message.method === 'children' && JSON.stringify(message.params).includes(part)) held.push(send);
      else send();
    };
    const open = (): void => {
      prototype.postMessage = post;
      for (const send of held) send();
    };
    Reflect.set(globalThis, 'gate', { held, open });
  }, key);
  await cause();
  await untilPasses(async () =>
    assert.ok(await window.bridge.run(() => (Reflect.get(globalThis, 'gate') as Gate).held.length)),
  );
  await act();
  await window.bridge.run(() => (Reflect.get(globalThis, 'gate') as Gate).open());
  await window.idle();
}

/** A part of each namespace's key. While its request is held back, VS Code has forgotten the sets. */
const beforeSets = 'namespace/';

/** The empty sets that were added to cause reloads. */
const added: string[] = [];

async function addSet({ cluster }: Journey): Promise<string> {
  const name = `zero${added.length}`;
  added.push(name);
  await cluster.create(namespace, statefulSet(name, 0));
  return name;
}

/**
 * Makes VS Code reload the namespace, and runs `act` while it waits for the children of the row whose key
 * contains `key`.
 */
function duringReload(context: Journey, key: string, act: () => Promise<void>): Promise<void> {
  return whileLoading(context.window, key, () => addSet(context), act);
}

async function toggleDuringReloads(context: Journey): Promise<void> {
  const { window, cluster } = context;
  const afterSets = await uidOf(context, 'cache');

  // A first expansion, with more changes before and after it.
  await duringReload(context, afterSets, async () => {
    await addSet(context);
    await window.expand('cart');
    await addSet(context);
  });
  await window.until(namespace, /^7 workloads$/);
  await window.row('zero2').waitFor();
  await window.until('cart-0', 'Ready');
  await window.collapse('cart');

  // A collapse that follows an expansion.
  await duringReload(context, afterSets, async () => {
    await window.expand('web');
    await window.collapse('web');
  });
  assert.equal(await isExpanded(window, 'web'), false);

  // A collapse above an expansion.
  await duringReload(context, afterSets, async () => {
    await window.expand('web');
    await window.collapse(namespace);
  });
  assert.equal(await isExpanded(window, namespace), false);
  await window.expand(namespace);
  await window.collapse('web');

  // An expansion of a row that was expanded before.
  await duringReload(context, afterSets, () => window.expand('web'));
  await window.until('web-0', 'Ready');

  // A collapse that VS Code doesn't report.
  await duringReload(context, beforeSets, () => window.collapse('web'));
  assert.equal(await isExpanded(window, 'web'), false);
  await cluster.patch('sts', 'web', namespace, { spec: { replicas: 2 } });
  await window.until('web', '2/2 ready');
  await window.expand('web');
  await window.until('web-1', 'Ready');
  await window.collapse('web');
}

async function runCommandsDuringReloads(context: Journey): Promise<void> {
  const { window } = context;
  // A command for one row.
  await duringReload(context, beforeSets, () => window.menu('web', 'Restart'));
  await window.page.locator('.monaco-dialog-box').waitFor();
  await window.milestone('restart');
  assert.match(await question(window), /\bweb\b/);

  // A click.
  await duringReload(context, beforeSets, () => window.row('cart').locator('.label-name').click());
  await window.webview.getByRole('heading', { name: 'cart' }).first().waitFor();
  await window.closeEditors();
  await window.view('Sets').getByRole('tree').press('Escape');

  // A command for several rows, of which VS Code passes only one.
  for (const name of ['other', 'web']) await window.row(name).click({ modifiers: ['Control'] });
  await duringReload(context, beforeSets, () => window.menu('web', 'Restart'));
  await window.confirmSelection();
  assert.match(await question(window), /\b2 /);

  // A keyboard shortcut.
  await duringReload(context, beforeSets, () => window.view('Sets').getByRole('tree').press('Shift+R'));
  assert.match(await question(window), /\b2 /);
  await window.view('Sets').getByRole('tree').press('Escape');
}

async function actDuringConstantChanges(context: Journey): Promise<void> {
  const { window, cluster } = context;
  // VS Code renders only the rows that fit into the view.
  await cluster.must(['delete', 'statefulsets', '--namespace', namespace, ...added]);
  await window.until(namespace, /^4 workloads$/);
  const changes = new AbortController();
  const changing = (async () => {
    while (!changes.signal.aborted) {
      const name = await addSet(context);
      await window.row(name).waitFor();
      await cluster.delete('sts', name, namespace);
    }
  })();
  try {
    for (const expands of [true, false, true, false]) {
      await (expands ? window.expand('web') : window.collapse('web'));
      await window.row('web-0').waitFor({ state: expands ? 'visible' : 'detached' });
      await window.menu('web', 'Restart');
      assert.match(await question(window), /\bweb\b/);
      assert.equal(await isExpanded(window, 'web'), expands);
    }
  } finally {
    changes.abort();
    await changing;
  }
}

/** Reveals a set while its namespace is loading its rows. */
async function revealWhileExpanding(context: Journey): Promise<void> {
  const { window, cluster } = context;
  const refTo = async (name: string) => ({
    context: 'kube-sets',
    namespace,
    name,
    uid: await uidOf(context, name),
  });
  const queue = await refTo('queue');
  // Loads the command's code.
  await window.command('kubesets.revealSet', await refTo('cache'));
  await collapseNamespace(window);
  await cluster.create(namespace, statefulSet('blog', 1, { image: 'busybox:1.36' }));
  await window.until(namespace, /^5 workloads$/);
  let revealed: Promise<void> | undefined;
  await whileLoading(
    window,
    beforeSets,
    () => window.expand(namespace),
    async () => {
      revealed = window.command('kubesets.revealSet', queue);
      // The command begins with the same request, and VS Code answers in order. So afterwards, it is waiting
      // for the row.
      await window.command('kubesets.sets.focus', { preserveFocus: true });
    },
  );
  await revealed;
  await window.until('queue-0', 'Ready');
}

/**
 * Apply expands the new set, but not a collapsed namespace. Its rows are current when the user expands it.
 */
async function changeWhileCollapsed({ window, cluster }: Journey): Promise<void> {
  await window.until('blog', '1/1 ready');
  await collapseNamespace(window);
  await cluster.patch('sts', 'cache', namespace, { spec: { replicas: 2 } });
  await window.openFile('sets.yaml');
  await window.palette('Apply Manifest');
  await window.dialog(/Apply$/);
  await window.until('db-0', 'Ready');
  await window.until(namespace, /^5 workloads$/);
  assert.equal(await isExpanded(window, namespace), false);

  await window.expand(namespace);
  await window.until('cache', '2/2 ready');
  // If a collapsed row has changed, VS Code also collapses the rows below it.
  await window.expand('cache');
  await window.until('cache-1', 'Ready');
  await cluster.patch('sts', 'cache', namespace, { spec: { replicas: 3 } });
  await window.until('cache-2', 'Ready');
}

/** Two sets with one cause form an incident. The badge counts them even while the view is hidden. */
async function showProblems({ window, cluster }: Journey): Promise<void> {
  const broken = (name: string): object => {
    const set = statefulSet(name, 1) as { spec: { template: { spec: object } } };
    Object.assign(set.spec.template.spec, { nodeSelector: { 'kubernetes.io/hostname': 'cordoned-1' } });
    return set;
  };
  const incident = 'Node cordoned-1 is cordoned';
  const badge = window.page
    .locator('.activitybar')
    .getByRole('tab', { name: 'Kube Sets' })
    .locator('.badge-content');
  await cluster.create('default', broken('kafka'), broken('search'));
  await untilPasses(async () =>
    assert.deepEqual((await window.labels()).slice(0, 3), [incident, 'kafka', 'search']),
  );
  await window.row('kafka').locator('.codicon-error').waitFor();
  await window.inline(incident, 'Uncordon');
  assert.match(await question(window), /^Uncordon node cordoned-1 in \S+\?$/);

  await window.palette('Show Only Problems');
  await window.row(namespace).waitFor({ state: 'detached' });
  await window.row(incident).waitFor();
  await untilPasses(async () => assert.equal(await window.message(), 'Showing only problems.'));
  await badge.filter({ hasText: /^2$/ }).waitFor();
  await window.milestone('only-problems');
  await window.palette('Show All Workloads');
  await window.row(namespace).waitFor();

  await window.openView('Explorer');
  await cluster.delete('sts', 'kafka', 'default');
  await badge.filter({ hasText: /^1$/ }).waitFor();
  await window.openView('Kube Sets');
  await window.row('kafka').waitFor({ state: 'detached' });
  await window.row('search').waitFor();
}
