import { basename } from 'node:path';
import { describe } from 'node:test';

// Runs the journeys that scripts/test.ts has selected in one process, so that they share a window (see
// journey.ts).

const paths = process.env['KUBESETS_JOURNEYS']?.split(',');
if (!paths) throw new Error('No journeys are selected. Run: npm test -- e2e');

// The first needs no window. The second needs a new one, which the others can then use, too.
const first = ['webview.test.ts', 'restricted.journey.ts'];
const selected = paths.map((path) => basename(path));
const files = new Set([...first.filter((file) => selected.includes(file)), ...selected]);

// Without a limit of its own, the suite would get that of a single test.
describe('journeys', { timeout: 50 * 60_000 }, async () => {
  for (const file of files) await import(`./${file}`);
});
