import * as l10n from '@vscode/l10n';
import { visible } from '../../base/visible.ts';
import type { Permission } from '../../kube/api/types.ts';
import { changeText, objectLabel, objectsText, type FieldChange, namesText } from '../model/changeText.ts';
import type { ObjectRef } from '../model/refs.ts';
import { nameKey } from '../model/item.ts';
import type { DescribedEffect, Plan } from '../plan.ts';
import type { DescribedRisk } from './riskTypes.ts';

/** Kinds that controllers derive from other objects. */
const DERIVED = ['ControllerRevision', 'EndpointSlice', 'Endpoints', 'Lease', 'CiliumEndpoint', 'ReplicaSet'];

export function isDerived({ kind, cause }: DescribedEffect): boolean {
  return cause !== undefined && DERIVED.includes(kind);
}

export function emptiedNamespaces(effects: readonly DescribedEffect[]): ReadonlySet<string> {
  const deleted = effects.filter(({ kind, action }) => kind === 'Namespace' && action === 'delete');
  return new Set(deleted.map(({ name }) => name));
}

export function hasRisk({ risks }: Pick<Plan, 'risks'>, ...codes: readonly DescribedRisk['code'][]): boolean {
  return risks.some(({ code }) => codes.includes(code));
}

export function losesData(plan: Pick<Plan, 'risks'>): boolean {
  return hasRisk(plan, 'data-loss');
}

/** Returns whether a plan certainly loses data in an emptyDir, or in a container outside all volumes. */
export function losesLocalData({ risks }: Pick<Plan, 'risks'>): boolean {
  return risks.some(
    (risk) => risk.code === 'empty-dir' || (risk.code === 'container-files' && risk.isCertain),
  );
}

export function findRefusal({ risks }: Pick<Plan, 'risks'>): DescribedRisk | undefined {
  return risks.find(({ level }) => level === 'refusal');
}

/** Returns a plan in paragraphs, for a language model. The most serious risks come first. */
export function summarizePlan(plan: Plan): readonly (readonly string[])[] {
  const risks = (level: DescribedRisk['level']): readonly string[] =>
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
  return hasRisk(plan, 'no-ready-pod', 'majority', 'half-ready') ? [] : availabilityLines(plan);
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
  /** The number of characters after which a list only counts the other objects. */
  readonly maxLength?: number;
  /** The changed fields that need no mention. */
  readonly knownPaths?: readonly string[];
}

/** Returns one line for each action and each distinct change. `added` includes re-created objects. */
export function effectLines(
  { effects, kept, steps, risks }: Plan,
  { maxNames, maxLength = 2_000, knownPaths = [] }: SummaryOptions = {},
): Readonly<Record<'changed' | 'deleted' | 'added' | 'kept', readonly string[]>> {
  const named = new Set(steps.map(({ object }) => object.uid));
  const emptied = emptiedNamespaces(effects);
  // The risks have already named the lost claims and their volumes.
  const isLost = ({ kind, cause, losesData }: DescribedEffect): boolean =>
    cause === 'reclaim' || (losesData && kind === 'PersistentVolumeClaim');
  const shown = effects
    .filter((effect) => !isDerived(effect) && !isLost(effect))
    .filter(({ uid, namespace = '' }) => named.has(uid) || !emptied.has(namespace));
  const isChange = ({ action, kind }: DescribedEffect): boolean =>
    action === 'update' || (action === 'recreate' && kind !== 'Pod');
  const isMixed = new Set([...shown, ...kept].flatMap(({ namespace }) => namespace ?? [])).size > 1;
  const textOf = (objects: readonly ObjectRef[]): string =>
    kindsText(objects, emptied, isMixed, { maxNames, maxLength });
  // Admission may reject what controllers create, so the summary doesn't promise it unless that was checked.
  const isAdmitted = !risks.some((risk) => 'includesAdmission' in risk && risk.includesAdmission);
  const written = new Set(steps.map(({ object }) => nameKey(object)));
  const isCertain = (effect: DescribedEffect): boolean =>
    isAdmitted || effect.action !== 'create' || written.has(nameKey(effect));
  // These pods may never be re-created, and their risk names them.
  const queued = new Set(
    risks.flatMap((risk) => (risk.code === 'ordered-return' ? risk.objects.map(({ uid }) => uid) : [])),
  );
  const listed = shown.filter((effect) => !isChange(effect) && isCertain(effect) && !queued.has(effect.uid));
  const lineOf = (action: DescribedEffect['action'], format: (objects: string) => string): string[] => {
    const objects = listed.filter((effect) => effect.action === action);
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
      ...lineOf('recreate', (objects) =>
        isAdmitted
          ? l10n.t('Will be re-created: {0}', objects)
          : l10n.t('Will be deleted for re-creation: {0}', objects),
      ),
      ...lineOf('create', (objects) => l10n.t('Will be created: {0}', objects)),
    ],
    kept: kept.length > 0 ? [l10n.t('Will be kept: {0}', textOf(kept))] : [],
  };
}

/** For example `StatefulSet db · Pod db-0, db-1`. */
function kindsText(
  objects: readonly (ObjectRef & Pick<DescribedEffect, 'node'>)[],
  emptied: ReadonlySet<string>,
  isMixed: boolean,
  { maxNames, maxLength = Infinity }: SummaryOptions,
): string {
  const textOf = (kind: string, all: typeof objects): string => {
    if (kind === '') {
      const nodes = all.map(({ node = '' }) => node);
      const where = namesText(nodes, 3);
      return all.length === 1
        ? l10n.t('the pod on {0}', where)
        : l10n.t('{0} pods on {1}', all.length, where);
    }
    // A name with `*` can stand for several new objects.
    const distinct = new Map(all.map((object) => [nameKey(object), object]));
    const names = objectsText([...distinct.values()], maxNames, isMixed);
    return kind === 'Namespace' && emptied.has(all[0]?.name ?? '')
      ? l10n.t('Namespace {0} with all contents', names)
      : `${kind} ${names}`;
  };
  // Namespaces must never be hidden.
  const groups = [...Map.groupBy(objects, ({ kind, node }) => (node === undefined ? kind : ''))].sort(
    ([a], [b]) => Number(b === 'Namespace') - Number(a === 'Namespace'),
  );
  const parts = groups.map(([kind, all]) => textOf(kind, all));
  while (parts.length > 1 && parts.join(' · ').length > maxLength) parts.pop();
  const hidden = groups.slice(parts.length).flatMap(([, all]) => all).length;
  if (hidden > 0) parts.push(hidden === 1 ? l10n.t('1 more object') : l10n.t('{0} more objects', hidden));
  return parts.join(' · ');
}

/** Returns the complete plan as plain text. */
export function planText(
  plan: Plan,
  more: readonly (readonly [title: string, lines: readonly string[]])[] = [],
): string {
  const effects = plan.effects.toSorted((a, b) => Number(b.losesData) - Number(a.losesData));
  const sections = [
    [l10n.t('Refused'), plan.risks.filter(({ level }) => level === 'refusal').map(({ message }) => message)],
    [l10n.t('Risks'), plan.risks.filter(({ level }) => level !== 'refusal').map(({ message }) => message)],
    [l10n.t('Availability'), availabilityLines(plan)],
    [l10n.t('Effects'), effects.flatMap(effectText)],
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

function effectText(effect: DescribedEffect): readonly string[] {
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
