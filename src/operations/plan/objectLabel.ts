import type { ManifestObject } from '../../kube/api/types.ts';

export function objectLabel({ kind, namespace, name }: ManifestObject): string {
  return namespace ? `${kind} ${namespace}/${name}` : `${kind} ${name}`;
}
