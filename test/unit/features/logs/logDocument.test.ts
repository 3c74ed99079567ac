import assert from 'node:assert/strict';
import { beforeEach, test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Range, TextEditor } from 'vscode';
import type { LogPart } from '../../../../src/features/logs/logs.ts';
import { commands, workspace } from '../../../support/fakeVscode.ts';
import { FakeClock } from '../../fakeClock.ts';

const { LogDocument } = await import('../../../../src/features/logs/logDocument.ui.ts');

const OMITTED =
  '[Earlier lines omitted. Pause the log to see more, or save it to get all loaded lines. Select Log Time Range loads older ones.]';
const numbered = (from: number, to: number, prefix = ''): string =>
  Array.from({ length: to - from }, (_, i) => `${prefix}line ${from + i}\n`).join('');
const part = (from: number, to: number, prefix = '') => ({
  text: numbered(from, to, prefix),
  ends: Array.from({ length: to - from }, (_, i) => from + i + 1),
});

let clock: FakeClock;
beforeEach(() => void (clock = new FakeClock()));

/** Advances the clock. The fake window responds every 50 ms. */
async function pass(ms: number): Promise<void> {
  await setImmediate();
  for (let left = ms; left >= 0; left -= 50) {
    clock.advance(Math.min(left, 50));
    await setImmediate();
  }
}

/** A log in an editor that shows 20 lines. The window takes `shown.delay` ms to apply an update. */
function open(heading: readonly string[] = []) {
  const shown = { text: '', updates: 0, delay: 0 };
  const lines = (): readonly string[] => shown.text.split('\n');
  const editors: (TextEditor & { top: number })[] = [];
  const split = () => {
    const editor: (typeof editors)[number] = {
      viewColumn: editors.length + 1,
      top: 0,
      get document() {
        return { lineCount: lines().length };
      },
      get visibleRanges() {
        return [
          { start: { line: editor.top }, end: { line: Math.min(editor.top + 20, lines().length - 1) } },
        ];
      },
      revealRange({ start, end }: Range, type?: number) {
        editor.top = type === undefined ? Math.max(0, end.line - 20) : start.line;
      },
    } as unknown as (typeof editors)[number];
    editors.push(editor);
    return editor;
  };
  const editor = split();
  const update = (): void => {
    shown.updates++;
    const text = log.give(shown.text);
    const apply = (): void => {
      shown.text = text;
      log.changed();
      for (const one of editors) log.scrolled(one);
    };
    if (text === shown.text) return;
    if (shown.delay > 0) clock.after(shown.delay, apply);
    else apply();
  };
  const log = new LogDocument({ clock, heading, placeholder: '[Empty]', update, editors: () => editors });
  return {
    log,
    editor,
    editors,
    split,
    shown,
    firstLine: () => lines()[editor.top],
    /** Starts a new view. */
    show: async (given: LogPart): Promise<void> => {
      log.add({ starts: 'first', ...given, isNewView: true });
      await pass(0);
    },
    scrollTo: async (line: number): Promise<void> => {
      // VS Code scrolls by itself soon after a change.
      await pass(50);
      editor.top = line;
      log.scrolled(editor);
    },
  };
}

test('follows new lines, and shows the latest 5,000', async () => {
  const { log, shown, show, firstLine } = open();
  await show(part(0, 100));
  assert.equal(shown.text, numbered(0, 100));
  log.add({ text: numbered(100, 6_000) });
  await pass(400);
  assert.equal(shown.text, `${OMITTED}\n${numbered(1_000, 6_000)}`);
  assert.equal(firstLine(), 'line 5980');
  log.add({ text: numbered(20_000, 20_002), starts: 'later' });
  await pass(400);
  assert.equal(shown.text, `${OMITTED}\n${numbered(20_000, 20_002)}`);
  assert.equal(shown.updates, 3);
});

test('still says that logs are left out after that notice has been dropped', async () => {
  const { log, shown, show } = open();
  await show({ text: '[Some logs.]\n', caveat: 'Some logs.' });
  assert.equal(shown.text, '[Some logs.]\n');
  log.add({ text: numbered(0, 5_000), caveat: 'Some logs.' });
  await pass(400);
  assert.equal(shown.text, `[Some logs. ${OMITTED.slice(1)}\n${numbered(0, 5_000)}`);
});

test('shows new lines immediately, unless the text has just changed', async () => {
  const { log, shown, show } = open();
  await show({ text: 'first\n' });
  log.add({ text: 'second\n' });
  await pass(50);
  assert.equal(shown.text, 'first\n');
  await pass(400);
  assert.equal(shown.text, 'first\nsecond\n');
  await pass(300);
  log.add({ text: 'third\n' });
  await pass(50);
  assert.equal(shown.text, 'first\nsecond\nthird\n');
});

