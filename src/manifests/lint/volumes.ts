import type { TextEdit } from '../../base/text.ts';
import { insertItem, putIn } from '../yaml/edits.ts';
import { mapAt, seqAt, type Json, type MapNode } from '../yaml/nodes.ts';
import type { SetView } from '../yaml/objects.ts';

/** Appends an item to the list at `[...path, key]` in `map`. Creates the list if necessary. */
export function appendTo(
  text: string,
  map: MapNode,
  path: readonly string[],
  key: string,
  item: Json,
): TextEdit[] {
  const holder = mapAt(map, ...path);
  if (!holder) return [];
  const list = seqAt(holder, key);
  return list ? insertItem(text, list, item) : putIn(text, holder, [key], [item]);
}

export function freeVolumeName(name: string, { volumes, claimTemplates }: SetView): string {
  const taken = new Set([...volumes, ...claimTemplates].map((one) => one.name));
  for (let i = 1; ; i++) {
    const free = i === 1 ? name : `${name}-${i}`;
    if (!taken.has(free)) return free;
  }
}
