import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { eventually, untilPasses } from '../../dev/lib/waiting.ts';
import { untilReady } from '../cluster/controllers.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespace = 'selection';
const sets = ['alpha', 'beta', 'delta', 'epsilon', 'gamma'];

journey(
  namespace,
  'commands act on exactly the highlighted rows, also while rows change',
  {
    settings: { 'kubesets.protectedContexts': [] },
    ownCluster: () => startCluster({ nodes: 5 }),
    closesWindow: true,
  },
  async ({ window, cluster }) => {
    const { page } = window;
    const clipboard = () => window.bridge.run(({ env }) => env.clipboard.readText());
    /** Reads the rows in one step, because a reload reuses the element of one row for another. */
    const rowsOf = (view: string) =>
      page.evaluate<{ label: string; isSelected: boolean; x: number; y: number }[]>(`
        [...document.querySelectorAll('.pane:has(.pane-header[aria-label^="${view} "]) .monaco-list-row')].map((row) => {
          const { x, y } = row.getBoundingClientRect();
          return { label: row.querySelector('.label-name')?.textContent, isSelected: row.matches('.selected'), x, y };
        })`);
    const highlighted = async (view: string) =>
      (await rowsOf(view)).flatMap(({ label, isSelected }) => (isSelected ? label : [])).sort();

    /** Clicks at a person's pace, right after `change`: VS Code redraws a view some time after a click. */
    async function click(view: string, label: string, key?: string, change?: () => Promise<unknown>) {
      const row = await eventually(label, async () =>
        (await rowsOf(view)).find((one) => one.label === label),
      );
      await page.mouse.move(row.x + 70, row.y + 10);
      await change?.();
      // By then, the update has been sent to VS Code, which shows it only after the click.
      if (change) await sleep(100);
      if (key) await page.keyboard.down(key);
      await page.mouse.down();
      await page.mouse.up();
      if (key) await page.keyboard.up(key);
      await sleep(1_000);
    }

    /** Selects four of five rows with Ctrl, takes one out, and then selects a range. */
    async function selectInTurn(
      view: string,
      labels: readonly string[],
      change: () => Promise<unknown>,
      assertActsOn: (rows: readonly string[]) => Promise<void>,
    ): Promise<void> {
      const [a = '', b = '', c = '', d = '', e = ''] = labels;
      const assertSelected = async (...rows: readonly string[]) => {
        // During an update, a command would ask for its rows.
        for (const name of ['beta', 'gamma']) await untilReady(cluster, namespace, name);
        await sleep(500);
        await window.idle();
        assert.deepEqual(await highlighted(view), rows.toSorted());
        await assertActsOn(rows);
        assert.deepEqual(await highlighted(view), rows.toSorted());
      };
      await click(view, a);
      for (const label of [e, b, c]) await click(view, label, 'Control', change);
      await change();
      await sleep(1_000);
      await assertSelected(a, b, c, e);
      await click(view, b, 'Control');
      await assertSelected(a, c, e);
      await click(view, b);
      await click(view, d, 'Shift', change);
      await assertSelected(b, c, d);
    }

    async function run(view: string, rows: readonly string[], command: string): Promise<void> {
      await window.menu(rows.at(-1) ?? '', command, view);
    }

    /** Runs a command, and cancels it. Returns those of `names` that its dialog has. */
    async function namedBy(view: string, rows: readonly string[], command: string, names: readonly string[]) {
      await run(view, rows, command);
      if (command === 'Delete Workload') await window.choose('Also deletes the pods');
      return namedInDialog(names);
    }

    async function namedInDialog(names: readonly string[]) {
      const { message, detail } = await window.dialog('Cancel');
      return names.filter((name) => `${message} ${detail}`.includes(name));
    }

    await cluster.create(namespace, ...sets.map((name) => statefulSet(name, 1, { ports: [21_910] })));
    await window.openView('Kube Sets');
    for (const name of sets) await window.until(name, /1\/1 ready/);

    // A new set redraws the whole view, and a new count only its row.
    let changes = 0;
    const changeSets = () =>
      ++changes === 1
        ? cluster.create(namespace, statefulSet(`new-${changes}`, 0))
        : cluster.patch('statefulset', 'beta', namespace, { spec: { replicas: 2 + (changes % 2) } });
    await selectInTurn('Sets', sets, changeSets, async (rows) => {
      await run('Sets', rows, 'Copy Name');
      await untilPasses(async () => assert.deepEqual((await clipboard()).split('\n').sort(), rows));
      if (rows.length > 3) return;
      assert.deepEqual(await namedBy('Sets', rows, 'Delete Workload', sets), rows);
      await window.view('Sets').getByRole('tree').press('Shift+R');
      assert.deepEqual(await namedInDialog(sets), rows);
    });
    await window.milestone('sets');
    // A command also gets the right rows in the middle of their updates.
    let isChanging = true;
    const changing = (async () => {
      for (; isChanging; await sleep(200)) await changeSets();
    })();
    await sleep(1_000);
    await run('Sets', ['delta'], 'Restart');
    await window.confirmSelection();
    const { message, detail } = await window.dialog('Cancel').finally(() => (isChanging = false));
    await changing;
    assert.deepEqual(
      sets.filter((name) => `${message} ${detail}`.includes(name)),
      ['beta', 'delta', 'epsilon'],
    );
    await untilReady(cluster, namespace, 'beta');
    await sleep(500);
    await window.idle();
    assert.deepEqual(await highlighted('Sets'), ['beta', 'delta', 'epsilon']);
    await run('Sets', ['delta'], 'Roll Back');
    await window.toast('Roll Back works on one row, but 3 are selected.');
    await window.command('notifications.clearAll');

    // The row that was taken out keeps the focus.
    await click('Sets', 'alpha');
    for (const label of ['gamma', 'gamma']) await click('Sets', label, 'Control');
    await page.keyboard.press('Shift+R');
    assert.deepEqual(await namedInDialog(sets), ['alpha']);

    // A collapsed row hides its selected pods.
    await window.expand('alpha');
    await click('Sets', 'alpha-0');
    for (const label of ['delta', 'gamma']) await click('Sets', label, 'Control');
    await window.collapse('alpha');
    await window.idle();
    assert.deepEqual(await highlighted('Sets'), ['delta', 'gamma']);
    assert.deepEqual(await namedBy('Sets', ['gamma'], 'Restart', sets), ['delta', 'gamma']);

    await cluster.patch('statefulset', 'beta', namespace, { spec: { replicas: 1 } });
    await window.until('beta', /^1\/1 ready · created [^·]+$/);
    await click('Sets', 'alpha');
    await click('Sets', 'gamma', 'Shift');
    await run('Sets', sets, 'Port Forward');
    await window.unfold('Forwards');
    for (const view of ['Sets', 'Nodes']) await window.fold(view);
    const forwards = await untilPasses(async () => {
      const labels = (await window.labels('Forwards')).filter((label) => label.includes('→'));
      assert.equal(labels.length, sets.length);
      return labels;
    });
    await untilPasses(async () => assert.deepEqual(await highlighted('Forwards'), forwards.slice(-1)));
    await window.idle();
    const replacePod = () =>
      cluster.must(['delete', 'pods', '-l', 'app=beta', '-n', namespace, '--wait=false']);
    await selectInTurn('Forwards', forwards, replacePod, async (rows) => {
      await run('Forwards', rows, 'Copy Address');
      await untilPasses(async () => {
        const text = await clipboard();
        const copied = forwards.filter((label) => text.includes(`:${parseInt(label)}`));
        assert.deepEqual(copied, rows);
      });
    });
    await run('Forwards', forwards.slice(1, 4), 'Stop Port Forward');
    await untilPasses(async () =>
      assert.deepEqual(
        (await window.labels('Forwards')).filter((label) => forwards.includes(label)),
        [forwards[0], forwards[4]],
      ),
    );
    await window.fold('Forwards');

    // A menu has only the commands that all selected rows offer.
    await cluster.must(['uncordon', 'cordoned-1']);
    await window.unfold('Nodes');
    await window.until('cordoned-1', /^no pods to show/, 60_000, 'Nodes');
    const nodes = await untilPasses(async () => {
      const labels = await window.labels('Nodes');
      assert.equal(labels.length, 5);
      return labels;
    });
    const addPod = () =>
      cluster.patch('statefulset', 'gamma', namespace, { spec: { replicas: 2 + (++changes % 2) } });
    await selectInTurn('Nodes', nodes, addPod, async (rows) => {
      assert.deepEqual(await namedBy('Nodes', rows, 'Cordon', nodes), rows);
    });
    await window.unfold('Sets');
    await window.noToasts();
  },
);
