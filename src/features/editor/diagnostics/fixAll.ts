import { applyEdits, difference, type TextEdit } from '../../../base/text.ts';
import type { Finding } from '../../../manifests/lint/rule.ts';

/** Limits the number of fixes, because two fixes could undo each other endlessly. */
const mostSteps = 200;

export interface AllFixed {
  readonly edit: TextEdit | undefined;
  /** Whether more can be fixed after the edit. */
  readonly unfinished: boolean;
}

/**
 * Applies the safe fixes one by one and combines them into one edit. The text is checked again after each
 * fix, because two findings can need the same change. Stops when `hasTime` returns false.
 */
export function fixAll(
  text: string,
  nextFix: (text: string) => readonly TextEdit[] | undefined,
  hasTime: () => boolean = () => true,
): AllFixed {
  let fixed = text;
  for (let step = 0; step < mostSteps && hasTime(); step++) {
    const edits = nextFix(fixed);
    const next = edits ? applyEdits(fixed, edits) : fixed;
    if (next === fixed) return { edit: difference(text, fixed), unfinished: false };
    fixed = next;
  }
  return { edit: difference(text, fixed), unfinished: true };
}

/**
 * Finds the first error or warning that has a safe fix, and returns that fix's edits. Hints and notes are
 * only suggestions, so they shouldn't change a file on save. Skips fixes that change nothing, because they
 * would block later fixes.
 */
export function safeEdits(text: string, findings: Iterable<Finding>): readonly TextEdit[] | undefined {
  for (const finding of findings) {
    if (finding.severity === 'hint' || finding.severity === 'info') continue;
    const safe = finding.fixes?.().find((fix) => fix.safe);
    if (!safe || safe.edits.some((edit) => hasSideEffect(text, edit))) continue;
    if (safe.edits.some(({ range, text: now }) => text.slice(range.start, range.end) !== now)) {
      return safe.edits;
    }
  }
  return undefined;
}

/** Returns whether an edit may remove a comment, or change a value with a tag or an anchor. */
function hasSideEffect(text: string, { range: { start, end } }: TextEdit): boolean {
  const fromLineStart = text.slice(text.lastIndexOf('\n', start) + 1, end);
  return /[&!#]/.test(fromLineStart);
}
