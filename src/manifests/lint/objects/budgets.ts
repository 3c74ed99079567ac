import { isAddedLabel, withoutAddedLabels } from '../../../domain/podLabels.ts';
import { isVoter } from '../../../systems/members.ts';
import type { Portion } from '../../schema/formats/percent.ts';
import { type KeysOf, type LocatedSet, mayShareNamespace } from '../../workspace/scope.ts';
import { labelsIn, selects } from '../../workspace/workloads.ts';
import { mapAt, type MapNode } from '../../yaml/nodes.ts';
import { setOf, type SetView } from '../../yaml/objects.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import { serverIn, systemContainers } from '../programs/startScript.ts';
import type { RuleContext } from '../rule.ts';

export function hasBudget({ scope }: RuleContext, set: SetView): boolean {
  const labels = labelsIn(set.templateLabels);
  const pairs = [...labels].map(([key, value]) => `${key}=${value}`);
  const budgets = scope.by('PodDisruptionBudget', selectedPair, '', ...pairs);
  return budgets.some(({ object }) => {
    // A budget for the primary counts, too: a pod with two budgets can't be evicted.
    const added = [...labelsIn(mapAt(selectorOf(object), 'matchLabels'))].filter(isAddedLabel);
    return (
      mayShareNamespace(object.namespace, set.namespace) &&
      selects(selectorOf(object), new Map([...added, ...labels]))
    );
  });
}

const selectorOf = ({ node }: KubeObject): MapNode | undefined => mapAt(node, 'spec', 'selector');

const selectedPair: KeysOf = (budget) => {
  const [first] = withoutAddedLabels(labelsIn(mapAt(selectorOf(budget), 'matchLabels')));
  return [first ? first.join('=') : ''];
};

/** Returns the StatefulSet that a budget protects, unless the budget also selects other pods. */
export function budgetedSet({ object, scope, file }: RuleContext): LocatedSet | undefined {
  const own = scope.namespaceOf({ object, file });
  let found: LocatedSet | undefined;
  for (const other of scope.selected(selectorOf(object))) {
    if (!mayShareNamespace(scope.namespaceOf(other), own)) continue;
    if (found || other.object.kind !== 'StatefulSet') return undefined;
    const set = setOf(other.object);
    found = set && { set, file: other.file };
  }
  return found;
}

/** Converts a portion of `count` to a number of pods. Rounds up, like `GetScaledValueFromIntOrPercent`. */
export function scaled(portion: Portion, count: number): number {
  return 'count' in portion ? portion.count : Math.ceil((portion.percent * count) / 100);
}

/** Returns whether the set's pods are members of a quorum. */
export function votes(set: SetView): boolean {
  return [...systemContainers({ set })].some((member) => isVoter(serverIn(member)));
}
