import assert from 'node:assert/strict';
import type { Worker } from 'node:worker_threads';
import { eventually } from './driver.ts';
import { journey, type Journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespace = 'reload';

interface Gate {
  readonly held: (() => void)[];
  readonly open: () => void;
}

let added = 0;

/**
 * Makes VS Code reload the namespace, and runs `act` while it waits for the children of the row whose key contains `key`. Then waits for
 * the end of the reload.
 */
async function duringReload(
  { window, cluster }: Journey,
  key: string,
  act: () => Promise<void>,
): Promise<void> {
  await window.idle();
  // Holds back the requests, like a worker that is busy with a large cluster.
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
  const name = `zero${++added}`;
  await cluster.create(namespace, statefulSet(name, 0));
  await eventually(async () =>
    assert.ok(await window.bridge.run(() => (Reflect.get(globalThis, 'gate') as Gate).held.length)),
  );
  await act();
  await window.bridge.run(() => (Reflect.get(globalThis, 'gate') as Gate).open());
  await window.idle();
}

journey(namespace, 'keeps what the user does while the tree reloads', {}, async (context) => {
  const { window, cluster } = context;
  await cluster.create(namespace, statefulSet('cache', 1), statefulSet('web', 1));
  await cluster.create('default', statefulSet('other', 1));
  await window.openView('Kube Sets');
  for (const name of ['cache', 'web', 'other']) await window.until(name, '1/1 ready');
  await window.expand('cache');
  await window.until('cache-0', 'Ready');
  const cache = await cluster.get<{ metadata: { uid: string } }>('sts', 'cache', namespace);
  const [beforeSets, afterSets] = ['namespace/', cache?.metadata.uid ?? assert.fail()];
  const isExpanded = async (label: string): Promise<boolean> =>
    (await window.row(label).getAttribute('aria-expanded')) === 'true';
  const question = async (): Promise<string> => (await window.dialog('Cancel')).message;

  // A collapse that follows an expansion.
  await duringReload(context, afterSets, async () => {
    await window.expand('web');
    await window.collapse('web');
  });
  assert.equal(await isExpanded('web'), false);

  // A collapse above an expansion.
  await duringReload(context, afterSets, async () => {
    await window.expand('web');
    await window.collapse(namespace);
  });
  assert.equal(await isExpanded(namespace), false);
  await window.expand(namespace);
  await window.collapse('web');

  // An expansion.
  await duringReload(context, afterSets, () => window.expand('web'));
  await window.until('web-0', 'Ready');

  // A collapse that VS Code doesn't report.
  await duringReload(context, beforeSets, () => window.collapse('web'));
  assert.equal(await isExpanded('web'), false);
  await cluster.patch('sts', 'web', namespace, { spec: { replicas: 2 } });
  await window.until('web', '2/2 ready');
  await window.expand('web');
  await window.until('web-1', 'Ready');
  await window.collapse('web');

  // A command for one row.
  await duringReload(context, beforeSets, () => window.menu('web', 'Restart'));
  assert.match(await question(), /\bweb\b/);

  // A command for several rows, of which VS Code passes only one.
  for (const name of ['other', 'web']) await window.row(name).click({ modifiers: ['Control'] });
  await duringReload(context, beforeSets, () => window.menu('web', 'Restart'));
  await window.choices.or(window.page.locator('.monaco-dialog-box')).first().waitFor();
  if (await window.input.isVisible()) await window.accept();
  assert.match(await question(), /\b2 /);

  // A keyboard shortcut.
  await duringReload(context, beforeSets, () => window.view('Sets').getByRole('tree').press('Shift+R'));
  assert.match(await question(), /\b2 /);
  await window.view('Sets').getByRole('tree').press('Escape');

  // Rows that change constantly.
  const changes = new AbortController();
  const changing = (async () => {
    while (!changes.signal.aborted) {
      const name = `zero${++added}`;
      await cluster.create(namespace, statefulSet(name, 0));
      await window.row(name).waitFor();
      await cluster.delete('sts', name, namespace);
    }
  })();
  try {
    for (const expands of [true, false, true, false]) {
      await (expands ? window.expand('web') : window.collapse('web'));
      await window.row('web-0').waitFor({ state: expands ? 'visible' : 'detached' });
      await window.menu('web', 'Restart');
      assert.match(await question(), /\bweb\b/);
      assert.equal(await isExpanded('web'), expands);
    }
  } finally {
    changes.abort();
    await changing;
  }
});