/** Adds 10 lines every 100 ms, beginning with line `from`. */
async function keepBusy({ log }: ReturnType<typeof open>, from: number, seconds: number): Promise<void> {
  for (let i = 0; i < seconds * 10; i++) {
    log.add(part(from + i * 10, from + i * 10 + 10));
    await pass(100);
  }
}

test('keeps 5,000 lines of a busy log', async () => {
  const opened = open();
  const prefix = '.'.repeat(80);
  await opened.show(part(0, 4_500, prefix));
  await keepBusy(opened, 4_500, 10);
  assert.ok(opened.shown.text === `${OMITTED}\n${numbered(500, 4_500, prefix)}${numbered(4_500, 5_500)}`);
});

test('updates less often if an update takes longer', async () => {
  const opened = open();
  await opened.show(part(0, 100));
  await keepBusy(opened, 100, 10);
  assert.equal(opened.shown.updates, 101);
  Object.assign(opened.shown, { updates: 0, delay: 200 });
  await keepBusy(opened, 1_100, 10);
  assert.equal(opened.shown.updates, 17);
});

test('sends no update while the last one is on its way, and then only the latest text', async () => {
  const opened = open();
  const { log, shown, show } = opened;
  await show(part(0, 100));
  shown.delay = 60_000;
  await keepBusy(opened, 100, 10);
  log.editorsChanged();
  await show(part(0, 1_100, 'first '));
  await show(part(0, 1_100, 'second '));
  await pass(40_000);
  assert.equal(shown.updates, 2);
  shown.delay = 0;
  await pass(20_000);
  await pass(0);
  assert.deepEqual([shown.updates, shown.text], [3, numbered(0, 1_100, 'second ')]);
});

test('goes on if VS Code has dropped an update', async () => {
  const { log, shown, show } = open();
  await show(part(0, 10));
  shown.delay = 1e9;
  log.add(part(10, 11));
  await pass(100);
  shown.delay = 0;
  log.add(part(11, 12));
  await pass(120_100);
  assert.equal(shown.text, numbered(0, 12));
});

test("the notice of a paused log's end keeps all its lines", async () => {
  const { log, shown, show } = open();
  await show(part(0, 6_000));
  log.add({ text: '[Ended]\n', ends: [] });
  await pass(100);
  assert.equal(shown.text, `${numbered(0, 6_000)}[Ended]\n`);
});

test('goes on after an update that changes nothing, which VS Code never reports', async () => {
  const { log, shown, show } = open();
  await show(part(0, 10));
  await show(part(0, 10));
  log.add(part(10, 11));
  await pass(100);
  assert.equal(shown.text, numbered(0, 11));
});

test('appends lines below a reader, and holds back those that would drop others', async () => {
  const opened = open();
  const { log, shown, firstLine } = opened;
  await opened.show(part(0, 4_900));
  await opened.scrollTo(10);
  await keepBusy(opened, 4_900, 0.5);
  assert.equal(log.heldAt, undefined);
  await keepBusy(opened, 4_950, 2);
  assert.deepEqual([firstLine(), shown.text === numbered(0, 5_000), log.heldAt], ['line 10', true, 5_000]);
  await opened.scrollTo(4_980);
  await pass(100);
  assert.equal(firstLine(), 'line 5130');
});

test('holds lines back for a reader while another editor follows the log', async () => {
  const opened = open();
  const { log, shown, editors, firstLine } = opened;
  opened.split();
  await opened.show(part(0, 5_000));
  await opened.scrollTo(3_000);
  await keepBusy(opened, 5_000, 1);
  assert.equal(shown.updates, 1);
  const hidden = editors.splice(0, 1);
  log.editorsChanged();
  await pass(100);
  assert.ok(shown.text.endsWith('line 5099\n'));
  editors.push(...hidden);
  log.editorsChanged();
  assert.equal(firstLine(), 'line 3000');
});

test('keeps the lines of a user who scrolls up while an update is on its way', async () => {
  const { log, shown, show, firstLine, scrollTo } = open();
  await show(part(0, 5_000));
  shown.delay = 300;
  log.add(part(5_000, 5_100));
  await pass(100);
  await scrollTo(3_000);
  await pass(300);
  assert.deepEqual([firstLine(), shown.text.endsWith('line 5099\n')], ['line 3000', true]);
});

test('stops following if a search jumps to a match right after an update', async () => {
  const { log, editor, show, firstLine } = open();
  await show(part(0, 5_000));
  log.add(part(5_000, 5_100));
  await pass(100);
  editor.top = 901;
  log.scrolled(editor);
  assert.equal(firstLine(), 'line 1000');
});

