import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogEnd } from '../../../../src/features/logs/logEnd.ts';
import type { LogLine } from '../../../../src/features/logs/logLines.ts';

const lines = (count: number, at: number) =>
  Array.from({ length: count }, () => ({ at, raw: 'x'.repeat(50) }) as LogLine);
const burst = lines(3_000, 1_000);

for (const [title, log, endedBy, isInBurst] of [
  ['right after a burst', burst, 1_500, true],
  ['long after a burst', burst, 9_000, false],
  ['in a burst on a node that stalls', [...burst, ...lines(80, 1_300), ...lines(80, 1_600)], 2_000, true],
  [
    'after single lines that follow a burst',
    [...burst, ...lines(1, 1_200), ...lines(1, 1_400)],
    1_500,
    false,
  ],
  ['in a burst that follows single lines', [...lines(1, 500), ...lines(1, 700), ...burst], 1_500, true],
] as const)
  test(`${isInBurst ? 'suspects' : "doesn't suspect"} a run that ends ${title}`, () => {
    const end = new LogEnd();
    end.add(log, false, 0);
    assert.equal(end.isInBurst(0, endedBy), isInBurst);
  });
