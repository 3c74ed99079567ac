import { mapAt, pathOf, tokenOf, type MapNode, type YamlNode } from '../yaml/nodes.ts';
import type { Problem } from './rule.ts';

type More = Pick<Problem, 'severity' | 'related' | 'tags' | 'fixes' | 'since' | 'until'>;

export function problemAt(node: YamlNode, message: string, more: More = {}): Problem {
  return { range: tokenOf(node), path: pathOf(node), message, ...more };
}

/** Reports a missing field. The problem is shown at the innermost existing map on the field's path. */
export function problemWithout(map: MapNode, field: string, message: string, more: More = {}): Problem {
  let place = map;
  for (const key of field.split('.')) place = mapAt(place, key) ?? place;
  const path = pathOf(map);
  return { range: tokenOf(place), path: path === '' ? field : `${path}.${field}`, message, ...more };
}
