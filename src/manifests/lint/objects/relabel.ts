import type { TextEdit } from '../../../base/text.ts';
import { withoutAddedLabels } from '../../../domain/podLabels.ts';
import { labelValueFault } from '../../schema/formats/labels.ts';
import { labelsIn } from '../../workspace/workloads.ts';
import { editing, inSteps, putIn, removing } from '../../yaml/edits.ts';
import { mapAt, type MapNode, toJs } from '../../yaml/nodes.ts';
import type { KubeObject } from '../../yaml/parse.ts';

/**
 * Makes the selector `map[key]` match a template's `labels`. `own` is the workload's selector. An operator
 * can add or change any other label of some pods, so there are no edits if the selector may rely on that.
 */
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
  const ownLabels = labelsIn(own);
  const entries = [...withoutAddedLabels(labelsIn(wanted))];
  const wrongKeys = entries.filter(([label, value]) => labels.get(label) !== value).map(([label]) => label);
  const otherKeys = wrongKeys.filter((label) => !ownLabels.has(label));
  // For example, `name: web` instead of `app: web`.
  const isMisnamed = entries.every(
    ([label, value]) => !labels.has(label) && [...ownLabels.values()].includes(value),
  );
  if (otherKeys.length > 0 && !isMisnamed) return [];
  const corrections = [...ownLabels]
    .filter(([label]) => wrongKeys.includes(label) || (otherKeys.length > 0 && !wanted.byKey.has(label)))
    .map(([label, value]) => editing(map, (now, holder) => putIn(now, holder, [key, label], value)));
  const removals = otherKeys.map((label) => editing(map, removing([key], label)));
  return inSteps(text, object, [...corrections, ...removals]);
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
