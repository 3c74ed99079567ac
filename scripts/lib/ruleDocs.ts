import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../../dev/lib/paths.ts';

/** A rule's section in docs/rules. */
export interface RuleDocs {
  /** The page's file name. */
  readonly page: string;
  readonly title: string;
  /** A manifest that violates only this rule. Applying the first quick fix resolves all findings. */
  readonly incorrect: string;
  readonly correct: string;
  /** The earlier version of the manifest, for rules about changes. */
  readonly before?: string;
}

/** Returns the documentation of all rules. The keys are the rules' codes. */
export function readRuleDocs(): ReadonlyMap<string, RuleDocs> {
  const folder = join(root, 'docs/rules');
  return new Map(readdirSync(folder).flatMap((page) => readSections(join(folder, page))));
}

/** Returns the sections of a page as pairs of rule code and documentation. */
function readSections(file: string): readonly (readonly [string, RuleDocs])[] {
  const [, ...sections] = readFileSync(file, 'utf8')
    .replaceAll('\r\n', '\n')
    .split(/^(?=## )/m);
  return sections.map((section) => parseSection(basename(file), section));
}

function parseSection(page: string, section: string): readonly [string, RuleDocs] {
  const [, code = ''] = /^## (\S+)\n/.exec(section) ?? [];
  const [, title = ''] = /^\*\*(.+?)\.?\*\*/m.exec(section) ?? [];
  const [, before] = /^Before:\n\n```yaml\n(.*?)^```/ms.exec(section) ?? [];
  const [, diff] = /^```diff\n(.*?)^```/ms.exec(section) ?? [];
  if (diff === undefined) throw new Error(`${page}: the section "${code}" has no example.`);
  const { incorrect, correct } = splitDiff(expandLongStrings(diff));
  return [code, { page, title, incorrect, correct, ...(before === undefined ? {} : { before }) }];
}

/** Replaces each placeholder such as `xxx…` (one letter three times, then `…`) with a very long string. */
function expandLongStrings(text: string): string {
  return text.replace(/(.)\1\1…/g, (_, letter: string) => letter.repeat(1.2e6));
}

/**
 * Returns the two manifests that a diff shows. The first character of a line is `-` if only the incorrect
 * manifest has the line, `+` if only the correct one has it, and a space if both have it. Throws if a line
 * that isn't empty starts with anything else.
 */
export function splitDiff(diff: string): Pick<RuleDocs, 'incorrect' | 'correct'> {
  const lines = diff.split('\n');
  const unmarked = lines.find((line) => /^[^-+ ]/.test(line));
  if (unmarked !== undefined) throw new Error(`The line "${unmarked}" must start with "-", "+" or a space.`);
  const withoutLines = (marker: string): string =>
    lines
      .filter((line) => !line.startsWith(marker))
      .map((line) => line.slice(1))
      .join('\n');
  return { incorrect: withoutLines('+'), correct: withoutLines('-') };
}
