import { execFileSync } from 'node:child_process';
import { root } from '../../dev/lib/paths.ts';

/** Returns the paths of uncommitted changes, relative to the repository's root. */
export function uncommittedFiles(): readonly string[] {
  const git = (...args: readonly string[]): string[] =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8' }).split('\n');
  return [...git('diff', '--name-only', 'HEAD'), ...git('ls-files', '--others', '--exclude-standard')];
}

/** Returns the first two folders below `src` or `test/unit`, such as `features/logs`. */
function areaOf(path: string): string | undefined {
  const inside = /^(?:src|test\/unit)\/(.+)/.exec(path.replaceAll('\\', '/'))?.[1];
  return inside?.split('/').slice(0, -1).slice(0, 2).join('/');
}

/**
 * Selects the unit tests that mirror the changed files, and those at the top of `test/unit`, which check the
 * whole project.
 */
export function testsFor(changed: readonly string[], tests: readonly string[]): readonly string[] {
  const areas = new Set(['', ...changed.map(areaOf)]);
  return tests.filter((test) => areas.has(areaOf(test)));
}
