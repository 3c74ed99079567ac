import { execFile } from 'node:child_process';
import { cp, mkdir } from 'node:fs/promises';
import { basename, dirname, join, normalize, relative } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/**
 * Copies programs and their shared libraries into an image. Files from `folder` go to `usr/local` and keep
 * their layout, because conda-forge programs find libraries by relative path.
 */
export async function installPrograms(
  root: string,
  folder: string,
  programs: readonly string[],
): Promise<void> {
  const paths = programs.map((program) => join(folder, program));
  const { stdout } = await run('ldd', paths);
  const libraries = [...stdout.matchAll(/^\t(?:[^\s/]+ => )?(\/.+) \(0x/gm)].map(([, path = '']) =>
    normalize(path),
  );
  for (const path of new Set([...paths, ...libraries])) {
    const target = path.startsWith(`${folder}/`)
      ? join('usr/local', relative(folder, path))
      : systemPath(path);
    await mkdir(dirname(join(root, target)), { recursive: true });
    await cp(path, join(root, target), { dereference: true });
  }
}

/** An image has no `ld.so.cache`, so its programs find only the libraries in the standard folders. */
function systemPath(library: string): string {
  return /^(?:\/usr)?\/lib(?:64)?\//.test(library) ? library : join('usr/lib', basename(library));
}
