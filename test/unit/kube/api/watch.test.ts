import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { UserError } from '../../../../src/base/errors.ts';
import type { Client } from '../../../../src/kube/client.ts';
import { ResourceWatch } from '../../../../src/kube/api/watch.ts';
import { FakeClock } from '../../fakeClock.ts';
import { answerStatus, clientFor, FakeApiServer } from '../support.ts';
import type { Delta, RawObject, WatchState } from '../../../../src/kube/api/types.ts';
import { until } from '../../waiting.ts';

interface Thing {
  readonly name: string;
  readonly uid: string;
}

const thing = (name: string, uid: string, resourceVersion: string): object => ({
  metadata: { name, uid, resourceVersion },
});

/** A watch on a fake server with a fake clock. Records deltas and states. */
class Bench implements AsyncDisposable {
  readonly server = new FakeApiServer();
  readonly clock = new FakeClock();
  readonly deltas: string[] = [];
  readonly states: WatchState[] = [];
  /** The responses to the watch requests, in the order of the requests. */
  readonly streams: ServerResponse[] = [];
  lists = 0;
  /** The response to a list request: either the objects or an error code. */
  list: object[] | number = [];
  /** The response to a list at an exact version, if it differs from `list`. */
  past: object[] | number | undefined;
  version = '10';
  /** Errors for the next watch requests. */
  failures: { code: number; reason: string; retryAfter?: string }[] = [];
  /** How a gateway fails the next watch requests: with a status, or by resetting the connection. */
  cuts: (number | 'reset')[] = [];
  /** How long (ms) each of these failures takes. */
  cutAfter = 0;
  client!: Client;
  watched!: ResourceWatch<Thing>;

  async start(): Promise<this> {
    await this.server.start();
    this.server.handle = (_request, response, url) => {
      if (url.searchParams.has('watch')) return this.#watch(response);
      if (url.searchParams.get('limit') !== '1') this.lists++;
      const items = url.searchParams.has('resourceVersionMatch') ? (this.past ?? this.list) : this.list;
      if (typeof items === 'number') return answerStatus(response, items, 'X');
      const [, name] = /metadata\.name=(.*)/.exec(url.searchParams.get('fieldSelector') ?? '') ?? [];
      const selected = items.filter((item) => !name || (item as RawObject).metadata?.name === name);
      response.end(JSON.stringify({ metadata: { resourceVersion: this.version }, items: selected }));
    };
    this.client = clientFor(this.server.url);
    this.watched = new ResourceWatch<Thing>({
      client: this.client,
      path: '/api/v1/things',
      query: { labelSelector: 'a' },
      trim: (raw) => (raw as { metadata: Thing }).metadata,
      clock: this.clock,
      log: () => undefined,
      random: () => 0.5,
    });
    this.watched.onState((s) => this.states.push(s));
    this.watched.onDelta((d) => this.deltas.push(show(d)));
    this.watched.start();
    return this;
  }

  #watch(response: ServerResponse): void {
    const cut = this.cuts.shift();
    if (cut) {
      this.clock.advance(this.cutAfter);
      return void (cut === 'reset' ? response.destroy() : response.writeHead(cut).end('<html></html>'));
    }
    const failure = this.failures.shift();
    if (failure) {
      if (failure.retryAfter) response.setHeader('retry-after', failure.retryAfter);
      return answerStatus(response, failure.code, failure.reason);
    }
    response.writeHead(200, { 'content-type': 'application/json' });
    response.flushHeaders();
    this.streams.push(response);
  }

  get watches(): URLSearchParams[] {
    return this.server.requests
      .filter((r) => r.includes('watch=true'))
      .map((r) => new URL(r, 'http://x').searchParams);
  }

  send(type: string, object: object, stream = this.streams.at(-1)): void {
    stream?.write(`${JSON.stringify({ type, object })}\n`);
  }

  /** Fails unless the watch is paused until its timer fires. No request is under way then. */
  async assertWaits(): Promise<void> {
    await setImmediate();
    assert.equal(this.clock.pending, 1, 'the watch still waits');
  }

  is(state: WatchState['type']): boolean {
    return this.watched.state.type === state;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.watched.stop();
    this.client.dispose();
    await this.server[Symbol.asyncDispose]();
  }
}

