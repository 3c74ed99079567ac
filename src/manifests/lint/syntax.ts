import * as l10n from '@vscode/l10n';
import { applyEdits, type TextEdit, type TextRange } from '../../base/text.ts';
import type { YamlProblem } from '../yaml/compose.ts';
import { movedEdits } from '../yaml/edits.ts';
import { type ManifestDocument, parse } from '../yaml/parse.ts';
import { fenceEdits, noBreakSpaceEdits } from '../yaml/pasted.ts';
import type { Fix, LintProblem, RuleInfo } from './rule.ts';

/** A rule for whole documents instead of objects. */
export const yamlSyntax: RuleInfo = { code: 'yaml-syntax', severity: 'error', basis: 'api' };

/** Yields the syntax errors of a document. `text` is the whole file. */
export function* syntaxProblems(document: ManifestDocument, text: string): Generator<LintProblem> {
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
    yield { range: problem.range, path: '', message: describeProblem(problem) };
  }
}

function fixes(document: ManifestDocument, text: string): readonly Fix[] {
  const { start, end } = document.range;
  const [fences, spaces] = [fenceEdits(text.slice(start, end)), noBreakSpaceEdits(text.slice(start, end))];
  if (fences.length > 0 || spaces.length > 0) {
    const title = fences.length > 0 ? l10n.t('Remove the fence') : l10n.t('Replace with spaces');
    return [{ title, edits: movedEdits([...fences, ...spaces], start), safe: true }];
  }
  const edits = spacesForTabs(text, document.range);
  return edits ? [{ title: l10n.t('Indent with spaces'), edits }] : [];
}

function describeProblem({ code, token }: YamlProblem): string {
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

interface Indented {
  readonly start: number;
  readonly indent: string;
  readonly rest: string;
}

/**
 * Replaces tabs at the start of lines with spaces. Chooses the tab width that aligns the most lines. Returns
 * undefined if there are no such tabs, or if no width results in valid YAML.
 */
export function spacesForTabs(file: string, { start, end }: TextRange): readonly TextEdit[] | undefined {
  const lines = splitLines(file.slice(start, end));
  const tabbed = lines.filter(({ indent }) => indent.includes('\t'));
  if (tabbed.length === 0) return undefined;
  const columns = new Set(lines.filter(({ indent }) => !indent.includes('\t')).flatMap(columnsOf));
  let best: readonly TextEdit[] | undefined;
  let mostAligned = -1;
  for (const width of [2, 4, 8]) {
    const aligned = tabbed.filter(({ indent }) => columns.has(expanded(indent, width).length)).length;
    if (aligned <= mostAligned) continue;
    const edits = tabbed.map(({ start: from, indent }) => ({
      range: { start: start + from, end: start + from + indent.length },
      text: expanded(indent, width),
    }));
    if (parse(applyEdits(file.slice(start, end), movedEdits(edits, -start))).documents[0]?.error) continue;
    mostAligned = aligned;
    best = edits;
  }
  return best;
}

function splitLines(text: string): readonly Indented[] {
  return [...text.matchAll(/^([ \t]*)(\S[^\r\n]*)/gm)].map((match) => ({
    start: match.index,
    indent: match[1] ?? '',
    rest: match[2] ?? '',
  }));
}

/** Returns the column of the line's text and, for a list item, the column after the dashes. */
function columnsOf({ indent, rest }: Indented): readonly number[] {
  const dashes = /^(?:- +)+/.exec(rest)?.[0] ?? '';
  return dashes === '' ? [indent.length] : [indent.length, indent.length + dashes.length];
}

function expanded(indent: string, width: number): string {
  return indent.replaceAll('\t', ' '.repeat(width));
}
