import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { recommended } from '../../../../../src/systems/images.ts';
import { defaultPath, type Image } from '../build.ts';
import { installJava, installLibraries, javaFolder } from '../java.ts';
import { installShellTools, officialName } from '../substitute.ts';

const { tag } = recommended('cassandra');

export const cassandra: Image = {
  name: officialName('cassandra'),
  folder: import.meta.dirname,
  source: 'docker-library/cassandra, 5.0/Dockerfile at 7b9da8f',
  config: {
    env: {
      PATH: `/opt/cassandra/bin:${javaFolder}/bin:${defaultPath}`,
      JAVA_HOME: javaFolder,
      CASSANDRA_HOME: '/opt/cassandra',
      CASSANDRA_CONF: '/etc/cassandra',
      CASSANDRA_VERSION: tag,
    },
    volumes: ['/var/lib/cassandra'],
    entrypoint: ['docker-entrypoint.sh'],
    cmd: ['cassandra', '-f'],
  },
  account: {
    name: 'cassandra',
    uid: 999,
    home: '/home/cassandra',
    folders: { '/etc/cassandra': 0o1777, '/var/lib/cassandra': 0o1777, '/var/log/cassandra': 0o1777 },
  },
  async install(root, log) {
    await installShellTools(root);
    // Cassandra 5.0 doesn't run on a later Java.
    await installJava(root, log, '17');
    await installLibraries(root, import.meta.dirname, log);
    await cp(join(import.meta.dirname, 'conf'), join(root, 'etc/cassandra'), { recursive: true });
  },
};