function show(delta: Delta<Thing>): string {
  if (delta.type === 'replace') return `= ${delta.objects.map((o) => `${o.name}/${o.uid}`).join(' ')}`.trim();
  return delta.type === 'put' ? `+ ${delta.object.name}/${delta.object.uid}` : `- ${delta.uid}`;
}

test('starts the watch at the resource version of the list, and treats a re-created object as a new one', async () => {
  await using bench = new Bench();
  bench.list = [thing('a', '1', '5')];
  await bench.start();
  await until('it is live', () => bench.is('live') && bench.streams.length === 1);
  const [query] = bench.watches;
  assert.equal(query?.get('resourceVersion'), '10');
  assert.equal(query?.get('allowWatchBookmarks'), 'true');
  assert.equal(query?.get('labelSelector'), 'a');
  assert.equal(query?.get('timeoutSeconds'), '360');
  assert.ok(!bench.server.requests.some((r) => r.includes('resourceVersion=0')));
  bench.send('DELETED', thing('a', '1', '11'));
  bench.send('ADDED', thing('a', '2', '12'));
  await until('the events arrive', () => bench.deltas.length === 3);
  assert.deepEqual(bench.deltas, ['= a/1', '- 1', '+ a/2']);
  assert.deepEqual(
    bench.states.map((s) => s.type),
    ['connecting', 'live'],
  );
});

test('reads lists in pages, and reports each page as it arrives', async () => {
  await using bench = new Bench();
  const pages = new Map([
    [null, { next: 'p2', items: [thing('a', '1', '1')] }],
    ['p2', { next: 'p3', items: [thing('b', '2', '2')] }],
    ['p3', { next: '', items: null }],
  ]);
  await bench.start();
  bench.watched.stop();
  bench.deltas.length = 0;
  bench.server.handle = (_request, response, url) => {
    if (url.searchParams.has('watch')) return response.writeHead(200).flushHeaders();
    assert.equal(url.searchParams.get('limit'), url.searchParams.has('continue') ? '2000' : '500');
    const page = pages.get(url.searchParams.get('continue'));
    response.end(
      JSON.stringify({ metadata: { resourceVersion: '9', continue: page?.next }, items: page?.items }),
    );
  };
  bench.watched.onPage((objects) => bench.deltas.push(`page ${objects.map(({ name }) => name).join()}`));
  bench.watched.start();
  await until('it is live', () => bench.is('live'));
  assert.deepEqual(bench.deltas, ['page a', 'page b', '= a/1 b/2']);
});

test('resumes an interrupted watch from its last version or bookmark without listing again', async () => {
  await using bench = new Bench();
  await bench.start();
  await until('it is live', () => bench.streams.length === 1 && bench.is('live'));
  // Break the connection in the middle of the next line.
  const event = JSON.stringify({ type: 'ADDED', object: thing('a', '1', '20') });
  bench.streams[0]?.write(`${event}\n{"type":"ADDED","object":{"meta`);
  await until('the event arrives', () => bench.deltas.length === 2);
  [bench.list, bench.version] = [[thing('a', '1', '20')], '20'];
  bench.streams[0]?.destroy();
  await until('it watches again', () => bench.streams.length === 2);
  assert.equal(bench.watches[1]?.get('resourceVersion'), '20');
  bench.send('BOOKMARK', { metadata: { resourceVersion: '30' } });
  bench.clock.advance(6000);
  bench.streams[1]?.end();
  await until('it watches a third time', () => bench.streams.length === 3);
  assert.equal(bench.watches[2]?.get('resourceVersion'), '30');
  assert.ok(bench.is('live'), "a regular end isn't a failure");
  assert.equal(bench.lists, 1);
  assert.deepEqual(bench.deltas, ['=', '+ a/1']);
  assert.equal(bench.server.requests.length, 5, 'only the interruption costs a further request');
});

