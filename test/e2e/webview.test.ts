import assert from 'node:assert/strict';
import { test } from 'node:test';
import { untilPasses } from '../../dev/lib/waiting.ts';
import type { MapChange, MapContent, Tile } from '../../src/features/map/map.ts';
import type { Phase } from '../../src/state/members/podHistory.ts';
import { daemonSetPage, openPageBrowser } from '../support/pageBrowser.ts';
import { noWindow } from './window.ts';

// Tests the focus and layout of the webview. They need a browser, but neither VS Code nor a cluster.

const skip = noWindow() ?? false;
const ZONE = 'topology.kubernetes.io/zone';
const grouped = { labels: [ZONE, 'pool'], groupBy: ZONE };

const nodes = (count: number): readonly Tile[] =>
  Array.from({ length: count }, (_, i) => ({ name: `node-${i}`, state: 'ready', group: `zone-${i % 3}` }));

test('the table of a map keeps the focus while nodes are added and removed', { skip }, async () => {
  await using browser = await openPageBrowser('map');
  const { page } = browser;
  const content: MapContent = { tiles: nodes(500), labels: [ZONE], groupBy: ZONE };
  await browser.send({ content });
  await page.getByRole('button', { name: 'Show as Table' }).click();
  const row = page.getByRole('row', { name: 'node-99' });
  await row.getByRole('button').focus();

  const added: Tile = { name: 'node-6b', state: 'failing', group: 'zone-0' };
  const change: MapChange = { tiles: [added], removed: ['node-4', 'node-0'] };
  await browser.send({ change });
  const names = page.locator('tbody tr td:first-child');
  await untilPasses(async () => {
    assert.deepEqual((await names.allTextContents()).slice(0, 3), ['node-3', 'node-6', 'node-6b']);
  });
  assert.equal(await page.locator(':focus').textContent(), 'node-99');
  assert.equal(await page.getByRole('columnheader').count(), 7);
  await page.getByRole('button', { name: 'Next Page' }).click();
  await page.getByText('51–100 of 499').waitFor();
});

const changeOf = (name: string, state: Tile['state']): MapChange => ({
  tiles: nodes(500)
    .filter((tile) => tile.name === name)
    .map((tile) => ({ ...tile, state })),
  removed: [],
});

test(
  'the table follows the selected state, and shows all nodes when this state disappears',
  { skip },
  async () => {
    await using browser = await openPageBrowser('map');
    const { page } = browser;
    const shows = (...names: readonly string[]): Promise<void> =>
      untilPasses(async () => assert.deepEqual(await page.locator('tbody button').allTextContents(), names));
    await browser.send({ content: { ...grouped, tiles: nodes(3) } });
    await browser.send({ change: changeOf('node-0', 'failing') });
    await page.getByRole('button', { name: 'Show as Table' }).click();
    await page.getByRole('button', { name: 'Failing 1' }).click();
    await shows('node-0');
    await browser.send({ change: changeOf('node-1', 'failing') });
    await shows('node-0', 'node-1');
    await browser.send({ change: changeOf('node-0', 'ready') });
    await shows('node-1');
    await browser.send({ change: changeOf('node-1', 'ready') });
    await shows('node-0', 'node-1', 'node-2');
  },
);

test('hovering over a node shows the cause of its problem', { skip }, async () => {
  await using browser = await openPageBrowser('map');
  const { page } = browser;
  const reason = { type: 'event', reason: 'KubeletNotReady', message: 'PLEG is not healthy' } as const;
  await browser.send({ content: { ...grouped, tiles: [{ name: 'node-0', state: 'nodeNotReady', reason }] } });
  await page.getByRole('button', { name: 'Node not ready 1' }).waitFor();
  // The focus ring reveals the tile's position on the canvas.
  await page.locator('.tiles canvas').press('ArrowRight');
  const box = await page.locator('.ring').boundingBox();
  assert.ok(box);
  const tooltip = page.locator('.tooltip');
  const hover = (): Promise<void> => page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
  await hover();
  await page.mouse.move(0, 0);
  await tooltip.waitFor({ state: 'hidden' });
  await hover();
  await tooltip.waitFor();
  assert.match(await tooltip.innerText(), /node-0.*PLEG is not healthy/s);
});

test('changing Group by requests and shows the new groups', { skip }, async () => {
  await using browser = await openPageBrowser('map');
  const { page } = browser;
  await browser.send({ content: { ...grouped, tiles: nodes(2) } });
  await page.getByRole('button', { name: 'Show as Table' }).click();
  await page.getByRole('combobox', { name: 'Group by' }).selectOption('pool');
  assert.deepEqual(await page.evaluate('requests.at(-1)'), { type: 'choose', groupBy: 'pool' });
  const tiles = nodes(2).map((tile, i) => ({ ...tile, group: i === 0 ? 'spot' : 'gpu' }));
  await browser.send({ content: { ...grouped, tiles, groupBy: 'pool' } });
  await page.getByRole('columnheader', { name: 'pool' }).waitFor();
  assert.deepEqual(await page.locator('tbody td:nth-child(2)').allTextContents(), ['gpu', 'spot']);
});

