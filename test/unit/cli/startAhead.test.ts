import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { startAhead } from '../../../src/cli/startAhead.ts';

test('starts one input ahead, and keeps an early failure for its turn', async () => {
  const events: string[] = [];
  const start = (input: string): Promise<string> => {
    events.push(`start ${input}`);
    return input === 'b' ? Promise.reject(new Error('failed')) : Promise.resolve('done');
  };
  for (const [input, result] of startAhead(['a', 'b', 'c'], start)) {
    // Node reports an unhandled rejection by now.
    await setImmediate();
    events.push(`${input} ${await result.catch((error: Error) => error.message)}`);
  }
  assert.deepEqual(events, ['start a', 'start b', 'a done', 'start c', 'b failed', 'c done']);
});
