import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { bundles } from '../../dev/lib/bundle.ts';
import { runChaos } from './run.ts';

// `npm run chaos -- --seed N --rounds M`: see docs/contributing.md.

const { values } = parseArgs({
  options: { seed: { type: 'string' }, rounds: { type: 'string', default: '10' } },
});
const seed = Number(values.seed ?? randomInt(1e6));
await bundles({ production: true, watch: false });
const failed = await runChaos(seed, Number(values.rounds), (text) => process.stdout.write(text));
console.log(failed === 0 ? 'All rounds passed.' : `Failed rounds: ${failed}`);
process.exit(failed === 0 ? 0 : 1);
