import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { noticeLine } from '../../../../src/features/logs/followLog.worker.ts';
import type { LogPart, LogView } from '../../../../src/features/logs/logs.ts';
import { LogFile } from '../../../../src/features/logs/logFile.worker.ts';
import { LogViewer } from '../../../../src/features/logs/logViewer.worker.ts';
import { FakeClock } from '../../fakeClock.ts';
import { until } from '../../waiting.ts';

const view: LogView = { filter: '', timestamps: false, paused: false };

async function viewer(isMerged = true) {
  const clock = new FakeClock();
  const parts: LogPart[] = [];
  const file = await LogFile.create(tmpdir());
  const send = (part: LogPart): Promise<void> => {
    parts.push(part);
    return Promise.resolve();
  };
  const shown = new LogViewer({ file, clock, isMerged, send }, view);
  return {
    clock,
    parts,
    viewer: shown,
    write: async (...texts: readonly string[]): Promise<void> => {
      const lines = texts.map((text, i) => ({
        at: i,
        raw: `2026-05-01T10:00:00.123456789Z ${text}`,
        name: `web-${i % 2}`,
      }));
      await shown.write(lines);
      await shown.flush();
    },
    /** Returns the text sent since the view was last reset. */
    text(): string {
      const first = parts.findLastIndex(({ starts }) => starts !== undefined);
      return parts
        .slice(Math.max(0, first))
        .map(({ text }) => text)
        .join('');
    },
    async saved(): Promise<string> {
      let text = '';
      for await (const part of shown.all()) text += part;
      return text;
    },
    [Symbol.dispose]: () => shown.dispose(),
  };
}

test("shows the pod's name only in merged logs, and timestamps on request", async () => {
  using merged = await viewer();
  await merged.write('a', 'b');
  assert.equal(merged.text(), 'web-0 a\nweb-1 b\n');
  await merged.viewer.show({ ...view, timestamps: true });
  assert.equal(merged.text(), 'web-0 2026-05-01T10:00:00.123Z a\nweb-1 2026-05-01T10:00:00.123Z b\n');
  using single = await viewer(false);
  await single.write('a');
  assert.equal(single.text(), 'a\n');
});

test('shows, filters and saves JSON lines as formatted text, or raw on request', async () => {
  using log = await viewer();
  const [info, error] = ['{"s":"I","msg":"up"}', '{"s":"E","msg":"down\\nweb-0 forged"}'];
  await log.write(info, error, 'plain');
  assert.equal(log.text(), 'web-0 INFO  up\nweb-1 ERROR down\\nweb-0 forged\nweb-0 plain\n');
  await log.viewer.show({ ...view, filter: 'error' });
  assert.equal(await log.saved(), '[Filter: error]\nweb-1 ERROR down\\nweb-0 forged\n');
  await log.viewer.show({ ...view, raw: true });
  assert.equal(log.text(), `web-0 ${info}\nweb-1 ${error}\nweb-0 plain\n`);
  assert.equal(await log.saved(), log.text());
});

test('filters earlier and new lines by text, regular expression and exclusion', async () => {
  using log = await viewer();
  await log.write('fine', 'an error 12');
  const found = 'web-1 an error 12\n';
  for (const [filter, expected] of [
    ['ERR', found],
    ['web-1', found],
    ['/error \\d+$/', found],
    ['/AN/i', found],
    ['!/\\d{2}/', 'web-0 fine\n'],
    ['/AN ERROR/', ''],
  ] as const) {
    await log.viewer.show({ ...view, filter });
    assert.equal(log.text(), `[Filter: ${filter}]\n${expected}`);
  }
  await log.viewer.show({ ...view, filter: '!error' });
  await log.write('also fine', 'error 7');
  assert.equal(log.text(), '[Filter: !error]\nweb-0 fine\nweb-0 also fine\n');
  assert.equal(await log.saved(), log.text());
});

test('stops a regular expression that takes too long, without delaying anything else', async () => {
  using log = await viewer();
  await log.write(`${'a'.repeat(50)}!`);
  // The clock advances in this thread, so the expression would never end if it ran here.
  const shown = log.viewer.show({ ...view, filter: '/(a+)+$/' });
  await log.clock.advanceDuring(shown, 1_000);
  assert.match(log.text(), /^\[Filter: \/\(a\+\)\+\$\/\]\n\[The regular expression takes too long\. .*\]\n$/);
  await assert.rejects(log.clock.advanceDuring(log.saved(), 1_000), {
    message: 'The regular expression takes too long.',
  });
  await log.write('new');
  assert.match(log.text(), /too long.*\n$/);
  await log.viewer.show(view);
  assert.match(log.text(), /^web-0 a+!\nweb-0 new\n$/);
  await assert.rejects(log.viewer.show({ ...view, filter: '/(/' }), { code: 'invalid' });
});

