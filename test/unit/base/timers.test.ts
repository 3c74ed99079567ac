import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Throttle, systemClock } from '../../../src/base/timers.ts';
import { FakeClock } from '../fakeClock.ts';

test('keeps sending updates when the date is set back', (t) => {
  const clock = new FakeClock();
  let runs = 0;
  const coalescer = new Throttle(clock, 10, () => runs++);
  coalescer.request();
  clock.advance(0);
  assert.equal(runs, 1);
  t.mock.method(clock, 'date', () => -3_600_000);
  coalescer.request();
  clock.advance(10);
  assert.equal(runs, 2);
});

test('ignores a request that arrives after it was disposed', () => {
  const clock = new FakeClock();
  const coalescer = new Throttle(clock, 10, () => assert.fail('ran'));
  coalescer.dispose();
  coalescer.request();
  assert.equal(clock.pending, 0);
});

test('uses the date of the system only for dates', (t) => {
  const before = systemClock.now();
  t.mock.method(Date, 'now', () => 5);
  assert.equal(systemClock.date(), 5);
  assert.ok(systemClock.now() >= before);
});
