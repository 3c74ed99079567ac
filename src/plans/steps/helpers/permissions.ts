import type { Permission } from '../../../kube/api/types.ts';
import { groupOf, types } from '../../model/item.ts';
import type { StepObject } from '../../model/refs.ts';

/** Omits the name for pods and claims, because a change can affect thousands of them. */
export function permissionOn(object: StepObject, verb: string, subresource?: string): Permission {
  const { resource, namespace, name } = object;
  const isNamed = verb !== 'create' && ![types.Pod, types.Claim].some((type) => type.resource === resource);
  return { verb, group: groupOf(object), resource, subresource, namespace, name: isNamed ? name : undefined };
}
