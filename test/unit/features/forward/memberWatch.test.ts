import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Emitter } from '../../../../src/base/emitter.ts';
import type { TargetPod } from '../../../../src/features/forward/types.ts';
import { watchMember } from '../../../../src/features/forward/forwardsHost.worker.ts';
import type { Session } from '../../../../src/state/session/session.ts';

const ready = (uid: string): TargetPod => ({
  type: 'ready',
  name: 'mongodb-0',
  uid,
  sandbox: uid,
  ports: [],
});

/** Returns a fake session with the events that the watch uses. */
function fakeSession(changed = new Emitter<void>()): Session {
  return {
    store: { onDidChange: changed.event },
    onDidChange: new Emitter<void>().event,
  } as unknown as Session;
}

test('keeps the last pod while the lists are read again', () => {
  const changed = new Emitter<void>();
  const session = fakeSession(changed);
  let known: TargetPod | undefined;
  const watch = watchMember(
    () => session,
    new Emitter<void>().event,
    () => known,
  );
  const changes: TargetPod[] = [];
  watch.onDidChange((occupant) => changes.push(occupant));
  assert.equal(watch.targetPod.type, 'absent');
  const update = (now: TargetPod | undefined): void => {
    known = now;
    changed.fire();
  };
  update(ready('a'));
  update(undefined);
  update(ready('a'));
  assert.deepEqual(changes, [ready('a')], "a refresh isn't a change");
  update(undefined);
  update(ready('b'));
  assert.deepEqual(changes, [ready('a'), ready('b')]);
});

test('continues with a session that replaces the previous one', () => {
  const [first, second] = [fakeSession(), fakeSession()];
  let current = first;
  const replaced = new Emitter<void>();
  const watch = watchMember(
    () => current,
    replaced.event,
    (session) => ready(session === first ? 'old' : 'new'),
  );
  assert.deepEqual(watch.targetPod, ready('old'));
  current = second;
  replaced.fire();
  assert.deepEqual(watch.targetPod, ready('new'));
  watch.dispose();
});
