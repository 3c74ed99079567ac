import type { YamlNode } from '../yaml/nodes.ts';
import type { ManifestDocument } from '../yaml/parse.ts';

/** Limits the work for documents with nested aliases. */
const mostPlaces = 100_000;

/**
 * Counts the uses of each scalar or key, and returns the counts by offset. A node with an anchor can be used
 * several times. Returns undefined if there are too many nodes, or if an alias is used as a key.
 */
export function placesByOffset(
  text: string,
  { root }: ManifestDocument,
): ReadonlyMap<number, number> | undefined {
  const places = new Map<number, number>();
  const open: YamlNode[] = root ? [root] : [];
  const count = (offset: number): void => void places.set(offset, (places.get(offset) ?? 0) + 1);
  let seen = 0;
  for (let node = open.pop(); node; node = open.pop()) {
    if (++seen > mostPlaces) return undefined;
    if (node.type === 'scalar') count(node.range.start);
    else if (node.type === 'seq') open.push(...node.items.map(({ value }) => value));
    else {
      for (const { keyRange, value } of node.byKey.values()) {
        if (text.charAt(keyRange.start) === '*') return undefined;
        count(keyRange.start);
        open.push(value);
      }
    }
  }
  return places;
}
