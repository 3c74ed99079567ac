import * as l10n from '@vscode/l10n';
import { visible } from '../../base/visible.ts';
import type { Permission } from '../../kube/api/types.ts';
import { changeText, objectLabel } from '../model/changeText.ts';
import type { DescribedEffect, Plan } from '../plan.ts';
import { newSetLines } from './metDataText.ts';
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

export function deletesData(plan: Pick<Plan, 'risks'>): boolean {
  return hasRisk(plan, 'data-loss');
}

/** Returns whether data will or may be lost, or become unreadable. Scripts and agents get this verdict. */
export function mayLoseData({ risks }: Pick<Plan, 'risks'>): boolean {
  return risks.some(({ losesData }) => losesData);
}

export function findRefusal({ risks }: Pick<Plan, 'risks'>): DescribedRisk | undefined {
  return risks.find(({ level }) => level === 'refusal');
}

/** Says how many pods stay ready, for each set that has fewer for a while. */
export function availabilityLines({ availability }: Plan): readonly string[] {
  return availability
    .filter(({ now, fewest }) => fewest > 0 && fewest < now)
    .map(({ set, fewest }) =>
      fewest === 1
        ? l10n.t('At least 1 pod of {0} stays ready.', set.name)
        : l10n.t('At least {0} pods of {1} stay ready.', fewest, set.name),
    );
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
    [l10n.t('Data'), newSetLines(plan.newSets ?? [])],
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
