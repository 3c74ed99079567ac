import assert from 'node:assert/strict';
import { beforeEach, test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Range, TextEditor } from 'vscode';
import { commands, workspace } from '../../../support/fakeVscode.ts';
import { FakeClock } from '../../fakeClock.ts';

const { LogDocument } = await import('../../../../src/features/logs/logDocument.ui.ts');

const OMITTED =
  '[Earlier lines omitted. Pause the log to see more, or save it to get all loaded lines. Select Log Time Range loads older ones.]';
const numbered = (from: number, to: number): string =>
  Array.from({ length: to - from }, (_, i) => `line ${from + i}\n`).join('');

let clock: FakeClock;
beforeEach(() => void (clock = new FakeClock()));

/** Lets the fake window respond, and then advances the clock. */
async function pass(ms: number): Promise<void> {
  await setImmediate();
  clock.advance(ms);
}

/** A log in an editor that shows 20 lines. */
function open(heading: readonly string[] = []) {
  const shown = { text: '', top: 0, updates: 0 };
  const lines = (): readonly string[] => shown.text.split('\n');
  const editor = {
    viewColumn: 1,
    get document() {
      return { lineCount: lines().length };
    },
    get visibleRanges() {
      return [{ start: { line: shown.top }, end: { line: Math.min(shown.top + 20, lines().length - 1) } }];
    },
    revealRange({ start }: Range, type?: number) {
      shown.top = type === undefined ? Math.max(0, start.line - 20) : start.line;
    },
  } as unknown as TextEditor;
  const log = new LogDocument(clock, heading, () => {
    shown.updates++;
    shown.text = log.give();
    log.processed([editor]);
    log.scrolled(editor);
  });
  return {
    log,
    editor,
    shown,
    firstLine: () => lines()[shown.top],
    scrollTo: async (line: number): Promise<void> => {
      // VS Code scrolls by itself soon after a change.
      await pass(50);
      shown.top = line;
      log.scrolled(editor);
    },
  };
}

test('follows new lines, and shows the latest 5,000', async () => {
  const { log, shown, firstLine } = open();
  log.add({ text: numbered(0, 100), starts: 'first', isNewView: true });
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
  const { log, shown } = open();
  log.add({ text: '[Some logs.]\n', starts: 'first', isNewView: true, caveat: 'Some logs.' });
  assert.equal(shown.text, '[Some logs.]\n');
  log.add({ text: numbered(0, 5_000), caveat: 'Some logs.' });
  await pass(400);
  assert.equal(shown.text, `[Some logs. ${OMITTED.slice(1)}\n${numbered(0, 5_000)}`);
});

