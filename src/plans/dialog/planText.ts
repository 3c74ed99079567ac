import * as l10n from '@vscode/l10n';
import { visible } from '../../base/visible.ts';
import type { Permission } from '../../kube/api/types.ts';
import { changeText, objectLabel, objectsText } from '../model/changeText.ts';
import type { Effect, Risk } from '../model/consequences.ts';
import type { FieldChange } from '../model/diff.ts';
import type { ObjectRef } from '../model/refs.ts';
import type { Plan } from '../../operations/protocol.ts';

/** Kinds that controllers derive from other objects. */
const DERIVED = ['ControllerRevision', 'EndpointSlice', 'Endpoints', 'Lease', 'CiliumEndpoint', 'ReplicaSet'];

/** The maximum number of kinds that a summary lists for one action. */
const MAX_KINDS = 12;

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

/** Returns a plan in paragraphs, for a language model: data first, then availability, then the effects and the other risks. */
export function summaryOf(plan: Plan): readonly (readonly string[])[] {
  const risks = (level: Risk['level']): readonly string[] =>
    plan.risks.filter((risk) => risk.level === level).map(({ message }) => message);
  const { changed, deleted, added, kept } = effectLines(plan);
  return [
    risks('data'),
    [...risks('availability'), ...readinessLines(plan)],
    [...changed, ...deleted, ...added, ...kept],
    risks('other'),
  ].filter((lines) => lines.length > 0);
}

/** Says how many pods stay ready, unless a risk does. */
export function readinessLines(plan: Plan): readonly string[] {
  const saysCount = plan.risks.some(({ code }) => code === 'no-ready-pod' || code === 'majority');
  return saysCount ? [] : availabilityLines(plan);
}

function availabilityLines({ availability }: Plan): readonly string[] {
  return availability
    .filter(({ now, fewest }) => fewest < now)
    .map(({ set, now, fewest }) =>
      l10n.t('Ready pods of {0}: {1} now, at least {2} at all times.', set.name, now, fewest),
    );
}

interface SummaryOptions {
  /** The maximum number of names or ranges for each kind. */
  readonly maxNames?: number;
  /** The changed fields that need no mention. */
  readonly knownPaths?: readonly string[];
}

/** Summarizes the effects, with one line for each action and each distinct change. `added` has the re-created and the new objects. */
export function effectLines(
  { effects, kept, steps }: Plan,
  { maxNames, knownPaths = [] }: SummaryOptions = {},
): Readonly<Record<'changed' | 'deleted' | 'added' | 'kept', readonly string[]>> {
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
  const isMixed = new Set([...shown, ...kept].flatMap(({ namespace }) => namespace ?? [])).size > 1;
  const textOf = (objects: readonly ObjectRef[]): string => kindsText(objects, emptied, isMixed, maxNames);
  const lineOf = (action: Effect['action'], format: (objects: string) => string): readonly string[] => {
    const objects = shown.filter((one) => one.action === action);
    return objects.length > 0 ? [format(textOf(objects))] : [];
  };
  const isNews = ({ path }: FieldChange): boolean =>
    !path.endsWith('/restartedAt') && !knownPaths.includes(path);
  const byChange = Map.groupBy(
    shown.filter(isChange),
    ({ kind, changes = [] }) => `${kind}\n${changeText(changes.filter(isNews))}`,
  );
  return {
    changed: [...byChange].flatMap(([key, all]) => {
      const text = key.slice(key.indexOf('\n') + 1);
      return text ? `${textOf(all)}: ${text}` : [];
    }),
    deleted: lineOf('delete', (objects) => l10n.t('Will be deleted: {0}', objects)),
    added: [
      ...lineOf('recreate', (objects) => l10n.t('Will be re-created: {0}', objects)),
      ...lineOf('create', (objects) => l10n.t('Will be created: {0}', objects)),
    ],
    kept: kept.length > 0 ? [l10n.t('Will be kept: {0}', textOf(kept))] : [],
  };
}

/** For example `StatefulSet db · Pod db-0, db-1`. */
function kindsText(
  objects: readonly (ObjectRef & Pick<Effect, 'node'>)[],
  emptied: ReadonlySet<string>,
  isMixed: boolean,
  maxNames: number | undefined,
): string {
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
      const names = objectsText(all, maxNames, isMixed);
      return kind === 'Namespace' && emptied.has(all[0]?.name ?? '')
        ? l10n.t('Namespace {0} with all contents', names)
        : `${kind} ${names}`;
    },
  );
  // Namespaces must never be hidden.
  const sorted = parts.toSorted(
    (a, b) => Number(b.startsWith('Namespace')) - Number(a.startsWith('Namespace')),
  );
  const hidden = sorted.length - MAX_KINDS;
  return [
    ...sorted.slice(0, MAX_KINDS),
    ...(hidden > 1 ? [l10n.t('{0} more kinds', hidden)] : sorted.slice(MAX_KINDS)),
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
