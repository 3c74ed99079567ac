import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Emitter } from '../../../../../src/base/emitter.ts';
import { LiveFacts } from '../../../../../src/features/editor/diagnostics/liveFacts.ui.ts';
import type { LiveContext } from '../../../../../src/host/liveCluster.ts';
import type { KindRef, ObjectKeys, Listing } from '../../../../../src/state/objects/lookups.ts';
import { FakeClock } from '../../../fakeClock.ts';

const live: LiveContext = { context: 'c', server: 's', namespace: 'data' };

class FakeCluster {
  readonly changed = new Emitter<void>();
  readonly onDidChange = this.changed.event;
  readonly requests: string[] = [];
  live: LiveContext | undefined = live;
  secrets: Listing<string> | undefined = { items: ['db'], complete: true };
  #hold: Promise<void> | undefined;

  hold(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#hold = promise;
    return resolve;
  }

  async #answer<T>(request: string, answer: () => T): Promise<T> {
    this.requests.push(request);
    const response = answer();
    await this.#hold;
    return response;
  }

  version(): Promise<string | undefined> {
    return this.#answer('version', () => 'v1.35.4');
  }

  names({ kind }: KindRef, namespace?: string): Promise<Listing<string> | undefined> {
    return this.#answer([kind, namespace].join(' ').trim(), () =>
      kind === 'StorageClass' ? undefined : this.secrets,
    );
  }

  keys(kind: string, namespace: string, name: string): Promise<ObjectKeys | undefined> {
    return this.#answer(`keys ${kind} ${namespace}/${name}`, () => ({
      exists: true,
      keys: ['password'],
      addedKeys: [],
    }));
  }
}

function start(): { clock: FakeClock; cluster: FakeCluster; facts: LiveFacts; fired: () => number } {
  const clock = new FakeClock();
  const cluster = new FakeCluster();
  const facts = new LiveFacts({ clock, cluster });
  let fired = 0;
  facts.onDidChange(() => fired++);
  return { clock, cluster, facts, fired: () => fired };
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const secrets = (facts: LiveFacts): Listing<string> | undefined => facts.current?.names('Secret', 'data');

test('requests a new fact once, and reports when it is known', async () => {
  const { clock, cluster, facts, fired } = start();
  assert.equal(secrets(facts), undefined);
  assert.equal(secrets(facts), undefined);
  assert.deepEqual(cluster.requests, [], 'no requests while the user is typing');
  clock.advance(300);
  await settled();
  assert.deepEqual(cluster.requests, ['Secret data']);
  assert.equal(fired(), 1);
  assert.deepEqual(secrets(facts), { items: ['db'], complete: true });
  assert.equal(facts.current?.namespace, 'data');
  facts.dispose();
});

test('returns the version of the connected cluster', async () => {
  const { clock, cluster, facts, fired } = start();
  assert.equal(facts.version, undefined);
  clock.advance(300);
  await settled();
  assert.equal(fired(), 1);
  assert.equal(facts.version, 35);
  cluster.live = undefined;
  assert.equal(facts.version, undefined);
  facts.dispose();
});

test('reads keys of ConfigMaps on request, but never Secrets', async () => {
  const { clock, cluster, facts } = start();
  const keys = (kind: 'Secret' | 'ConfigMap'): readonly string[] | undefined =>
    facts.current?.keys?.(kind, 'data', 'db', 'keys');
  for (let i = 0; i < 3; i++) {
    keys('ConfigMap');
    keys('Secret');
    clock.advance(30_000);
    await settled();
  }
  assert.deepEqual(keys('ConfigMap'), ['password']);
  assert.equal(keys('Secret'), undefined);
  assert.deepEqual(new Set(cluster.requests), new Set(['keys ConfigMap data/db']));
  facts.dispose();
});

test('returns undefined for unknown lists, and marks incomplete lists', async () => {
  const { clock, cluster, facts, fired } = start();
  cluster.secrets = { items: ['db'], complete: false };
  secrets(facts);
  facts.current?.names('StorageClass', undefined);
  clock.advance(300);
  await settled();
  assert.deepEqual(secrets(facts), { items: ['db'], complete: false });
  assert.equal(facts.current?.names('StorageClass', undefined), undefined);
  assert.equal(fired(), 1);
  facts.dispose();
});

test('refreshes facts every 30 s, and reports only changes', async () => {
  const { clock, cluster, facts, fired } = start();
  secrets(facts);
  clock.advance(300);
  await settled();
  clock.advance(30_000);
  await settled();
  assert.equal(fired(), 1);
  cluster.secrets = { items: [], complete: true };
  clock.advance(30_000);
  await settled();
  assert.equal(fired(), 2);
  assert.deepEqual(secrets(facts)?.items, []);
  assert.equal(cluster.requests.length, 3);
  facts.dispose();
});

test('drops all facts when the connection is lost, and ignores late responses', async () => {
  const { clock, cluster, facts, fired } = start();
  const release = cluster.hold();
  secrets(facts);
  clock.advance(300);
  cluster.live = undefined;
  cluster.changed.fire();
  assert.equal(facts.current, undefined);
  assert.equal(fired(), 1);
  release();
  await settled();
  assert.equal(fired(), 1, 'the late response is ignored');
  cluster.live = { ...live, context: 'other' };
  cluster.changed.fire();
  assert.equal(secrets(facts), undefined, 'not from the previous cluster');
  facts.dispose();
});

test('stops refreshing facts that no open manifest needs', async () => {
  const { clock, cluster, facts } = start();
  secrets(facts);
  clock.advance(300);
  await settled();
  facts.newRound(); // nothing looks up facts in this round
  clock.advance(30_000);
  await settled();
  clock.advance(120_000);
  await settled();
  assert.ok(cluster.requests.length <= 2, `${cluster.requests.length}`);
  assert.equal(clock.pending, 0, 'no timer is left');
  facts.dispose();
});

test('keeps facts while the user is typing', async () => {
  const { clock, facts } = start();
  secrets(facts);
  for (let i = 0; i < 100; i++) {
    clock.advance(1000);
    await settled();
    facts.newRound();
  }
  assert.deepEqual(secrets(facts)?.items, ['db']);
  facts.dispose();
});
