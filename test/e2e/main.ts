import { globSync } from 'node:fs';
import { describe } from 'node:test';

// Runs the journeys in one process, so that they share a window (see journey.ts). With `KUBESETS_LONG`, runs
// the long ones instead.

const isLong = Boolean(process.env['KUBESETS_LONG']);
const files = globSync('*.journey.ts', { cwd: import.meta.dirname })
  .filter((file) => file.includes('.long.') === isLong)
  .sort()
  // This journey needs a new window. If it comes first, the others can use the same one.
  .sort((a, b) => Number(b === 'restricted.journey.ts') - Number(a === 'restricted.journey.ts'));

// Without a limit of its own, the suite would get that of a single test.
describe('journeys', { timeout: 30 * 60_000 }, async () => {
  if (!isLong) await import('./webview.test.ts');
  for (const file of files) await import(`./${file}`);
});
