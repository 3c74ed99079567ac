import * as l10n from '@vscode/l10n';
import { memo } from '../../../base/memo.ts';
import { withoutAddedLabels } from '../../../domain/podLabels.ts';
import { filledAt, textIn } from '../../schema/given.ts';
import { type LocatedSet, type LocatedWorkload, mayShareNamespace } from '../../workspace/scope.ts';
import { hasAll, labelsIn, selects, workloadOf } from '../../workspace/workloads.ts';
import { insertDocumentBefore, insertKey, inSteps, putIn, removing } from '../../yaml/edits.ts';
import { at, mapAt, mapsAt, pathOf, scalarAt, type ScalarNode, stringAt } from '../../yaml/nodes.ts';
import { containersOf, type SetView } from '../../yaml/objects.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import { changeTo, fixIfPossible, nearest, withCaution } from '../fixes.ts';
import { mayMean, neighbors } from '../objects/neighbors.ts';
import { matching } from '../objects/relabel.ts';
import {
  governedBy,
  headlessService,
  isHeadless,
  isLabel,
  ownService,
  servicesFor,
  usesOfHost,
  workloadsBehind,
  writtenNamespace,
} from '../objects/services.ts';
import { replicasOf } from '../objects/sets.ts';
import {
  type Fix,
  problemAt,
  relatedAt,
  relatedObject,
  type Rule,
  type RuleContext,
  type Severity,
} from '../rule.ts';

export const serviceNameMissing: Rule = {
  code: 'service-name-missing',
  severity: 'hint',
  basis: 'runtime',
  kinds: ['StatefulSet'],
  *check(context) {
    const { set, document, text } = context;
    const spec = set?.spec;
    const written = spec?.byKey.get('serviceName')?.value;
    if (!set || !spec || textIn(written) !== '') return;
    const message = l10n.t("No serviceName: pods have no DNS names. This field can't be added later.");
    yield problemAt(written ?? spec, message, {
      path: pathOf(spec, 'serviceName'),
      fixes: () => {
        const name = ownService(context)?.object.name ?? set.name;
        if (written || name === undefined || !isLabel(name)) return [];
        const add = insertKey(text, spec, 'serviceName', name, { after: 'replicas' });
        if (context.scope.named('Service', set.namespace, name).length > 0) {
          return [{ title: l10n.t('Use Service "{0}"', name), edits: add }];
        }
        const create = insertDocumentBefore(text, document, headlessService(set, name));
        const title = l10n.t('Create headless Service "{0}"', name);
        return [{ title, edits: [...create, ...add] }];
      },
    });
  },
};

export const serviceNotHeadless: Rule = {
  code: 'service-not-headless',
  severity: 'info',
  basis: 'runtime',
  kinds: ['Service'],
  *check(context) {
    const { object, text } = context;
    const spec = mapAt(object.node, 'spec');
    if (!spec || isHeadless(object) || !mapAt(spec, 'selector')) return;
    const [governed] = governedBy(context);
    if (!governed?.set.serviceName) return;
    const node =
      scalarAt(spec, 'clusterIP') ??
      scalarAt(spec, 'type') ??
      scalarAt(object.node, 'metadata', 'name') ??
      spec;
    const { set } = governed;
    const name = set.name ?? '';
    // A single pod has no peers, and its clients use the Service's own name.
    if ((replicasOf(set) ?? 1) < 2) return;
    const isExposed = (stringAt(spec, 'type') ?? 'ClusterIP') !== 'ClusterIP';
    const message = l10n.t('Not headless: pods of StatefulSet "{0}" might not find each other.', name);
    yield problemAt(node, message, {
      severity: severityForPeers(context, set, isExposed),
      related: [
        relatedAt(governed.file, governed.set.serviceName, l10n.t('This StatefulSet uses the Service.')),
      ],
      fixes: () => {
        // Clients outside the cluster would lose their access.
        if (isExposed) return [];
        const edits = inSteps(text, object, [
          (text, root) =>
            putIn(text, root, ['spec', 'clusterIP'], 'None', { after: spec.entries[0]?.key ?? '' }),
          removing(['spec'], 'clusterIPs'),
        ]);
        return [{ title: l10n.t('Make it headless'), edits }];
      },
    });
  },
};

