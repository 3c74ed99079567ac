import type { ChildProcess } from 'node:child_process';
import { mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawn } from 'cross-spawn';
import type { Output } from './output.ts';

const running = new Set<ChildProcess>();

export function endChildren(signal: NodeJS.Signals): void {
  for (const child of running) child.kill(signal);
}

export interface ChildOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** The time limit in ms. A child that exceeds it is stopped, and its exit code is undefined. */
  readonly limit?: number;
  /**
   * Receives the whole output after the child has exited. If this is set, the child can't read any input. By
   * default, the child inherits all streams.
   */
  readonly output?: Output | undefined;
  readonly stdout?: 'inherit' | 'stderr';
}

/** The time between SIGTERM and SIGKILL, in ms. */
const grace = 5000;

/** Runs a program, or a batch file on Windows. Returns its exit code, or undefined if a signal stopped it. */
export async function runChild(
  command: string,
  args: readonly string[],
  options: ChildOptions = {},
): Promise<number | undefined> {
  if (!options.output)
    return run(command, args, options, ['inherit', options.stdout === 'stderr' ? 2 : 1, 2]);
  // Use a file, because the child's own children could keep a pipe open.
  const temp = await mkdtemp(join(tmpdir(), 'kube-sets-output-'));
  try {
    const path = join(temp, 'output');
    const file = await open(path, 'a');
    try {
      return await run(command, args, options, ['ignore', file.fd, file.fd]);
    } finally {
      await file.close();
      options.output.write(await readFile(path, 'utf8'));
    }
  } finally {
    await rm(temp, { recursive: true, force: true });
  }
}

async function run(
  command: string,
  args: readonly string[],
  options: ChildOptions,
  stdio: readonly ['inherit' | 'ignore', number, number],
): Promise<number | undefined> {
  const child = spawn(command, args, {
    cwd: options.cwd,
    env: { ...process.env, ...options.env },
    stdio: [...stdio],
  });
  running.add(child);
  const timers =
    options.limit === undefined
      ? []
      : [
          setTimeout(() => child.kill('SIGTERM'), options.limit),
          setTimeout(() => child.kill('SIGKILL'), options.limit + grace),
        ];
  try {
    return await new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('exit', (code) => resolve(code ?? undefined));
    });
  } finally {
    for (const timer of timers) clearTimeout(timer);
    running.delete(child);
  }
}

/** Runs a script. `electron` is the path of an Electron program, such as VS Code, that replaces Node.js. */
export function runNode(
  args: readonly string[],
  { electron, ...options }: ChildOptions & { readonly electron?: string | undefined } = {},
): Promise<number | undefined> {
  const env = { ...options.env, ...(electron && { ELECTRON_RUN_AS_NODE: '1' }) };
  const nodeArgs = ['--disable-warning=ExperimentalWarning', ...args];
  return runChild(electron || process.execPath, nodeArgs, { ...options, env });
}
