import type { TextEdit } from '../../../base/text.ts';
import { insertItem, insertKey, putIn } from '../../yaml/edits.ts';
import { at, mapAt, seqAt, stepsOf, type JsonValue, type MapNode } from '../../yaml/nodes.ts';

/** Adds a variable to a container. `object` includes earlier edits, but `container` is from the original text. */
export function withVariable(
  text: string,
  object: MapNode,
  container: MapNode,
  name: string,
  value: string,
): readonly TextEdit[] {
  return addItem(text, object, container, { name, value });
}

/** Adds an item to `env`, like {@link withVariable}. */
export function addItem(
  text: string,
  object: MapNode,
  container: MapNode,
  item: JsonValue,
): readonly TextEdit[] {
  const now = sameAs(object, container);
  if (!now) return [];
  const list = seqAt(now, 'env');
  if (list) return insertItem(text, list, item);
  return at(now, 'env')
    ? putIn(text, now, ['env'], [item])
    : insertKey(text, now, 'env', [item], { after: 'image' });
}

/** Finds the counterpart of `map` in an edited version of the object. */
export function sameAs(object: MapNode, map: MapNode): MapNode | undefined {
  return mapAt(object, ...stepsOf(map).slice(stepsOf(object).length));
}
