import { memo } from '../../../base/memo.ts';
import type { Located, Scope } from '../../workspace/scope.ts';
import { isMisspellingOrSuffix } from '../fixes.ts';
import type { RuleContext } from '../rule.ts';

const REACH = 50;
const byKind = new WeakMap<Scope, ReadonlyMap<string, readonly Located[]>>();

/**
 * Returns the nearest objects of a kind that are applied with an object. Guessing what each object means
 * among all others would take quadratic time.
 */
export function neighbors({ scope, object }: RuleContext, kind: string): readonly Located[] {
  const groups = memo(byKind, scope, () => Map.groupBy(scope.together, (other) => other.object.kind));
  const own = scope.own(kind);
  let low = 0;
  let high = own.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((own[middle] as Located).object.node.range.start < object.node.range.start) low = middle + 1;
    else high = middle;
  }
  return groups.get(kind)?.slice(Math.max(0, low - REACH), low + REACH) ?? [];
}

const kindSuffix =
  /-(?:service|svc|headless|secrets?|config|configmap|cm|pvc|claim|sa|app|pods?|deployment)$/;

/** Returns whether names differ only by a generic suffix, or by a typo in one longer word. */
export function isVariant(written: string, meant: string, suffix = kindSuffix): boolean {
  const [a, b] = [written.replace(suffix, ''), meant.replace(suffix, '')];
  return a === b || hasOneTypo(a, b) || hasOneTypo(written, meant);
}

export function hasOneTypo(a: string, b: string): boolean {
  if (a === b || Math.abs(a.length - b.length) > 1) return false;
  let i = 0;
  while (a[i] === b[i]) i++;
  const isSwap = a[i] === b[i + 1] && a[i + 1] === b[i];
  const [long, short] = a.length > b.length ? [a, b] : [b, a];
  if (!short.endsWith(long.slice(i + (isSwap ? 2 : 1))) || /\d/.test(`${a[i]}${b[i]}`)) return false;
  // In a short word, another letter makes another word: `mssql`, `mysql`.
  const [word = ''] = long.slice(long.lastIndexOf('-', i) + 1).split('-');
  return word.length > (isSwap || a.length !== b.length ? 4 : 5);
}

/** Returns whether a name may stand for a neighbor's. In another file, `web-tls` is unrelated to `web`. */
export function mayMean({ file }: RuleContext, neighbor: Located, written: string, meant: string): boolean {
  return neighbor.file.uri === file.uri
    ? isMisspellingOrSuffix(written, meant)
    : written !== meant && isVariant(written, meant);
}
