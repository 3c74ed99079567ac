/** A dotted number is one part, so `6.1.141-165.249.amzn2023` has three. */
const PART = /v?\d+(?:\.\d+)*\b|\w+/g;

/**
 * Returns the parts that tell a version from the others, such as `…165.249`. Clouds put what differs in the
 * middle, where the sidebar cuts it off.
 */
export function shortVersion(version: string, all: ReadonlySet<string>): string {
  const parts: readonly string[] = version.match(PART) ?? [];
  const others = [...all].filter((other) => other !== version).map((other) => other.match(PART) ?? []);
  const indexes = new Set(others.map((other) => parts.findIndex((part, i) => part !== other[i])));
  // Another version may only be longer.
  if (indexes.has(-1)) return version;
  const shown = parts.filter((_, i) => indexes.has(i)).join('…');
  return indexes.has(0) ? shown : `…${shown}`;
}
