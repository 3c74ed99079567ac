import * as l10n from '@vscode/l10n';
import { insertDocumentAfter, putIn, removing, setScalar, inSteps } from '../../yaml/edits.ts';
import { type JsonValue, mapAt, type MapNode, scalarAt, toJs, tokenOf } from '../../yaml/nodes.ts';
import type { SetView } from '../../yaml/objects.ts';
import { type Portion, portionOf } from '../../schema/formats/percent.ts';
import { budgetedSet, budgetsOf, scaled, votes } from '../objects/budgets.ts';
import { imageFacts } from '../../../systems/images.ts';
import { isVoter } from '../../../systems/members.ts';
import { staysAlone, autoscalerOf, membersOf, replicasOf } from '../objects/sets.ts';
import { problemAt, relatedObject, type Fix, type Rule, type RuleContext } from '../rule.ts';
import { serverIn, known } from '../programs/startScript.ts';

export const budgetBlocksEvictions: Rule = {
  code: 'budget-blocks-evictions',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['PodDisruptionBudget'],
  *check(context) {
    const spec = mapAt(context.object.node, 'spec');
    const minAvailable = scalarAt(spec, 'minAvailable');
    const maxUnavailable = scalarAt(spec, 'maxUnavailable');
    const fixes = (): readonly Fix[] => fixesOf(context);
    const most = portionOf(maxUnavailable);
    if (maxUnavailable && most && amount(most) === 0) {
      yield problemAt(maxUnavailable, l10n.t("Prevents all evictions: nodes can't be drained."), { fixes });
      return;
    }
    const least = portionOf(minAvailable);
    if (!minAvailable || !least) return;
    if ('percent' in least && least.percent >= 100) {
      yield problemAt(minAvailable, l10n.t("Prevents all evictions: nodes can't be drained."), { fixes });
      return;
    }
    const set = budgetedSet(context);
    const replicas = set && replicasOf(set);
    if (
      !set ||
      replicas === undefined ||
      replicas < 1 ||
      amount(least) === 0 ||
      scaled(least, replicas) < replicas
    )
      return;
    const message = l10n.t(
      'Prevents all evictions from StatefulSet "{0}" (replicas: {1}).',
      set.name ?? '',
      replicas,
    );
    yield problemAt(minAvailable, message, {
      fixes: () => fixesOf(context),
      // Protecting a single pod can be intentional.
      ...(replicas === 1 ? { severity: 'info' as const } : {}),
      related: related(context, set.object.node),
    });
  },
};

function amount(portion: Portion): number {
  return 'count' in portion ? portion.count : portion.percent;
}

function related({ scope }: RuleContext, node: MapNode) {
  const name = scalarAt(node, 'metadata', 'name');
  const sets = scope.anywhere('StatefulSet', name?.text ?? '');
  const file = sets.find(({ object }) => object.node === node)?.file;
  const place = scalarAt(node, 'spec', 'replicas') ?? name ?? node;
  return file ? [{ uri: file.uri, range: tokenOf(place), message: l10n.t('The number of replicas') }] : [];
}

function fixesOf({ object, file }: RuleContext): readonly Fix[] {
  const edits = inSteps(file.manifest.text, object, [
    (text, root) => putIn(text, root, ['spec', 'maxUnavailable'], 1, { after: 'minAvailable' }),
    removing(['spec'], 'minAvailable'),
  ]);
  return [{ title: l10n.t('Use maxUnavailable: 1'), edits }];
}

export const budgetBreaksQuorum: Rule = {
  code: 'budget-breaks-quorum',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['PodDisruptionBudget'],
  *check(context) {
    const { object } = context;
    const maxUnavailable = scalarAt(object.node, 'spec', 'maxUnavailable');
    const node = maxUnavailable ?? scalarAt(object.node, 'spec', 'minAvailable');
    const portion = portionOf(node);
    const set = node && portion ? budgetedSet(context) : undefined;
    const replicas = set && replicasOf(set);
    if (!node || !portion || !set || replicas === undefined || replicas < 3 || !votes(set)) return;
    const tolerated = Math.floor((replicas - 1) / 2);
    const allowed =
      node === maxUnavailable ? scaled(portion, replicas) : replicas - scaled(portion, replicas);
    if (allowed <= tolerated) return;
    yield problemAt(
      node,
      l10n.t(
        'Evictions can break the quorum: {0} of {1} members can be evicted at once.',
        Math.min(allowed, replicas),
        replicas,
      ),
      {
        fixes: () => {
          const value = node === maxUnavailable ? tolerated : replicas - tolerated;
          return [{ title: l10n.t('Change to {0}', value), edits: setScalar(node, value) }];
        },
      },
    );
  },
};

