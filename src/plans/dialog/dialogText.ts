import * as l10n from '@vscode/l10n';
import { sentence } from '../../base/text.ts';
import { visible } from '../../base/visible.ts';
import { namesText, objectsText, qualifiedName, shortChangeText } from '../model/changeText.ts';
import type { Named } from '../model/refs.ts';
import type { Plan } from '../plan.ts';
import { evictionText, remainingRisks, verdictText } from './drainText.ts';
import { clauseSentences, effectClauses, isAmong, type Known, podsReturn } from './effectsText.ts';
import { extraLines } from './extrasText.ts';
import { newSetsText } from './metDataText.ts';
import { availabilityLines, hasRisk } from './planText.ts';
import { sentences } from './riskType.ts';
import type { DescribedRisk } from './riskTypes.ts';

// A native dialog doesn't scroll, so these limits apply to every plan. Lengths are in characters.
const MAX_LINES = 4;
/** Sentences about effects are split at this length. Only risks can have longer ones. */
const SHORT_LINE_LENGTH = 140;
const MAX_LINE_LENGTH = 350;
/** The room for the text before a list, and the count after it. */
const LIST_MARGIN = 35;
/** The room for saying that the volumes of a new StatefulSet are empty. */
const DATA_MARGIN = 30;
const MAX_QUESTION_LENGTH = 240;
const MAX_HEADLINE_LENGTH = 140;
const MAX_PLACE_NAME_LENGTH = 50;
const MAX_NAMES = 3;
const MAX_SELECTED_NAMES = 10;

/** Returns whether Enter must not confirm a plan: it goes beyond kubectl, or has a grave consequence. */
export function isDangerous(plan: Plan): boolean {
  return plan.extras.length > 0 || findHeadline(plan) !== undefined;
}

