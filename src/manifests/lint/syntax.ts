import * as l10n from '@vscode/l10n';
import type { Problem as YamlProblem } from '../yaml/compose.ts';
import type { ManifestDocument } from '../yaml/parse.ts';
import type { Fix, Problem, Rule } from './rule.ts';
import { spacesForTabs } from './tabs.ts';

/** A rule for whole documents instead of objects. */
export const yamlSyntax: Omit<Rule, 'check' | 'kinds'> = {
  code: 'yaml-syntax',
  severity: 'error',
  basis: 'api',
};

/** Yields the syntax errors of a document. `text` is the whole file. */
export function* syntaxProblems(document: ManifestDocument, text: string): Generator<Problem> {
  if (document.error) {
    const { reason, range, tooComplex } = document.error;
    if (tooComplex) {
      const message = l10n.t("This document isn't checked: {0}.", reason);
      yield { range, path: '', severity: 'warning', message };
      return;
    }
    const message = l10n.t('Invalid YAML: {0}.', reason);
    yield { range, path: '', message, fixes: () => fixes(document, text) };
    return;
  }
  for (const problem of document.problems) {
    yield { range: problem.range, path: '', message: messageOf(problem) };
  }
}

function fixes(document: ManifestDocument, text: string): readonly Fix[] {
  const edits = spacesForTabs(text, document.range);
  return edits ? [{ title: l10n.t('Indent with spaces'), edits, preferred: true }] : [];
}

function messageOf({ code, token }: YamlProblem): string {
  switch (code) {
    case 'unknown-alias':
      return l10n.t('Unknown alias {0}. Define its anchor earlier in the document.', token);
    case 'alias-in-itself':
      return l10n.t('Alias {0} refers to a value that contains the alias itself.', token);
    case 'bad-merge':
      return l10n.t('<< requires a map or a list of maps.');
    case 'bad-key':
      return l10n.t('Invalid key {0}. Use a string, number or boolean.', token);
    case 'bad-tag':
      return l10n.t("{0} doesn't match its YAML tag.", token);
    case 'not-a-number':
      return l10n.t("{0} isn't supported. To use it as a string, quote it.", token);
  }
}
