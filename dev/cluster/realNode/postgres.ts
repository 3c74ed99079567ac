import { execFile } from 'node:child_process';
import { cp, mkdir, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { installPrograms } from './programs.ts';

const run = promisify(execFile);

const programs = ['bin/postgres', 'bin/initdb', 'bin/pg_isready', 'lib/plpgsql.so', 'lib/dict_snowball.so'];

/** Folders in `share` that belong to PostgreSQL's libraries or contain documentation. */
const unused = ['doc', 'gtk-doc', 'info', 'locale', 'man', 'terminfo', 'zoneinfo'];

/** Adds PostgreSQL and an entrypoint to an image. `server` is the folder that contains `bin/postgres`. */
export async function installPostgres(root: string, server: string): Promise<void> {
  await installPrograms(root, server, programs);
  // The path of `share` is compiled into the programs.
  const { stdout } = await run(join(server, 'bin/pg_config'), ['--sharedir']);
  const compiled = join(root, dirname(stdout.trim()));
  await mkdir(dirname(compiled), { recursive: true });
  await symlink('/usr/local', compiled);
  await cp(join(server, 'share'), join(root, 'usr/local/share'), {
    recursive: true,
    filter: (path) => !unused.includes(basename(path)),
  });
  const entrypoint = 'docker-entrypoint.sh';
  await cp(join(import.meta.dirname, 'postgres', entrypoint), join(root, 'usr/local/bin', entrypoint));
  await writeFile(join(root, 'etc/passwd'), 'root:x:0:0::/:/bin/sh\npostgres:x:999:999::/tmp:/bin/sh\n');
}