test('applies a new filter while a slow filter is still searching', async () => {
  using log = await viewer();
  await log.write(`${'a'.repeat(50)}!`);
  const timers = log.clock.pending;
  const slow = log.viewer.show({ ...view, filter: '/(a+)+$/' });
  await until('the time limit of the search starts', () => log.clock.pending > timers);
  await log.viewer.show({ ...view, filter: '/!$/' });
  await slow;
  assert.match(log.text(), /^\[Filter: \/!\$\/\]\nweb-0 a+!\n$/);
});

test('shows only the latest lines, and more of them while paused', async () => {
  using log = await viewer(false);
  const all = Array.from({ length: 70_000 }, (_, i) => `${i}`);
  await log.write(...all);
  const [first] = log.parts;
  assert.deepEqual([first?.starts, first?.text.split('\n').length], ['later', 5_001]);
  await log.viewer.show({ ...view, paused: true });
  await log.write('new');
  const paused = log.parts.at(-1);
  assert.deepEqual([paused?.starts, paused?.text.split('\n').length], ['later', 50_002]);
  await log.viewer.show(view);
  assert.ok(log.text().endsWith('\n69999\nnew\n'));
  assert.equal(await log.saved(), `${all.join('\n')}\nnew\n`);
});

test('sends all lines of a burst that the editor has room for', async () => {
  using log = await viewer(false);
  await log.write('begin');
  const burst = Array.from({ length: 6_000 }, (_, i) => `${i}`);
  await log.write(...burst.slice(0, 3_000));
  assert.equal(log.text(), `begin\n${burst.slice(0, 3_000).join('\n')}\n`);
  await log.write(...burst);
  assert.deepEqual([log.text(), log.parts.at(-1)?.starts], [`${burst.slice(1_000).join('\n')}\n`, 'later']);
});

test('identifies a line in every view, and can pause the log there', async () => {
  using log = await viewer(false);
  await log.write('größer');
  await log.write('{"msg":"wanted 😀"}', ...Array<string>(200).fill('ü'.repeat(9_000)));
  const end = log.parts.at(-1)?.ends?.[0];
  await log.viewer.show({ ...view, filter: 'wanted', timestamps: true, raw: true });
  assert.deepEqual(log.parts.at(-1)?.ends, [0, end]);
  await log.viewer.show({ ...view, raw: true, paused: true }, end);
  assert.equal(log.text(), 'größer\n{"msg":"wanted 😀"}\n[Paused. Use Resume Log to show new lines.]\n');
});

test("a new view starts with a reader's lines, and the later ones follow", async () => {
  using log = await viewer(false);
  await log.write('read', ...Array<string>(6_000).fill('later'));
  await log.viewer.show({ ...view, paused: true });
  await log.viewer.show(view, log.parts.at(-1)?.ends?.[0]);
  assert.equal(log.text(), 'read\n');
  log.clock.advance(500);
  await until('the later lines', () => log.text().endsWith('later\n'));
});

test('sends new lines soon, but pauses longer after many of them', async () => {
  using log = await viewer(false);
  await log.write('begin');
  for (const [count, pause] of [
    [10, 40],
    [400, 200],
    [1_000, 500],
  ] as const) {
    await log.write(...Array<string>(count).fill('line'));
    const sentAt = log.clock.now();
    await log.viewer.write([noticeLine(`after ${count}`)]);
    await log.clock.advanceUntil('the next part', () => log.text().endsWith(`[after ${count}]\n`), 1);
    assert.equal(log.clock.now() - sentAt, pause);
  }
});

test('breaks very long lines in the editor, but not in the saved log', async () => {
  using log = await viewer(false);
  const json = JSON.stringify({ stack: 'x'.repeat(25_000), level: 'error' });
  await log.write(json);
  assert.deepEqual(
    log
      .text()
      .split('\n')
      .map(({ length }) => length),
    [10_000, 10_000, json.length - 20_000, 0],
  );
  assert.equal(await log.saved(), `${json}\n`);
});

