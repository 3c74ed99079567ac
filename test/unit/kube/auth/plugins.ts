import { existsSync, rmSync } from 'node:fs';
import { chmod, mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecEntry } from '../../../../src/kube/auth/types.ts';
import { notApplicable } from '../../../support/skips.ts';

// Test plugins are shell scripts.
export const posix = { skip: process.platform === 'win32' && notApplicable('needs a POSIX shell') };

export const folder = await mkdtemp(join(tmpdir(), 'kubesets-credentials-'));
process.once('exit', () => rmSync(folder, { recursive: true }));

let count = 0;

/** Creates a plugin that runs `script`. `runs` returns how often it was started. */
export async function plugin(
  script: string,
  more: Partial<ExecEntry> = {},
): Promise<ExecEntry & { runs(): Promise<number> }> {
  const command = join(folder, `plugin-${++count}`);
  await writeFile(command, `#!/bin/sh\necho run >> '${command}.runs'\n${script}\n`);
  await chmod(command, 0o755);
  return {
    apiVersion: 'client.authentication.k8s.io/v1',
    command,
    args: [],
    env: {},
    provideClusterInfo: false,
    interactiveMode: 'IfAvailable',
    folder,
    ...more,
    runs: async () =>
      existsSync(`${command}.runs`) ? (await readFile(`${command}.runs`, 'utf8')).split('\n').length - 1 : 0,
  };
}

export const prints = (status: object, apiVersion = 'client.authentication.k8s.io/v1'): string =>
  `cat <<'EOF'\n${JSON.stringify({ kind: 'ExecCredential', apiVersion, status })}\nEOF`;
