import { execFile, type ExecFileException } from 'node:child_process';
import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import { cancelled } from '../base/errors.ts';
import { memo } from '../base/memo.ts';
import { childEnv } from '../kube/auth/environment.ts';
import { findCommand } from '../kube/auth/execPlugin.ts';
import type { Env } from '../kube/auth/types.ts';
import { MAX_MANIFEST_MB } from '../manifests/yaml/parse.ts';
import type { Rendered } from './protocol.ts';

/** Nothing can listen on port 0. */
const UNREACHABLE = 'http://127.0.0.1:0';

/** Keeps a Go program from downloading anything, except from loopback addresses, which skip proxies. */
const OFFLINE: Env = { HTTP_PROXY: UNREACHABLE, HTTPS_PROXY: UNREACHABLE, NO_PROXY: '', no_proxy: '' };

/** The flags with which `unshare` removes all networks, even loopback: for root, and for other users. */
const UNSHARE_FLAGS = [['--net'], ['--user', '--net']];
const PROBE_TIMEOUT = 10_000;

/** The limits for a program's output and memory. */
const MAX_MEMORY_MB = 2048;

type Result = Pick<Rendered, 'text' | 'error' | 'wasStopped'>;

export interface Run {
  readonly env: Env;
  /** The time limit in ms. */
  readonly timeout: number;
  readonly signal?: AbortSignal | undefined;
  /** Blocks downloads. Only Linux also blocks loopback addresses, so check the input for those. */
  readonly isOffline: boolean;
}

/**
 * Runs a program without a shell. `error` is its message if it has failed or exceeded a limit.
 * @throws UserError (`cancelled`)
 */
export async function run(command: string, args: readonly string[], options: Run): Promise<Result> {
  const name = basename(command);
  if (!options.isOffline) return execute(name, [command, ...args], options);
  const env = { ...options.env, ...OFFLINE };
  const prefix = [...(await withLimitedMemory(env)), ...(await withoutNetwork(command, env))];
  return execute(name, [...prefix, command, ...args], { ...options, env });
}

/** Returns the words that limit a program's memory. Only Linux has them. */
async function withLimitedMemory(env: Env): Promise<readonly string[]> {
  const prlimit = process.platform === 'linux' ? await findCommand('prlimit', env) : undefined;
  return prlimit === undefined ? [] : [prlimit, `--data=${MAX_MEMORY_MB * 2 ** 20}`, '--'];
}

const prefixes = new Map<string, Promise<readonly string[]>>();

/** Returns a command prefix that removes the network. Empty where that fails, as in containers or snaps. */
async function withoutNetwork(command: string, env: Env): Promise<readonly string[]> {
  const unshare = process.platform === 'linux' ? await findCommand('unshare', env) : undefined;
  if (unshare === undefined) return [];
  return memo(prefixes, command, async () => {
    for (const flags of UNSHARE_FLAGS) {
      const prefix = [unshare, ...flags, '--'];
      const { error } = await execute(command, [...prefix, command, '--help'], {
        env,
        timeout: PROBE_TIMEOUT,
      });
      if (error === undefined) return prefix;
    }
    return [];
  });
}

function execute(
  name: string,
  [command = '', ...args]: readonly string[],
  { env, timeout, signal }: Omit<Run, 'isOffline'>,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const options = {
      env: childEnv(env),
      timeout,
      killSignal: 'SIGKILL',
      maxBuffer: MAX_MANIFEST_MB << 20,
      signal,
    } as const;
    execFile(command, args, options, (failure, text, stderr) => {
      if (signal?.aborted) reject(cancelled());
      else if (!failure) resolve({ text });
      else {
        const limit = exceededLimit(name, failure, stderr, timeout);
        if (limit !== undefined) resolve(stopped(limit));
        else if (typeof failure.code === 'number') resolve({ text, error: stderr.trim() || failure.message });
        else resolve({ text: '', error: failure.message });
      }
    });
  });
}

function exceededLimit(
  name: string,
  failure: ExecFileException,
  stderr: string,
  timeout: number,
): string | undefined {
  if (failure.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER')
    return l10n.t('Stopped {0} after {1} MB of output.', name, MAX_MANIFEST_MB);
  if (failure.killed) return l10n.t('Stopped {0} after {1} seconds.', name, timeout / 1000);
  if (/^fatal error: (?:runtime: )?(?:out of|cannot allocate) memory/m.test(stderr))
    return l10n.t('Stopped {0}, because it needs more than {1} MB of memory.', name, MAX_MEMORY_MB);
  return undefined;
}

function stopped(limit: string): Result {
  return {
    text: '',
    error: `${limit} ${l10n.t('Run it in a terminal to find the cause.')}`,
    wasStopped: true,
  };
}
