import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServerClock } from '../../../../src/kube/http/serverClock.ts';
import { FakeClock } from '../../fakeClock.ts';

const noon = Date.UTC(2026, 0, 1, 12);
const header = (ms: number): string => new Date(ms).toUTCString();

test("returns the server's date, even if the local clock differs", () => {
  const local = new FakeClock();
  const clock = new ServerClock(local);
  assert.equal(clock.date(), local.date());
  clock.update(header(noon));
  assert.equal(clock.date(), noon);
  local.advance(3000);
  assert.equal(clock.date(), noon + 3000);
});

test("ignores the date of a delayed response, but follows the server's clock when it is set back", () => {
  const local = new FakeClock();
  const clock = new ServerClock(local);
  clock.update(header(noon));
  local.advance(2000);
  clock.update(header(noon));
  assert.equal(clock.date(), noon + 2000);
  clock.update(header(noon - 60_000));
  assert.equal(clock.date(), noon - 60_000);
});

test('ignores a missing or invalid date', () => {
  const clock = new ServerClock(new FakeClock());
  clock.update(header(noon));
  clock.update(undefined);
  clock.update('yesterday');
  assert.equal(clock.date(), noon);
});
