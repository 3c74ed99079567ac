import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Forward } from '../../../../src/features/forward/forward.worker.ts';
import { FakeClock } from './fakeClock.ts';
import { FakeKubelet } from './fakeKubelet.ts';
import { absent, Client, FakeMemberWatch, leaving, pod, ready, until } from './support.ts';
import { type Arbitrary, fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';

// Tests a port forward with random sequences of events. Pods are deleted, are replaced or become unready. Clients connect and disconnect.
// The API server rejects requests. The sockets are real, but the clock is fake.

interface Model {
  /** The pod that would serve a new connection. */
  uid: string | undefined;
  leaving: string | undefined;
  next: number;
  readonly clients: { readonly client: Client }[];
}

interface Real {
  readonly forward: Forward;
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
  const { member, clock, kubelet, forward } = real;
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
      member.set({ is: 'unready', why: 'probe', ...pod(model.uid) });
      return;
    case 'refuse':
      kubelet.refuse = { status: 404, message: 'pod not found' };
      return;
    case 'accept':
      kubelet.refuse = undefined;
      return;
    case 'connect': {
      const client = new Client(real.port);
      const before = forward.counts().connections;
      model.clients.push({ client });
      await until(() => client.socket.readyState !== 'opening', 'connected');
      await until(() => forward.counts().connections > before || client.closed, 'accepted');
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

async function settle(): Promise<void> {
  for (let i = 0; i < 3; i++) await new Promise((resolve) => setTimeout(resolve, 1));
}

test('keeps its port, never uses a deleted pod, and leaves nothing open after random events', async () => {
  await fc.assert(
    fc.asyncProperty(steps, async (taken) => {
      const clock = new FakeClock();
      const kubelet = await FakeKubelet.start((stream) => {
        stream.data(`<${stream.pod}>`);
        stream.onData((bytes) => stream.data(bytes));
      });
      const member = new FakeMemberWatch(ready('uid0'));
      const identity = {
        context: 'c',
        namespace: 'n',
        member: { kind: 'ordinal', set: 'mongodb', ordinal: 0 },
        remotePort: 27017,
      } as const;
      const forward = new Forward({ identity, localPort: 0, member, connector: kubelet, clock });
      await forward.start();
      const real: Real = { forward, member, clock, kubelet, port: forward.localPort };
      const model: Model = { uid: 'uid0', leaving: undefined, next: 1, clients: [] };
      try {
        for (const one of taken) {
          const seen = new Set(model.clients.filter(({ client }) => servedBy(client) === undefined));
          await take(one, model, real);
          await settle();
          assert.equal(forward.localPort, real.port);
          assert.equal(forward.state.is, model.uid === undefined ? 'waiting' : 'listening');
          for (const entry of seen) {
            const uid = servedBy(entry.client);
            // If this step replaced the pod, either pod may have sent the banner.
            if (uid !== undefined && !['swap', 'come', 'go', 'leave'].includes(one.do))
              assert.equal(uid, model.uid, 'served by the current pod');
          }
          for (const { client } of model.clients) {
            const uid = servedBy(client);
            if (uid === undefined || uid === model.uid || client.closed || client.socket.destroyed) continue;
            if (uid === model.leaving) {
              assert.equal(client.ended, false, 'a terminating pod keeps its connections');
              continue;
            }
            clock.advance(1_000);
            await until(() => client.closed, `the connection to ${uid} ended with it`);
          }
        }
        // Finally, a ready pod serves new clients again.
        kubelet.refuse = undefined;
        member.set(ready('last'));
        clock.advance(5_000);
        const last = new Client(real.port);
        await until(() => servedBy(last) === 'last', 'the last client is served');
        last.socket.destroy();
      } finally {
        for (const { client } of model.clients) client.socket.destroy();
        forward.dispose();
        await until(() => {
          clock.advance(5_000);
          const { connections, websockets } = forward.counts();
          return connections === 0 && websockets === 0;
        }, 'everything is closed');
        assert.deepEqual(forward.counts(), { listeners: 0, connections: 0, websockets: 0, timers: 0 });
        assert.equal(clock.pending, 0);
        await kubelet.stop();
      }
    }),
    {
      numRuns: rounds(60),
    },
  );
});