/** What a server has after an interruption. The watch has listed `before`, and then received `events`. */
interface Return extends Partial<Pick<Bench, 'list' | 'past' | 'version'>> {
  readonly before?: object[];
  readonly events?: readonly (readonly [string, object])[];
}

const [a, b] = [thing('a', '1', '5'), thing('b', '2', '8')];
const inNamespace = (namespace: string, object: object): object => ({
  metadata: { ...(object as RawObject).metadata, namespace },
});
const deletionOfB = ['DELETED', thing('b', '2', '11')] as const;
const returns: Readonly<Record<'resumes' | 'lists again', Readonly<Record<string, Return>>>> = {
  resumes: {
    'nothing has changed': { list: [a, b], past: 410 },
    'the objects have changed since': { list: [thing('b', '3', '15')], past: [a, b] },
    'the first object has appeared since': { before: [], list: [thing('c', '3', '15')], past: [] },
    'the last event was a deletion': { events: [deletionOfB], list: [a], past: 410 },
    'a whole namespace was deleted': {
      before: [inNamespace('gone', b), inNamespace('shop', a)],
      events: [['DELETED', inNamespace('gone', thing('b', '2', '11'))]],
      list: [inNamespace('shop', a)],
    },
    'the last object was deleted': { before: [b], events: [deletionOfB], list: [] },
  },
  'lists again': {
    "the server's version is lower": { list: [a, b], version: '9' },
    'a new cluster has the same names and versions': { list: [thing('a', '3', '5'), thing('b', '4', '8')] },
    'a new cluster has no objects': { list: [] },
    'only the new cluster has objects': { before: [], list: [a] },
    'a new cluster lacks the deleted object, too': { events: [deletionOfB], list: [] },
    'a restore has undone a listed change': { list: [a, thing('b', '2', '6')] },
    'a restore has undone a watched change': { events: [['MODIFIED', thing('a', '1', '11')]], list: [a, b] },
    'a restore has undone a deletion': { events: [deletionOfB], list: [a, b] },
    'the objects differ, and their past is compacted': { list: [a], past: 410 },
  },
};

for (const [outcome, cases] of Object.entries(returns))
  for (const [title, { before = [a, b], events = [], ...server }] of Object.entries(cases))
    test(`${outcome} after an interruption if ${title}`, async () => {
      await using bench = new Bench();
      bench.list = before;
      await bench.start();
      await until('it is live', () => bench.is('live'));
      for (const [type, object] of events) bench.send(type, object);
      await until('the events arrive', () => bench.deltas.length === 1 + events.length);
      Object.assign(bench, { version: '20', ...server });
      bench.streams[0]?.destroy();
      await until('it watches again', () => bench.streams.length === 2);
      assert.equal(bench.lists, outcome === 'resumes' ? 1 : 2);
      assert.ok(bench.is('live'));
    });

test('lists again immediately after a 410, but waits if the 410 repeats', async () => {
  await using bench = new Bench();
  await bench.start();
  await until('it is live', () => bench.streams.length === 1 && bench.is('live'));
  bench.list = [thing('b', '2', '40')];
  bench.version = '40';
  bench.send('ERROR', { kind: 'Status', code: 410, reason: 'Expired', message: 'too old' });
  await until('it lists again', () => bench.lists === 2 && bench.streams.length === 2);
  assert.equal(bench.watches[1]?.get('resourceVersion'), '40');
  assert.deepEqual(bench.deltas, ['=', '= b/2']);
  assert.ok(bench.is('live'));
  bench.failures = Array.from({ length: 50 }, () => ({ code: 410, reason: 'Expired' }));
  bench.streams[1]?.destroy();
  await bench.clock.advanceUntil('it waits', () => bench.lists >= 3 && bench.clock.pending > 0, 100);
  await bench.assertWaits();
});

test('waits if each watch ends with a 410, even after a second', async () => {
  await using bench = await new Bench().start();
  for (const count of [1, 2]) {
    await until('it watches', () => bench.streams.length === count);
    bench.clock.advance(1_500);
    bench.send('ERROR', { kind: 'Status', code: 410, reason: 'Expired', message: 'too old' });
  }
  await until('it waits', () => bench.is('retrying'));
});

