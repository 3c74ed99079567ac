import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeMap } from '../../../../../src/features/map/webview/nodeMap.ts';
import { PodMap } from '../../../../../src/features/map/webview/podMap.ts';
import type { Colors } from '../../../../../src/features/map/webview/symbols.ts';
import type { MapView } from '../../../../../src/features/map/webview/view.ts';
import type { MapContent, Tile } from '../../../../../src/features/map/map.ts';

const message = 'The disk of the container runtime is full or read-only';
const reason = { code: 'event', reason: 'KubeletNotReady', message } as const;

/** Returns how often a map draws the whole message. */
function countCauses(map: MapView, content: Partial<MapContent>): number {
  const texts: string[] = [];
  const methods: Record<string | symbol, unknown> = {
    measureText: (text: string) => ({ width: text.length * 7 }),
    fillText: (text: string) => texts.push(text),
  };
  const fakeContext = new Proxy(methods, { get: (_, name) => methods[name] ?? (() => undefined) });
  map.show({ tiles: [], timelines: [], labels: [], groupBy: '', now: 0, isGone: false, ...content });
  map.scene.resize({ width: 880, height: 640 });
  map.scene.draw(fakeContext as never, { top: 0, bottom: 640 }, {} as Colors);
  return texts.join(' ').split(message).length - 1;
}

const nodes = (length: number): readonly Tile[] =>
  Array.from({ length }, (_, i) => ({
    name: `ip-10-0-0-${i}.eu-west-1.compute.internal`,
    group: `zone-${i % 3}`,
    ...(i === 0 ? { state: 'nodeNotReady', reason } : { state: 'ready' }),
  }));

test('shows the whole cause in the heading, and also on the tile in a small cluster', () => {
  assert.equal(countCauses(new NodeMap(), { tiles: nodes(12) }), 2);
  assert.equal(countCauses(new NodeMap(), { tiles: nodes(5000) }), 1);
});

test('shows the whole cause below a timeline', () => {
  const timelines = [{ name: 'db-0', phases: [{ state: 'pending', since: 0 }], reason }] as const;
  assert.equal(countCauses(new PodMap('db', undefined), { timelines }), 1);
});
