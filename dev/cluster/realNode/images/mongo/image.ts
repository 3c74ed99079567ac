import { execFile } from 'node:child_process';
import { chmod, cp, mkdtemp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { recommended } from '../../../../../src/systems/images.ts';
import { condaForge } from '../../../condaForge.ts';
import type { Image } from '../build.ts';
import { installPrograms } from '../programs.ts';
import { installShellTools, officialName } from '../substitute.ts';

const run = promisify(execFile);

const { tag } = recommended('mongodb');

export const mongo: Image = {
  name: officialName('mongodb'),
  folder: import.meta.dirname,
  source: 'docker-library/mongo, 8.0/Dockerfile at 2c69a57b9',
  config: {
    env: { GLIBC_TUNABLES: 'glibc.pthread.rseq=0', HOME: '/data/db', MONGO_MAJOR: '8.0', MONGO_VERSION: tag },
    volumes: ['/data/db', '/data/configdb'],
    entrypoint: ['docker-entrypoint.sh'],
    cmd: ['mongod'],
  },
  account: {
    name: 'mongodb',
    uid: 999,
    home: '/data/db',
    folders: { '/data/db': 0o755, '/data/configdb': 0o755 },
  },
  async install(root, log) {
    await installShellTools(root);
    await installPrograms(root, '/usr', ['bin/dd', 'bin/tr']); // for the replica set's readiness probe
    await installPrograms(root, await condaForge('mongodb', '8.0', log), ['bin/mongod']);
    await installShell(root);
  },
};

/** Adds `mongosh` as a single file, with Node.js. */
async function installShell(root: string): Promise<void> {
  const { execPath } = process;
  await installPrograms(root, dirname(dirname(execPath)), ['bin/node']);
  const work = await mkdtemp(`${root}-shell-`);
  try {
    for (const file of ['package.json', 'package-lock.json'])
      await cp(join(import.meta.dirname, 'shell', file), join(work, file));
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
