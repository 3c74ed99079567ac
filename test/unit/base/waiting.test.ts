import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { ExpiringCache } from '../../../src/base/cache.ts';
import { Emitter } from '../../../src/base/emitter.ts';
import type { Clock } from '../../../src/base/timers.ts';
import { abortable, delay, poll, until } from '../../../src/base/waiting.ts';

/** A fake clock on which every delay passes at once. */
function fakeClock(): Clock & { time: number } {
  return {
    time: 0,
    now() {
      return this.time;
    },
    date: () => 0,
    after(ms, run) {
      this.time += ms;
      const timer = setImmediate(run);
      return { dispose: () => clearImmediate(timer) };
    },
  };
}

test('until sees a state that lasts for only one event, then stops checking', async () => {
  const changed = new Emitter<void>();
  const { signal } = new AbortController();
  let checks = 0;
  const result = until(changed.event, () => ++checks === 2 && 'second', signal);
  changed.fire();
  changed.fire();
  assert.equal(await result, 'second');
  assert.equal(checks, 2);
  assert.deepEqual(getEventListeners(signal, 'abort'), []);
});

test('until rejects if its check throws', async () => {
  await assert.rejects(
    until(new Emitter<void>().event, () => assert.fail('gone')),
    /gone/,
  );
});

test('poll returns the first result, or undefined after the timeout', async () => {
  const clock = fakeClock();
  assert.equal(await poll(() => clock.time >= 300 && clock.time, { clock, interval: 100 }), 300);
  assert.equal(await poll(() => false, { clock, interval: 100, timeout: 250 }), undefined);
  assert.equal(clock.time, 600);
});

test('waiting ends with the reason of a signal that aborts before or after the start', async () => {
  const clock = fakeClock();
  const waits = (signal: AbortSignal): Promise<unknown>[] => [
    delay(clock, 1, signal),
    until(new Emitter<void>().event, () => false, signal),
    poll(() => false, { clock, interval: 1, signal }),
    abortable(new Promise(() => undefined), signal),
  ];
  const controller = new AbortController();
  const started = waits(controller.signal);
  controller.abort(new Error('stopped'));
  await Promise.all([...started, ...waits(controller.signal)].map((one) => assert.rejects(one, /stopped/)));
});

test('the cache shares a call, keeps owners apart, and forgets errors and expired results', async () => {
  const cache = new ExpiringCache(100);
  const clock = fakeClock();
  const owner = { clock };
  let calls = 0;
  const get = (from = owner): Promise<number> => cache.get(from, 'key', async () => ++calls);
  await assert.rejects(
    cache.get(owner, 'key', async () => assert.fail('down')),
    /down/,
  );
  assert.deepEqual(await Promise.all([get(), get(), get({ clock })]), [1, 1, 2]);
  clock.time = 99;
  assert.equal(await get(), 1);
  clock.time = 101;
  assert.equal(await get(), 3);
  cache.clear(owner);
  assert.equal(await get(), 4);
});
