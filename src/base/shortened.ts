import * as l10n from '@vscode/l10n';
import { visible } from './visible.ts';

// A native dialog doesn't scroll.
const MAX_LIST_LINES = 4;
const MAX_LINE_LENGTH = 350;

/** Returns as much of a list as fits in a dialog, and counts the rest. */
export function fittingLines(lines: readonly string[]): readonly string[] {
  const shown = lines.slice(0, lines.length > MAX_LIST_LINES ? MAX_LIST_LINES - 1 : MAX_LIST_LINES);
  const hiddenCount = lines.length - shown.length;
  const result = shown.map((line) => shortened(line));
  return hiddenCount > 0 ? [...result, l10n.t('and {0} more', hiddenCount)] : result;
}

/** Cuts words from the middle, because texts end with a count, a remedy or the cluster. */
export function shortened(text: string, length = MAX_LINE_LENGTH): string {
  const line = visible(text);
  if (line.length <= length) return line;
  const half = Math.floor((length - 1) / 2);
  const [start, end] = [line.slice(0, half), line.slice(-half)];
  return `${start.slice(0, start.lastIndexOf(' ') + 1) || start}…${end.slice(Math.max(0, end.indexOf(' ')))}`;
}
