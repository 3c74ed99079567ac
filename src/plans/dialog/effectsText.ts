// Says in one line each what a plan deletes, changes, restarts and creates.
import * as l10n from '@vscode/l10n';
import { listText } from '../../base/listText.ts';
import {
  type FieldChange,
  namesText,
  objectsText,
  qualifiedName,
  rankOf,
  shortChangeText,
} from '../model/changeText.ts';
import { nameKey } from '../model/item.ts';
import { kindsText } from '../model/kindsText.ts';
import { isAmong, type ObjectRef, stepObjects } from '../model/refs.ts';
import { workloadKey, workloadsOf } from '../model/workloads.ts';
import type { DescribedEffect, Drain, Plan } from '../plan.ts';
import { hasRisk, isAdmitted, isDerived, isReturnChecked } from '../planFacts.ts';
import type { Extra } from './extrasText.ts';
import { newSetsText } from './metDataText.ts';
import { compareKinds } from './outcomeKinds.ts';
import type { Outcome } from './outcomes.ts';
import { sentences } from './riskType.ts';

type Named = Pick<ObjectRef, 'kind' | 'name'>;

/** What the reader already knows, such as from the question of a dialog. */
export interface Known {
  readonly paths?: readonly string[];
  /** The object whose change is the question. */
  readonly changed?: Named | undefined;
  /** The objects whose deletion is the question. */
  readonly deleted?: readonly Named[];
  /** The objects that the user has selected, if the question only counts them. */
  readonly selected?: readonly (Pick<ObjectRef, 'namespace' | 'name'> & { readonly kind?: string })[];
  /** True if the question is to let a rollout go on, so that its updates are no side effect. */
  readonly continuesRollout?: boolean;
  /** True if only Kube Sets uses the new debug container. *Show Plan* still says what it can access. */
  readonly isDebuggerInternal?: boolean;
}

const CLAIM = 'PersistentVolumeClaim';
const MAX_NAMES = 3;
const MAX_SELECTED_NAMES = 10;
const MAX_CHANGED_OBJECTS = 3;
/** In characters. A longer list only counts objects. */
const MAX_LIST_LENGTH = 105;

/** The kinds of the objects whose effects an extra already states. */
const EXTRA_KINDS: Partial<Record<Extra['type'], string>> = {
  deleteClaims: CLAIM,
  retainVolumes: 'PersistentVolume',
};

/** Leaves out what the outcomes and extras state. Lines can be empty. */
export function effectLines(plan: Plan, outcomes: readonly Outcome[], known: Known = {}): readonly string[] {
  if (plan.drain) return [evictionText(plan, plan.drain, outcomes)];
  const { deleted: asked = [], selected = [] } = known;
  const shown = shownEffects(plan);
  const namespaces = new Set([...plan.effects, ...plan.kept].flatMap(({ namespace }) => namespace ?? []));
  const limits = { maxNames: MAX_NAMES, maxLength: MAX_LIST_LENGTH, emptied: emptiedNamespaces(plan) };
  const textOf = (objects: readonly ObjectRef[], countsClaims = false): string =>
    kindsText(objects, { ...limits, isMixed: namespaces.size > 1, countsClaims });
  const withAction = (wanted: DescribedEffect['action'], condition?: 'change'): readonly DescribedEffect[] =>
    shown.filter((effect) => effect.action === wanted && effect.condition === condition && !isChange(effect));

  const isSelected = ({ kind, namespace, name }: ObjectRef): boolean =>
    selected.length > 1 &&
    selected.some((one) => one.name === name && one.namespace === namespace && (one.kind ?? kind) === kind);
  const deleted = textOf(withAction('delete').filter((one) => !isAmong(asked, one) && !isSelected(one)));
  const restarted = withAction('recreate');
  const restartedText = restarted.some(isSelected) ? l10n.t('{0} pods', restarted.length) : textOf(restarted);
  const [created, kept] = [textOf(withAction('create'), true), textOf(keptObjects(plan), true)];
  const [deletedLater, restartedLater, createdLater] = (['delete', 'recreate', 'create'] as const).map(
    (action) => textOf(withAction(action, 'change'), action === 'create'),
  );
  // A restore replaces the data of these claims.
  const reused = !hasRisk(plan, 'stopped-meanwhile') && objectsText(plan.reusedClaims ?? [], MAX_NAMES);
  return [
    selectionText(selected),
    deletionText(deleted, asked),
    changesText(plan, shown.filter(isChange), known, textOf),
    restartText(plan, restarted, restartedText, outcomes),
    kept && l10n.t('Keeps {0}.', kept),
    sentences(
      created && l10n.t('Creates {0}.', created),
      reused && l10n.t('The earlier data in {0} is used again.', reused),
    ),
    sentences(...generationClauses(plan).map((clause) => l10n.t('Kube Sets {0}.', clause))),
    newSetsText(plan.newSets ?? []),
    sentences(
      deletedLater && l10n.t('May later delete {0}.', deletedLater),
      restartedLater && l10n.t('May later re-create {0}.', restartedLater),
      createdLater && l10n.t('May later create {0}.', createdLater),
    ),
  ];
}

