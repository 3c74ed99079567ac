import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bundles as build } from '../lib/bundle.ts';
import * as assist from './assist.ts';
import * as bundles from './bundles.ts';
import * as charts from './charts.ts';
import * as drain from './drain.ts';
import * as files from './files.ts';
import * as firstRows from './firstRows.ts';
import * as forward from './forward.ts';
import * as link from './link.ts';
import * as lint from './lint.ts';
import * as map from './map.ts';
import * as logs from './logs.ts';
import * as connectByName from './names.ts';
import * as plans from './plans.ts';
import * as rows from './rows.ts';
import * as scale from './scale.ts';
import type { BenchResult } from './types.ts';

// `npm run bench [-- name…]` runs all benchmarks, or those with the given names.

const benches: Readonly<Record<string, () => Promise<BenchResult[]>>> = {
  bundles: bundles.run,
  lint: lint.run,
  assist: assist.run,
  charts: charts.run,
  firstRows: firstRows.run,
  rows: rows.run,
  scale: scale.run,
  map: map.run,
  forward: forward.run,
  link: link.run,
  names: connectByName.run,
  logs: logs.run,
  plans: plans.run,
  drain: drain.run,
  files: files.run,
};

const names = process.argv.slice(2);
const unknown = names.filter((name) => !Object.hasOwn(benches, name));
if (unknown.length > 0) {
  console.error(`Unknown benchmark: ${unknown.join(', ')}. Use ${Object.keys(benches).join(', ')}.`);
  process.exit(2);
}

await build({ production: true, watch: false });
const number = (value: number | undefined): string => (value === undefined ? '' : String(value));
const all: BenchResult[] = [];
console.log('| what | unit | ours | peer | ratio | method |\n| --- | --- | --: | --: | --: | --- |');
for (const [name, run] of Object.entries(benches)) {
  if (names.length > 0 && !names.includes(name)) continue;
  for (const result of await run()) {
    all.push(result);
    const { name: what, unit, ours, peer, peerName, ratio, note } = result;
    const suffix = peerName === undefined ? '' : ` (${peerName})`;
    console.log(
      `| ${what} | ${unit} | ${number(ours)} | ${number(peer)}${suffix} | ${number(ratio)} | ${note} |`,
    );
  }
}
const artifacts = join(import.meta.dirname, '../../test/artifacts');
await mkdir(artifacts, { recursive: true });
await writeFile(join(artifacts, 'bench.json'), `${JSON.stringify(all, null, 2)}\n`);
