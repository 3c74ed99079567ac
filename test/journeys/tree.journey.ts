import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Worker } from 'node:worker_threads';
import { dump } from 'js-yaml';
import { eventually } from './driver.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';
import type { JourneyWindow } from './window.ts';

const namespace = 'tree';

journey(namespace, 'expands a set while its namespace is reloaded', {}, async ({ window, cluster }) => {
  const create = (name: string): Promise<string> =>
    cluster.must(['-n', namespace, 'create', '-f', '-'], { input: JSON.stringify(statefulSet(name, 1)) });
  for (const name of ['open', 'web']) await create(name);
  await window.openView('Kube Sets');
  for (const name of ['open', 'web']) await window.until(name, '1/1 ready');
  await window.expand('open');
  await window.until('open-0', 'Ready');

  // During a reload, VS Code asks the extension for the pods of the open set. Click at exactly this moment.
  const open = await cluster.get<{ metadata: { uid: string } }>('sts', 'open', namespace);
  await window.page.evaluate(`{
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (data) {
      send.call(this, data);
      if (!/getChildren.*${open?.metadata.uid}/s.test(new TextDecoder().decode(data))) return;
      WebSocket.prototype.send = send;
      [...document.querySelectorAll('.pane .monaco-list-row')]
        .find((row) => row.querySelector('.label-name')?.textContent === 'web')
        .querySelector('.monaco-tl-twistie')
        .dispatchEvent(new MouseEvent('click', { bubbles: true, detail: 1 }));
    };
    undefined;
  }`);
  await create('new');
  await window.until('web-0', 'Ready');
});

interface Gate {
  readonly held: (() => void)[];
  readonly open: () => void;
}

/** Holds back requests for the children of rows whose key contains `key`, like a worker that is busy with a large cluster. */
async function holdChildren(window: JourneyWindow, key: string) {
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
  return {
    reached: () =>
      eventually(async () =>
        assert.ok(await window.bridge.run(() => (Reflect.get(globalThis, 'gate') as Gate).held.length)),
      ),
    release: () => window.bridge.run(() => (Reflect.get(globalThis, 'gate') as Gate).open()),
  };
}

journey('slow', 'expands a set during a slow reload of its namespace', {}, async ({ window, cluster }) => {
  await cluster.create('slow', statefulSet('cache', 1), statefulSet('cart', 1));
  await window.openView('Kube Sets');
  for (const name of ['cache', 'cart']) await window.until(name, '1/1 ready');
  await window.expand('cache');
  await window.until('cache-0', 'Ready');

  const cache = await cluster.get<{ metadata: { uid: string } }>('sts', 'cache', 'slow');
  const gate = await holdChildren(window, cache?.metadata.uid ?? assert.fail());
  await cluster.create('slow', statefulSet('first', 0));
  await gate.reached();
  // The reload takes more than a second, and more changes arrive before and after the click.
  await cluster.create('slow', statefulSet('second', 0));
  await delay(1_100);
  await window.expand('cart');
  await cluster.create('slow', statefulSet('third', 0));
  await gate.release();
  await window.row('third').waitFor();
  await window.until('cart-0', 'Ready', 20_000);
});

journey('reveal', 'reveals a set while its namespace is being expanded', {}, async ({ window, cluster }) => {
  await cluster.create('reveal', statefulSet('queue', 1));
  await window.openView('Kube Sets');
  await window.until('queue', '1/1 ready');
  await window.row('reveal').locator('.monaco-tl-twistie').click();
  await cluster.create('reveal', statefulSet('new', 0));
  await window.until('reveal', '2 sets');

  const queue = await cluster.get<{ metadata: { uid: string } }>('sts', 'queue', 'reveal');
  const set = { context: 'kube-sets', namespace: 'reveal', name: 'queue', uid: queue?.metadata.uid };
  const gate = await holdChildren(window, 'namespace/');
  await window.expand('reveal');
  await gate.reached();
  const revealed = window.command('kubesets.revealSet', set);
  await delay(500);
  await gate.release();
  await revealed;
  await window.until('queue-0', 'Ready', 20_000);
});

const manifest = (name: string, inNamespace: string): string =>
  dump({ ...statefulSet(name, 1), metadata: { name, namespace: inNamespace } });

journey(
  'folded',
  "Apply doesn't expand a namespace that the user has collapsed",
  { files: { 'sets.yaml': `${manifest('blog', 'folded')}---\n${manifest('db', 'default')}` } },
  async ({ window, cluster }) => {
    await cluster.create('folded', statefulSet('blog', 1, { image: 'busybox:1.36' }));
    await window.openView('Kube Sets');
    await window.until('blog', '1/1 ready');
    await window.until('folded', /^1 set$/);
    await window.row('folded').locator('.monaco-tl-twistie').click();
    await window.row('blog').waitFor({ state: 'detached' });
    await window.openFile('sets.yaml');
    await window.palette('Apply Manifest');
    await window.dialog(/Apply$/);
    await window.until('db-0', 'Ready');
    await window.until('folded', /^1 set$/);
    assert.equal(await window.row('folded').getAttribute('aria-expanded'), 'false');
  },
);
