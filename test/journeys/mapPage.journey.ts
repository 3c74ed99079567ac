import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MapChange, MapContent, Tile } from '../../src/model/map.ts';
import { openMapPage } from '../support/mapBrowser.ts';
import { eventually } from './driver.ts';
import { noWindow } from './window.ts';

// Tests the map's page in a plain browser, which is faster than VS Code.

const skip = noWindow() ?? false;
const ZONE = 'topology.kubernetes.io/zone';
const facts = { timelines: [], isGone: false, now: Date.now() };

const nodes = (count: number): readonly Tile[] =>
  Array.from({ length: count }, (_, i) => ({ name: `node-${i}`, state: 'ready', group: `zone-${i % 3}` }));

test('the table of a map keeps the focus while nodes are added and removed', { skip }, async () => {
  await using browser = await openMapPage({ title: 'Map' });
  const { page } = browser;
  const content: MapContent = { ...facts, tiles: nodes(500), labels: [ZONE], groupBy: ZONE };
  await browser.send({ content });
  await page.getByRole('button', { name: 'Show as Table' }).click();
  const row = page.getByRole('row', { name: 'node-499' });
  await row.getByRole('button').focus();

  const added: Tile = { name: 'node-7b', state: 'failing', group: 'zone-1' };
  const change: MapChange = { ...facts, tiles: [added], removed: ['node-4', 'node-0'] };
  await browser.send({ change });
  const names = page.locator('tbody tr td:first-child');
  await eventually(async () => {
    const all = await names.allTextContents();
    assert.equal(all.length, 499);
    assert.deepEqual(all.slice(0, 2), ['node-3', 'node-6']);
    assert.equal(all[all.indexOf('node-7b') - 1], 'node-7');
  });
  assert.equal(await page.locator(':focus').textContent(), 'node-499');
  assert.equal(await page.getByRole('columnheader').count(), 5);
});
