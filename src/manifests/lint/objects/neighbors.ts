import type { KubeObject } from '../../yaml/parse.ts';
import type { Located } from '../../workspace/scope.ts';

const REACH = 50;

/**
 * Returns the candidates around an object of the same file. They must be in source order. Guessing what each object means among all others
 * would take quadratic time.
 */
export function neighbors<T extends Located>(candidates: readonly T[], { node }: KubeObject): readonly T[] {
  let low = 0;
  let high = candidates.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((candidates[middle] as T).object.node.range.start < node.range.start) low = middle + 1;
    else high = middle;
  }
  return candidates.slice(Math.max(0, low - REACH), low + REACH);
}
