import { execFile } from 'node:child_process';
import { appendFile, cp, readFile, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { recommended } from '../../../../../src/systems/images.ts';
import type { Log } from '../../../binaries.ts';
import { condaForge } from '../../../condaForge.ts';
import { defaultPath, type Image } from '../build.ts';
import { installPrograms } from '../programs.ts';
import { installShellTools, officialName } from '../substitute.ts';

const run = promisify(execFile);

const programs = [
  'bin/postgres',
  'bin/initdb',
  'bin/psql',
  'bin/pg_ctl',
  'bin/pg_isready',
  'bin/pg_resetwal',
  'lib/plpgsql.so',
  'lib/dict_snowball.so',
];

/** Folders in `share` that belong to PostgreSQL's libraries or contain documentation. */
const unused = ['doc', 'gtk-doc', 'info', 'locale', 'man', 'terminfo', 'zoneinfo'];

const { tag } = recommended('postgres');

export const postgres: Image = {
  name: officialName('postgres'),
  folder: import.meta.dirname,
  source: 'docker-library/postgres, 18/trixie/Dockerfile at 6edb0a8c4d',
  config: {
    env: {
      PATH: `${defaultPath}:/usr/lib/postgresql/18/bin`,
      LANG: 'en_US.utf8',
      PGDATA: '/var/lib/postgresql/18/docker',
      PG_MAJOR: '18',
      PG_VERSION: tag,
    },
    volumes: ['/var/lib/postgresql'],
    entrypoint: ['docker-entrypoint.sh'],
    cmd: ['postgres'],
    stopSignal: 'SIGINT',
  },
  account: {
    name: 'postgres',
    uid: 999,
    home: '/var/lib/postgresql',
    folders: { '/var/lib/postgresql': 0o1777, '/var/run/postgresql': 0o3777 },
  },
  install: (root, log) => install(root, '18', log),
};

/** An older server in the same layout, to create data that needs an upgrade. */
export const olderPostgres: Image = {
  ...postgres,
  name: 'postgres:16',
  install: (root, log) => install(root, '16', log),
};

async function install(root: string, version: string, log: Log): Promise<void> {
  await installShellTools(root);
  // LANG must name a locale that exists, and only C.utf8 is on every machine.
  await cp('/usr/lib/locale/C.utf8', join(root, 'usr/lib/locale/en_US.utf8'), { recursive: true });
  const server = await condaForge('postgresql', version, log);
  await installPrograms(root, server, programs);
  // The installation folder is compiled into the programs, and a pod's volume may hide that path, for example
  // below /tmp. Its replacement must have the same length.
  const { stdout } = await run(join(server, 'bin/pg_config'), ['--sharedir']);
  const compiled = Buffer.from(dirname(stdout.trim()));
  const replacement = '/postgresql'.padEnd(compiled.length, '_');
  for (const program of programs) {
    const file = join(root, 'usr/local', program);
    const bytes = await readFile(file);
    for (let at = bytes.indexOf(compiled); at >= 0; at = bytes.indexOf(compiled, at + 1))
      bytes.write(replacement, at);
    await writeFile(file, bytes);
  }
  await symlink('/usr/local', join(root, replacement));
  await cp(join(server, 'share'), join(root, 'usr/local/share'), {
    recursive: true,
    filter: (path) => !unused.includes(basename(path)),
  });
  await appendFile(
    join(root, 'usr/local/share/postgresql.conf.sample'),
    "listen_addresses = '*'\nunix_socket_directories = '/var/run/postgresql'\n",
  );
}
