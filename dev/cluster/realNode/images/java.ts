import { execFile } from 'node:child_process';
import { existsSync, globSync } from 'node:fs';
import { cp, mkdir, rename, rm, symlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { UserError } from '../../../../src/base/errors.ts';
import type { Log } from '../../binaries.ts';
import { condaForge } from '../../condaForge.ts';
import { buildKey, cacheFolder } from '../../paths.ts';
import { installPrograms } from './programs.ts';

const run = promisify(execFile);

/** Returns the folder of a JDK. */
export async function javaHome(log: Log, version = '25'): Promise<string> {
  return join(await condaForge('openjdk', version, log), 'lib/jvm');
}

/**
 * Returns a folder with the files of the dependencies in `folder`'s pom.xml.
 * @throws UserError if they can't be installed
 */
export async function mavenLibraries(folder: string, log: Log): Promise<string> {
  const pom = join(folder, 'pom.xml');
  const libraries = join(cacheFolder, 'maven', `${basename(folder)}-${buildKey(pom)}`);
  if (existsSync(libraries)) return libraries;
  log(`Installing ${basename(folder)} with Maven…`);
  const partial = `${libraries}.${process.pid}`;
  const goal = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies';
  try {
    await run('mvn', [
      '--batch-mode',
      '--quiet',
      '--file',
      pom,
      goal,
      `-DoutputDirectory=${partial}`,
      `-DmarkersDirectory=${partial}`,
    ]);
    await rename(partial, libraries);
  } catch (error) {
    await rm(partial, { recursive: true, force: true });
    const { stdout = '', message } = error as Error & { readonly stdout?: string };
    throw new UserError({
      code: 'not-found',
      message: `${basename(folder)} can't be installed with Maven: ${stdout.trim() || message}`,
      remedy: 'Install Maven, and check that Maven Central can be reached.',
    });
  }
  return libraries;
}

/** Adds the dependencies in `folder`'s pom.xml to an image, as `/opt/lib`. */
export async function installLibraries(root: string, folder: string, log: Log): Promise<void> {
  await cp(await mavenLibraries(folder, log), join(root, 'opt/lib'), { recursive: true });
}

/** The folder of Java in an image, as in Eclipse Temurin's images. */
export const javaFolder = '/opt/java/openjdk';

/** Adds Java to an image, in {@link javaFolder}. */
export async function installJava(root: string, log: Log, version?: string): Promise<void> {
  const home = await javaHome(log, version);
  const filter = (path: string): boolean => !path.endsWith('src.zip');
  for (const part of ['lib', 'conf'])
    await cp(join(home, part), join(root, 'usr/local/lib/jvm', part), {
      recursive: true,
      dereference: true,
      filter,
    });
  const installed = join(home, '../..');
  const loaded = globSync('lib/jvm/lib/{server/libjvm,libzip,libnet,libinstrument}.so', { cwd: installed });
  await installPrograms(root, installed, ['lib/jvm/bin/java', ...loaded]);
  await mkdir(join(root, dirname(javaFolder)), { recursive: true });
  await symlink('/usr/local/lib/jvm', join(root, javaFolder));
}
