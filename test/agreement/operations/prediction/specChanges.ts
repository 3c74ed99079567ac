import type { Live } from './observer.ts';
import type { FieldChange } from '../../../../src/plans/model/changeText.ts';

/** Returns the scalar values by their paths, such as `spec.containers[main].image`. */
function leavesOf(value: unknown, path: string): readonly (readonly [string, string])[] {
  if (value === undefined || value === null) return [];
  if (typeof value !== 'object') return [[path, JSON.stringify(value).replaceAll('"', '')]];
  if (!Array.isArray(value))
    return Object.entries(value).flatMap(([key, child]) => leavesOf(child, `${path}.${key}`));
  const items = value as readonly { name?: string; metadata?: { name?: string } }[];
  return items.flatMap((item, at) => leavesOf(item, `${path}[${item.name ?? item.metadata?.name ?? at}]`));
}

/** Finds the differences between two specs that `listed` lacks, or for which it has another value. */
export function unlistedChanges(
  before: Live,
  after: Live,
  listed: readonly FieldChange[],
): readonly string[] {
  const oldValues = new Map(leavesOf(before.spec, 'spec'));
  const newValues = new Map(leavesOf(after.spec, 'spec'));
  return [...new Set([...oldValues.keys(), ...newValues.keys()])].flatMap((path) => {
    const from = oldValues.get(path) ?? '';
    const to = newValues.get(path) ?? '';
    const change = listed.findLast(
      (one) => one.path === path || path.startsWith(`${one.path}.`) || path.startsWith(`${one.path}[`),
    );
    const isListed = change ? change.path !== path || (change.to ?? to) === to : from === to;
    return isListed ? [] : `${path}: "${from}" → "${to}"`;
  });
}