test('shows a missing permission until it is granted', { skip }, async () => {
  await using browser = await openPageBrowser('map');
  const problem = 'No permission to list nodes.';
  await browser.send({ notice: problem });
  await browser.page.getByText(problem).waitFor();
  await browser.send({ notice: '', content: { ...grouped, tiles: nodes(3) } });
  await browser.page.getByText(problem).waitFor({ state: 'detached' });
});

const versions = { kernel: '6.1.119-129.201.amzn2023.x86_64', kubelet: 'v1.37.1-eks-aeac579' };

test('the table of a map shows the kernel and the kubelet', { skip }, async () => {
  await using browser = await openPageBrowser('map');
  const { page } = browser;
  await browser.send({ content: { ...grouped, tiles: nodes(1).map((tile) => ({ ...tile, ...versions })) } });
  await page.getByRole('button', { name: 'Show as Table' }).click();
  for (const name of Object.values(versions)) await page.getByRole('cell', { name }).waitFor();
});

test("a DaemonSet's table shows the kernel and the kubelet in a wide editor", { skip }, async () => {
  await using browser = await openPageBrowser('page');
  const { members, ...rest } = daemonSetPage(['a']);
  await browser.send({ page: { ...rest, members: members.map((line) => ({ ...line, ...versions })) } });
  for (const name of Object.values(versions)) await browser.page.getByRole('cell', { name }).waitFor();
});

test('switches to the table when a screen reader is turned on', { skip }, async () => {
  await using browser = await openPageBrowser('map');
  await browser.send({ content: { ...grouped, tiles: nodes(3) } });
  await browser.page.getByRole('button', { name: 'Ready 3' }).waitFor();
  await browser.page.evaluate(`document.body.classList.add('vscode-using-screen-reader')`);
  await browser.page.getByRole('row', { name: 'node-2' }).waitFor();
});

test(
  'a line of a page keeps the focus when it moves, and the filter keeps what was typed',
  { skip },
  async () => {
    await using browser = await openPageBrowser('page');
    const { page } = browser;
    await browser.send({ page: daemonSetPage(['a', 'b', 'c'], 100) });
    await page.getByRole('button', { name: 'c', exact: true }).focus();
    for (const order of ['cab', 'abc', 'cba', 'bac']) {
      await browser.send({ page: daemonSetPage([...order], 100) });
      await untilPasses(async () =>
        assert.deepEqual(await page.locator('.expander').allTextContents(), [...order]),
      );
      assert.equal(await page.evaluate('document.activeElement.textContent'), 'c');
    }

    // VS Code listens on the window, and would take a letter for a keyboard shortcut.
    await page.evaluate(`window.keys = []; addEventListener('keydown', ({ key }) => keys.push(key))`);
    await page.getByRole('textbox').press('F1');
    await page.getByRole('textbox').pressSequentially('west');
    assert.deepEqual(await page.evaluate('keys'), ['F1']);
    await browser.send({ page: { ...daemonSetPage(['a'], 100), filter: 'w' } });
    await page.getByRole('button', { name: 'c', exact: true }).waitFor({ state: 'detached' });
    assert.equal(await page.getByRole('textbox').inputValue(), 'west');
    assert.deepEqual(await page.evaluate('requests.at(-1)'), { type: 'choose', filter: 'west', offset: 0 });
  },
);

test(
  'long names keep their end, and the buttons of a line stay visible in a narrow editor',
  { skip },
  async () => {
    await using browser = await openPageBrowser('page');
    const { page } = browser;
    const name = 'prometheus-kube-prometheus-stack-prometheus-shard-1-12';
    const { members, ...rest } = daemonSetPage([name]);
    const node = 'gke-production-europe-default-pool-3f1c9a7e-x7k2';
    const more = {
      node,
      role: 'replica',
      version: 'v3.5.0-distroless (5c6568d)',
      cause: 'cause '.repeat(30),
    };
    await browser.send({
      page: {
        ...rest,
        kind: 'StatefulSet',
        members: members.map((one) => ({ ...one, ...more, volume: one.cpu })),
      },
      buttons: [
        [name, ['a', 'b', 'c'].map((title) => ({ command: title, title, icon: 'output', place: 'tools' }))],
      ],
    });
    for (const width of [925, 860, 780, 640, 560, 480, 400]) {
      await page.setViewportSize({ width, height: 300 });
      await untilPasses(async () => {
        assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width);
        const tail = await page.locator('[data-text="1-12"]').boundingBox();
        const state = await page.getByRole('cell', { name: 'Ready' }).boundingBox();
        assert.ok(tail && state && tail.width > 20 && tail.x + tail.width <= state.x);
      });
    }
  },
);