test('stays live for a quiet day, in which each watch ends and its version has expired', async () => {
  await using bench = await new Bench().start();
  const minutes = 6;
  for (let round = 0; round < (24 * 60) / minutes; round++) {
    const streams = 2 * round;
    await until('it watches', () => bench.streams.length === streams + 1 || (!bench.is('live') && round > 0));
    await until('it is live', () => bench.states.length > 1);
    assert.deepEqual(bench.states, [{ type: 'connecting' }, { type: 'live' }]);
    bench.clock.advance(minutes * 60_000);
    bench.streams.at(-1)?.end();
    await until('it watches again', () => bench.streams.length === streams + 2);
    bench.send('ERROR', { kind: 'Status', code: 410, reason: 'Expired', message: 'too old' });
  }
  assert.equal(bench.lists, 240);
});

test('waits for Retry-After after a 429, and retries after a 500', async () => {
  await using bench = new Bench();
  bench.failures = [{ code: 429, reason: 'TooManyRequests', retryAfter: '9' }];
  await bench.start();
  await until('it waits', () => bench.is('retrying'));
  const state = bench.watched.state;
  assert.ok(
    state.type === 'retrying' && state.at >= 9000 && state.why.code === 'busy',
    JSON.stringify(state),
  );
  bench.clock.advance(8999);
  await bench.assertWaits();
  assert.equal(bench.watches.length, 1);
  bench.clock.advance(2);
  await until('it is live', () => bench.is('live'));
  assert.equal(bench.lists, 1);
  bench.failures = [{ code: 500, reason: 'InternalError' }];
  bench.streams.at(-1)?.destroy();
  await bench.clock.advanceUntil('it is live again', () => bench.streams.length === 2 && bench.is('live'));
});

test('hurry() retries an unreachable server immediately, but not twice in a row', async () => {
  await using bench = await new Bench().start();
  await until('it is live', () => bench.is('live'));
  bench.clock.advance(10_000);
  bench.cuts = ['reset', 'reset', 'reset', 'reset'];
  bench.streams.at(-1)?.destroy();
  await until('it waits', () => bench.is('retrying'));
  bench.watched.hurry();
  await until('it is live without any time having passed', () => bench.is('live'));
  bench.streams.at(-1)?.destroy();
  await until('it waits', () => bench.is('retrying'));
  bench.watched.hurry();
  await bench.assertWaits();
  assert.ok(bench.is('retrying'), "the second wait isn't shortened");
  assert.equal(bench.streams.length, 2);
});

test("hurry() doesn't shorten a wait that the server requested", async () => {
  await using bench = new Bench();
  bench.failures = [{ code: 429, reason: 'TooManyRequests', retryAfter: '9' }];
  await bench.start();
  await until('it waits', () => bench.is('retrying'));
  bench.clock.advance(6000);
  bench.watched.hurry();
  await bench.assertWaits();
  assert.equal(bench.watches.length, 1);
});

test('waits up to 5 s between attempts', async () => {
  await using bench = new Bench();
  bench.list = 500;
  await bench.start();
  const waits: number[] = [];
  for (let i = 0; i < 10; i++) {
    await until('it waits', () => bench.lists === i + 1 && bench.is('retrying') && bench.clock.pending > 0);
    const state = bench.watched.state;
    assert.ok(state.type === 'retrying');
    waits.push(state.at - bench.clock.now());
    bench.clock.advance(state.at - bench.clock.now());
    await until('it tried again', () => bench.lists === i + 2);
    await until('it failed again', () => bench.watched.state !== state);
  }
  assert.deepEqual(waits, [375, 750, 1500, 3000, 3750, 3750, 3750, 3750, 3750, 3750]);
});

test('reports a missing permission, and lists again after it is granted', async () => {
  await using bench = new Bench();
  bench.list = 403;
  await bench.start();
  await until('it is denied', () => bench.is('denied'));
  bench.list = [thing('a', '1', '5')];
  bench.clock.advance(2_000);
  await until('it is live', () => bench.is('live'));
  assert.deepEqual(bench.deltas, ['= a/1']);
});

