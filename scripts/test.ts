import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { globSync, realpathSync, rmSync } from 'node:fs';
import { availableParallelism, cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { UserError } from '../src/base/errors.ts';
import releases from '../src/manifests/schema/releases.json' with { type: 'json' };
import {
  type Cluster,
  type ClusterOptions,
  exclusiveOptions,
  prepareRealNode,
  realNodeOptions,
  sharedOptions,
} from '../dev/cluster/cluster.ts';
import { realNodePackages, realNodeSupport } from '../dev/cluster/realNode/support.ts';
import { runDesktop } from '../test/integration/desktop/run.ts';
import { runIntegration } from '../test/integration/run.ts';
import { testsFor, uncommittedFiles } from './lib/changedTests.ts';
import { endChildren, runNode } from '../dev/lib/child.ts';
import { end, endOnSignals } from '../dev/lib/endings.ts';
import { Jobs } from './lib/jobs.ts';
import { nodeTests, type NodeTestOptions } from './lib/nodeTests.ts';
import { check, type Counts, countsText, failSkips, type LayerResult, sum, summary } from './lib/outcome.ts';
import { screen } from '../dev/lib/output.ts';
import { cache, root } from '../dev/lib/paths.ts';
import {
  prepareCluster,
  prepareBinaries,
  prepareBusyBox,
  prepareHost,
  prepareKubelet,
  preparePrograms,
  prepareWindow,
  prepareWine,
  startTestCluster,
} from './lib/prepare.ts';
import { ensurePackages } from '../dev/lib/systemPackages.ts';

// Runs layers of tests one after the other, and installs what they need. Each layer runs at most one process
// per core. See docs/contributing.md for the options.

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    suite: { type: 'string', default: 'default' },
    grep: { type: 'string' },
    changed: { type: 'boolean', default: false },
    coverage: { type: 'boolean', default: false },
    jobs: { type: 'string', default: String(availableParallelism()) },
  },
});
const { grep, changed, coverage } = values;
const long = values.suite === 'long';

/** The layers of `npm test`, `npm run test:cluster` and `npm run test:long`. The cheapest come first. */
const suites = {
  default: ['types', 'package', 'lint', 'unit', 'programs', 'integration'],
  cluster: ['cluster', 'real-node', 'e2e'],
  long: ['expressions', 'unit', 'programs', 'windows', 'cluster', 'real-node', 'e2e', 'systems'],
} as const;
type LayerName = (typeof suites)[keyof typeof suites][number] | 'desktop';

/**
 * The layers that can be named. `desktop` needs a display and downloads VS Code, so it runs only if it is
 * named.
 */
const names: readonly LayerName[] = long ? suites.long : [...suites.default, ...suites.cluster, 'desktop'];

function usage(message: string): never {
  console.error(message);
  process.exit(2);
}

const unknown = positionals.filter((name) => !names.includes(name as LayerName));
if (unknown.length > 0) usage(`Unknown layer: ${unknown.join(', ')}. Use ${names.join(', ')}.`);
if (!/^[1-9]\d*$/.test(values.jobs)) usage('--jobs must be a positive integer.');
if (!Object.hasOwn(suites, values.suite)) usage(`--suite must be one of ${Object.keys(suites).join(', ')}.`);
const wanted: readonly LayerName[] =
  positionals.length > 0
    ? names.filter((name) => positionals.includes(name))
    : suites[values.suite as keyof typeof suites];
const lanes = Number(values.jobs);
const jobs = new Jobs(lanes);

endOnSignals(endChildren);

const { env } = process;
// Git and file watchers report real paths, but this folder is behind a link on macOS, and can have a short
// name on Windows.
env[process.platform === 'win32' ? 'TEMP' : 'TMPDIR'] = realpathSync.native(tmpdir());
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
  // The newest version takes long to build, and only these layers depend on it.
  if (wanted.some((name) => ['programs', ...suites.cluster].includes(name)))
    env['KUBERNETES_VERSION'] ||= releases.at(-1)?.split('.', 2).join('.');
}
const variables = ['KUBESETS_LONG', 'KUBESETS_SEED', 'KUBERNETES_VERSION'].filter((name) => env[name]);
const repeat = `To repeat this run, set ${variables.map((name) => `${name}=${env[name]}`).join(' ')}`;
if (long) console.error(repeat);