test('shows new lines immediately, unless the text has just changed', async () => {
  const { log, shown } = open();
  log.add({ text: 'first\n', starts: 'first', isNewView: true });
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

/** Adds 10 lines of 100 characters every 100 ms. */
async function keepBusy(
  { log }: ReturnType<typeof open>,
  seconds: number,
  afterEach = () => {},
): Promise<void> {
  for (let i = 0; i < seconds * 10; i++) {
    log.add({ text: `${String(clock.now()).padEnd(99, '.')}\n`.repeat(10) });
    await pass(100);
    afterEach();
  }
}

test('keeps the text of a busy log short, mostly appends to it, and shows all lines once it is quiet', async () => {
  const opened = open();
  const { log, shown } = opened;
  log.add({ text: numbered(0, 5_000), starts: 'first', isNewView: true });
  await keepBusy(opened, 10);
  let [before, cuts] = [shown.text, 0];
  await keepBusy(opened, 10, () => {
    assert.ok(shown.text.length < 102_000 && shown.text.startsWith(OMITTED));
    assert.equal(opened.firstLine(), shown.text.split('\n').at(-21));
    assert.ok(shown.text.includes(`\n${clock.now() - 100}.`), 'the latest line is shown within 100 ms');
    if (!shown.text.startsWith(before)) cuts++;
    before = shown.text;
  });
  assert.ok(cuts <= 2, `${cuts} of 100 updates replace the text`);
  await pass(3_000);
  assert.equal(shown.text.split('\n').length, 5_002);
});

test("doesn't shorten a busy log that the user is reading", async () => {
  const opened = open();
  opened.log.add({ text: numbered(0, 100), starts: 'first', isNewView: true });
  await opened.scrollTo(10);
  await keepBusy(opened, 20);
  assert.deepEqual([opened.firstLine(), opened.shown.text.split('\n').length], ['line 10', 2_101]);
});

test('keeps the scroll position when the text is replaced', async () => {
  const { log, shown, firstLine, scrollTo } = open(['[Pod a]', '[Pod b]']);
  log.add({ text: numbered(500, 600), starts: 'later', isNewView: true });
  await scrollTo(32);
  assert.equal(firstLine(), 'line 529');
  log.add({ text: numbered(0, 700), starts: 'first', isNewView: true });
  assert.equal(firstLine(), 'line 529');
  log.add({ text: 'only this matches\n', starts: 'first', isNewView: true });
  assert.equal(shown.top, 0);
});

/** A followed log in a busy window, which handles requests only in `catchUp`. */
async function openBusy(t: TestContext) {
  const opened = open();
  const { log, editor } = opened;
  log.add({ text: numbered(0, 100), starts: 'first', isNewView: true });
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
  const { log, editor, shown, scrollTo } = open();
  log.add({ text: numbered(0, 100), starts: 'first', isNewView: true });
  Object.assign(editor, { viewColumn: 2 });
  log.processed([editor]);
  await scrollTo(0);
  assert.equal(shown.top, 0);
});

test('keeps the position if requests to show the end take effect after the user has scrolled up', async (t) => {
  const { log, editor, shown, scrollTo, catchUp } = await openBusy(t);
  log.processed([editor]);
  log.processed([editor]);
  await scrollTo(0);
  await pass(600);
  await catchUp();
  assert.equal(shown.top, 0);
  log.processed([editor]);
  await catchUp();
  assert.equal(shown.top, 0);
});

test('follows again if the user returns to the end immediately', async () => {
  const { log, firstLine, scrollTo } = open();
  log.add({ text: numbered(0, 100), starts: 'first', isNewView: true });
  await scrollTo(0);
  await scrollTo(80);
  log.add({ text: numbered(100, 110) });
  await pass(400);
  assert.equal(firstLine(), 'line 90');
});

test('stops following if the user scrolls up while the end stays visible, until they scroll down', async () => {
  const { log, editor, shown, scrollTo } = open();
  log.add({ text: numbered(0, 100), starts: 'first', isNewView: true });
  // VS Code leaves space below the last line.
  await scrollTo(85);
  await scrollTo(82);
  log.scrolled(editor);
  log.add({ text: numbered(0, 110), starts: 'first', isNewView: true });
  assert.equal(shown.top, 82);
  await scrollTo(95);
  log.add({ text: numbered(0, 120), starts: 'first', isNewView: true });
  assert.equal(shown.top, 100);
});

test('keeps following if VS Code scrolls up because the text has become shorter', async () => {
  const { log, shown, scrollTo } = open();
  log.add({ text: numbered(0, 100), starts: 'first', isNewView: true });
  await scrollTo(100);
  await scrollTo(95);
  log.add({ text: numbered(0, 200), starts: 'first', isNewView: true });
  assert.equal(shown.top, 180);
});

test("keeps following if an editor that can't scroll beyond the last line becomes taller", async (t) => {
  t.mock.method(workspace, 'getConfiguration', () => ({ get: () => false }));
  const { log, shown, scrollTo } = open();
  log.add({ text: numbered(0, 100), starts: 'first', isNewView: true });
  await scrollTo(85);
  await scrollTo(80);
  log.add({ text: numbered(0, 200), starts: 'first', isNewView: true });
  assert.equal(shown.top, 180);
});

test('shows lines that arrive while the document is being opened', async () => {
  // VS Code ignores changes until the document is open.
  let update = (): unknown => undefined;
  const log = new LogDocument(clock, [], () => update());
  let text = log.give();
  log.add({ text: 'first\n', starts: 'first', isNewView: true });
  update = () => (text = log.give());
  log.processed([]);
  await pass(400);
  assert.equal(text, 'first\n');
});
