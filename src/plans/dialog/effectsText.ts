// Says in sentences what a plan deletes, changes, creates and keeps.
import * as l10n from '@vscode/l10n';
import { isSetKind } from '../../state/objects/refs.ts';
import {
  changeClause,
  changeText,
  type FieldChange,
  namesText,
  qualifiedName,
  shortChangeText,
  UNSCHEDULABLE,
} from '../model/changeText.ts';
import type { Condition } from '../model/consequences.ts';
import { nameKey } from '../model/item.ts';
import { type ObjectRef, stepObjects } from '../model/refs.ts';
import type { DescribedEffect, Plan } from '../plan.ts';
import type { Extra } from './extrasText.ts';
import { emptiedNamespaces, hasRisk, isDerived } from './planText.ts';

/** What the reader already knows, such as from the question of a dialog. */
export interface Known {
  readonly paths?: readonly string[];
  /** The object whose change is the question. */
  readonly changed?: Named | undefined;
  /** The objects whose deletion is the question. */
  readonly deleted?: readonly Named[];
  /** True if the question is to let a rollout go on, so that its updates are no side effect. */
  readonly continuesRollout?: boolean;
  /** True if only Kube Sets uses the new debug container. *Show Plan* still says what it can access. */
  readonly isDebuggerInternal?: boolean;
}

type Named = Pick<ObjectRef, 'kind' | 'name'>;

export function isAmong(objects: readonly (Named | undefined)[], { kind, name }: Named): boolean {
  return objects.some((one) => one?.kind === kind && one.name === name);
}

interface Limits {
  /** The maximum number of names or ranges for each kind. */
  readonly maxNames?: number;
  /** The number of characters after which a list only counts objects. */
  readonly maxLength?: number;
  /** Leaves out the paths of changed fields. */
  readonly hasShortFields?: boolean;
}

type Listed = ObjectRef & Pick<DescribedEffect, 'node' | 'age'>;

const CLAIM = 'PersistentVolumeClaim';

/** The kinds of the objects whose effects the sentence of an extra already states. */
const EXTRA_KINDS: Partial<Record<Extra['type'], string>> = {
  deleteClaims: CLAIM,
  retainVolumes: 'PersistentVolume',
};

/**
 * Returns clauses such as `deletes pod db-2`, the most important first. Leaves out what the extras and risks
 * of the plan state.
 */
