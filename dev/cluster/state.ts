import { renameSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Binaries } from './binaries.ts';
import type { NodeFiles } from './realNode/layout.ts';

/** The options of a cluster, written to its data folder for the supervisor. */
export interface SupervisorOptions {
  readonly binaries: Binaries;
  /** The number of simulated nodes. See `nodeObjects` for their kinds. */
  readonly nodes: number;
  readonly realNode?: NodeFiles;
  /** The `mongod` command to run for simulated MongoDB pods. If omitted, these pods get no real server. */
  readonly mongo?: string;
  readonly apiServerFlags: readonly string[];
  readonly keepsNamespaces: boolean;
  readonly isLean: boolean;
  readonly hostAccess: boolean;
  readonly fakeKubelet: boolean;
  /** True if the fake kubelet's refusal of a command reaches the client, so that no policy is needed. */
  readonly kubeletRefuses: boolean;
}

/** The contents of the state file. Other processes read this file to connect to a running cluster. */
export interface ClusterState {
  readonly dir: string;
  readonly server: string;
  readonly kubeconfig: string;
  readonly kubectl: string;
  readonly control: string;
  readonly supervisor: number;
  readonly keepsNamespaces: boolean;
}

export const stateFile = (dir: string): string => join(dir, 'state.json');
export const failureFile = (dir: string): string => join(dir, 'failure.txt');
export const optionsFile = (dir: string): string => join(dir, 'options.json');
/** The file that lists the run's PIDs, starting with the supervisor's. The next run uses it to clean up. */
export const pidsFile = (dir: string): string => join(dir, 'pids.json');
/** The file that lists the paths of the provisioned volumes, one per line. */
export const volumesFile = (dir: string): string => join(dir, 'volumes.txt');

/** Writes a file atomically. It is synchronous, so that two writes can't overlap or change their order. */
export function writeWhole(path: string, text: string): void {
  const partial = `${path}.partial`;
  writeFileSync(partial, text);
  renameSync(partial, path);
}

export async function readJson<T>(path: string): Promise<T | undefined> {
  try {
    return JSON.parse(await readFile(path, 'utf8')) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
