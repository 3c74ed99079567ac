import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Emitter } from '../../../../src/base/emitter.ts';
import { systemClock } from '../../../../src/base/timers.ts';
import { commands } from '../../../../src/commands.ts';
import type { Row } from '../../../../src/state/rows/rows.ts';
import '../../../support/fakeVscode.ts';
import type { RowChange, ViewName } from '../../../../src/state/protocol.ts';
import { FakeClock } from '../forward/fakeClock.ts';

const { RowTree } = await import('../../../../src/features/tree/rowTree.ui.ts');

const setIn = (namespace: string): Row => {
  const set = { kind: 'StatefulSet', context: 'test', namespace, name: 'web', uid: namespace };
  return { kind: 'statefulset', key: namespace, expandable: true, set } as never;
};

test('finds a set by its context, namespace and kind, not by its name alone', async () => {
  const never = () => ({ dispose: () => undefined });
  const request = () => Promise.resolve([setIn('old'), setIn('shop')]);
  const worker = { running: true, request, on: never, onDidDie: never };
  const tree = new RowTree('sets', worker as never, commands, (error) => assert.fail(String(error)));
  await tree.getChildren();
  const wanted = { context: 'test', kind: 'StatefulSet', namespace: 'shop', name: 'web' } as const;
  assert.equal(tree.findSet(wanted)?.row.key, 'shop');
  assert.equal(tree.findSet({ ...wanted, context: 'other' }), undefined);
  assert.equal(tree.findSet({ ...wanted, kind: 'DaemonSet' }), undefined);
});

test('sends updates at least 200 ms apart, because VS Code delays updates that follow sooner', async (t) => {
  const clock = new FakeClock();
  t.mock.method(systemClock, 'now', () => clock.now());
  t.mock.method(systemClock, 'after', (ms: number, run: () => void) => clock.after(ms, run));
  const pass = async (ms: number): Promise<void> => {
    await setImmediate();
    clock.advance(ms);
  };
  const changed = new Emitter<{ view: ViewName; changes: readonly RowChange[] }>();
  let rows: readonly Row[] = [];
  const worker = {
    running: true,
    request: () => Promise.resolve(rows),
    on: (_: unknown, listener: () => void) => changed.event(listener),
    onDidDie: () => ({ dispose: () => undefined }),
  };
  const tree = new RowTree('sets', worker as never, commands, (error) => assert.fail(String(error)));
  const updates: number[] = [];
  tree.onDidChangeTreeData(() => void updates.push(clock.now()));
  const change = (): void => changed.fire({ view: 'sets', changes: [{ key: '', children: true }] });
  change();
  await pass(50);
  assert.deepEqual(updates, [], 'nothing to show yet');
  rows = [setIn('shop')];
  for (let n = 0; n < 20; n++) {
    change();
    await pass(50);
  }
  assert.ok(updates.length >= 3, `${updates.length} updates in a second`);
  for (const [i, at] of updates.slice(1).entries()) assert.ok(at - (updates[i] ?? 0) > 200, String(at));
  tree.dispose();
});

test('reports the current number of problems when the root is loaded', async () => {
  const never = () => ({ dispose: () => undefined });
  const lists = [[{ kind: 'namespace', key: 'shop', notReady: 2 }], []];
  const worker = {
    running: true,
    request: () => Promise.resolve(lists.shift()),
    on: never,
    onDidDie: never,
  };
  const tree = new RowTree('sets', worker as never, commands, (error) => assert.fail(String(error)));
  const counts: number[] = [];
  tree.onDidLoadRoot(() => void counts.push(tree.count('notReady')));
  await tree.getChildren();
  await tree.getChildren();
  assert.deepEqual(counts, [2, 0]);
});

