import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PodMap } from '../../../../../src/features/map/webview/podMap.ts';
import { type Phase, PodHistory } from '../../../../../src/state/members/podHistory.ts';

const DAY = 86_400_000;

function podMap(...phases: readonly Phase[]): PodMap {
  const map = new PodMap('db', undefined);
  const timelines = [{ name: 'db-0', phases }];
  map.show({ tiles: [], timelines, labels: [], groupBy: '', now: Date.now(), isGone: false });
  map.scene.resize({ width: 1000 });
  return map;
}

test('the tooltip of a phase has a date unless the phase began today', () => {
  const tooltip = (since: number): string => {
    const { scene } = podMap({ state: 'ready', since });
    return scene.targets.flatMap((target) => scene.describe(target)).join('\n');
  };
  const now = Date.now();
  const old = now - 3 * DAY;
  assert.equal(tooltip(now), `db-0\nReady for 0s · since ${new Date(now).toLocaleTimeString()}`);
  const date = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' }).format(old);
  assert.equal(tooltip(old), `db-0\nReady for 3d · since ${date}`);
});

test('zooms in on a rollout that starts while the map is open, unless the user chose a range', () => {
  const now = Date.now();
  const old: Phase = { state: 'ready', since: now - DAY / 2 };
  const map = podMap(old);
  const timelines = [{ name: 'db-0', phases: [old, { state: 'starting', since: now - 20_000 }] }] as const;
  map.update({ tiles: [], timelines, removed: [], now, isGone: false });
  const width = (): number => {
    map.scene.resize({ width: 1000 });
    return map.scene.targets.at(-1)?.width ?? 0;
  };
  assert.ok(width() > 300);
  map.chosen = String(DAY);
  assert.ok(width() < 10);
});

test('shows a minimum duration for a pod that was already missing', () => {
  const map = podMap(...new PodHistory().vacant('shop/db-0', 'missing', Date.now() - 3 * DAY));
  assert.equal(map.row('db-0')?.cells[1], 'Missing for at least 3d');
});

test('counts current states, and lists earlier ones for the legend', () => {
  const map = podMap({ state: 'notReady', since: 0 }, { state: 'ready', since: 1 });
  assert.deepEqual(Object.fromEntries(map.counts()), { notReady: 0, ready: 1 });
});