export const budgetMissing: Rule = {
  code: 'budget-missing',
  severity: 'hint',
  basis: 'policy',
  kinds: ['StatefulSet'],
  *check(context) {
    const { set, file, object } = context;
    const node = scalarAt(set?.spec, 'replicas');
    if (!set || !node || (replicasOf(set) ?? 0) < 2 || !set.selector) return;
    // A PodDisruptionBudget doesn't help independent databases, because they can't replace each other.
    if (staysAlone(set)) return;
    for (const _ of budgetsOf(context, set)) return;
    yield problemAt(
      node,
      votes(set)
        ? l10n.t('Missing PodDisruptionBudget. Draining nodes can evict the majority of the pods.')
        : l10n.t('Missing PodDisruptionBudget. Draining nodes can evict several pods at once.'),
      {
        fixes: () =>
          object.document.objects.length === 1
            ? [
                {
                  title: l10n.t('Add a PodDisruptionBudget'),
                  edits: insertDocumentAfter(file.manifest.text, object.document, budgetFor(set)),
                },
              ]
            : [],
      },
    );
  },
};

function budgetFor(set: SetView): JsonValue {
  const data = set.claimTemplates.length > 0 || set.containers.some(({ image }) => imageFacts(image));
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: set.name ?? '', ...(set.namespace === undefined ? {} : { namespace: set.namespace }) },
    spec: {
      maxUnavailable: 1,
      unhealthyPodEvictionPolicy: data ? 'IfHealthyBudget' : 'AlwaysAllow',
      selector: set.selector ? toJs(set.selector) : {},
    },
  };
}

export const quorumEven: Rule = {
  code: 'quorum-even',
  severity: 'info',
  basis: 'runtime',
  kinds: ['StatefulSet'],
  *check(context) {
    const { set } = context;
    const node = scalarAt(set?.spec, 'replicas');
    const replicas = set && replicasOf(set);
    if (!node || replicas === undefined || replicas < 2 || replicas % 2 === 1) return;
    for (const member of known(context)) {
      if (!isVoter(serverIn(member)) || staysAlone(member.set)) continue;
      const members = membersOf(member.set);
      // member-list-mismatch reports this, with other advice.
      if (members?.type === 'listed' && members.count !== replicas) return;
      // A list of the members would have to change, too. Scaling down can lose the quorum.
      const fixes = () =>
        members?.type === 'listed'
          ? []
          : [{ title: l10n.t('Change to {0} replicas', replicas + 1), edits: setScalar(node, replicas + 1) }];
      yield problemAt(
        node,
        replicas === 2
          ? l10n.t('With 2 members, the quorum is lost if either one fails. Use 3.')
          : l10n.t(
              'Use an odd number of {1} members: {0} are no more fault-tolerant than {2}.',
              replicas,
              member.facts.title,
              replicas - 1,
            ),
        { fixes },
      );
      return;
    }
  },
};

/** Has no quick fix, because the next apply without `replicas` scales the set to 1. */
export const replicasBesideAutoscaler: Rule = {
  code: 'replicas-beside-autoscaler',
  severity: 'hint',
  basis: 'runtime',
  kinds: ['StatefulSet'],
  *check(context) {
    const node = scalarAt(context.set?.spec, 'replicas');
    const found = node && node.value !== 0 ? autoscalerOf(context) : undefined;
    if (!node || !found) return;
    yield problemAt(
      node,
      l10n.t(
        'Conflicts with HorizontalPodAutoscaler "{0}": each apply resets the number of pods.',
        found.object.name ?? '',
      ),
      {
        related: [relatedObject(found, l10n.t('The autoscaler'))],
      },
    );
  },
};
