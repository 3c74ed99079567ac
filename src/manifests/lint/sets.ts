import { mapAt, stringAt } from '../yaml/nodes.ts';
import type { SetView } from '../yaml/objects.ts';
import { defaults } from '../schema/defaults.ts';
import { integerIn } from '../schema/given.ts';
import { mayShareNamespace, type KeysOf, type Located } from '../workspace/scope.ts';
import type { RuleContext } from './rule.ts';

/** Returns a StatefulSet's replica count, which defaults to 1. Returns undefined if the value isn't an integer. */
export function replicasOf({ kind, spec }: SetView): number | undefined {
  return kind === 'StatefulSet' && spec
    ? integerIn(spec, 'replicas', defaults.StatefulSetSpec.replicas)
    : undefined;
}

export function autoscalerOf({ set, scope }: Pick<RuleContext, 'set' | 'scope'>): Located | undefined {
  if (!set || set.name === undefined) return undefined;
  return scope
    .by('HorizontalPodAutoscaler', scaledBy, `${set.kind}/${set.name}`)
    .find(({ object }) => mayShareNamespace(object.namespace, set.namespace));
}

const scaledBy: KeysOf = ({ node }) => {
  const target = mapAt(node, 'spec', 'scaleTargetRef');
  return [`${stringAt(target, 'kind')}/${stringAt(target, 'name')}`];
};