function isChange({ action, kind }: DescribedEffect): boolean {
  return action === 'update' || (action === 'recreate' && kind !== 'Pod');
}

/** A restart changes only this annotation, which is no news. */
export function isRestartMark({ path }: FieldChange): boolean {
  return path.endsWith('/restartedAt');
}

function selectionText(selected: NonNullable<Known['selected']>): string {
  if (selected.length < 2) return '';
  const isMixed = selected.some(({ namespace }) => namespace !== selected[0]?.namespace);
  const hasTwins = new Set(selected.map(qualifiedName)).size < selected.length;
  const names = selected.map((object) => {
    const name = isMixed ? qualifiedName(object) : object.name;
    return hasTwins && object.kind !== undefined ? `${object.kind} ${name}` : name;
  });
  return l10n.t('Selected: {0}.', namesText(names, MAX_SELECTED_NAMES));
}

/** If the question names a namespace, its other contents aren't listed. */
function deletionText(objects: string, asked: readonly Named[]): string {
  if (!asked.some(({ kind }) => kind === 'Namespace')) return objects && l10n.t('Deletes {0}.', objects);
  return objects
    ? l10n.t('Deletes everything in the namespace, including {0}.', objects)
    : l10n.t('Deletes everything in the namespace.');
}

/** Returns what stays, if users may fear for it. Nobody expects a rollout to delete claims. */
function keptObjects(plan: Plan): readonly ObjectRef[] {
  const { effects, steps, extras, kept } = plan;
  // A kept claim is no comfort if the data isn't on it.
  if (hasRisk(plan, 'container-files')) return [];
  const deletesPod = steps.some(({ type }) => type === 'deletePod') && extras.length === 0;
  return deletesPod || effects.some(({ action }) => action === 'delete') ? kept : [];
}

/** Objects with the same changes are named together. */
function changesText(
  { risks }: Plan,
  effects: readonly DescribedEffect[],
  { paths = [], changed, continuesRollout }: Known,
  textOf: (objects: readonly ObjectRef[]) => string,
): string {
  const updates = risks.flatMap((risk) =>
    risk.code === 'revision' && continuesRollout && !risk.condition
      ? risk.objects.map((pod) => ({ ...pod, changes: risk.changes }))
      : [],
  );
  const all = [...effects, ...updates].flatMap(({ changes: own = [], ...object }) => {
    const changes = own.filter((change) => !isRestartMark(change) && !paths.includes(change.path));
    return changes.length > 0 ? { object, changes } : [];
  });
  const importance = ({ changes }: (typeof all)[number]): number => Math.min(...changes.map(rankOf));
  const sorted = all.toSorted((a, b) => importance(a) - importance(b));
  const groups = [...Map.groupBy(sorted, ({ changes }) => JSON.stringify(changes)).values()];
  const parts = groups.slice(0, MAX_CHANGED_OBJECTS).map((group) => {
    const objects = group.map(({ object }) => object);
    const fields = shortChangeText(group[0]?.changes ?? []);
    const isAsked = groups.length === 1 && objects.every((object) => isAmong([changed], object));
    return isAsked ? fields : `${textOf(objects)} (${fields})`;
  });
  const hiddenCount = groups.slice(MAX_CHANGED_OBJECTS).flat().length;
  return parts.length > 0 ? l10n.t('Changes: {0}', listText(parts, hiddenCount)) : '';
}

/** Says which pods restart, and how many stay ready unless an outcome does. `list` names the pods. */
function restartText(
  plan: Plan,
  pods: readonly DescribedEffect[],
  list: string,
  outcomes: readonly Outcome[],
): string {
  const replaced = plan.extras.find(({ type }) => type === 'replacePods')?.names ?? [];
  if (pods.every(({ name }) => replaced.includes(name)) || hasRisk(plan, 'stopped-meanwhile')) return '';
  const text = isReturnChecked(plan)
    ? l10n.t('Re-creates {0}.', list)
    : l10n.t('Deletes {0} for re-creation.', list);
  const keys = workloadsOf(plan, pods).map(workloadKey);
  const sets = plan.availability.filter(({ set }) => keys.includes(workloadKey(set)));
  if (keys.length > 1) return sentences(text, stayUpText(sets, outcomes));
  const [{ now, fewest } = { now: 0, fewest: 0 }] = sets;
  const isOutage = now > 0 && fewest === 0;
  // The outage of a single pod says it all.
  if (isOutage && pods.length === 1 && isReturnChecked(plan)) return '';
  const staysUp = fewest > 0 && fewest < now && !hasRisk(plan, 'majority', 'half-ready');
  return sentences(
    takesTurns(plan, pods.length, now, fewest) ? turnsText(pods) : text,
    staysUp && readyText(fewest),
  );
}

