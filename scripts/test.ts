import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, globSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import releases from '../src/manifests/schema/releases.json' with { type: 'json' };
import {
  type Cluster,
  type ClusterOptions,
  exclusiveOptions,
  realNodeOptions,
} from '../dev/cluster/cluster.ts';
import { realNodePackages, realNodeSupport } from '../dev/cluster/realNode/support.ts';
import { runIntegration } from '../test/integration/run.ts';
import { testsFor, uncommittedFiles } from './lib/changedTests.ts';
import { endChildren, runNode } from './lib/child.ts';
import { atEnd, end, endOnSignals } from './lib/endings.ts';
import { Jobs } from './lib/jobs.ts';
import { nodeTests, type NodeTestOptions } from './lib/nodeTests.ts';
import { check, type LayerResult, type Outcome, skip, sum, summary } from './lib/outcome.ts';
import { BufferedOutput, screen } from './lib/output.ts';
import { cache, root } from './lib/paths.ts';
import {
  begin,
  prepareBinaries,
  prepareDatabases,
  prepareHost,
  prepareWindow,
  startTestCluster,
} from './lib/prepare.ts';
import { ensurePackages } from './lib/systemPackages.ts';

// Runs all or some layers of tests, and prepares what they need. See docs/contributing.md for the options.

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    grep: { type: 'string' },
    long: { type: 'boolean', default: false },
    changed: { type: 'boolean', default: false },
    coverage: { type: 'boolean', default: false },
    // The journeys run in addition to the jobs.
    jobs: { type: 'string', default: String(availableParallelism()) },
  },
});
const { grep, long, changed, coverage } = values;

const usualLayers = [
  ...(['lint', 'types', 'package', 'unit', 'agreement', 'real-node', 'integration', 'journeys'] as const),
];
const longLayers = ['expressions', 'unit', 'agreement', 'real-node', 'journeys', 'systems'] as const;
type LayerName = (typeof usualLayers | typeof longLayers)[number];
const names: readonly LayerName[] = long ? longLayers : usualLayers;

/** The order in which layers get a job. The slowest come first, so that the run ends sooner. */
const priority: readonly LayerName[] = ['real-node', 'integration', 'agreement', 'unit'];

function usage(message: string): never {
  console.error(message);
  process.exit(2);
}

const unknown = positionals.filter((name) => !names.includes(name as LayerName));
if (unknown.length > 0) usage(`Unknown layer: ${unknown.join(', ')}. Use ${names.join(', ')}.`);
if (!/^[1-9]\d*$/.test(values.jobs)) usage('--jobs must be a positive integer.');
const wanted = names.filter((name) => positionals.length === 0 || positionals.includes(name));
const wants = (...some: readonly LayerName[]): boolean => some.some((name) => wanted.includes(name));
const jobs = new Jobs(Number(values.jobs));

endOnSignals(endChildren);

const { env } = process;
const coverageData = join(cache, 'coverage');
if (coverage) {
  rmSync(coverageData, { recursive: true, force: true });
  env['NODE_V8_COVERAGE'] = coverageData;
  // Coverage is imprecise for code from the compile cache.
  delete env['NODE_COMPILE_CACHE'];
} else env['NODE_COMPILE_CACHE'] ??= join(cache, 'compiled');

if (long) {
  env['KUBESETS_LONG'] = '1';
  env['KUBESETS_SEED'] ||= String(randomInt(1e9));
  // The systems don't depend on the version, and the newest one takes long to build.
  if (wanted.some((name) => name !== 'systems'))
    env['KUBERNETES_VERSION'] ||= releases.at(-1)?.split('.', 2).join('.');
}
const variables = ['KUBESETS_LONG', 'KUBESETS_SEED', 'KUBERNETES_VERSION'].filter((name) => env[name]);
const repeat = `To repeat this run, set ${variables.map((name) => `${name}=${env[name]}`).join(' ')}`;
if (long) console.error(repeat);