const begun = performance.now();
function report(line: string): void {
  const seconds = Math.round((performance.now() - begun) / 1000);
  console.error(`[${String(seconds).padStart(4)} s] ${line}`);
}

/** Returns a function that starts `work` on its first call, and always has that result. */
function once<T>(work: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => (result ??= work());
}

const installPrograms = once(() => preparePrograms(report));
const installVsCode = once(() => prepareHost(report));

/** Builds `dist` and the packages. Returns whether that succeeded. */
const buildPackage = once(async () => {
  // Coverage needs the source maps of a development build.
  const script = coverage ? 'scripts/build.ts' : 'scripts/package.ts';
  return (await runNode([join(root, script)], { cwd: root })) === 0;
});

/** Tests run what users get, so they can't run without it. */
async function requirePackage(): Promise<void> {
  if (!(await buildPackage())) throw new Error("The package couldn't be built.");
}

/** Runs tools from node_modules. Each command counts as one test. */
async function tools(...commands: readonly (readonly string[])[]): Promise<Counts> {
  const run = async ([file = '', ...args]: readonly string[]): Promise<Counts> => {
    const code = await runNode([join(root, 'node_modules', file), ...args], { cwd: root, output: screen });
    return check(`${file} ${args.join(' ')}`, code === 0);
  };
  return sum(await Promise.all(commands.map((command) => jobs.run(0, () => run(command)))));
}

/** Returns the path of a cache, with which a tool skips unchanged files. */
const cacheOf = (name: string): string => join(cache, 'checks', `${name.replaceAll('/', '-')}.json`);

// ESLint's cache doesn't notice changes to the code of our own rule, so CI doesn't use it.
const eslint = (name: string, ...args: readonly string[]): readonly string[] => [
  'eslint/bin/eslint.js',
  ...args,
  ...(env['CI'] === 'true'
    ? []
    : ['--cache', '--cache-strategy=content', `--cache-location=${cacheOf(name)}`]),
];

const prettier = [
  'prettier/bin/prettier.cjs',
  '--check',
  '--log-level=warn',
  '.',
  '--cache',
  '--cache-strategy=content',
  `--cache-location=${cacheOf('prettier')}`,
];

const tsc = (project: string): readonly string[] => [
  'typescript-7/bin/tsc',
  '-p',
  project,
  '--incremental',
  '--tsBuildInfoFile',
  cacheOf(`types-${project}`),
];

const isLong = (file: string): boolean => file.includes('.long.');
const isRandom = (file: string): boolean => file.includes('.random.');
const isExclusive = (file: string): boolean => file.includes('.exclusive.');
const needsRealNode = (file: string): boolean => file.includes('.realNode.');

/**
 * Returns the test files of this run in alphabetical order. A long run adds the long files, and keeps those
 * for which `repeats` is true.
 */
function testFiles(pattern: string, repeats: (file: string) => boolean): string[] {
  return globSync(pattern, { cwd: root })
    .filter((file) => (long ? isLong(file) || repeats(file) : !isLong(file)))
    .sort();
}

const systemsFile = 'test/cluster/systems/systems.long.test.ts';

/**
 * A long run repeats all cluster tests, because it has another version of Kubernetes. Its long files start
 * first.
 */
const clusterFiles = testFiles('test/cluster/**/*.test.ts', () => true)
  .filter((file) => file !== systemsFile)
  .sort((a, b) => Number(isLong(b)) - Number(isLong(a)));

function unitFiles(): readonly string[] {
  const all = testFiles('test/unit/**/*.test.ts', isRandom);
  if (!changed) return all;
  const selected = testsFor(uncommittedFiles(), all);
  report(`Running ${selected.length} of ${all.length} unit test files. To run all of them: npm test -- unit`);
  return selected;
}

const noCluster = (): Promise<NodeJS.ProcessEnv> => Promise.resolve({});