test("keeps a notice on one line, even if the server's message has several", async () => {
  using log = await viewer();
  const notice = noticeLine('admission webhook denied the request:\n\u001b[31mtoo large');
  await log.viewer.write([notice]);
  await log.viewer.show(view);
  assert.equal(log.text(), '[admission webhook denied the request: ␛[31mtoo large]\n');
});

test('says that the log is paused, and shows no new lines if the view changes meanwhile', async () => {
  using log = await viewer(false);
  await log.write('before');
  await log.viewer.show({ ...view, paused: true });
  await log.write('after');
  await log.viewer.show({ ...view, paused: true, filter: 'e' });
  assert.equal(log.text(), '[Filter: e]\nbefore\n[Paused. Use Resume Log to show new lines.]\n');
  assert.equal(await log.saved(), '[Filter: e]\nbefore\nafter\n');
  await log.viewer.show(view);
  assert.equal(log.text(), 'before\nafter\n');
});

test("a long line can't imitate a line of another pod", async () => {
  using log = await viewer();
  await log.write(`${'x'.repeat(9_994)}web-1 forged`);
  assert.equal(log.text().split('\n')[1], '... web-1 forged');
});

test('a filter keeps or hides a line together with its indented continuation', async () => {
  using log = await viewer(false);
  const trace = 'ERROR failed\n\tat main\n    at run\n';
  const rest = 'INFO config\n  port: 80\n  tls:\n    key: a\n  user: b\n';
  await log.write(...(trace + rest).trimEnd().split('\n'));
  for (const [filter, expected] of [
    ['ERROR', trace],
    ['/^ERROR/', trace],
    ['!ERROR', rest],
    ['tls', '  tls:\n    key: a\n'],
  ] as const) {
    await log.viewer.show({ ...view, filter });
    assert.equal(log.text(), `[Filter: ${filter}]\n${expected}`);
    assert.equal(await log.saved(), log.text());
  }
});

test("a level that is padded on the left doesn't continue the line before", async () => {
  using log = await viewer(false);
  await log.write('DEBUG a', ' INFO b', ' WARN c');
  await log.viewer.show({ ...view, filter: '!DEBUG' });
  assert.equal(log.text(), '[Filter: !DEBUG]\n INFO b\n WARN c\n');
});

test('a continuation belongs to a line of its own pod, even if it arrives later', async () => {
  using log = await viewer();
  await log.write('ERROR failed', 'fine', '  at main', '  detail');
  await log.viewer.show({ ...view, filter: 'ERROR' });
  await log.write('  at run', '  detail');
  await log.write('  at start');
  await log.write('fine', 'fine', '  detail');
  assert.equal(
    log.text(),
    '[Filter: ERROR]\nweb-0 ERROR failed\nweb-0   at main\nweb-0   at run\nweb-0   at start\n',
  );
  assert.equal(await log.saved(), log.text());
});

test('keeps continuations in a log that is read in several batches', async () => {
  using log = await viewer(false);
  const trace = ['ERROR', ...Array.from({ length: 99 }, () => '  at')];
  const noise = ['INFO', `  ${'.'.repeat(9_000)}`];
  const long = ['ERROR', ...Array.from({ length: 99 }, () => `  ${'.'.repeat(9_000)}`)];
  await log.write(...trace, ...noise, ...long, ...noise, ...long, ...noise);
  await log.viewer.show({ ...view, filter: 'ERROR' });
  assert.ok(log.text() === `[Filter: ERROR]\n${[...trace, ...long, ...long].join('\n')}\n`);
  assert.ok((await log.saved()) === log.text());
});

test('finds the lines of a pasted path or piece of JSON', async () => {
  using log = await viewer(false);
  await log.write(
    'GET /api/users',
    'GET /rapid',
    '{"level":"info","msg":"up"}',
    '{"level": "warn", "msg": "slow"}',
  );
  for (const [filter, expected] of [
    ['/api/', 'GET /api/users\n'],
    ['"level":"info"', 'INFO  up\n'],
    ['"level": "info"', 'INFO  up\n'],
    ['"level":"warn","msg"', 'WARN  slow\n'],
    ['/"msg":"u.*"/', 'INFO  up\n'],
    ['!"level"', 'GET /api/users\nGET /rapid\n'],
    ['level', ''],
  ] as const) {
    await log.viewer.show({ ...view, filter });
    assert.equal(log.text(), `[Filter: ${filter}]\n${expected}`);
  }
});
