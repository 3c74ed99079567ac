import { realpath, stat } from 'node:fs/promises';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import * as l10n from '@vscode/l10n';
import { UserError } from '../base/errors.ts';

/** Returns undefined if a file is missing or can't be read. */
export function ifReadable<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: NodeJS.ErrnoException) => (error.code ? undefined : Promise.reject(error)));
}

/**
 * Node.js replaces the bytes of a name that aren't UTF-8, and then can't find the file. Helm and Kustomize
 * can.
 * @throws UserError
 */
export function assertValidName(path: string): void {
  if (!path.includes('\uFFFD')) return;
  throw new UserError({
    code: 'invalid',
    message: l10n.t("A file name isn't valid UTF-8: {0}.", path),
    remedy: l10n.t('Rename the file.'),
  });
}

/** The folders that symbolic links must not leave, so that a repository can't include private files. */
export class Boundary {
  readonly #roots: readonly string[];

  /** @param roots paths without links */
  constructor(roots: readonly string[]) {
    this.#roots = roots;
  }

  static async of(folders: readonly string[]): Promise<Boundary> {
    const roots = await Promise.all(folders.map((folder) => ifReadable(realpath(folder))));
    return new Boundary(roots.filter((root) => root !== undefined));
  }

  /**
   * Returns the boundary for a chart or kustomization. One that is outside the workspace may have links
   * within its own folder.
   * @throws UserError if a link in the workspace leads to the folder
   */
  static async around(folder: string, workspace: readonly string[]): Promise<Boundary> {
    await (await Boundary.of(workspace)).resolve(folder);
    return Boundary.of([...workspace, folder]);
  }

  /** @param real a path without links */
  contains(real: string): boolean {
    return this.#roots.some((root) => {
      const path = relative(root, real);
      return !isAbsolute(path) && path.split(sep)[0] !== '..';
    });
  }

  /**
   * Returns the path without links, or undefined if it doesn't exist. A path may be outside, such as
   * `../base`, unless a link leads there.
   * @throws UserError if the path passes through a link that leaves the boundary, or that can't be resolved
   */
  async resolve(path: string): Promise<string | undefined> {
    const real = await ifReadable(realpath(path));
    if (real === undefined) {
      // A file can exist although its real path is too long.
      if ((await ifReadable(stat(path))) === undefined) return undefined;
      throw new UserError({
        code: 'forbidden',
        message: l10n.t("Can't follow the symbolic links in {0}.", path),
        remedy: l10n.t('Replace the links with a copy of the file.'),
      });
    }
    assertValidName(real);
    if (this.contains(real)) return real;
    for (let step = resolve(path); step !== dirname(step); step = dirname(step)) {
      if (!this.contains(await realpath(dirname(step)))) continue;
      throw new UserError({
        code: 'forbidden',
        message: l10n.t(
          'A symbolic link leaves the workspace: {0} leads to {1}.',
          step,
          await realpath(step),
        ),
        remedy: l10n.t('Replace the link with a copy, or work in a folder that also contains its target.'),
      });
    }
    return real;
  }
}