function severityForPeers({ scope, object }: RuleContext, set: SetView, isExposed: boolean): Severity {
  const uses = usesOfHost(scope, object.name ?? '');
  if (uses.some((use) => use.object === set.object || (use.host && 'set' in use.host))) return 'warning';
  return isExposed ? 'hint' : 'info';
}

export const serviceSelectorMismatch: Rule = {
  code: 'service-selector-mismatch',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['Service'],
  *check(context) {
    const { object } = context;
    const spec = mapAt(object.node, 'spec');
    if (!spec || stringAt(spec, 'type') === 'ExternalName') return;
    const selector = mapAt(spec, 'selector');
    const isEmpty = labelsIn(selector).size === 0;
    const wanted = withoutAddedLabels(labelsIn(selector));
    const governed = comparable(governedBy(context));
    const missed = governed.byLabels.find(({ labels }) => isEmpty || !hasAll(labels, wanted));
    if (!missed) return;
    const { labels, set } = missed;
    const wrong = [...wanted].find(([key, value]) => labels.get(key) !== value)?.[0];
    const node = (wrong === undefined ? undefined : at(selector, wrong)) ?? selector ?? spec;
    const name = set.name ?? '';
    const message =
      wrong === undefined
        ? l10n.t('No selector: pods of StatefulSet "{0}" have no DNS names.', name)
        : l10n.t(
            'Pods of StatefulSet "{0}" aren\'t selected: they don\'t have {1}.',
            name,
            `${wrong}=${wanted.get(wrong) ?? ''}`,
          );
    // Without a selector, something else may manage the endpoints, as Patroni does for its primary.
    const mayBeManaged = isEmpty && !isHeadless(object);
    yield problemAt(node, message, {
      path: pathOf(spec, 'selector'),
      ...(mayBeManaged ? { severity: 'info' } : {}),
      related: [relatedAt(missed.file, set.templateLabels ?? set.object.node, l10n.t('Labels of the pods'))],
      fixes: () => (governed.count > 1 || mayBeManaged ? [] : labelFixes(context, set.object)),
    });
  },
};

interface Comparable {
  readonly count: number;
  /** One StatefulSet for each distinct set of labels. */
  readonly byLabels: readonly (LocatedSet & { readonly labels: ReadonlyMap<string, string> })[];
}

const compared = new WeakMap<readonly LocatedSet[], Comparable>();

/** Skips the StatefulSets that don't select their own pods, because their labels may be wrong. */
function comparable(governed: readonly LocatedSet[]): Comparable {
  return memo(compared, governed, () => {
    const byLabels = new Map<string, Comparable['byLabels'][number]>();
    let count = 0;
    for (const located of governed) {
      const { partial, templateLabels, selector } = located.set;
      const labels = labelsIn(templateLabels);
      if (partial || !templateLabels || (selector && !selects(selector, labels))) continue;
      count++;
      const key = JSON.stringify([...labels]);
      if (!byLabels.has(key)) byLabels.set(key, { ...located, labels });
    }
    return { count, byLabels: [...byLabels.values()] };
  });
}

export const serviceSelectsNothing: Rule = {
  code: 'service-selects-nothing',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['Service'],
  *check(context) {
    const { object } = context;
    const selector = mapAt(object.node, 'spec', 'selector');
    if (!selector || stringAt(object.node, 'spec', 'type') === 'ExternalName') return;
    const wanted = withoutAddedLabels(labelsIn(selector));
    if (wanted.size === 0 || governedBy(context).length > 0) return;
    if (selectsPods(context, wanted)) return;
    const meant = meantBy(context, wanted);
    const wrong = meant && [...wanted].find(([key, value]) => meant.workload.labels.get(key) !== value);
    if (!meant || !wrong) return;
    const node = scalarAt(selector, wrong[0]) ?? selector;
    const message = l10n.t(
      'No pods with label {0}. Did you mean {1}?',
      wrong.join('='),
      `${wrong[0]}=${meant.workload.labels.get(wrong[0]) ?? ''}`,
    );
    yield problemAt(node, message, {
      related: [
        relatedAt(meant.file, meant.workload.labelsNode ?? meant.object.node, l10n.t('Labels of the pods')),
      ],
      fixes: () => labelFixes(context, meant.object),
    });
  },
};

