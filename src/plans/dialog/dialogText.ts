// A dialog has the worst outcome in its title, a line for each further kind, and the way out at its end.
import * as l10n from '@vscode/l10n';
import { shortened } from '../../base/shortened.ts';
import { namesText } from '../model/changeText.ts';
import type { Plan } from '../plan.ts';
import { commonNamespace, podsReturn } from '../planFacts.ts';
import { effectLines, type Known } from './effectsText.ts';
import { extrasText } from './extrasText.ts';
import { compareKinds, labeled, type OutcomeKind, traitsOf } from './outcomeKinds.ts';
import { findOutcomes, isAlarming, isGrave, type Outcome } from './outcomes.ts';
import { sentences } from './riskType.ts';

// A native dialog doesn't scroll. Lengths are in characters.
const MAX_QUESTION_LENGTH = 240;
const MAX_HEADLINE_LENGTH = 160;
const MAX_PLACE_NAME_LENGTH = 50;
const MAX_TITLE_NAMES = 3;
const MAX_NAMES = 8;
/** With more outcomes than this, a list has only their names. */
const MAX_ASIDES = 3;

/** Returns where a plan makes its changes, such as `prod/shop`. */
export function describePlace(plan: Plan, label: string): string {
  const cluster = shortened(label, MAX_PLACE_NAME_LENGTH);
  const namespace = commonNamespace(plan);
  // The question or the text names a namespace that is created or deleted.
  const isNamed = plan.effects.some(({ kind, name }) => kind === 'Namespace' && name === namespace);
  if (namespace === undefined || isNamed) return cluster;
  return `${cluster}/${shortened(namespace, MAX_PLACE_NAME_LENGTH)}`;
}

/** Returns the worst consequence of a plan, or undefined if it has no grave one. */
export function findHeadline(plan: Plan): string | undefined {
  return titleOf(findOutcomes(plan))?.text;
}

export function dialogTitle(question: string, plan: Plan): string {
  const headline = shortened(findHeadline(plan) ?? '', MAX_HEADLINE_LENGTH);
  return sentences(headline, shortened(question, MAX_QUESTION_LENGTH));
}

/** Returns whether a dialog gets the warning icon. */
export function alarms(plan: Plan): boolean {
  return findOutcomes(plan).some(isAlarming);
}

interface Title {
  readonly text: string;
  /** The outcomes that it names. */
  readonly outcomes: readonly [Outcome, ...Outcome[]];
}

/** Outcomes of the same kind and rank share the title if it can name them all. */
function titleOf(all: readonly Outcome[]): Title | undefined {
  const worst = all.find(isGrave);
  if (!worst) return undefined;
  const { title, sentences: hasSentences } = traitsOf(worst.isBrief ? 'brieflyDown' : worst.kind);
  const isPeer = (one: Outcome): boolean =>
    one !== worst && one.kind === worst.kind && one.rank === worst.rank;
  const peers = title && !hasSentences ? all.filter(isPeer) : [];
  const outcomes = [worst, ...peers] as const;
  const names = namesOf(outcomes);
  const general =
    title?.(namesText(names, MAX_TITLE_NAMES), names.length === 1) ?? l10n.t('Data is at risk.');
  return { text: peers.length > 0 ? general : (worst.headline ?? general), outcomes };
}

function namesOf(outcomes: readonly Outcome[]): readonly string[] {
  return [...new Set(outcomes.flatMap(({ names }) => names))];
}

interface TextOptions {
  /** Why the dialog appears again, the gravest reason first. */
  readonly news?: readonly string[] | undefined;
  /** A remark of the command. */
  readonly note?: string | undefined;
  readonly known?: Known | undefined;
}

/** Returns the lines below the title. */
export function dialogText(plan: Plan, { news = [], note, known = {} }: TextOptions = {}): readonly string[] {
  const all = findOutcomes(plan).filter((outcome) => !isKnown(plan, outcome, known));
  const title = titleOf(all);
  const advised = all.find(({ wayOut }) => wayOut);
  const groups = [...Map.groupBy(all, ({ kind }) => kind)].map(([kind, outcomes]) => ({
    kind,
    ...(traitsOf(kind).sentences === undefined
      ? listLines(kind, outcomes, title, advised)
      : sentenceLines(kind, outcomes, title, advised)),
  }));
  // Nothing milder takes the room of what is left out.
  const full = groups.find(({ kind, hidden }) => hidden > 0 && compareKinds(kind, 'warning') <= 0);
  const isShown = (kind: OutcomeKind): boolean => !full || !['note', 'managed'].includes(kind);
  const linesOf = (from: OutcomeKind, to: OutcomeKind): readonly string[] =>
    groups
      .filter(({ kind }) => compareKinds(kind, from) >= 0 && compareKinds(kind, to) <= 0 && isShown(kind))
      .flatMap(({ lines }) => lines);
  const hiddenCount = groups.reduce(
    (sum, { kind, lines, hidden }) => sum + hidden + (isShown(kind) ? 0 : lines.length),
    0,
  );
  const lines = [
    newsText(news),
    ...linesOf('dataLost', title ? 'warning' : 'waitsForRoom'),
    extrasText(plan.extras, podsReturn(plan)),
    ...(title ? [] : linesOf('warning', 'warning')),
    ...effectLines(plan, all, known),
    ...linesOf('unchecked', 'note'),
    note,
    hiddenCount > 0 && l10n.t('Show Plan has {0} more.', hiddenCount),
    ...linesOf('managed', 'wayOut'),
    advised?.wayOut,
  ];
  return lines.flatMap((line) => (line ? shortened(line) : []));
}

