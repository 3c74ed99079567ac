import { pathToFileURL } from 'node:url';
import { addTo } from '../base/multiMap.ts';
import { anyOf } from '../base/patterns.ts';
import { isValidated } from '../manifests/schema/kinds.ts';
import { at, scalarsIn, stringAt, walk } from '../manifests/yaml/nodes.ts';
import { setOf } from '../manifests/yaml/objects.ts';
import type { KubeObject, Manifest } from '../manifests/yaml/parse.ts';
import type { SkippedSource } from '../render/protocol.ts';

/** What a run has checked, and what it hasn't. The keys of the maps are reasons, unless noted. */
export interface CoverageReport {
  /** The number of files that were checked. */
  readonly checked: number;
  /** The names of the other files. Those of folders end with a slash. */
  readonly skipped: ReadonlyMap<string, readonly string[]>;
  /** The number of objects that were checked, and of the sets among them. */
  readonly objects: number;
  readonly sets: number;
  /** The number of sets in skipped files. */
  readonly skippedSets: ReadonlyMap<string, number>;
  /** The number of releases whose values were checked with their chart. */
  readonly releases: number;
  /** The charts that weren't rendered, once for each use. Their sets are unknown. */
  readonly charts: ReadonlyMap<string, readonly SkippedSource[]>;
  /** By the address of a chart, the reason why its range wasn't resolved again. */
  readonly failedUpdates: ReadonlyMap<string, string>;
  /** The number of objects of each kind that the linter doesn't validate. */
  readonly kinds: ReadonlyMap<string, number>;
}

interface Skip {
  readonly name: string;
  readonly reason: string;
  readonly sets: number;
}

/** Collects a {@link CoverageReport}. */
export class Coverage {
  releases = 0;
  readonly #checked = new Set<string>();
  readonly #skipped = new Map<string, Skip>();
  readonly #objects = new Map<string, Pick<KubeObject, 'apiVersion' | 'kind'> & { isSet: boolean }>();
  readonly #charts: SkippedSource[] = [];

  get isEmpty(): boolean {
    return this.#skipped.size === 0;
  }

  /** Marks a file as checked, even if something else has skipped it. */
  check(uri: string): void {
    this.#checked.add(uri);
  }

  skipPath(name: string, reason: string, sets = 0): void {
    this.#skipped.set(pathToFileURL(name).href, { name, reason, sets });
  }

  /** Counts sets that weren't checked, although the rest of their file may be. */
  skipPart(name: string, reason: string, sets: number): void {
    if (sets > 0) this.#skipped.set(`${pathToFileURL(name).href}#part`, { name, reason, sets });
  }

  skipCharts(gaps: readonly SkippedSource[]): void {
    this.#charts.push(...gaps);
  }

  /** @param origin identifies the file or release, so that it counts only once */
  addObjects(origin: string, objects: readonly KubeObject[]): void {
    for (const [i, object] of objects.entries()) {
      const { apiVersion, kind, name } = object;
      const isSet = setOf(object)?.partial === false;
      this.#objects.set(JSON.stringify([origin, i, name]), { apiVersion, kind, isSet });
    }
  }

  report(failedUpdates: CoverageReport['failedUpdates']): CoverageReport {
    const skipped = new Map<string, string[]>();
    const skippedSets = new Map<string, number>();
    for (const [uri, { name, reason, sets }] of this.#skipped) {
      if (this.#checked.has(uri)) continue;
      addTo(skipped, reason, name);
      skippedSets.set(reason, (skippedSets.get(reason) ?? 0) + sets);
    }
    const all = [...this.#objects.values()];
    const others = all.filter((object) => !isValidated(object));
    const byKind = [...Map.groupBy(others, ({ kind }) => kind)].map(
      ([kind, same]) => [kind, same.length] as const,
    );
    return {
      checked: this.#checked.size,
      skipped,
      objects: all.length - others.length,
      sets: all.filter(({ isSet }) => isSet).length,
      skippedSets,
      releases: this.releases,
      charts: Map.groupBy(this.#charts, ({ reason }) => reason),
      failedUpdates,
      kinds: new Map(byKind.toSorted((a, b) => b[1] - a[1])),
    };
  }
}

/** The ways to declare a set in YAML, JSON, Jsonnet, CUE and Terraform. */
const SET_DECLARATION = anyOf(
  /\bkind["']? {0,20}[:=] {0,20}["']?(?:StatefulSet|DaemonSet)\b/g, // kind: StatefulSet
  /\b(?:stateful|daemon)[sS]et(?:\.new\(|: "?[\w-]{1,63}"?: \{)/g, // statefulSet.new(
  /\bresource "kubernetes_(?:stateful_set|daemon_?set)/g, // resource "kubernetes_stateful_set"
);

/** Estimates the number of sets in a text that isn't a manifest. Autoscalers and patches don't count. */
export function setsInText(text: string): number {
  const isReference = (offset: number): boolean =>
    /target(?!Port)|ownerRef|overlay\./i.test(text.slice(Math.max(0, offset - 80), offset));
  // The files of helm-unittest name the kinds that they expect.
  const isUnitTest = /^tests:/m.test(text) && text.includes('asserts:');
  if (isUnitTest || !/template|\.new\(/.test(text)) return 0;
  const count = [...text.matchAll(SET_DECLARATION)].filter(({ index }) => !isReference(index)).length;
  // A value can choose the kind.
  const mayBeSet =
    /^kind: ["']?(?:\{\{|\$)/m.test(text) && /statefulset|daemonset|volumeClaimTemplates/i.test(text);
  return Math.max(count, Number(mayBeSet));
}

/** Counts the sets in invalid YAML, and those nested in an OpenShift Template, ConfigMap or the like. */
export function embeddedSets({ documents, text }: Manifest): number {
  if (!/StatefulSet|DaemonSet/.test(text)) return 0;
  let count = 0;
  for (const { root, objects, error, range } of documents) {
    if (error || !root) {
      count += setsInText(text.slice(range.start, range.end));
      continue;
    }
    const inner = [...walk(root)].filter((node) => !objects.some((object) => object.node === node));
    count += inner.filter(
      (node) => /^(?:Stateful|Daemon)Set$/.test(stringAt(node, 'kind') ?? '') && at(node, 'spec', 'selector'),
    ).length;
    // A patch has no selector.
    for (const scalar of scalarsIn(root))
      if (scalar.text.includes('selector:')) count += setsInText(scalar.text);
  }
  return count;
}
