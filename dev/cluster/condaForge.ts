import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rename, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { UserError } from '../../src/base/errors.ts';
import type { Log } from './binaries.ts';
import { cacheFolder } from './paths.ts';
import { removeOnExit } from './unfinished.ts';

const run = promisify(execFile);

export const micromambaGuide =
  'https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html';

const installers = ['micromamba', 'mamba', 'conda'] as const;

/** Returns the command that installs packages from conda-forge, if there is one. */
export async function findInstaller(): Promise<string | undefined> {
  for (const installer of installers) {
    const works = await run(installer, ['--version']).then(
      () => true,
      () => false,
    );
    if (works) return installer;
  }
  return undefined;
}

const installations = new Map<string, Promise<string>>();

/**
 * Installs a package from conda-forge, once, and returns its folder. The programs are in `bin`. `version` can
 * be a prefix such as `1.34`.
 */
export function condaForge(name: string, version: string, log: Log): Promise<string> {
  const folder = join(cacheFolder, 'conda-forge', `${name}-${version}`);
  const installation = installations.get(folder) ?? install(folder, name, version, log);
  installations.set(folder, installation);
  return installation;
}

async function install(folder: string, name: string, version: string, log: Log): Promise<string> {
  if (existsSync(folder)) return folder;
  const installer = await findInstaller();
  if (installer === undefined) {
    throw new UserError({
      code: 'not-found',
      message: `${name} ${version} can't be installed, because micromamba is missing.`,
      remedy: `Install micromamba: ${micromambaGuide}`,
    });
  }
  log(`Installing ${name} ${version} from conda-forge (less than a minute)…`);
  // Install into a private folder, because other processes may be installing the same package. Then link to
  // the folder instead of renaming it, because some programs break when they are moved.
  const own = `${folder}.${process.pid}`;
  await mkdir(dirname(folder), { recursive: true });
  try {
    const channel = ['--override-channels', '--channel', 'conda-forge'];
    const running = run(installer, ['create', '--yes', ...channel, '--prefix', own, `${name}=${version}`], {
      maxBuffer: 1 << 26,
    });
    await running.finally(removeOnExit(own, running.child));
    await symlink(own, `${own}.link`);
    await rename(`${own}.link`, folder);
  } catch (error) {
    await rm(own, { recursive: true, force: true });
    const { stderr = '', message } = error as Error & { readonly stderr?: string };
    throw new UserError({
      code: 'not-found',
      message: `${name} ${version} can't be installed from conda-forge: ${stderr.trim() || message}`,
      remedy: 'Check that conda-forge can be reached, and that there is disk space (about 1 GB).',
    });
  }
  return folder;
}
