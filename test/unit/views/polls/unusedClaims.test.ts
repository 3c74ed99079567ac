import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Session } from '../../../../src/state/session/session.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { UnusedClaims } from '../../../../src/views/polls/unusedClaims.worker.ts';
import { FakeClock } from '../../fakeClock.ts';
import { claim } from '../../state/support.ts';
import type { Claim } from '../../../../src/state/objects/objects.ts';
import type { Screen } from '../../../../src/views/polls/rowPoll.worker.ts';

class FakeClient {
  requests = 0;
  isDown = false;

  json({ path }: { path: string }): Promise<object> {
    if (path.endsWith('/pods')) this.requests++;
    return this.isDown ? Promise.reject(new Error('down')) : Promise.resolve({ items: [] });
  }
}

function screenWith(claims: readonly Claim[], isVisible: boolean): Screen {
  const sets = new Map([['', { children: [], summarized: [], claims }]]);
  return { visibleViews: isVisible ? ['sets'] : [], expanded: { sets, nodes: new Map() }, onPages: [] };
}

test('calls a claim unused only after an answer about that claim, and asks only for visible rows', async () => {
  const clock = new FakeClock();
  const client = new FakeClient();
  const session = { client, store: new Store('ctx') } as unknown as Session;
  const unused = new UnusedClaims({ session, clock, log: () => undefined, changed: () => undefined });
  const claims = [claim('data-db-0'), claim('data-db-1')];
  const after = async (ms: number): Promise<unknown> => {
    clock.advance(ms);
    await setImmediate();
    return [client.requests, ...claims.map((one) => unused.has(one))];
  };

  unused.follow(screenWith(claims.slice(0, 1), false));
  assert.deepEqual(await after(60_000), [0, false, false], 'hidden');
  unused.follow(screenWith(claims.slice(0, 1), true));
  assert.deepEqual(await after(500), [1, true, false]);
  unused.follow(screenWith(claims, true));
  assert.deepEqual(await after(0), [1, true, false], 'the last answer is older than the new claim');
  assert.deepEqual(await after(500), [2, true, true]);
  assert.deepEqual(await after(9_000), [2, true, true]);
  client.isDown = true;
  assert.deepEqual(await after(500), [3, false, false], "pods can't be listed");
  unused.dispose();
  assert.deepEqual(await after(60_000), [3, false, false]);
});

test('asks again soon after a round during which the computer slept', async () => {
  for (const isDown of [true, false]) {
    const clock = new FakeClock();
    const client = Object.assign(new FakeClient(), { isDown });
    const session = { client, store: new Store('ctx') } as unknown as Session;
    const unused = new UnusedClaims({ session, clock, log: () => undefined, changed: () => undefined });
    unused.follow(screenWith([claim('data-db-0')], true));
    clock.advance(3_600_000);
    await setImmediate();
    clock.advance(0);
    assert.equal(client.requests, isDown ? 2 : 1, 'only a failed round is repeated immediately');
    clock.advance(60_000);
    assert.equal(client.requests, 2);
    unused.dispose();
  }
});
