import * as l10n from '@vscode/l10n';
import { isSetKind } from '../../state/objects/refs.ts';
import { namesText, qualifiedName } from './changeText.ts';
import type { Effect } from './consequences.ts';
import { nameKey } from './item.ts';
import type { ObjectRef } from './refs.ts';

type Listed = ObjectRef & Pick<Effect, 'node' | 'age'>;

const CLAIM = 'PersistentVolumeClaim';

interface ListOptions {
  /** The maximum number of names or ranges for each kind. */
  readonly maxNames?: number;
  /** The number of characters after which a list only counts objects. */
  readonly maxLength?: number;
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
