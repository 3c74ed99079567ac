import assert from 'node:assert/strict';
import { test } from 'node:test';
import { timelines } from '../../../src/model/mapItems.ts';
import { PodRecorder } from '../../../src/worker/podRecorder.ts';
import { Store } from '../../../src/worker/store.ts';
import { FakeClock } from '../forward/fakeClock.ts';
import { ago, NOW, pod, statefulSet } from '../model/support.ts';

const db = statefulSet({ name: 'db', spec: { replicas: 1 } });
type Options = Parameters<typeof pod>[2];

/** Watches a ready pod for 100 s, and lists `next` after an hour. Returns the phases after the pod's start, in seconds. */
function after(gap: 'stopped' | 'disconnected', ...next: readonly Options[]): string | undefined {
  const store = new Store('ctx');
  const clock = new FakeClock();
  clock.advance(NOW);
  const { history } = new PodRecorder(store, clock);
  const list = (...all: readonly Options[]): string | undefined => {
    const objects = all
      .map((options) => pod('db-0', db, { uid: 'first', ...options }))
      .map((one) => ({ ...one, meta: { ...one.meta, resourceVersion: String(clock.date()) } }));
    store.apply('pods', 'pods', { type: 'replace', objects });
    const [timeline] = timelines(db, { view: store, now: clock.date() }, history);
    return timeline?.phases
      .slice(1)
      .map(({ state, since }) => `${state} ${(since - NOW) / 1000}`)
      .join(', ');
  };
  store.apply('sets', 'statefulsets', { type: 'replace', objects: [db] });
  list({});
  clock.advance(100_000);
  if (gap === 'stopped') store.forget('pods', 'pods');
  clock.advance(3_500_000);
  return list(...next);
}

test('shows the time before an unobserved re-creation as unknown', () => {
  const next = { uid: 'second', created: -1800, readyFor: -1810 };
  assert.equal(after('stopped', next), 'ready -30, unknown 100, starting 1800, ready 1810');
  assert.equal(after('disconnected', next), 'ready -30, unknown 0, starting 1800, ready 1810');
});

test('shows the time before an unobserved recovery as unknown', () => {
  assert.equal(after('stopped', { readyFor: -3000 }), 'ready -30, unknown 100, ready 3000');
  assert.equal(after('disconnected', { readyFor: -3000 }), 'ready -30, unknown 0, ready 3000');
});

test('dates an unobserved failure by the Ready condition', () => {
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: ago(-2000) }];
  const failed = { ready: false, status: { conditions } };
  assert.equal(after('stopped', failed), 'ready -30, unknown 100, notReady 2000');
  assert.equal(after('disconnected', failed), 'ready -30, notReady 2000');
});

test('shows the time before an unobserved deletion as unknown', () => {
  assert.equal(after('stopped'), 'ready -30, unknown 100, missing 3600');
});

test('shows no gap if the pod has been ready all the time', () => {
  assert.equal(after('stopped', {}), 'ready -30');
});
