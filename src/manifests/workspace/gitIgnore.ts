import ignore, { type Ignore } from 'ignore';
import { memo } from '../../base/memo.ts';

/** The time to match a pattern grows exponentially with its wildcards, so those with more are skipped. */
const MAX_WILDCARDS = 4;

/** The `.gitignore` files below a root. Paths are relative to it and use `/`, which also ends folders. */
export class GitIgnore {
  readonly #read: (path: string) => Promise<string | undefined>;
  readonly #rules = new Map<string, Promise<Ignore | undefined>>();

  /** @param read returns the text of a file, or undefined if there is none */
  constructor(read: (path: string) => Promise<string | undefined>) {
    this.#read = read;
  }

  /** The innermost file with a matching pattern decides (git-scm.com/docs/gitignore). */
  async ignores(path: string): Promise<boolean> {
    if (path === '') return false;
    const parents = path.replace(/\/$/, '').split('/').slice(0, -1);
    for (let depth = parents.length; depth >= 0; depth--) {
      const folder = [...parents.slice(0, depth), ''].join('/');
      const verdict = (await this.#rulesIn(folder))?.test(path.slice(folder.length));
      if (verdict?.ignored || verdict?.unignored) return verdict.ignored;
    }
    return false;
  }

  #rulesIn(folder: string): Promise<Ignore | undefined> {
    return memo(this.#rules, folder, async () => {
      const text = await this.#read(`${folder}.gitignore`);
      return text === undefined ? undefined : ignoring(text.split(/\r?\n/).filter(hasFewWildcards));
    });
  }
}

function hasFewWildcards(pattern: string): boolean {
  return (pattern.match(/\*+/g)?.length ?? 0) <= MAX_WILDCARDS;
}

/** Compiles patterns in the syntax of `.gitignore`. */
export function ignoring(patterns: readonly string[]): Ignore {
  return ignore({ ignorecase: false, allowRelativePaths: true }).add(patterns);
}
