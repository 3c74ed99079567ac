import type { Pod } from '../model/objects.ts';

/** The rows that a change may have affected. */
export interface Touched {
  /** UIDs of sets whose rows may have changed, including the rows below them. */
  readonly sets: ReadonlySet<string>;
  /** Namespaces whose rows may have changed because they contain an affected set or retained claim. */
  readonly namespaces: ReadonlySet<string>;
  /** Names of nodes that have changed, or whose pods have changed. */
  readonly nodes: ReadonlySet<string>;
  readonly pods: readonly Pod[];
  /** The previous versions of changed pods, by UID. */
  readonly before: ReadonlyMap<string, Pod>;
  /** The deleted pods. Pods that disappear because their watch has stopped don't count. */
  readonly gone: readonly Pod[];
}

/** Collects what a change affects. */
export class Touching implements Touched {
  readonly sets = new Set<string>();
  readonly namespaces = new Set<string>();
  readonly nodes = new Set<string>();
  readonly pods: Pod[] = [];
  readonly before = new Map<string, Pod>();
  readonly gone: Pod[] = [];
}
