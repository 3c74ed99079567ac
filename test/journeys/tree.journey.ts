import assert from 'node:assert/strict';
import type { Worker } from 'node:worker_threads';
import { dump } from 'js-yaml';
import { eventually } from './driver.ts';
import { journey, type Journey } from './journey.ts';
import { statefulSet } from './sets.ts';
import type { JourneyWindow } from './window.ts';

const namespace = 'tree';

const manifest = (name: string, inNamespace: string): string =>
  dump({ ...statefulSet(name, 1), metadata: { name, namespace: inNamespace } });

journey(
  namespace,
  'the tree follows the cluster, and keeps what the user has expanded or collapsed',
  { files: { 'sets.yaml': `${manifest('blog', namespace)}---\n${manifest('db', 'default')}` } },
  async (context) => {
    const { window, cluster } = context;
    const names = ['cache', 'cart', 'queue', 'web'];
    await cluster.create(namespace, ...names.map((name) => statefulSet(name, 1)));
    await window.openView('Kube Sets');
    await window.until(namespace, /^4 sets$/);
    for (const name of names) await window.until(name, '1/1 ready');
    await window.expand('cache');
    await window.until('cache-0', 'Ready');

    await expandDuringReload(context);
    await expandDuringSlowReload(context);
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

interface Gate {
  /** When the first request was held back. */
  since?: number;
  open(): void;
}

/** Holds back requests for the children of rows whose key contains `key`, like a worker that is busy with a large cluster. */
async function holdChildren(window: JourneyWindow, key: string) {
  await window.bridge.run((_, part) => {
    const { prototype } = process.getBuiltinModule('node:worker_threads').Worker;
    const post = Reflect.get(prototype, 'postMessage');
    const held: (() => void)[] = [];
    const gate: Gate = {
      open: () => {
        prototype.postMessage = post;
        for (const send of held) send();
      },
    };
    prototype.postMessage = function (this: Worker, message: { method?: string; params?: unknown }) {
      const send = (): void => post.call(this, message);
      if (message.method !== 'children' || !JSON.stringify(message.params).includes(part)) return send();
      gate.since ??= Date.now();
      held.push(send);
    };
    Reflect.set(globalThis, 'gate', gate);
  }, key);
  return {
    /** Waits until a request has been pending for `ms`. */
    pending: (ms = 0) =>
      eventually(async () => {
        const since = await window.bridge.run(() => (Reflect.get(globalThis, 'gate') as Gate).since);
        assert.ok(since && Date.now() - since >= ms);
      }),
    release: () => window.bridge.run(() => (Reflect.get(globalThis, 'gate') as Gate).open()),
  };
}

/** During a reload, VS Code asks the extension for the pods of the open set. Clicks at exactly this moment. */
async function expandDuringReload(context: Journey): Promise<void> {
  const { window, cluster } = context;
  await window.page.evaluate(`{
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (data) {
      send.call(this, data);
      if (!/getChildren.*${await uidOf(context, 'cache')}/s.test(new TextDecoder().decode(data))) return;
      WebSocket.prototype.send = send;
      [...document.querySelectorAll('.pane .monaco-list-row')]
        .find((row) => row.querySelector('.label-name')?.textContent === 'web')
        .querySelector('.monaco-tl-twistie')
        .dispatchEvent(new MouseEvent('click', { bubbles: true, detail: 1 }));
    };
    undefined;
  }`);
  await cluster.create(namespace, statefulSet('new', 0));
  await window.until('web-0', 'Ready');
}

/** The reload takes more than a second, and more changes arrive before and after the click. */
async function expandDuringSlowReload(context: Journey): Promise<void> {
  const { window, cluster } = context;
  const gate = await holdChildren(window, await uidOf(context, 'cache'));
  await cluster.create(namespace, statefulSet('first', 0));
  await gate.pending();
  await cluster.create(namespace, statefulSet('second', 0));
  await gate.pending(1_100);
  await window.expand('cart');
  await cluster.create(namespace, statefulSet('third', 0));
  await gate.release();
  await window.row('third').waitFor();
  await window.until('cart-0', 'Ready');
}

/** Reveals a set while its namespace takes a second to expand. */
async function revealWhileExpanding(context: Journey): Promise<void> {
  const { window, cluster } = context;
  const set = { context: 'kube-sets', namespace, name: 'queue', uid: await uidOf(context, 'queue') };
  await collapseNamespace(window);
  await cluster.create(namespace, statefulSet('blog', 1, { image: 'busybox:1.36' }));
  await window.until(namespace, /^9 sets$/);
  const gate = await holdChildren(window, 'namespace/');
  await window.expand(namespace);
  await gate.pending();
  const revealed = window.command('kubesets.revealSet', set);
  await gate.pending(1_000);
  await gate.release();
  await revealed;
  await window.until('queue-0', 'Ready');
}

/** Apply expands the new set, but not a collapsed namespace. Its rows are current when the user expands it. */
async function changeWhileCollapsed({ window, cluster }: Journey): Promise<void> {
  await window.until('blog', '1/1 ready');
  await collapseNamespace(window);
  await cluster.patch('sts', 'web', namespace, { spec: { replicas: 2 } });
  await window.openFile('sets.yaml');
  await window.palette('Apply Manifest');
  await window.dialog(/Apply$/);
  await window.until('db-0', 'Ready');
  await window.until(namespace, /^9 sets$/);
  assert.equal(await window.row(namespace).getAttribute('aria-expanded'), 'false');

  await window.expand(namespace);
  await window.until('web', '2/2 ready');
  // If a collapsed row has changed, VS Code also collapses the rows below it.
  await window.expand('web');
  await window.until('web-1', 'Ready');
  await cluster.patch('sts', 'web', namespace, { spec: { replicas: 3 } });
  await window.until('web-2', 'Ready');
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
  await eventually(async () =>
    assert.deepEqual((await window.labels()).slice(0, 3), [incident, 'kafka', 'search']),
  );
  await window.row('kafka').locator('.codicon-error').waitFor();
  await window.inline(incident, 'Uncordon');
  assert.equal((await window.dialog('Cancel')).message, 'Uncordon node cordoned-1?');

  await window.palette('Show Only Problems');
  await window.row(namespace).waitFor({ state: 'detached' });
  await window.row(incident).waitFor();
  await eventually(async () => assert.equal(await window.message(), 'Showing only problems.'));
  await badge.filter({ hasText: /^2$/ }).waitFor();
  await window.milestone('only-problems');
  await window.palette('Show All');
  await window.row(namespace).waitFor();

  await window.openView('Explorer');
  await cluster.delete('sts', 'kafka', 'default');
  await badge.filter({ hasText: /^1$/ }).waitFor();
  await window.openView('Kube Sets');
  await window.row('kafka').waitFor({ state: 'detached' });
  await window.row('search').waitFor();
}
