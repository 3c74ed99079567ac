import type { TextEdit } from '../../../base/text.ts';
import { withoutAddedLabels } from '../../../domain/podLabels.ts';
import { labelValueFault } from '../../schema/formats/labels.ts';
import { labelsIn } from '../../workspace/workloads.ts';
import { putIn } from '../../yaml/edits.ts';
import { mapAt, type MapNode, toJs } from '../../yaml/nodes.ts';

/**
 * Makes the selector `map[key]` match a template's `labels`. `own` is the workload's selector. An operator
 * can add or change any other label of some pods, so there are no edits if the selector may rely on that.
 */
export function matching(
  text: string,
  map: MapNode,
  key: string,
  labels: ReadonlyMap<string, string>,
  own: MapNode,
): TextEdit[] {
  const wanted = mapAt(map, key);
  if (!wanted || wanted.entries.length === 0) return putIn(text, map, [key], toJs(own));
  const wrong = [...withoutAddedLabels(labelsIn(wanted))].filter(
    ([label, value]) => labels.get(label) !== value,
  );
  if (wrong.some(([label]) => !own.byKey.has(label))) return [];
  return wrong.flatMap(([label]) => putIn(text, wanted, [label], labels.get(label) ?? ''));
}

/**
 * Copies the pod template's labels to the workload's selector, except labels that change between releases.
 * Returns no edits if there is nothing to copy.
 */
export function selectByTemplate(text: string, spec: MapNode): TextEdit[] {
  const labels = [...labelsIn(mapAt(spec, 'template', 'metadata', 'labels'))].filter(
    ([, value]) => labelValueFault(value) === undefined,
  );
  // Updates would be rejected if the selector had labels that change between versions.
  const lasting = labels.filter(([key]) => !/version|revision|chart|hash/.test(key));
  if (lasting.length === 0) return [];
  const matchLabels = Object.fromEntries(lasting);
  return putIn(text, spec, ['selector'], { matchLabels }, { after: 'serviceName' });
}
