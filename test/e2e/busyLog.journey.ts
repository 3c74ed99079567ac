import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { loggingPods } from '../support/logs.ts';
import { journey } from './journey.ts';

const namespace = 'busy-log';

journey(
  namespace,
  "a busy log can be searched, and keeps a reader's lines in view",
  {},
  async ({ window, cluster, t }) => {
    const folder = await mkdtemp(join(tmpdir(), 'kube-sets-logs-'));
    const pods = await loggingPods(cluster, namespace, folder, 1);
    let lines = 0;
    const write = (length: number): Promise<void> =>
      pods.write(
        0,
        ...Array.from({ length }, () => `INFO request ${++lines} GET /api/orders status=200 duration=12ms`),
      );
    await pods.write(0, 'ERROR disk full');
    await write(2_000);
    const writer = setInterval(() => void write(1), 100);
    t.after(async () => {
      clearInterval(writer);
      await rm(folder, { recursive: true });
    });

    const { page } = window;
    const editor = page.locator('.editor-group-container.active');
    const action = (title: string): Promise<void> =>
      editor.locator('.editor-actions').getByLabel(title).first().click();
    const visible = async (): Promise<string> =>
      (await editor.locator('.view-lines').innerText()).replaceAll('\u00a0', ' ');
    const topRequest = (): Promise<number> =>
      window.bridge.run(({ window }) => {
        const { document, visibleRanges } = window.activeTextEditor!;
        return Number(/request (\d+)/.exec(document.lineAt(visibleRanges[0]!.start.line).text)?.[1]);
      });
    const untilText = (pattern: RegExp): Promise<void> =>
      untilPasses(async () => assert.ok(pattern.test(await window.editorText()), String(pattern)));
    const untilFollowed = (request: number): Promise<void> =>
      untilPasses(async () => assert.ok((await topRequest()) > request));

    await window.openView('Kube Sets');
    await window.row(namespace).waitFor();
    await window.expand('web');
    await window.until('web-0', /^Ready/);
    await window.menu('web-0', 'Show Pod Logs');
    await untilText(/request 2000 /);
    await untilFollowed(lines);
    await window.focusEditor();
    await page.keyboard.press('Control+F');
    await page.keyboard.insertText('disk full');
    await editor.locator('.find-widget .matchesCount', { hasText: '1 of 1' }).waitFor();
    await untilText(new RegExp(`request ${lines + 10} `));
    assert.match(await visible(), /ERROR disk full/);
    await page.keyboard.press('Escape');

    await page.keyboard.press('Control+End');
    await write(5_000);
    await untilFollowed(lines);
    await page.mouse.move(700, 400);
    const followed = await topRequest();
    for (let notch = 0; notch < 40; notch++) await page.mouse.wheel(0, -100);
    await untilPasses(async () => assert.ok((await topRequest()) < followed));
    await window.idle();
    const read = await topRequest();
    await write(100);
    for (const [run, expected] of [
      [() => action('Pause Log'), /ERROR disk full[^]*\[Paused/],
      [() => window.command('kubesets.toggleLogTimestamps'), /Z ERROR disk full/],
      [() => window.command('kubesets.toggleLogTimestamps'), /^ERROR disk full/m],
      [() => action('Resume Log'), /Earlier lines omitted/],
    ] as const) {
      await run();
      await untilText(expected);
      await untilPasses(async () => assert.equal(await topRequest(), read));
    }
    await window.milestone('reading');
    await window.focusEditor();
    await page.keyboard.press('Control+End');
    await untilFollowed(lines);
  },
);
