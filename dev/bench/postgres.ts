import { execFile, spawn } from 'node:child_process';
import { chown, mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { condaForge } from '../cluster/condaForge.ts';
import { freePorts } from '../cluster/processes.ts';
import { eventually } from '../lib/waiting.ts';

export interface Postgres extends AsyncDisposable {
  readonly port: number;
}

/**
 * Starts PostgreSQL on 127.0.0.1 with an empty database and no passwords. PostgreSQL can't run as root, so
 * this switches to another user if necessary.
 */
export async function startPostgres(): Promise<Postgres> {
  const programs = join(await condaForge('postgresql', '18', console.error), 'bin');
  const folder = await mkdtemp(join(tmpdir(), 'kube-sets-postgres-'));
  const nobody = 65_534;
  const user = process.getuid?.() === 0 ? { uid: nobody, gid: nobody } : {};
  if (user.uid !== undefined) await chown(folder, nobody, nobody);
  const data = join(folder, 'data');
  const options = { ...user, env: { PATH: process.env['PATH'] } };
  const program = (name: string): string => join(programs, name);
  const settings = ['--username=postgres', '--auth=trust', '--locale=C', '--encoding=UTF8', '--no-sync'];
  await promisify(execFile)(program('initdb'), ['-D', data, ...settings], options);
  const [port = 0] = await freePorts(1);
  const listen = ['-c', 'listen_addresses=127.0.0.1', '-c', 'unix_socket_directories='];
  const server = spawn(program('postgres'), ['-D', data, '-p', `${port}`, ...listen], {
    ...options,
    stdio: 'ignore',
  });
  const answers = (): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect(port, '127.0.0.1', () => (socket.destroy(), resolve(true)));
      socket.once('error', () => resolve(false));
    });
  await eventually('PostgreSQL to listen', answers);
  return {
    port,
    async [Symbol.asyncDispose]() {
      const ended = new Promise((resolve) => server.once('exit', resolve));
      server.kill('SIGINT');
      await ended;
      await rm(folder, { recursive: true, force: true });
    },
  };
}
