import type { TextEdit } from '../../base/text.ts';
import { putIn } from '../yaml/edits.ts';
import { at, seqAt, stepsOf, type Json, type MapNode } from '../yaml/nodes.ts';
import { insertItem } from '../yaml/edits.ts';
import { inSteps, type EditStep } from '../yaml/steps.ts';
import type { Violation } from './podSecurity.ts';
import type { RuleContext } from './rule.ts';

const values: Readonly<Record<string, Json>> = {
  allowPrivilegeEscalation: false,
  drop: ['ALL'],
  type: 'RuntimeDefault',
  runAsNonRoot: true,
};

/** Returns edits that set the missing fields in `found` to secure values. */
export function hardened(
  { file, object }: Pick<RuleContext, 'file' | 'object'>,
  found: readonly Violation[],
): readonly TextEdit[] {
  const depth = stepsOf(object.node).length;
  const steps = found.flatMap(({ node, missing }): EditStep[] => {
    const last = missing?.at(-1);
    const value = last === undefined ? undefined : values[last];
    if (!missing || value === undefined) return [];
    // Each step changes the text and its nodes, so find the map again by its path.
    const path = stepsOf(node).slice(depth);
    return [
      (text, root) => {
        const holder = at(root, ...path);
        return holder?.kind === 'map' ? write(text, holder, missing, value) : [];
      },
    ];
  });
  return inSteps(file.manifest.text, object, steps);
}

function write(text: string, holder: MapNode, path: readonly string[], value: Json): readonly TextEdit[] {
  const list = seqAt(holder, ...path);
  if (list && list.items.length > 0 && Array.isArray(value)) return insertItem(text, list, value[0] as Json);
  return putIn(text, holder, path, value, { after: 'image' });
}
