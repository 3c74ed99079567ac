import assert from 'node:assert/strict';
import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { statefulSet } from './sets.ts';
import { journey } from './journey.ts';

// Logs come from a file and the shell runs on this machine, but both go through the real API server and the
// kubelet's streaming code.
const namespace = 'logs';

journey(
  namespace,
  'a log scrolls along unless the user scrolls up, has colors and buttons, and a shell runs in a terminal',
  { settings: { 'kubesets.readOnlyContexts': [] } },
  async ({ window, cluster, t }) => {
    const folder = await mkdtemp(join(tmpdir(), 'kube-sets-logs-'));
    t.after(() => rm(folder, { recursive: true }));
    const fileOf = (pod: string): string => join(folder, `${pod}.log`);
    async function write(pod: string, ...texts: readonly string[]): Promise<void> {
      const time = new Date().toISOString().replace('Z', '000000Z');
      await appendFile(fileOf(pod), texts.map((text) => `${time} stdout F ${text}\n`).join(''));
    }
    let lines = 0;
    const log = (count: number): Promise<void> =>
      write('web-0', ...Array.from({ length: count }, () => `line ${++lines}`));
    for (const name of ['web-0', 'web-1']) {
      await writeFile(fileOf(name), '');
      await cluster.mapLogs({ namespace, name, file: fileOf(name) });
    }
    await log(3);
    await cluster.create(namespace, statefulSet('web', 2));

    await window.openView('Kube Sets');
    // Until it has reloaded, the view shows the rows of the previous journey.
    await window.row(namespace).waitFor();
    await window.expand('web');
    await window.until('web-0', /^Ready/);
    const shown = window.page.locator('.editor-group-container.active .view-lines');
    const text = async (): Promise<string> => (await shown.innerText()).replaceAll('\u00a0', ' ');

    await window.menu('web-0', 'Show Pod Logs');
    await untilPasses(async () => assert.match(await text(), /line 1\n[^]*line 3/));
    await window.page.locator('.tabs-container .tab.active', { hasText: 'web-0.log' }).waitFor();
    await window.milestone('log');
    await untilPasses(async () => {
      const wordWrap = await window.bridge.run(({ window, workspace }) =>
        workspace.getConfiguration('editor', window.activeTextEditor?.document).get('wordWrap'),
      );
      assert.equal(wordWrap, 'on');
    });

    const isFollowed = async (): Promise<void> => {
      await log(1);
      await untilPasses(async () => assert.match(await text(), new RegExp(`^line ${lines}$`, 'm')));
    };
    // Writes more lines than fit on the screen. The last one stays visible.
    await log(80);
    await isFollowed();
    await window.milestone('follows');
    // One notch of the wheel stops following, although the last line stays visible.
    const top = (): Promise<number> =>
      window.bridge.run(({ window }) => window.activeTextEditor!.visibleRanges[0]!.start.line);
    await window.page.mouse.move(700, 400);
    const followed = await top();
    await window.page.mouse.wheel(0, -100);
    const scrolled = await untilPasses(async () => {
      const line = await top();
      assert.ok(line < followed);
      return line;
    });
    // The second update comes after any scrolling that the first one causes.
    for (const count of [4, 1]) {
      await log(count);
      await untilPasses(async () =>
        assert.match(await window.editorText(), new RegExp(`^line ${lines}$`, 'm')),
      );
    }
    assert.equal(await top(), scrolled);
    for (let notch = 0; notch < 4; notch++) await window.page.mouse.wheel(0, 100);
    await untilPasses(async () => assert.ok((await top()) >= scrolled + 10));
    await log(40);
    await isFollowed();
    await window.command('workbench.action.togglePanel');
    await isFollowed();
    await window.milestone('follows-beside-a-panel');
    // If lines wrap differently before VS Code has drawn a scroll, it returns to the previous position.
    const resize = async (width: number, height: number): Promise<void> => {
      await window.idle();
      await window.page.evaluate(
        'new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))',
      );
      await window.page.setViewportSize({ width, height });
    };
    await resize(900, 400);
    await isFollowed();
    await resize(1280, 800);
    await isFollowed();
    await window.command('workbench.action.togglePanel');
    await window.bridge.run(async ({ languages, window: { activeTextEditor } }) => {
      await languages.setTextDocumentLanguage(activeTextEditor!.document, 'plaintext');
    });
    await isFollowed();
    await window.command('workbench.action.moveEditorToNextGroup');
    await isFollowed();
    // If the user scrolls up, the log doesn't scroll until they return to the end.
    await window.focusEditor();
    await window.page.keyboard.press('Control+Home');
    await untilPasses(async () => assert.match(await text(), /^line 1$/m));
    await log(10);
    await untilPasses(async () =>
      assert.match(await window.editorText(), new RegExp(`^line ${lines}$`, 'm')),
    );
    assert.match(await text(), /^line 1$/m);
    await window.page.keyboard.press('Control+End');
    await isFollowed();

    await window.menu('web', 'Show Pod Logs');
    await window.page.locator('.tabs-container .tab.active', { hasText: 'web.pods.log' }).waitFor();
    const add = async (...texts: readonly string[]): Promise<void> => {
      for (const [i, line] of texts.entries()) await write(`web-${i % 2}`, line);
    };
    await add('first request', 'an error', '\u001b[32mgreen\u001b[0m', 'ready');
    for (const line of ['web-0 first request', 'web-1 an error', 'web-0 green', 'web-1 ready'])
      await untilPasses(async () => assert.ok((await text()).split('\n').includes(line), line));
    // VS Code uses one class for each color.
    const colorOf = (word: string | RegExp): Promise<string | null> =>
      shown.locator('[class^=mtk]', { hasText: word }).first().getAttribute('class');
    await untilPasses(async () =>
      assert.equal(new Set(await Promise.all(['web-0', 'web-1', 'request'].map(colorOf))).size, 3),
    );
    await window.milestone('merged');
    const action = (title: string): Promise<void> =>
      window.page.locator('.editor-group-container.active .editor-actions').getByLabel(title).first().click();
    await action('Filter Log');
    await window.type('!/line|ready/');
    await add('hidden line', 'another error');
    assert.match(
      await window.editorText(),
      /^\[StatefulSet web · container main · namespace logs · context /,
    );
    await untilPasses(async () =>
      assert.deepEqual((await window.editorText()).trim().split('\n').slice(1).sort(), [
        '[Filter: !/line|ready/]',
        'web-0 first request',
        'web-0 green',
        'web-1 an error',
        'web-1 another error',
      ]),
    );
    // New lines of different pods appear in the order in which they arrive.
    const filtered = await window.editorText();
    await window.milestone('filtered');
    // Each button appears only while it applies.
    await action('Pause Log');
    await action('Resume Log');
    await window.focusEditor();
    await window.page.keyboard.press('Control+S');
    await untilPasses(async () => assert.match(await window.input.inputValue(), /web\.pods\.log$/));
    await window.accept();
    await untilPasses(async () =>
      assert.equal(await readFile(join(window.folder, 'web.pods.log'), 'utf8'), filtered),
    );

    await add(
      '{"t":{"$date":"2026-05-01T10:00:00.123+00:00"},"s":"E","c":"NETWORK","id":23016,"msg":"Lost quorum"}',
    );
    await untilPasses(async () =>
      assert.match(await text(), /^web-0 \S+ ERROR Lost quorum {2}c=NETWORK id=23016$/m),
    );
    await untilPasses(async () => assert.notEqual(await colorOf(/^ERROR$/), await colorOf('quorum')));
    await window.milestone('json');
    await action('Toggle Raw JSON in Log');
    await untilPasses(async () => assert.match(await window.editorText(), /^web-0 \{.*"Lost quorum"\}$/m));

    await write('web-1', ...Array.from({ length: 8_000 }, (_, i) => `request ${i + 1}`));
    await window.menu('web-1', 'Show Pod Logs');
    await untilPasses(async () => assert.match(await text(), /^request 8000$/m));
    await window.focusEditor();
    await window.page.keyboard.press('Control+Home');
    await untilPasses(async () => assert.match(await text(), /\[Earlier lines of web-1 are omitted/));
    await window.milestone('earlier-lines');

    await window.menu('web-0', 'Open Shell');
    await window.page.locator('.terminal-wrapper.active').waitFor();
    await untilPasses(async () => assert.notEqual((await window.terminalText()).trim(), ''));
    await window.terminal('echo $((6 * 7)) is the answer');
    await untilPasses(async () => assert.match(await window.terminalText(), /^42 is the answer/m));
    await window.milestone('shell');
    await window.terminal('exit');
    await untilPasses(async () => assert.match(await window.terminalText(), /The shell ended\./));
    await window.milestone('shell-ended');

    await window.command('workbench.action.terminal.killAll');
    await window.menu('web-0', 'Open Shell');
    await untilPasses(async () => assert.match(await window.terminalText(), /^[^]{0,200}[#$]\s*$/));
    await window.bridge.run(({ workspace }) =>
      workspace.getConfiguration('kubesets').update('readOnlyContexts', ['*'], true),
    );
    await untilPasses(async () =>
      assert.match(await window.terminalText(), /The shell ended, because context .* is now read-only/),
    );
    await window.milestone('read-only');
    await window.noToasts();
  },
);