test('lists problems first, but keeps workloads in place while their pods start', async (t) => {
  const clock = new FakeClock();
  t.mock.method(systemClock, 'now', () => clock.now());
  t.mock.method(systemClock, 'after', (ms: number, run: () => void) => clock.after(ms, run));
  const changed = new Emitter<{ view: ViewName; changes: readonly RowChange[] }>();
  const namespace = (key: string, notReady: number) => ({ kind: 'namespace', key, notReady });
  const set = (key: string, isProblem = false) => ({ kind: 'daemonset', key, unready: { isProblem } });
  const pods = (kind: string) =>
    ['ready', 'failing'].map((state) => ({ kind, key: `${kind} ${state}`, state, reasons: [] }));
  const rows: Record<string, readonly object[]> = {
    '': [{ kind: 'problem', key: 'denied' }, namespace('a', 0), namespace('b', 1)],
    b: [set('db'), set('web')],
    db: pods('ordinal'),
    web: pods('nodeMember'),
  };
  const worker = {
    running: true,
    request: (_: unknown, { key }: { key: string }) => Promise.resolve(rows[key]),
    on: (_: unknown, listener: () => void) => changed.event(listener),
    onDidDie: () => ({ dispose: () => undefined }),
  };
  const tree = new RowTree('sets', worker as never, commands, (error) => assert.fail(String(error)));
  const updates: unknown[] = [];
  tree.onDidChangeTreeData((nodes) => void updates.push(nodes));
  const shown = async (key: string): Promise<string> =>
    (await tree.getChildren(tree.find(key))).map((node) => 'row' in node && node.row.key).join();
  const assertRootUpdated = async (): Promise<void> => {
    await setImmediate();
    clock.advance(500);
    assert.ok(updates.splice(0).includes(undefined));
  };

  assert.equal(await shown(''), 'denied,b,a');
  assert.equal(await shown('b'), 'db,web');
  assert.equal(await shown(''), 'denied,b,a', "expanding a namespace doesn't move it");

  for (const notReady of [0, 1]) {
    rows[''] = [{ kind: 'problem', key: 'denied' }, namespace('a', 0), namespace('b', notReady)];
    assert.equal(await shown(''), 'denied,a,b');
  }

  rows['b'] = [set('db'), set('web', true)];
  changed.fire({ view: 'sets', changes: [{ key: 'web', row: rows['b'][1] as Row, children: false }] });
  await assertRootUpdated();
  assert.equal(await shown(''), 'denied,b,a');
  assert.equal(await shown('b'), 'web,db');
  assert.equal(await shown('db'), 'ordinal ready,ordinal failing');
  assert.equal(await shown('web'), 'nodeMember failing,nodeMember ready');
  await setImmediate();
  clock.advance(500);
  assert.deepEqual(updates, []);
});

test('expands a row again only if rows have just been loaded', async (t) => {
  let now = 5_000;
  t.mock.method(systemClock, 'now', () => now);
  const never = () => ({ dispose: () => undefined });
  const worker = {
    running: true,
    request: () => Promise.resolve([setIn('shop')]),
    on: never,
    onDidDie: never,
  };
  const tree = new RowTree('sets', worker as never, commands, (error) => assert.fail(String(error)));
  await tree.getChildren();
  const again: number[] = [];
  for (now of [5_999, 6_000]) tree.expanded(tree.find('shop') ?? assert.fail(), () => again.push(now));
  assert.deepEqual(again, [5_999]);
});

test('reloads an expanded row only if VS Code has old children, or has lost them', async (t) => {
  const clock = new FakeClock();
  t.mock.method(systemClock, 'now', () => clock.now());
  t.mock.method(systemClock, 'after', (ms: number, run: () => void) => clock.after(ms, run));
  const never = () => ({ dispose: () => undefined });
  const namespace = { kind: 'namespace', key: 'shop', name: 'shop', expandable: true, sets: 0, notReady: 0 };
  const request = (_: unknown, { key }: { key: string }) => Promise.resolve(key === '' ? [namespace] : []);
  const worker = { running: true, request, notify: () => undefined, on: never, onDidDie: never };
  const tree = new RowTree('sets', worker as never, commands, (error) => assert.fail(String(error)));
  let updates = 0;
  tree.onDidChangeTreeData(() => void updates++);
  await tree.getChildren();
  const node = tree.find('shop') ?? assert.fail();
  await tree.getChildren(node);
  const load = () => tree.getChildren(node);
  const refresh = () => tree.getTreeItem(node);
  const updatesAfter = async (before: (() => unknown)[], after: (() => unknown)[]): Promise<number> => {
    updates = 0;
    tree.collapsed(node);
    for (const step of before) await step();
    tree.expanded(node, () => undefined);
    for (const step of after) await step();
    clock.advance(5_000);
    return updates;
  };
  assert.equal(await updatesAfter([], []), 1, 'VS Code shows the old children');
  assert.equal(await updatesAfter([refresh], [load]), 0, 'VS Code loads the children itself');
  assert.equal(await updatesAfter([refresh], [load, refresh]), 1, 'an update has overtaken the children');
});
