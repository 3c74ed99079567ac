import assert from 'node:assert/strict';
import { test } from 'node:test';
import { timelines } from '../../../../src/features/page/timelines.ts';
import { PodRecorder } from '../../../../src/state/session/podRecorder.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { FakeClock } from '../../fakeClock.ts';
import { ago, node, NOW, pod, statefulSet } from '../support.ts';

const db = statefulSet({ name: 'db', spec: { replicas: 1 } });
type Options = Parameters<typeof pod>[2];

/**
 * Watches a ready pod for 100 s, and lists `next` after an hour. Returns the phases after the pod's start, in
 * seconds.
 */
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
  assert.equal(after('stopped', next), 'ready -30, unknown 100, ready 1810');
  assert.equal(after('disconnected', next), 'ready -30, unknown 0, ready 1810');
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

/** Changes the node of a Ready pod every 100 s. Returns the phases after the pod's start, in seconds. */
function outage(isMapOpen: boolean, ...statuses: readonly string[]): string | undefined {
  const store = new Store('ctx');
  const clock = new FakeClock();
  clock.advance(NOW);
  const { history } = new PodRecorder(store, clock);
  const read = () => timelines(db, { view: store, now: clock.date() }, history)[0];
  store.apply('sets', 'statefulsets', { type: 'replace', objects: [db] });
  store.apply('pods', 'pods', { type: 'replace', objects: [pod('db-0', db)] });
  for (const status of statuses) {
    const since = clock.date();
    const meta = { ...node('n1').meta, resourceVersion: String(since) };
    const objects = [{ ...node('n1'), meta, conditions: [{ type: 'Ready', status, since }] }];
    store.apply('nodes', 'nodes', { type: 'replace', objects });
    if (isMapOpen) read();
    clock.advance(100_000);
  }
  return read()
    ?.phases.slice(1)
    .map(({ state, since }) => `${state} ${(since - NOW) / 1000}`)
    .join(', ');
}

test("shows the outages of a node, even if its pod doesn't change", () => {
  for (const isMapOpen of [true, false]) {
    assert.equal(outage(isMapOpen, 'False'), 'ready -30, notReady 0');
    assert.equal(
      outage(isMapOpen, 'True', 'False', 'Unknown', 'True', 'False', 'True'),
      'ready -30, notReady 100, ready 300, notReady 400, ready 500',
    );
  }
});

test('dates the events that a resumed watch replays by the Ready condition, not by their arrival', () => {
  const notReady = { conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: ago(-5) }] };
  for (const [events, expected] of [
    [[{ node: '' }, { phase: 'Pending' }, { readyFor: -5 }], 'ready 5'],
    [[{ node: '' }, { phase: 'Pending', status: notReady }, { readyFor: -5 }], 'ready 5'],
    [[{ node: '' }, { phase: 'Pending' }, { readyFor: -12 }], 'ready 12'],
    [[{ node: '' }, { phase: 'Pending' }, { ready: false, status: notReady }], 'notReady 5'],
  ] as const) {
    const store = new Store('ctx');
    const clock = new FakeClock();
    const { history } = new PodRecorder(store, clock);
    store.apply('sets', 'statefulsets', { type: 'replace', objects: [db] });
    const read = () => timelines(db, { view: store, now: clock.date() }, history)[0]?.phases.at(-1);
    clock.advance(NOW);
    read();
    clock.advance(30_000);
    for (const [i, options] of events.entries()) {
      const next = pod('db-0', db, { uid: 'second', created: -5, ...options });
      const object = { ...next, meta: { ...next.meta, resourceVersion: String(i) } };
      store.apply('pods', 'pods', { type: 'put', object });
    }
    const { state, since = 0 } = read() ?? {};
    assert.equal(`${state} ${(since - NOW) / 1000}`, expected);
  }
});