function selectsPods({ scope, object }: RuleContext, wanted: ReadonlyMap<string, string>): boolean {
  return scope.within(scope.labelled(wanted), object.namespace, writtenNamespace).length > 0;
}

/** Finds a workload whose labels differ from the selector only by typos. */
function meantBy(context: RuleContext, wanted: ReadonlyMap<string, string>): LocatedWorkload | undefined {
  for (const located of ['StatefulSet', 'DaemonSet', 'Deployment', 'Pod'].flatMap((kind) =>
    neighbors(context, kind),
  )) {
    const workload = workloadOf(located.object);
    if (!workload || !mayShareNamespace(located.object.namespace, context.object.namespace)) continue;
    const isMeant = [...wanted].every(([key, value]) => {
      const label = workload.labels.get(key) ?? '';
      if (!mayMean(context, located, value, label)) return label === value;
      // `web-admin` is another application than `web` if it has its own Service.
      return Math.abs(value.length - label.length) < 3 || servicesFor(context.scope, workload).length === 0;
    });
    if (isMeant) return { ...located, workload };
  }
  return undefined;
}

function labelFixes({ object, text }: RuleContext, target: KubeObject): readonly Fix[] {
  const spec = mapAt(object.node, 'spec');
  const workload = workloadOf(target);
  const own = mapAt(workload?.selector, 'matchLabels') ?? workload?.labelsNode;
  if (!spec || !workload || !own?.entries.length) return [];
  const { kind, name = '' } = target;
  const title = l10n.t('Select the pods of {0} "{1}"', kind, name);
  const edits = matching(text, spec, 'selector', workload.labels, own);
  return withCaution('replacesEndpoints', fixIfPossible(title, edits));
}

export const targetPortUnknown: Rule = {
  code: 'target-port-unknown',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['Service'],
  *check(context) {
    const { object } = context;
    const targets = mapsAt(object.node, 'spec', 'ports').flatMap(
      ({ map }) => filledAt(map, 'targetPort') ?? [],
    );
    if (targets.length === 0) return;
    const pods = selectedBy(context);
    if (!pods[0]) return;
    const { kind, name = '' } = pods[0].object;
    const containers = pods.flatMap(({ workload }) => containersOf(workload.podSpec));
    const names = new Set(containers.flatMap(({ ports }) => ports.flatMap((port) => port.name ?? [])));
    for (const target of targets) {
      if (names.has(target.text)) continue;
      const message = l10n.t('No port named "{0}" in {1} "{2}".', target.text, kind, name);
      yield problemAt(target, message, {
        related: pods.slice(0, 3).map((pod) => relatedObject(pod, l10n.t('The Service selects these pods.'))),
        fixes: () => portFixes(target, names),
      });
    }
  },
};

function selectedBy({ object, scope }: RuleContext): readonly LocatedWorkload[] {
  const selected = workloadsBehind(scope, object, object.namespace).filter(
    ({ workload }) =>
      stringAt(workload.podSpec, 'containers', 0, 'image') !== undefined &&
      !at(workload.object.node, 'metadata', 'annotations', 'helm.sh/hook'),
  );
  const together = selected.filter((pods) => scope.isTogether(pods));
  return together.length > 0 ? together : scope.closest(selected);
}

function portFixes(target: ScalarNode, names: ReadonlySet<string>): Fix[] {
  const meant = nearest(target.text, names);
  return [...names]
    .sort((a, b) => Number(b === meant) - Number(a === meant))
    .map((name) => changeTo(target, name));
}
