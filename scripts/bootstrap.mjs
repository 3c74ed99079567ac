#!/usr/bin/env node
// The entry point of all npm scripts. It installs the dependencies, and runs a script on the pinned Node.js.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const neededMajor = 26;
const parent = process.ppid;

const targets = {
  animation: 'dev/demo/animation.ts',
  bench: 'dev/bench/main.ts',
  build: 'scripts/build.ts',
  chaos: 'test/chaos/main.ts',
  cli: 'src/cli.ts',
  cluster: 'dev/cluster/main.ts',
  fixtures: 'scripts/lintFixtures.ts',
  generate: 'scripts/generate.ts',
  kubernetes: 'scripts/kubernetesData.ts',
  mutants: 'test/cluster/manifests/lintMutants.ts',
  package: 'scripts/package.ts',
  scaffolds: 'scripts/scaffolds.ts',
  start: 'dev/demo/start.ts',
  test: 'scripts/test.ts',
};

function fail(message) {
  console.error(message);
  process.exit(2);
}

/**
 * Returns whether node_modules matches package-lock.json. Optional packages for other platforms may be
 * missing.
 */
function installed() {
  const read = (file) => JSON.parse(readFileSync(join(root, file), 'utf8')).packages;
  if (!existsSync(join(root, 'node_modules/.package-lock.json'))) return false;
  const wanted = read('package-lock.json');
  const present = read('node_modules/.package-lock.json');
  return Object.entries(wanted).every(([path, { version, optional }]) => {
    if (path === '') return true;
    return present[path] ? present[path].version === version : optional === true;
  });
}

function install() {
  console.error('Installing dependencies (about 20 s)…');
  const npm = process.env.npm_execpath;
  const args = ['ci', '--no-audit', '--no-fund', '--loglevel=error'];
  // Write npm's output to standard error, because standard output is for the results of the script.
  const options = { cwd: root, stdio: ['ignore', 2, 2] };
  const { status } = npm?.endsWith('.js')
    ? spawnSync(process.execPath, [npm, ...args], options)
    : spawnSync('npm', args, { ...options, shell: process.platform === 'win32' });
  if (status !== 0) fail('npm ci failed. Check the output above and your connection to the npm registry.');
}

/**
 * Returns the Node.js that package.json pins for this platform. Without one, as on Alpine Linux, returns this
 * one if it is new enough.
 */
function pinnedNode() {
  const { optionalDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const program = process.platform === 'win32' ? 'node.exe' : 'node';
  // npm installs only the package for this platform.
  for (const name of Object.keys(optionalDependencies)) {
    const path = join(root, 'node_modules', name, 'bin', program);
    if (existsSync(path) && spawnSync(path, ['--version']).status === 0) return path;
  }
  if (Number.parseInt(process.versions.node) >= neededMajor) return process.execPath;
  return fail(
    `Node.js ${neededMajor} or newer is required, but this is ${process.version}. Install it from https://nodejs.org.`,
  );
}

const [name, ...args] = process.argv.slice(2);
const target = Object.hasOwn(targets, name ?? '') ? join(root, targets[name]) : undefined;
if (!target) fail(`Unknown script. Use one of: ${Object.keys(targets).join(', ')}.`);
if (!existsSync(target)) fail(`Missing file: ${targets[name]}`);
if (!installed()) install();

const node = pinnedNode();
// Tests get a process group of their own, so that a signal also reaches the programs that they have started.
const hasGroup = name === 'test' && process.platform !== 'win32';
const child = spawn(node, ['--disable-warning=ExperimentalWarning', target, ...args], {
  stdio: 'inherit',
  detached: hasGroup,
  env: { ...process.env, PATH: dirname(node) + delimiter + (process.env.PATH ?? '') },
});
let isInterrupted = false;

/** Returns whether a process was left to receive the signal. */
function signalGroup(signal) {
  try {
    return process.kill(-child.pid, signal);
  } catch (error) {
    // macOS reports EPERM for a group of zombies.
    if (error.code === 'ESRCH' || error.code === 'EPERM') return false;
    throw error;
  }
}

/** Gives the rest of the group five seconds to clean up. */
async function endGroup() {
  const deadline = Date.now() + 5000;
  while (signalGroup(0) && Date.now() < deadline) await sleep(50);
  signalGroup('SIGKILL');
}

function interrupt(signal) {
  isInterrupted = true;
  if (hasGroup) signalGroup(signal);
  // In a terminal, Ctrl-C reaches the child directly.
  else if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal);
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, interrupt);
// npm passes a signal to its shell, and some shells end without passing it on.
setInterval(() => {
  if (process.ppid !== parent && !isInterrupted) interrupt('SIGTERM');
}, 200);

child.on('error', (error) => fail(`Can't start ${node}: ${error.message}`));
child.on('exit', async (code, signal) => {
  if (hasGroup && isInterrupted) await endGroup();
  process.exit(code ?? 128 + (constants.signals[signal] ?? 0));
});
