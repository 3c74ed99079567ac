import type { ManifestObject } from '../../rpc/protocol.ts';

export function objectLabel({ kind, namespace, name }: ManifestObject): string {
  return namespace ? `${kind} ${namespace}/${name}` : `${kind} ${name}`;
}
