import { memo } from '../../../base/memo.ts';
import { isTrue } from '../../schema/given.ts';
import { isClusterWide } from '../../workspace/occurrence.ts';
import { type NamedObject, namedObjects } from '../../workspace/references.ts';
import { isPatch, type RuleContext } from '../rule.ts';

const required = new WeakMap<RuleContext['parts'], readonly NamedObject[]>();

export function requiredObjects({ object, typed, parts }: RuleContext): readonly NamedObject[] {
  return memo(required, parts, () =>
    [...namedObjects(object, typed)].filter(({ holder }) => !isTrue(holder, 'optional')),
  );
}

/** Returns whether the object is a patch, which may refer to objects beside its base. */
export function isPartOfObject(context: RuleContext): boolean {
  const pods = context.typed('PodSpec').length > 0;
  return (
    isPatch(context) || (pods && !context.typed('Container').some(({ node }) => node.byKey.has('image')))
  );
}

export function namesInCluster(
  { facts }: Pick<RuleContext, 'facts'>,
  { kind, namespace = facts?.namespace }: NamedObject,
): ReturnType<NonNullable<RuleContext['facts']>['names']> {
  if (isClusterWide(kind)) return facts?.names(kind, undefined);
  return namespace === undefined ? undefined : facts?.names(kind, namespace);
}
