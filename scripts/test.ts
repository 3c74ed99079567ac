import { existsSync, globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Cluster } from '../dev/cluster/cluster.ts';
import { realNodePackages, realNodeSupport } from '../dev/cluster/realNode/support.ts';
import { runIntegration } from '../test/integration/run.ts';
import { endChildren, runNode } from './lib/child.ts';
import { atEnd, end, endOnSignals } from './lib/endings.ts';
import { nodeTests } from './lib/nodeTests.ts';
import { check, type LayerResult, type Outcome, skip, sum, summary } from './lib/outcome.ts';
import { BufferedOutput, type Output, screen } from './lib/output.ts';
import { cache, root } from './lib/paths.ts';
import {
  begin,
  type Need,
  prepareBinaries,
  prepareCluster,
  prepareDatabases,
  prepareHost,
  prepareWindow,
} from './lib/prepare.ts';
import { ensurePackages } from './lib/systemPackages.ts';

// `npm test [-- layer…] [-- --grep text]`: runs all or some layers, and prepares what they need. Layers run in parallel, because most
// tests wait for a cluster or a window.

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { grep: { type: 'string' } },
});
const { grep } = values;

const names = [
  'lint',
  'types',
  'package',
  'unit',
  'agreement',
  'real-node',
  'integration',
  'journeys',
] as const;
type LayerName = (typeof names)[number];

/** The start order. Layers that others depend on come first, followed by the slowest layers. */
const order: readonly LayerName[] = [
  ...(['package', 'journeys', 'agreement', 'lint', 'real-node', 'integration', 'unit', 'types'] as const),
];

/** The number of layers that run in parallel. Each runs up to two test files at once. More would disturb timing-sensitive tests. */
const atOnce = Math.min(3, availableParallelism());

const unknown = positionals.filter((name) => !names.includes(name as LayerName));
if (unknown.length > 0) {
  console.error(`Unknown layer: ${unknown.join(', ')}. Use ${names.join(', ')}.`);
  process.exit(2);
}
const wanted = names.filter((name) => positionals.length === 0 || positionals.includes(name));
const wants = (...some: readonly LayerName[]): boolean => some.some((name) => wanted.includes(name));

endOnSignals(endChildren);

// Share compiled code between all processes of a run.
process.env['NODE_COMPILE_CACHE'] ??= join(cache, 'compiled');

// Start the slowest preparations immediately. Layers that don't need them run in the meantime.
const log = (line: string): void => console.error(`[setup] ${line}`);
const nothing = <T>(): Promise<Need<T>> =>
  Promise.resolve({ is: 'missing', why: 'not requested', remedy: '' });
const cluster = begin<Need<Cluster>>(async () => {
  if (!wants('agreement')) return nothing();
  // Build the kubelet now, so that nothing is built while tests run.
  if (wants('real-node')) await prepareBinaries(log);
  return prepareCluster(log);
});
const databases = begin<Need<unknown>>(async () => {
  if (!wants('real-node', 'journeys')) return nothing();
  if (process.platform === 'linux') await ensurePackages(realNodePackages);
  return prepareDatabases(log);
});
const host = begin(() =>
  wants('integration') ? prepareHost(log) : nothing<{ executable: string; restricts: boolean }>(),
);

// Each window has its own cluster. Otherwise, other tests would move the rows under the mouse. Start the clusters one after the other,
// because the first one may have to build Kubernetes.
const windowClusters = begin<Need<readonly Cluster[]>>(async () => {
  if (!wants('journeys')) return nothing();
  await cluster();
  const started: Cluster[] = [];
  while (started.length < 2) {
    const one = await prepareCluster(log, { databases: false });
    if (one.is === 'missing') return one;
    started.push(one.value);
  }
  return { is: 'there', value: started };
});

const environmentFor = ({ stateFile }: Cluster): NodeJS.ProcessEnv => ({ KUBESETS_CLUSTER: stateFile });

type Say = (line: string) => void;

interface Stage {
  readonly output: Output;
  readonly progress: Say;
}

const begun = performance.now();
const report: Say = (line) => {
  const seconds = Math.round((performance.now() - begun) / 1000);
  console.error(`[${String(seconds).padStart(3)} s] ${line}`);
};

async function script(output: Output, file: string, ...args: readonly string[]): Promise<boolean> {
  return (await runNode([join(root, file), ...args], { cwd: root, output })) === 0;
}

async function tool(output: Output, file: string, ...args: readonly string[]): Promise<boolean> {
  return (
    (await runNode([join(root, 'node_modules', file), ...args], { cwd: root, output, patient: true })) === 0
  );
}

// Except in CI, skip files that haven't changed since the last run.
const remembers = process.env['CI'] !== 'true';
const cached = (name: string): string => join(root, '.cache/checks', name);

async function lint({ output }: Stage): Promise<Outcome> {
  const eslint = remembers
    ? ['--cache', '--cache-strategy', 'content', '--cache-location', cached('eslint.json')]
    : [];
  const prettier = remembers ? ['--cache', '--cache-location', cached('prettier.json')] : [];
  const all = [
    await tool(output, 'eslint/bin/eslint.js', '.', ...eslint),
    await tool(output, 'prettier/bin/prettier.cjs', '--check', '--log-level=warn', '.', ...prettier),
    await tool(output, 'knip/bin/knip.js'),
    await script(output, 'scripts/wording.mjs'),
  ];
  return check(all.every(Boolean));
}

