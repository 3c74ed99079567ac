import * as l10n from '@vscode/l10n';
import { sentence } from '../../base/text.ts';
import { visible } from '../../base/visible.ts';
import { questionWith } from './extrasText.ts';
import { effectLines, readinessLines } from './planText.ts';
import type { Plan } from '../plan.ts';
import type { DescribedRisk } from './riskTypes.ts';

// A native dialog doesn't scroll, so these limits apply to every plan. Lengths are in characters.
const ROUTINE_LINES = 3;
const MAX_LINES = 8;
/** The lines that risks leave for the effects. */
const MIN_EFFECT_LINES = 2;
const MAX_QUESTION_LENGTH = 240;
const MAX_LINE_LENGTH = 400;
/** The room for the text before a list, and the count after it. */
const LIST_MARGIN = 55;
const MAX_TEXT_LENGTH = 1400;
const MAX_HEADLINE_LENGTH = 140;
const MAX_PLACE_NAME_LENGTH = 50;
const MAX_NAMES = 3;

/** Returns the worst consequence of a dangerous plan, or undefined for any other plan. */
export function findHeadline(plan: Plan): string | undefined {
  const [worst] = plan.risks.filter(isDangerous).sort((a, b) => a.rank - b.rank);
  if (worst) return worst.headline ?? l10n.t('Data is at risk.');
  return endedPodsText(plan);
}

/** Describes pods that are deleted for good on request. That isn't a risk, but Enter must not confirm it. */
function endedPodsText({ effects, risks }: Plan): string | undefined {
  const pods = effects.filter(({ kind }) => kind === 'Pod');
  const created = new Set(
    pods.filter(({ action }) => action === 'create').map(({ namespace, name }) => `${namespace}/${name}`),
  );
  const [first, ...others] = pods
    .filter(({ action, namespace, name }) => action === 'delete' && !created.has(`${namespace}/${name}`))
    .filter(({ cause }) => cause !== 'controller' && cause !== 'terminating');
  if (!first) return undefined;
  if (risks.some(({ code }) => code === 'managed'))
    return l10n.t("The pods won't come back until they are deployed again.");
  const isNamed = first.cause === undefined && others.length === 0;
  return isNamed ? l10n.t("{0} won't come back.", first.name) : l10n.t("The pods won't come back.");
}

function isDangerous({ headline, level }: DescribedRisk): boolean {
  return headline !== undefined || level === 'data';
}

/** Returns the namespace of a plan's steps, or undefined if there are none or several. */
export function commonNamespace({ steps }: Plan): string | undefined {
  const [namespace, ...others] = new Set(steps.flatMap(({ object }) => object.namespace ?? []));
  return others.length === 0 ? namespace : undefined;
}

/** Returns where a plan makes its changes, such as `prod (namespace shop)`. */
export function describePlace(plan: Plan, label: string): string {
  const cluster = shortened(label, MAX_PLACE_NAME_LENGTH);
  const namespace = commonNamespace(plan);
  if (namespace === undefined) return cluster;
  return l10n.t('{0} (namespace {1})', cluster, shortened(namespace, MAX_PLACE_NAME_LENGTH));
}

/** Returns the question with its extras, and the worst consequence if the plan is dangerous. */
export function dialogTitle(question: string, plan: Plan): string {
  const start = questionWith(plan.extras, shortened(question, MAX_QUESTION_LENGTH));
  const headline = findHeadline(plan);
  return headline === undefined ? start : `${sentence(start)} ${shortened(headline, MAX_HEADLINE_LENGTH)}`;
}

/**
 * Returns the paragraphs of a dialog: the serious risks, the effects, then the other risks and `note`.
 * Without a serious risk, and with at most one other, there are at most three lines. What stays as it is only
 * fills free lines. If anything else is left out or shortened, the last line says so.
 */
