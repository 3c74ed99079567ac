import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventLines, type TypedEvent } from '../../../../src/features/page/events.ts';
import { isResolved } from '../../../../src/state/causes/podReasons.ts';
import { pod, statefulSet, warning } from '../../state/support.ts';

function event(type: TypedEvent['type'], name: string, message: string, minutesAgo: number): TypedEvent {
  const meta = { uid: `${name} ${message} ${minutesAgo}` };
  const involved = { kind: name.includes('-') ? 'Pod' : 'StatefulSet', name, uid: `uid-${name}` };
  return {
    type,
    meta,
    involved,
    reason: 'Reason',
    message,
    count: 2,
    last: -minutesAgo * 60_000,
  } as TypedEvent;
}

const lines = (...events: readonly TypedEvent[]): readonly string[] =>
  eventLines(events, 0).map(({ objects, message, count, age }) => `${objects}: ${message} ×${count} ${age}`);

test('lists current warnings first, and resolved ones last, and merges repeats across pods', () => {
  const repeated = event('warning', 'db-10', 'db-10 failed', 9);
  assert.deepEqual(
    lines(
      event('normal', 'db', 'scaled', 2),
      event('resolved', 'db-0', 'no node', 3),
      repeated,
      repeated,
      event('warning', 'db-2', 'db-2 failed', 5),
      event('warning', 'db-2', 'other', 4),
    ),
    [
      'db-2: other ×2 4m',
      'db-2, db-10: db-2 failed (and 1 similar) ×4 5m',
      'db: scaled ×2 2m',
      'db-0: no node ×2 3m',
    ],
  );
});

test("doesn't merge a set's warnings about different pods", () => {
  assert.equal(lines(...[0, 1].map((i) => event('warning', 'db', `create Pod db-${i}`, 3 - i))).length, 2);
});

test('names predecessors and only a few objects, and shortens huge messages', () => {
  const all = [0, 1, 2, 3, 4].map((i) => ({
    ...event('warning', `db-${i}`, 'x'.repeat(1e6), 5),
    isOfPredecessor: i === 0,
  }));
  const [line] = eventLines(all, 0);
  assert.equal(line?.objects, 'previous db-0, db-1, db-2 and 2 more');
  assert.equal(line.message.length, 1_001);
});

test('warnings from before a pod was Ready are resolved, even within the same second', () => {
  const ready = pod('web-0', statefulSet(), { readyFor: 300 });
  const { uid } = ready.meta;
  assert.ok(isResolved(warning(uid, 'FailedScheduling', 'the scheduler repeats itself late', 5), ready));
  assert.ok(isResolved(warning(uid, 'Unhealthy', 'Startup probe failed', 299.5), ready));
  assert.ok(!isResolved(warning(uid, 'Unhealthy', 'Liveness probe failed', 110), ready));
});
