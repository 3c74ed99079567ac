/** A dotted number is one part, so `6.1.141-165.249.amzn2023` has three. */
const PART = /v?\d+(?:\.\d+)*\b|\w+/g;

/**
 * Returns the part that tells each version from the most similar one, such as `…165.249`. Clouds put it in
 * the middle, where the sidebar would cut it off. If that is ambiguous, the versions stay whole.
 */
export function shortVersions(all: readonly string[]): ReadonlyMap<string, string> {
  const split = all.map((version): readonly string[] => version.match(PART) ?? []);
  const short = split.map((parts) => {
    const shared = split.filter((other) => other !== parts).map((other) => sharedStart(parts, other));
    const index = Math.max(...shared);
    return parts[index] && (index === 0 ? parts[index] : `…${parts[index]}`);
  });
  const isClear = new Set(short).size === all.length;
  return new Map(all.map((version, i) => [version, (isClear && short[i]) || version]));
}

function sharedStart(parts: readonly string[], other: readonly string[]): number {
  const index = parts.findIndex((part, i) => part !== other[i]);
  return index < 0 ? parts.length : index;
}
