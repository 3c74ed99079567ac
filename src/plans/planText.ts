// The complete plan: a total, a block for each workload with the worst first, and then how it is done.
// media/plan.tmLanguage.json colors the lines by their first symbol.
import * as l10n from '@vscode/l10n';
import { memo } from '../base/memo.ts';
import { visible } from '../base/visible.ts';
import { isRestartMark, readyText } from './dialog/effectsText.ts';
import { extrasText } from './dialog/extrasText.ts';
import { newSetLines } from './dialog/metDataText.ts';
import { compareKinds, labeled, type OutcomeKind } from './dialog/outcomeKinds.ts';
import { findOutcomes, type Outcome } from './dialog/outcomes.ts';
import { changeText, type FieldChange, objectLabel, permissionText } from './model/changeText.ts';
import type { ObjectRef } from './model/refs.ts';
import { type Workload, workloadKey, workloadsOf } from './model/workloads.ts';
import type { DescribedEffect, Plan } from './plan.ts';
import { podsReturn } from './planFacts.ts';

type Section = readonly [title: string, lines: readonly string[]];

const ACTION_SYMBOLS = { delete: '-', recreate: '-/+', update: '~', create: '+' };
const KIND_SYMBOLS: Partial<Record<OutcomeKind, string>> = { unchecked: '? ', wayOut: '> ' };

/** Returns the complete plan as text, or nothing if it is empty. */
export function planText(plan: Plan, more: readonly Section[] = []): string {
  const refusals = plan.risks.filter(({ level }) => level === 'refusal');
  const extras = extrasText(plan.extras, podsReturn(plan));
  const sections: readonly Section[] = [
    [l10n.t('Refused'), refusals.map(({ message }) => `! ${message}`)],
    ...workloadSections(plan, findOutcomes(plan)),
    [l10n.t('Steps'), [...(extras ? [extras] : []), ...plan.steps.map(({ text }, i) => `${i + 1}. ${text}`)]],
    [l10n.t('Permissions'), [...new Set(plan.permissions.map(permissionText))]],
    ...more,
  ];
  const blocks = sections
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => [`# ${title}`, ...lines.map((line) => `  ${line}`)].map(visible).join('\n'));
  return [...totalText(plan), ...blocks].map((block) => `${block}\n`).join('\n');
}

/** Returns the lines for a language model, which may get only the first ones. So all outcomes lead. */
export function summarizePlan(plan: Plan): readonly string[] {
  const effects = workloadSections(plan, []).flatMap(([, lines]) => lines.map((line) => line.trim()));
  return [
    ...findOutcomes(plan).map(outcomeText),
    extrasText(plan.extras, podsReturn(plan)),
    ...effects,
  ].filter(Boolean);
}

function totalText({ effects }: Plan): readonly string[] {
  const { create, update, recreate, delete: deleted } = Object.groupBy(effects, ({ action }) => action);
  const parts = [
    create && l10n.t('{0} to create', create.length),
    update && l10n.t('{0} to change', update.length),
    recreate && l10n.t('{0} to re-create', recreate.length),
    deleted && l10n.t('{0} to delete', deleted.length),
  ].filter(Boolean);
  return parts.length > 0 ? [l10n.t('Plan: {0}.', parts.join(', '))] : [];
}

/** What belongs to no workload, or to several, has one block. The order follows the worst outcome of each. */
function workloadSections(plan: Plan, all: readonly Outcome[]): readonly Section[] {
  const blocks = new Map<string, { readonly title: string; readonly lines: string[] }>();
  const add = ([workload, other]: readonly Workload[], ...lines: readonly string[]): void => {
    const own = other ? undefined : workload;
    const title = own ? objectLabel(own) : l10n.t('Other');
    memo(blocks, own ? workloadKey(own) : '', () => ({ title, lines: [] })).lines.push(...lines);
  };
  const of = (object: ObjectRef): readonly Workload[] => workloadsOf(plan, [object]);
  const [only, ...others] = workloadsOf(plan, plan.effects);
  const placeOf = ({ workloads }: Outcome): readonly Workload[] =>
    workloads.length === 0 && only && others.length === 0 ? [only] : workloads;
  const outcomes = Object.groupBy(all, ({ kind }) =>
    compareKinds(kind, 'warning') <= 0 ? 'serious' : 'calm',
  );
  for (const outcome of outcomes.serious ?? []) add(placeOf(outcome), `! ${outcomeText(outcome)}`);
  const hasSeriousOther = blocks.has('');

  // A pod's changes are those of its template, so each is listed once for a workload.
  const listed = new Set<string>();
  const effects = plan.effects.toSorted((a, b) => effectRank(a) - effectRank(b));
  for (const effect of effects) {
    const isNew = (change: FieldChange): boolean => {
      const key = JSON.stringify([of(effect).map(workloadKey), change]);
      const isRepeated = effect.kind === 'Pod' && (listed.has(key) || isRestartMark(change));
      listed.add(key);
      return !isRepeated;
    };
    const changes = (effect.changes ?? []).filter(isNew).map((change) => `    ~ ${changeText([change])}`);
    add(of(effect), effectText(effect, of(effect).length > 0), ...changes);
  }
  for (const object of plan.kept)
    add(of(object), l10n.t('= {0} (kept)', labelOf(object, of(object).length > 0)));
  for (const { set, now, fewest } of plan.drain?.sets ?? plan.availability)
    if (fewest > 0 && fewest < now) add([set], l10n.t('Ready pods now: {0}. {1}', now, readyText(fewest)));
  const newSets = newSetLines(plan.newSets ?? []);
  if (newSets.length > 0) add([], ...newSets);
  for (const outcome of outcomes.calm ?? [])
    add(placeOf(outcome), `${KIND_SYMBOLS[outcome.kind] ?? ''}${outcomeText(outcome)}`);
  const isLast = (key: string): number => Number(key === '' && !hasSeriousOther);
  return [...blocks].sort(([a], [b]) => isLast(a) - isLast(b)).map(([, { title, lines }]) => [title, lines]);
}

/** The message of `data-loss` has its own first words. */
function outcomeText({ kind, message, risk }: Outcome): string {
  return risk?.code === 'data-loss' ? message : labeled(kind, message);
}

/** Lost data comes first, and a set before its pods. */
function effectRank({ losesData, kind }: DescribedEffect): number {
  return losesData ? -1 : Number(kind === 'Pod');
}

/** The heading of a workload's block has the namespace. */
function labelOf(object: ObjectRef, isInWorkload: boolean): string {
  return isInWorkload ? `${object.kind} ${object.name}` : objectLabel(object);
}

function effectText(effect: DescribedEffect, isInWorkload: boolean): string {
  const { action, losesData, isDelayed, revision, node, obstacle } = effect;
  const verbs = {
    create: l10n.t('create'),
    update: l10n.t('change'),
    recreate: l10n.t('re-create'),
    delete: l10n.t('delete'),
  };
  const notes = [
    verbs[action],
    losesData && l10n.t('loses data'),
    node !== undefined && l10n.t('on {0}', node),
    revision !== undefined &&
      (revision === 'new' ? l10n.t('new revision') : l10n.t('revision {0}', revision)),
    isDelayed && l10n.t('delayed'),
    obstacle && l10n.t('waits: {0}', obstacle.summary),
  ].filter(Boolean);
  return `${ACTION_SYMBOLS[action]} ${labelOf(effect, isInWorkload)} (${notes.join(', ')})`;
}