test("keeps a reader's line in each new view that has it", async () => {
  const { editor, show, firstLine, scrollTo } = open(['[Pod a]', '[Pod b]']);
  await show({ ...part(500, 600), starts: 'later' });
  await scrollTo(32);
  assert.equal(firstLine(), 'line 529');
  await show(part(0, 700));
  assert.equal(firstLine(), 'line 529');
  await show(part(0, 700, '10:15 '));
  assert.equal(firstLine(), '10:15 line 529');
  await show({ ...part(0, 700), text: 'same\n'.repeat(700) });
  await show({ ...part(100, 900), text: 'same\n'.repeat(800) });
  assert.equal(editor.top, 431);
  await show({
    text: numbered(400, 500) + numbered(600, 700),
    ends: [...part(400, 500).ends, ...part(600, 700).ends],
  });
  assert.equal(firstLine(), 'line 600');
  await show(part(1_000, 1_100));
  assert.equal(firstLine(), 'line 1080');
});

/** A followed log in a busy window, which handles requests only in `catchUp`. */
async function openBusy(t: TestContext) {
  const opened = open();
  const { log, editor, show } = opened;
  await show(part(2_000, 2_100));
  await setImmediate();
  const queue: (() => void)[] = [];
  const reveal = editor.revealRange.bind(editor);
  editor.revealRange = (...args) =>
    void queue.push(() => {
      reveal(...args);
      log.scrolled(editor);
    });
  t.mock.method(commands, 'executeCommand', () => new Promise<void>((resolve) => queue.push(resolve)));
  const catchUp = async (): Promise<void> => {
    for (; queue.length > 0; await setImmediate()) queue.shift()?.();
  };
  return { ...opened, catchUp };
}

test('stops following if the user scrolls up right after moving the editor', async () => {
  const { log, editor, show, scrollTo } = open();
  await show(part(0, 100));
  Object.assign(editor, { viewColumn: 2 });
  log.editorsChanged();
  await scrollTo(0);
  assert.equal(editor.top, 0);
});

test('keeps the position if requests to show the end take effect after the user has scrolled up', async (t) => {
  const { log, editor, scrollTo, catchUp } = await openBusy(t);
  log.editorsChanged();
  log.editorsChanged();
  await scrollTo(0);
  await pass(600);
  await catchUp();
  assert.equal(editor.top, 0);
  log.editorsChanged();
  await catchUp();
  assert.equal(editor.top, 0);
});

test('follows again if the user returns to the end immediately', async () => {
  const { log, show, firstLine, scrollTo } = open();
  await show(part(0, 100));
  await scrollTo(0);
  await scrollTo(80);
  log.add({ text: numbered(100, 110) });
  await pass(400);
  assert.equal(firstLine(), 'line 90');
});

test('stops following if the user scrolls up while the end stays visible, until they scroll down', async () => {
  const { log, editor, show, scrollTo } = open();
  await show(part(0, 100));
  // VS Code leaves space below the last line.
  await scrollTo(85);
  await scrollTo(82);
  log.scrolled(editor);
  await show(part(0, 110));
  assert.equal(editor.top, 82);
  await scrollTo(95);
  await show(part(0, 120));
  assert.equal(editor.top, 100);
});

test('keeps following if VS Code scrolls up because the text has become shorter', async () => {
  const { editor, show, scrollTo } = open();
  await show(part(0, 100));
  await scrollTo(100);
  await scrollTo(95);
  await show(part(0, 200));
  assert.equal(editor.top, 180);
});

test("keeps following if an editor that can't scroll beyond the last line becomes taller", async (t) => {
  t.mock.method(workspace, 'getConfiguration', () => ({ get: () => false }));
  const { editor, show, scrollTo } = open();
  await show(part(0, 100));
  await scrollTo(85);
  await scrollTo(80);
  await show(part(0, 200));
  assert.equal(editor.top, 180);
});

test("keeps a reader's line if the window reports the old position after the text has changed", async (t) => {
  const { log, editor, show, firstLine, scrollTo, catchUp } = await openBusy(t);
  await scrollTo(75);
  await show(part(0, 2_100));
  await catchUp();
  log.editorsChanged();
  log.scrolled(editor);
  await catchUp();
  assert.equal(firstLine(), 'line 2075');
});

test('shows lines that arrive while the document is being opened', async () => {
  // VS Code ignores changes until the document is open.
  let update = (): unknown => undefined;
  const log = new LogDocument({
    clock,
    heading: [],
    placeholder: '[Empty]',
    update: () => update(),
    editors: () => [],
  });
  let text = log.give();
  log.add({ text: 'first\n', starts: 'first', isNewView: true });
  await pass(400);
  update = () => (text = log.give(text));
  log.editorsChanged();
  await pass(400);
  assert.equal(text, 'first\n');
});
