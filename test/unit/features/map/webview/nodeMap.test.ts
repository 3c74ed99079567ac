import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeMap } from '../../../../../src/features/map/webview/nodeMap.ts';
import type { MapContent, Tile } from '../../../../../src/features/map/map.ts';

const ZONE = 'topology.kubernetes.io/zone';

function nodeMap(groupBy: string, ...tiles: readonly Tile[]): NodeMap {
  const map = new NodeMap();
  const content: MapContent = { tiles, timelines: [], labels: [ZONE], groupBy, now: 0, isGone: false };
  map.show(content);
  return map;
}

test('the table has a column for the groups only if there are any', () => {
  const grouped = nodeMap(ZONE, { name: 'n1', state: 'ready', group: 'a' });
  assert.deepEqual(grouped.columns, ['Node', 'Zone', 'State', 'Since', 'Details']);
  assert.deepEqual(grouped.row('n1')?.cells, ['n1', 'a', 'Ready', '', '']);
  const plain = nodeMap('', { name: 'n1', state: 'ready' });
  assert.deepEqual(plain.columns, ['Node', 'State', 'Since', 'Details']);
  assert.deepEqual(plain.row('n1')?.cells, ['n1', 'Ready', '', '']);
});
