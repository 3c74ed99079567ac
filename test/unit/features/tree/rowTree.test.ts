import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Emitter } from '../../../../src/base/emitter.ts';
import { systemClock } from '../../../../src/base/timers.ts';
import { commands } from '../../../../src/commands.ts';
import type { RowNode } from '../../../../src/features/tree/rowTree.ui.ts';
import { sumOf } from '../../../../src/features/tree/summary.ts';
import type { RowChange, ViewName } from '../../../../src/views/protocol.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { window } from '../../../support/fakeVscode.ts';
import { FakeClock } from '../../fakeClock.ts';

const { RowTree } = await import('../../../../src/features/tree/rowTree.ui.ts');

const setIn = (namespace: string): Row => {
  const set = { kind: 'StatefulSet', context: 'test', namespace, name: 'web', uid: namespace };
  return { type: 'statefulset', key: namespace, expandable: true, set } as never;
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
  const lists = [[{ type: 'namespace', key: 'shop', notReady: 2 }], []];
  const worker = {
    running: true,
    request: () => Promise.resolve(lists.shift()),
    on: never,
    onDidDie: never,
  };
  const tree = new RowTree('sets', worker as never, commands, (error) => assert.fail(String(error)));
  const counts: number[] = [];
  tree.onDidLoadRoot(() => void counts.push(sumOf(tree.topRows, 'notReady')));
  await tree.getChildren();
  await tree.getChildren();
  assert.deepEqual(counts, [2, 0]);
});

test('keeps rows in place when their health changes', async (t) => {
  const clock = new FakeClock();
  t.mock.method(systemClock, 'now', () => clock.now());
  t.mock.method(systemClock, 'after', (ms: number, run: () => void) => clock.after(ms, run));
  const changed = new Emitter<{ view: ViewName; changes: readonly RowChange[] }>();
  const namespace = (key: string, notReady: number) => ({ type: 'namespace', key, notReady });
  const set = (key: string, isProblem = false) => ({ type: 'daemonset', key, unready: { isProblem } });
  const pods = (type: string) =>
    ['ready', 'failing'].map((state) => ({ type, key: `${type} ${state}`, state, reasons: [] }));
  const rows: Record<string, readonly object[]> = {
    '': [{ type: 'problem', key: 'denied' }, namespace('a', 0), namespace('b', 1)],
    b: [set('db'), set('web')],
    db: pods('ordinal'),
    web: pods('nodeMember'),
  };
  const worker = {
    running: true,
    request: (_: unknown, { key }: { key: string }) => Promise.resolve(rows[key]),
    notify: () => undefined,
    on: (_: unknown, listener: () => void) => changed.event(listener),
    onDidDie: () => ({ dispose: () => undefined }),
  };
  const tree = new RowTree('sets', worker as never, commands, (error) => assert.fail(String(error)));
  const updates: unknown[] = [];
  tree.onDidChangeTreeData((nodes) => void updates.push(nodes));
  const shown = async (key: string): Promise<string> =>
    (await tree.getChildren(tree.find(key))).map((node) => 'row' in node && node.row.key).join();

  assert.equal(await shown(''), 'denied,a,b');
  assert.equal(await shown('b'), 'db,web');
  rows['b'] = [set('db'), set('web', true)];
  assert.equal(await shown('b'), 'db,web');
  assert.equal(await shown(''), 'denied,a,b');
  assert.equal(await shown('db'), 'ordinal ready,ordinal failing');

  // The nodes of a DaemonSet are sorted when it is expanded.
  assert.equal(await shown('web'), 'nodeMember failing,nodeMember ready');
  rows['web'] = pods('nodeMember').map((pod) => ({ ...pod, state: 'ready' }));
  assert.equal(await shown('web'), 'nodeMember failing,nodeMember ready');
  tree.collapsed(tree.find('web') as RowNode);
  assert.equal(await shown('web'), 'nodeMember ready,nodeMember failing');
  await setImmediate();
  clock.advance(500);
  assert.deepEqual(updates, []);
});

for (const type of ['node', 'nodeMember']) {
  const row = (key: string, ready: boolean) =>
    type === 'node' ? { type, key, ready } : { type, key, state: ready ? 'ready' : 'failing', reasons: [] };
  /** The names of failing rows are in uppercase. */
  const treeOfNodes = () => {
    const never = () => ({ dispose: () => undefined });
    let rows: readonly object[] = [];
    const worker = { running: true, request: () => Promise.resolve(rows), on: never, onDidDie: never };
    const tree = new RowTree('nodes', worker as never, commands, (error) => assert.fail(String(error)));
    const shown = async (names: string): Promise<string> => {
      rows = names.split(' ').map((name) => row(name.toLowerCase(), name === name.toLowerCase()));
      return (await tree.getChildren()).map((node) => 'row' in node && node.row.key).join(' ');
    };
    return { tree, shown, [Symbol.dispose]: () => tree.dispose() };
  };

  test(`a ${type} row that joins a list takes its place by name, although it isn't ready yet`, async () => {
    using list = treeOfNodes();
    assert.equal(await list.shown('a c E'), 'e a c');
    assert.equal(await list.shown('a B c D E'), 'e a b c d');
    assert.equal(await list.shown('x Y'), 'y x', 'a list without any earlier row is new');
  });

  test(`${type} rows are sorted again after the pointer has left, and only if their order changes`, async () => {
    using list = treeOfNodes();
    const { tree, shown } = list;
    let updates = 0;
    tree.onDidChangeTreeData(() => void updates++);
    const leave = async (): Promise<void> => {
      tree.sortAgain();
      await tree.whileCurrent(() => undefined);
    };
    assert.equal(await shown('a b C'), 'c a b');
    await leave();
    assert.equal(updates, 0);
    assert.equal(await shown('a B c'), 'c a b');
    await leave();
    assert.equal(updates, 1);
    assert.equal(await shown('a B c'), 'b a c');
  });
}

