import { execFile } from 'node:child_process';
import { chmod, cp, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { installPrograms } from './programs.ts';

const run = promisify(execFile);

const source = join(import.meta.dirname, 'mongo');

/** Adds the MongoDB server, its shell and an entrypoint to an image. `server` is the folder that contains `bin/mongod`. */
export async function installMongo(root: string, server: string): Promise<void> {
  await installPrograms(root, server, ['bin/mongod']);
  await installShell(root);
  await mkdir(join(root, 'data/db'), { recursive: true });
  await chmod(join(root, 'data/db'), 0o777);
  const entrypoint = 'docker-entrypoint.sh';
  await cp(join(source, entrypoint), join(root, 'usr/local/bin', entrypoint));
}

/** Adds `mongosh` as a single file, with Node.js. */
async function installShell(root: string): Promise<void> {
  const { execPath } = process;
  await installPrograms(root, dirname(dirname(execPath)), ['bin/node']);
  const work = await mkdtemp(`${root}-shell-`);
  try {
    for (const file of ['package.json', 'package-lock.json']) await cp(join(source, file), join(work, file));
    const options = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
    await run('npm', ['ci', ...options], { cwd: work });
    const outfile = join(root, 'usr/local/bin/mongosh');
    await build({
      entryPoints: [join(work, 'node_modules/mongosh/bin/mongosh.js')],
      bundle: true,
      platform: 'node',
      minify: true,
      outfile,
      // These are only loaded for features such as Kerberos.
      external: ['electron', '*.node', '@babel/preset-typescript'],
      logLevel: 'error',
    });
    await chmod(outfile, 0o755);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
