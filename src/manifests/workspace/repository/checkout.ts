/** A working copy of a Git repository, or else a folder of the workspace. */
export interface Checkout {
  /** The URI of its folder. */
  readonly root: string;
  /** The last part of each remote's URL. Forks and mirrors keep only that. */
  readonly remotes: readonly string[];
}

/** @param config the text of `.git/config` */
export function checkoutAt(root: string, config = ''): Checkout {
  const urls = config.split('\n').filter((line) => /^\s*url = (?:\w+:\/\/\w|\w+@)/.test(line));
  return { root: root.replace(/\/$/, ''), remotes: urls.map(nameIn) };
}

/** Returns false if a Git URL matches no remote. */
export function mayBeAt({ remotes }: Checkout, url: string): boolean {
  return remotes.length === 0 || !url.includes('/') || remotes.includes(nameIn(url));
}

function nameIn(url: string): string {
  const last = url.trim().toLowerCase().split('/').findLast(Boolean) ?? '';
  return last.replace(/\.git$/, '');
}