// All preparations start now. Each layer waits only for those that it needs.
const log = (line: string): void => console.error(`[setup] ${line}`);
const prepareFor = <T>(layers: readonly LayerName[], make: () => Promise<T>): (() => Promise<T>) =>
  wants(...layers) ? begin(make) : make;

const binaries = prepareFor(['agreement', 'real-node', 'journeys'], () =>
  prepareBinaries(log, { kubelet: wants('real-node', 'journeys'), metricsServer: long }),
);
const databases = prepareFor(['real-node', 'journeys'], async () => {
  if (process.platform === 'linux') await ensurePackages(realNodePackages);
  return prepareDatabases(log);
});
const host = prepareFor(['integration'], () => prepareHost(log));
const window = prepareFor(['journeys'], () => prepareWindow(log));
// The other layers reuse the production build of the package layer.
const build = prepareFor(['package', 'agreement', 'real-node', 'integration', 'journeys'], async () => {
  const output = new BufferedOutput();
  const script = join(root, wants('package') ? 'scripts/package.ts' : 'scripts/build.ts');
  return { passed: (await runNode([script], { cwd: root, output })) === 0, output };
});

/** What the runner provides to a layer. */
type Stage = Pick<NodeTestOptions, 'grep' | 'output' | 'progress' | 'job'>;

const begun = performance.now();
function report(line: string): void {
  const seconds = Math.round((performance.now() - begun) / 1000);
  console.error(`[${String(seconds).padStart(3)} s] ${line}`);
}

/** Runs tools from node_modules, one after the other. They need no job, because they have a low priority and fill the pauses of tests. */
async function tools({ output }: Stage, ...commands: readonly (readonly string[])[]): Promise<Outcome> {
  let passed = true;
  for (const [file = '', ...args] of commands) {
    const options = { cwd: root, output, patient: true };
    if ((await runNode([join(root, 'node_modules', file), ...args], options)) !== 0) passed = false;
  }
  return check(passed);
}

/** Returns the path of a cache, with which a tool skips unchanged files. */
const cacheOf = (name: string): string => join(cache, 'checks', `${name.replaceAll('/', '-')}.json`);

// ESLint's cache misses findings that result from a change in another file, so CI doesn't use it.
const eslint = (name: string, ...args: readonly string[]): readonly string[] => [
  ...['eslint/bin/eslint.js', ...args],
  ...(env['CI'] === 'true'
    ? []
    : ['--cache', '--cache-strategy=content', `--cache-location=${cacheOf(name)}`]),
];

const prettier = [
  ...['prettier/bin/prettier.cjs', '--check', '--log-level=warn', '.'],
  ...['--cache', '--cache-strategy=content', `--cache-location=${cacheOf('prettier')}`],
];

const tsc = (project: string): readonly string[] => [
  ...['typescript-7/bin/tsc', '-p', project],
  ...['--incremental', '--tsBuildInfoFile', cacheOf(`types-${project}`)],
];

/** Returns whether a build exists. A build that exceeds the size budget still counts. */
async function built(stage: Stage): Promise<boolean> {
  const { output } = await build();
  if (existsSync(join(root, 'dist/extension.js'))) return true;
  output.moveTo(stage.output);
  stage.output.write('The build failed.\n');
  return false;
}

const isLong = (file: string): boolean => file.includes('.long.');
const isRandom = (file: string): boolean =>
  /\/support\/(?:seed|fastCheck)\.ts'/.test(readFileSync(join(root, file), 'utf8'));
const isExclusive = (file: string): boolean =>
  readFileSync(join(root, file), 'utf8').includes('exclusiveCluster(');
const needsRealNode = (file: string): boolean => /ealNode\.(?:long\.)?test\.ts$/.test(file);

/** Returns the test files of this run in alphabetical order. A long run adds the long files, and keeps those for which `repeats` is true. */
function testFiles(pattern: string, repeats: (file: string) => boolean): string[] {
  return globSync(pattern, { cwd: root })
    .filter((file) => (long ? isLong(file) || repeats(file) : !isLong(file)))
    .sort();
}