test('reloads an expanded row only if VS Code has old children', async (t) => {
  const clock = new FakeClock();
  t.mock.method(systemClock, 'now', () => clock.now());
  t.mock.method(systemClock, 'after', (ms: number, run: () => void) => clock.after(ms, run));
  const { tree, node } = await treeWithNamespace();
  let updates = 0;
  tree.onDidChangeTreeData(() => void updates++);
  tree.collapsed(node);
  tree.getTreeItem(node);
  tree.expanded(node);
  await tree.getChildren(node);
  clock.advance(5_000);
  assert.equal(updates, 0, 'VS Code loads dropped children itself');
  tree.collapsed(node);
  tree.expanded(node);
  clock.advance(5_000);
  assert.equal(updates, 1);
});

test("keeps a collapse that overtakes VS Code's request for the children", async () => {
  const { tree, node } = await treeWithNamespace();
  tree.getTreeItem(node);
  tree.collapsed(node);
  await tree.getChildren(node);
  assert.equal(tree.isCollapsed('shop'), true);
  // VS Code has dropped the event of an expansion.
  tree.getTreeItem(node);
  await tree.getChildren(node);
  assert.equal(tree.isCollapsed('shop'), false);
});

/** Shows a tree in a fake view. Like VS Code for a row that the filter has removed, it can't reveal rows. */
function showInFakeView(tree: InstanceType<typeof RowTree>, error = new Error('Unexpected reveal')): void {
  const never = () => ({ dispose: () => undefined });
  const fakeView = {
    visible: true,
    onDidCollapseElement: never,
    onDidExpandElement: never,
    onDidChangeVisibility: never,
    onDidChangeSelection: never,
    reveal: async (element: RowNode) => {
      await tree.getParent(element);
      throw error;
    },
    dispose: () => undefined,
  };
  Object.assign(window, { createTreeView: () => fakeView });
  tree.createView('sets');
}

test('repeats an update until VS Code asks for the top rows', async () => {
  const { tree } = await treeWithNamespace();
  showInFakeView(tree);
  let updates = 0;
  tree.onDidChangeTreeData(() => {
    if (++updates > 1) void tree.getChildren();
  });
  tree.reset();
  for (let n = 0; n < 3; n++) await tree.whileCurrent(() => undefined);
  assert.equal(updates, 2);
  tree.dispose();
});

test("runs a command and keeps updating if an expansion can't be restored", async () => {
  const failures: unknown[] = [];
  const { tree, node } = await treeWithNamespace((error) => failures.push(error));
  const error = new Error('Cannot resolve tree item');
  showInFakeView(tree, error);
  tree.onDidChangeTreeData(() => void tree.getChildren());
  // The user expands the row during each reload.
  tree.onDidChangeTreeData(() => tree.expanded(node));
  for (const only of [true, false]) {
    tree.showOnlyProblems(only);
    assert.equal(await tree.whileCurrent(() => 'done'), 'done');
  }
  assert.deepEqual(failures, [error, error]);
  tree.dispose();
});

async function treeWithNamespace(onFailure = (error: unknown): unknown => assert.fail(String(error))) {
  const never = () => ({ dispose: () => undefined });
  const namespace = { type: 'namespace', key: 'shop', name: 'shop', expandable: true, sets: 0, notReady: 0 };
  const request = (_: unknown, { key }: { key: string }) => Promise.resolve(key === '' ? [namespace] : []);
  const worker = { running: true, request, notify: () => undefined, on: never, onDidDie: never };
  const tree = new RowTree('sets', worker as never, commands, onFailure);
  await tree.getChildren();
  return { tree, node: tree.find('shop') ?? assert.fail() };
}

test("a row's command has no arguments, because VS Code forgets them during an update", async () => {
  const { tree } = await treeWithNamespace();
  const row = { type: 'node', key: 'n1', name: 'n1', ready: true, taints: [] };
  const { command } = tree.getTreeItem({ row: row as never, parent: undefined });
  assert.ok(command);
  assert.equal(command.arguments, undefined);
});

test("a command doesn't wait for a stuck tree, and its work doesn't run later", async (t) => {
  const clock = new FakeClock();
  t.mock.method(systemClock, 'now', () => clock.now());
  t.mock.method(systemClock, 'after', (ms: number, run: () => void) => clock.after(ms, run));
  const { tree } = await treeWithNamespace();
  const blocker = Promise.withResolvers<void>();
  const blocked = tree.whileCurrent(() => blocker.promise);
  const works: string[] = [];
  const skipped = tree.unlessStuck(() => works.push('skipped'));
  await setImmediate();
  clock.advance(3_000);
  assert.equal(await skipped, undefined);
  blocker.resolve();
  await blocked;
  clock.advance(1_000);
  await tree.unlessStuck(() => works.push('later'));
  assert.deepEqual(works, ['later']);
});
