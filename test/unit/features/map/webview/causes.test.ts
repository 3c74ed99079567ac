import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Colors } from '../../../../../src/features/map/webview/symbols.ts';
import { Tiles } from '../../../../../src/features/map/webview/tiles.ts';
import type { Tile } from '../../../../../src/features/map/map.ts';

// Node.js has no canvas.
Object.assign(globalThis, { Path2D: Object });

const message = 'The disk of the container runtime is full or read-only';
const reason = { type: 'event', reason: 'KubeletNotReady', message } as const;

/** Returns how often a map draws the whole message. */
function countCauses(tiles: readonly Tile[]): number {
  const texts: string[] = [];
  const methods: Record<string | symbol, unknown> = {
    measureText: (text: string) => ({ width: text.length * 7 }),
    fillText: (text: string) => texts.push(text),
  };
  const fakeContext = new Proxy(methods, { get: (_, name) => methods[name] ?? (() => undefined) });
  const map = new Tiles({ tiles, labels: [], groupBy: '' });
  map.scene.resize({ width: 880, height: 640 });
  map.scene.draw(fakeContext as never, {} as Colors);
  return texts.join(' ').split(message).length - 1;
}

const nodes = (length: number): readonly Tile[] =>
  Array.from({ length }, (_, i) => ({
    name: `ip-10-0-0-${i}.eu-west-1.compute.internal`,
    group: `zone-${i % 3}`,
    ...(i === 0 ? { state: 'nodeNotReady', reason } : { state: 'ready' }),
  }));

test('shows the whole cause in the heading, and also on the tile in a small cluster', () => {
  assert.equal(countCauses(nodes(12)), 2);
  assert.equal(countCauses(nodes(5000)), 1);
});
