import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../../../dev/lib/paths.ts';
import { splitDiff } from '../../../../scripts/lib/ruleDocs.ts';

// Reads test/fixtures/constraints. A case is a heading and a diff, with `-` for incorrect lines and `+` for
// correct ones.
//
// A diff that starts with "```diff base=daemonset" has only the lines that it adds to bases/daemonset.yaml.
// The lines below `@@ pod` replace the comment `# pod` in that file, and get its indentation. A diff without
// a base is a whole manifest.

interface ConstraintCase {
  readonly title: string;
  readonly incorrect: string;
  readonly correct: string;
}

const folder = join(root, 'test/fixtures/constraints');

const read = (file: string): string => readFileSync(join(folder, file), 'utf8').replaceAll('\r\n', '\n');

/**
 * Returns all cases with their complete manifests. Throws if a case has no diff, or names a part that its
 * base lacks.
 */
export function readConstraintCases(): readonly ConstraintCase[] {
  const pages = globSync('*.md', { cwd: folder }).sort();
  const sections = pages.flatMap((page) => read(page).split(/^## /m).slice(1));
  return sections.map(parseCase);
}

function parseCase(section: string): ConstraintCase {
  const title = section.slice(0, section.indexOf('\n'));
  const [, base, diff] = /^```diff(?: base=(\S+))?\n(.*?)^```/ms.exec(section) ?? [];
  if (diff === undefined) throw new Error(`The case "${title}" has no diff.`);
  const wholeDiff = base === undefined ? diff : insertIntoBase(base, diff);
  return { title, ...splitDiff(wholeDiff) };
}

/** Returns a diff of the whole manifest. */
function insertIntoBase(base: string, diff: string): string {
  const parts = partsOf(diff);
  const lines: string[] = [];
  for (const line of read(`bases/${base}.yaml`).split('\n')) {
    const [, indentation = '', name] = /^( *)# (\w+)$/.exec(line) ?? [];
    if (name === undefined) {
      lines.push(` ${line}`);
      continue;
    }
    for (const added of parts.get(name) ?? []) lines.push(added.charAt(0) + indentation + added.slice(1));
    parts.delete(name);
  }
  const [unknown] = parts.keys();
  if (unknown !== undefined) throw new Error(`The base "${base}" has no part "${unknown}".`);
  return lines.join('\n');
}

/** Returns the lines below each `@@ name`, by name. */
function partsOf(diff: string): Map<string, readonly string[]> {
  const parts = new Map<string, readonly string[]>();
  for (const part of diff.split(/^(?=@@ )/m)) {
    const [header = '', ...lines] = part.trimEnd().split('\n');
    parts.set(header.replace('@@ ', ''), lines);
  }
  return parts;
}
