import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Forward } from '../../../../src/features/forward/forward.worker.ts';
import { FakeClock } from '../../fakeClock.ts';
import { FakeKubelet } from './fakeKubelet.ts';
import { absent, Client, FakeMemberWatch, leaving, pod, ready } from './support.ts';
import { type Arbitrary, fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';
import { until } from '../../waiting.ts';
import { acceptedOn, connectionsTo, listenersOn } from '../../../support/openSockets.ts';

// Tests a port forward with random sequences of events. Pods are deleted, are replaced or become unready.
// Clients connect and disconnect. The API server rejects requests. The sockets are real, but the clock is
// fake.

interface Model {
  /** The pod that would serve a new connection. */
  uid: string | undefined;
  leaving: string | undefined;
  next: number;
  /**
   * `pods` has the pods that were current at some time since the client connected. Their banners may still be
   * on the way.
   */
  readonly clients: { readonly client: Client; readonly pods: Set<string | undefined> }[];
}

interface Real {
  readonly member: FakeMemberWatch;
  readonly clock: FakeClock;
  readonly kubelet: FakeKubelet;
  readonly port: number;
}

type Step =
  | { readonly do: 'leave' | 'go' | 'come' | 'swap' | 'unready' | 'connect' | 'speak' | 'refuse' | 'accept' }
  | { readonly do: 'hangUp' | 'reset' | 'cut'; readonly which: number }
  | { readonly do: 'pass'; readonly ms: number };

const steps: Arbitrary<Step[]> = fc.array(
  fc.oneof(
    { weight: 4, arbitrary: fc.record({ do: fc.constantFrom('leave', 'go', 'come', 'swap', 'unready') }) },
    { weight: 5, arbitrary: fc.record({ do: fc.constantFrom('connect', 'speak') }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constantFrom('refuse', 'accept') }) },
    { weight: 2, arbitrary: fc.record({ do: fc.constantFrom('hangUp', 'reset', 'cut'), which: fc.nat(9) }) },
    {
      weight: 1,
      arbitrary: fc.record({ do: fc.constant<'pass'>('pass'), ms: fc.constantFrom(10, 1_000, 70_000) }),
    },
  ),
  { minLength: 1, maxLength: 30 },
);

async function take(what: Step, model: Model, real: Real): Promise<void> {
  const { member, clock, kubelet } = real;
  const name = `uid${model.next}`;
  switch (what.do) {
    case 'leave':
      model.leaving = model.uid ?? model.leaving;
      model.uid = undefined;
      return member.set(model.leaving === undefined ? absent() : leaving(model.leaving));
    case 'go':
      model.uid = model.leaving = undefined;
      return member.set(absent());
    case 'come':
      model.uid = name;
      model.next++;
      return member.set(model.leaving === undefined ? ready(name) : leaving(model.leaving, ready(name)));
    case 'swap':
      model.uid = name;
      model.leaving = undefined;
      model.next++;
      return member.set(ready(name));
    case 'unready':
      if (model.uid === undefined) return;
      model.leaving = undefined;
      member.set({ type: 'unready', why: 'probe', ...pod(model.uid) });
      return;
    case 'refuse':
      kubelet.refuse = { status: 404, message: 'pod not found' };
      return;
    case 'accept':
      kubelet.refuse = undefined;
      return;
    case 'connect': {
      const client = new Client(real.port);
      model.clients.push({ client, pods: new Set([model.uid]) });
      await until('connected', () => client.socket.readyState !== 'opening');
      return;
    }
    case 'speak':
      for (const { client } of model.clients) if (!client.socket.destroyed) client.socket.write('x');
      return;
    case 'hangUp':
      model.clients[what.which]?.client.socket.end();
      return;
    case 'reset':
      model.clients[what.which]?.client.socket.resetAndDestroy();
      return;
    case 'cut':
      kubelet.streams[what.which]?.ws.terminate();
      return;
    case 'pass':
      clock.advance(what.ms);
      return;
  }
}

/** Returns the uid in the banner that a client received, if any. */
function servedBy(client: Client): string | undefined {
  return /^<mongodb-0\.(.*?)>/.exec(client.text)?.[1];
}

const isWaiting = (client: Client): boolean => servedBy(client) === undefined && !client.socket.destroyed;

test('keeps its port, never uses a deleted pod, and leaves nothing open after random events', async () => {
  await fc.assert(
    fc.property(steps, async (taken) => {
      const clock = new FakeClock();
      const kubelet = await FakeKubelet.start((stream) => {
        stream.data(`<${stream.pod}>`);
        stream.onData((bytes) => stream.data(bytes));
      });
      const member = new FakeMemberWatch(ready('uid0'));
      const identity = {
        context: 'c',
        namespace: 'n',
        member: { type: 'ordinal', set: 'mongodb', ordinal: 0 },
        remotePort: 27017,
      } as const;
      const forward = new Forward({ identity, localPort: 0, member, connector: kubelet, clock });
      await forward.start();
      const real: Real = { member, clock, kubelet, port: forward.localPort };
      const model: Model = { uid: 'uid0', leaving: undefined, next: 1, clients: [] };
      try {
        for (const one of taken) {
          await take(one, model, real);
          for (const { client, pods } of model.clients) if (isWaiting(client)) pods.add(model.uid);
          if (model.uid !== undefined && !kubelet.refuse)
            await clock.advanceUntil(
              'all clients are served',
              () => !model.clients.some(({ client }) => isWaiting(client)),
            );
          assert.equal(forward.localPort, real.port);
          assert.equal(forward.state.type, model.uid === undefined ? 'waiting' : 'listening');
          for (const { client, pods } of model.clients) {
            const uid = servedBy(client);
            if (uid !== undefined) assert.ok(pods.has(uid), `served by ${uid}, which was already deleted`);
            if (uid === undefined || uid === model.uid || client.closed || client.socket.destroyed) continue;
            if (uid === model.leaving) {
              assert.equal(client.ended, false, 'a terminating pod keeps its connections');
              continue;
            }
            await clock.advanceUntil(`the connection to ${uid} ended with it`, () => client.closed, 1_000);
          }
        }
        // Finally, a ready pod serves new clients again.
        kubelet.refuse = undefined;
        member.set(ready('last'));
        clock.advance(5_000);
        const last = new Client(real.port);
        await clock.advanceUntil('the last client is served', () => servedBy(last) === 'last');
        last.socket.destroy();
      } finally {
        for (const { client } of model.clients) client.socket.destroy();
        forward.dispose();
        await clock.advanceUntil(
          'everything is closed',
          () => acceptedOn(forward.localPort) === 0 && connectionsTo(kubelet.server) === 0,
          5_000,
        );
        assert.equal(listenersOn(forward.localPort), 0);
        assert.equal(clock.pending, 0);
        await kubelet.stop();
      }
    }),
    {
      numRuns: rounds(60),
    },
  );
});
