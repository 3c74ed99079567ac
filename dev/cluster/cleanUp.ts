import { statSync } from 'node:fs';
import { readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { join, normalize } from 'node:path';
import { runPrefix, runsFolder } from './paths.ts';
import { belongsTo, signal } from './processes.ts';
import { layout } from './realNode/layout.ts';
import { pidsFile, readJson, volumesFile } from './state.ts';
import { eventually } from '../lib/waiting.ts';

/**
 * The folder in which the controller manager's host-path provisioner creates volumes. The path is hard-coded
 * in Kubernetes.
 */
export const volumesFolder = '/tmp/hostpath_pv/';

/** Returns whether the cluster created this folder for a volume. All other folders belong to the user. */
export function isProvisioned(path: string): boolean {
  return normalize(path).startsWith(volumesFolder) && normalize(path) !== volumesFolder;
}

/** Removes a run's data folder and its provisioned volumes. */
export async function removeRun(dir: string): Promise<void> {
  const lines = await readFile(volumesFile(dir), 'utf8').catch(() => '');
  for (const path of new Set(lines.split('\n'))) {
    if (isProvisioned(path)) await rm(path, { recursive: true, force: true });
  }
  // This fails if other clusters still have volumes there.
  await rmdir(volumesFolder).catch(() => undefined);
  await removeTraces(dir);
  await rm(dir, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
}

/**
 * Kills the processes that a dead supervisor left behind. Only kills processes that have the run's folder in
 * their arguments.
 */
async function endProcesses(dir: string, pids: readonly number[]): Promise<void> {
  const ours = async (): Promise<readonly number[]> => {
    const answers = await Promise.all(
      pids.map(async (pid) => ((await belongsTo(pid, dir)) ? pid : undefined)),
    );
    return answers.filter((pid) => pid !== undefined);
  };
  await eventually(
    `the processes of ${dir} to end`,
    async () => {
      const left = await ours();
      for (const pid of left) signal(pid, 'SIGKILL');
      return left.length === 0;
    },
    10_000,
  );
}

/**
 * Cleans up the processes and folders left behind by killed supervisors. Doesn't affect active runs or those
 * of other users. Returns the removed folders.
 */
export async function cleanUp(): Promise<readonly string[]> {
  const removed: string[] = [];
  for (const name of await readdir(runsFolder)) {
    if (!name.startsWith(runPrefix)) continue;
    const dir = join(runsFolder, name);
    // The folder may have been removed in the meantime, or belong to another user.
    const folder = statSync(dir, { throwIfNoEntry: false });
    if (folder === undefined || folder.uid !== process.getuid?.()) continue;
    const pids = await readJson<readonly number[]>(pidsFile(dir));
    if (pids === undefined) {
      // A run that is just starting doesn't have this file yet.
      if (Date.now() - folder.mtimeMs < 60_000) continue;
    } else if (pids[0] !== undefined && (await belongsTo(pids[0], dir))) continue;
    await endProcesses(dir, pids ?? []);
    await removeRun(dir);
    removed.push(dir);
  }
  return removed;
}

/**
 * Removes the real node's control groups and empty mount points from the host after its processes have ended.
 */
async function removeTraces(dir: string): Promise<void> {
  const root = '/sys/fs/cgroup';
  const { controlGroup, madeFolders } = layout(dir);
  const made = await readFile(madeFolders, 'utf8').catch(() => '');
  for (const path of made.split('\n').filter(Boolean)) {
    // Remove the folder only if it is empty, because another program may be using it.
    await rmdir(path).catch((error: unknown) => console.error(`${path}: ${String(error)}`));
  }
  const hierarchies = await readdir(root).catch(() => []);
  for (const path of [root, ...hierarchies.map((name) => join(root, name))])
    await removeGroup(join(path, controlGroup));
}

async function removeGroup(path: string): Promise<void> {
  const entries = await readdir(path, { withFileTypes: true }).catch(() => undefined);
  if (!entries) return;
  for (const entry of entries) if (entry.isDirectory()) await removeGroup(join(path, entry.name));
  for (let tries = 0; tries < 50; tries++) {
    const done = await rmdir(path).then(
      () => true,
      (error: NodeJS.ErrnoException) => error.code === 'ENOENT',
    );
    if (done) return;
    // The kernel releases a group a moment after its last process ends.
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}
