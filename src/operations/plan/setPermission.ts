import type { Permission } from '../../kube/api/types.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { setKinds } from '../../state/objects/setKinds.ts';

export function setPermission(set: SetRef, verb: string, subresource?: string): Permission {
  const { resource } = setKinds[set.kind];
  const permission = { verb, group: 'apps', resource, namespace: set.namespace, name: set.name };
  return subresource === undefined ? permission : { ...permission, subresource };
}
