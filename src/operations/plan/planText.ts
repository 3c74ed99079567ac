import * as l10n from '@vscode/l10n';
import { visible } from '../../base/visible.ts';
import type { Permission } from '../../kube/api/types.ts';
import { changeText, objectLabel, objectsText } from '../model/changeText.ts';
import type { Effect, Risk } from '../model/consequences.ts';
import type { ObjectRef } from '../model/refs.ts';
import type { Plan } from './protocol.ts';

/** Kinds that controllers derive from other objects. */
const DERIVED = ['ControllerRevision', 'EndpointSlice', 'Endpoints', 'Lease', 'CiliumEndpoint', 'ReplicaSet'];

/** The maximum number of kinds or objects that a dialog lists for one action. */
const MAX_LINES = 6;

export function isDerived({ kind, cause }: Effect): boolean {
  return cause !== undefined && DERIVED.includes(kind);
}

export function emptiedNamespaces(effects: readonly Effect[]): ReadonlySet<string> {
  return new Set(
    effects.flatMap(({ kind, action, name }) => (kind === 'Namespace' && action === 'delete' ? name : [])),
  );
}

export function losesData({ risks }: Pick<Plan, 'risks'>): boolean {
  return risks.some(({ code }) => code === 'data-loss');
}

export function refusalOf({ risks }: Pick<Plan, 'risks'>): Risk | undefined {
  return risks.find(({ level }) => level === 'refusal');
}

/** Returns the paragraphs of a dialog: data first, then availability, then the effects and the other risks. */
export function summaryOf(plan: Plan): readonly (readonly string[])[] {
  const risks = (level: Risk['level']): readonly string[] =>
    plan.risks.filter((risk) => risk.level === level).map(({ message }) => message);
  const availability = risks('availability');
  const saysCount = plan.risks.some(({ code }) => code === 'no-ready-pod' || code === 'majority');
  return [
    risks('data'),
    shortened([...availability, ...(saysCount ? [] : availabilityLines(plan))]),
    effectLines(plan),
    shortened(risks('other')),
  ].filter((lines) => lines.length > 0);
}

function shortened(lines: readonly string[]): readonly string[] {
  if (lines.length <= MAX_LINES + 1) return lines;
  return [...lines.slice(0, MAX_LINES), l10n.t('Show Plan lists {0} more.', lines.length - MAX_LINES)];
}

function availabilityLines({ availability }: Plan): readonly string[] {
  return availability
    .filter(({ now, fewest }) => fewest < now)
    .map(({ set, now, fewest }) =>
      l10n.t('Ready pods of {0}: {1} now, at least {2} at all times.', set.name, now, fewest),
    );
}

function effectLines({ effects, kept, steps }: Plan): readonly string[] {
  const named = new Set(steps.map(({ object }) => object.uid));
  const emptied = emptiedNamespaces(effects);
  // The risks have already named the lost claims and their volumes.
  const isLost = ({ kind, cause, losesData }: Effect): boolean =>
    cause === 'reclaim' || (losesData && kind === 'PersistentVolumeClaim');
  const shown = effects.filter(
    (one) => !isDerived(one) && !isLost(one) && (named.has(one.uid) || !emptied.has(one.namespace ?? '')),
  );
  const isChange = ({ action, kind }: Effect): boolean =>
    action === 'update' || (action === 'recreate' && kind !== 'Pod');
  const of = (action: Effect['action']): string =>
    kindsText(
      shown.filter((one) => one.action === action),
      emptied,
    );
  const lines = [
    of('delete') && l10n.t('Will be deleted: {0}', of('delete')),
    of('recreate') && l10n.t('Will be re-created: {0}', of('recreate')),
    of('create') && l10n.t('Will be created: {0}', of('create')),
    kept.length > 0 && l10n.t('Will be kept: {0}', kindsText(kept, emptied)),
  ];
  const changed = Map.groupBy(
    shown.filter(isChange),
    ({ kind, changes = [] }) =>
      `${kind}\n${changeText(changes.filter(({ path }) => !path.endsWith('/restartedAt')))}`,
  );
  const changes = [...changed].flatMap(([key, all]) => {
    const text = key.slice(key.indexOf('\n') + 1);
    return text ? `${kindsText(all, emptied)}: ${text}` : [];
  });
  return [
    ...shortened(changes),
    ...lines.filter((line) => typeof line === 'string' && line !== ''),
  ] as string[];
}

