/** Returns the offset just past the quoted string that starts at `at`. Returns undefined if the string isn't closed on the same line. */
export function closingQuote(text: string, at: number, end = text.length): number | undefined {
  const quote = text.charAt(at);
  for (let i = at + 1; i < end; i++) {
    const c = text.charAt(i);
    if (c === '\n') return undefined;
    if (c === '\\' && quote === '"') i++;
    else if (c === quote) return i + 1;
  }
  return undefined;
}
