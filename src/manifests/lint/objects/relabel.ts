import type { TextEdit } from '../../../base/text.ts';
import { insertKey, putIn, removeKey, inSteps, type EditStep } from '../../yaml/edits.ts';
import { at, mapAt, toJs, type MapNode } from '../../yaml/nodes.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import { labelValueFault } from '../../schema/formats/labels.ts';
import { labelsIn } from '../../workspace/workloads.ts';
import { sameAs } from './variables.ts';

/** Corrects or removes the entries of `map[key]` that differ from `labels`. Copies `own` if none remain. */
export function matching(
  text: string,
  object: KubeObject,
  map: MapNode,
  key: string,
  labels: ReadonlyMap<string, string>,
  own: MapNode,
): TextEdit[] {
  const wanted = mapAt(map, key);
  if (!wanted || wanted.entries.length === 0) return putIn(text, map, [key], toJs(own));
  const keys = [...wanted.byKey.keys()];
  const kept = keys.filter((label) => labels.has(label));
  const target = new Map(kept.map((label) => [label, labels.get(label) ?? '']));
  if (kept.length === 0) for (const [label, value] of labelsIn(own)) target.set(label, value);
  const steps: EditStep[] = [...target].map(([label, value]) => (now, root) => {
    const holder = sameAs(root, map);
    if (!holder || labelsIn(mapAt(holder, key)).get(label) === value) return [];
    return putIn(now, holder, [key, label], value);
  });
  for (const label of keys.filter((name) => !labels.has(name))) {
    steps.push((now, root) => {
      const held = mapAt(sameAs(root, map), key);
      return held ? removeKey(now, held, label) : [];
    });
  }
  return inSteps(text, object, steps);
}

/**
 * Copies the pod template's labels to the workload's selector, except labels that change between releases. Returns no edits if there is
 * nothing to copy.
 */
export function selectByTemplate(text: string, spec: MapNode): TextEdit[] {
  const labels = [...labelsIn(mapAt(spec, 'template', 'metadata', 'labels'))].filter(
    ([, value]) => labelValueFault(value) === undefined,
  );
  // Updates would be rejected if the selector had labels that change between versions.
  const lasting = labels.filter(([key]) => !/version|revision|chart|hash/.test(key));
  if (lasting.length === 0) return [];
  const matchLabels = Object.fromEntries(lasting);
  return at(spec, 'selector')
    ? putIn(text, spec, ['selector'], { matchLabels })
    : insertKey(text, spec, 'selector', { matchLabels }, { after: 'serviceName' });
}
