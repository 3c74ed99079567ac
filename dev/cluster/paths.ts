import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The folder of this library, with the control plane's go.mod. */
export const clusterSource = import.meta.dirname;

/** The folder for builds and caches. Git ignores it. */
export const cacheFolder = join(clusterSource, '..', '..', '.cache');

/**
 * The folder that holds each cluster's data folder. Keep the path short, because Unix socket paths are
 * limited to about 100 characters.
 */
export const runsFolder = tmpdir();

/** The clean-up recognizes data folders by this prefix. */
export const runPrefix = 'kubesets-run-';

/** The file in which `npm run cluster -- up` records its cluster's data folder. */
export const upFile = join(cacheFolder, 'cluster', 'up.json');

export function buildKey(...files: readonly string[]): string {
  const hash = createHash('sha256');
  for (const file of files) hash.update(readFileSync(file));
  return hash.digest('hex').slice(0, 12);
}