test('retries at most once a minute while permission is denied', async () => {
  await using bench = new Bench();
  bench.list = 403;
  await bench.start();
  for (let i = 0; i < 8; i++) {
    await until('it was denied again', () => bench.lists === i + 1 && bench.clock.pending > 0);
    if (i < 7) bench.clock.advance(60_000);
  }
  bench.clock.advance(44_000);
  await bench.assertWaits();
  assert.equal(bench.lists, 8);
});

test('keeps its objects while a starting API server denies all requests', async () => {
  await using bench = new Bench();
  bench.list = [thing('a', '1', '5')];
  await bench.start();
  await until('it is live', () => bench.is('live') && bench.streams.length === 1);
  bench.failures = [403, 403, 403].map((code) => ({ code, reason: 'Forbidden' }));
  bench.streams[0]?.destroy();
  await bench.clock.advanceUntil(
    'it is live again',
    () => bench.streams.length === 2 && bench.is('live'),
    500,
  );
  assert.ok(!bench.states.some((s) => s.type === 'denied'));
  assert.deepEqual(bench.deltas, ['= a/1']);
});

test('reports a revoked permission, and lists again after it is restored', async () => {
  await using bench = new Bench();
  await bench.start();
  await until('it is live', () => bench.is('live') && bench.streams.length === 1);
  bench.failures = Array.from({ length: 4 }, () => ({ code: 403, reason: 'Forbidden' }));
  bench.list = 403;
  bench.streams[0]?.destroy();
  await bench.clock.advanceUntil('it is denied', () => bench.is('denied'), 500);
  bench.list = [];
  await bench.clock.advanceUntil('it is live again', () => bench.is('live'), 500);
  assert.deepEqual(bench.deltas, ['=', '=']);
});

test('lists regularly after only "watch" was revoked, and watches again after it is restored', async () => {
  await using bench = await new Bench().start();
  await until('it is live', () => bench.is('live'));
  bench.failures = Array.from({ length: 8 }, () => ({ code: 403, reason: 'Forbidden' }));
  bench.streams[0]?.destroy();
  const isPolled = (): boolean => bench.watched.state.type === 'live' && !!bench.watched.state.polled;
  const after = (what: string, is: () => boolean) => bench.clock.advanceUntil(what, is, 5_000);
  await after('it polls', isPolled);
  bench.list = [thing('a', '1', '5')];
  await after('the change arrives', () => bench.deltas.includes('= a/1'));
  assert.ok(isPolled());
  await after('it watches again', () => bench.is('live') && !isPolled());
  assert.ok(!bench.states.some((s) => s.type === 'denied'));
});

test('watches again within seconds after a brief denial', async () => {
  await using bench = new Bench();
  bench.failures = [{ code: 403, reason: 'Forbidden' }];
  await bench.start();
  const isPolled = (): boolean => bench.watched.state.type === 'live' && !!bench.watched.state.polled;
  await until('it polls', isPolled);
  await bench.clock.advanceUntil('it watches again', () => bench.is('live') && !isPolled(), 1_000);
  assert.deepEqual(bench.deltas, ['=', '=']);
});

for (const cut of [502, 504, 'reset'] as const) {
  test(`reconnects silently after a gateway's ${cut}, and reports a repeated one`, async () => {
    await using bench = await new Bench().start();
    await until('it is live', () => bench.is('live'));
    // The client itself repeats a request once after a reset.
    const once = cut === 'reset' ? [cut, cut] : [cut];
    bench.cuts = [...once];
    bench.clock.advance(60_000);
    bench.streams[0]?.destroy();
    await until('it watches again', () => bench.streams.length === 2);
    bench.send('ADDED', thing('a', '1', '11'));
    await until('the event arrives', () => bench.deltas.length === 2);
    [bench.list, bench.version] = [[thing('a', '1', '11')], '11'];
    assert.deepEqual([bench.states.map((s) => s.type), bench.lists], [['connecting', 'live'], 1]);

    bench.cuts = [...once, ...once];
    bench.clock.advance(60_000);
    bench.streams[1]?.destroy();
    await until('it reports the failure', () => bench.is('retrying'));
  });
}

