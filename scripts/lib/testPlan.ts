import { globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from '../../dev/lib/paths.ts';

/** The layers of `npm test`, `npm run test:cluster` and `npm run test:long`. The cheapest come first. */
export const suites = {
  default: ['types', 'package', 'unit', 'programs', 'integration'],
  cluster: ['cluster', 'real-node', 'e2e'],
  long: ['expressions', 'unit', 'programs', 'windows', 'cluster', 'real-node', 'e2e', 'systems'],
} as const;

/** `lint` and `desktop` run only if they are named. */
const layerNames = [...new Set(['lint', ...suites.default, ...suites.long, 'desktop'] as const)];
export type LayerName = (typeof layerNames)[number];

export const usage = `Usage: npm test -- [options] [file, folder or layer]…

  npm test                                    all tests that need no cluster
  npm test -- test/unit/base/timers.test.ts   one file of any layer
  npm test -- test/unit/plans                 a folder, without its long tests
  npm test -- types unit                      some layers

Layers:
  npm test               ${suites.default.join(', ')}
  npm run test:cluster   ${suites.cluster.join(', ')}
  npm run test:long      ${suites.long.join(', ')}
  only if named          lint, desktop

Options:
  --grep <pattern>   only the tests whose names match
  --changed          only the unit tests of folders with uncommitted changes
  --coverage         write a report to test/artifacts/coverage
  --jobs <number>    test processes at a time (default: one per core)
  -h, --help         show this text`;

const options = {
  suite: { type: 'string', default: 'default' },
  grep: { type: 'string' },
  changed: { type: 'boolean', default: false },
  coverage: { type: 'boolean', default: false },
  jobs: { type: 'string', default: String(availableParallelism()) },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

export interface TestPlan {
  readonly layers: readonly LayerName[];
  /** Relative to the repository's root, with slashes. */
  readonly files: readonly string[];
  /** Whether only files and folders were named. */
  readonly isPartial: boolean;
  readonly long: boolean;
  readonly lanes: number;
  readonly grep?: string;
  readonly changed: boolean;
  readonly coverage: boolean;
  readonly help: boolean;
}

const isLayer = (name: string): name is LayerName => layerNames.includes(name as LayerName);
export const isLong = (file: string): boolean => file.includes('.long.');

export function layerOf(file: string): LayerName {
  if (file.startsWith('test/cluster/systems/')) return 'systems';
  if (file.startsWith('test/integration/desktop/')) return 'desktop';
  if (file.includes('.realNode.')) return 'real-node';
  const folder = file.split('/')[1] ?? '';
  if (!isLayer(folder)) throw new Error(`${file} isn't in the folder of a layer.`);
  return folder;
}

/** A long run also repeats the tests that depend on its seed or on its version of Kubernetes. */
function belongsToRun(file: string, long: boolean): boolean {
  const layer = layerOf(file);
  if (layer === 'systems') return true;
  if (isLong(file)) return long;
  if (!long) return true;
  if (layer === 'unit') return file.includes('.random.');
  return layer !== 'e2e';
}

/** A folder includes the layers that take an hour, Wine or a display only if it has nothing else. */
function filesAt(path: string, all: readonly string[], long: boolean): readonly string[] {
  const inside = all.filter((file) => join(root, file, sep).startsWith(path + sep));
  const layers: readonly LayerName[] = long ? suites.long : [...suites.default, ...suites.cluster];
  const usual = inside.filter((file) => belongsToRun(file, long) && layers.includes(layerOf(file)));
  return usual.length > 0 ? usual : inside;
}

/**
 * Returns what the arguments of `npm test` select. Their paths are relative to `cwd`.
 * @throws Error for an invalid option, or an argument that selects nothing
 */
export function planTests(args: readonly string[], cwd: string): TestPlan {
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const { jobs, suite, ...flags } = values;
  if (!/^[1-9]\d*$/.test(jobs)) throw new Error('--jobs must be a positive integer.');
  if (!Object.hasOwn(suites, suite))
    throw new Error(`--suite must be one of ${Object.keys(suites).join(', ')}.`);
  const long = suite === 'long';
  const all = globSync('test/**/*.{test,journey}.ts', { cwd: root })
    .map((file) => file.replaceAll('\\', '/'))
    .sort();

  const names: readonly string[] =
    positionals.length > 0 ? positionals : suites[suite as keyof typeof suites];
  const files = names.flatMap((name) => {
    if (isLayer(name)) return all.filter((file) => layerOf(file) === name && belongsToRun(file, long));
    const found = filesAt(resolve(cwd, name), all, long);
    if (found.length === 0) throw new Error(`${name} isn't a test file, a folder with tests or a layer.`);
    return found;
  });
  const wanted = new Set([...names, ...files.map(layerOf)]);
  return {
    ...flags,
    layers: layerNames.filter((name) => wanted.has(name)),
    files: [...new Set(files)],
    isPartial: !names.some(isLayer),
    long,
    lanes: Number(jobs),
  };
}
