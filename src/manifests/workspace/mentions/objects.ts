import { isKnown } from '../../schema/kinds.ts';
import { mapAt } from '../../yaml/nodes.ts';
import { namedObjects } from '../references.ts';
import { type Collector, namespaceReference } from './collector.ts';

/** Collects the object's name, and the names and keys of other objects that it refers to. */
export function collectObjects(into: Collector): void {
  const { apiVersion, kind, node } = into.object;
  const metadata = mapAt(node, 'metadata');
  if (isKnown(apiVersion, kind)) into.field(metadata, 'name', { kind, role: 'definition' });
  else into.field(metadata, 'namespace', namespaceReference);
  for (const named of namedObjects(into.object, (type) => into.typed(type))) {
    into.field(named.holder, named.field, {
      kind: named.kind,
      role: 'reference',
      namespace: named.namespace,
      qualifiedBy: named.holder.byKey.has('namespace') ? 'field' : undefined,
    });
    for (const map of named.keys) {
      into.field(map, 'key', { kind: `${named.kind}Key`, role: 'reference', of: named.name });
    }
  }
}
