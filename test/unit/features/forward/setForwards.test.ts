import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SetForwards } from '../../../../src/features/forward/setForwards.worker.ts';
import { FakeClock } from '../../fakeClock.ts';
import { daemonSet, node } from '../../state/support.ts';

/** Forwards ports to a set without pods, with fake forwards. */
function forwardAll(set: { readonly kind: string }, nodes: readonly object[] = []) {
  const forwards = new Map<string, { isClosed: boolean; localPort: number }>();
  const members: unknown[] = [];
  const session = { listed: () => true, store: { setNamed: () => set, podsOf: () => [], nodes } };
  const deps = {
    sessions: { findForCluster: () => session, keepAlive: () => ({ dispose: () => undefined }) },
    forwards: {
      get: (id: string) => forwards.get(id),
      start({ member }: { member: unknown }, localPort: number) {
        members.push(member);
        forwards.set(String(localPort), { isClosed: false, localPort });
        return Promise.resolve(String(localPort));
      },
      stop: (id: string) => forwards.delete(id),
    },
    clock: new FakeClock(),
    log: () => undefined,
  };
  const sets = new SetForwards(deps as never);
  const member = { type: 'set', setKind: set.kind as 'StatefulSet', set: 'web' } as const;
  const identity = { context: 'c', namespace: 'shop', member, remotePort: 80 };
  const start = () => sets.start(session as never, { identity, localPort: 8080 });
  return { forwards, members, sets, start };
}

test('reserves a port for a failed node, but not for an excluded one', async () => {
  const tainted = (name: string, key: string) => node(name, { taints: [{ key, effect: 'NoSchedule' }] });
  const nodes = [node('n1'), tainted('n2', 'node.kubernetes.io/unreachable'), tainted('n3', 'gpu')];
  const { forwards, sets, start } = forwardAll(daemonSet(), nodes);
  await start();
  assert.deepEqual([...forwards.keys()], ['8080', '8081']);
  sets.dispose();
});

test('starts the forwards of a set again after they have ended', async () => {
  const set = { kind: 'StatefulSet', meta: { uid: 'web' }, replicas: 2, start: 0 };
  const { forwards, sets, start } = forwardAll(set);
  const id = await start();
  // The context pointed to another server for a while.
  for (const forward of forwards.values()) forward.isClosed = true;
  assert.equal(await start(), id);
  assert.deepEqual(
    [...forwards.values()].map(({ isClosed, localPort }) => [localPort, isClosed]),
    [
      [8080, false],
      [8081, false],
    ],
  );
  sets.dispose();
  assert.equal(forwards.size, 0);
});

test('rejects a huge set without listing its ordinals', async () => {
  const set = { kind: 'StatefulSet', meta: { uid: 'web' }, replicas: 2_000_000_000, start: 0 };
  const session = { listed: () => true, store: { setNamed: () => set, podsOf: () => [] } };
  const member = { type: 'set', setKind: 'StatefulSet', set: 'web' } as const;
  const identity = { context: 'c', namespace: 'shop', member, remotePort: 80 };
  await assert.rejects(new SetForwards({} as never).start(session as never, { identity, localPort: 0 }), {
    message: /^web has 2000000000 pods/,
  });
});

test('opens ports only for the ordinals from ordinals.start', async () => {
  const set = { kind: 'StatefulSet', meta: { uid: 'web' }, replicas: 2, start: 5 };
  const { members, sets, start } = forwardAll(set);
  await start();
  assert.partialDeepStrictEqual(members, [{ ordinal: 5 }, { ordinal: 6 }]);
  assert.equal(members.length, 2);
  sets.dispose();
});
