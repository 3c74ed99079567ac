import { execFile } from 'node:child_process';
import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import { cancelled } from '../base/errors.ts';
import { memo } from '../base/memo.ts';
import { findCommand } from '../kube/auth/execPlugin.ts';
import { childEnv } from '../kube/auth/environment.ts';
import type { Env } from '../kube/auth/types.ts';

/** Nothing can listen on port 0. */
const UNREACHABLE = 'http://127.0.0.1:0';

/** Variables that keep a Go program from downloading anything. Go never uses a proxy for loopback addresses. */
const OFFLINE: Env = { HTTP_PROXY: UNREACHABLE, HTTPS_PROXY: UNREACHABLE, NO_PROXY: '', no_proxy: '' };

/** The flags with which `unshare` starts a program without any network, not even loopback: for root, and for other users. */
const UNSHARE_FLAGS = [['--net'], ['--user', '--net']];
const PROBE_TIMEOUT = 10_000;

interface Result {
  readonly text: string;
  readonly error?: string;
}

export interface Run {
  readonly env: Env;
  /** The time limit in ms. */
  readonly timeout: number;
  readonly signal?: AbortSignal | undefined;
  /** Blocks downloads. Only Linux can also block loopback addresses, so the caller must check the input for them. */
  readonly isOffline: boolean;
}

/**
 * Runs a program without a shell. `error` is its message if it has failed or exceeded the time limit.
 * @throws UserError (`cancelled`)
 */
export async function run(command: string, args: readonly string[], options: Run): Promise<Result> {
  const name = basename(command);
  if (!options.isOffline) return execute(name, [command, ...args], options);
  const env = { ...options.env, ...OFFLINE };
  return execute(name, [...(await withoutNetwork(command, env)), command, ...args], { ...options, env });
}

const prefixes = new Map<string, Promise<readonly string[]>>();

/** Returns the words that start a program without a network. There are none if that fails, as in many containers, or for a snap. */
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
      maxBuffer: 1 << 26,
      signal,
    } as const;
    execFile(command, args, options, (failure, text, stderr) => {
      if (signal?.aborted) reject(cancelled());
      else if (!failure) resolve({ text });
      else if (failure.killed)
        resolve({
          text: '',
          error: l10n.t(
            'Stopped {0} after {1} seconds. Run it in a terminal to find the cause.',
            name,
            timeout / 1000,
          ),
        });
      else if (typeof failure.code === 'number') resolve({ text, error: stderr.trim() || failure.message });
      else resolve({ text: '', error: failure.message });
    });
  });
}
