import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { UserError } from '../../src/base/errors.ts';
import type { Log } from './binaries.ts';
import { condaForge } from './condaForge.ts';

const run = promisify(execFile);

/**
 * Returns the command that starts MongoDB: `mongod` if it is installed, otherwise the one from conda-forge.
 */
export async function ensureMongo(log: Log): Promise<string> {
  const isInstalled = await run('mongod', ['--version']).then(
    () => true,
    () => false,
  );
  return isInstalled ? 'mongod' : join(await condaForge('mongodb', '8.0', log), 'bin/mongod');
}

/** Returns whether this machine has MongoDB or can install it. If not, logs the reason and the solution. */
export async function hasMongo(log: Log): Promise<boolean> {
  try {
    await ensureMongo(log);
    return true;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    log(`MongoDB pods are only simulated: ${error.message} ${error.remedy}`);
    return false;
  }
}
