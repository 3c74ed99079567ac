import { stat } from 'node:fs/promises';
import { delimiter, isAbsolute, join } from 'node:path';
import type { Env } from './types.ts';

/**
 * Merges variables. Later ones win. On Windows, names become uppercase: the system ignores their case, but
 * plain objects don't, and neither does `process.env` in a worker thread.
 */
export function mergeEnv(...layers: readonly Env[]): Env {
  const isWindows = process.platform === 'win32';
  const entries = layers.flatMap((layer) => Object.entries(layer));
  return Object.fromEntries(entries.map(([name, value]) => [isWindows ? name.toUpperCase() : name, value]));
}

/** Returns the folders in PATH, except relative ones such as `.` or an empty entry. */
export function searchFolders(env: Env): readonly string[] {
  const entries = (mergeEnv(env)['PATH'] ?? '').split(delimiter);
  return entries.map((entry) => entry.replace(/^"(.*)"$/, '$1')).filter(isAbsolute);
}

/** Returns variables that keep a child process from looking for programs in its working folder. */
export function childEnv(env: Env): Env {
  return mergeEnv(
    env,
    // An empty PATH stands for the working folder.
    { PATH: searchFolders(env).join(delimiter) || undefined },
    process.platform === 'win32' ? { NoDefaultCurrentDirectoryInExePath: '1' } : {},
  );
}

/** Returns kubectl's `.kube` folder. On Windows, prefers one with a kubeconfig (client-go, util/homedir). */
export async function kubeFolder(env: Env, home: string): Promise<string> {
  const { HOME, HOMEDRIVE, HOMEPATH, USERPROFILE } = env;
  const homes =
    process.platform === 'win32' ? [HOME, HOMEDRIVE && HOMEPATH && HOMEDRIVE + HOMEPATH, USERPROFILE] : [];
  for (const candidate of homes) {
    if (!candidate) continue;
    const folder = join(candidate, '.kube');
    const [config] = await Promise.allSettled([stat(join(folder, 'config'))]);
    if (config.status === 'fulfilled') return folder;
  }
  return join(HOME || home, '.kube');
}