/** Returns whether the question, an extra or the effects already say it. */
function isKnown(plan: Plan, { kind, risk }: Outcome, known: Known): boolean {
  if (kind === 'detail') return true;
  if (risk?.code === 'debug-access') return known.isDebuggerInternal === true;
  if (risk?.code === 'revision') return known.continuesRollout === true && !risk.condition;
  if (risk?.code !== 'waits-for-pod') return false;
  const blockers = plan.risks.flatMap((other) => (other.code === 'more-blockers' ? other.objects : []));
  return risk.pods.every((pod) => blockers.some(({ name }) => name === pod));
}

interface Lines {
  readonly lines: readonly string[];
  /** The number of outcomes that only Show Plan has. */
  readonly hidden: number;
}

/** Lists the names in one line. If the title has them all, it gives the reasons instead. */
function listLines(kind: OutcomeKind, outcomes: readonly Outcome[], title?: Title, advised?: Outcome): Lines {
  const names = namesOf(outcomes);
  const inTitle = title?.outcomes[0].kind === kind ? title.outcomes : [];
  const reasons = inTitle.map(({ reason, message }) => reason ?? message);
  const isInTitle = inTitle.length > 0 && namesOf(inTitle).length === names.length;
  if (isInTitle && names.length <= MAX_TITLE_NAMES) return { lines: reasons, hidden: 0 };
  const items = names.map((name) => {
    const aside = names.length <= MAX_ASIDES && outcomes.find((one) => one.names.includes(name))?.aside;
    return aside ? `${name} (${aside})` : name;
  });
  const line = labeled(kind, namesText(items, MAX_NAMES) || (outcomes[0]?.message ?? ''));
  const wayOut = advised?.kind !== kind && outcomes.find((one) => one.wayOut)?.wayOut;
  return { lines: [wayOut ? `${line}. ${wayOut}` : line], hidden: 0 };
}

/** Gives each outcome a line, and names the workloads of those that don't fit. */
function sentenceLines(
  kind: OutcomeKind,
  outcomes: readonly Outcome[],
  title?: Title,
  advised?: Outcome,
): Lines {
  const { sentences: most = 0, alarms: isAboutData } = traitsOf(kind);
  // Each danger keeps its own advice. Of other risks, one stands for those with its code and other names.
  const byCode = Map.groupBy(outcomes, (one) =>
    isAboutData || one.headline ? one : (one.risk?.code ?? one),
  );
  const parts = [...byCode.values()].map((same) =>
    namesOf(same).length < same.length ? same.map((one) => [one]) : [same],
  );
  const groups = [...parts.flatMap((part) => part.slice(0, 1)), ...parts.flatMap((part) => part.slice(1))];
  const lines = groups.slice(0, most).flatMap(([one, ...others]) => {
    if (!one) return [];
    const isInTitle = one === title?.outcomes[0];
    const text = sentences(
      !isInTitle && (kind !== 'dataLost' || !one.reason) && one.headline,
      one.reason ?? one.message,
      one !== advised && one.wayOut,
      others.length > 0 && l10n.t('Likewise: {0}.', namesText(namesOf(others), MAX_TITLE_NAMES)),
    );
    return text && (isInTitle ? text : labeled(kind, text));
  });
  const hidden = groups.slice(most).flat();
  const names = isAboutData ? namesText(namesOf(hidden), MAX_NAMES) : '';
  return { lines: names ? [...lines, labeled(kind, names)] : lines, hidden: hidden.length };
}

function newsText([gravest, ...others]: readonly string[]): string | undefined {
  if (gravest === undefined) return undefined;
  return others.length === 0 ? l10n.t('New: {0}', gravest) : l10n.t('New: {0} More has changed.', gravest);
}
