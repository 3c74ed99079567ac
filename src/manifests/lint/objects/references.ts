import { isTrue } from '../../schema/given.ts';
import { isClusterWide } from '../../workspace/occurrence.ts';
import { namedObjects, type NamedObject } from '../../workspace/references.ts';
import type { RuleContext } from '../rule.ts';

export function requiredObjects({
  object,
  typed,
}: Pick<RuleContext, 'object' | 'typed'>): readonly NamedObject[] {
  return [...namedObjects(object, typed)].filter(({ holder }) => !isTrue(holder, 'optional'));
}

export function namesInCluster(
  { facts }: Pick<RuleContext, 'facts'>,
  { kind, namespace = facts?.namespace }: NamedObject,
): ReturnType<NonNullable<RuleContext['facts']>['names']> {
  if (isClusterWide(kind)) return facts?.names(kind, undefined);
  return namespace === undefined ? undefined : facts?.names(kind, namespace);
}