/** Runs test files. If several calls wait for a core, the one with the lowest `rank` gets it. */
function runFiles(
  files: readonly string[],
  options: Pick<NodeTestOptions, 'lanes' | 'limit' | 'testLimit' | 'live'>,
  rank = 0,
): Promise<Counts> {
  return nodeTests(files, {
    ...options,
    grep,
    progress: report,
    job: (run) => jobs.run(rank, run),
  });
}

function withoutCluster(files: readonly string[]): Promise<Counts> {
  return runFiles(files, { lanes: Array.from({ length: lanes }, () => noCluster) });
}

/**
 * Runs up to `parallel` test files at once on one cluster. Starts the cluster when it is first needed, and
 * stops it afterwards.
 */
async function onCluster(
  files: readonly string[],
  parallel: number,
  options: ClusterOptions,
): Promise<Counts> {
  let starting: Promise<Cluster> | undefined;
  let cluster: Cluster | undefined;
  const lane = async (): Promise<NodeJS.ProcessEnv> => {
    cluster = await (starting ??= startTestCluster(report, options));
    return { KUBESETS_CLUSTER: cluster.stateFile };
  };
  try {
    // Files that can't run in parallel go first, so that no core is idle at the end.
    return await runFiles(files, { lanes: Array.from({ length: parallel }, () => lane) }, parallel);
  } finally {
    await cluster?.stop();
  }
}

async function checkPackage(): Promise<Counts> {
  const built = check('npm run package', await buildPackage());
  if (built.failed > 0) return built;
  const files = testFiles('test/package/*.test.ts', () => false);
  return sum([built, await withoutCluster(files)]);
}

/** Checks each module on its own, which uses all cores and shows progress. */
async function expressions(): Promise<Counts> {
  const modules = globSync('src/*', { cwd: root, withFileTypes: true }).map(({ name }) => `src/${name}`);
  let finished = 0;
  const checkModule = async (path: string): Promise<Counts> => {
    const options = ['--config=scripts/redos.config.mjs', '--no-inline-config'];
    const counts = await tools(eslint(`redos-${path}`, ...options, path));
    report(`${path}: ${countsText(counts)} (${++finished} of ${modules.length})`);
    return counts;
  };
  return sum(await Promise.all(modules.map(checkModule)));
}

async function unit(): Promise<Counts> {
  await prepareBusyBox();
  await requirePackage();
  return withoutCluster(unitFiles());
}

/** A long run repeats all of these tests, because it has another version of kubectl. */
async function programs(): Promise<Counts> {
  await installPrograms();
  await requirePackage();
  return withoutCluster(testFiles('test/programs/**/*.test.ts', () => true));
}

async function integration(): Promise<Counts> {
  const executable = await installVsCode();
  await requirePackage();
  return runIntegration({ executable, grep });
}

async function clusterTests(): Promise<Counts> {
  await prepareCluster(report, { metricsServer: long });
  await requirePackage();
  const files = clusterFiles.filter((file) => !needsRealNode(file));
  const sharing = files.filter((file) => !isExclusive(file));
  return sum(
    await Promise.all([
      onCluster(files.filter(isExclusive), 1, { ...exclusiveOptions, databases: true }),
      onCluster(sharing, lanes, sharedOptions),
    ]),
  );
}

async function realNode(): Promise<Counts> {
  await prepareKubelet(report);
  await prepareRealNode(report);
  await requirePackage();
  return onCluster(clusterFiles.filter(needsRealNode), lanes, realNodeOptions);
}

async function e2e(): Promise<Counts> {
  await prepareWindow(report);
  await prepareCluster(report, { metricsServer: long });
  // With root, the tutorial runs on the real node.
  if (process.platform === 'linux') await ensurePackages(realNodePackages);
  if ((await realNodeSupport()).ok) await prepareRealNode(report);
  await requirePackage();
  // One process runs all journeys, and starts their window and their cluster.
  return runFiles(['test/e2e/main.ts'], { lanes: [noCluster], limit: 32 * 60_000, live: true });
}

async function desktop(): Promise<Counts> {
  const executable = await installVsCode();
  await prepareBinaries(report);
  await requirePackage();
  await using cluster = await startTestCluster(report, {});
  return await runDesktop({ executable, cluster, grep });
}

