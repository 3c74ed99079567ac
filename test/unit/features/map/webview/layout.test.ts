import assert from 'node:assert/strict';
import { test } from 'node:test';
import { arrange, groupTiles, HEADING } from '../../../../../src/features/map/webview/layout.ts';
import { neighbor, type Selectable } from '../../../../../src/features/map/webview/selection.ts';
import type { Tile } from '../../../../../src/features/map/map.ts';

const tiles = (count: number, groups: readonly string[] = []): Tile[] =>
  Array.from({ length: count }, (_, i) => {
    const group = groups[i % groups.length];
    return { name: `node-${i}`, state: 'ready', ...(group === undefined ? {} : { group }) };
  });

const size = { width: 1200, height: 700 };

test('sorts groups and nodes by name, and nodes without a group last', () => {
  const groups = groupTiles([...tiles(1), ...tiles(12, ['b', 'a'])]);
  assert.deepEqual([...groups.keys()], ['a', 'b', '']);
  assert.deepEqual(
    groups.get('a')?.map(({ name }) => name),
    ['node-1', 'node-3', 'node-5', 'node-7', 'node-9', 'node-11'],
  );
});

test('shows 5,000 nodes in three zones without scrolling', () => {
  const { blocks, height, cell } = arrange(groupTiles(tiles(5000, ['a', 'b', 'c'])), size);
  assert.ok(height <= size.height, `${height} pixels high`);
  assert.ok(cell.width >= 12);
  assert.deepEqual(new Set(blocks.map(({ y }) => y)), new Set([HEADING]));
});

test('never places tiles outside of the window or over other tiles', () => {
  for (const [count, groups] of [
    [1, 1],
    [7, 3],
    [40, 1],
    [900, 60],
    [5000, 200],
  ] as const) {
    const names = Array.from({ length: groups }, (_, i) => `pool-${i}`);
    const { blocks, cell } = arrange(groupTiles(tiles(count, names)), size);
    const taken = new Set<string>();
    for (const block of blocks) {
      for (const i of block.tiles.keys()) {
        const x = block.x + (i % block.columns) * cell.width;
        const y = block.y + Math.floor(i / block.columns) * cell.height;
        assert.ok(x >= 0 && x + cell.width <= size.width, `${count} nodes in ${groups} groups: x = ${x}`);
        taken.add(`${x}/${y}`);
      }
    }
    assert.equal(taken.size, count);
  }
});

test('shows the names of the nodes only in small clusters', () => {
  assert.ok(arrange(groupTiles(tiles(12, ['a', 'b'])), size).cell.isNamed);
  assert.ok(!arrange(groupTiles(tiles(500)), size).cell.isNamed);
});

test('an empty map has no height', () => {
  assert.equal(arrange(groupTiles([]), size).height, 0);
});

test('the arrow keys move to the nearest tile in their direction', () => {
  const targets = [0, 1, 2, 3, 4, 5, 6].map((i): Selectable => {
    return { name: `${i}`, x: (i % 3) * 10, y: Math.floor(i / 3) * 10, width: 10, height: 10 };
  });
  const from = (id: number, ...direction: [number, number]): string | undefined =>
    neighbor(targets, targets[id] as Selectable, direction)?.name;
  assert.deepEqual([from(4, 1, 0), from(4, -1, 0), from(4, 0, -1), from(4, 0, 1)], ['5', '3', '1', '6']);
  assert.deepEqual([from(2, 1, 0), from(0, 0, -1), from(6, 0, 1)], [undefined, undefined, undefined]);
});