test('lists again if a gateway cuts even short watches before their headers, and reports a failed list', async () => {
  await using bench = new Bench();
  bench.cuts = Array.from({ length: 100_000 }, () => 504);
  bench.cutAfter = 2_000;
  await bench.start();
  await until('it lists again', () => bench.lists > 1);
  assert.deepEqual(
    bench.watches.slice(0, 2).map((query) => query.get('timeoutSeconds')),
    ['360', '3'],
  );
  assert.deepEqual(
    bench.states.map((s) => s.type),
    ['connecting', 'live'],
  );
  bench.list = 504;
  await until('it reports the failure', () => bench.is('retrying'));
});

test('switches to short watches silently when another watch finds that a gateway holds back streams', async () => {
  await using bench = await new Bench().start();
  await until('it is live', () => bench.is('live'));
  bench.client.isBuffered = true;
  await until('it watches again', () => bench.streams.length === 2);
  assert.deepEqual(
    [bench.watches[1]?.get('timeoutSeconds'), bench.states.map((s) => s.type), bench.lists],
    ['3', ['connecting', 'live'], 1],
  );
});

for (const isReachable of [true, false]) {
  test(`after a reconnect times out, ${isReachable ? 'suspects a gateway if the server responds' : 'suspects no gateway if the network is down'}`, async (t) => {
    await using bench = await new Bench().start();
    await until('it is live', () => bench.is('live'));
    t.mock.method(bench.client, 'isReachable', () => Promise.resolve(isReachable));
    t.mock.method(bench.client, 'stream', () => {
      bench.clock.advance(10_000);
      return Promise.reject(new UserError({ code: 'timeout', message: 'No response.' }));
    });
    bench.streams[0]?.destroy();
    await until('it reports the failure', () => bench.is('retrying'));
    assert.equal(bench.client.isBuffered, isReachable);
  });
}

for (const [ms, seconds] of [
  [3_000, '360'],
  [0, '3'],
] as const) {
  test(`asks for ${seconds} s after a short watch whose headers arrived ${ms} ms before its end`, async () => {
    await using bench = await new Bench().start();
    bench.client.isBuffered = true;
    await until('it is live', () => bench.is('live'));
    bench.clock.advance(ms);
    bench.streams[0]?.end();
    await until('it watches again', () => bench.streams.length === 2);
    assert.deepEqual(
      bench.watches.map((query) => query.get('timeoutSeconds')),
      ['3', seconds],
    );
  });
}

for (const when of ['list', 'wait', 'stream'] as const) {
  test(`stop() during ${when} leaves no timers, sockets or late events`, async (t) => {
    await using bench = new Bench();
    if (when === 'wait') bench.list = 500;
    await bench.start();
    if (when === 'list') bench.server.handle = () => undefined;
    if (when === 'wait') await until('it waits', () => bench.clock.pending === 1);
    if (when === 'stream') await until('it is live', () => bench.streams.length === 1 && bench.is('live'));
    const deltas = bench.deltas.length;
    bench.watched.stop();
    bench.send('ADDED', thing('late', '9', '99'));
    const requests = [t.mock.method(bench.client, 'request'), t.mock.method(bench.client, 'stream')];
    await until('the stream has ended', () => bench.streams.every((stream) => stream.closed));
    await setImmediate();
    assert.equal(bench.clock.pending, 0);
    bench.client.dispose();
    await until('the server sees no connection', () => bench.server.open === 0);
    assert.equal(bench.deltas.length, deltas);
    for (const { mock } of requests) assert.equal(mock.callCount(), 0);
    assert.equal(bench.watched.state.type, 'idle');
  });
}

test('lists again when restarted after stop()', async () => {
  await using bench = new Bench();
  await bench.start();
  await until('it is live', () => bench.is('live'));
  bench.watched.stop();
  bench.watched.start();
  bench.watched.start();
  await until('it is live', () => bench.is('live') && bench.lists === 2);
});
