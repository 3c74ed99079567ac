import * as l10n from '@vscode/l10n';
import { shortListText } from '../../base/listText.ts';
import { type Page, topProblems } from './page.ts';

/**
 * Returns the causes to show below the lines of a page, by the `id` of their member. Each cause appears once:
 * at the top of the page, or else on its first line, which names the others.
 */
export function lineCauses(page: Page): ReadonlyMap<string, string> {
  // A blocked rollout has its pod's cause as evidence.
  const atTop = topProblems(page).flatMap(({ summary, evidence }) => [summary, evidence]);
  const texts = new Map<string, string>();
  for (const [cause, [first, ...others]] of Map.groupBy(page.members, (member) => member.cause)) {
    if (!first || cause === undefined || atTop.includes(cause)) continue;
    const names = others.map(({ name }) => name);
    texts.set(first.id, names.length === 0 ? cause : l10n.t('{0} (also {1})', cause, shortListText(names)));
  }
  return texts;
}
