import type { Live } from './observer.ts';
import type { FieldChange } from '../../../../src/plans/model/changeText.ts';

/** Returns the scalar values by their paths, such as `spec.containers[main].image`. */
function leavesOf(value: unknown, path: string): readonly (readonly [string, string])[] {
  if (value === undefined || value === null) return [];
  if (typeof value !== 'object') return [[path, JSON.stringify(value).replaceAll('"', '')]];
  return [...childrenOf(value)].flatMap(([key, child]) => leavesOf(child, path + key));
}

/** Returns the paths of the lists in which the remaining named items have another order. */
function reorderedLists(before: unknown, after: unknown, path: string): readonly string[] {
  const [old, next] = [childrenOf(before), childrenOf(after)];
  const kept = [...old.keys()].filter((key) => next.has(key));
  const isReordered =
    Array.isArray(before) && kept.join() !== [...next.keys()].filter((key) => old.has(key)).join();
  const inner = kept.flatMap((key) => reorderedLists(old.get(key), next.get(key), path + key));
  return isReordered ? [path, ...inner] : inner;
}

/** Returns the children of a value by their parts of a path, such as `.image` or `[main]`. */
function childrenOf(value: unknown): ReadonlyMap<string, unknown> {
  if (typeof value !== 'object' || value === null) return new Map();
  if (!Array.isArray(value)) return new Map(Object.entries(value).map(([key, child]) => [`.${key}`, child]));
  const items = value as readonly { name?: string; metadata?: { name?: string } }[];
  const names = items.map((item) => item.name ?? item.metadata?.name);
  const isUnique = new Set(names).size === names.length;
  return new Map(items.map((item, at) => [`[${(isUnique && names[at]) || at}]`, item]));
}

/** Finds the differences between two specs that `listed` lacks, or for which it has another value. */
export function unlistedChanges(
  before: Live,
  after: Live,
  listed: readonly FieldChange[],
): readonly string[] {
  const oldValues = new Map(leavesOf(before.spec, 'spec'));
  const newValues = new Map(leavesOf(after.spec, 'spec'));
  const changeAt = (path: string) =>
    listed.findLast(
      (change) =>
        change.path === path || path.startsWith(`${change.path}.`) || path.startsWith(`${change.path}[`),
    );
  const reordered = reorderedLists(before.spec, after.spec, 'spec').filter((path) => !changeAt(path));
  const changed = [...new Set([...oldValues.keys(), ...newValues.keys()])].flatMap((path) => {
    const from = oldValues.get(path) ?? '';
    const to = newValues.get(path) ?? '';
    const change = changeAt(path);
    const isListed = change ? change.path !== path || (change.to ?? to) === to : from === to;
    return isListed ? [] : `${path}: "${from}" → "${to}"`;
  });
  return [...changed, ...reordered.map((path) => `${path}: order`)];
}
