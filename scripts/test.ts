import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { globSync, realpathSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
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
import { runInVsCode } from '../test/integration/run.ts';
import { testsFor, uncommittedFiles } from './lib/changedTests.ts';
import { endChildren, runNode } from '../dev/lib/child.ts';
import { end, endOnSignals, isEnding } from '../dev/lib/endings.ts';
import { Jobs } from './lib/jobs.ts';
import { nodeTests, type NodeTestOptions, testLimitFor } from './lib/nodeTests.ts';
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
import { isLong, type LayerName, layerOf, planTests, suites, type TestPlan, usage } from './lib/testPlan.ts';
import { usesBuild } from './lib/usesBuild.ts';

// Runs layers of tests one after the other, and installs what they need. Each layer runs at most one process
// per core. See `npm test -- --help` for the options.

function readPlan(): TestPlan {
  try {
    // npm runs scripts in the root folder, and keeps the user's folder in this variable.
    return planTests(process.argv.slice(2), process.env['INIT_CWD'] ?? process.cwd());
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${usage}`);
    process.exit(2);
  }
}

const plan = readPlan();
if (plan.help) {
  console.log(usage);
  process.exit(0);
}
const { layers: wanted, isPartial, long, lanes, grep, changed, coverage } = plan;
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

const needsPackage = wanted.some((name) => ['package', 'integration', 'e2e', 'desktop'].includes(name));

/** Builds `dist`, and usually the packages. Returns whether that succeeded. */
const buildPackage = once(async () => {
  // Coverage and breakpoints need the source maps of a development build.
  const isDevelopment = coverage || (isPartial && !needsPackage);
  const script = isDevelopment ? 'scripts/build.ts' : 'scripts/package.ts';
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

const isExclusive = (file: string): boolean => file.includes('.exclusive.');

/** Returns the files of a layer in this run. Long ones start first, so that no core is idle at the end. */
function filesOf(layer: LayerName): readonly string[] {
  const files = plan.files.filter((file) => layerOf(file) === layer);
  return files.sort((a, b) => Number(isLong(b)) - Number(isLong(a)));
}

function unitFiles(): readonly string[] {
  const all = filesOf('unit');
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
    live: plan.files.length === 1,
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
  return sum([built, await withoutCluster(filesOf('package'))]);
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
  const files = unitFiles();
  if (!isPartial) await prepareBusyBox();
  if (needsPackage || (await usesBuild(files))) await requirePackage();
  return withoutCluster(files);
}

async function programs(): Promise<Counts> {
  await installPrograms();
  await requirePackage();
  return withoutCluster(filesOf('programs'));
}

async function integration(): Promise<Counts> {
  const executable = await installVsCode();
  await requirePackage();
  const files = filesOf('integration').map((file) => join(root, file));
  return runInVsCode('integration', files, { executable, grep });
}

async function clusterTests(): Promise<Counts> {
  // Each file also installs the programs that it uses.
  if (isPartial) await prepareBinaries(report);
  else await prepareCluster(report, { metricsServer: long });
  await requirePackage();
  const files = filesOf('cluster');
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
  return onCluster(filesOf('real-node'), lanes, realNodeOptions);
}

async function e2e(): Promise<Counts> {
  await prepareWindow(report);
  const files = filesOf('e2e');
  if (isPartial) await prepareBinaries(report);
  else await prepareCluster(report, { metricsServer: long });
  // With root, the tutorial and some long journeys run on the real node.
  if (files.some(isLong) || files.includes('test/e2e/tutorial.journey.ts')) {
    if (process.platform === 'linux') await ensurePackages(realNodePackages);
    if ((await realNodeSupport()).ok) {
      await prepareKubelet(report);
      await prepareRealNode(report);
    }
  }
  await requirePackage();
  // One process runs all journeys, and starts their window and their cluster.
  const lane = () => Promise.resolve({ KUBESETS_JOURNEYS: files.join(',') });
  const testLimit = testLimitFor(files);
  return runFiles(['test/e2e/main.ts'], { lanes: [lane], limit: 52 * 60_000, testLimit, live: true });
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
  return onCluster(filesOf('windows'), 1, {});
}

/** Runs the scaffolds with the real programs. A system that can't be installed is skipped. */
async function systems(): Promise<Counts> {
  if (!env['KUBESETS_KUBECONFIG']) {
    await prepareKubelet(report);
    if (spawnSync('mvn', ['--version']).status !== 0) await ensurePackages(['maven']);
    await ensurePackages(['gcc', 'libc6-dev', 'unzip']); // for the image of Elasticsearch
  }
  await requirePackage();
  return runFiles(filesOf('systems'), {
    lanes: [noCluster],
    limit: 170 * 60_000,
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
// Packing uses one core, so it shares the machine with the first layer.
if (wanted.includes('package')) void buildPackage();

const results: LayerResult[] = [];
for (const name of wanted) {
  console.log(`\n── ${name} ${'─'.repeat(76 - name.length)}`);
  const before = { time: performance.now(), processor: processorSeconds() };
  const reported = await runLayer(name);
  if (isEnding()) await end(1);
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
