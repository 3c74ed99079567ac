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
export function readSections(file: string): readonly (readonly [string, RuleDocs])[] {
  const [, ...sections] = readFileSync(file, 'utf8')
    .replaceAll('\r\n', '\n')
    .split(/^(?=## )/m);
  return sections.map((section) => parseSection(basename(file), section));
}

function parseSection(page: string, section: string): readonly [string, RuleDocs] {
  const [, code = ''] = /^## (\S+)\n/.exec(section) ?? [];
  const [, title = ''] = /^\*\*(.+?)\.?\*\*/m.exec(section) ?? [];
  const [before, incorrect, correct] = ['Before', 'Incorrect', 'Correct'].map((name) =>
    example(section, name),
  );
  if (incorrect === undefined || correct === undefined)
    throw new Error(`${page}: the section "${section.split('\n')[0]}" has no example.`);
  return [code, { page, title, incorrect, correct, ...(before === undefined ? {} : { before }) }];
}

/** Returns an example from a section. A placeholder such as `xxx…` (one letter three times, then `…`) stands for a very long string. */
function example(section: string, name: string): string | undefined {
  const start = section.indexOf(`\n${name}:\n\n\`\`\`yaml\n`);
  if (start < 0) return undefined;
  const text = section.slice(section.indexOf('```yaml\n', start) + 8);
  return text.slice(0, text.indexOf('```')).replace(/(.)\1\1…/g, (_, letter: string) => letter.repeat(1.2e6));
}
