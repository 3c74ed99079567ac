import { applyEdits, difference, type TextEdit } from '../../base/text.ts';
import type { MapNode } from './nodes.ts';
import { manifestOf, parse, type KubeObject } from './parse.ts';

/** Returns the edits of one step. `text` and `root` (the object's map) include the changes of previous steps. */
export type EditStep = (text: string, root: MapNode) => readonly TextEdit[];

/** The maximum number of UTF-16 units to parse for one edit. */
const mostParsed = 5_000_000;

/**
 * Combines several changes to one object, even if they affect the same lines. Returns [] if nothing changes, if a step removes the
 * object, or if the steps would take too long.
 */
export function inSteps(text: string, object: KubeObject, steps: readonly EditStep[]): TextEdit[] {
  const { range } = object.document;
  if (steps.length * (range.end - range.start) > mostParsed) return [];
  const place = object.document.objects.indexOf(object);
  let after = text;
  let root: MapNode | undefined = object.node;
  let before = manifestOf(object.document);
  for (const step of steps) {
    if (!root) return [];
    const edits = step(after, root);
    if (edits.length === 0) continue;
    after = applyEdits(after, edits);
    before = parse(after, before);
    root = before.documents[object.document.index]?.objects[place]?.node;
  }
  const edit = difference(text, after);
  return edit ? [edit] : [];
}