export function dialogText(
  plan: Plan,
  { note, knownPaths }: { note?: string; knownPaths?: readonly string[] } = {},
): readonly (readonly string[])[] {
  const serious = seriousRisks(plan)
    .map(({ message }) => withoutHeadline(message, plan))
    .filter(Boolean);
  const others = plan.risks.filter((risk) => risk.level === 'other' && !isDangerous(risk));
  const remarks = [...others.map(({ message }) => message), ...(note === undefined ? [] : [note])];

  const shownSerious = serious.slice(0, MAX_LINES - MIN_EFFECT_LINES);
  const shownRemarks = remarks.slice(0, MAX_LINES - MIN_EFFECT_LINES - shownSerious.length);
  const lineCount = serious.length > 0 ? MAX_LINES : ROUTINE_LINES;
  const freeLines = lineCount - shownSerious.length - shownRemarks.length;
  const maxLength = lineLength(lineCount - freeLines + Math.max(freeLines, MIN_EFFECT_LINES)) - LIST_MARGIN;
  const { deleted, changed, added, kept } = effectLines(plan, { maxNames: MAX_NAMES, maxLength, knownPaths });
  // The first change usually explains why pods are re-created.
  const effects = [...deleted, ...changed.slice(0, 1), ...added, ...changed.slice(1)];
  const room = Math.max(freeLines, Math.min(MIN_EFFECT_LINES, effects.length));
  const shownEffects = [...effects, ...kept, ...readinessLines(plan)].slice(0, room);

  const isComplete =
    shownSerious.length === serious.length &&
    shownRemarks.length === remarks.length &&
    effects.length <= room;
  return fitted([shownSerious, shownEffects, shownRemarks], isComplete);
}

/** Removes the start of a message if the title has it in full. */
function withoutHeadline(message: string, plan: Plan): string {
  const headline = findHeadline(plan) ?? '';
  const isInTitle = headline.length <= MAX_HEADLINE_LENGTH && message.startsWith(headline);
  return isInTitle ? message.slice(headline.length).trimStart() : message;
}

/** Returns whether a plan deletes nothing for good, and its dialog names no risk. */
export function isRoutine({ risks, effects }: Plan): boolean {
  return risks.every(({ level }) => level === 'detail') && effects.every(({ action }) => action !== 'delete');
}

/** Returns the risks to data and availability, the dangerous ones first. */
function seriousRisks({ risks }: Plan): readonly DescribedRisk[] {
  const others = risks.filter((risk) => risk.level === 'availability' && !isDangerous(risk));
  return [...risks.filter(isDangerous), ...others];
}

function fitted(
  paragraphs: readonly (readonly string[])[],
  isComplete: boolean,
): readonly (readonly string[])[] {
  const lines = paragraphs.flat();
  const length = lineLength(lines.length);
  const result = paragraphs
    .filter((paragraph) => paragraph.length > 0)
    .map((paragraph) => paragraph.map((line) => shortened(line, length)));
  if (isComplete && lines.every((line) => line.length <= length)) return result;
  const last = result.at(-1) ?? [];
  last.push(l10n.t('{0} Show Plan has more.', sentence(last.pop() ?? '')));
  return result;
}

/** Returns as much of a list as fits in a dialog, and counts the rest. */
export function fittingLines(lines: readonly string[]): readonly string[] {
  const shown = lines.slice(0, lines.length > MAX_LINES ? MAX_LINES - 1 : MAX_LINES);
  const hiddenCount = lines.length - shown.length;
  const result = shown.map((line) => shortened(line, lineLength(shown.length)));
  return hiddenCount > 0 ? [...result, l10n.t('and {0} more', hiddenCount)] : result;
}

function lineLength(lineCount: number): number {
  return Math.min(MAX_LINE_LENGTH, Math.floor(MAX_TEXT_LENGTH / lineCount));
}

/** Cuts words from the middle, because texts end with a count, a remedy or the cluster. */
function shortened(text: string, length: number): string {
  const line = visible(text);
  if (line.length <= length) return line;
  const half = Math.floor((length - 1) / 2);
  const [start, end] = [line.slice(0, half), line.slice(-half)];
  return `${start.slice(0, start.lastIndexOf(' ') + 1) || start}…${end.slice(Math.max(0, end.indexOf(' ')))}`;
}
