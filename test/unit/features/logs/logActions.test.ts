import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CommandFunction } from '../../../../src/host/command.ts';
import type { LogRange } from '../../../../src/features/logs/logs.ts';
import { fake } from '../../../support/fakeVscode.ts';

const { pauseLog, resumeLog, selectLogRange, toggleLogTimestamps, togglePreviousLog, toggleRawLog } =
  await import('../../../../src/features/logs/logActions.ui.ts');

/** Runs a command on a log that shows `range`, and returns the range that it requests. */
async function requested(command: CommandFunction, range: LogRange, ...answers: readonly string[]) {
  fake.reset(...answers);
  let result: LogRange | undefined;
  const podLogs = {
    find: () => ({ source: { range } }),
    openRange: (_: unknown, next: LogRange) => (result = next),
  };
  await command({ podLogs } as never);
  return result;
}

test('switches to the previous container and back, and keeps the time range', async () => {
  assert.deepEqual(await requested(togglePreviousLog, { since: 5 }), { since: 5, previous: true });
  assert.deepEqual(await requested(togglePreviousLog, { previous: true }), { previous: false });
});

test('replaces the time range, and keeps showing the previous container', async (t) => {
  t.mock.method(Date, 'now', () => 4_000_000);
  assert.deepEqual(await requested(selectLogRange, { since: 1, until: 2 }, 'Last hour'), { since: 400_000 });
  assert.deepEqual(await requested(selectLogRange, { previous: true }, 'Everything'), {
    since: 0,
    previous: true,
  });
});

test('accepts a custom time range only if it is valid', async () => {
  assert.deepEqual(await requested(selectLogRange, {}, 'Other…', '2020-04-20 22:00 - 23:00'), {
    since: Date.parse('2020-04-20T22:00'),
    until: Date.parse('2020-04-20T23:00'),
  });
  await assert.rejects(requested(selectLogRange, {}, 'Other…', 'noon'));
  assert.match(fake.texts('input').join(), /Enter a start time/);
});

test('pauses and resumes a log, and toggles its timestamps and raw JSON', async () => {
  const view = { paused: false, timestamps: false, raw: false };
  const podLogs = {
    find: () => ({ view }),
    show: (_: unknown, changes: object) => Object.assign(view, changes),
  };
  for (const [commands, expected] of [
    [[pauseLog, toggleLogTimestamps, toggleRawLog], true],
    [[resumeLog, toggleLogTimestamps, toggleRawLog], false],
  ] as const) {
    for (const command of commands) await command({ podLogs } as never);
    assert.deepEqual(view, { paused: expected, timestamps: expected, raw: expected });
  }
});