// Integration tests and journeys use the production build. If the package layer is selected, they reuse its build.
const builds = begin(() => {
  const output = new BufferedOutput();
  const run = wants('package')
    ? script(output, 'scripts/package.ts')
    : wants('integration', 'journeys')
      ? script(output, 'scripts/build.ts')
      : Promise.resolve(true);
  return run.then((built) => ({ built, output }));
});

/** Returns whether a build exists. A build that exceeds the size budget still counts. */
async function built({ output }: Stage): Promise<boolean> {
  await builds();
  const there = existsSync(join(root, 'dist/extension.cjs'));
  if (!there) output.write('The build failed.\n');
  return there;
}

const tests = (pattern: string): string[] =>
  globSync(pattern, { cwd: root })
    .filter((file) => !file.includes('.long.'))
    .sort();
const realNodeTests = tests('test/agreement/**/*ealNode.test.ts');

async function agreement(stage: Stage): Promise<Outcome> {
  const started = await cluster();
  if (started.is === 'missing') return skip(started.why, started.remedy);
  const files = tests('test/agreement/**/*.test.ts').filter((file) => !realNodeTests.includes(file));
  const env = environmentFor(started.value);
  return nodeTests(files, { grep, slots: [env, env], ...stage });
}

/** Runs tests with a real kubelet, in a cluster of their own. */
async function realNode(stage: Stage): Promise<Outcome> {
  const prepared = await databases();
  const support = await realNodeSupport();
  if (!support.ok) return skip(`${support.why}.`, support.remedy);
  if (prepared.is === 'missing') return skip(prepared.why, prepared.remedy);
  await cluster();
  const binaries = await prepareBinaries(log);
  if (binaries.is === 'missing') return skip(binaries.why, binaries.remedy);
  return nodeTests(realNodeTests, { grep, slots: [{}, {}], ...stage });
}

async function integration(stage: Stage): Promise<Outcome> {
  const found = await host();
  if (found.is === 'missing') return skip(found.why, found.remedy);
  if (!(await built(stage))) return check(false);
  const { executable, restricts } = found.value;
  const say = (text: string): void => stage.output.write(text);
  const trusted = await runIntegration({ executable, restricted: false, grep, env: {}, say });
  if (!restricts) {
    say('Skipped Restricted Mode: test-electron trusts every folder.\n');
    return { is: 'ran', counts: sum([trusted, { passed: 0, failed: 0, skipped: 1 }]) };
  }
  const restricted = await runIntegration({ executable, restricted: true, grep, env: {}, say });
  return { is: 'ran', counts: sum([trusted, restricted]) };
}

async function journeys(stage: Stage): Promise<Outcome> {
  const started = await windowClusters();
  if (started.is === 'missing') return skip(started.why, started.remedy);
  const window = await prepareWindow(log);
  if (window.is === 'missing') return skip(window.why, window.remedy);
  await databases();
  if (!(await built(stage))) return check(false);
  const files = tests('test/journeys/**/*.journey.ts');
  return nodeTests(files, { grep, slots: started.value.map(environmentFor), ...stage });
}

const layers: Readonly<Record<LayerName, (stage: Stage) => Promise<Outcome>>> = {
  lint,
  types: async ({ output }) => {
    const incremental = remembers ? ['--incremental', '--tsBuildInfoFile', cached('types.json')] : [];
    const results = [
      await tool(output, 'typescript-7/bin/tsc', '-p', '.', ...incremental),
      await tool(output, 'typescript-7/bin/tsc', '-p', 'src/features/map/webview'),
      await tool(output, 'typescript-7/bin/tsc', '-p', 'test/unit/features/map/webview'),
    ];
    return check(results.every(Boolean));
  },
  package: async ({ output }) => {
    const made = await builds();
    made.output.moveTo(output);
    return check(made.built);
  },
  unit: ({ output }) => nodeTests(tests('test/unit/**/*.test.ts'), { grep, slots: 'one process', output }),
  agreement,
  'real-node': realNode,
  integration,
  journeys,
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
  else {
    unseen.add(show);
    report(`${name} started`);
  }
  const began = performance.now();
  let outcome: Outcome;
  try {
    outcome = await layers[name]({ output, progress: (line) => report(`${name}: ${line}`) });
  } catch (error) {
    output.write(`${error instanceof Error ? error.stack : String(error)}\n`);
    outcome = check(false);
  }
  if (outcome.is === 'skipped') output.write(`skipped: ${outcome.why} ${outcome.remedy}\n`);
  const seconds = (performance.now() - began) / 1000;
  results.set(name, { name, outcome, seconds });
  if (alone) return;
  show();
  report(`${name} finished in ${Math.round(seconds)} s`);
}

const waiting = order.filter((name) => wanted.includes(name));
await Promise.all(
  Array.from({ length: atOnce }, async () => {
    for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) await runLayer(name);
  }),
);

const inOrder = wanted.flatMap((name) => results.get(name) ?? []);
const { text, code } = summary(inOrder, process.env['CI'] === 'true');
console.log(`\n${text}`);
await end(code);
