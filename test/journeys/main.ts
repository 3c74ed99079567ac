import { globSync } from 'node:fs';
import { describe } from 'node:test';

// Runs the journeys in one process, so that they share a window (see journey.ts). With `KUBESETS_LONG`, runs the long ones instead.

const isLong = Boolean(process.env['KUBESETS_LONG']);
const files = globSync('*.journey.ts', { cwd: import.meta.dirname })
  .filter((file) => file.includes('.long.') === isLong)
  .sort();

describe('journeys', { timeout: Infinity }, async () => {
  for (const file of files) await import(`./${file}`);
});
