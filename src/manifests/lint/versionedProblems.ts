import * as l10n from '@vscode/l10n';
import { appliesTo, newestVersion, recentVersions, type Version, versionText } from '../schema/versions.ts';
import type { LintProblem, Rule } from './rule.ts';

export interface RuleProblem {
  readonly rule: Rule;
  readonly problem: LintProblem;
}

/**
 * Returns the problems of an object that apply to the target version. Without one, a value that only some of
 * the {@link recentVersions} reject gets a warning that names the version.
 */
export function forVersion(
  problems: readonly RuleProblem[],
  target: Version | undefined,
): readonly RuleProblem[] {
  const versioned = problems.map(({ problem }) => problem).filter(isVersioned);
  const byPlace = Map.groupBy(versioned, ({ range }) => range.start);
  return problems.flatMap(({ rule, problem }) => {
    if (!isVersioned(problem)) return { rule, problem };
    // Versions can reject the same value for different reasons.
    const isRejectedBy = (version: Version) =>
      byPlace.get(problem.range.start)?.some((other) => appliesTo(other, version));
    const isCertain = target !== undefined || recentVersions.every(isRejectedBy);
    const candidates = isCertain ? [target ?? newestVersion] : recentVersions;
    if (!candidates.some((version) => appliesTo(problem, version))) return [];
    const message = messageWithVersion(problem, isCertain);
    return { rule, problem: { ...problem, message, ...(!isCertain && { severity: 'warning' }) } };
  });
}

function isVersioned({ since, until }: LintProblem): boolean {
  return since !== undefined || until !== undefined;
}

function messageWithVersion({ since, until, message }: LintProblem, isCertain: boolean): string {
  if (until !== undefined)
    return l10n.t('{0} Kubernetes {1} and newer versions allow this.', message, versionText(until + 1));
  if (isCertain || since === undefined) return message;
  return l10n.t('{0} Kubernetes {1} rejects this.', message, versionText(since));
}