/** Returns the worst consequence of a plan, or undefined if it has no grave one. */
export function findHeadline(plan: Plan): string | undefined {
  const [worst] = plan.risks.filter(isDanger).sort((a, b) => a.rank - b.rank);
  if (worst) return worst.headline ?? l10n.t('Data is at risk.');
  // A drain has a risk for each pod that it loses, and also evicts finished ones.
  return plan.drain ? undefined : endedPodsText(plan);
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

function isDanger({ headline, level, losesData }: DescribedRisk): boolean {
  return headline !== undefined || level === 'data' || losesData;
}

/** Returns the namespace of a plan's steps, or undefined if there are none or several. */
export function commonNamespace({ steps, drain }: Plan): string | undefined {
  if (drain) return undefined;
  const namespaces = steps.flatMap(({ type, object }) =>
    type === 'delete' && object.kind === 'Namespace' ? object.name : (object.namespace ?? []),
  );
  const [namespace, ...others] = new Set(namespaces);
  return others.length === 0 ? namespace : undefined;
}

/** Returns where a plan makes its changes, such as `prod (namespace shop)`. */
export function describePlace(plan: Plan, label: string): string {
  const cluster = shortened(label, MAX_PLACE_NAME_LENGTH);
  const namespace = commonNamespace(plan);
  // The question or the text names a namespace that is created or deleted.
  const isNamed = plan.effects.some(({ kind, name }) => kind === 'Namespace' && name === namespace);
  if (namespace === undefined || isNamed) return cluster;
  return l10n.t('{0} (namespace {1})', cluster, shortened(namespace, MAX_PLACE_NAME_LENGTH));
}

/** Returns the question, and the worst consequence if the plan is dangerous. */
export function dialogTitle(question: string, plan: Plan): string {
  const start = shortened(question, MAX_QUESTION_LENGTH);
  const headline = findHeadline(plan);
  return headline === undefined ? start : `${sentence(start)} ${shortened(headline, MAX_HEADLINE_LENGTH)}`;
}

interface TextOptions {
  /** Why the dialog appears again, the gravest reason first. */
  readonly news?: readonly string[] | undefined;
  /** The last line. */
  readonly note?: string | undefined;
  readonly known?: Known | undefined;
}

/**
 * Returns at most four lines: the extras, the serious risks, the effects, then the other risks. What stays as
 * it is only fills free lines. If anything else is left out or shortened, the last line says so.
 */
export function dialogText(plan: Plan, { news = [], note, known }: TextOptions = {}): readonly string[] {
  const preface = newsText(news);
  const [first, ...extras] = extraLines(plan.extras, podsReturn(plan));
  const { drain } = plan;
  const risks = drain ? remainingRisks(plan) : plan.risks;
  const verdict = (drain && verdictText(plan, drain)) ?? '';
  // The first line goes on with what the title says.
  const at = risks.some(({ headline }) => headline !== undefined && headline === findHeadline(plan)) ? 1 : 0;
  const ofRisks = seriousLines(plan, risks, known, news[0]).toSpliced(at, 0, verdict);
  const warnings = [sentences(preface, first), ...extras, ...ofRisks].filter(Boolean);
  const others = risks
    .filter((risk) => risk.level === 'other' && !isDanger(risk))
    .sort((a, b) => a.rank - b.rank);
  const remarks = [...others.map((risk) => riskText(risk, plan, known)), note ?? ''].filter(Boolean);

  const { needed, allEffects } = effectLines(plan, known);
  // The first line of the effects has what is deleted, and the second one what is re-created.
  const roomForSerious = MAX_LINES - Math.min(1, needed.length);
  const serious = joinedToFit(warnings, roomForSerious);
  const shownSerious = serious.slice(0, roomForSerious);
  const shownRemarks = remarks.slice(0, Math.max(0, MAX_LINES - Math.min(2, needed.length) - serious.length));
  const room = MAX_LINES - shownSerious.length - shownRemarks.length;

  const position = needed.length === 1 && !preface && startsWithChange(plan) ? 1 : 0;
  const shownEffects = withData(allEffects, dataText(plan), room);
  const lines = [...shownEffects.toSpliced(position, 0, ...shownSerious), ...shownRemarks];
  const shown = lines.map((line) => shortened(line, MAX_LINE_LENGTH));
  const hiddenRisks = serious.length + remarks.length - shownSerious.length - shownRemarks.length;
  const isComplete = needed.length <= room && lines.every(({ length }) => length <= MAX_LINE_LENGTH);
  if (hiddenRisks === 0 && isComplete) return shown;
  return [...shown.slice(0, -1), `${sentence(shown.at(-1) ?? '')} ${moreText(hiddenRisks)}`];
}

/** Says which data the pods meet, if that is no reason for a warning. */
function dataText({ newSets = [], risks }: Plan): string {
  const notes = risks.filter(({ level }) => level === 'note').map(({ message }) => message);
  return sentences(newSetsText(newSets), ...notes);
}

/** Puts the text about the data after the first line. It shares that line if it is short, or has no other. */
function withData(lines: readonly string[], data: string, room: number): readonly string[] {
  const [first, ...rest] = lines.slice(0, room);
  const joined = sentences(first, data);
  const hasOwnLine = joined.length > SHORT_LINE_LENGTH && lines.length < room;
  return [...(hasOwnLine ? [first ?? '', data] : [joined]), ...rest].filter(Boolean);
}

/** Returns the lines about the effects: those that are needed, and all that may fill the room. */
function effectLines(
  plan: Plan,
  known: Known | undefined,
): Record<'needed' | 'allEffects', readonly string[]> {
  if (plan.drain) {
    const lines = [evictionText(plan, plan.drain)];
    return { needed: lines, allEffects: lines };
  }
  const limits = { maxNames: MAX_NAMES, maxLength: SHORT_LINE_LENGTH - LIST_MARGIN, hasShortFields: true };
  const { effects, kept } = effectClauses(plan, known, limits);
  const clauses = mentionsKept(plan) ? [...effects, ...kept] : effects;
  const length = SHORT_LINE_LENGTH - (plan.newSets?.length ? DATA_MARGIN : 0);
  return {
    needed: clauseSentences(effects, length),
    allEffects: [...clauseSentences(clauses, length), ...readinessLines(plan)],
  };
}

/** Adds a line with the names of several selected objects, unless the text has them. */
export function withSelection(
  lines: readonly string[],
  selection: readonly (Named & { readonly kind?: string })[],
): readonly string[] {
  const isMixed = selection.some(({ namespace }) => namespace !== selection[0]?.namespace);
  const hasTwins = new Set(selection.map(qualifiedName)).size < selection.length;
  const names = selection.map((object) => {
    const name = isMixed ? qualifiedName(object) : object.name;
    return hasTwins && object.kind !== undefined ? `${object.kind} ${name}` : name;
  });
  const text = lines.join(' ');
  const words = new Set(text.split(/[,.]? |\.$/));
  const areNamed = names.every((name) => words.has(name)) || text.includes(namesText(names, Infinity, 3));
  if (names.length < 2 || areNamed) return lines;
  const lineWith = (most: number): string => visible(l10n.t('Selected: {0}.', namesText(names, most)));
  let most = MAX_SELECTED_NAMES;
  while (most > 1 && lineWith(most).length > MAX_LINE_LENGTH) most--;
  return [...lines, lineWith(most)];
}

function newsText([gravest, ...others]: readonly string[]): string | undefined {
  if (gravest === undefined) return undefined;
  return others.length === 0 ? l10n.t('New: {0}', gravest) : l10n.t('New: {0} More has changed.', gravest);
}

/** The button already says that a set is re-created. Unless a warning comes first, its reason does. */
function startsWithChange(plan: Plan): boolean {
  return plan.extras.some(({ type }) => type === 'recreateSets') && seriousRisks(plan.risks).length === 0;
}

/** Returns a line for each serious risk. The updates that the user has asked for share one. */
function seriousLines(
  plan: Plan,
  risks: readonly DescribedRisk[],
  known: Known = {},
  shownMessage?: string,
): readonly string[] {
  const lines: string[] = [];
  const updates: string[] = [];
  for (const risk of seriousRisks(risks)) {
    if (risk.message === shownMessage) continue;
    if (risk.code === 'revision' && !risk.condition && known.continuesRollout && podsReturn(plan))
      updates.push(l10n.t('{0} ({1})', objectsText(risk.objects), shortChangeText(risk.changes)));
    else lines.push(riskText(risk, plan, known));
  }
  return updates.length > 0
    ? [...lines, l10n.t('The rollout goes on, and re-creates {0}.', updates.join(', '))]
    : lines;
}

/** Returns whether users may fear for what stays. Nobody expects a rollout to delete claims. */
function mentionsKept({ effects, steps, extras, risks }: Plan): boolean {
  // A kept claim is no comfort if the data isn't on it.
  if (risks.some(({ code }) => code === 'container-files')) return false;
  const deletesPod = steps.some(({ type }) => type === 'deletePod') && extras.length === 0;
  return deletesPod || effects.some(({ action }) => action === 'delete');
}

/** Joins the shortest neighbors until there are only `count` lines, or all would get too long. */
function joinedToFit(lines: readonly string[], count: number): readonly string[] {
  const pairs = lines.slice(1, count + 1).map((line, at) => `${sentence(lines[at] ?? '')} ${line}`);
  const [shortest] = pairs.toSorted((a, b) => a.length - b.length);
  if (lines.length <= count || !shortest || shortest.length > MAX_LINE_LENGTH) return lines;
  return joinedToFit(lines.toSpliced(pairs.indexOf(shortest), 2, shortest), count);
}

function moreText(hiddenRisks: number): string {
  if (hiddenRisks === 0) return l10n.t('Show Plan has more.');
  return hiddenRisks === 1
    ? l10n.t('Show Plan has 1 more warning.')
    : l10n.t('Show Plan has {0} more warnings.', hiddenRisks);
}

/** Returns what a risk adds to the title, which can be nothing. */
function riskText(risk: DescribedRisk, plan: Plan, known: Known = {}): string {
  if (risk.code === 'debug-access' && known.isDebuggerInternal) return '';
  if (risk.code === 'waits-for-pod' && areNamedAsBlockers(risk.pods, plan)) return '';
  const { headline = '', message, brief } = risk;
  const isInTitle = headline === findHeadline(plan) && headline.length <= MAX_HEADLINE_LENGTH;
  if (!isInTitle) return brief === undefined ? message : sentences(headline, brief);
  const rest = message.startsWith(headline) ? message.slice(headline.length).trimStart() : message;
  return restOfKnownRisk(risk, plan, known) ?? brief ?? rest;
}

function areNamedAsBlockers(pods: readonly string[], { risks }: Plan): boolean {
  const blockers = risks.flatMap((risk) => (risk.code === 'more-blockers' ? risk.objects : []));
  return pods.every((pod) => blockers.some(({ name }) => name === pod));
}

/** Returns what is left to say about claims if the question or an extra has said most of it. */
function restOfKnownRisk(risk: DescribedRisk, { extras }: Plan, { deleted = [] }: Known): string | undefined {
  if (risk.code === 'volume-released' && extras.some(({ type }) => type === 'retainVolumes')) return '';
  if (risk.code !== 'data-loss' || risk.type !== 'claims' || risk.isReclaimPolicyUnknown) return undefined;
  if (!risk.objects.every((lost) => isAmong(deleted, lost))) return undefined;
  return deleted.length === 1
    ? l10n.t("Its volume isn't retained.")
    : l10n.t("Their volumes aren't retained.");
}

/** Says how many pods stay ready while others are re-created, unless a risk does. */
function readinessLines(plan: Plan): readonly string[] {
  const recreates = plan.effects.some(({ kind, action }) => kind === 'Pod' && action === 'recreate');
  return recreates && !hasRisk(plan, 'no-ready-pod', 'majority', 'half-ready') ? availabilityLines(plan) : [];
}

/** Returns a plan in paragraphs, for a language model. It has all risks, the most serious first. */
export function summarizePlan(plan: Plan): readonly (readonly string[])[] {
  const risks = (level: DescribedRisk['level']): readonly string[] =>
    plan.risks.filter((risk) => risk.level === level).map(({ message }) => message);
  const { effects, kept } = effectClauses(plan);
  return [
    risks('data'),
    [...risks('availability'), ...readinessLines(plan)],
    [...extraLines(plan.extras, podsReturn(plan)), ...clauseSentences([...effects, ...kept], 0)],
    [...risks('other'), dataText(plan)].filter(Boolean),
  ].filter((lines) => lines.length > 0);
}

/** Returns whether a plan deletes nothing for good, and its dialog has no warning. */
export function isRoutine({ risks, effects }: Plan): boolean {
  const isCalm = risks.every(({ level }) => level === 'note' || level === 'detail');
  return isCalm && effects.every(({ action }) => action !== 'delete');
}

/** Returns the risks to data and availability, the dangerous ones first. */
function seriousRisks(risks: readonly DescribedRisk[]): readonly DescribedRisk[] {
  const others = risks.filter((risk) => risk.level === 'availability' && !isDanger(risk));
  const isVerdict = ({ code }: DescribedRisk): number => Number(code === 'drain-blocked');
  return [...risks.filter(isDanger).sort((a, b) => isVerdict(b) - isVerdict(a)), ...others];
}

/** Returns as much of a list as fits in a dialog, and counts the rest. */
export function fittingLines(lines: readonly string[]): readonly string[] {
  const shown = lines.slice(0, lines.length > MAX_LINES ? MAX_LINES - 1 : MAX_LINES);
  const hiddenCount = lines.length - shown.length;
  const result = shown.map((line) => shortened(line, MAX_LINE_LENGTH));
  return hiddenCount > 0 ? [...result, l10n.t('and {0} more', hiddenCount)] : result;
}

/** Cuts words from the middle, because texts end with a count, a remedy or the cluster. */
function shortened(text: string, length: number): string {
  const line = visible(text);
  if (line.length <= length) return line;
  const half = Math.floor((length - 1) / 2);
  const [start, end] = [line.slice(0, half), line.slice(-half)];
  return `${start.slice(0, start.lastIndexOf(' ') + 1) || start}…${end.slice(Math.max(0, end.indexOf(' ')))}`;
}
