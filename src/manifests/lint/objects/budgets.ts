import { mapAt, type MapNode } from '../../yaml/nodes.ts';
import { setOf, type SetView } from '../../yaml/objects.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import type { Portion } from '../../schema/formats/percent.ts';
import { mayShareNamespace, type KeysOf, type Located } from '../../workspace/scope.ts';
import { labelsIn, selects } from '../../workspace/workloads.ts';
import { isVoter } from '../../../systems/members.ts';
import { known, serverIn } from '../programs/startScript.ts';
import type { RuleContext } from '../rule.ts';

export function* budgetsOf({ scope }: Pick<RuleContext, 'scope'>, set: SetView): Generator<Located> {
  const labels = labelsIn(set.templateLabels);
  const pairs = [...labels].map(([key, value]) => `${key}=${value}`);
  for (const found of scope.by('PodDisruptionBudget', selectedPair, '', ...pairs)) {
    if (!mayShareNamespace(found.object.namespace, set.namespace)) continue;
    if (selects(selectorOf(found.object), labels)) yield found;
  }
}

const selectorOf = ({ node }: KubeObject): MapNode | undefined => mapAt(node, 'spec', 'selector');

const selectedPair: KeysOf = (budget) => {
  const [first] = labelsIn(mapAt(selectorOf(budget), 'matchLabels'));
  return [first ? first.join('=') : ''];
};

/** Returns the StatefulSet that a budget protects, unless the budget also selects other pods. */
export function budgetedSet({
  object,
  scope,
  file,
}: Pick<RuleContext, 'object' | 'scope' | 'file'>): SetView | undefined {
  let found: SetView | undefined;
  const own = scope.namespaceOf({ object, file });
  for (const selected of scope.selected(selectorOf(object))) {
    const { object: other } = selected;
    if (!mayShareNamespace(scope.namespaceOf(selected), own)) continue;
    if (found || other.kind !== 'StatefulSet') return undefined;
    found = setOf(other);
  }
  return found;
}

/** Converts a portion of `count` to a number of pods. Rounds up, like `GetScaledValueFromIntOrPercent`. */
export function scaled(portion: Portion, count: number): number {
  return 'count' in portion ? portion.count : Math.ceil((portion.percent * count) / 100);
}

/** Returns whether the set's pods are members of a quorum. */
export function votes(set: SetView): boolean {
  return [...known({ set })].some((member) => isVoter(serverIn(member)));
}