export function effectClauses(
  plan: Plan,
  { paths = [], changed, deleted: knownDeletions = [] }: Known = {},
  limits: Limits = {},
): { readonly effects: readonly string[]; readonly kept: readonly string[] } {
  const shown = shownEffects(plan);
  const isMixed =
    new Set([...plan.effects, ...plan.kept].flatMap(({ namespace }) => namespace ?? [])).size > 1;
  const emptied = emptiedNamespaces(plan.effects);
  const textOf = (listed: readonly Listed[], countsClaims = false): string =>
    kindsText(listed, { ...limits, isMixed, emptied, countsClaims });
  const isChange = ({ action, kind }: DescribedEffect): boolean =>
    action === 'update' || (action === 'recreate' && kind !== 'Pod');
  const withAction = (wanted: DescribedEffect['action'], condition?: Condition) =>
    shown.filter((effect) => effect.action === wanted && effect.condition === condition && !isChange(effect));
  const later = (action: DescribedEffect['action'], clause: (objects: string) => string): string | false => {
    const objects = withAction(action, 'change');
    return objects.length > 0 && clause(textOf(objects, action === 'create'));
  };

  const isNews = ({ path }: FieldChange): boolean => !path.endsWith('/restartedAt') && !paths.includes(path);
  const byChange = Map.groupBy(shown.filter(isChange), ({ changes = [] }) =>
    (limits.hasShortFields ? shortChangeText : changeText)(changes.filter(isNews)),
  );
  const changes = [...byChange]
    .filter(([fields]) => fields !== '')
    .map(([fields, all]) => {
      const news = all[0]?.changes?.filter(isNews) ?? [];
      const [first, second] = news;
      if (first?.path === UNSCHEDULABLE && !second)
        return first.to === 'true'
          ? l10n.t('cordons {0}', textOf(all))
          : l10n.t('uncordons {0}', textOf(all));
      return all.every((one) => isAmong([changed], one))
        ? changeClause(news, limits.hasShortFields)
        : l10n.t('changes {0} ({1})', textOf(all), fields);
    });

  const deleted = withAction('delete').filter((effect) => !isAmong(knownDeletions, effect));
  const [recreated, created] = [withAction('recreate'), withAction('create')];
  const hasOtherDeletions = plan.effects.some(isLostClaim);
  const isInNamespace = knownDeletions.some(({ kind }) => kind === 'Namespace');
  const effects = [
    deletionClause(textOf(deleted), { hasOtherDeletions, isInNamespace }),
    // The first change usually explains why pods are re-created.
    ...changes.slice(0, 1),
    recreated.length > 0 && recreationClause(plan, recreated, textOf(recreated)),
    created.length > 0 && l10n.t('creates {0}', textOf(created, true)),
    ...generationClauses(plan),
    later('delete', (objects) => l10n.t('may later delete {0}', objects)),
    later('recreate', (objects) => l10n.t('may later re-create {0}', objects)),
    later('create', (objects) => l10n.t('may later create {0}', objects)),
    ...changes.slice(1),
  ];
  return {
    effects: effects.filter((clause) => clause !== false),
    kept: plan.kept.length > 0 ? [l10n.t('keeps {0}', textOf(plan.kept, true))] : [],
  };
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

/** Returns false if the extras and risks already name all of these pods. */
function recreationClause(plan: Plan, pods: readonly Named[], text: string): string | false {
  if (!isReturnChecked(plan)) return l10n.t('deletes {0} for re-creation', text);
  const replaced = plan.extras.find(({ type }) => type === 'replacePods')?.names ?? [];
  const updated = plan.risks.flatMap((risk) =>
    risk.code === 'revision' && !risk.condition ? risk.objects : [],
  );
  const named = new Set([...replaced, ...updated.map(({ name }) => name)]);
  // The count tells apart pods of the same name in other namespaces.
  const areNamed = pods.length === named.size && pods.every(({ name }) => named.has(name));
  return !(areNamed && podsReturn(plan)) && l10n.t('re-creates {0}', text);
}

/** `isInNamespace` means that the question names the namespace, whose other contents aren't listed. */
function deletionClause(
  objects: string,
  context: { hasOtherDeletions: boolean; isInNamespace: boolean },
): string | false {
  if (context.isInNamespace)
    return objects
      ? l10n.t('deletes everything in the namespace, including {0}', objects)
      : l10n.t('deletes everything in the namespace');
  if (!objects) return false;
  return context.hasOtherDeletions ? l10n.t('also deletes {0}', objects) : l10n.t('deletes {0}', objects);
}

/** Joins clauses into sentences of up to `maxLength` characters, unless a single clause is longer. */
export function clauseSentences(clauses: readonly string[], maxLength: number): readonly string[] {
  const groups: string[][] = [];
  const sentenceOf = ([first = '', second]: readonly string[], at: number): string => {
    const text = second === undefined ? first : l10n.t('{0}, and {1}', first, second);
    return at === 0 ? l10n.t('This {0}.', text) : l10n.t('It {0}.', text);
  };
  for (const clause of clauses) {
    const last = groups.at(-1);
    if (last?.length === 1 && sentenceOf([...last, clause], 0).length <= maxLength) last.push(clause);
    else groups.push([clause]);
  }
  return groups.map(sentenceOf);
}

const isLostClaim = ({ kind, losesData }: DescribedEffect): boolean => losesData && kind === CLAIM;

/** Admission may reject what controllers create, so nothing promises it unless that was checked. */
function isAdmitted({ risks }: Plan): boolean {
  return !risks.some((risk) => 'includesAdmission' in risk && risk.includesAdmission);
}

/** A successor also needs a node that takes it and reaches its volumes. */
function isReturnChecked(plan: Plan): boolean {
  return (
    isAdmitted(plan) && !plan.risks.some((risk) => 'includesPlacement' in risk && risk.includesPlacement)
  );
}

/** Returns whether the plan can promise a successor for each pod that it replaces. */
export function podsReturn(plan: Plan): boolean {
  return isReturnChecked(plan) && !hasRisk(plan, 'obstacle', 'ordered-return', 'waits-for-node', 'finalizer');
}

function shownEffects(plan: Plan): readonly DescribedEffect[] {
  const { effects, steps, risks, extras } = plan;
  const named = new Set(steps.map(({ object }) => object.uid));
  const written = new Set(steps.map(({ object }) => nameKey(object)));
  const generated = new Set(stepObjects(steps, 'generateSecret').map(nameKey));
  const emptied = emptiedNamespaces(effects);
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
    queued.has(effect.uid) || (effect.action === 'create' && isAmong(newClaims, effect));
  const isInExtra = (effect: DescribedEffect): boolean =>
    written.has(nameKey(effect)) &&
    extras.some(({ type, names }) => EXTRA_KINDS[type] === effect.kind && names.includes(effect.name));
  const isCertain = (effect: DescribedEffect): boolean =>
    effect.action !== 'create' || written.has(nameKey(effect)) || isAdmitted(plan);
  const happensAnyway = ({ kind, cause, uid, condition }: DescribedEffect): boolean =>
    !named.has(uid) && (condition === 'rollout' || (kind === 'Pod' && cause === 'terminating'));
  return effects
    .filter((effect) => !happensAnyway(effect) && !generated.has(nameKey(effect)))
    .filter((effect) => !isDerived(effect) && effect.cause !== 'reclaim' && !isLostClaim(effect))
    .filter(({ uid, namespace = '' }) => named.has(uid) || !emptied.has(namespace))
    .filter((effect) => isCertain(effect) && !isInRisk(effect) && !isInExtra(effect));
}

interface ListOptions extends Limits {
  /** Adds namespaces to the names. */
  readonly isMixed?: boolean;
  /** The namespaces that are deleted. */
  readonly emptied?: ReadonlySet<string>;
  readonly countsClaims?: boolean;
}

/** Returns a list such as `StatefulSet db, pods db-0 to db-2 and 3 volume claims`. */
export function kindsText(objects: readonly Listed[], options: ListOptions): string {
  const { maxLength = 2_000, countsClaims } = options;
  // A name with `*` can stand for several new objects.
  const distinct = new Map(objects.map((object) => [`${nameKey(object)} ${object.node}`, object]));
  const groups = [...Map.groupBy(distinct.values(), ({ kind }) => kind)].sort(
    ([a], [b]) => kindRank(a) - kindRank(b),
  );
  const parts = groups.map(([kind, all]) =>
    countsClaims && kind === CLAIM && all.length > 1 ? countText(kind, all) : namedText(kind, all, options),
  );
  const isTooLong = (): boolean => parts.join(', ').length > maxLength;
  for (const [at, [kind, all]] of [...groups.entries()].toReversed())
    if (isTooLong() && all.length > 1 && kind !== 'Namespace') parts[at] = countText(kind, all);
  while (parts.length > 1 && isTooLong()) parts.pop();
  const hidden = groups.slice(parts.length).flatMap(([, all]) => all).length;
  if (hidden > 0) parts.push(hidden === 1 ? l10n.t('1 more object') : l10n.t('{0} more objects', hidden));
  const last = parts.pop() ?? '';
  return parts.length > 0 ? l10n.t('{0} and {1}', parts.join(', '), last) : last;
}

/** The end of a long list is only counted. What controllers derive comes last. */
function kindRank(kind: string): number {
  if (kind === 'Namespace') return -3;
  if (isSetKind(kind)) return -2;
  return ['Pod', CLAIM].indexOf(kind);
}

function namedText(
  kind: string,
  all: readonly Listed[],
  { maxNames, isMixed, emptied }: ListOptions,
): string {
  const isOne = all.length === 1;
  if (all.every(({ node }) => node !== undefined)) return podsOnNodesText(all);
  // A range keeps the commas of this list apart from those between the kinds.
  const names = namesText(
    all.map((one) => (isMixed ? qualifiedName(one) : one.name)),
    maxNames,
    3,
  );
  switch (kind) {
    case 'Pod':
      return isOne ? l10n.t('pod {0}', names) : l10n.t('pods {0}', names);
    case 'Node':
      return isOne ? l10n.t('node {0}', names) : l10n.t('nodes {0}', names);
    case CLAIM:
      return isOne ? l10n.t('volume claim {0}', names) : l10n.t('volume claims {0}', names);
    case 'Namespace':
      return namespacesText(all, names, emptied?.has(all[0]?.name ?? '') === true);
    default:
      return `${isOne ? kind : pluralOf(kind)} ${names}`;
  }
}

/** The names of a DaemonSet's pods are random, so its nodes stand for them. */
function podsOnNodesText(pods: readonly Listed[]): string {
  const nodeNames = [...new Set(pods.map(({ node = '' }) => node))];
  const nodes = namesText(nodeNames, 3);
  const [areNew, areOld] = ['new', 'old'].map((wanted) => pods.every(({ age }) => age === wanted));
  if (pods.length === 1) {
    if (areNew) return l10n.t('the new pod on node {0}', nodes);
    return areOld ? l10n.t('the old pod on node {0}', nodes) : l10n.t('the pod on node {0}', nodes);
  }
  if (nodeNames.length === 1) return l10n.t('{0} pods on node {1}', pods.length, nodes);
  if (areNew) return l10n.t('the new pods on nodes {0}', nodes);
  if (areOld) return l10n.t('the old pods on nodes {0}', nodes);
  return l10n.t('{0} pods on nodes {1}', pods.length, nodes);
}

function namespacesText(all: readonly Listed[], names: string, isEmptied: boolean): string {
  const [first, second] = all.map(({ name }) => name).sort();
  let text = all.length === 1 ? l10n.t('namespace {0}', names) : l10n.t('namespaces {0}', names);
  if (first && second && all.length === 2) text = l10n.t('namespaces {0} and {1}', first, second);
  return isEmptied ? l10n.t('{0} with all contents', text) : text;
}

/** Kinds are English in every language. Some, such as Endpoints, are already plural. */
function pluralOf(kind: string): string {
  if (/[^aeiou]y$/.test(kind)) return `${kind.slice(0, -1)}ies`;
  if (/(?:ss|us|x|ch|sh)$/.test(kind)) return `${kind}es`;
  return kind.endsWith('s') ? kind : `${kind}s`;
}

function countText(kind: string, all: readonly Listed[]): string {
  const { length } = all;
  if (all.every(({ age }) => age === 'new')) return l10n.t('{0} new pods', length);
  if (kind === 'Pod') return l10n.t('{0} pods', length);
  if (kind === 'Node') return l10n.t('{0} nodes', length);
  return kind === CLAIM ? l10n.t('{0} volume claims', length) : `${length} ${pluralOf(kind)}`;
}
