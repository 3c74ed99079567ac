import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findVersionChange } from '../../../src/systems/versionChange.ts';

const cases = [
  ['mongo:8', 'mongo:9', 'up 8 9'],
  ['mongo:8.0.4', 'mongo:7.0.14-jammy', 'down 8.0 7.0'],
  ['mysql:8.0.40', 'mysql:8.4.3', 'up 8.0 8.4'],
  ['mysql:8.0', 'mysql:8', 'up 8.0 8.4'],
  ['mysql:8', 'mysql:8.4.3', undefined],
  ['postgres:9.5', 'postgres:9.6', 'up 9.5 9.6'],
  ['postgres:17.2', 'mirror.example/library/postgres:18-alpine', 'up 17 18'],
  ['timescale/timescaledb:2.17.2-pg16', 'timescale/timescaledb:2.17.2-pg17', 'up 16 17'],
  ['timescale/timescaledb:2.17.2-pg16', 'timescale/timescaledb:3.0.0-pg16', undefined],
  ['postgres:17.2', 'postgres:17.6', undefined],
  ['mysql:8.4.2', 'mysql:8.4.3', undefined],
  ['mongo:8', 'mongo:8.2', undefined],
  ['mongo:8', 'mongo:latest', undefined],
  ['mongo:nightly', 'mongo:9', undefined],
  ['mongo:8', 'postgres:18', undefined],
  ['shop:1', 'shop:2', undefined],
] as const;

for (const [before, after, expected] of cases) {
  test(`${before} to ${after}: ${expected ?? 'no change of series'}`, () => {
    const change = findVersionChange(before, after);
    assert.equal(change && `${change.isUpgrade ? 'up' : 'down'} ${change.from} ${change.to}`, expected);
  });
}
