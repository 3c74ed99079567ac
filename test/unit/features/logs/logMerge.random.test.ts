import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogLine } from '../../../../src/features/logs/logLines.ts';
import { LogMerge, type MergeSource } from '../../../../src/features/logs/logMerge.worker.ts';
import { FakeClock } from '../../fakeClock.ts';
import { fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';

function merge(deliver: () => Promise<void> = () => Promise.resolve()) {
  const clock = new FakeClock();
  // Small timestamps are those of a backlog.
  clock.advance(1e9);
  const lines: LogLine[] = [];
  const merged = new LogMerge(clock, (added) => {
    lines.push(...added);
    return deliver();
  });
  const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  return {
    clock,
    merged,
    texts: () => lines.map(({ raw }) => raw),
    pass: async (ms: number): Promise<void> => {
      for (let now = 0; now < ms; now += 50) {
        clock.advance(50);
        await settle();
      }
    },
  };
}

const write = (source: MergeSource, ...lines: readonly (readonly [at: number, text: string])[]) =>
  source.write(lines.map(([at, raw]) => ({ name: 'web-0', at, raw })));

test('merges logs by time, even if one responds later', async () => {
  const { merged, texts, pass } = merge();
  const [a, b] = [merged.add(), merged.add()];
  void write(a, [1, 'a1'], [4, 'a4'], [5, 'a5']);
  await pass(1_000);
  assert.deepEqual(texts(), []);
  void write(b, [2, 'b2'], [3, 'b3'], [6, 'b6']);
  await pass(1_000);
  assert.deepEqual(texts(), ['a1', 'b2', 'b3', 'a4', 'a5', 'b6']);
});

test("doesn't wait long for quiet logs", async () => {
  const { merged, texts, pass } = merge();
  const [a, b] = [merged.add(), merged.add()];
  void write(b, [1, 'b1']);
  await pass(5_000);
  void write(a, [2, 'a2']);
  await pass(100);
  assert.deepEqual(texts(), ['b1', 'a2']);
});

test("doesn't hold back a new line for a log that has just sent its latest one", async () => {
  const { clock, merged, texts, pass } = merge();
  const [a, b] = [merged.add(), merged.add()];
  void write(b, [clock.date() - 5, 'b']);
  void write(a, [clock.date(), 'a']);
  await pass(50);
  assert.deepEqual(texts(), ['b', 'a']);
});

test('keeps each line without a timestamp after the previous line', async () => {
  const { merged, texts, pass } = merge();
  const [a, b] = [merged.add(), merged.add()];
  void write(a, [1, 'long'], [0, 'rest'], [3, 'a3']);
  void write(b, [2, 'b2']);
  await pass(1_000);
  assert.deepEqual(texts(), ['long', 'rest', 'b2', 'a3']);
});

test('shows all logs even if the clock of a node is wrong', async () => {
  const { merged, texts, pass } = merge();
  const [late, other] = [merged.add(), merged.add()];
  void write(other, [1e6, 'other']);
  for (let i = 1; i < 100; i++) {
    void write(late, [i, `late ${i}`]);
    await pass(100);
  }
  assert.ok(texts().includes('other'));
  assert.equal(texts().length, 100);
});

test('keeps the order if reading the earlier lines of a log takes long', async () => {
  const { merged, texts, pass } = merge();
  const [busy, quiet] = [merged.add(), merged.add()];
  void write(quiet, [200 * 60_000, 'latest']);
  for (let minute = 1; minute < 200; minute++) {
    void write(busy, [minute * 60_000, `minute ${minute}`]);
    await pass(100);
  }
  await pass(1_000);
  assert.equal(texts().at(-1), 'latest');
});

test('stops reading a log until its buffered lines are delivered', async () => {
  let resume = (): void => undefined;
  const { merged, texts, pass } = merge(() => new Promise((resolve) => (resume = resolve)));
  const source = merged.add();
  const long = 'x'.repeat(200_000);
  assert.equal(write(source, [1, long]), undefined);
  const waits = write(source, [2, long]);
  assert.ok(waits);
  let isResumed = false;
  void waits.then(() => (isResumed = true));
  await pass(1_000);
  assert.deepEqual([texts().length, isResumed], [2, false]);
  resume();
  await pass(100);
  assert.equal(isResumed, true);
});

test('waits only once for logs that share a blocked connection', async () => {
  const { merged, texts, pass } = merge();
  const sources = Array.from({ length: 10 }, () => merged.add());
  for (const [i, source] of sources.entries()) void write(source, [i + 1, 'x'.repeat(300_000)]);
  await pass(400);
  assert.equal(texts().length, 10);
});

test('delivers each line once and keeps the order of each log', async () => {
  const step = fc.record({ source: fc.nat(3), at: fc.integer({ min: 1, max: 20 }), pause: fc.nat(400) });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), async (steps) => {
      const { merged, texts, pass } = merge();
      const sources = Array.from({ length: 4 }, () => merged.add());
      for (const [i, { source, at, pause }] of steps.entries()) {
        void write(sources[source]!, [at, `${source}:${i}`]);
        await pass(pause);
      }
      await pass(10_000);
      for (const source of sources.keys()) {
        const of = (all: readonly string[]): readonly string[] =>
          all.filter((text) => text.startsWith(`${source}:`));
        assert.deepEqual(of(texts()), of(steps.map((one, i) => `${one.source}:${i}`)));
      }
    }),
    { numRuns: rounds(30) },
  );
});

test('waits for a log whose buffer filled up before another log responded', async () => {
  const { merged, texts, pass } = merge();
  const [a, b] = [merged.add(), merged.add()];
  void write(a, [1, 'x'.repeat(300_000)])?.then(() => write(a, [2, 'a2']));
  await pass(500);
  void write(b, [3, 'b3']);
  await pass(1_000);
  assert.deepEqual(texts().slice(1), ['a2', 'b3']);
});

test('waits for a log whose buffer stayed full while another log was silent', async () => {
  const { merged, texts, pass } = merge();
  const [a, b] = [merged.add(), merged.add(), merged.add()];
  void write(a, [1, 'x'.repeat(300_000)])?.then(() => write(a, [2, 'a2']));
  void write(b, [3, 'b3']);
  await pass(3_000);
  assert.deepEqual(texts().slice(1), ['a2', 'b3']);
});