/** Runs the built command line and worker with Node.js for Windows. */
async function windows(): Promise<Counts> {
  await prepareWine();
  await prepareBinaries(report);
  await requirePackage();
  return onCluster(globSync('test/windows/*.test.ts', { cwd: root }).sort(), 1, {});
}

/** Runs the scaffolds with the real programs. A system that can't be installed is skipped. */
async function systems(): Promise<Counts> {
  if (!env['KUBESETS_KUBECONFIG']) {
    await prepareKubelet(report);
    if (spawnSync('mvn', ['--version']).status !== 0) await ensurePackages(['maven']);
    await ensurePackages(['gcc', 'libc6-dev', 'unzip']); // for the image of Elasticsearch
  }
  await requirePackage();
  return runFiles([systemsFile], {
    lanes: [noCluster],
    limit: 90 * 60_000,
    testLimit: 20 * 60_000,
    live: true,
  });
}

/** A layer that throws a {@link UserError} can't run on this machine, and is skipped. */
const layers: Readonly<Record<LayerName, () => Promise<Counts>>> = {
  types: () => tools(tsc('.'), tsc('src/features/page/webview'), tsc('test/unit/features/map/webview')),
  package: checkPackage,
  lint: () =>
    tools(
      eslint('eslint', '.'),
      prettier,
      ['oxlint/bin/oxlint', '--threads=1'],
      ['knip/bin/knip.js'],
      ['dependency-cruiser/bin/dependency-cruiser.mjs', 'src', '--output-type=err-long'],
    ),
  expressions,
  unit,
  programs,
  integration,
  cluster: clusterTests,
  'real-node': realNode,
  e2e,
  desktop,
  windows,
  systems,
};

async function runLayer(name: LayerName): Promise<Counts> {
  try {
    return await layers[name]();
  } catch (error) {
    if (error instanceof UserError) {
      const why = `${error.message} ${error.remedy ?? ''}`.trim();
      return { passed: 0, failed: 0, skips: [{ name: `all tests of the layer "${name}"`, why }] };
    }
    console.error(error);
    return check(String(error), false);
  }
}

/**
 * Returns how long the machine's cores have been busy, in seconds. Unlike the usage of child processes, it
 * includes clusters and browsers.
 */
function processorSeconds(): number {
  const milliseconds = cpus().map(({ times }) => times.user + times.nice + times.sys + times.irq);
  return milliseconds.reduce((total, time) => total + time, 0) / 1000;
}

// Downloads run during the first layers. The layer that needs one waits for it, and reports its failure.
// A long run would build Kubernetes here, which slows down the tests.
if (wanted.includes('programs') && !long) installPrograms().catch(() => undefined);
if (wanted.includes('integration')) installVsCode().catch(() => undefined);

const results: LayerResult[] = [];
for (const name of wanted) {
  console.log(`\n── ${name} ${'─'.repeat(76 - name.length)}`);
  const before = { time: performance.now(), processor: processorSeconds() };
  const reported = await runLayer(name);
  const counts = env['CI'] === 'true' ? failSkips(reported) : reported;
  const seconds = (performance.now() - before.time) / 1000;
  results.push({ name, counts, seconds, processorSeconds: processorSeconds() - before.processor });
  report(`${name}: ${countsText(counts)}`);
}

if (coverage) {
  delete env['NODE_V8_COVERAGE'];
  const options = [
    '--all',
    '--src=src',
    '--include=src/**/*.ts',
    '--exclude-after-remap',
    '--reporter=html',
    '--reporter=text',
  ];
  const folders = [`--temp-directory=${coverageData}`, '--reports-dir=test/artifacts/coverage'];
  const c8 = join(root, 'node_modules/c8/bin/c8.js');
  if ((await runNode([c8, 'report', '--merge-async', ...options, ...folders], { cwd: root })) !== 0)
    await end(1);
  console.log('Coverage report: test/artifacts/coverage/index.html');
}

const { text, code } = summary(results);
if (long) console.log(`\n${repeat}`);
console.log(`\n${text}`);
await end(code);