const systemsFile = 'test/agreement/systems/systems.long.test.ts';

/** A long run repeats all agreement tests, because it has another version of Kubernetes. Its long files start first. */
const agreementFiles = testFiles('test/agreement/**/*.test.ts', () => true)
  .filter((file) => file !== systemsFile)
  .sort((a, b) => Number(isLong(b)) - Number(isLong(a)));

function unitFiles(): readonly string[] {
  const all = testFiles('test/unit/**/*.test.ts', isRandom);
  if (!changed) return all;
  const selected = testsFor(uncommittedFiles(), all);
  log(`Running ${selected.length} of ${all.length} unit test files. To run all of them: npm test -- unit`);
  return selected;
}

const noCluster = (): Promise<NodeJS.ProcessEnv> => Promise.resolve({});

/** Runs test files in parallel lanes on one cluster. Starts the cluster when it is first needed, and stops it afterwards. */
async function onCluster(
  files: readonly string[],
  lanes: number,
  options: ClusterOptions,
  stage: Stage,
): Promise<Outcome> {
  if (!(await built(stage))) return check(false);
  // Coverage is measured on the sources.
  const worker = coverage ? {} : { KUBESETS_WORKER: pathToFileURL(join(root, 'dist/worker.js')).href };
  let starting: Promise<Cluster> | undefined;
  let cluster: Cluster | undefined;
  const lane = async (): Promise<NodeJS.ProcessEnv> => {
    cluster = await (starting ??= startTestCluster(log, options));
    return { KUBESETS_CLUSTER: cluster.stateFile, ...worker };
  };
  try {
    return await nodeTests(files, { lanes: Array.from({ length: lanes }, () => lane), ...stage });
  } finally {
    await cluster?.stop();
  }
}

async function agreement(stage: Stage): Promise<Outcome> {
  const found = await binaries();
  if (found.is === 'missing') return skip(found.why, found.remedy);
  const files = agreementFiles.filter((file) => !needsRealNode(file));
  const outcomes = await Promise.all([
    onCluster(files.filter(isExclusive), 1, { ...exclusiveOptions, databases: true }, stage),
    onCluster(
      files.filter((file) => !isExclusive(file)),
      4,
      { keepsNamespaces: true },
      stage,
    ),
  ]);
  return { is: 'ran', counts: sum(outcomes.flatMap((one) => (one.is === 'ran' ? [one.counts] : []))) };
}

/** Runs tests with a real kubelet. They mostly wait for containers, so together they count as one job. */
async function realNode(stage: Stage): Promise<Outcome> {
  const prepared = await databases();
  const support = await realNodeSupport();
  if (!support.ok) return skip(`${support.why}.`, support.remedy);
  for (const need of [prepared, await binaries()])
    if (need.is === 'missing') return skip(need.why, need.remedy);
  const files = agreementFiles.filter(needsRealNode);
  return stage.job(() => onCluster(files, 4, realNodeOptions, { ...stage, job: (run) => run() }));
}

/** Runs the scaffolds with the real programs. A system that can't be installed is skipped. */
async function systems(stage: Stage): Promise<Outcome> {
  if (!env['KUBESETS_KUBECONFIG'] && process.platform === 'linux') {
    const hasMaven = spawnSync('mvn', ['--version']).status === 0;
    await ensurePackages([...realNodePackages, ...(hasMaven ? [] : ['maven'])]);
    const found = await prepareBinaries(log, { kubelet: true, metricsServer: false });
    if (found.is === 'missing') return skip(found.why, found.remedy);
  }
  return nodeTests([systemsFile], {
    ...stage,
    lanes: [noCluster],
    limit: 90 * 60_000,
    testLimit: 20 * 60_000,
  });
}

async function integration(stage: Stage): Promise<Outcome> {
  const found = await host();
  if (found.is === 'missing') return skip(found.why, found.remedy);
  if (!(await built(stage))) return check(false);
  const say = (text: string): void => stage.output.write(text);
  return { is: 'ran', counts: await stage.job(() => runIntegration({ executable: found.value, grep, say })) };
}

