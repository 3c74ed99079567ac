import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { PendingWork } from '../../../src/base/pendingWork.ts';
import { FakeClock } from '../fakeClock.ts';

/** Returns whether the work is idle after all callbacks that need no timer. */
async function isIdle(idle: Promise<void>): Promise<boolean> {
  let result = false;
  void idle.then(() => (result = true));
  for (let turn = 0; turn < 5; turn++) await setImmediate();
  return result;
}

test('is busy until a timer has run or is disposed', async () => {
  const [work, clock] = [new PendingWork(), new FakeClock()];
  const timers = work.trackTimers(clock);
  timers.after(10, () => timers.after(10, () => undefined));
  const later = timers.after(1_000, () => undefined);
  const idle = work.whenIdle();
  later.dispose();
  clock.advance(10);
  assert.equal(await isIdle(idle), false);
  clock.advance(10);
  assert.equal(await isIdle(idle), true);
});

test('waits for work that follows failed work', async () => {
  const work = new PendingWork();
  const [first, second] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  void work.track(first.promise).catch(() => work.track(second.promise));
  const idle = work.whenIdle();
  first.reject(new Error('failed'));
  assert.equal(await isIdle(idle), false);
  second.resolve();
  assert.equal(await isIdle(idle), true);
});

test('waits for work that two threads pass back and forth', async () => {
  const [main, worker, clock] = [new PendingWork(), new PendingWork(), new FakeClock()];
  const push = (then: () => void) => worker.trackTimers(clock).after(10, then);
  push(() => main.trackTimers(clock).after(10, () => push(() => undefined)));
  const idle = main.whenIdle(() => worker.whenIdle());
  for (let step = 0; step < 3; step++) {
    assert.equal(await isIdle(idle), false);
    clock.advance(10);
  }
  assert.equal(await isIdle(idle), true);
});
