import type { TextRange } from '../../base/text.ts';
import { kindNamed } from '../schema/kinds.ts';
import type { Names } from '../workspace/names.ts';
import { placeOf, type Occurrence } from '../workspace/occurrence.ts';

export interface NameLink {
  readonly range: TextRange;
  readonly target: Occurrence;
}

export function linksIn(names: Names, uri: string): readonly NameLink[] {
  const links: NameLink[] = [];
  for (const one of names.in(uri)) {
    const linked = kindNamed(one.kind) || one.kind === 'SecretKey' || one.kind === 'ConfigMapKey';
    if (!linked || one.role === 'definition') continue;
    const target = names.definitions(one).find(({ object }) => object !== one.object);
    if (target) links.push({ range: placeOf(one), target });
  }
  return links;
}