async function journeys(stage: Stage): Promise<Outcome> {
  for (const need of [await binaries(), await window()])
    if (need.is === 'missing') return skip(need.why, need.remedy);
  await databases();
  if (!(await built(stage))) return check(false);
  // One process runs all journeys, and starts their window and their cluster. It takes longest, so it doesn't wait for a job.
  const options = { ...stage, lanes: [noCluster], limit: 32 * 60_000 };
  return nodeTests(['test/journeys/main.ts'], { ...options, job: (run) => run() });
}

const layers: Readonly<Record<LayerName, (stage: Stage) => Promise<Outcome>>> = {
  lint: (stage) => tools(stage, eslint('eslint', '.'), prettier, ['knip/bin/knip.js']),
  expressions: (stage) =>
    tools(stage, eslint('redos', '--config=scripts/redos.config.mjs', '--no-inline-config', 'src')),
  types: (stage) =>
    tools(stage, tsc('.'), tsc('src/features/details/webview'), tsc('test/unit/features/details/webview')),
  package: async (stage) => {
    const { passed, output } = await build();
    output.moveTo(stage.output);
    return check(passed);
  },
  unit: (stage) =>
    nodeTests(unitFiles(), {
      lanes: [noCluster, noCluster, noCluster],
      // Node filters a suite by name before its file has loaded, so --grep needs a process for each file.
      shareProcess: grep === undefined,
      ...stage,
    }),
  agreement,
  'real-node': realNode,
  integration,
  journeys,
  systems,
};

const results = new Map<LayerName, LayerResult>();
const alone = wanted.length === 1;

/** Functions that print the output of an unfinished layer if the run is interrupted. */
const unseen = new Set<() => void>();
atEnd(() => {
  for (const show of unseen) show();
});

async function runLayer(name: LayerName): Promise<void> {
  const title = `\n── ${name} ${'─'.repeat(76 - name.length)}\n`;
  const kept = new BufferedOutput();
  const output = alone ? screen : kept;
  const show = (): void => {
    unseen.delete(show);
    screen.write(title);
    kept.moveTo(screen);
  };
  if (alone) screen.write(title);
  else unseen.add(show);
  let outcome: Outcome;
  try {
    outcome = await layers[name]({
      grep,
      output,
      progress: (line) => report(`${name}: ${line}`),
      job: (run) => jobs.run(priority.indexOf(name), run),
    });
  } catch (error) {
    output.write(`${error instanceof Error ? error.stack : String(error)}\n`);
    outcome = check(false);
  }
  if (outcome.is === 'skipped') output.write(`skipped: ${outcome.why} ${outcome.remedy}\n`);
  const seconds = (performance.now() - begun) / 1000;
  results.set(name, { name, outcome, seconds });
  if (alone) return;
  show();
  report(`${name} finished`);
}

await Promise.all(wanted.filter((name) => name !== 'systems').map(runLayer));
// The systems need the whole machine.
if (wants('systems')) await runLayer('systems');

if (coverage) {
  delete env['NODE_V8_COVERAGE'];
  const options = ['--all', '--src=src', '--include=src/**/*.ts', '--reporter=html', '--reporter=text'];
  const folders = [`--temp-directory=${coverageData}`, '--reports-dir=test/artifacts/coverage'];
  const c8 = join(root, 'node_modules/c8/bin/c8.js');
  if ((await runNode([c8, 'report', '--merge-async', ...options, ...folders], { cwd: root })) !== 0)
    await end(1);
  console.log('Coverage report: test/artifacts/coverage/index.html');
}

const inOrder = wanted.flatMap((name) => results.get(name) ?? []);
const { text, code } = summary(inOrder, env['CI'] === 'true');
if (long) console.log(`\n${repeat}`);
console.log(`\n${text}`);
await end(code);
