import { execFile } from 'node:child_process';
import { appendFile, rename, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { recommended } from '../../../../../src/systems/images.ts';
import { defaultPath, type Image } from '../build.ts';
import { installJava, javaFolder, mavenLibraries } from '../java.ts';
import { installShellTools, officialName } from '../substitute.ts';

const run = promisify(execFile);

const home = '/usr/share/elasticsearch';
const release = `elasticsearch-${recommended('elasticsearch').tag}`;

/** Elastic's distribution for integration tests: the server with security, but without most other modules. */
export const elasticsearch: Image = {
  name: officialName('elasticsearch'),
  folder: import.meta.dirname,
  source: 'elastic/dockerfiles, elasticsearch/Dockerfile at v9.2.4',
  config: {
    env: { PATH: `${home}/bin:${defaultPath}`, ELASTIC_CONTAINER: 'true', SHELL: '/bin/bash' },
    user: '1000:0',
    workingDir: home,
    // The official image runs this with tini.
    entrypoint: ['/usr/local/bin/docker-entrypoint.sh'],
    cmd: ['eswrapper'],
  },
  account: {
    name: 'elasticsearch',
    uid: 1000,
    home,
    folders: { [`${home}/config`]: 0o775, [`${home}/data`]: 0o775, [`${home}/logs`]: 0o775 },
  },
  async install(root, log) {
    await installShellTools(root);
    await installJava(root, log);
    const target = join(root, home);
    const archive = join(await mavenLibraries(import.meta.dirname, log), `${release}.zip`);
    await run('unzip', ['-q', archive, '-d', dirname(target)]);
    await rename(join(dirname(target), release), target);
    await symlink(javaFolder, join(target, 'jdk'));
    // This type of distribution reads settings from variables.
    await run('sed', ['-i', '/^ES_DISTRIBUTION_TYPE=/s/zip/docker/', join(target, 'bin/elasticsearch-env')]);
    await appendFile(join(target, 'config/elasticsearch.yml'), 'network.host: 0.0.0.0\n');
    const fake = join(import.meta.dirname, 'fakeFileLimit.c');
    await run('gcc', ['-shared', '-fPIC', '-o', join(root, 'usr/local/lib/fakeFileLimit.so'), fake]);
  },
};
