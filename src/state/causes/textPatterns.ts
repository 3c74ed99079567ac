/** Replaces a message that matches `pattern`. `text` receives the groups of the match. */
export type TextPattern = readonly [pattern: RegExp, text: (...groups: readonly string[]) => string];

export function firstText(patterns: readonly TextPattern[], message: string): string | undefined {
  for (const [pattern, text] of patterns) {
    const match = pattern.exec(message);
    if (match) return text(...match.slice(1).map((group: string | undefined) => group ?? ''));
  }
  return undefined;
}
