import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TargetPod } from '../../../../src/features/forward/types.ts';
import type { Member } from '../../../../src/state/members/member.ts';
import type { DaemonSet, Pod, StatefulSet } from '../../../../src/state/objects/objects.ts';
import { findTargetPod } from '../../../../src/features/forward/forwardsHost.worker.ts';
import type { ResourceName } from '../../../../src/state/store/resources.ts';
import type { Session } from '../../../../src/state/session/session.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { daemonSet, NOW, orphaned, pod, statefulSet } from '../../state/support.ts';

/** Returns the occupant of a member. The store contains only `pods` and `set`. */
function at(
  member: Partial<Member>,
  pods: readonly Pod[],
  set?: StatefulSet | DaemonSet,
  store = new Store('c'),
): TargetPod | undefined {
  const put = (resource: ResourceName, object: Pod | StatefulSet | DaemonSet): void =>
    store.apply(resource, resource, { type: 'put', object });
  if (set) put(set.kind === 'StatefulSet' ? 'statefulsets' : 'daemonsets', set);
  for (const one of pods) put('pods', one);
  const session = { store, listed: () => true } as unknown as Session;
  const identity = { context: 'c', namespace: 'shop', remotePort: 80, member: member as Member };
  return findTargetPod(session, identity, NOW);
}

const ordinal = { type: 'ordinal', set: 'web', ordinal: 0 } as const;
const node = { type: 'node', set: 'web', node: 'n1' } as const;

test('keeps the connections of a terminating pod, even if its set was deleted', () => {
  const set = statefulSet();
  const pods = [pod('web-0', set, { uid: 'old', deleting: true })];
  const expected = { type: 'absent', why: 'pod web-0 is terminating', leaving: ['old'] };
  assert.deepEqual(at(ordinal, pods, set), expected);
  assert.deepEqual(at(ordinal, pods), expected);
});

test("uses a DaemonSet's next pod while the previous one is terminating", () => {
  const set = daemonSet();
  const old = pod('web-a', set, { uid: 'old', deleting: true, created: 100 });
  const next = pod('web-b', set, { uid: 'next', created: 10 });
  const found = at(node, [next, old], set);
  assert.deepEqual(
    [found?.type, found?.type === 'ready' && found.uid, found?.leaving],
    ['ready', 'next', ['old']],
  );
});

test('with maxSurge, uses the old pod until it is deleted', () => {
  const set = daemonSet();
  const old = pod('web-a', set, { uid: 'old', created: 100 });
  const next = pod('web-b', set, { uid: 'next', created: 10 });
  const found = at(node, [next, old], set);
  assert.equal(found?.type === 'ready' && found.uid, 'old');
});

test('assumes a new sandbox if all containers have restarted, even if none was seen stopped', () => {
  const set = statefulSet();
  const sandboxAfter = (...counts: readonly number[]): string => {
    const first = pod('web-0', set, { uid: 'same' });
    const containers = counts.flatMap((restarts) => first.containers.map((one) => ({ ...one, restarts })));
    const found = at(ordinal, [{ ...first, containers }], set);
    assert.ok(found?.type === 'ready');
    return found.sandbox;
  };
  assert.notEqual(sandboxAfter(1, 6), sandboxAfter(0, 5));
  assert.equal(sandboxAfter(0, 6), sandboxAfter(0, 5));
});

test("doesn't read all pods of the set", () => {
  const store = new Store('c');
  store.podsOf = () => assert.fail('reads all pods');
  const [sts, ds] = [statefulSet(), daemonSet()];
  assert.equal(at(ordinal, [pod('web-0', sts)], sts, store)?.type, 'ready');
  assert.equal(at(node, [pod('web-x', ds)], ds, store)?.type, 'ready');
});

test('ignores a pod with the same name but another owner', () => {
  const found = at(ordinal, [pod('web-0', statefulSet({ name: 'other' }))], statefulSet());
  assert.deepEqual(found, { type: 'absent', why: "pod web-0 doesn't exist" });
});

test('keeps the pod while its StatefulSet is re-created', () => {
  const set = statefulSet();
  const orphan = (revision: string): Pod =>
    orphaned(pod('web-0', set, { uid: 'kept', labels: { 'controller-revision-hash': revision } }));
  for (const now of [set, undefined]) {
    const found = at(ordinal, [orphan('web-5d8f')], now);
    assert.equal(found?.type === 'ready' && found.uid, 'kept');
  }
  assert.equal(at(ordinal, [orphan('other-5d8f')])?.type, 'absent');
  assert.equal(at(node, [orphan('5d8f')])?.type, 'absent');
});
