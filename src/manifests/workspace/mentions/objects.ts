import { mapAt } from '../../yaml/nodes.ts';
import { isKnown } from '../../schema/kinds.ts';
import { namedObjects } from '../references.ts';
import type { Collector } from './collector.ts';

/** Collects the object's name, and the names and keys of other objects that it refers to. */
export function collectObjects(into: Collector): void {
  const { apiVersion, kind, node } = into.object;
  const metadata = mapAt(node, 'metadata');
  if (isKnown(apiVersion, kind)) into.field(metadata, 'name', { kind, role: 'definition' });
  else into.field(metadata, 'namespace', { kind: 'Namespace', role: 'reference', namespace: undefined });
  for (const one of namedObjects(into.object, (type) => into.typed(type))) {
    into.field(one.holder, one.field, { kind: one.kind, role: 'reference', namespace: one.namespace });
    for (const map of one.keys) {
      into.field(map, 'key', { kind: `${one.kind}Key`, role: 'reference', of: one.name });
    }
  }
}