/** Delete Pod takes all its pods at once, which costs only one ready pod if the others aren't ready. */
function takesTurns(plan: Plan, count: number, now: number, fewest: number): boolean {
  const deletesAtOnce =
    plan.steps.some(({ type }) => type === 'deletePod') &&
    !plan.extras.some(({ type }) => type === 'restartPods');
  return count > 1 && count <= now && now - fewest === 1 && !deletesAtOnce && isReturnChecked(plan);
}

function turnsText(pods: readonly DescribedEffect[]): string {
  return pods[0]?.node === undefined
    ? l10n.t('{0} pods restart one at a time.', pods.length)
    : l10n.t('{0} pods restart one node at a time.', pods.length);
}

export function readyText(fewest: number): string {
  return fewest === 1
    ? l10n.t('At least 1 pod stays ready.')
    : l10n.t('At least {0} pods stay ready.', fewest);
}

/** Counts the sets that keep a ready pod, and have nothing worse than a pod that waits. */
function stayUpText(sets: Plan['availability'], outcomes: readonly Outcome[]): string {
  const harmed = outcomes.filter(({ kind }) => compareKinds(kind, 'fewerReady') <= 0);
  const keys = new Set(harmed.flatMap(({ workloads }) => workloads.map(workloadKey)));
  const { length } = sets.filter(({ set, fewest }) => fewest > 0 && !keys.has(workloadKey(set)));
  if (length === 0) return '';
  if (harmed.length === 0)
    return length === 1 ? l10n.t('1 workload stays up.') : l10n.t('{0} workloads stay up.', length);
  return length === 1 ? l10n.t('1 other workload stays up.') : l10n.t('{0} other workloads stay up.', length);
}

function evictionText(
  plan: Plan,
  { isCordoned, held, sets, doubt }: Drain,
  outcomes: readonly Outcome[],
): string {
  const count = stepObjects(plan.steps, 'evictPod').length;
  if (count === 0) return isCordoned ? l10n.t('This evicts no pod.') : l10n.t('This only cordons the node.');
  const all = count === 1 ? l10n.t('1 pod') : l10n.t('{0} pods', count);
  const pods = held.length > 0 && count > 1 ? l10n.t('up to {0}', all) : all;
  const isCertain = !doubt && !hasRisk(plan, 'drain-blocked');
  const text = isCertain ? l10n.t('Evicts {0}, and will finish.', pods) : l10n.t('Evicts {0}.', pods);
  return sentences(text, stayUpText(sets, outcomes));
}

/** Returns a clause for each Secret that gets random values. */
export function generationClauses({ steps }: Plan): readonly string[] {
  return steps.flatMap(({ object: { name }, generatedKeys: keys = [] }) => {
    if (keys.length === 0) return [];
    return keys.length === 1
      ? l10n.t('generates a random {0} in Secret {1}', namesText(keys), name)
      : l10n.t('generates random values for {0} in Secret {1}', namesText(keys, 3), name);
  });
}

function emptiedNamespaces({ effects }: Plan): ReadonlySet<string> {
  const deleted = effects.filter(({ kind, action }) => kind === 'Namespace' && action === 'delete');
  return new Set(deleted.map(({ name }) => name));
}

function shownEffects(plan: Plan): readonly DescribedEffect[] {
  const { effects, steps, risks, extras } = plan;
  const named = new Set(steps.map(({ object }) => object.uid));
  const written = new Set(steps.map(({ object }) => nameKey(object)));
  const generated = new Set(stepObjects(steps, 'generateSecret').map(nameKey));
  const emptied = emptiedNamespaces(plan);
  // These pods may never be re-created, and their risk names them.
  const queued = new Set(
    risks
      .flatMap((risk) =>
        risk.code === 'ordered-return' || risk.code === 'more-blockers' ? risk.objects : [],
      )
      .map(({ uid }) => uid),
  );
  const newClaims = risks
    .flatMap((risk) => (risk.code === 'empty-volume' ? risk.claims : []))
    .map(({ claim }) => ({ kind: CLAIM, name: claim }));
  const isInRisk = (effect: DescribedEffect): boolean =>
    queued.has(effect.uid) ||
    (effect.losesData && effect.kind === CLAIM) ||
    (effect.action === 'create' && isAmong(newClaims, effect));
  const isInExtra = (effect: DescribedEffect): boolean =>
    written.has(nameKey(effect)) &&
    extras.some(({ type, names }) => EXTRA_KINDS[type] === effect.kind && names.includes(effect.name));
  const isCertain = (effect: DescribedEffect): boolean =>
    effect.action !== 'create' || written.has(nameKey(effect)) || isAdmitted(plan);
  const happensAnyway = ({ kind, cause, uid, condition }: DescribedEffect): boolean =>
    !named.has(uid) && (condition === 'rollout' || (kind === 'Pod' && cause === 'terminating'));
  return effects
    .filter((effect) => !happensAnyway(effect) && !generated.has(nameKey(effect)))
    .filter((effect) => !isDerived(effect) && effect.cause !== 'reclaim')
    .filter(({ uid, namespace = '' }) => named.has(uid) || !emptied.has(namespace))
    .filter((effect) => isCertain(effect) && !isInRisk(effect) && !isInExtra(effect));
}