/** For example `StatefulSet db · Pod db-0, db-1`. */
function kindsText(
  objects: readonly (ObjectRef & Pick<Effect, 'node'>)[],
  emptied: ReadonlySet<string>,
): string {
  const isMixed = new Set(objects.flatMap(({ namespace }) => namespace ?? [])).size > 1;
  const parts = [...Map.groupBy(objects, ({ kind, node }) => (node === undefined ? kind : ''))].map(
    ([kind, all]) => {
      if (kind === '') {
        const nodes = objectsText(
          all.map((pod) => ({ ...pod, namespace: undefined, name: pod.node ?? '' })),
          3,
        );
        return all.length === 1
          ? l10n.t('the pod on {0}', nodes)
          : l10n.t('{0} pods on {1}', all.length, nodes);
      }
      const names = objectsText(all, undefined, isMixed);
      return kind === 'Namespace' && emptied.has(all[0]?.name ?? '')
        ? l10n.t('Namespace {0} with all contents', names)
        : `${kind} ${names}`;
    },
  );
  // Namespaces must never be hidden.
  const sorted = parts.toSorted(
    (a, b) => Number(b.startsWith('Namespace')) - Number(a.startsWith('Namespace')),
  );
  const hidden = sorted.length - MAX_LINES * 2;
  return [
    ...sorted.slice(0, MAX_LINES * 2),
    ...(hidden > 1 ? [l10n.t('{0} more kinds', hidden)] : sorted.slice(MAX_LINES * 2)),
  ].join(' · ');
}

/** Returns the complete plan as plain text. */
export function planText(
  plan: Plan,
  more: readonly (readonly [title: string, lines: readonly string[]])[] = [],
): string {
  const sections = [
    [l10n.t('Refused'), plan.risks.flatMap(({ level, message }) => (level === 'refusal' ? message : []))],
    [l10n.t('Risks'), plan.risks.flatMap(({ level, message }) => (level === 'refusal' ? [] : message))],
    [l10n.t('Availability'), availabilityLines(plan)],
    [
      l10n.t('Effects'),
      plan.effects.toSorted((a, b) => Number(b.losesData) - Number(a.losesData)).flatMap(effectText),
    ],
    [l10n.t('Kept'), plan.kept.map(objectLabel)],
    [l10n.t('Steps'), plan.steps.map((step, i) => `${i + 1}. ${step.text}`)],
    [l10n.t('Permissions'), [...new Set(plan.permissions.map(permissionText))]],
    ...more,
  ] as const;
  return sections
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => `${[title, ...lines.map((line) => `  ${visible(line)}`)].join('\n')}\n`)
    .join('\n');
}

function effectText(effect: Effect): readonly string[] {
  const { action, losesData, isDelayed, revision, node, changes = [] } = effect;
  const verbs = {
    create: l10n.t('Create'),
    update: l10n.t('Update'),
    recreate: l10n.t('Re-create'),
    delete: l10n.t('Delete'),
  };
  const notes = [
    losesData && l10n.t('loses data'),
    node !== undefined && l10n.t('on {0}', node),
    revision !== undefined &&
      (revision === 'new' ? l10n.t('new revision') : l10n.t('revision {0}', revision)),
    isDelayed && l10n.t('delayed'),
  ].filter(Boolean);
  return [
    `${verbs[action]} ${objectLabel(effect)}${notes.length > 0 ? ` (${notes.join(', ')})` : ''}`,
    ...changes
      .filter(({ path }) => effect.kind !== 'Pod' || !path.endsWith('/restartedAt'))
      .map((change) => `    ${changeText([change])}`),
  ];
}

export function permissionText({ verb, resource, subresource, namespace }: Permission): string {
  const what = subresource === undefined ? resource : `${resource}/${subresource}`;
  return namespace === undefined
    ? `${verb} ${what}`
    : l10n.t('{0} {1} in namespace {2}', verb, what, namespace);
}
