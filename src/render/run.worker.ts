import { execFile } from 'node:child_process';
import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import { cancelled } from '../base/errors.ts';
import { childEnv } from '../kube/auth/environment.ts';
import type { Env } from '../kube/auth/types.ts';

/** Nothing can listen on port 0. */
const UNREACHABLE = 'http://127.0.0.1:0';

/** Variables that keep a Go program from downloading anything. Go never uses a proxy for loopback addresses. */
export const OFFLINE: Env = { HTTP_PROXY: UNREACHABLE, HTTPS_PROXY: UNREACHABLE, NO_PROXY: '', no_proxy: '' };

export interface Run {
  readonly env: Env;
  /** The time limit in ms. */
  readonly timeout: number;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a program without a shell. `error` is its message if it has failed or exceeded the time limit.
 * @throws UserError (`cancelled`)
 */
export function run(
  command: string,
  args: readonly string[],
  { env, timeout, signal }: Run,
): Promise<{ readonly text: string; readonly error?: string }> {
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
            basename(command),
            timeout / 1000,
          ),
        });
      else if (typeof failure.code === 'number') resolve({ text, error: stderr.trim() || failure.message });
      else resolve({ text: '', error: failure.message });
    });
  });
}
