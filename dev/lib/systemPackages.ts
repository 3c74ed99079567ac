import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { runChild } from './child.ts';

const debian = existsSync('/etc/debian_version');

/**
 * Returns the packages that aren't installed. On systems other than Debian and Ubuntu, returns all of them.
 */
function missingPackages(packages: readonly string[]): string[] {
  if (!debian) return [...packages];
  const query = spawnSync('dpkg-query', ['--show', '--showformat=${Package} ${Status}\n', ...packages]);
  const there = new Set(
    query.stdout
      .toString()
      .split('\n')
      .filter((line) => line.endsWith(' installed'))
      .map((line) => line.split(' ')[0]),
  );
  return packages.filter((name) => !there.has(name));
}

export const aptCommand = (packages: readonly string[]): string =>
  `sudo apt-get install --no-install-recommends ${packages.join(' ')}`;

/**
 * The most recent installation. Installations run in sequence, because apt-get fails while another apt-get is
 * running.
 */
let latest: Promise<unknown> = Promise.resolve();

/**
 * Installs missing packages if this process runs as root on Debian or Ubuntu. Returns the packages that are
 * still missing.
 */
export function ensurePackages(packages: readonly string[]): Promise<string[]> {
  const result = Promise.allSettled([latest]).then(() => installMissing(packages));
  latest = result;
  return result;
}

async function installMissing(packages: readonly string[]): Promise<string[]> {
  const missing = missingPackages(packages);
  if (missing.length === 0 || !debian || process.getuid?.() !== 0) return missing;
  console.error(`Installing ${missing.join(', ')} with apt-get…`);
  const options = { env: { DEBIAN_FRONTEND: 'noninteractive' }, stdout: 'stderr' } as const;
  await runChild('apt-get', ['-qq', 'update'], options);
  const install = ['-qq', '-y', '-o', 'Dpkg::Use-Pty=0', 'install', '--no-install-recommends', ...missing];
  await runChild('apt-get', install, options);
  return missingPackages(missing);
}
