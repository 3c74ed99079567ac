import { globSync } from 'node:fs';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { condaForge } from '../../../condaForge.ts';
import { defaultPath, type Image } from '../build.ts';
import { installPrograms } from '../programs.ts';
import { installShellTools } from '../substitute.ts';

const HOME = '/var/lib/rabbitmq';

/** Like the official image when it doesn't start as root. */
export const rabbitmq: Image = {
  name: 'docker.io/library/rabbitmq:4.2',
  folder: import.meta.dirname,
  config: {
    env: {
      PATH: `/usr/local/lib/rabbitmq/sbin:/usr/local/lib/erlang/bin:${defaultPath}`,
      HOME,
      LANG: 'C.UTF-8',
      RABBITMQ_LOGS: '-',
    },
    volumes: [HOME],
    cmd: ['rabbitmq-server'],
  },
  account: { name: 'rabbitmq', uid: 999, home: HOME, folders: { [HOME]: 0o1777 } },
  async install(root, log) {
    const installed = await condaForge('rabbitmq-server', '4.2', log);
    await installShellTools(root);
    for (const part of ['lib/erlang', 'lib/rabbitmq'])
      await cp(join(installed, part), join(root, 'usr/local', part), { recursive: true, dereference: true });
    const linked = 'lib/erlang/{erts-*/bin/{beam.smp,epmd,erlexec},lib/crypto-*/priv/lib/crypto.so}';
    await installPrograms(root, installed, globSync(linked, { cwd: installed }));
    // conda-forge's defaults have the paths of this machine.
    const defaults = join(root, 'usr/local/lib/rabbitmq/sbin/rabbitmq-defaults');
    await writeFile(defaults, (await readFile(defaults, 'utf8')).replace(/^SYS_PREFIX=.*/m, 'SYS_PREFIX='));
  },
};