test(
  'a page shows each cause once, and gives events the whole width of half an editor',
  { skip },
  async () => {
    await using browser = await openPageBrowser('page');
    const { page } = browser;
    await page.setViewportSize({ width: 460, height: 700 });
    const healthy = daemonSetPage(['a', 'b', 'c', 'd', 'e']);
    const causes = ['Out of memory', 'Out of memory', 'Disk full', 'Disk full', 'Evicted'];
    const message = 'Back-off restarting failed container main in pod agent-x7k2p';
    await browser.send({
      page: {
        ...healthy,
        problem: { summary: 'Out of memory', evidence: '', remedy: '' },
        members: healthy.members.map((member, i) => ({ ...member, cause: causes[i] })),
        events: [
          { type: 'warning', reason: 'BackOff', objects: 'agent-x7k2p', message, count: 12, age: '5m' },
        ],
      },
    });
    const box = await page.getByRole('cell', { name: message }).boundingBox();
    assert.ok(box && box.width > 400);
    assert.deepEqual(await page.locator('tr.cause').allTextContents(), ['Disk full (also d)', 'Evicted']);
  },
);

test(
  "a DaemonSet has a map only if its table can't show all nodes, and a tile selects its line",
  { skip },
  async () => {
    await using browser = await openPageBrowser('page');
    const { page } = browser;
    const canvas = page.locator('.tiles canvas');
    await browser.send({ page: daemonSetPage(['node-0']), content: { ...grouped, tiles: nodes(21) } });
    await canvas.press('ArrowRight');
    const box = await page.locator('.ring').boundingBox();
    assert.ok(box);
    await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
    assert.match(await page.evaluate<string>('requests.at(-1).selected'), /^node-\d+$/);
    await browser.send({ change: { tiles: [], removed: ['node-20'] } });
    await canvas.waitFor({ state: 'detached' });
  },
);

test('a key applies to the focused line, until another one is selected', { skip }, async () => {
  await using browser = await openPageBrowser('page');
  const { page } = browser;
  await browser.send({ page: daemonSetPage(['a', 'b']) });
  await page.getByRole('button', { name: 'a', exact: true }).press('Shift+L');
  assert.deepEqual(await page.evaluate('requests.at(-1)'), { type: 'focus', member: 'a' });
  await browser.send({ page: { ...daemonSetPage(['a', 'b']), selected: { id: 'b', facts: [], logs: [] } } });
  await page.getByRole('button', { name: 'b', expanded: true }).waitFor();
  await page.keyboard.press('Shift+L');
  assert.deepEqual(await page.evaluate('requests.at(-1)'), { type: 'focus', member: 'b' });
});

test('the timeline shows only the labels that fit', { skip }, async () => {
  await using browser = await openPageBrowser('page');
  const now = 3_600_000;
  const phase = (state: Phase['state'], secondsAgo: number): Phase => ({
    state,
    since: now - secondsAgo * 1_000,
    revision: 'r',
  });
  // No bar is nearly as wide as its label, because that width depends on the installed fonts.
  const phases = [phase('starting', 200), phase('notReady', 194), phase('failing', 175)];
  const history = { timelines: [{ name: 'a', phases }], revision: 'r', versions: { r: '8.0.29' }, now };
  await browser.send({ page: { ...daemonSetPage(['a']), history } });
  await browser.page.locator('.phase.failing').waitFor();
  const inView = await browser.page.evaluate(`[...document.querySelectorAll('.phase')].map((bar) =>
    [...bar.querySelectorAll(':scope > span > span')]
      .filter((part) => part.getBoundingClientRect().top < bar.getBoundingClientRect().bottom)
      .map((part) => part.textContent)
      .join(''))`);
  assert.deepEqual(inView, ['', 'Not ready', 'Failing · 8.0.29']);
});

test('hosts that differ only in their domain look different, even in a narrow editor', { skip }, async () => {
  await using browser = await openPageBrowser('page');
  const { page } = browser;
  const sites = ['fra1', 'ams3'];
  await page.setViewportSize({ width: 400, height: 500 });
  await browser.send({ page: daemonSetPage(sites.map((site) => `k8s-worker-01.${site}.example.internal`)) });
  for (const site of sites) {
    const tail = await page.locator(`[data-text="r-01.${site}"]`).boundingBox();
    const state = await page.getByRole('cell', { name: 'Ready' }).first().boundingBox();
    assert.ok(tail && state && tail.width > 40 && tail.x + tail.width <= state.x);
  }
});
